package io.stanchion.gateway.connection;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.NoResponders;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishOrderBarrier;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.ResponderTimer;
import io.stanchion.gateway.core.router.SubjectMatch;
import io.stanchion.gateway.core.trace.MessageTrace;
import io.stanchion.gateway.core.trace.TraceHeaders;
import io.stanchion.gateway.core.trace.Tracer;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.wire.ConnectOptions;
import io.stanchion.gateway.wire.NatsLineEncoder;
import io.stanchion.gateway.wire.NatsParser;
import io.stanchion.gateway.wire.NatsSink;
import io.stanchion.gateway.wire.ProtocolViolation;
import io.stanchion.gateway.wire.PublishFrame;
import io.stanchion.proto.Login;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Executes the operations of one client: CONNECT, PUB, SUB, UNSUB and PING of the NATS client protocol. Owned by the connection's event
 * loop.
 *
 * <p>Operations run in the order in which the client sent them, and all output goes through one queue. So a PONG follows every message that
 * the operations before its PING have caused on this node.
 */
final class ClientProtocolHandler implements NatsSink {
    private final Connection connection;
    private final GatewayContext gateway;
    private final NatsParser parser;
    private final ClientWriter writer;
    private final ConnectOptions options;
    private final EventLoopContext loopContext;
    private final SubscriptionTable subscriptions;
    private final ReadThrottle readThrottle;
    private final PingTimer pings;
    private final ConnectionStats stats;
    private final ClientLogin login;
    private final ClientAuthorizer authorizer;
    private final ReconnectOrderGuard order;

    /** The client as the services of this node see it. */
    private final PublishingClient self = new Self();

    private boolean connected;
    private boolean firstPongSent;
    private boolean subscribingEnded;

    /** The mapped subject of a publish that waits for the log. Another draw would shift the weights away from streams. */
    private @Nullable Subject postponedSubject;

    /**
     * @param connection closed when the client makes a fatal protocol error
     * @param parser configured to accept headers if the client has asked for them
     */
    ClientProtocolHandler(
            Connection connection,
            GatewayContext gateway,
            NatsParser parser,
            ClientWriter writer,
            SubscriptionTable subscriptions,
            ReadThrottle readThrottle,
            PingTimer pings,
            ConnectionStats stats,
            ClientLogin login,
            ClientAuthorizer authorizer) {
        this.connection = connection;
        this.gateway = gateway;
        this.parser = parser;
        this.writer = writer;
        this.options = writer.options();
        this.loopContext = writer.loopContext();
        this.subscriptions = subscriptions;
        this.readThrottle = readThrottle;
        this.pings = pings;
        this.stats = stats;
        this.login = login;
        this.authorizer = authorizer;
        this.order = new ReconnectOrderGuard(
                connection, loopContext, gateway.reconnectCoordinator(), gateway.drainingPublishers());
    }

    ReconnectOrderGuard order() {
        return order;
    }

    /** Whether the client has sent CONNECT. */
    boolean isConnected() {
        return connected;
    }

    /** Whether the client understands an unsolicited INFO. */
    boolean acceptsAsyncInfo() {
        return firstPongSent && options.protocol() >= 1;
    }

    /** Ignores all further SUBs: the connection is draining, and the client will resubscribe on another node. */
    void endSubscribing() {
        subscribingEnded = true;
    }

    @Override
    public void onConnect(byte[] json) {
        pings.onConnect();
        if (!readThrottle.job().mayContinue()) {
            parser.pause();
        }
        try {
            options.merge(json);
        } catch (IOException e) {
            connection.close("bad CONNECT: " + firstLine(e), CloseReason.PROTOCOL_VIOLATION);
            return;
        }
        stats.onConnectAccepted(options.name(), options.lang(), options.version());
        subscriptions.removeAll();
        connected = true;
        if (connection.port().info().requirements().noHeaders()) {
            options.disableHeaders();
        }
        login.verifyProxy(options.takeProxySignature());
        login.check(options.takeCredentials(), this::onLoggedIn);
    }

    private void onLoggedIn() {
        connection.limitParser();
        if (options.namesAccount()) {
            connection.fail("authentication error", "Authorization Violation", CloseReason.AUTHENTICATION_FAILURE);
        } else if (options.protocol() != 0 && options.protocol() != 1) {
            String error = "invalid client protocol";
            connection.fail(error, error, CloseReason.BAD_PROTOCOL_VERSION);
        } else if (options.noResponders() && !options.headers()) {
            String error = "no responders requires headers support";
            connection.fail(error, error, CloseReason.NO_RESPONDERS_REQUIRES_HEADERS);
        } else {
            parser.allowHeaders(options.headers());
            writer.acknowledge();
            connection.onConnectAccepted();
        }
    }

    private static String firstLine(IOException e) {
        return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    }

    @Override
    public void onInfo(byte[] json) {
        if (!ConnectOptions.isObject(json)) {
            connection.close("bad INFO: no JSON object", CloseReason.PROTOCOL_VIOLATION);
        }
    }

    @Override
    public void onPublish(PublishFrame frame) {
        if (frame.isLarge()) {
            onOperation();
        } else if (!mayContinue(frame.contentLength())) {
            parser.postponePublish();
            return;
        }
        SubjectMatch match = loopContext
                .matchCache()
                .find(authorizer.router(), frame.line(), frame.subjectStart(), frame.subjectLength());
        Subject published = match.subject();
        Subject mapped = postponedSubject == null ? authorizer.map(published) : postponedSubject;
        postponedSubject = null;
        if (mapped != null && !ClientAuthorizer.isSame(mapped, published)) {
            match = loopContext.matchCache().find(authorizer.router(), mapped.array(), 0, mapped.length());
        }
        if (mapped != null && mustWaitForService(match, frame)) {
            postponedSubject = mapped;
            parser.postponePublish();
            readThrottle.waitForService();
            return;
        }
        readThrottle.stopWaitingForService();
        countReceived(frame.contentLength());
        if (options.pedantic() && !published.isLiteral()) {
            writer.writeError("Invalid Publish Subject"); // as in nats-server, the message is still published
        }
        Subject reply =
                frame.replyLength() == 0 ? null : Subject.copyOf(frame.line(), frame.replyStart(), frame.replyLength());
        Message message = new Message(match.subject(), reply, frame.headerBytes(), frame.content(), null, self);
        TraceHeaders traced =
                frame.headerBytes() == 0 ? null : authorizer.account().tracer().read(message);
        String refusal = check(match, reply, traced == null ? null : traced.destination());
        if (refusal == null) {
            writer.acknowledge();
        } else {
            writer.writeError(refusal);
        }
        SubjectMatch subscribers = mapped == null ? null : match;
        if (traced != null) {
            publishTraced(message.withSubjects(published, reply), subscribers, traced, refusal);
        } else if (refusal == null) {
            publish(message, subscribers, null);
        }
        if (refusal == null && frame.isLarge() && !match.reachesService()) {
            connection.largeInput().pauseUntilDelivered();
        }
    }

    /** @param match for the mapped subject; null if a mapping drops the message */
    private void publishTraced(
            Message message, @Nullable SubjectMatch match, TraceHeaders headers, @Nullable String refusal) {
        Subject destination = headers.destination();
        if (destination != null) {
            authorizer.onPlainRequest(destination);
        }
        authorizer.account().tracer().run(message, headers, stats.traceEndpoint(), authorizer.permissions(), trace -> {
            if (authorizer.router().isMapped(message.subject())) {
                trace.onMapped(match == null ? null : match.subject());
            }
            if (refusal == null) {
                publish(match == null ? message : message.withSubjects(match.subject(), message.reply()), match, trace);
            } else {
                trace.onRefused(refusal);
            }
        });
    }

    /** Only a small publish can be postponed. Any other operation runs, and the pause follows it. */
    private void onOperation() {
        if (!mayContinue(0)) {
            parser.pause();
        }
    }

    boolean mayContinue(int messageBytes) {
        pings.onActivity();
        return readThrottle.job().mayContinue(pings.lastActivityNanos(), messageBytes);
    }

    /** Acks never wait, because they do not go through the log. A large message has waited for its memory already. */
    private boolean mustWaitForService(SubjectMatch match, PublishFrame frame) {
        return gateway.isSaturatedFor(connection)
                && match.reachesLog()
                && !authorizer.router().streaming().isAck(match.subject())
                && !frame.isLarge()
                && !readThrottle.tryCharge(frame.contentLength());
    }

    /** Logs and returns the error for a publish that is not permitted; null if it is. */
    private @Nullable String check(SubjectMatch match, @Nullable Subject reply, @Nullable Subject traceDestination) {
        if (reply != null && ReservedSubjects.isReservedReply(reply)) {
            String quoted = NatsLineEncoder.quoted(reply.toString());
            login.logViolation("Publish Violation", "Reply " + quoted);
            return "Permissions Violation for Publish with Reply of " + quoted;
        } else if (traceDestination != null && Tracer.isForbidden(traceDestination, authorizer.permissions())) {
            return violation(traceDestination);
        }
        return ReservedSubjects.isReserved(match.subject()) || !authorizer.mayPublish(match)
                ? violation(match.subject())
                : null;
    }

    private String violation(Subject subject) {
        String quoted = NatsLineEncoder.quoted(subject.toString());
        login.logViolation("Publish Violation", "Subject " + quoted);
        return "Permissions Violation for Publish to " + quoted;
    }

    private void expectAnswer(SubjectMatch match, Subject reply) {
        if (match.reachesService()) {
            subscriptions.reserve(reply);
            return;
        }
        authorizer.onPlainRequest(reply);
        if (authorizer.permissions().channels() != null) {
            String refusal = subscriptions.refusalOfReply(reply);
            if (refusal != null) {
                writer.writeError(refusal); // as in nats-server, the message is still published
            }
        }
    }

    /** @param match null if a mapping drops the message */
    private void publish(Message message, @Nullable SubjectMatch match, @Nullable MessageTrace trace) {
        if (match != null && message.reply() != null) {
            expectAnswer(match, message.reply());
        }
        if (ResponderTimer.isTracked(message.subject())) {
            authorizer
                    .account()
                    .responderTimer()
                    .onAnswer(
                            message.subject(), self, gateway.accounts().system().router());
        }
        boolean taken;
        subscriptions.beginPublish(message);
        try {
            taken = match != null
                    && (trace == null
                            ? authorizer.router().publish(message, match)
                            : authorizer.router().publish(message, trace));
        } finally {
            subscriptions.endPublish();
        }
        if (!taken && message.reply() != null && options.noResponders() && gateway.isInterestComplete()) {
            writeNoResponders(message.subject(), message.reply());
        }
    }

    /** Sends the no-responders status, if the requester itself subscribes to the reply subject. */
    private void writeNoResponders(Subject subject, Subject reply) {
        ClientSubscription listener = subscriptions.listenerTo(reply);
        if (listener != null) {
            authorizer.tryAnswer(reply);
            byte[] block = NoResponders.headerBlock(subject);
            writer.writeStatus(new Message(reply, null, block.length, Unpooled.wrappedBuffer(block)), listener);
        }
    }

    @Override
    public void onSub(byte[] subject, byte @Nullable [] queueGroup, byte[] sid) {
        onOperation();
        if (subscribingEnded) {
            return;
        }
        Subject pattern = Subject.ofBytes(subject);
        Subject group = queueGroup == null ? null : Subject.ofBytes(queueGroup);
        String refusal = subscriptions.refusalOf(pattern, group);
        if (refusal != null) {
            login.logViolation("Subscription Violation", "Subject " + NatsLineEncoder.quoted(pattern.toString()));
            writer.writeError(refusal);
            return;
        }
        Subject key = Subject.ofBytes(sid);
        if (!subscriptions.contains(key)) { // a sid that is in use keeps its subscription, even if the subject differs
            if (!pattern.isPattern()) {
                writer.writeError("Invalid Subject");
                return;
            }
            if (!subscriptions.tryAdd(pattern, group, key, self.user())) {
                login.logViolation(
                        SubscriptionTable.TOO_MANY,
                        "its share of the memory for subscriptions is used up; unsubscribe, or raise STANCHION_HEAP");
                writer.writeError(SubscriptionTable.TOO_MANY);
                return;
            }
        }
        writer.acknowledge();
    }

    @Override
    public void onUnsub(byte[] sid, int max) {
        onOperation();
        ClientSubscription subscription = subscriptions.find(Subject.ofBytes(sid));
        if (subscription != null) {
            writer.outbound().appendQueued(); // messages that were published before this UNSUB still arrive
            subscription.limit(max);
        }
        writer.acknowledge();
    }

    @Override
    public void onPing() {
        onOperation();
        writer.outbound().appendQueued();
        writer.write(NatsLineEncoder.pong());
        if (connected && !firstPongSent) {
            firstPongSent = true;
            if (options.protocol() >= 1) {
                connection.writeInfo(authorizer.account());
            }
        }
    }

    @Override
    public void onPong() {
        pings.onPong();
    }

    @Override
    public void onViolation(ProtocolViolation violation, String details) {
        switch (violation) {
            case UNKNOWN_OPERATION ->
                connection.fail(details, "Unknown Protocol Operation", CloseReason.PROTOCOL_VIOLATION);
            case CONTROL_LINE_TOO_LONG ->
                connection.fail(details, "maximum control line exceeded", CloseReason.CONTROL_LINE_EXCEEDED);
            case PAYLOAD_TOO_BIG -> connection.fail(details, "Maximum Payload Violation", CloseReason.PAYLOAD_EXCEEDED);
            case BAD_ARGUMENTS, REMOTE_ERROR -> connection.close(details, CloseReason.PROTOCOL_VIOLATION);
        }
    }

    // What the packets of an MQTT client share with these operations

    PublishingClient publisher() {
        return self;
    }

    void onMqttConnect(String clientId) {
        stats.onConnectAccepted(clientId, "", "");
        connected = true;
    }

    long idleMillis() {
        return TimeUnit.NANOSECONDS.toMillis(gateway.nanoTime() - pings.lastActivityNanos());
    }

    void countReceived(int bytes) {
        loopContext.traffic().inMessages.add(1);
        loopContext.traffic().inBytes.add(bytes);
        stats.onReceived(bytes);
    }

    SubjectMatch match(Subject subject) {
        return loopContext.matchCache().find(authorizer.router(), subject.array(), 0, subject.length());
    }

    boolean mayPublish(SubjectMatch match) {
        return check(match, null, null) == null;
    }

    void route(Message message) {
        publish(message, match(message.subject()), null);
    }

    private final class Self implements PublishingClient {
        @Override
        public String user() {
            User user = login.user();
            return user == null ? "" : user.name();
        }

        @Override
        public Login login() {
            return authorizer.login();
        }

        @Override
        public long source() {
            return login.source();
        }

        @Override
        public Permissions permissions() {
            return authorizer.permissions();
        }

        @Override
        public boolean tryTakeResponsePermit(Subject subject) {
            return authorizer.tryTakeResponsePermit(subject);
        }

        @Override
        public void reserve(Subject inbox) {
            subscriptions.reserve(inbox);
        }

        @Override
        public PublishOrderBarrier publishOrder() {
            return order;
        }

        @Override
        public String describe(boolean detailed) {
            return connection.describe(detailed);
        }
    }
}
