package io.stanchion.gateway.connection;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.ResumableTaskQueue;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.SubjectMatch;
import io.stanchion.gateway.mqtt.MqttSession;
import io.stanchion.gateway.mqtt.MqttTransport;
import io.stanchion.gateway.mqtt.SessionException;
import io.stanchion.gateway.mqtt.Topics;
import io.stanchion.gateway.wire.NatsLineEncoder;
import io.stanchion.limit.IsolatedFaults.Unit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The connection of an MQTT client as its session uses it. Owned by the connection's event loop. */
final class MqttConnection implements MqttTransport {
    private final Connection connection;
    private final GatewayContext gateway;
    private final MqttWriter writer;
    private final ClientProtocolHandler operations;
    private final SubscriptionTable subscriptions;
    private final ClientLogin login;
    private final ClientAuthorizer authorizer;
    private final EventLoopContext loopContext;
    private final ResumableTaskQueue tasks;
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private @Nullable MqttSession session;
    private Runnable onAccepted = () -> {};
    private boolean isPaused;

    MqttConnection(
            Connection connection,
            GatewayContext gateway,
            MqttWriter writer,
            ClientProtocolHandler operations,
            SubscriptionTable subscriptions,
            ClientLogin login,
            ClientAuthorizer authorizer) {
        this.connection = connection;
        this.gateway = gateway;
        this.writer = writer;
        this.operations = operations;
        this.subscriptions = subscriptions;
        this.login = login;
        this.authorizer = authorizer;
        this.loopContext = writer.loopContext();
        this.tasks = new ResumableTaskQueue(loopContext.beforeLogin().output(), Backpressure.Policy.NEVER);
    }

    /** Returns the account of the client, whose time the tasks use from now on. */
    String enterAccount() {
        String account = authorizer.account().name();
        tasks.moveTo(loopContext.account(account).output());
        return account;
    }

    /** Null before CONNACK. */
    @Nullable
    MqttSession session() {
        return session;
    }

    void whenAccepted(Runnable listener) {
        onAccepted = listener;
    }

    boolean isPaused() {
        return isPaused;
    }

    @Override
    public PublishingClient publisher() {
        return operations.publisher();
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(() -> runOrClose(task));
        if (!isScheduled.getAndSet(true)) {
            loopContext.tryExecute(() -> {
                isScheduled.set(false);
                tasks.run();
            });
        }
    }

    private void runOrClose(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            gateway.limitCounters().faults().record(Unit.CONNECTION, "closing an MQTT connection", e);
            close(SessionException.internalError());
        }
    }

    @Override
    public Timers.Timer schedule(long delayMillis, Runnable task) {
        return Timers.of(loopContext.loop()).schedule(delayMillis, () -> execute(task));
    }

    @Override
    public MemoryCharge newCharge() {
        return new MemoryCharge(gateway.clientMemory(), login.owner());
    }

    @Override
    public Runnable reserveLarge(int bytes, Runnable onGranted) {
        return gateway.largeMessages().reserve(login.owner(), bytes, granted -> onGranted.run())::release;
    }

    @Override
    public void accept(MqttSession accepted, byte[] packet) {
        session = accepted;
        write(packet);
        writer.deliverTo(accepted);
        onAccepted.run();
    }

    @Override
    public void write(byte[] packet) {
        writer.outbound().append(packet);
    }

    @Override
    public void write(byte[] head, ByteBuf content, int payloadBytes) {
        writer.writePublish(head, content, payloadBytes);
    }

    @Override
    public boolean isWritable() {
        return writer.outbound().isWritable();
    }

    @Override
    public void pause() {
        isPaused = true;
        connection.pause();
    }

    /** The input is a job of its own, so it does not run within a task. */
    @Override
    public void resume() {
        isPaused = false;
        loopContext.tryExecute(connection::resume);
    }

    /** The subscribers of a subject that the client publishes, after the mappings of its account; null if a mapping drops the message. */
    @Nullable
    SubjectMatch match(Subject published) {
        Subject mapped = authorizer.map(published);
        return mapped == null ? null : operations.match(mapped);
    }

    /** Logs a violation if the answer is no. The streaming service checks the permissions of a live sender, which a will does not have. */
    boolean mayPublish(SubjectMatch match) {
        if (match.reachesService() || !Topics.isPublishable(match.subject())) {
            login.logViolation(
                    "Publish Violation",
                    "Subject " + NatsLineEncoder.quoted(match.subject().toString()) + " is reserved");
            return false;
        }
        return operations.mayPublish(match);
    }

    @Override
    public void route(Message message) {
        operations.route(message);
    }

    @Override
    public boolean maySubscribe(Subject pattern) {
        boolean isPermitted = authorizer.permissions().subscribe().permits(pattern)
                && pattern.length() <= gateway.limits().controlLineMaxBytes();
        if (!isPermitted) {
            String shown = pattern.length() <= gateway.limits().controlLineMaxBytes()
                    ? NatsLineEncoder.quoted(pattern.toString())
                    : "exceeds max_control_line";
            login.logViolation("Subscription Violation", "Subject " + shown);
        }
        return isPermitted;
    }

    @Override
    public long subscriptionsMax() {
        return subscriptions.subscriptionsMax();
    }

    @Override
    public long subscriptionBytes(Subject pattern, Subject sid) {
        return subscriptions.memoryBytes(pattern, null, sid);
    }

    @Override
    public boolean trySubscribe(Subject pattern, Subject sid) {
        return subscriptions.contains(sid)
                || (subscriptions.refusalOf(pattern, null) == null
                        && subscriptions.tryAdd(pattern, null, sid, publisher().user()));
    }

    @Override
    public void unsubscribe(Subject sid) {
        ClientSubscription known = subscriptions.find(sid);
        if (known != null) {
            subscriptions.remove(known);
        }
    }

    @Override
    public void warn(String problem) {
        login.logViolation("MQTT", problem);
    }

    @Override
    public void close(SessionException reason) {
        close(
                String.valueOf(reason.getMessage()),
                switch (reason.kind()) {
                    case UNAVAILABLE, STORAGE_FULL -> CloseReason.SESSION_UNAVAILABLE;
                    case REPLACED -> CloseReason.DUPLICATE_CLIENT_ID;
                });
    }

    void close(String logged, CloseReason reason) {
        if (!connection.isClosed()) {
            connection.close(
                    "MQTT client " + NatsLineEncoder.quoted(connection.status().name()) + ": " + logged, reason);
        }
    }
}
