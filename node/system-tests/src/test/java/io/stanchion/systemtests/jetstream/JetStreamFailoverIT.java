package io.stanchion.systemtests.jetstream;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static io.stanchion.systemtests.fixture.JetStreamClient.nanos;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.JetStreamSubscription;
import io.nats.client.KeyValue;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PushSubscribeOptions;
import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.ProxiedPeers;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

/** What JetStream promises when the leader is lost. Each test has a cluster of its own. */
@Execution(CONCURRENT)
class JetStreamFailoverIT {
    private static final int PUBLISHERS = 4;
    private static final int ACKS_PER_PHASE = 20;

    private final List<AutoCloseable> resources = new ArrayList<>();
    private TestCluster cluster;
    private TestNode follower;

    /** Returns a client of a follower. */
    private JetStreamClient start() throws IOException {
        cluster = closing(TestCluster.startWith(JetStreamServer.ENABLED, 3));
        follower = cluster.awaitFollower();
        return closing(new JetStreamClient(new JetStreamServer.Nodes(cluster), follower.clientPort()));
    }

    private <T extends AutoCloseable> T closing(T resource) {
        resources.add(0, resource);
        return resource;
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    /** Returns when this client is served again. */
    private void loseLeader(JetStreamClient js) {
        if (follower.isLeader()) { // a leader with a slow disk has handed over to it
            cluster.transfer(cluster.awaitFollower());
        }
        cluster.stopLeader();
        eventually(() -> js.api("INFO").succeeds());
    }

    @Test
    void shouldKeepEveryAcknowledgedMessageOnceWhenTheLeaderDies() throws Exception {
        JetStreamClient js = start();
        eventually(js::createStream); // an election on a busy machine can refuse it
        Map<String, Long> acknowledged = new ConcurrentHashMap<>();
        AtomicBoolean hasNewLeader = new AtomicBoolean();
        ExecutorService threads = Executors.newFixedThreadPool(PUBLISHERS);
        closing(threads::shutdownNow);
        List<Future<?>> publishers = new ArrayList<>();
        for (int i = 0; i < PUBLISHERS; i++) {
            JetStream publisher = connect(cluster.nodes().get(i % 3));
            String name = "p" + i;
            publishers.add(threads.submit(() -> publish(publisher, name, hasNewLeader, acknowledged)));
        }
        await().until(() -> acknowledged.size() >= PUBLISHERS * ACKS_PER_PHASE);
        cluster.stopLeader();
        cluster.awaitLeader();
        hasNewLeader.set(true);
        for (Future<?> publisher : publishers) {
            publisher.get(2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }

        List<String> stored = readAll();
        assertThat(stored).doesNotHaveDuplicates();
        acknowledged.forEach((body, sequence) -> assertThat(stored.get(sequence.intValue() - 1))
                .as("sequence %d", sequence)
                .isEqualTo(body));
    }

    private JetStream connect(TestNode first) throws IOException, InterruptedException {
        Options options = Options.builder()
                .servers(cluster.urlsFrom(first).toArray(String[]::new))
                .noRandomize()
                .connectionTimeout(TIMEOUT)
                .maxReconnects(-1)
                .reconnectWait(Duration.ofMillis(100))
                .build();
        return closing(Nats.connect(options))
                .jetStream(JetStreamOptions.builder()
                        .requestTimeout(Duration.ofSeconds(3))
                        .build());
    }

    private static void publish(
            JetStream publisher, String name, AtomicBoolean hasNewLeader, Map<String, Long> acknowledged) {
        int acksOfNewLeader = 0;
        for (int i = 0;
                acksOfNewLeader < ACKS_PER_PHASE && !Thread.currentThread().isInterrupted();
                i++) {
            String body = name + "-" + i;
            try {
                acknowledged.put(
                        body,
                        publisher.publish("s." + name, body.getBytes(UTF_8)).getSeqno());
                acksOfNewLeader += hasNewLeader.get() ? 1 : 0;
            } catch (IOException | JetStreamApiException e) {
                // The outcome is unknown: the message may be stored, but not twice.
            }
        }
    }

    /** Asserts that the sequences have no gap. It asks for one message after the other, because an election would end a pull request. */
    private List<String> readAll() throws IOException {
        JetStreamClient js = closing(new JetStreamClient(new JetStreamServer.Nodes(cluster)));
        List<String> bodies = new ArrayList<>();
        eventually(() -> {
            for (long last = js.streamInfo().number("/state/last_seq"); bodies.size() < last; ) {
                bodies.add(new String(
                        Base64.getDecoder()
                                .decode(js.getMessage(bodies.size() + 1).text("/message/data")),
                        UTF_8));
            }
        });
        return bodies;
    }

    /** A request has ended before its messages are acknowledged, so no redelivery can be on its way while an ack is. */
    @Test
    void shouldNotRedeliverAMessageWhoseAckWasAnswered() throws IOException {
        JetStreamClient js = start();
        js.createStream();
        int count = 60;
        js.store(Stream.generate(() -> "s.a").limit(count).toArray(String[]::new));
        js.createConsumer("'ack_wait':" + nanos(2000));
        Set<Long> delivered = new HashSet<>();
        Set<Long> answered = new HashSet<>();
        List<JetStreamFrame> before = js.pull(count / 2).next(count / 2);
        for (JetStreamFrame delivery : before) {
            delivered.add(delivery.sequence());
            if (delivery.sequence() % 3 == 0) {
                js.ack(delivery, "+ACK");
                answered.add(delivery.sequence());
            }
        }
        JetStreamInbox answers = js.ask(before.get(0).reply(), "+ACK"); // in flight when the leader dies
        loseLeader(js);
        answers.next().hasStatus("");
        answered.add(before.get(0).sequence());

        while (answered.size() < count) {
            JetStreamFrame delivery = js.pull(1).next();
            assertThat(answered).doesNotContain(delivery.sequence());
            if (!delivered.add(delivery.sequence())) {
                assertThat(delivery.deliveries()).isGreaterThan(1);
            }
            js.ack(delivery, "+ACK");
            answered.add(delivery.sequence());
        }
        js.consumerInfo().has("'num_ack_pending':0,'num_pending':0,'ack_floor':{'stream_seq':" + count + "}");
    }

    @Test
    void shouldServeOrEndAWaitingPullWhenTheLeaderDies() throws IOException {
        JetStreamClient js = start();
        js.createStream();
        js.createConsumer();
        JetStreamInbox inbox = js.pull(1, "'expires':" + nanos(3_600_000));
        eventually(() -> js.consumerInfo().has("'num_waiting':1"));
        loseLeader(js);
        js.store("s.a");

        JetStreamFrame frame = inbox.next();
        if (!frame.status().isEmpty()) {
            frame.hasStatus("409 Leadership Change");
            frame = js.pull(1).next();
        }
        assertThat(frame.sequence()).isEqualTo(1);
    }

    @Test
    void shouldShowEachMessageOnceAndInOrderToOrderedConsumersAndWatches() throws Exception {
        JetStreamClient js = start();
        js.createStream();
        Connection connection = js.library();
        JetStreamSubscription ordered = connection
                .jetStream()
                .subscribe("s.>", PushSubscribeOptions.builder().ordered(true).build());
        KeyValue bucket = JetStreamBucketsIT.newBucket(connection, 1);
        KeyValueChanges changes = new KeyValueChanges();
        bucket.watchAll(changes);
        assertThat(changes.next(1)).containsExactly(KeyValueChanges.END_OF_DATA);

        int count = 100;
        for (int i = 1; i <= count; i++) {
            js.store("s.a");
            bucket.put("k" + i, "v");
            if (i == count / 2) {
                loseLeader(js);
            }
        }
        assertThat(changes.next(count))
                .isEqualTo(IntStream.rangeClosed(1, count)
                        .mapToObj(i -> "k" + i + "=v")
                        .toList());
        for (int sequence = 1; sequence <= count; sequence++) {
            assertThat(ordered.nextMessage(TIMEOUT).metaData().streamSequence()).isEqualTo(sequence);
        }
    }

    @Test
    void shouldConfirmNothingWithoutAMajority() throws IOException {
        cluster = closing(TestCluster.unstarted(index -> JetStreamServer.ENABLED, 3, List.of(ProxiedPeers.LISTEN)));
        ProxiedPeers network = closing(new ProxiedPeers(cluster));
        cluster.startAll();
        cluster.awaitReady();
        TestNode leader = cluster.awaitLeader();
        JetStreamClient js = closing(new JetStreamClient(new JetStreamServer.Nodes(cluster), leader.clientPort()));
        js.createStreamOfFive();
        js.createConsumer();
        JetStreamFrame delivery = js.pull(1).next();

        cluster.nodes().stream().filter(node -> node != leader).forEach(network::cutOff);
        JetStreamInbox pubAcks = js.ask("s.a", "x");
        JetStreamInbox ackAnswers = js.ask(delivery.reply(), "+ACK");
        await().until(() -> !leader.isLeader());
        pubAcks.drain().forEach(refusal -> refusal.json().fails(503, 10008));
        assertThat(ackAnswers.drain()).isEmpty();

        network.healAll();
        eventually(() -> js.publish("s.a", "x").succeeds());
        js.ack(delivery, "+ACK");
        js.consumerInfo()
                .has("'num_ack_pending':0,'ack_floor':{'stream_seq':1}"); // consumer sequences continue after a gap
    }

    @Test
    void shouldEndAWaitingPullWhenTheOnlyNodeStops() throws IOException {
        cluster = closing(TestCluster.startWith(JetStreamServer.ENABLED, 1));
        JetStreamClient js = closing(new JetStreamClient(new JetStreamServer.Nodes(cluster)));
        js.createStreamOfFive();
        js.createConsumer();
        JetStreamInbox inbox = js.pull(7);
        inbox.receives(1, 2, 3, 4, 5);

        cluster.awaitLeader().stop();

        inbox.next().hasStatus("409 Server Shutdown");
    }
}
