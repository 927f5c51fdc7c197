package io.stanchion.node.delivery;

import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.OnDemandPoll;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.service.PrefetchedDeliveries;
import io.stanchion.node.calls.LeaderCallEndpoint;
import io.stanchion.node.calls.LeaderCallForwarder;
import io.stanchion.node.lifecycle.FailureLoggingTask;
import io.stanchion.node.peer.ForwardedDeliveries;
import io.stanchion.node.peer.MeshFrameSender;
import io.stanchion.proto.jetstream.StanAcks;
import io.stanchion.proto.peer.AcksRequest;
import io.stanchion.proto.peer.MeshFrame;
import io.stanchion.proto.peer.PrefetchFrame;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects the uncommitted acks of all nodes with the leader. Implements both sides: it forwards the acks of this node's clients to the
 * leader, and represents all gateways when this node leads. Thread-safe.
 */
public final class AckForwarder implements UncommittedAcks.LeaderPath, DeliveryGateways {
    private static final int SOON_MILLIS = 5;
    private static final long POLL_MILLIS = 250;

    private final String nodeId;
    private final LeaderCallForwarder calls;
    private final MeshFrameSender peers;
    private final Supplier<LeaderTermLifecycle> leadership;
    private final LongConsumer onNewTerm;
    private final UncommittedAcks uncommitted;
    private final Function<String, MessageBus> clients;
    private final PrefetchBuffers prefetchBuffers;
    private final ForwardedDeliveries forwarded;
    private final Timers timers;
    private final OnDemandPoll poll;

    /**
     * @param leadership this node's own, for the time when it leads
     * @param onNewTerm receives the term of a new leader: deliveries of earlier ones must not reach clients any more
     * @param clients returns the bus of an account; the empty name is the home account
     */
    public AckForwarder(
            LeaderCallEndpoint endpoint,
            MeshFrameSender peers,
            ForwardedDeliveries forwarded,
            Supplier<LeaderTermLifecycle> leadership,
            LongConsumer onNewTerm,
            Function<String, MessageBus> clients) {
        this.nodeId = endpoint.context().nodeId();
        this.calls = endpoint.forwarder();
        this.peers = peers;
        this.forwarded = forwarded;
        this.leadership = leadership;
        this.onNewTerm = onNewTerm;
        this.clients = clients;
        this.timers = endpoint.context().timers();
        this.prefetchBuffers = new PrefetchBuffers(clients, forwarded, System::nanoTime);
        this.poll = FailureLoggingTask.onDemand(timers, "sending delayed acks", this::poll, POLL_MILLIS);
        this.uncommitted =
                new UncommittedAcks(this, prefetchBuffers, endpoint.context().memory(), poll::request);
    }

    private boolean poll() {
        boolean hasBuffers = prefetchBuffers.expireIdle();
        return uncommitted.poll() || hasBuffers;
    }

    /** Receives the acks of this node's clients. */
    public UncommittedAcks uncommitted() {
        return uncommitted;
    }

    public PrefetchedDeliveries prefetched() {
        return prefetchBuffers;
    }

    // The path to the leader

    @Override
    public void executeSoon(Runnable task) {
        timers.schedule(SOON_MILLIS, task);
    }

    @Override
    public boolean execute(Runnable task) {
        String leader = calls.destinationId();
        if (!leader.equals(nodeId)) {
            return peers.execute(leader, task);
        }
        if (!leadership.get().execute(task)) {
            executeSoon(task); // this node will refuse the call, and then its peers are tried
        }
        return true;
    }

    @Override
    public void enqueue(StanAcks acks, Runnable onCommitted) {
        calls.enqueue(acks, onCommitted);
    }

    @Override
    public void flush() {
        calls.flush();
    }

    // Frames from other nodes

    /** A peer has sent a frame about acks or prefetch buffers. */
    public void onFrame(String peerId, MeshFrame frame) {
        switch (frame.getFrameCase()) {
            case ACKS_REQUEST -> answer(peerId, frame.getAcksRequest().getTerm());
            case DELIVERY_BARRIER -> {
                calls.enqueue(
                        StanAcks.newBuilder()
                                .setAnswersBarrier(frame.getDeliveryBarrier())
                                .build(),
                        () -> {});
                calls.flush();
            }
            case PREFETCH -> take(frame.getPrefetch());
            default -> throw new IllegalArgumentException("not about acks: " + frame.getFrameCase());
        }
    }

    private void take(PrefetchFrame frame) {
        PrefetchBuffers.Delivered last = prefetchBuffers.onFrame(frame);
        poll.request();
        if (last != null) {
            uncommitted.reportDelivered(frame.getAckInbox(), last);
        }
    }

    /** Fence before answering: a leader that has all answers then knows that no earlier leader can reach clients. */
    private void answer(String leader, long term) {
        onNewTerm.accept(term);
        prefetchBuffers.onNewTerm(term);
        calls.onLeaderAnnounced(leader, term);
        answerAfterDeliveries(term);
    }

    /** A delivery may have passed the fence just before. If the answer lacked it, the leader would take it for lost. */
    private void answerAfterDeliveries(long term) {
        if (forwarded.isBusy()) {
            executeSoon(() -> answerAfterDeliveries(term));
            return;
        }
        calls.enqueue(
                StanAcks.newBuilder().setForwarded(forwarded.toProto(term)).build(), () -> {});
        uncommitted.answerNewLeader(term);
    }

    // For this node as the leader

    @Override
    public Set<String> ask(long term) {
        Set<String> asked = new HashSet<>(peers.connected());
        MeshFrame wanted = MeshFrame.newBuilder()
                .setAcksRequest(AcksRequest.newBuilder().setTerm(term))
                .build();
        asked.forEach(peerId -> peers.send(peerId, wanted));
        asked.add(nodeId);
        answer(nodeId, term);
        return asked;
    }

    @Override
    public Set<String> sendBarrier(long number) {
        Set<String> asked = peers.connected();
        MeshFrame barrier = MeshFrame.newBuilder().setDeliveryBarrier(number).build();
        asked.forEach(peerId -> peers.send(peerId, barrier));
        return asked;
    }

    @Override
    public @Nullable String prefetchNode(Prefetcher.Target target) {
        if (!(clients.apply(target.account()) instanceof Router router)) {
            return null; // an external NATS server does not report where its clients are
        }
        Subject subject = Subject.of(target.inbox());
        if (router.isOnSeveralNodes(subject)) {
            return null; // one of the subscribers may be another user
        }
        String gateway = router.nodeOf(subject, target.recipient(), nodeId);
        return gateway == null || gateway.equals(nodeId) || peers.connected().contains(gateway) ? gateway : null;
    }

    @Override
    public void sendPrefetch(String gateway, PrefetchFrame frame) {
        if (gateway.equals(nodeId)) {
            take(frame);
        } else {
            peers.send(gateway, MeshFrame.newBuilder().setPrefetch(frame).build());
        }
    }
}
