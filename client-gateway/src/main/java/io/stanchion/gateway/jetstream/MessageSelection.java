package io.stanchion.gateway.jetstream;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.BatchQuery;
import io.stanchion.proto.jetstream.MessageQuery;
import java.util.List;

/** The messages that a get asks for, through the JSON API or as a direct get. */
record MessageSelection(MessageQuery query, boolean withHeaders) {
    /** The default of nats-server is a limit here, so that a small request cannot cause unlimited work. */
    private static final long BATCH_BYTES_MAX = 64 << 20;

    /** Refuses fields that exclude each other as a bad request. */
    static MessageSelection of(JsonFieldTypeValidator request) throws ApiException {
        MessageQuery.Builder query = MessageQuery.newBuilder()
                .setSeq(request.unsigned("seq"))
                .setLastBySubject(patternOf(request.text("last_by_subj")))
                .setNextBySubject(patternOf(request.text("next_by_subj")));
        String start = request.text("start_time");
        if (!start.isEmpty()) {
            query.setStartTimeNanos(JsonTimes.parse("start_time", start));
        }
        boolean hasStart = query.getSeq() > 0 || query.hasStartTimeNanos();
        ApiException.refuseIf(
                (query.getSeq() > 0 && query.hasStartTimeNanos())
                        || (!query.getLastBySubject().isEmpty()
                                && (hasStart || !query.getNextBySubject().isEmpty())),
                JetStreamError.BAD_REQUEST);
        List<String> multiLast = request.texts("multi_last");
        if (request.number("batch") > 0 || !multiLast.isEmpty()) {
            ApiException.refuseIf(
                    !query.getLastBySubject().isEmpty()
                            || (!multiLast.isEmpty()
                                    && !query.getNextBySubject().isEmpty()),
                    JetStreamError.BAD_REQUEST);
            query.setBatch(batchOf(request, multiLast));
        }
        if (!multiLast.isEmpty()) { // nats-server ignores start_time and no_hdr then
            return new MessageSelection(query.clearStartTimeNanos().build(), true);
        }
        return new MessageSelection(query.build(), !request.flag("no_hdr"));
    }

    private static BatchQuery.Builder batchOf(JsonFieldTypeValidator request, List<String> multiLast)
            throws ApiException {
        long messages = request.number("batch");
        long bytes = request.number("max_bytes");
        long upToSequence = request.unsigned("up_to_seq");
        String upToTime = request.text("up_to_time");
        ApiException.refuseIf(upToSequence > 0 && !upToTime.isEmpty(), JetStreamError.BAD_REQUEST);
        BatchQuery.Builder batch = BatchQuery.newBuilder()
                .setMaxMessages(messages > 0 ? messages : Long.MAX_VALUE)
                .setMaxBytes(bytes > 0 ? Math.min(bytes, BATCH_BYTES_MAX) : BATCH_BYTES_MAX);
        if (multiLast.isEmpty()) {
            return batch;
        }
        ApiException.refuseIf(JetStreamFieldRules.areTooMany(multiLast), JetStreamError.TOO_MANY_RESULTS);
        multiLast.stream().filter(JetStreamFieldRules::isPattern).forEach(batch::addMultiLast);
        ApiException.refuseIf(batch.getMultiLastCount() == 0, JetStreamError.NO_RESULTS);
        return upToTime.isEmpty()
                ? batch.setUpToSeq(upToSequence)
                : batch.setUpToTimeNanos(JsonTimes.parse("up_to_time", upToTime));
    }

    /** No message has a malformed subject. Clients build such a subject from an empty key, and expect "not found". */
    static String patternOf(String subject) throws ApiException {
        ApiException.refuseIf(
                !subject.isEmpty() && !JetStreamFieldRules.isPattern(subject), JetStreamError.NO_MESSAGE_FOUND);
        return subject;
    }

    boolean isEmpty() {
        return query.getSeq() == 0
                && !query.hasStartTimeNanos()
                && query.getLastBySubject().isEmpty()
                && query.getNextBySubject().isEmpty()
                && query.getBatch().getMultiLastCount() == 0;
    }
}
