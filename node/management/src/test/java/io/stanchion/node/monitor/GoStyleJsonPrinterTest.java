package io.stanchion.node.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.memory.MemoryPlan;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GoStyleJsonPrinterTest {
    private record Names(List<String> names) {}

    @Test
    void shouldRefuseAPageThatIsLargerThanAnyHeap() {
        MonitorResponse page = RecordJsonWriter.page(
                MemoryPlan.ofWholeHeap(), new Names(Collections.nCopies(Integer.MAX_VALUE, "é".repeat(1_000))));

        assertThat(page.status()).isEqualTo(MonitorResponse.BAD_REQUEST);
        assertThat(page.body()).contains("limit and offset");
    }
}
