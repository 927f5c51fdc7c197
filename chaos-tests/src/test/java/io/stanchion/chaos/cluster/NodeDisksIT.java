package io.stanchion.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@InSuite(Suite.FAILOVER)
class NodeDisksIT {
    private static final long WRITTEN_MEANWHILE_BYTES = 1 << 20;

    @Test
    void shouldFillADiskThatHasLessSpaceThanWasMeasured(@TempDir Path directory) throws IOException {
        NodeDisks.skipReason().ifPresent(Assumptions::abort);
        NodePlan plan = new NodePlan("a", "127.0.0.1", 0, 0, 0, directory);
        try (NodeDisks disks = NodeDisks.create(List.of(plan));
                NodeProcess node = new NodeProcess(plan, "")) {
            disks.fill(node, -WRITTEN_MEANWHILE_BYTES);

            assertThat(Files.getFileStore(plan.diskDirectory()).getUsableSpace())
                    .isZero();
        }
    }
}
