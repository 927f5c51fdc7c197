package io.stanchion.gateway.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.ConsumerInfo;
import io.stanchion.proto.jetstream.ConsumerQuery;
import io.stanchion.proto.jetstream.PauseConsumerProto;
import io.stanchion.proto.jetstream.ProgressBarrier;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.proto.jetstream.ResetConsumerProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.proto.stream.StreamReply;

/** The API requests that pause, unpin or reset a consumer. Runs on the thread {@code jetstream-api}. */
final class ConsumerControlApi {
    record Paused(@JsonInclude boolean paused, String pauseUntil, long pauseRemaining) {}

    record WasReset(long resetSeq) {}

    private ConsumerControlApi() {}

    /** The leader answers the query after it has recalled the prefetched messages. So no delivery begins after the response. */
    static void pause(ApiCall call) throws ApiException {
        String until = call.options().text("pause_until");
        PauseConsumerProto.Builder pause = PauseConsumerProto.newBuilder()
                .setName(call.consumer())
                .setUntilNanos(until.isEmpty() ? 0 : JsonTimes.parse("pause_until", until));
        call.append(
                StreamCommand.newBuilder().setPauseConsumer(pause),
                applied -> query(call, ConsumerQuery.newBuilder(), reply -> {
                    ConsumerInfo info = reply.getConsumers(0);
                    long remaining = info.getPauseRemainingNanos();
                    call.respond(new Paused(
                            remaining > 0, JsonTimes.format(info.getConfig().getPauseUntilNanos()), remaining));
                }));
    }

    /** A pin exists only in the memory of the leader, so this needs no log entry. */
    static void unpin(ApiCall call) throws ApiException {
        String group = JsonFieldTypeValidator.read(call.body()).text("group");
        ApiException.refuseIf(group.isEmpty(), JetStreamError.INVALID_JSON, "consumer group not specified");
        ConsumerConfigValidator.checkGroupName(group);
        query(call, ConsumerQuery.newBuilder().setUnpinGroup(group), reply -> call.respond());
    }

    /** Apply finds the ack floor, so the earlier acks must be in the log first. */
    static void reset(ApiCall call) throws ApiException {
        long sequence = JsonFieldTypeValidator.isEmpty(call.body())
                ? 0
                : JsonFieldTypeValidator.read(call.body()).unsigned("seq");
        StreamCommand.Builder reset = StreamCommand.newBuilder()
                .setResetConsumer(
                        ResetConsumerProto.newBuilder().setName(call.consumer()).setSequence(sequence));
        call.query(
                Query.newBuilder().setProgress(ProgressBarrier.getDefaultInstance()),
                committed -> call.append(reset, applied -> onReset(call, applied)));
    }

    private static void onReset(ApiCall call, StreamReply applied) {
        long sequence = applied.getMovedTo();
        call.reportIdentity(applied.getStreamIdentity());
        call.afterRecalls(() -> query(
                call,
                ConsumerQuery.newBuilder().setAsCreated(true),
                reply -> call.respond(
                        ConsumerInfoJson.of(reply.getConsumers(0), reply.getCluster()), new WasReset(sequence))));
    }

    private static void query(ApiCall call, ConsumerQuery.Builder query, ApiCall.Step<QueryReply> next) {
        call.query(Query.newBuilder().setMayEstimate(true).setConsumerInfo(query.setName(call.consumer())), next);
    }
}
