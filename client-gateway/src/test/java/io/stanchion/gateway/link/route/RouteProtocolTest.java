package io.stanchion.gateway.link.route;

import static io.stanchion.gateway.link.route.RouteNode.allowing;
import static io.stanchion.gateway.link.route.RouteNode.denying;
import static io.stanchion.gateway.link.route.RouteNode.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.ResumableTaskQueue;
import io.stanchion.gateway.core.flow.TimeSliceScheduler;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.link.NodeMetadata;
import io.stanchion.gateway.link.RawPeer;
import io.stanchion.gateway.link.Resources;
import io.stanchion.gateway.link.leaf.LeafConfig;
import io.stanchion.gateway.link.network.LinksConfig;
import io.stanchion.gateway.link.network.ServerLinks;
import io.stanchion.gateway.link.wire.LinkJson;
import io.stanchion.gateway.net.ClientAddresses;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The lines on a route, with a peer that the test plays. */
class RouteProtocolTest {
    private static final String CONNECT = "CONNECT {\"name\":\"R\",\"cluster\":\"east\",\"headers\":true}";
    private static final String ORIGINS = ",\"lnoc\":true,\"lnocu\":true";

    @RegisterExtension
    private final Resources resources = new Resources();

    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private RouteNode node;

    @BeforeEach
    void start() throws IOException {
        node = resources.add(new RouteNode("a", settings()));
    }

    private static String info(String serverId, String more) {
        return "INFO {\"server_id\":\"%s\",\"server_name\":\"name-%s\",\"cluster\":\"east\",\"headers\":true%s}"
                .formatted(serverId, serverId, more);
    }

    /** Reads the INFO of the node, and sends the lines. */
    private RawPeer connect(String... lines) throws IOException {
        RawPeer peer = resources.add(RawPeer.connect(node.port()));
        peer.readLine();
        peer.say(lines);
        return peer;
    }

    /** A route that both sides have accepted. */
    private RawPeer join(String serverId, String more) throws IOException {
        RawPeer peer = connect(CONNECT, info(serverId, more));
        while (!"PING".equals(Objects.requireNonNull(peer.readLineOrPing()))) {}
        peer.say("PONG");
        peer.roundTrip();
        return peer;
    }

    private SubscriptionHandle subscribe(String account, String pattern) {
        return node.router(account)
                .subscribe(
                        Subject.of(pattern),
                        null,
                        SubscriptionScope.CLUSTER,
                        message -> received.add(message.subject().toString()));
    }

    private void publish(String account, String... subjects) {
        for (String subject : subjects) {
            node.router(account).publish(new Message(Subject.of(subject), null, 0, Unpooled.EMPTY_BUFFER));
        }
    }

    private static LinkJson json(String line) throws IOException {
        return LinkJson.parse(line.substring(line.indexOf(' ')));
    }

    @Test
    void shouldGreetWithoutTheFieldsForPoolsAndCompression() throws IOException {
        node.reload(settings().with(changed -> changed.advertise = "front.example:7000"));

        LinkJson info = json(resources.add(RawPeer.connect(node.port())).readLine());

        assertThat(info.text("cluster")).isEqualTo("east");
        assertThat(info.text("ip")).isEqualTo("nats-route://front.example:7000/");
        assertThat(info.texts("connect_urls")).containsExactly("127.0.0.1:" + node.clientPort());
        assertThat(List.of("route_pool_size", "compression", "jetstream", "ln")).noneMatch(info::has);
    }

    @Test
    void shouldRefuseAnotherClusterUnlessItsNameIsDynamic() throws IOException {
        assertThat(connect("CONNECT {\"cluster\":\"west\"}").readToEnd())
                .containsExactly("-ERR 'Rejecting connection, cluster name \"west\" does not match \"east\"'");

        connect(
                        "CONNECT {\"cluster\":\"x\",\"cluster_dynamic\":true}",
                        "INFO {\"server_id\":\"R\",\"server_name\":\"r\",\"cluster\":\"x\",\"cluster_dynamic\":true}")
                .roundTrip();

        assertThat(node.peers()).containsExactly("r");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"server_id\":\"S\",\"route_account\":\"$SYS\"}",
                "{\"server_id\":\"S\",\"stanchion_cluster\":\"a\"}",
                "{\"server_id\":\"S\",\"server_name\":\"a\"}",
                "{\"server_id\":\"S\",\"cluster\":\"west\"}",
                "{\"server_id\":\"S\",\"gateway\":\"west\"}",
                "{\"server_id\":\"S\",\"client_id\":7}",
                "{\"server_id\":\"two words\"}",
                "{\"server_id\":\"R\",\"server_name\":\"second route\"}"
            })
    void shouldCloseOnlyTheRouteWhoseInfoIsNotThatOfANewMember(String info) throws IOException {
        RawPeer first = join("R", "");

        connect(CONNECT, "INFO " + info).readToEnd();

        first.roundTrip();
        assertThat(node.peers()).containsExactly("name-R");
    }

    @Test
    void shouldSendNoInfoToAServerWithoutTheLogin() throws IOException {
        node.reload(settings().withLogin("route", "s3cret"));
        RawPeer peer = resources.add(RawPeer.connect(node.port()));

        peer.say(CONNECT, info("S", ""));

        assertThat(peer.readToEnd()).containsExactly("-ERR 'Authorization Violation'");
    }

    @Test
    void shouldCloseAnAcceptedRouteWhoseLoginAReloadHasChanged() throws IOException {
        node.reload(settings().withLogin("route", "old"));
        RawPeer peer = resources.add(RawPeer.connect(node.port()));
        peer.say("CONNECT {\"user\":\"route\",\"pass\":\"old\"}", info("R", ""));
        peer.roundTrip();

        node.reload(settings().withLogin("route", "new"));

        assertThat(peer.readToEnd()).endsWith("-ERR 'Authorization Violation'");
    }

    @Test
    void shouldPassNothingFromARouteToARoute() throws IOException {
        RawPeer one = join("R", "");
        RawPeer other = join("S", "");
        subscribe("A", "news");

        other.say("RS+ A news", "RS+ A sport");
        other.roundTrip();
        one.say("RMSG A news 0", "");

        assertThat(one.roundTrip()).containsExactly("RS+ A news");
        assertThat(other.roundTrip()).isEmpty();
        assertThat(received).containsExactly("news");
    }

    @Test
    void shouldKeepInterestInAnAccountThatComesLater() throws IOException {
        RawPeer peer = join("R", "");
        peer.say("RS+ LATE news", "RMSG UNKNOWN news 0", "", "RS- UNKNOWN news");
        peer.roundTrip();

        publish("LATE", "news");

        assertThat(peer.roundTrip()).containsExactly("RMSG LATE news 0", "");
        assertThat(node.server.accounts().contains("UNKNOWN")).isFalse();
    }

    @Test
    void shouldKeepTheInterestOfEachSpokeClusterIfThePeerDoes() throws IOException {
        RawPeer peer = join("R", ORIGINS);

        peer.say("LS+ EDGE A news", "RS+ A news", "LS- EDGE A news");
        peer.roundTrip();
        publish("A", "news");

        assertThat(peer.roundTrip()).containsExactly("RMSG A news 0", "");
    }

    @Test
    void shouldLetAnOldPeerWithdrawInterestWithoutItsOrigin() throws IOException {
        RawPeer peer = join("R", ",\"lnoc\":true");

        peer.say("LS+ EDGE A one", "LS- A one", "LS+ EDGE A two", "RS- A two", "LS+ EDGE A three");
        peer.roundTrip();
        publish("A", "one", "two", "three");

        assertThat(peer.roundTrip()).containsExactly("RMSG A three 0", "");
    }

    @Test
    void shouldHoldItsPermissionsAgainstWildcardsAndALyingPeer() throws IOException {
        node.reload(settings().with(changed -> {
            changed.imports = denying("in.secret");
            changed.exports = new SubjectRules(
                    allowing("out.*").allow(), denying("out.secret").deny());
        }));
        RawPeer peer = join("R", "");
        subscribe("A", "in.secret");
        subscribe("A", "in.*");

        peer.say("RS+ A out.*", "RS+ A other", "RMSG A in.secret 0", "", "RMSG A in.public 0", "");
        assertThat(peer.roundTrip()).containsExactly("RS+ A in.*");
        publish("A", "other", "out.secret", "out.public");

        assertThat(peer.roundTrip()).containsExactly("RMSG A out.public 0", "");
        assertThat(received).containsExactly("in.public");
    }

    @Test
    void shouldAnnounceTheDifferenceWhenPermissionsChangeOnEitherSide() throws IOException {
        RawPeer peer = join("R", ",\"export\":{\"allow\":[\"one\"]}");
        subscribe("A", "one");
        subscribe("A", "two");
        assertThat(peer.roundTrip()).containsExactly("RS+ A one");

        peer.say(info("R", ""));
        assertThat(peer.roundTrip()).containsExactly("RS+ A two");

        node.reload(settings().with(changed -> changed.imports = allowing("two")));
        assertThat(peer.readLine()).isEqualTo("RS- A one");
        assertThat(json(peer.readLine()).object("import").texts("allow")).containsExactly("two");
    }

    @Test
    void shouldChargeARouteForEachAccountAndForItsLatestPermissions() throws IOException {
        RawPeer peer = join("R", "");
        long ofRoute = takenBytes();

        node.router("NEW");
        await().until(() -> takenBytes() > ofRoute);

        peer.say(info("R", ",\"export\":{\"deny\":[" + "\"a\",".repeat(10_000) + "\"a\"]}"));
        peer.roundTrip();
        assertThat(takenBytes()).isGreaterThan(ofRoute + 1_000_000);

        peer.say(info("R", ""));
        peer.roundTrip();
        assertThat(takenBytes()).isLessThan(ofRoute + 100_000);
    }

    @Test
    void shouldTakeRoutesAndTheirInterestWhenClientsHaveExhaustedTheirMemory() throws IOException {
        ClientMemoryQuota ofClients = node.server.state().clientMemory();
        for (long bytes = 1L << 40, account = 0; bytes > 0; account++) {
            bytes /= ofClients.tryTake(ClientMemoryQuota.Owner.of("A" + account, "user", 0), bytes, 0) ? 1 : 2;
        }

        RawPeer peer = join("R", "");
        peer.say(IntStream.range(0, 100).mapToObj(i -> "RS+ UNKNOWN a." + i).toArray(String[]::new));
        peer.roundTrip();

        assertThat(node.router("UNKNOWN").hasInterest(Subject.of("a.99"))).isTrue();
    }

    @Test
    void shouldServeOtherAccountsWhenOneHasExceededItsMemory() throws IOException {
        RawPeer peer = join("R", "");
        ClientMemoryQuota.Owner greedy = ClientMemoryQuota.Owner.of("A", "", 0);
        while (node.context.memory().tryTakeForSharedLink(greedy, 1000)) {}

        peer.say("RS+ A a", "RS+ B b");
        peer.roundTrip();

        assertThat(node.router("A").hasInterest(Subject.of("any"))).isTrue();
        assertThat(node.router("B").hasInterest(Subject.of("b"))).isTrue();
        assertThat(node.router("B").hasInterest(Subject.of("any"))).isFalse();
    }

    @Test
    void shouldApplyWaitingInterestBeforeAMessageOfItsAccountAndBeforeAPong() throws IOException {
        RawPeer peer = join("R", "");
        var router = node.router("A");
        router.subscribe(
                Subject.of("ask"),
                null,
                SubscriptionScope.CLUSTER,
                message -> received.add("inbox known: " + router.hasInterest(Subject.of("inbox"))));
        String deep = "x.".repeat(250);
        String[] storm = IntStream.range(0, 4_000)
                .mapToObj(i -> (i % 400 < 200 ? "RS+ A " : "RS- A ") + deep + i % 200)
                .toArray(String[]::new);

        peer.say(storm);
        peer.say("RS+ A inbox", "RMSG A ask inbox 0", "", "RS+ A last");
        peer.roundTrip();

        assertThat(router.hasInterest(Subject.of("last"))).isTrue();
        assertThat(received).containsExactly("inbox known: true");
    }

    @Test
    void shouldAskForEachReceiptAheadOfTheMessagesThatAreStillQueued() throws IOException {
        RawPeer peer = join("R", ",\"stanchion_pong_receipts\":true");
        peer.say("RS+ A flood");
        peer.roundTrip();
        ResumableTaskQueue publisher = new ResumableTaskQueue(
                new TimeSliceScheduler(new EmbeddedChannel().eventLoop(), () -> 0), Backpressure.Policy.NEVER);

        publisher.execute(() -> IntStream.range(0, 1000).forEach(i -> publish("A", "flood")));

        int messages = 0;
        for (String line = ""; messages == 0 || !line.equals("PING"); line = peer.readLineOrPing()) {
            messages += line.startsWith("RMSG") ? 1 : 0;
        }
        assertThat(messages).isLessThanOrEqualTo(128);
    }

    @Test
    void shouldMeasureTheRoundTripOfAnAcceptedRouteWithItsFirstPing() throws IOException {
        RawPeer peer = connect(CONNECT, info("R", ""));
        while (!"PING".equals(Objects.requireNonNull(peer.readLineOrPing()))) {}
        long pingedNanos = System.nanoTime();
        long estimateNanos = node.links().get(0).roundTripNanos();
        await().until(() -> System.nanoTime() - pingedNanos > estimateNanos);

        peer.say("PONG");
        peer.roundTrip();

        assertThat(node.links().get(0).roundTripNanos()).isGreaterThan(estimateNanos);
    }

    @Test
    void shouldTakeMemoryFromClientsOnlyIfLinksAreConfigured() throws IOException {
        MemoryCharge client =
                new MemoryCharge(node.server.state().clientMemory(), ClientMemoryQuota.Owner.of("A", "user", 0));
        long third = MemoryPlan.ofWholeHeap().bytes(MemoryPool.SUBSCRIPTIONS) / 3;

        resources.add(new ServerLinks(node.context, new LinksConfig(LeafConfig.OFF, null, null)));
        assertThat(client.tryResize(third)).isTrue();
        client.release();

        resources.add(new ServerLinks(
                node.context, new LinksConfig(LeafConfig.OFF, null, settings().toConfig())));
        assertThat(client.tryResize(third)).isFalse();
    }

    private long takenBytes() {
        return node.context.memory().takenBytes();
    }

    @Test
    void shouldTakeTheImportedSystemRequestsInTheSystemAccountOnly() throws IOException {
        String request = "$SYS.REQ.SERVER.PING.CONNZ";
        RawPeer peer = join("R", "");
        subscribe("A", request);
        subscribe("$SYS", request);

        peer.say("RMSG A " + request + " 0", "", "RMSG $SYS " + request + " 0", "");

        assertThat(peer.roundTrip()).containsExactly("RS+ $SYS " + request);
        assertThat(received).hasSize(1);
    }

    @Test
    void shouldTellTheOtherServersOfANewcomerAtTheAddressThatItSees() throws IOException {
        RawPeer known = join("R", "");

        join("S", ",\"host\":\"0.0.0.0\",\"port\":6000,\"auth_required\":true");

        LinkJson gossip = json(known.readLine());
        assertThat(gossip.text("server_id")).isEqualTo("S");
        assertThat(gossip.text("ip")).isEqualTo("nats-route://127.0.0.1:6000/");
        assertThat(gossip.flag("auth_required")).isTrue();
    }

    @Test
    void shouldAdvertiseAServerToClientsUntilItIsALameDuck() throws IOException {
        RawPeer peer = join("R", ",\"connect_urls\":[\"10.0.0.9:4222\",\"no address\"]");
        await().until(() -> node.server.peerAddresses().nats().equals(List.of("10.0.0.9:4222")));

        node.server.advertise(new ClientAddresses(List.of("10.0.0.2:4222"), List.of()));
        assertThat(node.server.peerAddresses().nats()).containsExactly("10.0.0.2:4222", "10.0.0.9:4222");

        peer.say(info("R", ",\"ldm\":true"));
        await().until(() -> node.server.peerAddresses().nats().equals(List.of("10.0.0.2:4222")));

        node.becomeLameDuck();
        assertThat(json(peer.readLine()).flag("ldm")).isTrue();
    }

    @Test
    void shouldAdvertiseNothingInEitherDirectionIfItIsToldSo() throws IOException {
        join("R", ",\"connect_urls\":[\"10.0.0.9:4222\"]");
        await().until(() -> !node.server.peerAddresses().nats().isEmpty());

        node.reload(settings().with(changed -> changed.noAdvertise = true));

        await().until(() -> node.server.peerAddresses().nats().isEmpty());
        assertThat(resources.add(RawPeer.connect(node.port())).readLine()).doesNotContain("connect_urls");
    }

    @Test
    void shouldShareLeafPortsGatewayPortsAndOtherClustersWithAMember() throws IOException {
        RawPeer peer = join("R", ",\"leafnode_urls\":[\"r:7422\"],\"gateway_url\":\"r:7222\"");

        peer.say("INFO {\"server_id\":\"G\",\"gateway\":\"west\",\"gateway_urls\":[\"w:7222\"],\"gateway_cmd\":1}");
        peer.roundTrip();
        node.facts.set(NodeMetadata.Topic.REMOTE_CLUSTER, List.of("south s:7222"));

        assertThat(json(peer.readLine()).texts("gateway_urls")).containsExactly("s:7222");
        assertThat(node.facts.ofOthers(NodeMetadata.Topic.LEAF_URL)).containsExactly("r:7422");
        assertThat(node.facts.ofOthers(NodeMetadata.Topic.GATEWAY_URL)).containsExactly("r:7222");
        assertThat(node.facts.ofOthers(NodeMetadata.Topic.REMOTE_CLUSTER)).containsExactly("west w:7222");
        peer.close();
        await().until(() -> node.facts.ofOthers(NodeMetadata.Topic.LEAF_URL).isEmpty());
    }
}
