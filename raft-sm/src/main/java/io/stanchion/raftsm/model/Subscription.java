package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.record.PendingBlockRecord;
import io.stanchion.proto.record.SubscriptionRecord;
import io.stanchion.proto.record.SubscriptionRow;
import io.stanchion.raftsm.budget.BudgetCharge;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.budget.MemoryCost;
import io.stanchion.raftsm.delivery.state.MemberState;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.row.DirtyRows;
import io.stanchion.raftsm.model.row.RowKeys;
import io.stanchion.raftsm.model.row.StoredRow;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A member of a {@link Consumer}: who subscribed, with which options, and what that client has not acknowledged yet.
 *
 * <p>A session owns it while it is online. It gets no messages before it is started, which happens when the client has
 * the subscribe response. The record of a durable's last member stays when it goes offline. What is pending comes from
 * the leader's reports.
 */
public final class Subscription extends StoredRow {
    private static final SubscriptionOptions NONE = new SubscriptionOptions("", "", 0, 0);

    private final long id;
    private final Consumer consumer;
    private final PendingMessageRows pendingRows;
    private final PendingMessages pending;
    private final BudgetCharge charge;

    private @Nullable ClientSession session;
    private String clientId = "";
    private SubscriptionOptions options = NONE;
    private boolean started;
    private boolean heartbeatFailed;

    Subscription(DirtyRows changeLog, long id, Consumer consumer) {
        super(changeLog);
        this.id = id;
        this.consumer = consumer;
        pendingRows = new PendingMessageRows(changeLog, this, this::key, consumer);
        pending = pendingRows.pending();
        charge = budget().newCharge(consumer.owner());
    }

    public long id() {
        return id;
    }

    public Consumer consumer() {
        return consumer;
    }

    public Channel channel() {
        return consumer.channel();
    }

    /** The messages that were delivered to this client and are not acknowledged. */
    public PendingMessages pending() {
        return pending;
    }

    public @Nullable ClientSession session() {
        return session;
    }

    public boolean isOnline() {
        return session != null;
    }

    /** Of the last owner, if it is offline. */
    public String clientId() {
        return clientId;
    }

    public String inbox() {
        return options.inbox();
    }

    public String ackInbox() {
        return options.ackInbox();
    }

    public int maxInFlight() {
        return options.maxInFlight();
    }

    public int ackWaitSecs() {
        return options.ackWaitSecs();
    }

    public long ackWaitNanos() {
        return options.ackWaitNanos();
    }

    public boolean isStarted() {
        return started;
    }

    /** Gets nothing new before it acknowledges something. */
    public boolean isStalled() {
        return pending.size() >= options.maxInFlight();
    }

    /** The state that the leader needs for delivery. */
    MemberState state() {
        return new MemberState(
                id,
                session == null ? 0 : session.number(),
                options.inbox(),
                options.ackInbox(),
                options.maxInFlight(),
                options.ackWaitNanos(),
                started,
                heartbeatFailed,
                recipient());
    }

    private @Nullable AuthorizedRecipient recipient() {
        return session == null || !session.login().isAuthenticated()
                ? null
                : new AuthorizedRecipient(
                        session.login(), channel().name(), consumer.name().queueGroup(), options.ackInbox());
    }

    // Memory

    /** In bytes, without its consumer and its pending messages. */
    public long cost() {
        return charge.bytes();
    }

    private void chargeTo(BudgetOwner owner) {
        charge.transfer(owner);
        charge.set(MemoryCost.ofSubscription(clientId, options.inbox(), options.ackInbox(), owner.user()));
    }

    @Override
    protected void closeCharges() {
        charge.close();
        pendingRows.delete();
    }

    // Lifecycle

    /** The session owns it from now on, but it waits to be started. */
    void goOnline(ClientSession owner, SubscriptionOptions wanted, EffectCollector out) {
        if (!options.ackInbox().isEmpty()) {
            consumer.rememberInbox(options.ackInbox());
        }
        session = owner;
        clientId = owner.clientId();
        options = wanted;
        chargeTo(owner.ownerIn(channel().name()));
        started = false;
        heartbeatFailed = false;
        owner.addSubscription(this);
        channel().onSubscriptionOnline();
        pending.takeAll().forEach(this::addUnsent);
        changed();
        out.onMemberChanged(this);
    }

    /** Called when the client has the subscribe response. */
    public void start(EffectCollector out) {
        if (isOnline() && !started) {
            started = true;
            changed();
            out.onMemberChanged(this);
        }
    }

    void goOffline() {
        if (session != null) {
            session.removeSubscription(this);
            channel().onSubscriptionOffline();
        }
        session = null; // the options stay: monitoring shows them
        started = false;
        heartbeatFailed = false;
        changed();
    }

    /** Replaces a subscription to another consumer, for the same client. Nothing is pending. */
    void replace(Subscription former) {
        session = former.session;
        clientId = former.clientId;
        options = former.options;
        chargeTo(former.charge.owner());
        started = former.started;
        heartbeatFailed = former.heartbeatFailed;
        if (session != null) {
            session.addSubscription(this);
            channel().onSubscriptionOnline();
        }
        changed();
    }

    void markHeartbeats(boolean failed, EffectCollector out) {
        if (heartbeatFailed != failed) {
            heartbeatFailed = failed;
            changed();
            out.onMemberChanged(this);
        }
    }

    // Pending messages

    /**
     * Adds the messages that the leader reports as pending. If this subscription has not started, the report refers to
     * its previous client.
     */
    void applyReportedPending(List<PendingMessages.Range> reported) {
        if (started) {
            reported.forEach(pending::restore);
        } else {
            addReassigned(reported);
        }
    }

    /**
     * Takes over the pending messages of another client. The leader may reassign them to another member, and then
     * reports that.
     */
    void addReassigned(List<PendingMessages.Range> left) {
        left.forEach(this::addUnsent);
    }

    /** These messages were never sent to the present client, so the next leader sends them at once. */
    void addUnsent(PendingMessages.Range range) {
        pending.add(range.unsent());
    }

    // Row

    /** The rows that hold its pending messages if these are too many for its own row. */
    Collection<? extends StoredRow> pendingBlocks() {
        return pendingRows.blocks();
    }

    void restore(SubscriptionRecord stored, List<PendingBlockRecord> blocks, @Nullable ClientSession owner) {
        session = owner;
        clientId = stored.getClientId();
        options = new SubscriptionOptions(
                stored.getInbox(), stored.getAckInbox(), stored.getMaxInFlight(), stored.getAckWaitSecs());
        chargeTo(BudgetOwner.of(channel().name(), stored.getUser(), stored.getSource()));
        started = stored.getStarted();
        heartbeatFailed = stored.getHeartbeatFailed();
        pendingRows.restore(stored.getPendingList(), blocks);
        if (owner != null) {
            owner.addSubscription(this);
            channel().onSubscriptionOnline();
        }
    }

    @Override
    protected StoredRow aggregate() {
        return consumer;
    }

    @Override
    protected ChangeSet.Table table() {
        return ChangeSet.Table.SUBSCRIPTIONS;
    }

    @Override
    protected ByteString key() {
        return RowKeys.of(channel().id(), id);
    }

    @Override
    protected ByteString value() {
        SubscriptionRecord.Builder stored = SubscriptionRecord.newBuilder()
                .setClientId(clientId)
                .setUser(charge.owner().user())
                .setSource(charge.owner().source())
                .setInbox(options.inbox())
                .setAckInbox(options.ackInbox())
                .setMaxInFlight(options.maxInFlight())
                .setAckWaitSecs(options.ackWaitSecs())
                .setOnline(isOnline())
                .setStarted(started)
                .setHeartbeatFailed(heartbeatFailed)
                .addAllPending(pendingRows.inline());
        consumer.writeTo(stored);
        return SubscriptionRow.newBuilder().setSubscription(stored).build().toByteString();
    }
}
