package io.stanchion.systemtests.jetstream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.ConsumerContext;
import io.nats.client.JetStream;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.DiscardPolicy;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import io.stanchion.systemtests.fixture.Shell;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.Timeouts;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Dead letters of JetStream, seen with the public client library and the command line. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@InSuite(Suite.JETSTREAM)
class StreamDeadLetterIT {
    private static final String SETTINGS = TestCluster.LONG_LOGIN_TIMEOUT + """
            max_payload: 4MB
            jetstream { dead_letters: [{ account: SHOP, consumer: "ruled*" }] }
            accounts {
              SHOP {
                jetstream: enabled
                users: [{ user: shop, password: pw }, { user: clerk, password: pw, permissions { publish: ["$JS.>", "dead.rights.own"] } }]
                exports: [{ service: "$JS.API.>" }]
              }
              GUEST { users: [{ user: guest, password: pw }], imports: [{ service: { account: SHOP, subject: "$JS.API.>" }, to: "shop.>" }] }
            }
            """;

    private final List<Connection> connections = new ArrayList<>();
    private TestCluster cluster;
    private JetStreamManagement shop;

    @BeforeAll
    void start() throws Exception {
        cluster = TestCluster.startWith(SETTINGS, 3);
        shop = logIn("shop", "$JS.API");
        createStream("dead", RetentionPolicy.Limits);
    }

    @AfterAll
    void stop() throws Exception {
        for (Connection connection : connections) {
            connection.close();
        }
        cluster.close();
    }

    private JetStreamManagement logIn(String user, String api) throws Exception {
        Connection connection = Nats.connect(Options.builder()
                .server("nats://127.0.0.1:" + cluster.awaitFollower().clientPort())
                .userInfo(user, "pw")
                .connectionTimeout(Timeouts.TIMEOUT)
                .build());
        connections.add(connection);
        return connection.jetStreamManagement(JetStreamOptions.builder()
                .prefix(api)
                .requestTimeout(Timeouts.TIMEOUT)
                .build());
    }

    private void createStream(String name, RetentionPolicy retention) throws Exception {
        shop.addStream(StreamConfiguration.builder()
                .name(name)
                .subjects(name + ".>")
                .retentionPolicy(retention)
                .build());
    }

    private static ConsumerConfiguration consumer(String name, String target) {
        return ConsumerConfiguration.builder()
                .durable(name)
                .maxDeliver(1)
                .metadata(target.isEmpty() ? Map.of() : Map.of("stanchion.dead_letter", target))
                .build();
    }

    private ConsumerContext create(String stream, String name, String target) throws Exception {
        return shop.jetStream().getStreamContext(stream).createOrUpdateConsumer(consumer(name, target));
    }

    private MessageInfo awaitLetter(String subject) {
        return await().ignoreExceptions().until(() -> shop.getLastMessage("dead", subject), Objects::nonNull);
    }

    private String run(String... words) {
        Shell shell = Shell.run(cluster.awaitLeader(), words);
        return (shell.out() + shell.err()).replaceAll("\\s+", " ");
    }

    @ParameterizedTest
    @CsvSource({
        "Limits, 10, false",
        "Limits, 20, true",
        "Limits, 2000000, true",
        "Interest, 10, false",
        "Interest, 2000000, false"
    })
    void shouldSendALetterBackToItsConsumerOnly(RetentionPolicy retention, int bytes, boolean isPurged)
            throws Exception {
        String stream = retention.name() + bytes;
        createStream(stream, retention);
        ConsumerContext failing = create(stream, "failing", "dead.>");
        ConsumerContext other = create(stream, "other", "dead.>");
        byte[] data = new byte[bytes];
        new Random(1).nextBytes(data);
        shop.jetStream()
                .publish(
                        stream + ".a", new Headers().add("Nats-Msg-Id", "1").add("Nats-Expected-Stream", stream), data);
        other.next(Timeouts.TIMEOUT).ackSync(Timeouts.TIMEOUT);
        connections
                .get(0)
                .publish(
                        failing.next(Timeouts.TIMEOUT).getReplyTo(), "+TERM no total".getBytes(StandardCharsets.UTF_8));

        MessageInfo letter = awaitLetter("dead." + stream + ".failing");
        assertThat(letter.getData()).isEqualTo(data);
        assertThat(letter.getHeaders().getFirst("Stanchion-Dead-Detail")).isEqualTo("no total");
        if (isPurged) {
            shop.purgeStream(stream);
        }
        assertThat(run("resend", stream, "other", "--letters", "dead")).startsWith("sent 0 dead letters");
        assertThat(run("resend", stream, "failing"))
                .startsWith("sent 1 dead letter in SHOP/dead back to consumer failing");

        Message again = failing.next(Timeouts.TIMEOUT);
        assertThat(again.getData()).isEqualTo(data);
        assertThat(again.getSubject()).isEqualTo(stream + ".a");
        assertThat(again.getHeaders().getFirst("Nats-Msg-Id")).isEqualTo("1");
        shop.jetStream().publish(stream + ".marker", new byte[0]);
        assertThat(other.next(Timeouts.TIMEOUT).getSubject()).endsWith("marker");
        again.ackSync(Timeouts.TIMEOUT);
        assertThat(run("resend", stream, "failing")).startsWith("sent 0 dead letters");
        assertThat(run("resend", stream, "failing", "--from", "1")).startsWith("sent 1 dead letter");
    }

    @Test
    void shouldFollowARuleButNotIntoALoop() throws Exception {
        createStream("jobs", RetentionPolicy.WorkQueue);
        shop.jetStream().publish("jobs.a", new byte[1]);
        create("jobs", "ruled", "").next(Timeouts.TIMEOUT).nak();

        assertThat(awaitLetter("dead.jobs.ruled").getHeaders().getFirst("Stanchion-Dead-Reason"))
                .isEqualTo("max_deliver");
        assertThat(shop.getStreamInfo("jobs").getStreamState().getMsgCount()).isZero();

        create("dead", "ruled", "").next(Timeouts.TIMEOUT).term();
        await().untilAsserted(() ->
                assertThat(run("explain", "dead", "ruled")).contains("1 message has reached max_deliver"));
    }

    @Test
    void shouldExplainAMissingTargetAndThenResendManyLetters() throws Exception {
        createStream("many", RetentionPolicy.Limits);
        ConsumerContext consumer = create("many", "C", "late.>");
        JetStream publisher = shop.jetStream();
        IntStream.range(0, 600)
                .mapToObj(i -> publisher.publishAsync("many.a", new byte[1]))
                .toList()
                .forEach(CompletableFuture::join);
        try (var all = consumer.fetchMessages(600)) {
            for (int i = 0; i < 600; i++) {
                all.nextMessage().term();
            }
        }
        await().untilAsserted(() ->
                assertThat(run("explain", "many", "C")).contains("late.many.C: no stream has this subject"));

        createStream("late", RetentionPolicy.Limits);
        await().untilAsserted(() -> assertThat(run("explain", "many", "C")).contains("It has had 600 dead letters"));
        shop.deleteMessage("many", 7);
        assertThat(run("resend", "many", "C")).contains("sent 600 dead letters");

        shop.deleteConsumer("many", "C");
        create("many", "C", "late.>");
        assertThat(run("resend", "many", "C", "--letters", "late"))
                .as("the new consumer has not reached message 7")
                .contains("skipped 1 of the letters", "could not be sent back: 1");
    }

    @Test
    void shouldCountTheLimitThatHoldsALetterBack() throws Exception {
        shop.addStream(StreamConfiguration.builder()
                .name("full")
                .subjects("full.>")
                .maxMessages(1)
                .discardPolicy(DiscardPolicy.New)
                .build());
        createStream("held", RetentionPolicy.Limits);
        shop.jetStream().publish("full.a", new byte[1]);
        shop.jetStream().publish("held.a", new byte[1]);

        create("held", "C", "full.>").next().term();

        await().untilAsserted(() -> assertThat(cluster.nodes())
                .flatMap(node -> node.metrics())
                .anyMatch(line -> line.contains("stream_full") && !line.endsWith(" 0.0")));
        shop.deleteStream("held");
    }

    @Test
    void shouldAcceptOnlyATargetToWhichTheUserMayPublish() throws Exception {
        createStream("rights", RetentionPolicy.Limits);
        JetStreamManagement clerk = logIn("clerk", "$JS.API");

        clerk.addOrUpdateConsumer("rights", consumer("own", "dead.>"));
        assertThatThrownBy(() -> clerk.addOrUpdateConsumer("rights", consumer("own", "dead.other")))
                .hasMessageContaining("permissions violation");
        assertThatThrownBy(() -> logIn("guest", "shop").addOrUpdateConsumer("rights", consumer("guest", "dead.>")))
                .hasMessageContaining("permissions violation");
        assertThatThrownBy(() -> create("rights", "C", "$KV.bucket.key")).hasMessageContaining("reserved");
        assertThatThrownBy(() -> create("rights", "C", "dead.*")).hasMessageContaining("without wildcards");
    }
}
