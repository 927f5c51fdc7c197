package io.stanchion.node.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.core.router.NextHop;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.calls.LeaderCallContext;
import io.stanchion.node.calls.LeaderCallEndpoint;
import io.stanchion.node.calls.LeaderCallTransport;
import io.stanchion.node.peer.ForwardedDeliveries;
import io.stanchion.node.peer.MeshConnection;
import io.stanchion.node.peer.MeshFrameSender;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import io.stanchion.proto.command.AckProto;
import io.stanchion.proto.jetstream.LeaderFrame;
import io.stanchion.proto.jetstream.StanAcks;
import io.stanchion.proto.peer.AcksRequest;
import io.stanchion.proto.peer.MeshFrame;
import io.stanchion.proto.peer.PrefetchFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Node a follows node b. Its peers answer nothing, and no timer fires by itself. */
class AckForwarderTest implements MeshFrameSender, LeaderCallTransport {
    private static final String ACK_INBOX = "_INBOX.stan-ack-c.s1";

    private final List<String> events = new ArrayList<>();
    private final List<StanAcks> sent = new ArrayList<>();
    private final MeshConnection connection = new MeshConnection(
            new NextHop.Path() {
                @Override
                public boolean isWritable() {
                    return true;
                }
            },
            new Object());
    private final ForwardedDeliveries forwarded = new ForwardedDeliveries("a", () -> 0);
    private final List<Runnable> timers = new ArrayList<>();
    private final Router router = new Router();
    private final LeaderCallContext context = new LeaderCallContext(
            "a",
            this,
            () -> "b",
            () -> 1,
            voters -> false,
            () -> 0,
            () -> {},
            (millis, task) -> {
                timers.add(task);
                return () -> {};
            },
            () -> 0,
            MemoryPlan.ofWholeHeap());
    private final AckForwarder forwarder = new AckForwarder(
            new LeaderCallEndpoint(context, (gateway, acks, onCommitted) -> false, 0, 1),
            this,
            forwarded,
            () -> {
                throw new AssertionError("this node does not lead");
            },
            term -> events.add("fence " + term),
            account -> router);

    @Test
    void shouldFenceTheOldLeaderAndRepeatItsAcksBeforeItAnswersANewOne() {
        forwarder.uncommitted().ack(ACK_INBOX, 7, "");

        forwarder.onFrame(
                "c",
                MeshFrame.newBuilder()
                        .setAcksRequest(AcksRequest.newBuilder().setTerm(2))
                        .build());

        assertThat(events).containsExactly("call b", "fence 2", "call c", "call c");
        assertThat(sent.get(1).getAcks(0).getRangesList()).containsExactly(7L, 0L);
        assertThat(sent).extracting(StanAcks::getAnswersTerm).containsExactly(0L, 0L, 0L, 2L);
    }

    @Test
    void shouldAnswerANewLeaderOnlyAfterADeliveryThatHasPassedTheFence() {
        var to = AuthorizedRecipient.ofJetStream(Login.ANONYMOUS, false).tracked(7, List.of());
        Subject ack = Subject.of("$JS.ACK.S.C.1.5.5.99.0");
        MeshFrame request = MeshFrame.newBuilder()
                .setAcksRequest(AcksRequest.newBuilder().setTerm(2))
                .build();

        forwarded.forward(new Message(Subject.of("i"), ack, 0, Unpooled.EMPTY_BUFFER, Term.of(1), null, to), () -> {
            forwarder.onFrame("c", request);
            return true;
        });
        List.copyOf(timers).forEach(Runnable::run);

        assertThat(sent).extracting(StanAcks::getAnswersTerm).containsExactly(0L, 2L);
        assertThat(sent.get(0).getForwarded().getMembersMap()).containsOnlyKeys(7L);
    }

    @Test
    void shouldTellTheLeaderHowFarAClosedBufferHasDelivered() {
        router.subscribe(Subject.of("inbox"), null, SubscriptionScope.CLUSTER, message -> true);
        MeshFrame.Builder frame = MeshFrame.newBuilder();
        PrefetchFrame.Builder buffer = frame.getPrefetchBuilder()
                .setNumber(5)
                .setTerm(1)
                .setAckInbox(ACK_INBOX)
                .setInbox("inbox")
                .setWindow(1)
                .setDeliverUntil(7);
        buffer.addMessagesBuilder().setSequence(7);
        buffer.addMessagesBuilder().setSequence(8);
        forwarder.onFrame("b", frame.build());
        buffer.clearMessages().setEnd(true);
        forwarder.onFrame("b", frame.build());

        assertThat(events).containsExactly("call b");
        assertThat(sent.get(0).getAcksList())
                .containsExactly(AckProto.newBuilder()
                        .setAckInbox(ACK_INBOX)
                        .setPrefetch(5)
                        .setDeliveredUntil(7)
                        .setPrefetchEnded(true)
                        .build());
    }

    @Test
    void shouldOpenNoBufferOnANodeWhereOnlyAnotherUserListens() {
        router.subscribe(Subject.of("inbox"), null, SubscriptionScope.CLUSTER, message -> true);
        AuthorizedRecipient ann = AuthorizedRecipient.ofJetStream(new Login("ann", true), true);

        assertThat(forwarder.prefetchNode(new Prefetcher.Target(1, "", "inbox", ann, ACK_INBOX, 1)))
                .isNull();
        assertThat(forwarder.prefetchNode(new Prefetcher.Target(1, "", "inbox", null, ACK_INBOX, 1)))
                .isEqualTo("a");
    }

    @Test
    void shouldAskAllNodesForTheirAcksAndFenceItsOwnClients() {
        assertThat(forwarder.ask(2)).containsExactlyInAnyOrder("a", "b", "c");
        assertThat(events).containsExactlyInAnyOrder("ACKS_REQUEST b", "ACKS_REQUEST c", "fence 2");
    }

    @Override
    public Set<String> connected() {
        return Set.of("b", "c");
    }

    @Override
    public @Nullable MeshConnection connection(String nodeId) {
        return connected().contains(nodeId) ? connection : null;
    }

    @Override
    public void send(String nodeId, LeaderFrame frame) {
        events.add("call " + nodeId);
        frame.getRequestsList().forEach(each -> sent.add(each.getRequest().getStanAcks()));
    }

    @Override
    public void send(String nodeId, MeshFrame frame) {
        events.add(frame.getFrameCase() + " " + nodeId);
    }

    @Override
    public boolean execute(String nodeId, Runnable task) {
        task.run();
        return true;
    }
}
