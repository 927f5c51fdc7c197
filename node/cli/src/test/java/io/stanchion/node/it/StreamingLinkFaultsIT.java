package io.stanchion.node.it;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.ProxiedLinks;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Soak;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Streaming clients at a real NATS server, while the node that serves them or their link fails. */
@Soak
class StreamingLinkFaultsIT {
    private static final Logger log = LoggerFactory.getLogger(StreamingLinkFaultsIT.class);
    private static final String EACH_LINK = "io.stanchion.node.it.LinkedCluster#all";
    private static final String CHANNEL = "orders";
    private static final String END = "end";

    /** No message is redelivered because its ack wait has expired. */
    private static final Duration ACK_WAIT = Duration.ofHours(1);

    @ParameterizedTest
    @MethodSource(EACH_LINK)
    void shouldLoseNothingAcknowledgedAndServeAgainInThreeSecondsAfterTheServingNodeIsKilled(
            LinkKind kind, Version version) throws Exception {
        try (LinkedCluster linked = LinkedCluster.start(kind, version, 3)) {
            if (linked.cluster().awaitLeader() == linked.awaitServingNode()) {
                linked.cluster().transfer(linked.cluster().awaitFollower()); // elections are slow in tests
            }

            assertThat(publishThrough(linked, TestNode::stopAbruptly)).isLessThan(Duration.ofSeconds(3));
        }
    }

    @ParameterizedTest
    @EnumSource(LinkKind.class)
    void shouldStoreNothingTwiceWhenAServingNodeDiesAsTheLeader(LinkKind kind) throws Exception {
        try (LinkedCluster linked = LinkedCluster.start(kind, Version.LATEST, 3)) {
            linked.cluster().transfer(linked.awaitServingNode());

            publishThrough(linked, TestNode::stopAbruptly);
        }
    }

    /** The former serving node goes on reading while the new one begins. */
    @ParameterizedTest
    @MethodSource(EACH_LINK)
    void shouldStoreNothingTwiceWhenTheServingNodeStopsAsPlanned(LinkKind kind, Version version) throws Exception {
        try (LinkedCluster linked = LinkedCluster.start(kind, version, 3)) {
            publishThrough(linked, TestNode::stop);
        }
    }

    /** Returns the longest time without an ack. Subscribers to everything draw a copy of each publish to every node. */
    private static Duration publishThrough(LinkedCluster linked, Consumer<TestNode> fault) throws Exception {
        for (TestNode node : linked.cluster().nodes()) {
            Connection observer = linked.connect("nats://127.0.0.1:" + node.clientPort());
            observer.createDispatcher(message -> {}).subscribe("_STAN.pub.>");
            observer.flush(TIMEOUT);
        }
        StreamingConnection session = linked.open("alice");
        Received live = new Received();
        session.subscribe(
                CHANNEL, live, options().ackWait(Duration.ofSeconds(2)).build());
        SteadyPublisher publisher =
                new SteadyPublisher(linked.connect(), linked.cluster().clusterId(), "alice", CHANNEL);
        try (publisher) {
            publisher.awaitProgress();
            fault.accept(linked.awaitServingNode());
            publisher.awaitProgress();
        }

        List<String> stored = readAll(session);
        publisher.assertStoredOnceAndInOrder(
                stored.stream().map(Integer::valueOf).toList());
        await().until(() -> Set.copyOf(live.texts()).containsAll(stored));
        assertThat(linked.lost()).isEmpty();
        log.info(
                "the longest pause between two acks was {} ms",
                publisher.longestPause().toMillis());
        return publisher.longestPause();
    }

    private static List<String> readAll(StreamingConnection session) throws Exception {
        session.publish(CHANNEL, END.getBytes(UTF_8));
        Received stored = new Received();
        session.subscribe(CHANNEL, stored, options().deliverAllAvailable().build());
        await().until(() -> stored.texts().contains(END));
        return stored.texts().stream().filter(text -> !text.equals(END)).toList();
    }

    @ParameterizedTest
    @MethodSource(EACH_LINK)
    void shouldKeepTheSessionAndRedeliverAtOnceAfterTheLinkWasAwayForFiveSeconds(LinkKind kind, Version version)
            throws Exception {
        try (ProxiedLinks links = new ProxiedLinks(kind);
                LinkedCluster linked = start(kind, version, links);
                StanClients near = new StanClients(linked.cluster())) {
            StreamingConnection publisher = near.open("bob", linked.cluster().awaitLeader());
            StreamingConnection session = linked.open("alice");
            Received received = new Received();
            session.subscribe(CHANNEL, received, options().manualAcks().build());
            publisher.publish(CHANNEL, "in flight".getBytes(UTF_8));
            received.awaitTexts("in flight");

            links.cutAll();
            await().until(() -> hasNoLinks(linked, kind));
            publisher.publish(CHANNEL, "meanwhile".getBytes(UTF_8));
            await().during(Duration.ofSeconds(5)).until(() -> received.count() == 1);
            links.healAll();

            await().untilAsserted(() -> assertThat(received.texts()).startsWith("in flight", "in flight", "meanwhile"));
            assertThat(received.all().get(1).isRedelivered()).isTrue();
            linked.awaitLinks();
            session.publish(CHANNEL, "alive".getBytes(UTF_8));
            assertThat(linked.lost()).isEmpty();
        }
    }

    private static boolean hasNoLinks(LinkedCluster linked, LinkKind kind) {
        return linked.cluster().nodes().stream()
                .allMatch(node -> node.page(kind.page).findValue("streaming") == null);
    }

    /** Each node knows the server by another URL, and still only one node stores its publishes. */
    @ParameterizedTest
    @EnumSource(names = {"SPOKE", "ROUTE"})
    void shouldMoveLeadershipAndServiceAwayFromANodeThatHasLostItsLink(LinkKind kind) throws Exception {
        try (ProxiedLinks links = new ProxiedLinks(kind);
                LinkedCluster linked = start(kind, Version.LATEST, links)) {
            TestNode serving = linked.awaitServingNode();
            linked.cluster().transfer(serving);

            publishThrough(linked, node -> links.cut(linked.cluster().nodes().indexOf(node)));

            assertThat(linked.cluster().awaitLeader()).isNotSameAs(serving);
            assertThat(linked.awaitServingNode()).isNotSameAs(serving);
        }
    }

    private static LinkedCluster start(LinkKind kind, Version version, ProxiedLinks links) throws Exception {
        return LinkedCluster.start(kind, version, links.ofServer(), links::ofNode, ProxiedLinks.NODES, List.of());
    }

    private static SubscriptionOptions.Builder options() {
        return new SubscriptionOptions.Builder().ackWait(ACK_WAIT).subscriptionTimeout(TIMEOUT);
    }
}
