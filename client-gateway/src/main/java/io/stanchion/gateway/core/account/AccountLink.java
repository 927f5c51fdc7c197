package io.stanchion.gateway.core.account;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.router.ForwardingTable;
import io.stanchion.gateway.core.router.HopKind;
import io.stanchion.gateway.core.router.HubTransit;
import io.stanchion.gateway.core.router.InterestFilter;
import io.stanchion.gateway.core.router.LinkInterestListener;
import io.stanchion.gateway.core.router.LinkPeer;
import io.stanchion.gateway.core.router.LinkServingMode;
import io.stanchion.gateway.core.router.RouterLink;
import io.stanchion.gateway.core.router.SubjectMatch;
import io.stanchion.gateway.core.trace.MessageTrace;
import io.stanchion.proto.Login;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One link to another NATS server, in one account. The link reports what the other server sends, and learns what to announce. It needs no
 * knowledge of other links, nodes or accounts. Thread-safe.
 */
public final class AccountLink implements AutoCloseable {
    private final Account account;
    private final LinkPeer peer;
    private final RouterLink link;

    /** Guarded by this, like the next two fields. */
    private List<ImportedStreamLink> imports = List.of();

    /** The sum of all results of {@link #onInterest}. */
    private long reportedBytes;

    private boolean isClosed;

    AccountLink(Account account, HopKind kind, String cluster, Login login, LinkPeer peer) {
        this.account = account;
        this.peer = peer;
        this.link = new RouterLink(account.router(), kind, cluster, login, peer);
    }

    public Account account() {
        return account;
    }

    /** See {@link RouterLink#login}. */
    public Login login() {
        return link.login();
    }

    public HopKind kind() {
        return link.kind();
    }

    /**
     * Sets what the other server has announced. A repeated announcement changes nothing, and an invalid pattern is ignored.
     *
     * @param queueGroup null for plain subscriptions
     * @param weight the number of members, or 1 for plain subscriptions; 0 withdraws
     * @return the change in the heap that the link's interest takes; the caller charges and limits it
     */
    public long onInterest(Subject pattern, @Nullable Subject queueGroup, int weight) {
        return onInterest(pattern, queueGroup, "", weight);
    }

    /** For a route, which names the spoke cluster that the interest comes from. */
    public synchronized long onInterest(
            Subject pattern, @Nullable Subject queueGroup, String spokeCluster, int weight) {
        int change = link.onInterest(pattern, queueGroup, spokeCluster, weight);
        long bytes = link.interestBytes();
        for (ImportedStreamLink imported : imports) {
            imported.onInterestChanged(pattern, queueGroup, change);
            bytes += imported.interestBytes();
        }
        long unreported = bytes - reportedBytes;
        reportedBytes = bytes;
        return unreported;
    }

    /**
     * Delivers a message of the other server to the plain subscribers, and to one member of each named group. Its sender is the link.
     *
     * @param match a current match of the account's router for the message's subject; null to look it up
     * @param spokeCluster empty for that of the link
     */
    public void deliver(Message message, @Nullable SubjectMatch match, List<Subject> queueGroups, String spokeCluster) {
        link.deliver(message, match, queueGroups, spokeCluster);
    }

    /** The same for a traced message. */
    public void deliver(Message message, List<Subject> queueGroups, String spokeCluster, MessageTrace trace) {
        link.deliver(message, queueGroups, spokeCluster, trace);
    }

    /** See {@link RouterLink#deliverMapped}. */
    public void deliverMapped(Message message, @Nullable MessageTrace trace) {
        link.deliverMapped(message, trace);
    }

    void announceMappings() {
        link.announceMappings();
    }

    /** Calls the listener for all present interest before this method returns, and then for every change. May be called once. */
    public void announce(InterestFilter filter, LinkInterestListener listener) {
        link.announce(filter, listener, false);
    }

    /** Like {@link #announce}, with one sum for each spoke cluster and one for all other subscriptions. */
    public void announceBySpoke(InterestFilter filter, LinkInterestListener listener) {
        link.announce(filter, listener, true);
    }

    /** Announces the difference before it returns. */
    public void changeFilter(InterestFilter filter) {
        link.changeFilter(filter);
    }

    public LinkServingMode serviceMode() {
        return link.serviceMode();
    }

    /** Announces the difference before it returns. */
    public void setServiceMode(LinkServingMode mode) {
        link.setServiceMode(mode);
    }

    /** See {@link RouterLink#setTransit}. */
    public synchronized void setTransit(HubTransit transit) {
        link.setTransit(transit);
        imports.forEach(imported -> imported.setTransit(transit));
    }

    /** See {@link RouterLink#lendTo}. */
    public synchronized void lendTo(Set<String> nodeIds) {
        link.lendTo(nodeIds);
        imports.forEach(imported -> imported.lendTo(nodeIds));
    }

    /** See {@link RouterLink#renewPath}. */
    public void renewPath() {
        link.renewPath();
    }

    /** Whether the other server has announced plain interest in exactly this pattern. Takes no lock. */
    public boolean hasAnnounced(Subject pattern) {
        return link.hasAnnounced(pattern);
    }

    /** 0 if the other server has not announced it. */
    public int weightOf(RouterLink.Key key) {
        return link.weightOf(key);
    }

    /** The number of announcements of the other server. */
    public int interestCount() {
        return link.interestCount();
    }

    /** The announcements of the other server, for monitoring: each is a pattern, followed by the name of its queue group if it has one. */
    public List<String> interestList() {
        return link.interest().keySet().stream()
                .map(key ->
                        key.queueGroup() == null ? key.pattern().toString() : key.pattern() + " " + key.queueGroup())
                .toList();
    }

    /** Subscribes to the account's current stream imports, if the other server does not apply them itself. */
    synchronized void subscribeToImports() {
        if (isClosed || !ForwardingTable.allows(kind(), SubscriptionScope.IMPORT)) {
            return;
        }
        Map<ImportedStream, ImportedStreamLink> former = new HashMap<>();
        imports.forEach(imported -> former.put(imported.stream(), imported));
        List<ImportedStreamLink> present = new ArrayList<>();
        for (ImportedStream stream : account.subscriptions().streams()) {
            ImportedStreamLink kept = former.remove(stream);
            present.add(kept == null ? subscribeTo(stream) : kept);
        }
        imports = present;
        former.values().forEach(imported -> imported.close(Runnable::run));
    }

    private ImportedStreamLink subscribeTo(ImportedStream stream) {
        ImportedStreamLink imported = new ImportedStreamLink(stream, kind(), peer);
        HubTransit transit = link.transit();
        if (transit != null) {
            imported.setTransit(transit);
        }
        imported.lendTo(link.borrowers());
        link.interest().forEach((key, weight) -> imported.onInterestChanged(key.pattern(), key.queueGroup(), weight));
        return imported;
    }

    /** Ends the announcements, and forgets the interest of the other server. Idempotent. */
    @Override
    public void close() {
        close(Runnable::run);
    }

    /** Like {@link #close()}, but removes each announcement of the other server in a task of its own. No message is routed to them meanwhile. */
    public synchronized void close(Executor removals) {
        isClosed = true;
        account.detach(this);
        link.close(removals);
        imports.forEach(imported -> imported.close(removals));
        imports = List.of();
        reportedBytes = 0;
    }
}
