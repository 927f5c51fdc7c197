package io.stanchion.node.it;

import com.google.protobuf.ByteString;
import io.nats.client.Connection;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.Subscription;
import io.stanchion.node.cli.command.ImportCommand;
import io.stanchion.node.it.RawNatsClient.RawMessage;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.stan.Ping;
import io.stanchion.proto.stan.PingResponse;
import io.stanchion.proto.stan.PubMsg;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.LoopbackPorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import static io.stanchion.node.it.ClusterTestBase.options;
import static io.stanchion.node.it.ClusterTestBase.publish;
import static io.stanchion.node.it.ClusterTestBase.subscribe;
import static io.stanchion.node.it.PartitionNetwork.CLUSTER_ID;
import static io.stanchion.node.it.PartitionNetwork.list;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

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
