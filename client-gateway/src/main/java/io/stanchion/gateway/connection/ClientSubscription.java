package io.stanchion.gateway.connection;

import io.stanchion.gateway.connection.status.ClientSubscriptionStatus;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.JetStreamDelivery;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.NoResponders;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionOwner;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.AccountSubscriptions;
import io.stanchion.gateway.core.account.ResponderTimer;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.trace.MessageTrace;
import io.stanchion.gateway.core.trace.TraceAware;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One SUB of a client. Publishers on any thread claim a delivery; the connection's event loop writes it.
 *
 * <p>Invariant: once a maximum is set, no more than {@code max} deliveries are written. Deliveries that were claimed but not written when
 * the subscription ends are dropped, so that no message follows the PONG after an UNSUB.
 */
final class ClientSubscription implements Subscriber, TraceAware {
    private static final long NO_MAX = Long.MAX_VALUE;

    private final SubscriptionTable table;
    private final ClientWriter writer;
    private final Subject sid;
    private final byte[] sidBytes;
    private final Subject pattern;
    private final @Nullable Subject queueGroup;
    private final ClientAuthorizer authorizer;
    private final AtomicLong claimed = new AtomicLong();
    /** Owned by the event loop, like all fields below; other threads read {@code max} and {@code closed}. */
    private long written;

    private volatile long max = NO_MAX;
    private volatile boolean closed;

    /** Selects the messages that the client may see; null for all. */
    private volatile @Nullable Predicate<Message> filter;

    /** Whether this subscription is known to be for streaming. It then accepts only messages of the streaming service. */
    private volatile boolean isReserved;

    /** Whether a streaming library may read this subscription. Other users may then send only replies to the client's plain requests. */
    private volatile boolean mayBeStreaming;

    private AccountSubscriptions.@Nullable Subscription interest;

    /** Bytes charged to {@link ClientMemoryQuota} for this subscription. */
    private long memoryBytes;

    ClientSubscription(
            SubscriptionTable table,
            ClientWriter writer,
            Subject sid,
            Subject pattern,
            @Nullable Subject queueGroup,
            ClientAuthorizer authorizer) {
        this.table = table;
        this.writer = writer;
        this.sid = sid;
        this.sidBytes = new byte[sid.length()];
        sid.writeTo(sidBytes, 0);
        this.pattern = pattern;
        this.queueGroup = queueGroup;
        this.authorizer = authorizer;
        this.filter = authorizer.filter(pattern, queueGroup);
        this.mayBeStreaming = authorizer.mayBeStreamingInbox(pattern, queueGroup);
    }

    Subject pattern() {
        return pattern;
    }

    @Nullable
    Subject queueGroup() {
        return queueGroup;
    }

    /** Called when the permissions of the client have changed. */
    void onPermissionsChanged() {
        filter = authorizer.filter(pattern, queueGroup);
    }

    long memoryBytes() {
        return memoryBytes;
    }

    /** Called when this subscription takes more or less memory than before. */
    void charge(long bytes) {
        memoryBytes = bytes;
    }

    boolean isIn(SubscriptionTable other) {
        return table == other;
    }

    Subject sid() {
        return sid;
    }

    byte[] sidBytes() {
        return sidBytes;
    }

    /** On the event loop. */
    ClientSubscriptionStatus status(long connectionId) {
        return new ClientSubscriptionStatus(
                connectionId,
                authorizer.account().name(),
                pattern.toString(),
                queueGroup == null ? "" : queueGroup.toString(),
                sid.toString(),
                written,
                max == NO_MAX ? 0 : max);
    }

    /** Stops routing to this subscription. Messages that were already routed to it are still written. */
    void deactivate() {
        if (interest != null) {
            interest.close();
        }
    }

    /** Messages may arrive before this method returns. */
    void open() {
        interest = authorizer.account().subscriptions().subscribe(pattern, queueGroup, SubscriptionScope.CLUSTER, this);
    }

    void renewImports() {
        if (interest != null) {
            interest.renewImports();
        }
    }

    @Override
    public boolean deliver(Message message) {
        if (closed
                || table.isUnwantedEcho(message)
                || isUnwantedStatus(message)
                || !isVisible(message)
                || !tryClaim()) {
            return false;
        }
        Message shown = JetStreamDelivery.forSubscription(message, pattern);
        OutboundBuffer outbound = writer.outbound();
        int budgetBytes = QueuedDelivery.budgetBytes(shown);
        if (outbound.mayAppend(budgetBytes)) {
            write(shown);
        } else if (outbound.tryReserve(budgetBytes)) {
            shown.content().retain();
            outbound.enqueue(new QueuedDelivery.OfMessage(this, shown, budgetBytes));
        }
        return true;
    }

    @Override
    public boolean deliver(Message message, MessageTrace trace) {
        boolean isTaken = trace.isOnly() ? wouldTake(message) : deliver(message);
        trace.onSubscription(
                table.traceEndpoint(),
                pattern,
                queueGroup,
                isTaken ? "" : "Not delivered because " + obstacle(message));
        return isTaken;
    }

    @Override
    public boolean deliver(MessagePage page) {
        // The messages differ only in their contents.
        if (closed || !isVisible(page.message(0))) {
            return false;
        }
        long before = claimed.getAndAdd(page.count());
        if (before >= max) {
            return false;
        }
        OutboundBuffer outbound = writer.outbound();
        int budgetBytes = page.length()
                + page.count() * (OutboundBuffer.OVERHEAD_BYTES + page.subject().length() + sidBytes.length);
        if (outbound.mayAppend(budgetBytes)) {
            write(page);
        } else if (outbound.tryReserve(budgetBytes)) {
            outbound.enqueue(new QueuedDelivery.OfPage(this, page, budgetBytes));
        }
        return before + page.count() <= max;
    }

    /** Changes nothing. So it does not ask whether a reply is expected, which would count as that reply. */
    private boolean wouldTake(Message message) {
        Predicate<Message> present = filter;
        return !closed
                && !isReserved
                && !table.isUnwantedEcho(message)
                && claimed.get() < max
                && (present == null || present.test(message))
                && authorizer.privacy().allows(message, pattern);
    }

    private String obstacle(Message refused) {
        if (closed) {
            return "subscription is closed";
        } else if (table.isUnwantedEcho(refused)) {
            return "of no echo";
        }
        return claimed.get() >= max ? "auto-unsubscribe exceeded" : "subscription denies this subject";
    }

    @Override
    public boolean takesPlainPages() {
        return true;
    }

    /** Only the leader knows that JetStream has no responder. A client without headers would take that status for an empty answer. */
    private boolean isUnwantedStatus(Message message) {
        return message.recipient() != null
                && message.reply() == null
                && NoResponders.isStatusOf(message)
                && !writer.options().noResponders();
    }

    private boolean isVisible(Message message) {
        Predicate<Message> present = filter;
        return (present == null || present.test(message))
                && !isForged(message)
                && authorizer.privacy().allows(message, pattern);
    }

    private boolean isForged(Message message) {
        AuthorizedRecipient recipient = message.recipient();
        if (recipient == null ? message.term() != null : recipient.isOfStreaming()) {
            return false;
        }
        if (recipient != null && !isReserved && authorizer.login().isSameUser(recipient.login())) {
            return false; // JetStream answers this user's own request
        }
        return isReserved || (mayBeStreaming && !isExpected(message));
    }

    private boolean isExpected(Message message) {
        if (!authorizer.tryAnswer(message.subject())) {
            return authorizer.acceptsUnrequested(message, pattern);
        }
        if (pattern.isLiteral()) {
            mayBeStreaming = false; // the inbox of a plain request, which may have any number of replies
        }
        return true;
    }

    /** See {@link PublishingClient#reserve}. A subscription with wildcards also receives the replies to plain requests. */
    void reserve() {
        isReserved = pattern.isLiteral();
    }

    /** A reconnected client does not register its inboxes again, so the first message of the streaming service reserves them. */
    private void reserveFor(@Nullable AuthorizedRecipient recipient) {
        if (recipient != null
                && recipient.isOfStreaming()
                && !isReserved
                && authorizer.login().isSameUser(recipient.login())) {
            reserve();
        }
    }

    @Override
    public void onFault() {
        writer.outbound().abort(CloseReason.WRITE_ERROR);
    }

    @Override
    public Login login() {
        return authorizer.login();
    }

    @Override
    public SubscriptionOwner receiver() {
        return table;
    }

    @Override
    public boolean isWritable() {
        return writer.outbound().isWritable();
    }

    /** On the event loop. */
    void write(Message message) {
        if (closed) {
            return;
        }
        written++;
        authorizer.onDelivered(message);
        Subject reply = message.reply();
        if (reply != null && ResponderTimer.isTracked(reply)) {
            authorizer.account().responderTimer().onDelivered(message, reply);
        }
        reserveFor(message.recipient());
        writer.write(message, this);
        if (written >= max) {
            table.remove(this);
        }
    }

    /** On the event loop. */
    void write(MessagePage page) {
        // A restricted user may need a permit for each ack subject.
        if (max != NO_MAX || (page.isOfJetStream() && login().isRestricted())) {
            page.forEach(message -> write(JetStreamDelivery.forClient(message)));
        } else if (!closed) {
            written += page.count();
            reserveFor(page.recipient());
            writer.write(page, this);
        }
    }

    /** Ends the subscription after {@code limit} messages, or at once if it has already received that many. */
    void limit(long limit) {
        max = limit;
        if (written >= limit) {
            deactivate(); // before the next operation of the client
            table.remove(this);
        }
    }

    /** Accepts no more messages. The router knows the subscription until {@link #deactivate}. */
    void close() {
        closed = true;
    }

    boolean isClosed() {
        return closed;
    }

    private boolean tryClaim() {
        if (max == NO_MAX) {
            claimed.incrementAndGet();
            return true;
        }
        long limit = max;
        return claimed.getAndUpdate(n -> n < limit ? n + 1 : n) < limit;
    }
}
