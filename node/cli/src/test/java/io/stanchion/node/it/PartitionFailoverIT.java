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

/** One partition serves while the cluster of another one has no leader. */
class PartitionFailoverIT extends PartitionTestBase {
    @Test
    void shouldServeTheClientsOfOnePartitionWhileAnotherHasNoLeader() throws Exception {
        TestCluster orders = network.start(3, network.settings("orders.>"));
        StreamingConnection early = network.open("early"); // before the second partition exists
        TestNode bills = network.start(1, network.settings("bills")).nodes().get(0);
        Received ordered = new Received();
        early.subscribe(
                "orders.de", "workers", ordered, options().durableName("d").build());
        Received billed = new Received();
        early.subscribe("bills", "workers", billed, options().durableName("d").build());
        publish(early, "orders.de", "before");
        ordered.awaitTexts("before");
        await().until(() -> pendingOf(orders.awaitLeader(), "orders.de") == 0);

        TestNode follower = orders.awaitFollower();
        TestNode leader = orders.stopLeader();
        follower.stopAbruptly(); // so that there is certainly no leader during the next steps
        publish(early, "bills", "1");
        StreamingConnection late = network.open("late");
        StreamingConnection leaving = network.open("leaving");
        publish(late, "bills", "2");
        assertThatThrownBy(() -> network.open("late")).hasMessage("stan: clientID already registered");
        billed.awaitTexts("1", "2");
        orders.restart(leader);

        await().until(() -> clientsOf(orders.awaitLeader()).contains("leaving")); // found at its ping
        publish(late, "orders.de", "after");
        ordered.awaitTextsOnceOrMore("before", "after");
        leaving.close();
        publish(early, "bills", "3");
        billed.awaitTexts("1", "2", "3");
        await().until(() -> pendingOf(bills, "bills") == 0 && pendingOf(orders.awaitLeader(), "orders.de") == 0);
        assertThat(bills.storedMessages()).isEqualTo(3);
        assertThat(network.lost()).isEmpty();
    }
}
