package io.stanchion.node.it;

import io.nats.streaming.NatsStreaming;
import io.nats.streaming.Options;
import io.nats.streaming.StreamingConnection;
import io.stanchion.embedded.NodeListener;
import io.stanchion.embedded.Stanchion;
import io.stanchion.node.cli.command.ClusterCommand;
import io.stanchion.node.config.discovery.AutoConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import picocli.CommandLine;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

/** Three nodes that all may found a cluster form exactly one. */
class BootstrapIT extends AutoConfigurationTestBase {
    @Test
    void shouldFormOneClusterOfSeveralFoundersAndTakeBackANodeThatLostItsDisk() throws Exception {
        for (Node node : nodes) {
            node.start(FOUNDER + ", " + THREE, a, b, c);
        }
        awaitCluster(a, b, c);
        publish(b);
        String lostId = a.id();

        a.kill();
        a.loseDisk();
        a.start(SLOW_FOUNDER); // without routes: the members have to call it

        awaitCluster(a, b, c);
        assertThat(a.id()).isNotEqualTo(lostId);
        awaitMessages(1, a);
    }
}
