package io.stanchion.gateway.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.protobuf.ByteString;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.StreamCommand;
import java.util.Base64;

/** The API requests that read or remove the messages of a stream. Runs on the thread {@code jetstream-api}. */
final class MessageApi {
    record Purged(boolean success, @JsonInclude long purged) {}

    record Found(MessageJson message) {}

    record MessageJson(String subject, long seq, String hdrs, String data, String time) {}

    private MessageApi() {}

    static void get(ApiCall call) throws ApiException {
        ApiException.refuseIf(JsonFieldTypeValidator.isEmpty(call.body()), JetStreamError.BAD_REQUEST);
        MessageSelection selection = MessageSelection.of(JsonFieldTypeValidator.read(call.body()));
        ApiException.refuseIf(selection.isEmpty() || selection.query().hasBatch(), JetStreamError.BAD_REQUEST);
        call.query(Query.newBuilder().setMessage(selection.query()), reply -> {
            StoredMessage message = reply.getMessage();
            call.respond(new Found(new MessageJson(
                    message.getSubject().toStringUtf8(),
                    message.getSequence(),
                    selection.withHeaders() ? base64(message.getHeaders()) : "",
                    base64(message.getData()),
                    JsonTimes.format(message.getTimeNanos()))));
        });
    }

    private static String base64(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    /** The store cannot overwrite a message. Most clients leave out {@code no_erase} in a plain delete, so that cannot be refused. */
    static void delete(ApiCall call) throws ApiException {
        ApiException.refuseIf(JsonFieldTypeValidator.isEmpty(call.body()), JetStreamError.BAD_REQUEST);
        long sequence = JsonFieldTypeValidator.read(call.body()).unsigned("seq");
        call.append(
                StreamCommand.newBuilder().setDeleteMessage(sequence),
                reply -> call.afterRecalls(() -> call.respond(SuccessJson.TRUE)));
    }

    static void purge(ApiCall call) throws ApiException {
        JsonFieldTypeValidator options = call.options();
        options.requireOnly("filter", "seq", "keep");
        PurgeProto.Builder purge = PurgeProto.newBuilder()
                .setFilter(JetStreamFieldRules.filterOf(options, "filter"))
                .setSequence(options.unsigned("seq"))
                .setKeep(options.unsigned("keep"))
                .setMaySkip(true);
        ApiException.refuseIf(purge.getSequence() > 0 && purge.getKeep() > 0, JetStreamError.BAD_REQUEST);
        purge(call, purge, 0);
    }

    /** A large purge takes several log entries. */
    private static void purge(ApiCall call, PurgeProto.Builder purge, long purgedBefore) {
        call.append(StreamCommand.newBuilder().setPurge(purge), reply -> {
            long purged = purgedBefore + reply.getPurged();
            if (reply.hasResume()) {
                purge(call, purge.setResume(reply.getResume()), purged);
            } else {
                call.afterRecalls(() -> call.respond(new Purged(true, purged)));
            }
        });
    }
}
