package io.stanchion.node.sql;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.stanchion.gateway.wire.Json;
import io.stanchion.node.oldstore.UnacknowledgedMessages;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.io.IOException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Adds up the rows of SubsPending of one subscription. An ack may be in an earlier row than its message. */
final class SubsPendingRows {
    private final UnacknowledgedMessages sent = new UnacknowledgedMessages();
    private final UnacknowledgedMessages acknowledged = new UnacknowledgedMessages();
    private long lastSent;

    /**
     * @param sequence the one pending message of a row that was written without caching; otherwise 0
     * @param pending a JSON array of sequences, like {@code acks}; may be empty
     * @throws IOException if an array is malformed
     */
    void add(long sequence, long lastSentOfRow, byte @Nullable [] pending, byte @Nullable [] acks) throws IOException {
        lastSent = Math.max(lastSent, lastSentOfRow);
        if (sequence > 0) {
            addSent(sequence);
        } else {
            read(pending, this::addSent);
            read(acks, acknowledged::add);
        }
    }

    private void addSent(long sequence) {
        sent.add(sequence);
        lastSent = Math.max(lastSent, sequence);
    }

    private static void read(byte @Nullable [] array, LongConsumer sequences) throws IOException {
        if (array == null) {
            return;
        }
        try (JsonParser parser = Json.FACTORY.createParser(array)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.VALUE_NUMBER_INT && parser.getLongValue() > 0) {
                    sequences.accept(parser.getLongValue());
                } else if (token != JsonToken.START_ARRAY
                        && token != JsonToken.END_ARRAY
                        && token != JsonToken.VALUE_NULL) {
                    throw new IOException("no array of sequences");
                }
            }
        }
    }

    long lastSent() {
        return lastSent;
    }

    SequenceRanges pending() {
        sent.removeAll(acknowledged);
        return sent.upTo(lastSent);
    }
}
