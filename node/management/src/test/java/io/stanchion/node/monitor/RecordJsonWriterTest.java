package io.stanchion.node.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.memory.MemoryPlan;
import java.util.Iterator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RecordJsonWriterTest {
    record Names(Iterator<String> names) {}

    @Test
    void shouldStopReadingAndRefuseThePageAtTheSizeLimit() {
        String name = "x".repeat(10_000);

        MonitorResponse page = RecordJsonWriter.page(
                MemoryPlan.ofWholeHeap(), new Names(Stream.generate(() -> name).iterator()));

        assertThat(page.status()).isEqualTo(MonitorResponse.BAD_REQUEST);
        assertThat(page.body()).startsWith("this page would be larger than");
    }
}
