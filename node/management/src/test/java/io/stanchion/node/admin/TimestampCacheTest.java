package io.stanchion.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.raftsm.store.CorruptMessageException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TimestampCacheTest {
    @Test
    void shouldReadAMessageOnlyOnce() {
        List<Long> read = new ArrayList<>();
        TimestampCache times = new TimestampCache((channel, first, last, sink) -> {
            read.add(first);
            sink.onMessage(first, 1_000 + first, ByteString.EMPTY);
        });

        assertThat(times.nanosOf(1, 7, () -> true)).isEqualTo(1_007);
        assertThat(times.nanosOf(1, 7, () -> true)).isEqualTo(1_007);
        assertThat(times.nanosOf(1, 8, () -> true)).isEqualTo(1_008);
        assertThat(read).containsExactly(7L, 8L);
    }

    @Test
    void shouldNotKnowTheTimeOfAMessageThatIsGoneOrCorrupt() {
        TimestampCache gone = new TimestampCache((channel, first, last, sink) -> {});
        TimestampCache corrupt = new TimestampCache((channel, first, last, sink) -> {
            throw new CorruptMessageException("message 7 is missing");
        });

        assertThat(gone.nanosOf(1, 7, () -> true)).isZero();
        assertThat(corrupt.nanosOf(1, 7, () -> true)).isZero();
    }

    /** So each scrape continues where the last one ran out of time. */
    @Test
    void shouldKnowOnlyWhatItRemembersWhenItMayNotRead() {
        TimestampCache times = new TimestampCache(
                (channel, first, last, sink) -> sink.onMessage(first, 1_000 + first, ByteString.EMPTY));

        assertThat(times.nanosOf(1, 7, () -> true)).isEqualTo(1_007);
        assertThat(times.nanosOf(1, 7, () -> false)).isEqualTo(1_007);
        assertThat(times.nanosOf(1, 8, () -> false)).isZero();
        assertThat(times.nanosOf(1, 8, () -> true)).isEqualTo(1_008);
    }
}
