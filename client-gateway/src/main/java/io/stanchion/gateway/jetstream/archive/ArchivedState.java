package io.stanchion.gateway.jetstream.archive;

import static io.stanchion.gateway.jetstream.archive.InputBuffer.refuseIf;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.stanchion.proto.LoadLimits;
import io.stanchion.proto.jetstream.SourcePosition;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;

/** The state of a stream at the beginning of its backup. Immutable after {@link #read}. */
public final class ArchivedState {
    /** Only Stanchion writes this field, and nats-server ignores it. It has a sequence and a time for each source. */
    static final String POSITIONS = "source_positions";

    private static final int POSITIONS_MAX = 4_096;

    private final List<SourcePosition> positions = new ArrayList<>();
    private long first;
    private long last;
    private long lastTimeNanos;
    private long consumers;

    private ArchivedState() {}

    /** @param json empty for a stream that has never had a message */
    public static ArchivedState read(byte[] json) throws IOException {
        ArchivedState state = new ArchivedState();
        if (json.length > 0) {
            JsonFields.forEach(json, state::readField);
        }
        refuseIf(
                !LoadLimits.areInRange(state.first, state.last, state.lastTimeNanos, state.consumers)
                        || state.first > state.last + 1,
                "the state of the stream is invalid");
        return state;
    }

    private void readField(String name, JsonParser value) throws IOException {
        switch (name) {
            case "first_seq" -> first = value.getLongValue();
            case "last_seq" -> last = value.getLongValue();
            case "consumer_count" -> consumers = value.getLongValue();
            case "last_ts" -> {
                Instant time = OffsetDateTime.parse(value.getText()).toInstant();
                lastTimeNanos = time.isBefore(Instant.EPOCH)
                        ? 0
                        : Duration.between(Instant.EPOCH, time).toNanos();
            }
            case POSITIONS -> {
                while (value.nextToken() != JsonToken.END_ARRAY) {
                    long sequence = value.getLongValue();
                    long timeNanos = value.nextLongValue(-1);
                    refuseIf(
                            positions.size() == POSITIONS_MAX || !LoadLimits.areInRange(sequence, timeNanos),
                            "the position of a source is invalid");
                    positions.add(SourcePosition.newBuilder()
                            .setIndex(positions.size())
                            .setSequence(sequence)
                            .setTimeNanos(timeNanos)
                            .build());
                }
            }
            default -> {}
        }
    }

    long first() {
        return first;
    }

    public long last() {
        return last;
    }

    public long lastTimeNanos() {
        return lastTimeNanos;
    }

    long consumers() {
        return consumers;
    }

    public List<SourcePosition> positions() {
        return positions;
    }
}
