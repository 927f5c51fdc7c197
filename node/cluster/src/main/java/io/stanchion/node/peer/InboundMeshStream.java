package io.stanchion.node.peer;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.EventExecutor;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.router.IngressOrigin;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.jetstream.LeaderFrame;
import io.stanchion.proto.jetstream.NumberedReply;
import io.stanchion.proto.jetstream.NumberedRequest;
import io.stanchion.proto.peer.Hello;
import io.stanchion.proto.peer.Interest;
import io.stanchion.proto.peer.InterestFrame;
import io.stanchion.proto.peer.KeepAlive;
import io.stanchion.proto.peer.MeshFrame;
import io.stanchion.proto.peer.MeshReply;
import io.stanchion.proto.peer.RoutedMessage;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The stream of a peer to this node. Owned by the event loop of its connection, which also passes the messages to the routers. */
final class InboundMeshStream implements StreamObserver<MeshFrame> {
    private static final Logger log = LoggerFactory.getLogger(InboundMeshStream.class);

    /**
     * gRPC closes a connection on which the caller has read nothing for ten seconds, unless its PING is answered quickly. Under load that PING
     * waits behind megabytes of messages. So this node answers at this interval while it reads frames.
     */
    static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final MeshReply STILL_READING =
            MeshReply.newBuilder().setKeepAlive(KeepAlive.getDefaultInstance()).build();

    private final PeerMesh mesh;
    private final EventExecutor loop;
    private final StreamObserver<MeshReply> answers;
    private final IncomingLargeMessages large;
    private final InboundAccountQueues inboxes;
    private final LongSupplier nanoTime;
    private @Nullable OutboundMeshStream caller;
    private long keptAliveNanos;
    private volatile long process;

    /** Whether this stream has broken, and no newer one has been seen since. */
    private boolean isBrokenButLatest;

    /** Guarded by {@link #answers}, which other threads use when memory for a large message has become free. */
    private boolean isAnswering = true;

    /** @param nanoTime a monotonic clock, as System.nanoTime */
    InboundMeshStream(PeerMesh mesh, StreamObserver<MeshReply> answers, EventExecutor loop, LongSupplier nanoTime) {
        this.inboxes = new InboundAccountQueues(loop, nanoTime, this::fail, mesh.limitCounters());
        this.nanoTime = nanoTime;
        this.keptAliveNanos = nanoTime.getAsLong();
        this.mesh = mesh;
        this.loop = loop;
        this.answers = answers;
        this.large = new IncomingLargeMessages(mesh.largeMessages(), this::answer);
    }

    private void answer(MeshReply reply) {
        synchronized (answers) {
            try {
                if (isAnswering) {
                    answers.onNext(reply);
                }
            } catch (StatusRuntimeException e) {
                isAnswering = false; // the peer has canceled the stream, and onError follows
            }
        }
    }

    /** gRPC does not report the end of a stream that this side has ended. */
    private void stopAnswering() {
        synchronized (answers) {
            isAnswering = false;
        }
        large.close();
    }

    @Override
    public void onNext(MeshFrame frame) {
        assert loop.inEventLoop();
        OutboundMeshStream known = caller;
        if (frame.getFrameCase() == MeshFrame.FrameCase.HELLO) {
            onHello(frame.getHello());
        } else if (known != null) {
            known.onHeard();
            onFrame(known, frame);
            inboxes.run();
            keepAlive();
        }
    }

    private void onHello(Hello hello) {
        onEnd(); // the stream may have introduced itself as another node before
        caller = null;
        String objection = mesh.rejectionReason(hello);
        if (!objection.isEmpty()) {
            stopAnswering();
            answers.onError(
                    Status.FAILED_PRECONDITION.withDescription(objection).asRuntimeException());
            return;
        }
        process = hello.getProcess();
        caller = mesh.onCaller(this, hello);
        mesh.clocks().heard(hello.getNodeId(), hello.getWallNanos());
        answer(MeshReply.newBuilder().setHello(mesh.self().hello()).build());
    }

    /** The process that has introduced itself on this stream. Any thread. */
    long process() {
        return process;
    }

    /** Ends the stream. The peer is notified and may connect again. */
    void disconnect() {
        stopAnswering();
        answers.onError(Status.UNAVAILABLE
                .withDescription("the group of nodes has changed")
                .asRuntimeException());
    }

    private void fail(RuntimeException failure) {
        log.error("ending the stream of a peer after an internal error", failure);
        stopAnswering();
        onEnd();
        answers.onError(Status.INTERNAL.asRuntimeException());
    }

    private void onFrame(OutboundMeshStream from, MeshFrame frame) {
        switch (frame.getFrameCase()) {
            case INTEREST -> onInterest(from, frame.getInterest());
            case ACKS_REQUEST -> mesh.onAcks(this, from, frame);
            case DELIVERY_BARRIER -> inboxes.addToAll(() -> mesh.onAcks(this, from, frame));
            case PREFETCH -> {
                String account = frame.getPrefetch().getAccount();
                inboxes.add(account.isEmpty() ? mesh.homeAccount() : account, () -> mesh.onAcks(this, from, frame));
            }
            case DRAIN_REQUEST, DRAINED -> mesh.onDrain(this, from, frame);
            case LEADER ->
                mesh.onLeaderFrame(
                        this, from, inboxes.isEmpty() ? frame.getLeader() : queuePulls(from, frame.getLeader()));
            case ROUTED -> frame.getRouted().getMessagesList().forEach(message -> queueRouted(from, message));
            case RECEIPT ->
                inboxes.add(
                        frame.getReceipt().getAccount(),
                        () -> answer(MeshReply.newBuilder()
                                .setReceipt(frame.getReceipt())
                                .build()));
            case LARGE_OFFER -> large.onOffer(frame.getLargeOffer());
            case LARGE_CHUNK ->
                large.onChunk(frame.getLargeChunk(), (header, content) -> deliverLarge(from, header, content));
            case KEEP_ALIVE ->
                mesh.clocks().heard(from.nodeId(), frame.getKeepAlive().getWallNanos());
            case CLIENT_URLS -> mesh.onClientUrls(this, from, LocalIdentity.addresses(frame.getClientUrls()));
            case FACTS -> mesh.onFacts(this, from, frame.getFacts());
            case STATS -> mesh.onStats(this, from, NodeStats.of(frame.getStats()));
            default -> {
                // a frame of a later version
            }
        }
    }

    private void onInterest(OutboundMeshStream from, InterestFrame frame) {
        for (Interest changed : frame.getInterestList()) {
            inboxes.add(changed.getAccount(), () -> mesh.onInterest(this, from, changed));
        }
        if (frame.getComplete()) {
            inboxes.addToAll(() -> mesh.onInterestComplete(this, from));
        }
    }

    /** A pull must follow the interest in its inbox, and its end must follow its messages. Returns the rest of the frame. */
    private LeaderFrame queuePulls(OutboundMeshStream from, LeaderFrame frame) {
        LeaderFrame.Builder rest = frame.toBuilder().clearRequests().clearReplies();
        for (NumberedRequest each : frame.getRequestsList()) {
            if (each.getRequest().getConsumer().hasPull()) {
                LeaderFrame pull = LeaderFrame.newBuilder()
                        .setTerm(frame.getTerm())
                        .addRequests(each)
                        .build();
                inboxes.add(each.getRequest().getAccount(), () -> mesh.onLeaderFrame(this, from, pull));
            } else {
                rest.addRequests(each);
            }
        }
        for (NumberedReply each : frame.getRepliesList()) {
            if (each.getPullAccount().isEmpty()) {
                rest.addReplies(each);
            } else {
                LeaderFrame end = LeaderFrame.newBuilder().addReplies(each).build();
                inboxes.add(each.getPullAccount(), () -> mesh.onLeaderFrame(this, from, end));
            }
        }
        return rest.build();
    }

    /** The queued messages of a broken stream are delivered, unless they could arrive after those of a newer stream. */
    private boolean mayDeliver(OutboundMeshStream from) {
        isBrokenButLatest = isBrokenButLatest && !mesh.hasStreamFrom(from);
        return isBrokenButLatest || mesh.isCurrent(this, from);
    }

    /** Each message or page of a batch is a step of its own, so that the turn of the account can end between any two. */
    private void queueRouted(OutboundMeshStream from, RoutedMessage routed) {
        from.received().add(routed);
        if (routed.getLengthsCount() == 0 || routed.getBatch().isEmpty()) {
            inboxes.add(routed.getAccount(), () -> onRouted(from, routed));
            return;
        }
        RoutedBatchReader batch = new RoutedBatchReader(
                routed, queueGroupsOf(routed), mesh.accountOf(routed.getAccount()), from.nodeId());
        inboxes.addSteps(routed.getAccount(), () -> mayDeliver(from) && batch.deliverNext());
    }

    private static List<Subject> queueGroupsOf(RoutedMessage routed) {
        return routed.getQueueGroupsCount() == 0
                ? List.of()
                : routed.getQueueGroupsList().stream()
                        .map(OutboundMeshStream::subject)
                        .toList();
    }

    private void onRouted(OutboundMeshStream from, RoutedMessage message) {
        if (!mayDeliver(from)) {
            return;
        }
        if (message.getLengthsCount() > 0) {
            deliverPage(message);
        } else {
            deliver(message);
        }
    }

    private void keepAlive() {
        long now = nanoTime.getAsLong();
        if (now - keptAliveNanos >= KEEP_ALIVE_NANOS) {
            keptAliveNanos = now;
            answer(STILL_READING);
        }
    }

    private void deliverLarge(OutboundMeshStream from, RoutedMessage header, ByteBuf content) {
        content.retain();
        inboxes.add(header.getAccount(), () -> {
            try {
                if (mayDeliver(from)) {
                    from.received().addLarge(content.readableBytes());
                    deliver(header, content);
                }
            } finally {
                content.release();
            }
        });
    }

    private void deliverPage(RoutedMessage routed) {
        int[] ends = new int[routed.getLengthsCount()];
        int end = 0;
        for (int i = 0; i < ends.length; i++) {
            end += routed.getLengths(i);
            ends[i] = end;
        }
        MessagePage page = new MessagePage(
                OutboundMeshStream.subject(routed.getSubject()),
                routed.getContent().toByteArray(),
                ends,
                new Term(routed.getGroup(), routed.getTerm()),
                recipientOf(routed));
        Account account = mesh.accountOf(routed.getAccount());
        IngressOrigin origin = originOf(routed);
        mesh.forwarded().forward(page, () -> account.router().deliverFromPeer(page, routed.getInterestNanos(), origin));
    }

    private IngressOrigin originOf(RoutedMessage routed) {
        IngressOrigin origin = routed.hasOrigin() ? OriginCodec.relayed(routed.getOrigin()) : IngressOrigin.MESH;
        return caller == null ? origin : origin.withNode(caller.nodeId());
    }

    private static @Nullable AuthorizedRecipient recipientOf(RoutedMessage routed) {
        return routed.hasRecipient() ? AuthorizedRecipient.from(routed.getRecipient()) : null;
    }

    private void deliver(RoutedMessage routed) {
        ByteBuf content = MessageContents.copyOf(routed.getContent());
        try {
            deliver(routed, content);
        } finally {
            content.release(); // a receiver that keeps the buffer has retained it
        }
    }

    private void deliver(RoutedMessage routed, ByteBuf content) {
        Message message = new Message(
                OutboundMeshStream.subject(routed.getSubject()),
                OutboundMeshStream.subjectOrNull(routed.getReply()),
                routed.getHeaderBytes(),
                content,
                routed.getTerm() == 0 ? null : new Term(routed.getGroup(), routed.getTerm()),
                routed.getByClient() ? PublishingClient.remote(routed.getUser(), routed.getRestricted()) : null,
                recipientOf(routed));
        IngressOrigin origin = originOf(routed);
        Account account = mesh.accountOf(routed.getAccount());
        List<Subject> queueGroups = queueGroupsOf(routed);
        if (!account.tryTraceFromPeer(origin.node(), message, queueGroups, origin)) {
            mesh.forwarded()
                    .forward(
                            message,
                            () -> account.router()
                                    .deliverFromPeer(message, queueGroups, origin, routed.getInterestNanos()));
        }
    }

    @Override
    public void onError(Throwable failure) {
        assert loop.inEventLoop();
        isBrokenButLatest = caller != null && mayDeliver(caller);
        stopAnswering();
        onEnd();
    }

    @Override
    public void onCompleted() {
        assert loop.inEventLoop();
        stopAnswering();
        inboxes.addToAll(() -> {
            onEnd();
            answers.onCompleted();
        });
    }

    private void onEnd() {
        if (caller != null) {
            mesh.onCallerGone(this, caller);
        }
    }
}
