package io.stanchion.gateway.connection;

import io.stanchion.gateway.connection.status.ClientSubscriptionStatus;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.ImporterResubscribeLimit;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionOwner;
import io.stanchion.gateway.core.flow.AccountTimeShares;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.ResumableTaskQueue;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.ShrinkingMap;
import io.stanchion.gateway.core.router.SubscriptionHeapCost;
import io.stanchion.gateway.core.trace.TraceEndpoint;
import io.stanchion.gateway.wire.NatsLineEncoder;
import io.stanchion.limit.Limit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The subscriptions of one client, by subscription ID. Owned by the connection's event loop; any thread may use it as a {@link SubscriptionOwner}. */
final class SubscriptionTable implements SubscriptionOwner {
    private static final Subject SYSTEM_GROUP = Subject.of("_sys_");

    static final String TOO_MANY = "maximum subscriptions exceeded";

    /** Clients could fill the memory with long subjects. Inboxes have less than 100 characters. */
    private static final int RESERVED_LENGTH_MAX = 128;

    private final ConnectionIdentity connection;
    private final ClientWriter writer;
    private final ConnectionLimits limits;
    private final ConnectionStats stats;
    private final ClientAuthorizer authorizer;
    private final ClientMemoryQuota memory;

    /** Changes only while the table is empty. */
    private ClientMemoryQuota.Owner owner = ClientMemoryQuota.Owner.of("", "", 0);

    private long takenBytes;
    private final Map<Subject, ClientSubscription> bySid = new ShrinkingMap<>();

    /** Changes the router for many subscriptions, which can take seconds. An ended subscription is charged until it has left the router. */
    private final ResumableTaskQueue cleanup;
    /** A publisher names the same inbox for every PubAck. Null after a new subscription, which may be to that inbox. */
    private @Nullable Subject lastReserved;

    private @Nullable Message publishing;

    /** Whether a renewal is queued and has not begun. It also covers later changes. */
    private boolean isRenewingImports;

    private volatile boolean isDisconnected;

    SubscriptionTable(
            ConnectionIdentity connection,
            GatewayContext gateway,
            ClientWriter writer,
            ConnectionStats stats,
            ClientAuthorizer authorizer) {
        this.connection = connection;
        this.writer = writer;
        this.limits = gateway.limits();
        this.stats = stats;
        this.memory = gateway.clientMemory();
        this.authorizer = authorizer;
        this.cleanup = new ResumableTaskQueue(writer.loopContext().beforeLogin().cleanup(), Backpressure.Policy.NEVER);
    }

    /** Any thread. */
    TraceEndpoint traceEndpoint() {
        return stats.traceEndpoint();
    }

    void moveTo(AccountTimeShares account) {
        cleanup.moveTo(account.cleanup());
    }

    /** The error text if the client may not make this subscription; null if it may. */
    @Nullable
    String refusalOf(Subject pattern, @Nullable Subject group) {
        if (group != null && group.equals(SYSTEM_GROUP)) {
            return refused(pattern, group);
        }
        if (!authorizer.maySubscribe(pattern, group)) {
            return refused(pattern, group);
        }
        if (pattern.tokenCount() > tokensMax()) {
            return refused(pattern, null) + ", too many tokens";
        }
        if (bySid.size() >= subscriptionsMax()
                || (group != null && !authorizer.account().subscriptions().hasRoomInImports(pattern, group))) {
            authorizer
                    .router()
                    .limitCounters()
                    .record(Limit.MAX_SUBSCRIPTIONS, "{} - refused a subscription", connection);
            return TOO_MANY;
        }
        return null;
    }

    private int tokensMax() {
        int configured = limits.subscriptionTokensMax();
        return configured > 0 ? Math.min(configured, Subject.PATTERN_TOKENS_MAX) : Subject.PATTERN_TOKENS_MAX;
    }

    /** The lowest of the limits for all clients, for those of the account, and for this client. */
    long subscriptionsMax() {
        long ofAll = limits.subscriptionsMax() > 0 ? limits.subscriptionsMax() : Long.MAX_VALUE;
        long own = authorizer.limits().subscriptions();
        long ofClient = own < 0 ? Long.MAX_VALUE : own;
        return Math.min(authorizer.account().limits().subscriptionsMax(), Math.min(ofAll, ofClient));
    }

    private static String refused(Subject pattern, @Nullable Subject group) {
        return "Permissions Violation for Subscription to "
                + NatsLineEncoder.quoted(pattern.toString())
                + (group == null ? "" : " using queue " + NatsLineEncoder.quoted(group.toString()));
    }

    /** Ends the subscriptions that are no longer permitted, and sends the client an error for each. */
    void onPermissionsChanged() {
        for (ClientSubscription subscription : List.copyOf(bySid.values())) {
            if (authorizer.maySubscribe(subscription.pattern(), subscription.queueGroup())) {
                subscription.onPermissionsChanged();
            } else {
                remove(subscription);
                writer.writeError(refused(subscription.pattern(), subscription.queueGroup()) + " (sid "
                        + NatsLineEncoder.quoted(subscription.sid().toString()) + ")");
            }
        }
    }

    /**
     * The error text for a request whose reply the client would not receive; otherwise null. That is the case if the client's permissions
     * do not cover its reply inbox, because such an inbox receives only messages of the streaming service.
     */
    @Nullable
    String refusalOfReply(Subject reply) {
        ClientSubscription listener = listenerTo(reply);
        return listener != null && authorizer.isForStreamingOnly(listener.pattern(), null)
                ? refused(listener.pattern(), null)
                : null;
    }

    boolean contains(Subject sid) {
        return bySid.containsKey(sid);
    }

    @Nullable
    ClientSubscription find(Subject sid) {
        return bySid.get(sid);
    }

    /**
     * Subscribes. Messages may arrive before this returns. Returns false if the client's share of the memory is too small for the
     * subscription.
     *
     * @param user the authenticated user of the client
     */
    boolean tryAdd(Subject pattern, @Nullable Subject group, Subject sid, String user) {
        if (bySid.isEmpty()) {
            owner = ClientMemoryQuota.Owner.of(authorizer.account().name(), user, connection.id());
        }
        long bytes = memoryBytes(pattern, group, sid);
        if (!tryTake(bytes)) {
            return false;
        }
        ClientSubscription subscription = new ClientSubscription(this, writer, sid, pattern, group, authorizer);
        subscription.charge(bytes);
        bySid.put(sid, subscription);
        lastReserved = null;
        writer.loopContext().traffic().subscriptionsTotal.add(1);
        count(1);
        subscription.open();
        return true;
    }

    long memoryBytes(Subject pattern, @Nullable Subject group, Subject sid) {
        long bytes = SubscriptionHeapCost.local(pattern, group, sid);
        for (Subject imported : authorizer.account().subscriptions().importedPatterns(pattern)) {
            bytes += SubscriptionHeapCost.local(imported, group, sid);
        }
        return bytes;
    }

    /**
     * Called when the account's imports have changed. Ends the subscriptions that would now exceed the client's memory share.
     *
     * @param onEnded called with the subject of each ended subscription
     */
    void onImportsChanged(Consumer<Subject> onEnded) {
        if (!isRenewingImports) {
            isRenewingImports = true;
            cleanup.execute(() -> {
                isRenewingImports = false;
                bySid.values().forEach(subscription -> cleanup.add(() -> renewImports(subscription, onEnded)));
            });
        }
    }

    private void renewImports(ClientSubscription subscription, Consumer<Subject> onEnded) {
        if (subscription.isClosed()) {
            return;
        }
        long bytes = memoryBytes(subscription.pattern(), subscription.queueGroup(), subscription.sid());
        long more = bytes - subscription.memoryBytes();
        if (more <= 0) {
            release(-more);
        } else if (!tryTake(more)) {
            remove(subscription);
            onEnded.accept(subscription.pattern());
            writer.writeError(TOO_MANY);
            return;
        }
        subscription.charge(bytes);
        subscription.renewImports();
    }

    /** Does nothing if the subscription is not in the table any more. */
    void remove(ClientSubscription subscription) {
        if (bySid.remove(subscription.sid(), subscription)) {
            end(subscription);
            cleanup.run();
        }
    }

    void removeAll() {
        bySid.values().forEach(this::end);
        bySid.clear();
        cleanup.run();
    }

    private void end(ClientSubscription subscription) {
        count(-1);
        subscription.close();
        takenBytes -= subscription.memoryBytes();
        ClientMemoryQuota.Owner charged = owner;
        cleanup.add(() -> {
            subscription.deactivate();
            memory.release(charged, subscription.memoryBytes());
        });
    }

    /** Stops routing to these subscriptions. Messages that were already routed to them are still written. */
    void deactivateAll(Runnable whenDone) {
        bySid.values().forEach(subscription -> cleanup.add(subscription::deactivate));
        cleanup.execute(whenDone);
    }

    /** A subscription of this client that matches the subject; null if there is none. */
    @Nullable
    ClientSubscription listenerTo(Subject subject) {
        ClientSubscription[] own = new ClientSubscription[1];
        authorizer.router().forEachPlain(subject, subscriber -> {
            if (own[0] == null && isOwn(subscriber)) {
                own[0] = (ClientSubscription) subscriber;
            }
        });
        return own[0];
    }

    /** See {@link PublishingClient#reserve}. Without a login there are no other users, and the service names no recipient. */
    void reserve(Subject inbox) {
        if (!authorizer.login().isAuthenticated() || Objects.equals(inbox, lastReserved)) {
            return;
        }
        lastReserved = inbox.length() <= RESERVED_LENGTH_MAX ? inbox : null;
        authorizer.onStreamingInbox(inbox);
        authorizer.router().forEachPlain(inbox, subscriber -> {
            if (isOwn(subscriber)) {
                ((ClientSubscription) subscriber).reserve();
            }
        });
    }

    private boolean isOwn(Subscriber subscriber) {
        return subscriber instanceof ClientSubscription subscription
                && subscription.isIn(this)
                && !subscription.isClosed();
    }

    /** Marks a message as the client's own until {@link #endPublish}, so that its subscriptions can recognise an echo. */
    void beginPublish(Message message) {
        publishing = message;
    }

    void endPublish() {
        publishing = null;
    }

    /**
     * Any thread: whether this is the client's own message and the client has disabled echo. Compares by identity, because equal messages
     * are not the same message, and another thread's message is never the one being published here.
     */
    @SuppressWarnings("ReferenceEquality")
    boolean isUnwantedEcho(Message message) {
        return message == publishing && !writer.options().echo();
    }

    /** Any thread. */
    CompletableFuture<List<ClientSubscriptionStatus>> statuses() {
        CompletableFuture<List<ClientSubscriptionStatus>> answer = new CompletableFuture<>();
        if (!writer.loopContext().tryExecute(() -> answer.complete(readStatuses()))) {
            answer.complete(List.of());
        }
        return answer;
    }

    private List<ClientSubscriptionStatus> readStatuses() {
        return bySid.values().stream()
                .map(subscription -> subscription.status(connection.id()))
                .toList();
    }

    private boolean tryTake(long bytes) {
        boolean isTaken = memory.tryTake(owner, bytes, takenBytes);
        takenBytes += isTaken ? bytes : 0;
        return isTaken;
    }

    private void release(long bytes) {
        takenBytes -= bytes;
        memory.release(owner, bytes);
    }

    private void count(int more) {
        writer.loopContext().traffic().subscriptions.add(more);
        stats.onSubscriptions(more);
    }

    @Override
    public ImporterResubscribeLimit probation() {
        return authorizer.account().importProbation();
    }

    @Override
    public void disconnectForFanOut() {
        isDisconnected = true;
        writer.outbound().abort(CloseReason.SLOW_CONSUMER_FAN_OUT);
    }

    @Override
    public boolean isDisconnected() {
        return isDisconnected;
    }
}
