package io.stanchion.gateway.mqtt;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.mqtt.Tunnel.Priority;
import io.stanchion.gateway.service.LinkRequestAdmission;
import io.stanchion.gateway.service.StreamAccess;
import io.stanchion.limit.Limit;
import io.stanchion.proto.mqtt.Listen;
import io.stanchion.proto.mqtt.RelayedMessage;
import io.stanchion.proto.mqtt.StoreRequest;
import io.stanchion.proto.mqtt.StoreResponse;
import io.stanchion.proto.mqtt.TunnelFrame;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The end of a tunnel in the domain that has the streams. It limits the open requests, and subscribes in place of the sessions. So the leader, the
 * {@link SessionReaper} and other connections see these sessions as those of this node. Owned by the thread of the tunnel, unless a method says otherwise.
 */
final class ServedTunnel implements Tunnel.Endpoint {
    /** Further requests wait in the window. While the log is saturated, {@link LinkRequestAdmission#BYTES_MAX} applies to the whole link. */
    private static final int OPEN_BYTES_MAX = 4 << 20;

    /** What a read counts as, because its response may be large. */
    private static final int READ_BYTES = 64 << 10;

    /** With more unsent deliveries, the leader waits. */
    private static final int WRITABLE_BYTES_MAX = 1 << 20;

    /** The leader does not see the queue of a follower. So further deliveries are dropped, and their sessions ask again with a smaller window. */
    private static final int UNSENT_BYTES_MAX = 8 << 20;

    static final String NO_MEMORY =
            "the user of the link has used up its share of the memory; raise STANCHION_HEAP there";

    private static final int TUNNEL_BYTES = 2 << 10;
    private static final int LISTENER_BYTES = 1 << 10;
    private static final int LISTEN_BYTES_MAX = 8 << 10;

    private final StreamAccess streams;
    private final Router router;
    private final LinkAsSender link;
    private final long linkEpoch;
    private final LocalStore store;
    private final StoreRequestHandler handler;
    private final Tunnel tunnel;
    private final Consumer<ServedTunnel> onClosed;

    /** Guarded by itself. */
    private final MemoryCharge memory;

    private final Map<Long, SubscriptionHandle> listeners = new HashMap<>();
    private final AtomicLong unsentBytes = new AtomicLong();
    private final AtomicBoolean isClosing = new AtomicBoolean();
    private long openBytes;

    /** To be called while a message of the link is being delivered. */
    ServedTunnel(
            MqttService service,
            StreamAccess streams,
            LinkAsSender link,
            Tunnel.Address peer,
            Consumer<ServedTunnel> onClosed) {
        this.streams = streams;
        this.router = streams.router();
        this.link = link;
        this.linkEpoch = link.epoch();
        this.store = new LocalStore(service, streams, link);
        this.handler = new StoreRequestHandler(service, streams, store, link);
        this.tunnel = new Tunnel(router, service::scheduleUnlessStopped, peer, this);
        this.memory = service.newCharge(streams.account(), link);
        this.onClosed = onClosed;
    }

    /** Returns false if there is no memory. Any thread. */
    boolean tryStart() {
        boolean hasMemory = tryReserve(TUNNEL_BYTES);
        if (hasMemory) {
            tunnel.start();
        }
        return hasMemory;
    }

    /** To be called while a message of that link is being delivered. */
    boolean belongsTo(LinkAsSender sender) {
        return sender.equals(link) && sender.epoch() == linkEpoch;
    }

    /** Any thread. */
    boolean hasLoginOf(LinkAsSender sender) {
        return sender.login().equals(link.login());
    }

    /** Any thread. */
    void offer(TunnelFrame frame) {
        tunnel.offer(frame);
    }

    /** Any thread. */
    void close(String reason) {
        if (!isClosing.getAndSet(true)) {
            router.executeLater(() -> tunnel.close(reason));
        }
    }

    @Override
    public boolean tryReserve(long bytes) {
        synchronized (memory) {
            return memory.tryResize(memory.bytes() + bytes);
        }
    }

    @Override
    public void release(long bytes) {
        synchronized (memory) {
            memory.tryResize(memory.bytes() - bytes);
        }
    }

    /**
     * Only the end of an open request resumes the tunnel at once. So one request passes in a saturated log too, unless the link has opened many
     * tunnels for that purpose.
     */
    @Override
    public boolean isReady() {
        long linkBytesMax = openBytes == 0 ? OPEN_BYTES_MAX : LinkRequestAdmission.BYTES_MAX;
        return openBytes < OPEN_BYTES_MAX && (!streams.log().isSaturated() || link.addPendingBytes(0) < linkBytesMax);
    }

    /** A request is open until its response is sent. */
    @Override
    public void onPacket(ByteString packet, Runnable release) throws IOException {
        long objectBytes =
                LinkRequestAdmission.REQUEST_BYTES + PacketCost.heapBytes(packet, StoreRequest.getDescriptor());
        if (!tryReserve(objectBytes)) {
            release.run();
            tunnel.close(NO_MEMORY);
            return;
        }
        StoreRequest request;
        try {
            request = StoreRequest.parseFrom(packet);
        } catch (IOException e) {
            release(objectBytes);
            throw e;
        }
        long id = request.getId();
        int pendingBytes = packet.size() + LinkRequestAdmission.REQUEST_BYTES;
        int bytes = pendingBytes + (request.hasReadSessions() || request.hasReadRetained() ? READ_BYTES : 0);
        // A reader takes the deliveries that follow the response to a reset for new ones.
        Priority priority = request.hasResetConsumer() || request.hasReadRetained() ? Priority.BULK : Priority.URGENT;
        Runnable onEnded = () -> router.executeLater(() -> {
            openBytes -= bytes;
            tunnel.resume();
        });
        openBytes += bytes;
        link.addPendingBytes(pendingBytes);
        var unused = carryOut(request)
                .exceptionally(failure -> StoreResponse.newBuilder()
                        .setFailure(SessionException.of(failure).toProto()))
                .thenAccept(response -> {
                    link.addPendingBytes(-pendingBytes);
                    release(objectBytes);
                    release.run();
                    if (id == 0) {
                        onEnded.run();
                    } else if (!trySend(response.setId(id).build(), priority, onEnded)) {
                        close(NO_MEMORY);
                    }
                });
    }

    private CompletableFuture<StoreResponse.Builder> carryOut(StoreRequest request) {
        try {
            switch (request.getOperationCase()) {
                case LISTEN -> listen(request.getId(), request.getListen());
                case STOP_LISTENING -> stopListening(request.getStopListening());
                default -> {
                    return handler.carryOut(request);
                }
            }
            return CompletableFuture.completedFuture(StoreResponse.newBuilder());
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void listen(long id, Listen listen) {
        Subject subject = Subject.ofBytes(listen.getSubject().toByteArray());
        StoreRequestHandler.require(
                listen.getSerializedSize() <= LISTEN_BYTES_MAX
                        && StoredSession.isPrivateSubject(subject)
                        && !listeners.containsKey(id),
                "subscription");
        int bytes = LISTENER_BYTES + 4 * listen.getSerializedSize();
        if (!tryReserve(bytes)) {
            throw SessionException.outOfMemory();
        }
        SubscriptionHandle interest = store.listen(subject, new PrivateSubscriber(listen.getUser(), new Relay(id)));
        listeners.put(id, () -> {
            interest.close();
            release(bytes);
        });
    }

    private void stopListening(long id) {
        SubscriptionHandle interest = listeners.remove(id);
        if (interest != null) {
            interest.close();
        }
    }

    /** Any thread. Returns false if there is no memory. */
    private boolean trySend(StoreResponse response, Priority priority, Runnable onSent) {
        long bytes = (long) Tunnel.OVERHEAD_BYTES + response.getSerializedSize();
        if (!tryReserve(bytes)) {
            return false;
        }
        ByteString packet = response.toByteString();
        unsentBytes.addAndGet(bytes);
        router.executeLater(() -> tunnel.send(packet, priority, () -> {
            release(bytes);
            unsentBytes.addAndGet(-bytes);
            onSent.run();
        }));
        return true;
    }

    /** The subscription of the other node to its inbox may still be on its way. */
    @Override
    public void onUnreachable() {}

    @Override
    public void onClosed(String reason) {
        listeners.values().forEach(listener -> router.executeLater(listener::close)); // there may be 50 000
        listeners.clear();
        var unused = store.drain().thenRun(() -> release(TUNNEL_BYTES));
        onClosed.accept(this);
    }

    /** Passes on what the cluster sends to one subject of a session. Thread-safe. */
    private final class Relay implements PrivateSubscriber.Listener {
        private final long id;
        private volatile boolean isDropping;

        Relay(long id) {
            this.id = id;
        }

        @Override
        public void onMessage(Message message) {
            Subject reply = message.reply();
            RelayedMessage.Builder relayed = RelayedMessage.newBuilder()
                    .setReply(reply == null ? ByteString.EMPTY : UnsafeByteOperations.unsafeWrap(reply.array()))
                    .setHeaderBytes(message.headerBytes())
                    .setContent(Tunnel.wrap(message.content()));
            if (unsentBytes.get() < UNSENT_BYTES_MAX
                    && tryRelay(StoreResponse.newBuilder().setMessage(relayed))) {
                isDropping = false;
            } else {
                onLoss(message.content().readableBytes());
            }
        }

        private boolean tryRelay(StoreResponse.Builder response) {
            return trySend(response.setId(id).build(), Priority.BULK, () -> {});
        }

        @Override
        public void onLoss(int bytes) {
            if (!isDropping) {
                isDropping = tryRelay(StoreResponse.newBuilder().setDroppedBytes(bytes));
                router.limitCounters()
                        .record(
                                Limit.MQTT_BUFFER,
                                "deliveries to an MQTT session in another domain wait, because its tunnel is full account={} user={}",
                                streams.account(),
                                link.user());
            }
        }

        @Override
        public void onFailure(SessionException reason) {
            close(String.valueOf(reason.getMessage()));
        }

        @Override
        public boolean isWritable() {
            return unsentBytes.get() < WRITABLE_BYTES_MAX;
        }
    }
}
