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
import io.stanchion.proto.Login;
import io.stanchion.testkit.AuditLines;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When the requests of a link reach a service. The test plays the other server. */
class LinkServingCoordinatorTest {
    private static final String DISCOVER = "discover";
    private static final LinkGroup HUB = LinkGroup.ofDiallingHub("$G", "ann", "far", "$G");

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
        return connect(kind, LinkGroup.of(kind, name), login);
    }

    private Peer connect(HopKind kind, LinkGroup group, Login login) throws Exception {
        node.hop = kind;
        RawPeer wire = node.logIn(listener, "{}");
        MinimalDialect dialect = node.nextAccepted();
        LinkAccountBinding binding = result(dialect.bound);
        LinkServingState link = serving.open(dialect.link, kind, group, "far");
        LinkAsSender sender = link.attach(binding.accountLink(), login, Permissions.ALL);
        binding.setSender(sender);
        return new Peer(wire, dialect.link, link, sender);
    }

    private Peer connectHub() throws Exception {
        return connect(HopKind.HUB, HUB, Login.ANONYMOUS);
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

        node.context.facts().setPeer("b", Map.of(Topic.SERVICE_PERIOD, List.of("link.4 " + HUB.name())));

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
                .endsWith(".3 " + HUB.name()));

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
    void shouldServeOnlyTheHubThatIsAssigned() throws Exception {
        Peer hub = connectHub();
        Peer ofAnotherUser = connect(HopKind.HUB, LinkGroup.ofDiallingHub("$G", "eve", "far", "$G"), Login.ANONYMOUS);

        serving.assign(name -> name.equals(HUB.name()) ? 3 : 0);

        assertThat(hub.sync()).containsExactly("LS+ " + DISCOVER);
        assertThat(ofAnotherUser.sync()).isEmpty();
    }

    @Test
    void shouldReportANewLinkToAHubWhenItIsInTheReach() throws Exception {
        Queue<Integer> groups = new ConcurrentLinkedQueue<>();
        serving.onReachGrown(() -> groups.add(serving.reach().size()));

        connect(HopKind.LEAF, "edge", Login.ANONYMOUS);
        connectHub();

        assertThat(groups).containsExactly(1);
    }

    @Test
    void shouldPreferANodeWithOneLinkOfAHubThatDials() throws Exception {
        connectHub();
        int withOne = serving.reach().get(HUB);
        connectHub();

        assertThat(serving.reach().get(HUB)).isPositive().isLessThan(withOne);
    }

    @Test
    void shouldLendALinkUntilTheBorrowerReturnsIt() throws Exception {
        NodeMetadata facts = node.context.facts();
        Queue<String> toMesh = new ConcurrentLinkedQueue<>();
        var unused = node.router.listen(
                (pattern, group, login, origin, count) -> toMesh.add(pattern + " " + origin.node() + " " + count));
        Peer hub = connectHub();
        hub.wire.say("LS+ up");
        await().until(() -> facts.ofAll(Topic.OFFERED_LINK).equals(Set.of(hub.link.id() + " " + HUB.name())));

        facts.setPeer("b", Map.of(Topic.BORROWED_LINK, List.of(hub.link.id())));
        await().until(() -> toMesh.contains("up b 1"));
        facts.setPeer("b", Map.of(Topic.RETURNED_LINK, List.of("7")));
        await().until(() -> facts.ofAll(Topic.CONFIRMED_RETURN).contains("7"));

        assertThat(toMesh).containsExactly("up b 1", "up b 0");
    }

    @Test
    void shouldBorrowOneLinkOfEachHubAndKeepItWhileItIsOffered() {
        NodeMetadata facts = new NodeMetadata();
        HubLinkLoans loans = new HubLinkLoans(Set.of(), facts);
        facts.setPeer("b", offer("2"));
        loans.poll();
        facts.setPeer("c", offer("1"));
        loans.poll();
        assertThat(facts.ofAll(Topic.BORROWED_LINK)).containsExactly("2");

        facts.setPeer("b", Map.of());
        loans.poll();

        assertThat(facts.ofAll(Topic.BORROWED_LINK)).containsExactly("1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldAdmitAnOwnLinkWhenTheLenderConfirmsTheReturnOrHangs(boolean confirms) throws Exception {
        NodeMetadata facts = new NodeMetadata();
        HubLinkLoans loans = new HubLinkLoans(Set.of(), facts);
        Link own = connectHub().connection;
        facts.setPeer("b", offer("1"));
        loans.poll();
        assertThat(loans.replaceWith(connectHub().connection, LinkGroup.ofDiallingHub("$G", "eve", "far", "$G")))
                .isDone();
        assertThat(facts.ofAll(Topic.BORROWED_LINK)).containsExactly("1");

        CompletableFuture<Void> admission = loans.replaceWith(own, HUB);
        loans.poll();
        assertThat(admission).isNotDone();
        if (confirms) {
            facts.setPeer(
                    "b",
                    Map.of(
                            Topic.OFFERED_LINK, facts.ofOthers(Topic.OFFERED_LINK),
                            Topic.CONFIRMED_RETURN, facts.ofAll(Topic.RETURNED_LINK)));
        }
        for (int i = 0; i < (confirms ? 1 : HubLinkLoans.RETURN_POLLS_MAX); i++) {
            loans.poll();
        }

        assertThat(admission).isDone();
        assertThat(facts.own()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, count as several hubs", "false, count as one hub"})
    void shouldWarnOfAHubNameWithTwoUsers(boolean isRestricted, String warning) throws Exception {
        NodeMetadata facts = new NodeMetadata();
        HubLogin other = new HubLogin(LinkGroup.ofDiallingHub("$G", "bob", "far", "$G"), isRestricted);
        facts.setPeer("b", Map.of(Topic.HUB_LOGIN, List.of(other.toText())));

        try (AuditLines log = new AuditLines(HubLoginRegistry.class)) {
            HubLoginRegistry logins = new HubLoginRegistry(facts);
            logins.poll();
            assertThat(log.lines()).isEmpty();

            logins.add(connectHub().connection, new HubLogin(HUB, false));
            logins.poll();
            assertThat(log.lines()).singleElement().asString().contains(warning, "ann", "bob");
        }
    }

    @Test
    void shouldNotLetAUserHaveTwoGroupsForOneHub() {
        node.context.facts().setPeer("b", Map.of(Topic.HUB_LOGIN, List.of(new HubLogin(HUB, true).toText())));

        assertThat(serving.wouldSplitHub(new HubLogin(HUB, false))).isTrue();
        assertThat(serving.wouldSplitHub(new HubLogin(HUB, true))).isFalse();
        assertThat(serving.wouldSplitHub(new HubLogin(LinkGroup.ofDiallingHub("$G", "bob", "far", "$G"), false)))
                .isFalse();
    }

    @Test
    void shouldCloseTheUnrestrictedOneOfTwoContradictingLinksUnlessTheLoginsHaveNoName() throws Exception {
        LinkGroup nameless = LinkGroup.ofDiallingHub("$G", "", "far", "$G");
        Link own = connectHub().connection;
        result(serving.prepareForHub(own, new HubLogin(HUB, false)));

        List<String> logins = List.of(new HubLogin(HUB, true).toText(), new HubLogin(nameless, true).toText());
        node.context.facts().setPeer("b", Map.of(Topic.HUB_LOGIN, logins));

        await().until(own::isClosed);
        assertThat(serving.wouldSplitHub(new HubLogin(nameless, false))).isFalse();
    }

    private static Map<Topic, List<String>> offer(String linkId) {
        return Map.of(Topic.OFFERED_LINK, List.of(linkId + " " + HUB.name()));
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
