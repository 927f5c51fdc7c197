package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.Login;
import io.stanchion.proto.record.SessionRecord;
import io.stanchion.proto.stan.ConnectRequest;
import io.stanchion.raftsm.budget.BudgetCharge;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.budget.MemoryCost;
import io.stanchion.raftsm.effect.Effect.SessionOpened;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.row.ClockSteps;
import io.stanchion.raftsm.model.row.DirtyRows;
import io.stanchion.raftsm.model.row.StoredRow;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;

/** A registered streaming client. A session does not depend on a TCP connection. */
public final class ClientSession extends StoredRow {
    private final long number;
    private final String clientId;
    private final String heartbeatInbox;
    private final List<String> inboxPrefixes;
    private final int protocol;
    private final ByteString connId;
    private final int pingInterval;
    private final int pingMaxOut;
    private final long source;
    private final boolean isBehindLink;
    private final BudgetCharge charge;
    private final BudgetCharge reserveCharge;
    private final TreeMap<Long, Subscription> subscriptions = new TreeMap<>();

    private PublishFence fence;

    /** Volatile, because gateways read it to answer pings. */
    private volatile int heartbeatsMissed;

    private volatile Login login;

    ClientSession(DirtyRows changeLog, SessionRecord stored) {
        super(changeLog);
        number = stored.getNumber();
        clientId = stored.getClientId();
        heartbeatInbox = stored.getHeartbeatInbox();
        inboxPrefixes = List.copyOf(stored.getInboxPrefixesList());
        protocol = stored.getProtocol();
        connId = stored.getConnId();
        pingInterval = stored.getPingInterval();
        pingMaxOut = stored.getPingMaxOut();
        source = stored.getSource();
        isBehindLink = stored.getBehindLink();
        login = stored.getUser().isEmpty() ? Login.ANONYMOUS : new Login(stored.getUser(), stored.getRestricted());
        fence = new PublishFence(stored.getConnectedNanos(), stored.getInstance(), stored.getFencedNanos());
        heartbeatsMissed = stored.getHeartbeatsMissed();
        charge = budget().newCharge(ownerOf(stored));
        charge.set(costOf(stored));
        reserveCharge = budget().newReserveCharge(charge.owner());
        reserveCharge.set(charge.bytes());
    }

    public static BudgetOwner ownerOf(SessionRecord session) {
        return BudgetOwner.of(session.getClientId(), session.getUser(), session.getSource());
    }

    /** In bytes of memory. */
    public static long costOf(SessionRecord session) {
        return MemoryCost.ofSession(
                        session.getClientId(),
                        session.getHeartbeatInbox(),
                        session.getConnId().size(),
                        session.getUser())
                + MemoryCost.ofInboxPrefixes(session.getInboxPrefixesList());
    }

    /** In bytes of memory. */
    public long cost() {
        return charge.bytes();
    }

    /** Who is charged for what this client creates in a channel. */
    public BudgetOwner ownerIn(String channel) {
        return BudgetOwner.of(channel, user(), source);
    }

    @Override
    protected void closeCharges() {
        charge.close();
        reserveCharge.close();
    }

    public long number() {
        return number;
    }

    public String clientId() {
        return clientId;
    }

    public String heartbeatInbox() {
        return heartbeatInbox;
    }

    /** Whether the client opened this session at another NATS server. */
    public boolean isBehindLink() {
        return isBehindLink;
    }

    SessionOpened opened() {
        return new SessionOpened(clientId, number, connId, heartbeatInbox, login());
    }

    List<String> inboxPrefixes() {
        return inboxPrefixes;
    }

    public ByteString connId() {
        return connId;
    }

    /** The request that has opened this session, with qualified IDs. */
    ConnectRequest connectRequest() {
        return ConnectRequest.newBuilder()
                .setClientId(clientId)
                .setHeartbeatInbox(heartbeatInbox)
                .setProtocol(protocol)
                .setConnId(connId)
                .setPingInterval(pingInterval)
                .setPingMaxOut(pingMaxOut)
                .build();
    }

    /** A number for the user and the network of the client; 0 if they are not known. */
    long source() {
        return source;
    }

    /** The user that opened this session, within the account of the session; empty if the client did not have to log in. */
    public String user() {
        return login.user();
    }

    /** The owner of this session. */
    public Login login() {
        return login;
    }

    /** Records that permissions restrict the owner. From now on, no other user receives the deliveries of new subscriptions. */
    public void restrict() {
        if (!login.isRestricted()) {
            login = new Login(login.user(), true);
            changed();
        }
    }

    public int heartbeatsMissed() {
        return heartbeatsMissed;
    }

    /** Its subscriptions, all online, the oldest first. */
    public List<Subscription> subscriptions() {
        return List.copyOf(subscriptions.values());
    }

    public int subscriptionCount() {
        return subscriptions.size();
    }

    /** The subscriptions with a greater ID, the oldest first. */
    public Collection<Subscription> subscriptionsAfter(long id) {
        return subscriptions.tailMap(id, false).values();
    }

    void addSubscription(Subscription subscription) {
        subscriptions.put(subscription.id(), subscription);
    }

    void removeSubscription(Subscription subscription) {
        subscriptions.remove(subscription.id());
    }

    /**
     * Counts a missed heartbeat. Until a heartbeat is answered, expired messages of this session wait, or go to other members of their
     * group.
     */
    public void missHeartbeat(EffectCollector out) {
        setMissed(heartbeatsMissed + 1);
        subscriptions.values().forEach(subscription -> subscription.markHeartbeats(true, out));
    }

    public void answerHeartbeat(EffectCollector out) {
        if (heartbeatsMissed > 0) {
            setMissed(0);
            subscriptions.values().forEach(subscription -> subscription.markHeartbeats(false, out));
        }
    }

    /** Returns whether a message from this connection may be stored, see {@link PublishFence}. A newer connection moves the fence. */
    public boolean tryPassFence(long connectedNanos, int instance, long nowNanos) {
        // A connection from before the clock was set back would look newer than its successors.
        if (connectedNanos > fence.connectedNanos() && connectedNanos <= nowNanos + ClockSteps.SKEW_NANOS_MAX) {
            fence = new PublishFence(connectedNanos, instance, nowNanos);
            changed();
        }
        return !fence.refuses(connectedNanos, instance, nowNanos);
    }

    /** A fence from the future would refuse the next connection. */
    void onClockSetBack(long nowNanos) {
        if (Math.max(fence.connectedNanos(), fence.sinceNanos()) > nowNanos) {
            fence = new PublishFence(0, 0, 0);
            changed();
        }
    }

    private void setMissed(int missed) {
        heartbeatsMissed = missed;
        changed();
    }

    @Override
    protected ChangeSet.Table table() {
        return ChangeSet.Table.SESSIONS;
    }

    @Override
    protected ByteString key() {
        return ByteString.copyFromUtf8(clientId);
    }

    @Override
    protected ByteString value() {
        return toRecord().toByteString();
    }

    /** The session as it is stored. */
    public SessionRecord toRecord() {
        return SessionRecord.newBuilder()
                .setNumber(number)
                .setClientId(clientId)
                .setHeartbeatInbox(heartbeatInbox)
                .setProtocol(protocol)
                .setConnId(connId)
                .setPingInterval(pingInterval)
                .setPingMaxOut(pingMaxOut)
                .setConnectedNanos(fence.connectedNanos())
                .setInstance(fence.instance())
                .setFencedNanos(fence.sinceNanos())
                .setHeartbeatsMissed(heartbeatsMissed)
                .setSource(source)
                .setBehindLink(isBehindLink)
                .setUser(login.user())
                .setRestricted(login.isRestricted())
                .addAllInboxPrefixes(inboxPrefixes)
                .build();
    }
}
