package io.stanchion.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.netty.channel.embedded.EmbeddedChannel;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.flow.TimeSliceScheduler;
import io.stanchion.gateway.core.router.IngressOrigin;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.net.ClientAddresses;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.jetstream.ForwardedRun;
import io.stanchion.proto.jetstream.Requester;
import io.stanchion.proto.peer.ClientUrls;
import io.stanchion.proto.peer.Hello;
import io.stanchion.proto.peer.Interest;
import io.stanchion.proto.peer.InterestFrame;
import io.stanchion.proto.peer.MeshFrame;
import io.stanchion.proto.peer.MeshReply;
import io.stanchion.proto.peer.Receipt;
import io.stanchion.proto.peer.RoutedFrame;
import io.stanchion.proto.peer.RoutedMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a peer's streams do to a node, frame by frame. */
class InboundMeshStreamIT {
    private final Accounts accounts = new Accounts();
    private final Router router = accounts.global().router();
    private final List<PeerAddress> peers = List.of(MeshNode.newAddress("b"), MeshNode.newAddress("c"));
    private final PeerChannels channels = new PeerChannels(PeerTls.OFF, peers);
    private final List<List<String>> urls = new ArrayList<>();
    private final PeerMesh mesh = new PeerMesh(
            new LocalIdentity(MeshNode.CLUSTER, "a", 1, ClientAddresses.NONE, MemoryPlan.ofWholeHeap()),
            channels,
            accounts,
            Meshes.hearing(addresses -> urls.add(addresses.nats())),
            MeshSettings.defaults(Account.GLOBAL));

    private final EmbeddedChannel loop = new EmbeddedChannel();
    private long nowNanos;

    @BeforeEach
    void start() {
        mesh.setPeers(peers);
    }

    @AfterEach
    void stop() {
        mesh.close();
        channels.close();
    }

    @Test
    void shouldRefuseANodeOfAnotherCluster() {
        UnknownPeer unknownPeer = new UnknownPeer();
        unknownPeer.say(hello("another", "b"));
        unknownPeer.say(interest("orders", 1));

        assertThat(unknownPeer.refusal).isEqualTo("this is a node of cluster mesh-test, not of another");
        assertThat(router.hasInterest(Subject.of("orders"))).isFalse();
        assertThat(mesh.connectedPeers()).isZero();
        assertThat(urls).isEmpty();
    }

    @Test
    void shouldRefuseANodeOfAnEarlierBuild() {
        MeshFrame.Builder earlier = hello(MeshNode.CLUSTER, "b").toBuilder();
        earlier.getHelloBuilder().setProtocol(PeerProtocol.VERSION - 1);
        UnknownPeer peer = new UnknownPeer();
        peer.say(earlier.build());

        assertThat(peer.refusal).startsWith("node b runs an earlier build").contains("run that build on all nodes");
        assertThat(urls).isEmpty();
    }

    @Test
    void shouldShowAPeerThatItStillReadsHoweverFewTheMessagesAre() {
        UnknownPeer peer = new UnknownPeer();
        peer.say(hello(MeshNode.CLUSTER, "b"));

        for (int i = 0; i < 5; i++) {
            nowNanos += InboundMeshStream.KEEP_ALIVE_NANOS / 2;
            peer.say(routed("orders", ""));
        }

        assertThat(peer.keepAlives).isEqualTo(2);
    }

    @Test
    void shouldRefuseANodeThatIsNotAmongThePeers() {
        for (String nodeId : List.of("", "a", "x")) {
            UnknownPeer unknownPeer = new UnknownPeer();
            unknownPeer.say(hello(MeshNode.CLUSTER, nodeId));
            assertThat(unknownPeer.refusal).isEqualTo("node " + nodeId + " is not among the peers of node a");
        }
    }

    @Test
    void shouldNotListenToOneWhoHasNotSaidWhoItIs() {
        Received received = subscribe("orders");
        UnknownPeer unknownPeer = new UnknownPeer();
        unknownPeer.say(interest("orders.>", 1));
        unknownPeer.say(routed("orders", "forged"));
        unknownPeer.say(MeshFrame.getDefaultInstance());
        unknownPeer.session.onCompleted();

        assertThat(router.hasInterest(Subject.of("orders.x"))).isFalse();
        assertThat(received.texts()).isEmpty();
    }

    @Test
    void shouldPassOverInterestInWhatIsNoPattern() {
        UnknownPeer b = newPeer("b");
        for (String pattern : List.of("", ".", "a..b", "a.>.b", ">.a")) {
            b.say(interest(pattern, 1));
        }
        b.say(interest("orders", 1));

        assertThat(router.hasInterest(Subject.of("orders"))).isTrue();
        assertThat(router.hasInterest(Subject.of("a.x.b"))).isFalse();
        assertThat(router.hasInterest(Subject.of(""))).isFalse();
    }

    @Test
    void shouldForgetInterestWithTheStreamThatToldIt() {
        UnknownPeer b = newPeer("b");
        b.say(interest("orders", 1));
        assertThat(router.hasInterest(Subject.of("orders"))).isTrue();

        b.session.onError(new IllegalStateException("reset"));

        assertThat(router.hasInterest(Subject.of("orders"))).isFalse();
        assertThat(urls).containsExactly(List.of("b.example"), List.of());
    }

    @Test
    void shouldHearOnlyTheLatestStreamOfAPeer() {
        Received received = subscribe("orders");
        UnknownPeer before = newPeer("b");
        before.say(interest("old", 1));
        UnknownPeer after = newPeer("b");
        after.say(interest("new", 1));
        assertThat(router.hasInterest(Subject.of("old"))).isFalse();

        before.say(interest("old", 1));
        before.say(interest("new", 0));
        before.say(routed("orders", "late"));
        before.say(MeshFrame.newBuilder()
                .setClientUrls(ClientUrls.newBuilder().addUrls("old.example"))
                .build());
        before.session.onError(new IllegalStateException("reset"));
        after.say(routed("orders", "in time"));

        assertThat(router.hasInterest(Subject.of("old"))).isFalse();
        assertThat(router.hasInterest(Subject.of("new"))).isTrue();
        assertThat(received.texts()).containsExactly("in time");
        assertThat(urls).last().isEqualTo(List.of("b.example"));
    }

    @Test
    void shouldForgetWhoACallerWasWhenItSaysItIsAnother() {
        UnknownPeer caller = newPeer("b");
        caller.say(interest("orders", 1));
        caller.say(hello(MeshNode.CLUSTER, "c"));
        assertThat(router.hasInterest(Subject.of("orders"))).isFalse();

        caller.say(interest("orders", 1));
        caller.session.onCompleted();
        assertThat(router.hasInterest(Subject.of("orders"))).isFalse();
        assertThat(urls).last().isEqualTo(List.of());
    }

    /** Interest and messages that name no account belong to the global account. */
    @Test
    void shouldKeepInterestAndMessagesOfAccountsApart() {
        Router shop = accounts.named("SHOP").router();
        Received global = subscribe("orders");
        Received ofShop = new Received();
        shop.subscribe(Subject.of("orders"), null, SubscriptionScope.CLUSTER, ofShop);
        UnknownPeer b = newPeer("b");
        b.say(interest("global", 1));
        b.say(MeshFrame.newBuilder()
                .setInterest(InterestFrame.newBuilder()
                        .addInterest(Interest.newBuilder()
                                .setAccount("NEW")
                                .setPattern(ByteString.copyFromUtf8("news"))
                                .setCount(1)))
                .build());
        b.say(routed("orders", "to all"));
        b.say(MeshFrame.newBuilder()
                .setRouted(RoutedFrame.newBuilder()
                        .addMessages(RoutedMessage.newBuilder()
                                .setAccount("SHOP")
                                .setSubject(ByteString.copyFromUtf8("orders"))
                                .setContent(ByteString.copyFromUtf8("to the shop"))))
                .build());

        assertThat(global.texts()).containsExactly("to all");
        assertThat(ofShop.texts()).containsExactly("to the shop");
        Router unknownBefore = accounts.named("NEW").router();
        assertThat(unknownBefore.hasInterest(Subject.of("news"))).isTrue();
        assertThat(router.hasInterest(Subject.of("news"))).isFalse();
        assertThat(shop.hasInterest(Subject.of("global"))).isFalse();

        b.session.onCompleted();
        assertThat(unknownBefore.hasInterest(Subject.of("news"))).isFalse();
    }

    @Test
    void shouldLetOtherAccountsPassOneWhoseMessagesTakeLong() {
        Received slow = subscribeSlowly();
        Received ofShop = new Received();
        accounts.named("SHOP").router().subscribe(Subject.of("orders"), null, SubscriptionScope.CLUSTER, ofShop);
        MeshFrame.Builder toShop = routed("orders", "fast").toBuilder();
        toShop.getRoutedBuilder().getMessagesBuilder(0).setAccount("SHOP");
        UnknownPeer b = newPeer("b");

        List.of("1", "2", "3").forEach(text -> b.say(routed("slow", text)));
        b.say(MeshFrame.newBuilder().setReceipt(Receipt.getDefaultInstance()).build());
        b.say(toShop.build());
        assertThat(ofShop.texts()).containsExactly("fast");
        assertThat(slow.texts()).containsExactly("1");
        assertThat(b.receipts).isZero();

        loop.runPendingTasks();
        assertThat(b.receipts).isOne();
        List.of("4", "5").forEach(text -> b.say(routed("slow", text)));
        b.session.onCompleted();
        loop.runPendingTasks();
        assertThat(slow.texts()).containsExactly("1", "2", "3", "4", "5");
    }

    @Test
    void shouldEndTheTurnOfAnAccountWithinABatch() {
        Received slow = subscribeSlowly();
        UnknownPeer b = newPeer("b");
        RoutedMessage batch = BatchableMessage.encode(Stream.of("1", "2", "3")
                .map(text -> BatchableMessage.tryCopy(
                        Account.GLOBAL, MeshNode.message("slow", text), List.of(), IngressOrigin.LOCAL))
                .toList());

        b.say(MeshFrame.newBuilder()
                .setRouted(RoutedFrame.newBuilder().addMessages(batch))
                .build());
        b.say(routed("slow", "4"));
        b.say(MeshFrame.newBuilder().setReceipt(Receipt.getDefaultInstance()).build());
        assertThat(slow.texts()).containsExactly("1");
        assertThat(b.receipts).isZero();

        loop.runPendingTasks();
        assertThat(slow.texts()).containsExactly("1", "2", "3", "4");
        assertThat(b.receipts).isOne();
    }

    @Test
    void shouldDeliverWhatABrokenStreamHasQueued() {
        Received slow = subscribeSlowly();
        UnknownPeer b = newPeer("b");
        List.of("1", "2", "3").forEach(text -> b.say(routed("slow", text)));

        b.session.onError(new IllegalStateException("reset"));
        assertThat(urls).last().isEqualTo(List.of());
        loop.runPendingTasks();

        assertThat(slow.texts()).containsExactly("1", "2", "3");
    }

    @Test
    void shouldRememberOnlyTheDeliveriesThatASubscriberHasTaken() {
        UnknownPeer leader = newPeer("b");
        leader.say(pageAndMessage(1));
        router.subscribe(Subject.of("i"), null, SubscriptionScope.CLUSTER, message -> false);
        leader.say(pageAndMessage(3));
        router.subscribe(Subject.of("i"), null, SubscriptionScope.CLUSTER, message -> true);
        leader.say(pageAndMessage(5));

        assertThat(mesh.forwarded().toProto(2).getMembersOrThrow(7).getRunsList())
                .map(ForwardedRun::getFirst)
                .containsExactly(5L, 6L);
    }

    /** JetStream deliveries of this sequence and the next. */
    private static MeshFrame pageAndMessage(int sequence) {
        MessagePage page = ForwardedDeliveriesTest.page(1, "1." + sequence + ".1");
        RoutedMessage delivery = RoutedMessage.newBuilder()
                .setSubject(ByteString.copyFromUtf8("i"))
                .setTerm(1)
                .setRecipient(AuthorizedRecipient.ofJetStream(Requester.getDefaultInstance())
                        .tracked(7, List.of())
                        .toProto())
                .build();
        String reply = "$JS.ACK.S.C.1." + (sequence + 1) + ".2.99.0";
        return MeshFrame.newBuilder()
                .setRouted(RoutedFrame.newBuilder()
                        .addMessages(delivery.toBuilder()
                                .addLengths(page.length())
                                .setContent(ByteString.copyFrom(page.array())))
                        .addMessages(delivery.toBuilder().setReply(ByteString.copyFromUtf8(reply))))
                .build();
    }

    private Received subscribeSlowly() {
        loop.freezeTime();
        router.subscribe(Subject.of("slow"), null, SubscriptionScope.CLUSTER, message -> {
            nowNanos += TimeSliceScheduler.TURN_NANOS;
            return true;
        });
        return subscribe("slow");
    }

    private Received subscribe(String subject) {
        Received received = new Received();
        received.interest = router.subscribe(Subject.of(subject), null, SubscriptionScope.SERVICE, message -> false);
        router.subscribe(Subject.of(subject), null, SubscriptionScope.CLUSTER, received);
        return received;
    }

    private UnknownPeer newPeer(String nodeId) {
        UnknownPeer peer = new UnknownPeer();
        peer.say(hello(MeshNode.CLUSTER, nodeId));
        assertThat(peer.welcomes).isEqualTo(1);
        return peer;
    }

    private static MeshFrame hello(String clusterId, String nodeId) {
        return MeshFrame.newBuilder()
                .setHello(Hello.newBuilder()
                        .setClusterId(clusterId)
                        .setNodeId(nodeId)
                        .setProtocol(PeerProtocol.VERSION)
                        .setClientUrls(ClientUrls.newBuilder().addUrls(nodeId + ".example")))
                .build();
    }

    private static MeshFrame interest(String pattern, int count) {
        return MeshFrame.newBuilder()
                .setInterest(InterestFrame.newBuilder()
                        .addInterest(Interest.newBuilder()
                                .setPattern(ByteString.copyFromUtf8(pattern))
                                .setCount(count)))
                .build();
    }

    private static MeshFrame routed(String subject, String text) {
        return MeshFrame.newBuilder()
                .setRouted(RoutedFrame.newBuilder()
                        .addMessages(RoutedMessage.newBuilder()
                                .setSubject(ByteString.copyFromUtf8(subject))
                                .setContent(ByteString.copyFromUtf8(text))))
                .build();
    }

    /** One who calls. */
    private final class UnknownPeer implements StreamObserver<MeshReply> {
        private final InboundMeshStream session = new InboundMeshStream(mesh, this, loop.eventLoop(), () -> nowNanos);
        private String refusal = "";
        private int welcomes;
        private int keepAlives;
        private int receipts;

        void say(MeshFrame frame) {
            session.onNext(frame);
        }

        @Override
        public void onNext(MeshReply reply) {
            if (reply.hasKeepAlive()) {
                keepAlives++;
            } else if (reply.hasReceipt()) {
                receipts++;
            } else {
                assertThat(reply.getHello().getNodeId()).isEqualTo("a");
                welcomes++;
            }
        }

        @Override
        public void onError(Throwable failure) {
            refusal = Status.fromThrowable(failure).getDescription();
        }

        @Override
        public void onCompleted() {}
    }
}
