package io.stanchion.gateway.external;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.NoResponders;
import io.stanchion.gateway.core.StreamingAccessRules;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.LargeMessageMemory;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.proto.AuthorizedRecipient;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A connection to an external NATS server, which reconnects indefinitely after the first successful connect. The requests of all clients
 * arrive through one queue, in the order in which the server sent them, and publishes leave in call order. So the requests of one client
 * connection are handled in order.
 *
 * <p>The interest of clients is unknown here: messages are always sent, and only acks show whether they arrived.
 */
public final class ExternalNatsConnection implements MessageBus, AutoCloseable {
    /** After a server outage, clients return within their reconnect wait, 2 s by default. Messages delivered before that are lost. */
    static final long REJOIN_NANOS = 2_500_000_000L;

    private static final int OUTGOING_MESSAGES_MAX = 16_384;
    private static final long OUTGOING_DELIVERY_BYTES_MAX = 8L << 20;
    private static final long WAITING_MESSAGES_MAX = 1L << 19;
    private static final ClientMemoryQuota.Owner ALL_CLIENTS = ClientMemoryQuota.Owner.of("", "", 0);
    private static final Duration PUSH_TIMEOUT = Duration.ofSeconds(2);

    /**
     * The first TLS handshake of a process loads many classes, which on a busy machine exceeds the library's timeout of two seconds. The
     * timeout is not much higher, because a reconnect waits that long for an unresponsive server before it tries the next one.
     */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration RECONNECT_WAIT = Duration.ofMillis(250);
    private static final Duration PING_INTERVAL = Duration.ofSeconds(10);
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

    /** The error text of the NATS client. With TLS configured it refuses a server without TLS, so TLS cannot be enabled just in case. */
    private static final String WANTS_TLS = "SSL required by server";

    private final Connection connection;
    private final ExternalNatsListener events;
    private final Dispatcher requests;

    /** Separate from requests, which may have to wait for the log: heartbeat replies must not wait. */
    private final Dispatcher replies;

    private final LargeMessageMemory largeRequests;
    private volatile BooleanSupplier receivesAcks = () -> true;

    private ExternalNatsConnection(Connection connection, ExternalNatsListener events, MemoryPlan memory) {
        this.connection = connection;
        this.events = events;
        long waitingBytesMax = memory.bytes(MemoryPool.EXTERNAL_INPUT) / 2;
        this.requests = dispatcher(connection, waitingBytesMax);
        this.replies = dispatcher(connection, waitingBytesMax);
        this.largeRequests = new LargeMessageMemory(memory, MemoryPool.LARGE_FROM_CLIENTS);
    }

    private static Dispatcher dispatcher(Connection connection, long waitingBytesMax) {
        Dispatcher dispatcher = connection.createDispatcher();
        dispatcher.setPendingLimits(WAITING_MESSAGES_MAX, waitingBytesMax);
        return dispatcher;
    }

    /**
     * Connects; each server is tried once.
     *
     * @param name shown by the server's monitoring
     * @param onClosed called on any thread with the reason if the server refuses this node permanently
     * @throws IOException with one line that says what to correct
     */
    public static ExternalNatsConnection connect(
            ExternalNatsConfig config, String name, Consumer<String> onClosed, MemoryPlan memory)
            throws IOException, InterruptedException {
        ExternalNatsListener events = new ExternalNatsListener(name, onClosed, memory.limitCounters());
        Options options = options(config, events, config.isSecure());
        try {
            return new ExternalNatsConnection(Nats.connect(options), events, memory);
        } catch (IOException | IllegalArgumentException | IllegalStateException e) {
            String problem = events.lastProblemOr(e.getMessage());
            if (!config.isSecure() && problem.contains(WANTS_TLS)) {
                return connectSecured(config, new ExternalNatsListener(name, onClosed, memory.limitCounters()), memory);
            }
            throw failed(config, problem, e);
        }
    }

    /** Checks that the certificates and credentials are usable, without connecting. */
    public static void checkFiles(ExternalNatsConfig config) throws IOException {
        options(config, new ExternalNatsListener("check", reason -> {}, new LimitCounters()), config.isSecure());
    }

    /** For a server that requires TLS although none is configured. Uses the JVM's default trust store. */
    private static ExternalNatsConnection connectSecured(
            ExternalNatsConfig config, ExternalNatsListener events, MemoryPlan memory)
            throws IOException, InterruptedException {
        Options options = options(config, events, true);
        try {
            return new ExternalNatsConnection(Nats.connect(options), events, memory);
        } catch (IOException | IllegalArgumentException | IllegalStateException e) {
            throw failed(config, events.lastProblemOr(e.getMessage()), e);
        }
    }

    private static Options options(ExternalNatsConfig config, ExternalNatsListener events, boolean secured)
            throws IOException {
        Options.Builder options = new Options.Builder()
                .servers(config.urls().stream().map(ServerUrl::withLogin).toArray(String[]::new))
                .connectionName(events.name())
                .noEcho() // a client that names a service subject as its inbox must not make this node send requests to
                // itself
                .supportUTF8Subjects()
                .maxReconnects(-1)
                .connectionTimeout(CONNECT_TIMEOUT)
                .reconnectWait(RECONNECT_WAIT)
                .pingInterval(PING_INTERVAL)
                .maxMessagesInOutgoingQueue(OUTGOING_MESSAGES_MAX)
                .writeQueuePushTimeout(PUSH_TIMEOUT)
                .connectionListener(events::onEvent)
                .errorListener(events);
        new ExternalCredentials(config.login()).applyTo(options);
        if (secured) {
            options.sslContext(ExternalNatsTls.contextOf(config.tls()));
        }
        return options.build();
    }

    private static IOException failed(ExternalNatsConfig config, String problem, Exception cause) {
        IOException failure = new IOException(
                "cannot connect to NATS at " + config.shownUrls() + ": " + ServerUrl.withoutLogins(problem));
        failure.setStackTrace(cause.getStackTrace()); // but not its message, which may show a password
        return failure;
    }

    @Override
    public SubscriptionHandle subscribe(
            Subject pattern, @Nullable Subject queueGroup, SubscriptionScope scope, Subscriber subscriber) {
        if (!pattern.isPattern() || !pattern.isOneArgument() || (queueGroup != null && !queueGroup.isOneArgument())) {
            throw new IllegalArgumentException("not a pattern: " + pattern);
        }
        Dispatcher dispatcher = scope == SubscriptionScope.SERVICE ? requests : replies;
        Subscribed subscribed = new Subscribed(
                dispatcher, scope == SubscriptionScope.SERVICE ? request -> serve(request, subscriber) : subscriber);
        subscribed.begin(pattern.toString(), queueGroup);
        return subscribed;
    }

    /** The memory for the large messages that clients publish. */
    public LargeMessageMemory.Usage largeMessages() {
        return largeRequests.usage();
    }

    /** A large request blocks the following ones until there is memory for it, because the service keeps it until it is in the log. */
    private boolean serve(Message request, Subscriber service) {
        int bytes = request.content().readableBytes();
        if (bytes <= ChunkedBuffer.SMALL_BYTES_MAX) {
            return service.deliver(request);
        }
        CountDownLatch granted = new CountDownLatch(1);
        ChunkedBuffer content = new ChunkedBuffer(
                largeRequests.reserve(ALL_CLIENTS, bytes, reservation -> granted.countDown())::release);
        try {
            granted.await();
            content.addComponent(true, request.content());
            return service.deliver(new Message(request.subject(), request.reply(), request.headerBytes(), content));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the connection is closed
            return false;
        } finally {
            content.release();
        }
    }

    /** Blocks briefly if the outgoing queue is full; a message that still does not fit is lost. */
    @Override
    public boolean publish(Message message) {
        if (!message.hasEncodableSubjects()) {
            limitCounters()
                    .record(
                            Limit.MALFORMED_SUBJECT,
                            "skipped a message whose subject or reply is empty or has white space subject={}",
                            message.subject());
            return false;
        }
        ByteBuf content = message.content();
        int start = content.readerIndex() + message.headerBytes();
        byte[] payload = ByteBufUtil.getBytes(content, start, content.writerIndex() - start);
        Subject reply = message.reply();
        try {
            connection.publish(message.subject().toString(), reply == null ? null : reply.toString(), payload);
        } catch (IllegalStateException | IllegalArgumentException e) {
            events.onUnsent(message.subject(), e);
        }
        return true;
    }

    @Override
    public void publish(MessagePage page) {
        page.forEach(this::publish);
    }

    /** While the condition is false there is no {@link #destination}, so the leader delivers when the acks can reach it. */
    public void deliverOnlyIf(BooleanSupplier condition) {
        receivesAcks = condition;
    }

    /** One destination for all subjects, because the interest of clients is unknown. */
    @Override
    public @Nullable Object destination(Subject subject, @Nullable AuthorizedRecipient recipient) {
        return isConnected() && events.nanosSinceReconnect() >= REJOIN_NANOS && receivesAcks.getAsBoolean()
                ? this
                : null;
    }

    @Override
    public void guardWith(StreamingAccessRules guard) {}

    @Override
    public boolean isInterestKnown() {
        return false;
    }

    /** Keeps the outgoing queue short enough to leave space for replies. */
    @Override
    public boolean isWritable(Object destination) {
        return connection.outgoingPendingMessageCount() < OUTGOING_MESSAGES_MAX / 2
                && connection.outgoingPendingBytes() < OUTGOING_DELIVERY_BYTES_MAX;
    }

    @Override
    public boolean isConnected() {
        return connection.getStatus() == Connection.Status.CONNECTED && !events.isDisconnected();
    }

    @Override
    public LimitCounters limitCounters() {
        return largeRequests.limitCounters();
    }

    @Override
    public int payloadMaxBytes() {
        long max = connection.getMaxPayload();
        return max <= 0 ? Integer.MAX_VALUE : (int) Math.min(max, Integer.MAX_VALUE);
    }

    /** Whether an empty request gets a reply within this time. Blocks. */
    public boolean hasResponder(String subject, long millis) throws InterruptedException {
        try {
            connection.request(subject, new byte[0]).get(millis, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException | CancellationException | ExecutionException e) {
            return false; // no responder, or no reply in time
        }
    }

    /** Blocks until the server has processed all earlier subscribes and publishes. Returns false after a short timeout. */
    public boolean flush() throws InterruptedException {
        try {
            connection.flush(FLUSH_TIMEOUT);
            return true;
        } catch (TimeoutException | IllegalStateException e) {
            return false;
        }
    }

    @Override
    public void close() throws InterruptedException {
        events.expectClose();
        if (isConnected()) {
            flush();
        }
        connection.close();
    }

    private static final class Subscribed implements SubscriptionHandle {
        private final Dispatcher dispatcher;
        private final Subscriber subscriber;
        private @Nullable Subscription subscription;
        private volatile boolean closed;

        Subscribed(Dispatcher dispatcher, Subscriber subscriber) {
            this.dispatcher = dispatcher;
            this.subscriber = subscriber;
        }

        void begin(String pattern, @Nullable Subject queueGroup) {
            subscription = queueGroup == null
                    ? dispatcher.subscribe(pattern, this::onMessage)
                    : dispatcher.subscribe(pattern, queueGroup.toString(), this::onMessage);
        }

        private void onMessage(io.nats.client.Message received) {
            if (!closed) {
                subscriber.deliver(messageOf(received));
            }
        }

        @Override
        public void close() {
            closed = true;
            Subscription begun = subscription;
            subscription = null;
            if (begun != null && begun.isActive()) {
                try {
                    dispatcher.unsubscribe(begun);
                } catch (IllegalStateException e) {
                    return; // the connection is closed, and so are all its subscriptions
                }
            }
        }
    }

    /** Streaming ignores headers, except for the no-responders status. */
    private static Message messageOf(io.nats.client.Message received) {
        Subject subject = Subject.of(received.getSubject());
        if (received.isStatusMessage() && received.getStatus().isNoResponders()) {
            byte[] header = NoResponders.headerBlock(subject);
            return new Message(subject, null, header.length, Unpooled.wrappedBuffer(header));
        }
        String reply = received.getReplyTo();
        byte[] payload = received.getData();
        return new Message(
                subject,
                reply == null ? null : Subject.of(reply),
                0,
                payload == null ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(payload));
    }
}
