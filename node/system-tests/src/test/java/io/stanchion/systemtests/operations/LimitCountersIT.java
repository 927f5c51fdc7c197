package io.stanchion.systemtests.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.Connection;
import io.nats.streaming.StreamingConnection;
import io.stanchion.limit.LimitCounters;
import io.stanchion.systemtests.fixture.RawNatsClient;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.Timeouts;
import java.io.StringWriter;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.apache.logging.log4j.core.config.Configurator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@InSuite(Suite.OPERATIONS)
class LimitCountersIT {
    private static final String SETTINGS =
            "max_subscriptions: 20, max_payload: 256KB, jetstream { max_file_store: 10KB }\n";

    private final Logger logger = (Logger) LogManager.getLogger(LimitCounters.class);
    private final Level formerLevel = logger.getLevel();
    private final StringWriter log = new StringWriter();
    private final Appender appender =
            WriterAppender.newBuilder().setName("limits").setTarget(log).build();

    @BeforeEach
    void recordLog() {
        appender.start();
        logger.addAppender(appender);
        Configurator.setLevel(logger.getName(), Level.WARN);
    }

    @AfterEach
    void stopRecording() {
        logger.removeAppender(appender);
        appender.stop();
        Configurator.setLevel(logger.getName(), formerLevel);
    }

    @Test
    void shouldNameEachLimitInTheMetricsAndTheLogOfTheClientsNodeOnly() throws Exception {
        try (TestCluster cluster =
                        TestCluster.startWith(SETTINGS, 3, List.of("store_limits { max_channels: 1, max_subs: 1 }"));
                StanClients clients = new StanClients(cluster)) {
            TestNode node = cluster.awaitFollower();
            StreamingConnection session = clients.open("alice", node);

            exceedStreamingLimits(session);
            exceedJetStreamLimits(session.getNatsConnection());
            exceedConnectionLimits(node);

            List<String> expected = List.of(
                    "max_channels 1.0",
                    "max_subs 1.0",
                    "jetstream_quota 1.0",
                    "stream_full 1.0",
                    "apply_work 1.0",
                    "max_subscriptions 80.0",
                    "max_payload 1.0");
            for (TestNode each : cluster.nodes()) {
                assertThat(countsExceptPauses(each))
                        .containsExactlyInAnyOrderElementsOf(each.equals(node) ? expected : List.of());
            }
            for (String count : expected) {
                String end = " limit=" + count.substring(0, count.indexOf(' '));
                assertThat(log.toString().lines().filter(line -> line.endsWith(end)))
                        .as(end)
                        .hasSizeBetween(1, 4);
            }
        }
    }

    private static List<String> countsExceptPauses(TestNode node) {
        return node.metrics().stream()
                .filter(line -> line.startsWith("stanchion_limit_actions_total{")
                        && !line.contains("pauses")
                        && !line.endsWith(" 0.0"))
                .map(line -> line.replaceFirst(".*limit=\"(\\w+)\"}", "$1"))
                .toList();
    }

    private static void exceedStreamingLimits(StreamingConnection session) throws Exception {
        session.subscribe("one", message -> {});
        assertThatThrownBy(() -> session.subscribe("one", message -> {}))
                .hasMessageContaining("too many subscriptions");
        assertThatThrownBy(() -> session.publish("two", new byte[1])).hasMessageContaining("too many channels");
    }

    private static void exceedJetStreamLimits(Connection nats) throws Exception {
        assertThat(create(nats, "S", "'max_msgs':1,'discard':'new'")).doesNotContain("error");
        assertThat(ask(nats, "S", "x".repeat(20_000))).contains("insufficient resources");
        assertThat(ask(nats, "S", "x")).doesNotContain("error");
        assertThat(ask(nats, "S", "x")).contains("maximum messages");

        String sources = IntStream.range(0, 600)
                .mapToObj(i -> "{'name':'S','filter_subject':'f" + i + "'}")
                .collect(Collectors.joining(",", "'sources':[", "]"));
        assertThat(create(nats, "A", sources)).doesNotContain("error");
        assertThat(create(nats, "B", sources)).contains("too many mirrors and sources");
    }

    private static String create(Connection nats, String name, String fields) throws Exception {
        return ask(nats, "$JS.API.STREAM.CREATE." + name, "{'name':'" + name + "'," + fields + "}");
    }

    private static String ask(Connection nats, String subject, String body) throws Exception {
        return new String(
                nats.request(subject, body.replace('\'', '"').getBytes(UTF_8), Timeouts.TIMEOUT)
                        .getData(),
                UTF_8);
    }

    private static void exceedConnectionLimits(TestNode node) throws Exception {
        try (RawNatsClient client = RawNatsClient.connect(node.clientPort())) {
            for (int sid = 0; sid < 100; sid++) {
                client.send("SUB a " + sid);
            }
            client.send("PUB a 300000");
            assertThat(client.awaitClosedByServer(Timeouts.TIMEOUT)).isTrue();
        }
    }
}
