package io.stanchion.gateway.link;

import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishOrderBarrier;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.AccountLink;
import io.stanchion.gateway.core.router.HopKind;
import io.stanchion.gateway.core.router.LinkServingMode;
import io.stanchion.proto.Login;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One link, and whether its requests reach the services of this node. Thread-safe; the link's event loop makes all changes of that state.
 *
 * <p>A node that becomes the serving node announces the services, sends a PING, and serves only after the PONG. Earlier requests in the socket
 * were sent for other interest, such as a subscriber to {@code >}, and the former serving node may have stored them.
 */
public final class LinkServingState {
    private final LinkServingCoordinator serving;
    private final Link link;
    private final HopKind kind;
    private final LinkGroup group;
    private final String serverName;
    /** Identifies this link among those of all nodes. */
    private final String id = Nuid.next();

    private final PublishOrderBarrier publishOrder;
    private final AtomicLong pendingBytes = new AtomicLong();
    private final Map<Account, Attachment> attachments = new ConcurrentHashMap<>();

    /** What monitoring reports. */
    public enum State {
        /** This node serves the streaming requests of the link. */
        SERVED,
        /** Another node serves them, or none does yet. */
        STANDBY,
        /** Another streaming server with our cluster ID is behind the link. */
        RIVAL
    }

    /** The link in one account. */
    static final class Attachment {
        final AccountLink accountLink;

        /** Names the clients behind the link on all nodes. It contains the user, so that a leaf node cannot speak for those of another user. */
        final String key;

        /** The epoch under which the services were announced last; 0 while they are withdrawn. */
        private long announcedEpoch;

        /** Counts the changes, so that the PONG for an earlier announcement is ignored. */
        private long changes;

        private volatile long servedEpoch;

        private Attachment(AccountLink accountLink, String key) {
            this.accountLink = accountLink;
            this.key = key;
        }

        long epoch() {
            return servedEpoch;
        }
    }

    LinkServingState(
            LinkServingCoordinator serving,
            Link link,
            HopKind kind,
            LinkGroup group,
            String serverName,
            long connectedNanos) {
        this.serving = serving;
        this.link = link;
        this.kind = kind;
        this.group = group;
        this.serverName = serverName;
        // With a serving node, the epoch keeps the order.
        this.publishOrder =
                group.hasServingNode() ? PublishOrderBarrier.UNKNOWN : new LinkOrderGuard(link, connectedNanos);
    }

    /**
     * Returns the sender for the messages of the link in one account. To be called after the link has begun to announce its interest there, and
     * again when its rights change.
     *
     * @param login anonymous unless the link is a leaf node that has logged in here
     */
    public LinkAsSender attach(AccountLink accountLink, Login login, Permissions permissions) {
        String clients = kind == HopKind.HUB && !hasUser()
                ? serverName
                : accountLink.account().name() + "\n" + login.user();
        String key = group.name() + "\n" + LinkGroup.shortened(clients);
        Attachment attachment = attachments.compute(
                accountLink.account(),
                (account, known) -> known != null && known.accountLink.equals(accountLink)
                        ? known
                        : new Attachment(accountLink, key));
        if (serving.rivals().isKnown(key)) {
            accountLink.setServiceMode(LinkServingMode.OFF); // before the first request is read
        }
        link.execute(() -> update(attachment));
        return new LinkClientsSender(this, attachment, login, permissions);
    }

    /** Follows a change of the assignment or of the known rivals. */
    void update() {
        link.execute(() -> attachments.values().forEach(this::update));
    }

    private void update(Attachment attachment) {
        boolean hasRival = serving.rivals().isKnown(attachment.key);
        if (group.hasServingNode()) {
            announce(attachment, hasRival ? 0 : serving.epochOf(group));
        } else {
            attachment.accountLink.setServiceMode(hasRival ? LinkServingMode.OFF : LinkServingMode.SERVED);
        }
    }

    private void announce(Attachment attachment, long epoch) {
        if (epoch == attachment.announcedEpoch) {
            return;
        }
        attachment.announcedEpoch = epoch;
        long change = ++attachment.changes;
        attachment.accountLink.setServiceMode(epoch == 0 ? LinkServingMode.OFF : LinkServingMode.ANNOUNCED);
        if (epoch != 0) {
            var unused = link.roundTrip().thenRun(() -> {
                if (change == attachment.changes) {
                    attachment.servedEpoch = epoch;
                    attachment.accountLink.setServiceMode(LinkServingMode.SERVED);
                }
            });
        }
    }

    /** A rival in any account counts. */
    public State state() {
        if (attachments.values().stream().anyMatch(each -> serving.rivals().isKnown(each.key))) {
            return State.RIVAL;
        }
        boolean isServed = !group.hasServingNode()
                || attachments.values().stream()
                        .anyMatch(each -> each.accountLink.serviceMode() == LinkServingMode.SERVED);
        return isServed ? State.SERVED : State.STANDBY;
    }

    /**
     * Names the time since this node began to serve the link; empty while it does not. Also empty for a leaf node, whose deliveries take the same
     * link as its acks.
     */
    Optional<String> servicePeriod() {
        if (kind == HopKind.LEAF || (kind == HopKind.SUPER_CLUSTER && link.isDialled())) {
            return Optional.empty();
        }
        return attachments.values().stream()
                .filter(each -> each.accountLink.serviceMode() == LinkServingMode.SERVED)
                .findAny()
                .map(each -> id + "." + each.epoch());
    }

    /** The same for the links of all nodes that deliver to the clients behind this link. */
    String clients() {
        return kind == HopKind.ROUTE ? group.name() + "\n" + LinkGroup.shortened(serverName) : group.name();
    }

    void renewPaths() {
        attachments.values().forEach(each -> each.accountLink.renewPath());
    }

    /** To be called when the link has ended. */
    public void close() {
        serving.onClosed(this);
    }

    void afterRoundTrip(Runnable task) {
        var unused = serving.responseLinkOf(this).link.roundTrip().whenComplete((done, ended) -> task.run());
    }

    boolean mayBeReplaced() {
        return group.hasServingNode() && serving.mayBeReplaced();
    }

    long addPendingBytes(long bytes) {
        return pendingBytes.addAndGet(bytes);
    }

    long addRefusalBytes(long bytes) {
        return serving.addRefusalBytes(bytes);
    }

    Collection<Attachment> attachments() {
        return attachments.values();
    }

    PublishOrderBarrier publishOrder() {
        return publishOrder;
    }

    /** Whether this is a leaf link that has logged in here, in either role. */
    boolean hasUser() {
        return (kind == HopKind.LEAF || kind == HopKind.HUB) && !link.isDialled();
    }

    /** See {@link AccountLink#lendTo}. Has no effect before {@link #attach}. */
    void lendTo(Set<String> nodeIds) {
        attachments.values().forEach(each -> each.accountLink.lendTo(nodeIds));
    }

    String id() {
        return id;
    }

    String serverName() {
        return serverName;
    }

    LinkGroup group() {
        return group;
    }

    HopKind kind() {
        return kind;
    }

    Link link() {
        return link;
    }
}
