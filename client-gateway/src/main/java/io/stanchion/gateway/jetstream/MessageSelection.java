package io.stanchion.gateway.jetstream;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.MessageQuery;
import java.util.List;

/** The message that a get asks for, through the JSON API or as a direct get. */
record MessageSelection(MessageQuery query, boolean withHeaders) {
    private static final List<String> OF_BATCHES =
            List.of("batch", "max_bytes", "multi_last", "up_to_seq", "up_to_time");

    /** Refuses fields that exclude each other as a bad request. */
    static MessageSelection of(JsonFieldTypeValidator request) throws ApiException {
        request.refuseUnsupported(OF_BATCHES);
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
        return new MessageSelection(query.build(), !request.flag("no_hdr"));
    }

    /** No message has a malformed subject. Clients build such a subject from an empty key, and expect "not found". */
    static String patternOf(String subject) throws ApiException {
        ApiException.refuseIf(
                !subject.isEmpty() && !JetStreamFieldRules.isPattern(subject), JetStreamError.NO_MESSAGE_FOUND);
        return subject;
    }

    boolean isEmpty() {
        return query.getSerializedSize() == 0;
    }
}
