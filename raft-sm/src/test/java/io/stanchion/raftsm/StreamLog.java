package io.stanchion.raftsm;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.DeleteConsumerProto;
import io.stanchion.proto.jetstream.PauseConsumerProto;
import io.stanchion.proto.jetstream.PutConsumerProto;
import io.stanchion.proto.jetstream.ResetConsumerProto;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.StreamContent;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** A log with one stream, applied by replicas that restore themselves at random. One more machine serves the leader's reads. */
public final class StreamLog {
    public static final String ACCOUNT = "$G";
    public static final String STREAM = "S";

    /** All messages that were ever stored, by sequence. */
    public final TreeMap<Long, Stored> published = new TreeMap<>();

    public final RecordedLog recorded = new RecordedLog();

    private final MemoryStore store = new MemoryStore();
    private MachineState state = store.restore();
    private final List<Replica> replicas = new ArrayList<>();
    private long index;

    public long term = 1;
    public long nowNanos = 1_000_000_000_000L;

    public record Stored(String subject, long timestampNanos, ByteString record) {}

    public record Applied(ReplyProto reply, List<Effect> effects) {}

    public StreamLog(SplittableRandom random) {
        replicas.add(new Replica(random.split()));
    }

    public static StreamConfig.Builder streamConfig() {
        return StreamConfig.newBuilder()
                .setName(STREAM)
                .addSubjects("s.>")
                .setMaxConsumers(-1)
                .setMaxMsgs(-1)
                .setMaxBytes(-1)
                .setMaxMsgsPerSubject(-1)
                .setMaxMsgSize(-1)
                .setNumReplicas(1);
    }

    public static CommandProto command(StreamCommand.Builder action) {
        return CommandProto.newBuilder()
                .setStream(action.setAccount(ACCOUNT).setName(STREAM))
                .build();
    }

    public static CommandProto put(String name, ConsumerConfig.Builder config) {
        return CommandProto.newBuilder()
                .setPutConsumer(PutConsumerProto.newBuilder()
                        .setAccount(ACCOUNT)
                        .setStream(STREAM)
                        .setName(name)
                        .setConfig(config))
                .build();
    }

    public static CommandProto delete(String name) {
        return CommandProto.newBuilder()
                .setDeleteConsumer(DeleteConsumerProto.newBuilder()
                        .setAccount(ACCOUNT)
                        .setStream(STREAM)
                        .setName(name))
                .build();
    }

    public static CommandProto pause(String name, long untilNanos) {
        return command(StreamCommand.newBuilder()
                .setPauseConsumer(PauseConsumerProto.newBuilder().setName(name).setUntilNanos(untilNanos)));
    }

    public static CommandProto reset(String name, long sequence) {
        return command(StreamCommand.newBuilder()
                .setResetConsumer(ResetConsumerProto.newBuilder().setName(name).setSequence(sequence)));
    }

    public MachineState state() {
        return state;
    }

    /** The leader's machine is built from its rows. */
    public void restart() {
        state = store.restore();
    }

    public StreamContent content() {
        return requireNonNull(state.streams().get(ACCOUNT, STREAM)).content();
    }

    public Applied apply(CommandProto command) {
        Batch batch = Batch.newBuilder()
                .setGateway("a")
                .setIncarnation(1)
                .setNumber(++index)
                .setTimeNanos(nowNanos)
                .addCommands(command)
                .build();
        assertThat(BatchApplier.check(batch)).isEmpty();
        recorded.add(term, nowNanos, command);
        BatchApplier.Result result = BatchApplier.apply(term, index, batch, state);
        store.write(state.drainChanges());
        for (Replica replica : replicas) {
            assertThat(replica.apply(term, index, batch).reply()).isEqualTo(result.reply());
            assertThat(replica.digest()).isEqualTo(state.comparison().digest());
        }
        try {
            return new Applied(BatchReply.parseFrom(result.reply()).getReplies(0), result.effects());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    /** Stores one run. */
    public Applied publish(List<String> subjects) {
        List<Stored> run = subjects.stream()
                .map(subject -> new Stored(
                        subject,
                        nowNanos,
                        StreamRecordCursor.of(
                                ByteString.copyFromUtf8(subject), ByteString.EMPTY, ByteString.copyFromUtf8("data"))))
                .toList();
        ByteString records = ByteString.copyFrom(
                run.stream().map(message -> RunRecordCursor.of(message.record)).toList());
        Applied applied = apply(command(
                StreamCommand.newBuilder().setPublish(PublishProto.newBuilder().setRecords(records))));
        StreamReply reply = applied.reply.getStream();
        assertThat(reply.hasError() || reply.getExceptionsCount() > 0).isFalse();
        for (int i = 0; i < run.size(); i++) {

            published.put(reply.getFirstSequence() + i, run.get(i));
        }
        return applied;
    }
}
