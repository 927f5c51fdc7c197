package io.stanchion.node.peer;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.flow.ResumableJob;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.router.IngressOrigin;
import io.stanchion.gateway.core.router.NextHop;
import io.stanchion.gateway.core.router.Peer;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.link.NodeMetadata;
import io.stanchion.limit.Limit;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.peer.Hello;
import io.stanchion.proto.peer.Interest;
import io.stanchion.proto.peer.InterestFrame;
import io.stanchion.proto.peer.KeepAlive;
import io.stanchion.proto.peer.MeshFrame;
import io.stanchion.proto.peer.MeshReply;
import io.stanchion.proto.peer.PeerGrpc;
import io.stanchion.proto.peer.Receipt;
import io.stanchion.proto.peer.RoutedMessage;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's stream to one peer. It carries this node's interest, and messages for the clients of that peer. Both share one queue, so the
 * interest in a reply inbox always arrives before the request that names the inbox. The event loop of the connection, thread
 * {@code peer-<node>}, owns the stream, so a message is written by the thread that encodes it.
 *
 * <p>While the peer is unreachable, messages for it are dropped. Core NATS does not guarantee more, and the streaming service redelivers.
 * A slow peer slows the publishers down, see {@link MeshQueue}. The stream is replaced only if the peer has stopped reading.
 */
final class OutboundMeshStream implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(OutboundMeshStream.class);

    private static final long RETRY_MILLIS_MIN = 50;
    private static final long RETRY_MILLIS_MAX = 1_000;

    /** A stall is counted in checks and not by the clock, so that a pause of this process does not look like one. */
    private static final int STALL_CHECKS = 10;

    private final Supplier<LocalIdentity> self;
    private final String nodeId;
    private final ManagedChannel channel;
    private final AnnouncedInterest interest;
    private final NodeMetadata facts;
    private final MeshSettings settings;
    private final Consumer<Interest> announcer = this::announce;
    private final EventLoop loop;

    private final AtomicBoolean drainScheduled = new AtomicBoolean();
    private final Runnable wakeUp = this::scheduleDrain;

    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    /** Null while the peer is disconnected. */
    private volatile @Nullable MeshQueue queue;

    private volatile @Nullable Instant since;
    private final MeshTrafficCounter sent = new MeshTrafficCounter();
    private final MeshTrafficCounter received = new MeshTrafficCounter();

    /** By account: the time of the latest announcement of the peer, on its clock. */
    private final Map<String, Long> interestNanos = new ConcurrentHashMap<>();

    // Owned by the loop
    private final OutgoingLargeMessages large = new OutgoingLargeMessages();
    private @Nullable Stream stream;
    private long retryMillis = RETRY_MILLIS_MIN;
    private boolean closed;

    OutboundMeshStream(
            Supplier<LocalIdentity> self,
            String nodeId,
            ManagedChannel channel,
            EventLoop loop,
            AnnouncedInterest interest,
            NodeMetadata facts,
            MeshSettings settings) {
        this.self = self;
        this.nodeId = nodeId;
        this.channel = channel;
        this.interest = interest;
        this.facts = facts;
        this.settings = settings;
        this.loop = loop;
        interest.addLink(announcer);
    }

    private void run(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            log.debug("the connection was closed peer={}", nodeId);
        }
    }

    void start() {
        run(this::connect);
    }

    boolean isConnected() {
        return queue != null;
    }

    /** The present connection; null while the peer is disconnected. */
    NextHop.@Nullable Path path() {
        return queue;
    }

    /** The present connection for the messages of one account; null while the peer is disconnected. */
    NextHop.@Nullable Path path(String account) {
        MeshQueue open = queue;
        return open == null ? null : open.windowsOf(account);
    }

    /** Tries to connect at once, because the peer has just connected to this node and so is reachable. */
    void onCalled() {
        run(this::retry);
    }

    /** A frame has arrived on the peer's own stream. */
    void onHeard() {
        MeshQueue open = queue;
        if (open != null) {
            open.onHeard();
        }
    }

    /** Sends this node's time to the peer, unless the queue is busy. */
    void sendTime() {
        run(() -> {
            if (queue != null && stream != null && stream.isReady()) {
                KeepAlive time =
                        KeepAlive.newBuilder().setWallNanos(WallClock.nanos()).build();
                stream.send(MeshFrame.newBuilder().setKeepAlive(time).build());
            }
        });
    }

    /** Counts what the peer sends on its own stream. */
    MeshTrafficCounter received() {
        return received;
    }

    PeerStatus status(PeerAddress peer, boolean isConnected) {
        return new PeerStatus(
                nodeId,
                peer.host(),
                peer.port(),
                isConnected,
                isConnected ? since : null,
                queuedBytes(),
                received.get(),
                sent.get());
    }

    /** Bytes in the queue of this link. */
    long queuedBytes() {
        MeshQueue open = queue;
        return open == null ? 0 : open.bytes();
    }

    String nodeId() {
        return nodeId;
    }

    /** The peer has announced interest. The first announcements of a stream come in any order. */
    void onInterest(String account, long announcedNanos) {
        interestNanos.merge(account, announcedNanos, (known, heard) -> heard - known > 0 ? heard : known);
    }

    /** The next announcements may come from another process, with another clock. */
    void forgetInterest() {
        interestNanos.clear();
    }

    /** Tells the peer for which of its subscriptions a delivery of NATS Streaming is meant. JetStream would not repeat what the peer drops. */
    private RoutedMessage stamp(String account, RoutedMessage.Builder routed) {
        if (routed.getTerm() != 0
                && (!routed.hasRecipient()
                        || AuthorizedRecipient.from(routed.getRecipient()).isOfStreaming())) {
            routed.setInterestNanos(interestNanos.getOrDefault(account, Router.ALL_INTEREST));
        }
        return routed.build();
    }

    /** See {@link Peer#forward}. */
    void forward(String account, Message message, List<Subject> queueGroups, IngressOrigin origin) {
        MeshQueue open = queue;
        if (open != null && ChunkedBuffer.isChunked(message.content())) {
            RoutedMessage header = stamp(account, RoutedMessageEncoder.header(account, message, queueGroups, origin));
            ByteBuf content = ChunkedBuffer.retainForTransfer(message.content());
            sent.addLarge(content.readableBytes());
            run(() -> offer(open, header, content));
        } else if (open != null) {
            BatchableMessage small = BatchableMessage.tryCopy(account, message, queueGroups, origin);
            boolean isQueued = small == null
                    ? open.offer(stamp(account, RoutedMessageEncoder.of(account, message, queueGroups, origin)))
                    : open.offer(small);
            onOffered(account, isQueued);
        }
    }

    /** See {@link Peer#forward(MessagePage)}. */
    void forward(String account, MessagePage page) {
        MeshQueue open = queue;
        if (open != null) {
            onOffered(account, open.offer(stamp(account, RoutedMessageEncoder.of(account, page))));
        }
    }

    /** Sends a frame if the peer is connected. A peer that connects later gets the same information from the first frames. */
    void sendFrame(MeshFrame frame) {
        MeshQueue open = queue;
        if (open != null) {
            open.add(frame);
            scheduleDrain();
        }
    }

    /** Runs a task on the loop of this link. Returns false if the peer is not connected; the task is dropped then. */
    boolean execute(Runnable task) {
        boolean isConnected = isConnected();
        if (isConnected) {
            run(task);
        }
        return isConnected;
    }

    private void announce(Interest changed) {
        MeshQueue open = queue;
        if (open != null && isForPeer(changed)) {
            open.add(changed);
            scheduleDrain();
        }
    }

    private boolean isForPeer(Interest announced) {
        String borrower = announced.getOrigin().getBorrower();
        return borrower.isEmpty() || borrower.equals(nodeId);
    }

    private void onOffered(String account, boolean isQueued) {
        if (isQueued) {
            ResumableJob.wakeAtEnd(wakeUp);
        } else {
            self.get()
                    .memory()
                    .limitCounters()
                    .record(
                            Limit.SEND_QUEUE,
                            "dropped a message whose sender cannot wait, because its account has filled the queue to a peer;"
                                    + " check that node and the network node={} account={}",
                            nodeId,
                            account);
        }
    }

    private void scheduleDrain() {
        if (!drainScheduled.get() && drainScheduled.compareAndSet(false, true)) {
            run(this::drain);
        }
    }

    // On the loop

    private void connect() {
        assert loop.inEventLoop();
        if (closed || stream != null) {
            return;
        }
        stream = new Stream();
        PeerGrpc.newStub(channel).withExecutor(Runnable::run).mesh(stream);
        stream.send(MeshFrame.newBuilder()
                .setHello(self.get().hello().toBuilder().setCallee(nodeId))
                .build());
    }

    private void onHello(Stream answered, Hello hello) {
        if (answered != stream) {
            return;
        }
        String objection = PeerProtocol.check(nodeId, hello.getProtocol());
        if (!objection.isEmpty()) {
            answered.cancel();
            end(answered, objection);
            return;
        }
        retryMillis = RETRY_MILLIS_MIN;
        scheduleStallCheck(answered);
        // From now on changes are queued. A change may also be part of the list below, which does no harm.
        queue = new MeshQueue(settings.queuedBytesMax(), System::nanoTime);
        since = Instant.now();
        // They may have changed since this node sent its Hello, when there was no queue yet.
        answered.send(MeshFrame.newBuilder()
                .setClientUrls(self.get().clientUrlsProto())
                .build());
        answered.send(NodeMetadataCodec.of(facts));
        InterestFrame.Builder all = InterestFrame.newBuilder();
        for (Interest present : interest.all()) {
            if (isForPeer(present)) {
                all.addInterest(present);
            }
            if (all.getInterestCount() == MeshQueue.FRAME_ITEMS_MAX) {
                answered.send(MeshFrame.newBuilder().setInterest(all).build());
                all.clear();
            }
        }
        answered.send(MeshFrame.newBuilder().setInterest(all.setComplete(true)).build());
        log.info("connected to peer node={}", nodeId);
        drain();
    }

    private void offer(MeshQueue open, RoutedMessage header, ByteBuf content) {
        assert loop.inEventLoop();
        if (open == queue) {
            sendFrame(large.offer(header, content));
        } else {
            content.release();
        }
    }

    private void onReply(Stream answered, MeshReply reply) {
        assert loop.inEventLoop();
        if (reply.hasHello()) {
            onHello(answered, reply.getHello());
        } else if (answered == stream && reply.hasReceipt() && queue != null) {
            queue.onReturned(reply.getReceipt());
        } else if (answered == stream && reply.hasAccepted()) {
            large.onAccepted(reply.getAccepted());
            drain();
        } else if (answered == stream && reply.hasDeclined()) {
            large.onDeclined(reply.getDeclined());
        }
    }

    /** Frames of the queue alternate with chunks of large messages, so that neither waits for long. */
    private void drain() {
        assert loop.inEventLoop();
        drainScheduled.set(false);
        MeshQueue open = queue;
        while (stream != null && open != null && stream.isReady() && (!open.isEmpty() || large.hasChunk())) {
            if (!open.isEmpty()) {
                stream.send(open.nextFrame());
                sendReceipts(stream, open);
            }
            if (large.hasChunk()) {
                stream.send(large.nextChunk());
            }
        }
    }

    private static void sendReceipts(Stream to, MeshQueue open) {
        for (Receipt due = open.pollReceipt(); due != null; due = open.pollReceipt()) {
            to.send(MeshFrame.newBuilder().setReceipt(due).build());
        }
    }

    private void scheduleStallCheck(Stream watched) {
        var unused = loop.schedule(
                () -> checkStall(watched), settings.stalledMillisMax() / STALL_CHECKS, TimeUnit.MILLISECONDS);
    }

    private void checkStall(Stream watched) {
        MeshQueue open = queue;
        if (watched != stream || open == null) {
            return;
        }
        watched.stalledChecks = watched.isReady() ? 0 : watched.stalledChecks + 1;
        if (watched.stalledChecks > STALL_CHECKS || open.isOverflown()) {
            self.get()
                    .memory()
                    .limitCounters()
                    .record(
                            Limit.SEND_QUEUE,
                            "peer has stopped reading, reopening the stream node={} queuedBytes={}",
                            nodeId,
                            open.bytes());
            watched.cancel();
            end(watched, "it has stopped reading");
        } else {
            scheduleStallCheck(watched);
        }
    }

    private void dropQueue() {
        MeshQueue open = queue;
        queue = null;
        if (open != null) {
            open.close();
        }
    }

    private void end(Stream ended, String why) {
        assert loop.inEventLoop();
        if (ended != stream) {
            return;
        }
        stream = null;
        large.clear();
        if (queue != null && !closed) {
            log.info("lost peer node={} reason={}", nodeId, why);
        }
        dropQueue();
        if (closed) {
            finished.complete(null);
        } else {
            var unused = loop.schedule(this::retry, retryMillis, TimeUnit.MILLISECONDS);
            retryMillis = Math.min(RETRY_MILLIS_MAX, 2 * retryMillis);
        }
    }

    private void retry() {
        channel.resetConnectBackoff();
        connect();
    }

    /**
     * Sends everything in the queue and ends the stream. The future completes when the peer has received it, or at once if the peer is not
     * connected. {@link #close} may be called without waiting for it.
     */
    CompletableFuture<Void> finish() {
        interest.removeLink(announcer);
        run(() -> {
            closed = true;
            MeshQueue last = queue;
            queue = null;
            if (stream == null || last == null) {
                finished.complete(null);
                return;
            }
            while (!last.isEmpty()) {
                stream.send(last.nextFrame());
                sendReceipts(stream, last);
            }
            last.close();
            stream.complete();
        });
        return finished;
    }

    /** Ends the stream and drops the queue. */
    @Override
    public void close() {
        interest.removeLink(announcer);
        run(() -> {
            closed = true;
            dropQueue();
            if (stream != null) {
                stream.cancel();
            }
        });
    }

    /** One connection attempt. gRPC calls it on its event loops; it passes the work to the loop of the link. */
    private final class Stream implements ClientResponseObserver<MeshFrame, MeshReply> {
        private @Nullable ClientCallStreamObserver<MeshFrame> call;

        /** Since the last frame was sent. */
        private int stalledChecks;

        @Override
        public void beforeStart(ClientCallStreamObserver<MeshFrame> started) {
            call = started;
            started.setOnReadyHandler(() -> run(OutboundMeshStream.this::drain));
        }

        boolean isReady() {
            return call != null && call.isReady();
        }

        void send(MeshFrame frame) {
            if (call != null) {
                stalledChecks = 0;
                frame.getRouted().getMessagesList().forEach(sent::add);
                call.onNext(frame);
            }
        }

        void complete() {
            if (call != null) {
                call.onCompleted();
            }
        }

        void cancel() {
            if (call != null) {
                call.cancel("closed by this node", null);
            }
        }

        @Override
        public void onNext(MeshReply reply) {
            run(() -> onReply(this, reply));
        }

        @Override
        public void onError(Throwable failure) {
            run(() -> end(this, String.valueOf(failure.getMessage())));
        }

        @Override
        public void onCompleted() {
            run(() -> end(this, "closed by the peer"));
        }
    }

    static Subject subject(ByteString bytes) {
        return Subject.ofBytes(bytes.toByteArray());
    }

    static @Nullable Subject subjectOrNull(ByteString bytes) {
        return bytes.isEmpty() ? null : subject(bytes);
    }
}
