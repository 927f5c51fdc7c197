package io.stanchion.systemtests.streaming;

import io.stanchion.systemtests.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A real nats-server for each test, to which the test connects partitions. */
abstract class PartitionTestBase {
    static final String OVERLAPS = "stanchion_partition_overlap 1.0";

    @TempDir
    Path directory;

    PartitionNetwork network;

    @BeforeEach
    void startNats() throws IOException {
        network = new PartitionNetwork(directory);
    }

    @AfterEach
    void stopEverything() {
        if (network != null) {
            network.close();
        }
    }

    static List<String> clientsOf(TestNode node) {
        return node.page("/streaming/clientsz").findValuesAsText("id");
    }

    static int pendingOf(TestNode node, String channel) {
        return node.page("/streaming/channelsz?subs=1&channel=" + channel)
                .at("/subscriptions/0/pending_count")
                .asInt(-1);
    }
}
