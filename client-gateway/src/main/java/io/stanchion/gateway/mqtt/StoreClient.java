package io.stanchion.gateway.mqtt;

import com.google.protobuf.ByteString;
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
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.mqtt.Tunnel.Priority;
import io.stanchion.limit.Limit;
import io.stanchion.limit.RateLimitedLogger;
import io.stanchion.proto.Login;
import io.stanchion.proto.mqtt.Listen;
import io.stanchion.proto.mqtt.RelayedMessage;
import io.stanchion.proto.mqtt.StoreRequest;
import io.stanchion.proto.mqtt.StoreResponse;
import io.stanchion.proto.mqtt.TunnelFrame;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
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

    /** By then, the domain has released the sessions of this node by itself. */
    private static final long CONTACT_MILLIS_MAX = 30_000;

    private static final String NO_LINK = "no link leads to it";

    private static final String REMEDIES =
            "either move that domain to Stanchion first, or remove js_domain (or default_js_domain) and enable JetStream here";

    private final String account;
    private final String domain;
    private final Router router;
    private final Timers timers;
    private final ClientMemoryQuota memory;
    private final String inbox = Nuid.next();
    private final AtomicLong lastId = new AtomicLong();
    private final AtomicLong unansweredBytes = new AtomicLong();
    private final Map<Long, CompletableFuture<StoreResponse>> unanswered = new HashMap<>();
    private final Map<Long, Listener> listeners = new HashMap<>();
    private volatile @Nullable OpenTunnel current;
    private boolean isReopenScheduled;
    private boolean isNatsServerReported;

    /** Complete while the present tunnel has had an answer. */
    private volatile CompletableFuture<Boolean> contact = new CompletableFuture<>();

    private record Listener(Subject subject, PrivateSubscriber subscriber) {}

    /** @param domain empty for a JetStream without a domain */
    private StoreClient(String account, String domain, Router router, Timers timers, ClientMemoryQuota memory) {
        this.account = account;
        this.domain = domain;
        this.router = router;
        this.timers = timers;
        this.memory = memory;
    }

    /**
     * It lasts as long as the node.
     *
     * @param memory for subscriptions and links
     */
    static StoreClient start(String account, String domain, Router router, Timers timers, ClientMemoryQuota memory) {
        StoreClient client = new StoreClient(account, domain, router, timers, memory);
        var unused = router.subscribe(
                Subject.of(MqttLinkSubjects.TUNNEL_INBOX + client.inbox), null, SubscriptionScope.CLUSTER, client);
        return client;
    }

    long unansweredBytes() {
        return unansweredBytes.get();
    }

    /** Completes when a tunnel works, or when waiting has no use any more. A tunnel is opened only while there are listeners. */
    CompletableFuture<?> awaitContact() {
        CompletableFuture<Boolean> result = contact.copy();
        if (!result.isDone()) {
            timers.schedule(CONTACT_MILLIS_MAX, () -> result.complete(false));
        }
        return result;
    }

    /**
     * The requests of one thread and one priority are carried out in order. The caller limits how many wait.
     *
     * @param isWanted asked when it is the turn of the request, and after the failures of all earlier tunnels
     * @return fails with a {@link SessionException}
     */
    CompletableFuture<StoreResponse> call(StoreRequest.Builder request, BooleanSupplier isWanted) {
        long id = lastId.incrementAndGet();
        Priority priority = priorityOf(request);
        ByteString packet = request.setId(id).build().toByteString();
        CompletableFuture<StoreResponse> response = new CompletableFuture<>();
        unansweredBytes.addAndGet(packet.size());
        int bytes = packet.size();
        var unused = response.whenComplete((result, failure) -> unansweredBytes.addAndGet(-bytes));
        router.executeLater(() -> {
            if (!isWanted.getAsBoolean()) {
                response.completeExceptionally(unavailable("an earlier message was not stored"));
            } else if (isCutOff()) {
                warn(NO_LINK);
                response.completeExceptionally(unavailable(NO_LINK));
            } else {
                unanswered.put(id, response);
                send(packet, priority);
            }
        });
        return response;
    }

    /** The steps of a CONNECT must not wait behind the messages of other clients. They depend on no bulk request of their own connection. */
    private static Priority priorityOf(StoreRequest.Builder request) {
        return switch (request.getOperationCase()) {
            case PREPARE, READ_SESSIONS, ASK_TO_RELEASE, PUT_CONSUMER -> Priority.URGENT;
            case WRITE_SESSION -> request.getWriteSession().getTakesOver() ? Priority.URGENT : Priority.BULK;
            default -> Priority.BULK;
        };
    }

    /** Opening a tunnel takes time for each listener, so it is not tried for each client that connects during an outage. */
    private boolean isCutOff() {
        return current == null && !router.hasInterest(MqttLinkSubjects.tunnelTo(domain));
    }

    /** Sends a request that has no response. */
    void tell(StoreRequest.Builder request) {
        router.executeLater(() -> sendIfOpen(request));
    }

    SubscriptionHandle listen(Subject subject, PrivateSubscriber subscriber) {
        long id = lastId.incrementAndGet();
        router.executeLater(() -> {
            Listener listener = new Listener(subject, subscriber);
            if (isCutOff()) {
                reopenLater();
            } else {
                register(id, listener, () -> {}); // first, because a new tunnel registers all listeners that exist
            }
            listeners.put(id, listener);
        });
        return () -> router.executeLater(() -> {
            if (listeners.remove(id) != null) {
                sendIfOpen(StoreRequest.newBuilder().setStopListening(id));
            }
            closeIfIdle();
        });
    }

    private void closeIfIdle() {
        OpenTunnel open = current;
        if (open != null && listeners.isEmpty() && unanswered.isEmpty()) {
            open.tunnel.close("its last client has left");
        }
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
        send(StoreRequest.newBuilder().setId(id).setListen(listen).build().toByteString(), Priority.URGENT);
    }

    private void send(ByteString packet, Priority priority) {
        tunnel().send(packet, priority, () -> {});
    }

    private void sendIfOpen(StoreRequest.Builder request) {
        if (current != null) {
            send(request.build().toByteString(), Priority.BULK);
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
                        if (!listeners.isEmpty() && isCutOff()) {
                            warn(NO_LINK);
                            reopenLater();
                        } else if (!listeners.isEmpty()) {
                            Tunnel unused = tunnel();
                        }
                    }));
        }
    }

    /** A nats-server announces each part of the API of its domain to a leaf node. Stanchion has no such pattern. */
    private boolean isNatsServer() {
        return !contact.isDone()
                && router.isAnnouncedByLink(Subject.of("$JS." + (domain.isEmpty() ? "" : domain + ".") + "API.META.>"));
    }

    private void warn(String reason) {
        if (!isNatsServer()) {
            warnOfOutage(reason);
        } else if (!isNatsServerReported) {
            isNatsServerReported = true;
            log.error(
                    "MQTT clients are refused, because the JetStream domain \"{}\" is a nats-server, which cannot store their sessions; "
                            + REMEDIES + " account={}",
                    domain,
                    account);
        }
    }

    private void warnOfOutage(String reason) {
        warnings.write(
                "MQTT clients cannot reach their sessions in the JetStream domain \"{}\": {}; it needs JetStream in this account, and links that permit {} and {}>. If it is a nats-server, "
                        + REMEDIES + " account={}",
                domain,
                reason,
                MqttLinkSubjects.tunnelTo(domain),
                MqttLinkSubjects.TUNNEL_INBOX,
                account);
    }

    private SessionException unavailable(String reason) {
        return SessionException.unanswered("the JetStream domain \"" + domain + "\" "
                + (isNatsServer() ? "is a nats-server, which cannot store its session" : "is unavailable: " + reason));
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

        /** In the memory for links, because sessions could use up the rest, and would then break the tunnel for all. Guarded by itself. */
        final MemoryCharge inbound = new MemoryCharge(
                memory.setAsideOrThis(), ClientMemoryQuota.Owner.of(account, MqttLinkSubjects.SENDER.user(), 0));

        OpenTunnel(long number) {
            this.number = number;
            this.tunnel = new Tunnel(
                    router, timers, new Tunnel.Address(MqttLinkSubjects.tunnelTo(domain), inbox, number), this);
        }

        @Override
        public boolean tryReserve(long bytes) {
            synchronized (inbound) {
                if (inbound.tryResize(inbound.bytes() + bytes)) {
                    return true;
                }
            }
            router.limitCounters()
                    .record(
                            Limit.SUBSCRIPTION_MEMORY,
                            "the tunnel to the MQTT sessions in another domain breaks for lack of memory; raise STANCHION_HEAP account={}",
                            account);
            return false;
        }

        @Override
        public void release(long bytes) {
            synchronized (inbound) {
                inbound.tryResize(inbound.bytes() - bytes);
            }
        }

        /** A session drops the deliveries for which it has no room. */
        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void onPacket(ByteString packet, Runnable release) throws IOException {
            // Only one response is parsed at a time, so the limit of its fields is enough.
            long unused = PacketCost.heapBytes(packet, StoreResponse.getDescriptor());
            StoreResponse response = StoreResponse.parseFrom(packet);
            contact.complete(true);
            isNatsServerReported = false;
            try {
                dispatch(response);
            } finally {
                release.run();
            }
        }

        private void dispatch(StoreResponse response) {
            Listener listener = listeners.get(response.getId());
            if (!response.hasMessage() && !response.hasDroppedBytes()) {
                complete(response);
                closeIfIdle();
            } else if (listener != null && response.hasMessage()) {
                relay(response.getMessage(), listener);
            } else if (listener != null) {
                listener.subscriber.listener().onLoss(response.getDroppedBytes());
            }
        }

        private void relay(RelayedMessage message, Listener listener) {
            ByteBuf content = Tunnel.toContent(message.getContent());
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
            tunnel.close(NO_LINK);
        }

        @Override
        public void onClosed(String reason) {
            current = null;
            contact = contact.isDone() ? new CompletableFuture<>() : contact;
            if (!listeners.isEmpty() || !unanswered.isEmpty()) {
                warn(reason);
                reopenLater();
            }
            List<CompletableFuture<StoreResponse>> lost = List.copyOf(unanswered.values());
            unanswered.clear();
            lost.forEach(caller -> caller.completeExceptionally(unavailable(reason)));
        }
    }
}
