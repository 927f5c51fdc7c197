package io.stanchion.gateway.link;

import static io.stanchion.gateway.link.LinkFixture.NO_TIMEOUTS;
import static io.stanchion.gateway.link.LinkFixture.result;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.gateway.connection.ConnectionLimits;
import io.stanchion.gateway.core.FixedStreamingGuard;
import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.router.HopKind;
import io.stanchion.gateway.link.LinkServingState.State;
import io.stanchion.gateway.link.NodeMetadata.Topic;
import io.stanchion.gateway.link.status.LinkIdentity;
import io.stanchion.proto.Login;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When the requests of a link reach a service. The test plays the other server. */
class LinkServingCoordinatorTest {
    private static final String DISCOVER = "discover";

    /** The payload of each request that the service has received, and its epoch. */
    private final Queue<String> served = new ConcurrentLinkedQueue<>();

    private LinkFixture node;
    private LinkAcceptor listener;
    private LinkServingCoordinator serving;

    /** Answers no PING by itself. */
    private static final class Peer {
        final RawPeer wire;
        final Link connection;
        final LinkServingState link;
        final LinkAsSender sender;
        private int pings;

        Peer(RawPeer wire, Link connection, LinkServingState link, LinkAsSender sender) {
            this.wire = wire;
            this.connection = connection;
            this.link = link;
            this.sender = sender;
        }

        void request(String payload) throws IOException {
            wire.say("LMSG " + DISCOVER + " " + payload.length(), payload);
        }

        /** Returns the next line with this beginning. */
        String read(String prefix) throws IOException {
            String line = wire.readLine();
            return line.startsWith(prefix) ? line : read(prefix);
        }

        /** Waits for the tasks of the link and for those that they start. Returns what the node has sent, without PINGs. */
        List<String> sync() throws Exception {
            CompletableFuture<Void> idle = new CompletableFuture<>();
            connection.execute(() -> connection.execute(() -> idle.complete(null)));
            result(idle);
            wire.say("PING");
            List<String> lines = new ArrayList<>();
            for (String line = wire.readLineOrPing(); !line.equals("PONG"); line = wire.readLineOrPing()) {
                lines.add(line);
            }
            pings += Collections.frequency(lines, "PING");
            return lines.stream().filter(line -> !line.equals("PING")).toList();
        }

        /** The PONGs for all PINGs since the last call. The timer of the link may have sent one of them. */
        String takePongs() {
            String pongs = "PONG\r\n".repeat(pings);
            pings = 0;
            return pongs;
        }
    }

    @BeforeEach
    void start() throws IOException {
        node = new LinkFixture(ConnectionLimits.defaults());
        listener = node.listen(NO_TIMEOUTS, null);
        serving = node.context.serving();
        node.router.guardWith(new FixedStreamingGuard(List.of(Subject.of(DISCOVER)), Subject.of(DISCOVER)));
        var unused = node.router.subscribe(
                Subject.of(DISCOVER),
                null,
                SubscriptionScope.SERVICE,
                request -> served.add(
                        request.content().toString(ISO_8859_1) + "@" + ((LinkAsSender) request.sender()).epoch()));
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
    }

    private Peer connect(HopKind kind, String name, Login login) throws Exception {
        node.hop = kind;
        RawPeer wire = node.logIn(listener, "{}");
        MinimalDialect dialect = node.nextAccepted();
        LinkAccountBinding binding = result(dialect.bound);
        LinkServingState link = serving.open(dialect.link, kind, name, "far");
        LinkAsSender sender = link.attach(binding.accountLink(), login, Permissions.ALL);
        binding.setSender(sender);
        return new Peer(wire, dialect.link, link, sender);
    }

    private Peer connectHub() throws Exception {
        return connect(HopKind.HUB, "$G", Login.ANONYMOUS);
    }

    @Test
    void shouldServeAHubOnlyBetweenThePongAndTheEndOfTheAssignment() throws Exception {
        Peer hub = connectHub();
        hub.request("unassigned");
        assertThat(hub.sync()).isEmpty();

        serving.assign(name -> 3);
        assertThat(hub.sync()).containsExactly("LS+ " + DISCOVER);
        hub.request("older copy");
        hub.sync();
        assertThat(hub.link.state()).isEqualTo(State.STANDBY);
        hub.wire.write(hub.takePongs());
        hub.request("first");
        hub.sync();
        assertThat(hub.link.state()).isEqualTo(State.SERVED);

        serving.assign(name -> 0);
        assertThat(hub.sync()).containsExactly("LS- " + DISCOVER);
        hub.request("withdrawn");
        hub.sync();

        assertThat(served).containsExactly("first@3");
    }

    @Test
    void shouldNeedAPongOfItsOwnForEachEpoch() throws Exception {
        Peer hub = connectHub();
        serving.assign(name -> 1);
        hub.sync();
        String ofFirstEpoch = hub.takePongs();
        serving.assign(name -> 3);
        hub.sync();

        hub.wire.write(ofFirstEpoch);
        hub.request("stored under epoch 2");
        hub.wire.write(hub.takePongs());
        hub.request("first");
        hub.sync();
        serving.assign(name -> 5);
        hub.sync();
        hub.request("stored under epoch 4");
        hub.wire.write(hub.takePongs());
        hub.request("second");
        hub.sync();

        assertThat(served).containsExactly("first@3", "second@5");
    }

    @Test
    void shouldChangeTheDestinationsBehindAHubWhenAnotherNodeBeginsToServeIt() throws Exception {
        Subject inbox = Subject.of("inbox");
        Peer hub = connectHub();
        hub.wire.say("LS+ " + inbox);
        hub.sync();
        Object before = node.router.destination(inbox, null);

        node.context.facts().setPeer("b", Map.of(Topic.SERVICE_PERIOD, List.of("link.4 hubs that dial account $G")));

        await().untilAsserted(() ->
                assertThat(node.router.destination(inbox, null)).isNotNull().isNotSameAs(before));
    }

    @Test
    void shouldTellTheOtherNodesWhileItServesAHub() throws Exception {
        Peer hub = connectHub();
        serving.assign(name -> 3);
        hub.sync();
        hub.wire.write(hub.takePongs());

        await().untilAsserted(() -> assertThat(node.context.facts().ofAll(Topic.SERVICE_PERIOD))
                .singleElement()
                .asString()
                .endsWith(".3 hubs that dial account $G"));

        serving.assign(name -> 0);
        await().until(() -> node.context.facts().ofAll(Topic.SERVICE_PERIOD).isEmpty());
    }

    @Test
    void shouldServeALeafWithoutAnAssignment() throws Exception {
        Peer leaf = connect(HopKind.LEAF, "edge", Login.ANONYMOUS);
        serving.distrustAssignmentsIf(() -> true);
        leaf.request("first");
        leaf.sync();

        assertThat(served).containsExactly("first@0");
        assertThat(leaf.sender.mayBeReplaced()).isFalse();
        assertThat(serving.reach()).isEmpty();
    }

    @Test
    void shouldRankDiallingHubsByUsersAndThenByClusters() throws Exception {
        LinkGroup group = LinkGroup.ofDiallingHubs("$G");
        List<Peer> hubs = List.of(connectHub(), connectHub(), connectHub());
        for (int i = 0; i < hubs.size(); i++) {
            hubs.get(i).connection.identify(new LinkIdentity("1", "far", "far" + i, "$G", "ann", false));
        }
        assertThat(serving.reach()).containsEntry(group, 3);

        for (Peer hub : hubs.subList(1, 3)) {
            hub.connection.identify(new LinkIdentity("1", "far", "far", "$G", "bob", false));
        }
        assertThat(serving.reach().get(group)).isGreaterThan(3);
    }

    @Test
    void shouldNotOutrankTheServingNodeWithoutAllOfItsHubs() throws Exception {
        LinkGroup group = LinkGroup.ofDiallingHubs("$G");
        LinkIdentity honest = new LinkIdentity("1", "far", "far", "$G", "ann", false);
        Peer hub = connectHub();
        hub.connection.identify(honest);
        NodeMetadata ofServingNode = new NodeMetadata();
        new ReversedLinkGuard(Set.of(hub.link), ofServingNode, any -> true).poll();
        connectHub().connection.identify(new LinkIdentity("1", "far", "other", "$G", "eve", false));
        node.context.facts().setPeer("b", ofServingNode.own());
        assertThat(serving.reach().get(group)).isGreaterThan(1);

        hub.connection.identify(new LinkIdentity("1", "far", "far", "$G", "eve", false));

        assertThat(serving.reach()).containsEntry(group, 1);
    }

    @Test
    void shouldCountTheLinksOfOneHubOnce() throws Exception {
        connectHub();
        connectHub();

        assertThat(serving.reach()).containsExactly(Map.entry(LinkGroup.ofDiallingHubs("$G"), 1));
    }

    @Test
    void shouldCloseAHubThatStaysWithoutALinkToTheServingNode() throws Exception {
        Peer hub = connectHub();
        Peer impostor = connectHub();
        hub.connection.identify(new LinkIdentity("1", "far", "far", "$G", "ann", false));
        impostor.connection.identify(new LinkIdentity("1", "far", "far", "$G", "eve", false));
        NodeMetadata ofServingNode = new NodeMetadata();
        new ReversedLinkGuard(Set.of(impostor.link), ofServingNode, group -> true).poll();
        NodeMetadata facts = new NodeMetadata();
        facts.setPeer("b", ofServingNode.own());
        ReversedLinkGuard guard = new ReversedLinkGuard(Set.of(hub.link, impostor.link), facts, group -> false);

        for (int i = 0; i < 30; i++) {
            guard.poll();
        }
        assertThat(hub.connection.isClosed()).isFalse();
        guard.poll();

        assertThat(hub.read("-ERR")).contains("a remote for each node");
        assertThat(impostor.connection.isClosed()).isFalse();
    }

    @Test
    void shouldCountAllRoutesAsOneGroup() throws Exception {
        Peer first = connect(HopKind.ROUTE, "", Login.ANONYMOUS);
        connect(HopKind.ROUTE, "", Login.ANONYMOUS);
        assertThat(serving.reach()).containsExactly(Map.entry(new LinkGroup("routes", true), 2));

        first.link.close();

        assertThat(serving.reach()).containsExactly(Map.entry(new LinkGroup("routes", true), 1));
    }

    @Test
    void shouldEndARoundTripWithItsLink() throws Exception {
        Peer leaf = connect(HopKind.LEAF, "edge", Login.ANONYMOUS);
        CompletableFuture<Void> done = new CompletableFuture<>();
        leaf.sender.afterRoundTrip(() -> done.complete(null));
        leaf.sync();
        assertThat(done).isNotDone();

        leaf.wire.close();

        result(done);
    }

    @Test
    void shouldWithdrawFromTheSpokeClusterOfARivalUntilItsLinkEnds() throws Exception {
        Peer withRival = connect(HopKind.LEAF, "edge", Login.ANONYMOUS);
        Peer neighbour = connect(HopKind.LEAF, "edge", Login.ANONYMOUS);
        Peer ofAnotherUser = connect(HopKind.LEAF, "edge", new Login("other", false));

        withRival.wire.say("LS+ " + DISCOVER);
        String inbox = withRival.read("LMSG " + DISCOVER).split(" ", -1)[2];
        withRival.read("LMSG " + DISCOVER);
        assertThat(withRival.link.state())
                .as("a subscriber that does not answer")
                .isEqualTo(State.SERVED);
        withRival.wire.say("LMSG " + inbox + " 0", "");
        withRival.read("LS- " + DISCOVER);
        withRival.wire.say("LS- " + DISCOVER);
        neighbour.read("LS- " + DISCOVER);
        assertThat(neighbour.link.state()).isEqualTo(State.RIVAL);
        for (Peer peer : List.of(neighbour, ofAnotherUser)) {
            peer.request(peer.sender.user() + " request");
            peer.sync();
        }
        assertThat(served).containsExactly("other request@0");
        assertThat(node.context.facts().own()).containsKey(Topic.RIVAL);

        withRival.link.close();

        await().until(() -> neighbour.link.state() == State.SERVED);
    }
}
