package io.stanchion.chaos.cluster;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.streaming.StreamingConnection;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.chaos.workload.StreamingSession;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starting and stopping, as a service manager does it: by signals, checked by exit status and by what is on stderr. */
@InSuite(Suite.PACKAGING)
class LifecycleIT {

    @TempDir
    private Path directory;

    @Test
    void shouldStopWithStatusZeroAndFindItsMessagesAgainWithTheOtherJvmProfile() throws Exception {
        try (ProcessCluster single = ProcessCluster.startOfSize(1)) {
            NodeProcess node = single.nodes().get(0);
            try (StreamingSession session = open(single, node)) {
                for (int i = 0; i < 100; i++) {
                    session.streaming().publish("orders", Integer.toString(i).getBytes(StandardCharsets.UTF_8));
                }
            }
            assertThat(node.terminate(TIMEOUT)).isZero();

            node.change(Installation.launcher(), JvmProfile.LARGE.environment());
            node.start();
            node.awaitReady(TIMEOUT);
            try (StreamingSession session = open(single, node)) {
                assertThat(firstHundred(session.streaming())).hasSize(100).startsWith("0", "1");
            }
            assertThat(node.terminate(TIMEOUT)).isZero();
        }
    }

    @Test
    void shouldHandLeadershipOverBeforeItStops() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.startOfSize(3)) {
            NodeProcess leader = cluster.awaitLeader(TIMEOUT);

            assertThat(leader.terminate(TIMEOUT)).isZero();

            assertThat(cluster.tryLeader())
                    .as("the leader as soon as the old one is gone")
                    .isNotNull();
            assertThat(Files.readString(leader.logFile()))
                    .doesNotContain("could not transfer leadership")
                    .doesNotContain("[ERR]");
        }
    }

    /** Netty's own builder for TLS contexts loads it, with all its curves. That takes half a second of processor time. */
    @Test
    void shouldOpenAPortWithTlsWithoutBouncyCastle() throws Exception {
        Path classes = directory.resolve("classes");
        try (ProcessCluster single = ProcessCluster.startOfSize(1)) {
            NodeProcess node = single.nodes().get(0);
            Path adminAddress = node.dataDirectory().resolve("admin-address");
            assertThat(node.terminate(TIMEOUT)).isZero();
            Files.deleteIfExists(adminAddress);

            node.change(Installation.launcher(), Map.of("STANCHION_JAVA_OPTS", "-Xlog:class+load:file=" + classes));
            node.start();
            await().until(() -> Files.exists(adminAddress));
            assertThat(node.terminate(TIMEOUT)).isZero();

            assertThat(classes).content().contains("JdkSslContext").doesNotContain("org.bouncycastle");
        }
    }

    @Test
    void shouldSayInOneLineWhyItDoesNotStart() throws Exception {
        Path config = Files.writeString(
                directory.resolve("bad.conf"), "port: 4222\nstreaming {\n  store_limits { max_chanels: 5 }\n}\n");

        assertThat(refusal("-c", config.toString()))
                .contains("bad.conf:3", "max_chanels", "did you mean max_channels?");
        assertThat(refusal("-prot", "4222")).contains("-prot");
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String port = Integer.toString(taken.getLocalPort());
            assertThat(refusal(
                            "-a",
                            "127.0.0.1",
                            "-p",
                            port,
                            "-dir",
                            directory.resolve("data").toString()))
                    .contains("127.0.0.1:" + port);
        }
    }

    private static String refusal(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(Installation.launcher().toString()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).start();
        try {
            assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as("ended")
                    .isTrue();
            assertThat(process.exitValue()).isEqualTo(1);
            String said = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
            List<String> lines =
                    said.lines().filter(line -> !line.contains("[INF]")).toList();
            assertThat(lines).hasSize(1);
            return lines.get(0);
        } finally {
            process.destroyForcibly();
        }
    }

    private static StreamingSession open(ProcessCluster cluster, NodeProcess node)
            throws IOException, InterruptedException {
        return StreamingSession.open(cluster.clusterId(), "client", cluster.urlsFrom(node), TIMEOUT);
    }

    private static Queue<String> firstHundred(StreamingConnection connection) throws Exception {
        Queue<String> received = new ConcurrentLinkedQueue<>();
        connection.subscribe(
                "orders",
                message -> received.add(new String(message.getData(), StandardCharsets.UTF_8)),
                new SubscriptionOptions.Builder()
                        .subscriptionTimeout(TIMEOUT)
                        .deliverAllAvailable()
                        .build());
        await().until(() -> received.size() >= 100);
        return received;
    }
}
