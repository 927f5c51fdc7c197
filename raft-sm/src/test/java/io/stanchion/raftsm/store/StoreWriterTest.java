package io.stanchion.raftsm.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.raftsm.model.row.ChangeSet;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StoreWriterTest {
    private static long gatherMillis(int rows, int bytes) {
        ChangeSet.Row row =
                new ChangeSet.Row(ChangeSet.Table.CHANNELS, ByteString.EMPTY, ByteString.copyFrom(new byte[bytes]));
        return TimeUnit.NANOSECONDS.toMillis(StoreWriter.gatherNanosOf(Collections.nCopies(rows, row)));
    }

    @Test
    void shouldWaitLongerOnlyForManyLargeRows() {
        assertThat(gatherMillis(100_000, 500)).isEqualTo(100);
        assertThat(gatherMillis(2, 128 << 10)).isEqualTo(100);
        assertThat(gatherMillis(200, 128 << 10)).isBetween(6_000L, 7_000L);
        assertThat(gatherMillis(2_000, 128 << 10)).isEqualTo(10_000);
    }
}
