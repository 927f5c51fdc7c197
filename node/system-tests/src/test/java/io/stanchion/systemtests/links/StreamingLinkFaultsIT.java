package io.stanchion.systemtests.links;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.streaming.Message;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.systemtests.fixture.LinkedCluster;
import io.stanchion.systemtests.fixture.ProxiedPeers;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.ProxiedLinks;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.TcpProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Streaming clients at a real NATS server, while the node that serves them or their link fails. The tests share the cluster. */
@ParameterizedClass
@MethodSource("io.stanchion.systemtests.fixture.LinkedCluster#all")
@InSuite(Suite.LINKS)
class StreamingLinkFaultsIT {

    private static final Duration RECOVERY = Duration.ofSeconds(3);
    private static final int KILLS_MAX = 3;

    /** No message is redelivered because its ack wait has expired. */
    private static final Duration ACK_WAIT = Duration.ofHours(1);

    private static final AtomicInteger NAMES = new AtomicInteger();

    private static ProxiedLinks links;
    private static ProxiedPeers peers;
    private static LinkedCluster linked;

    @Parameter(0)
    LinkKind kind;

    @Parameter(1)
    Version version;

    /** Happens to the serving node while a client publishes. */
    private interface Fault {
        void inject(SteadyPublisher publisher) throws Exception;
    }

    @BeforeParameterizedClassInvocation
    static void start(LinkKind kind, Version version) throws Exception {
        links = new ProxiedLinks(kind);
        TestCluster cluster = TestCluster.unstarted(
                links::ofNode, ProxiedLinks.NODES, List.of(TestCluster.QUICK_FAILOVER, ProxiedPeers.LISTEN));
        peers = new ProxiedPeers(cluster);
        linked = LinkedCluster.start(kind, version, links.ofServer(), cluster);
    }

    @AfterParameterizedClassInvocation(injectArguments = false)
    static void stop() throws Exception {
        try (ProxiedLinks toServer = links;
                ProxiedPeers toNodes = peers;
                LinkedCluster started = linked) {
            linked = null;
            toServer.healAll();
            toNodes.healAll();
        }
    }

    @BeforeEach
    void heal() throws Exception {
        links.healAll();
        peers.healAll();
        linked.reset();
    }

    /** A busy machine can delay any one recovery, so the fastest one counts. */
    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void shouldLoseNothingAcknowledgedAndServeAgainInThreeSecondsAfterTheServingNodeIsKilled() throws Exception {
        List<Duration> pauses = new ArrayList<>();
        while (pauses.size() < KILLS_MAX && pauses.stream().allMatch(pause -> pause.compareTo(RECOVERY) >= 0)) {
            heal();
            TestNode serving = linked.awaitServingFollower(); // elections are slow in tests
            pauses.add(publishThrough(publisher -> serving.stopAbruptly()));
        }
        assertThat(pauses).anySatisfy(pause -> assertThat(pause).isLessThan(RECOVERY));
    }

    @Test
    void shouldStoreNothingTwiceWhenTheServingNodeDiesAsTheLeader() throws Exception {
        TestNode serving = awaitServingLeader();
        publishThrough(publisher -> serving.stopAbruptly());
    }

    /** The former serving node goes on reading while the new one begins. */
    @Test
    void shouldStoreNothingTwiceWhenTheServingNodeStopsAsPlanned() throws Exception {
        TestNode serving = linked.awaitServingNode();
        publishThrough(publisher -> serving.stop());
    }

    /** The node keeps its link, and does not learn of its successor. It proposes the same publishes as that one. */
    @Test
    void shouldStoreNothingTwiceWhenTheServingNodeIsCutOff() throws Exception {
        TestNode serving = linked.awaitServingFollower();
        publishThrough(publisher -> {
            peers.cutOff(serving);
            await().until(() -> !serving.isReady());
            if (kind.hasServingNode()) {
                publisher.awaitProgress();
            }
            peers.healAll();
            serving.awaitReady();
        });
    }

    /** The node reads nothing until another one has taken over. It then finds old requests in its socket before it hears from the leader. */
    @Test
    void shouldStoreNothingTwiceOrOutOfOrderWhenTheServingNodeFreezesAndWakes() throws Exception {
        TestNode serving = linked.awaitServingFollower();
        TcpProxy requests = links.ofRequestsTo(indexOf(serving));
        publishThrough(publisher -> {
            peers.cutOff(serving);
            requests.stall();
            publisher.awaitPublishes();
            if (!kind.hasServingNode()) {
                requests.abandon();
            }
            publisher.awaitProgress();
            requests.heal();
            publisher.awaitProgress();
            peers.healAll();
            serving.awaitReady();
        });
    }

    /** Each node knows the server by another URL, and still only one node stores its publishes. */
    @Test
    void shouldDeliverAndServeThroughOtherNodesWhenTheLeaderLosesTheLinkThatItServes() throws Exception {
        TestNode serving = awaitServingLeader();

        publishThrough(publisher -> links.cut(indexOf(serving)));

        assertThat(linked.awaitServingNode()).isNotSameAs(serving);
    }

    /** The link of the leader may stay open, so only the serving node knows that acks were lost. */
    @Test
    void shouldRedeliverAtOnceWhenAnotherNodeTakesOver() throws Exception {
        String name = newName();
        TestNode serving = linked.awaitServingFollower();
        try (StanClients near = new StanClients(linked.cluster())) {
            StreamingConnection publisher =
                    near.open(newName(), linked.cluster().awaitLeader());
            Received received = new Received();
            linked.open(name).subscribe(name, received, options().manualAcks().build());
            publisher.publish(name, new byte[0]);
            received.awaitCount(1);

            links.ofRequestsTo(indexOf(serving)).cut();

            await().pollInterval(Duration.ofMillis(200)).until(() -> {
                publisher.publish(name, new byte[0]);
                return received.all().stream().anyMatch(Message::isRedelivered);
            });
            linked.awaitService();
        }
    }

    @Test
    void shouldKeepTheSessionAndRedeliverAtOnceAfterTheLinkWasAwayForFiveSeconds() throws Exception {
        String name = newName();
        try (StanClients near = new StanClients(linked.cluster())) {
            StreamingConnection publisher =
                    near.open(newName(), linked.cluster().awaitLeader());
            StreamingConnection session = linked.open(name);
            Received received = new Received();
            session.subscribe(name, received, options().manualAcks().build());
            publisher.publish(name, "in flight".getBytes(UTF_8));
            received.awaitTextsOnceOrMore("in flight");

            links.cutAll();
            await().until(this::hasNoLinks);
            publisher.publish(name, "meanwhile".getBytes(UTF_8));
            await().during(Duration.ofSeconds(5)).until(() -> !received.texts().contains("meanwhile"));
            int before = received.count();
            links.healAll();

            received.awaitTextsOnceOrMore("in flight", "meanwhile");
            assertThat(received.texts().get(before)).isEqualTo("in flight");
            assertThat(received.all().get(before).isRedelivered()).isTrue();
            linked.awaitLinks();
            session.publish(name, "alive".getBytes(UTF_8));
            assertThat(linked.lost()).isEmpty();
        }
    }

    /** Returns the longest time without an ack. Subscribers draw a copy of each publish to every node. */
    private Duration publishThrough(Fault fault) throws Exception {
        for (TestNode node : linked.cluster().nodes()) {
            Connection observer = linked.connect("nats://127.0.0.1:" + node.clientPort());
            observer.createDispatcher(message -> {}).subscribe("_STAN.pub.>");
            observer.flush(TIMEOUT);
        }
        String name = newName();
        StreamingConnection session = linked.open(name);
        Received live = new Received();
        session.subscribe(name, live, options().ackWait(Duration.ofSeconds(5)).build());
        SteadyPublisher publisher = new SteadyPublisher(
                session.getNatsConnection(), linked.cluster().clusterId(), name, name);
        try (publisher) {
            publisher.awaitProgress();
            fault.inject(publisher);
            publisher.awaitProgress();
        }

        List<String> stored = publisher.assertStoredOnceAndInOrder(linked.cluster());
        await().until(() -> Set.copyOf(live.texts()).containsAll(stored));
        assertThat(linked.lost()).isEmpty();
        return publisher.longestPause();
    }

    private static TestNode awaitServingLeader() {
        TestNode serving = linked.awaitServingNode();
        if (linked.cluster().awaitLeader() != serving) {
            linked.cluster().transfer(serving);
        }
        return serving;
    }

    private boolean hasNoLinks() {
        return linked.cluster().nodes().stream()
                .allMatch(node -> node.page(kind.page).findValue("streaming") == null);
    }

    private static int indexOf(TestNode node) {
        return linked.cluster().nodes().indexOf(node);
    }

    /** For a client or a channel. */
    private static String newName() {
        return "name-" + NAMES.incrementAndGet();
    }

    private static SubscriptionOptions.Builder options() {
        return new SubscriptionOptions.Builder().ackWait(ACK_WAIT).subscriptionTimeout(TIMEOUT);
    }
}
