package io.stanchion.gateway.mqtt;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.service.LinkRequestAdmission;
import io.stanchion.gateway.service.StreamAccess;
import io.stanchion.limit.Limit;
import io.stanchion.proto.mqtt.Listen;
import io.stanchion.proto.mqtt.RelayedMessage;
import io.stanchion.proto.mqtt.StoreRequest;
import io.stanchion.proto.mqtt.StoreResponse;
import io.stanchion.proto.mqtt.TunnelFrame;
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
    /** Further requests wait in the window. While the log is saturated, the limit is that for all requests of links. */
    private static final int OPEN_BYTES_MAX = 4 << 20;

    /** What a read counts as, because its response may be large. */
    private static final int READ_BYTES = 64 << 10;

    /** With more unsent bytes, requests and the leader wait. */
    private static final int WRITABLE_BYTES_MAX = 1 << 20;

    /** The leader does not see the queue of a follower. So further deliveries are dropped, and their sessions ask again with a smaller window. */
    private static final int UNSENT_BYTES_MAX = 8 << 20;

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
        this.tunnel = new Tunnel(
                router, service::scheduleUnlessStopped, peer, service.newCharge(streams.account(), link), this);
        this.onClosed = onClosed;
    }

    /** Returns false if there is no memory. Any thread. */
    boolean tryStart() {
        boolean hasMemory = tunnel.tryReserve(TUNNEL_BYTES);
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
    public boolean isReady() {
        return unsentBytes.get() < WRITABLE_BYTES_MAX
                && openBytes < (streams.log().isSaturated() ? LinkRequestAdmission.BYTES_MAX : OPEN_BYTES_MAX);
    }

    @Override
    public void onPacket(ByteString packet, Runnable release) throws InvalidProtocolBufferException {
        StoreRequest request = StoreRequest.parseFrom(packet);
        long id = request.getId();
        int bytes = packet.size()
                + (request.hasReadSessions() || request.hasReadRetained()
                        ? READ_BYTES
                        : LinkRequestAdmission.REQUEST_BYTES);
        openBytes += bytes;
        var unused = carryOut(request)
                .exceptionally(failure -> StoreResponse.newBuilder()
                        .setFailure(SessionException.of(failure).toProto()))
                .thenAccept(response -> {
                    if (id != 0 && !trySend(response.setId(id))) {
                        close("the user of the link has used up its share of the memory");
                    }
                    release.run();
                    router.executeLater(() -> {
                        openBytes -= bytes;
                        tunnel.resume();
                    });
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
        } catch (SessionException e) {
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
        if (!tunnel.tryReserve(bytes)) {
            throw SessionException.outOfMemory();
        }
        SubscriptionHandle interest = store.listen(subject, new PrivateSubscriber(listen.getUser(), new Relay(id)));
        listeners.put(id, () -> {
            interest.close();
            tunnel.release(bytes);
        });
    }

    private void stopListening(long id) {
        SubscriptionHandle interest = listeners.remove(id);
        if (interest != null) {
            interest.close();
        }
    }

    /** Any thread. Returns false if there is no memory. */
    private boolean trySend(StoreResponse.Builder response) {
        StoreResponse built = response.build();
        long bytes = (long) Tunnel.OVERHEAD_BYTES + built.getSerializedSize();
        if (!tunnel.tryReserve(bytes)) {
            return false;
        }
        ByteString packet = built.toByteString();
        unsentBytes.addAndGet(bytes);
        router.executeLater(() -> tunnel.send(packet, () -> onSent(bytes)));
        return true;
    }

    private void onSent(long bytes) {
        tunnel.release(bytes);
        long left = unsentBytes.addAndGet(-bytes);
        if (left < WRITABLE_BYTES_MAX && left + bytes >= WRITABLE_BYTES_MAX) {
            router.executeLater(tunnel::resume);
        }
    }

    /** The subscription of the other node to its inbox may still be on its way. */
    @Override
    public void onUnreachable() {}

    @Override
    public void onClosed(String reason) {
        listeners.values().forEach(SubscriptionHandle::close);
        listeners.clear();
        var unused = store.drain().thenRun(() -> tunnel.release(TUNNEL_BYTES));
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
                    && trySend(StoreResponse.newBuilder().setId(id).setMessage(relayed))) {
                isDropping = false;
            } else {
                onLoss(message.content().readableBytes());
            }
        }

        @Override
        public void onLoss(int bytes) {
            if (!isDropping) {
                isDropping = trySend(StoreResponse.newBuilder().setId(id).setDroppedBytes(bytes));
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
