package io.stanchion.gateway.mqtt;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.limit.RateLimitedLogger;
import io.stanchion.proto.Login;
import io.stanchion.proto.mqtt.Listen;
import io.stanchion.proto.mqtt.RelayedMessage;
import io.stanchion.proto.mqtt.StoreRequest;
import io.stanchion.proto.mqtt.StoreResponse;
import io.stanchion.proto.mqtt.TunnelFrame;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the requests of the sessions of one account to a {@link StoreServer} in another domain, through one {@link Tunnel} at a time. When the tunnel
 * closes, the unanswered requests fail, and the next tunnel restores the listeners. So only the connections that were waiting end.
 *
 * <p>Any thread may call it. Its state is owned by the thread of the tunnel.
 */
final class StoreClient implements Subscriber {
    private static final Logger log = LoggerFactory.getLogger(StoreClient.class);
    private static final RateLimitedLogger warnings = new RateLimitedLogger(log::warn);

    private final String account;
    private final String domain;
    private final Router router;
    private final Timers timers;
    private final Supplier<MemoryCharge> charges;
    private final String inbox = Nuid.next();
    private final AtomicLong lastId = new AtomicLong();
    private final AtomicLong unansweredBytes = new AtomicLong();
    private final Map<Long, CompletableFuture<StoreResponse>> unanswered = new HashMap<>();
    private final Map<Long, Listener> listeners = new HashMap<>();
    private volatile @Nullable OpenTunnel current;
    private boolean isReopenScheduled;

    private record Listener(Subject subject, PrivateSubscriber subscriber) {}

    /** @param domain empty for a JetStream without a domain */
    private StoreClient(String account, String domain, Router router, Timers timers, Supplier<MemoryCharge> charges) {
        this.account = account;
        this.domain = domain;
        this.router = router;
        this.timers = timers;
        this.charges = charges;
    }

    /** It lasts as long as the node. */
    static StoreClient start(
            String account, String domain, Router router, Timers timers, Supplier<MemoryCharge> charges) {
        StoreClient client = new StoreClient(account, domain, router, timers, charges);
        var unused = router.subscribe(
                Subject.of(MqttLinkSubjects.TUNNEL_INBOX + client.inbox), null, SubscriptionScope.CLUSTER, client);
        return client;
    }

    long unansweredBytes() {
        return unansweredBytes.get();
    }

    /**
     * The requests of one thread are carried out in order. The caller limits how many wait.
     *
     * @param isWanted asked when it is the turn of the request, and after the failures of all earlier tunnels
     * @return fails with a {@link SessionException}
     */
    CompletableFuture<StoreResponse> call(StoreRequest.Builder request, BooleanSupplier isWanted) {
        long id = lastId.incrementAndGet();
        ByteString packet = request.setId(id).build().toByteString();
        CompletableFuture<StoreResponse> response = new CompletableFuture<>();
        unansweredBytes.addAndGet(packet.size());
        int bytes = packet.size();
        var unused = response.whenComplete((result, failure) -> unansweredBytes.addAndGet(-bytes));
        router.executeLater(() -> {
            if (isWanted.getAsBoolean()) {
                unanswered.put(id, response);
                send(packet);
            } else {
                response.completeExceptionally(unavailable("an earlier message was not stored"));
            }
        });
        return response;
    }

    /** Sends a request that has no response. */
    void tell(StoreRequest.Builder request) {
        router.executeLater(() -> sendIfOpen(request));
    }

    SubscriptionHandle listen(Subject subject, PrivateSubscriber subscriber) {
        long id = lastId.incrementAndGet();
        router.executeLater(() -> {
            Tunnel unused = tunnel(); // first, because a new tunnel registers all listeners that exist
            Listener listener = new Listener(subject, subscriber);
            listeners.put(id, listener);
            register(id, listener, () -> {});
        });
        return () -> router.executeLater(() -> {
            if (listeners.remove(id) != null) {
                sendIfOpen(StoreRequest.newBuilder().setStopListening(id));
            }
            OpenTunnel open = current;
            if (open != null && listeners.isEmpty() && unanswered.isEmpty()) {
                open.tunnel.close("its last client has left");
            }
        });
    }

    private void register(long id, Listener listener, Runnable onRegistered) {
        CompletableFuture<StoreResponse> response = new CompletableFuture<>();
        var unused = response.whenComplete((result, failure) -> {
            if (failure == null) {
                onRegistered.run();
            } else if (current != null) { // refused, and not just lost with its tunnel
                listener.subscriber.listener().onFailure(SessionException.of(failure));
            }
        });
        unanswered.put(id, response);
        Listen.Builder listen = Listen.newBuilder()
                .setSubject(UnsafeByteOperations.unsafeWrap(listener.subject.array()))
                .setUser(listener.subscriber.user());
        send(StoreRequest.newBuilder().setId(id).setListen(listen).build().toByteString());
    }

    private void send(ByteString packet) {
        tunnel().send(packet, () -> {});
    }

    private void sendIfOpen(StoreRequest.Builder request) {
        if (current != null) {
            send(request.build().toByteString());
        }
    }

    private Tunnel tunnel() {
        OpenTunnel open = current;
        if (open == null) {
            open = new OpenTunnel(lastId.incrementAndGet());
            current = open;
            open.tunnel.start();
            listeners.forEach((id, listener) ->
                    register(id, listener, () -> listener.subscriber.listener().onLoss(0)));
        }
        return open.tunnel;
    }

    private void reopenLater() {
        if (!isReopenScheduled) {
            isReopenScheduled = true;
            timers.schedule(
                    Tunnel.TICK_MILLIS,
                    () -> router.executeLater(() -> {
                        isReopenScheduled = false;
                        if (!listeners.isEmpty()) {
                            Tunnel unused = tunnel();
                        }
                    }));
        }
    }

    private SessionException unavailable(String reason) {
        return new SessionException(
                SessionException.Kind.UNAVAILABLE, "the JetStream domain \"" + domain + "\" is unavailable: " + reason);
    }

    @Override
    public Login login() {
        return MqttLinkSubjects.SENDER.login();
    }

    @Override
    public boolean deliver(Message message) {
        TunnelFrame frame = Tunnel.tryParse(message);
        OpenTunnel open = current;
        if (frame != null && open != null && frame.getTunnel() == open.number) {
            open.tunnel.offer(frame);
        }
        return frame != null;
    }

    private final class OpenTunnel implements Tunnel.Endpoint {
        final long number;
        final Tunnel tunnel;

        OpenTunnel(long number) {
            this.number = number;
            this.tunnel = new Tunnel(
                    router,
                    timers,
                    new Tunnel.Address(MqttLinkSubjects.tunnelTo(domain), inbox, number),
                    charges.get(),
                    this);
        }

        /** A session drops the deliveries for which it has no room. */
        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void onPacket(ByteString packet, Runnable release) throws InvalidProtocolBufferException {
            StoreResponse response = StoreResponse.parseFrom(packet);
            Listener listener = listeners.get(response.getId());
            if (response.hasMessage() && listener != null) {
                relay(response.getMessage(), listener, release);
                return;
            }
            release.run();
            if (response.hasDroppedBytes() && listener != null) {
                listener.subscriber.listener().onLoss(response.getDroppedBytes());
            } else if (!response.hasMessage() && !response.hasDroppedBytes()) {
                complete(response);
            }
        }

        private void relay(RelayedMessage message, Listener listener, Runnable release) {
            ByteBuf content = Tunnel.lend(message.getContent(), release);
            try {
                Subject reply = Subject.ofBytes(message.getReply().toByteArray());
                listener.subscriber
                        .listener()
                        .onMessage(new Message(listener.subject, reply, message.getHeaderBytes(), content));
            } catch (RuntimeException e) {
                listener.subscriber.listener().onFailure(unavailable("it has sent an invalid delivery: " + e));
            } finally {
                content.release();
            }
        }

        private void complete(StoreResponse response) {
            CompletableFuture<StoreResponse> caller = unanswered.remove(response.getId());
            if (caller != null && response.hasFailure()) {
                caller.completeExceptionally(SessionException.of(response.getFailure()));
            } else if (caller != null) {
                caller.complete(response);
            }
        }

        /** Without a link, subscribers and streams of the other side miss the message. So it must not wait here, and get its PUBACK later. */
        @Override
        public void onUnreachable() {
            tunnel.close("no link leads to it");
        }

        @Override
        public void onClosed(String reason) {
            current = null;
            if (!listeners.isEmpty() || !unanswered.isEmpty()) {
                warnings.write(
                        "MQTT clients cannot reach their sessions in the JetStream domain \"{}\": {}; it must be a Stanchion cluster with JetStream in this account, behind links that permit {} and {}> account={}",
                        domain,
                        reason,
                        MqttLinkSubjects.tunnelTo(domain),
                        MqttLinkSubjects.TUNNEL_INBOX,
                        account);
                reopenLater();
            }
            List<CompletableFuture<StoreResponse>> lost = List.copyOf(unanswered.values());
            unanswered.clear();
            lost.forEach(caller -> caller.completeExceptionally(unavailable(reason)));
        }
    }
}
