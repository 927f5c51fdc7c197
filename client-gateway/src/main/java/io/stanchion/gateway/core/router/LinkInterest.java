package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What one link has announced for one pattern. The link belongs to this node or to another one. Thread-safe. */
public final class LinkInterest {
    /** Limits each weight and each announced sum. A nats-server keeps one pointer for each unit of weight, with every subject that it caches. */
    static final int WEIGHT_MAX = 10_000;

    private final NextHop next;
    private final IngressOrigin origin;
    private final @Nullable Subject queueGroup;
    private final Login login;
    private final int weight;
    private final long sinceNanos;

    /** Guarded by this. */
    private @Nullable AnnouncedPath destination;

    /** The order in which queue groups are served: a rank gets a message only if no member of an earlier rank takes it. */
    public enum Rank {
        OWN_CLUSTER,
        LEAF_LINK,
        OTHER_CLUSTER
    }

    /**
     * @param next the link, or the node that has it
     * @param queueGroup null for plain subscriptions
     * @param weight the number of members; 0 if the link has withdrawn its interest
     */
    public LinkInterest(
            NextHop next,
            IngressOrigin origin,
            @Nullable Subject queueGroup,
            Login login,
            int weight,
            long sinceNanos) {
        this.next = next;
        this.origin = origin;
        this.queueGroup = queueGroup;
        this.login = login;
        this.weight = limited(queueGroup, weight);
        this.sinceNanos = sinceNanos;
    }

    /** The weight that counts for an announced one. */
    public static int limited(@Nullable Subject queueGroup, long weight) {
        return (int) Math.max(0, Math.min(weight, queueGroup == null ? 1 : WEIGHT_MAX));
    }

    public NextHop next() {
        return next;
    }

    public IngressOrigin origin() {
        return origin;
    }

    public @Nullable Subject queueGroup() {
        return queueGroup;
    }

    public Login login() {
        return login;
    }

    public int weight() {
        return weight;
    }

    public long sinceNanos() {
        return sinceNanos;
    }

    public Rank rank() {
        if (origin.kind() == HopKind.SUPER_CLUSTER) {
            return Rank.OTHER_CLUSTER;
        }
        return origin.kind() == HopKind.HUB || origin.isFromLeaf() ? Rank.LEAF_LINK : Rank.OWN_CLUSTER;
    }

    /** @param recipient null for a message that every subscriber receives */
    boolean receivesFor(@Nullable AuthorizedRecipient recipient) {
        return recipient == null || recipient.includes(login);
    }

    /** The same object until the connection to the next hop is replaced; null while there is none. */
    public synchronized @Nullable AnnouncedPath destination() {
        destination = AnnouncedPath.to(next, destination);
        return destination;
    }

    boolean differsOnlyInWeight(LinkInterest other) {
        return origin.link() == other.origin.link()
                && origin.spokeCluster().equals(other.origin.spokeCluster())
                && Objects.equals(queueGroup, other.queueGroup)
                && next.equals(other.next);
    }
}
