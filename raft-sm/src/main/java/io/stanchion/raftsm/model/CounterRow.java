package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.raftsm.model.row.IndexKey;
import io.stanchion.raftsm.model.row.IndexRow;
import io.stanchion.raftsm.model.row.IndexRowReader;
import io.stanchion.raftsm.model.row.IndexRowWriter;
import io.stanchion.raftsm.model.row.IndexSpace;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * The state of a counter at one stored message, because apply cannot read the message back. Each message has a row, so that a counter returns to
 * the previous value when its last message is deleted.
 */
final class CounterRow extends IndexRow {
    private static final char KIND = 'n';

    final CounterMessage.State state;

    CounterRow(IndexSpace space, long sequence, CounterMessage.State state) {
        super(space, IndexKey.of(space, KIND, sequence));
        this.state = state;
    }

    private CounterRow(IndexSpace space, IndexKey key, IndexRowReader value) {
        super(space, key);
        state = new CounterMessage.State(
                value.name().toString(StandardCharsets.ISO_8859_1), value.name().toString(StandardCharsets.ISO_8859_1));
    }

    /** The row of a message that is stored in a stream of counters. */
    static CounterRow of(StreamContent content, long sequence) {
        return Objects.requireNonNull(
                content.index.get(content.space, IndexKey.of(content.space, KIND, sequence), CounterRow::new));
    }

    int removalCost() {
        return WorkBudget.ROW + state.sources().length() / WorkBudget.STORED_BYTES_PER_MESSAGE;
    }

    @Override
    protected void encode(IndexRowWriter value) {
        value.name(ByteString.copyFrom(state.value(), StandardCharsets.ISO_8859_1))
                .name(ByteString.copyFrom(state.sources(), StandardCharsets.ISO_8859_1));
    }

    @Override
    protected int heapBytes() {
        return 112 + state.value().length() + state.sources().length();
    }
}
