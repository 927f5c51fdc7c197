package io.stanchion.gateway.core.memory;

import io.stanchion.limit.Limit;
import io.stanchion.memory.FairShare;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A part of the heap that clients share. Each node also knows the subscriptions of all other nodes, and cannot refuse them. So they count
 * here too, and a node refuses its own clients when the cluster as a whole has too many. Thread-safe.
 *
 * <p>Large connections have dynamic thresholds: a connection may hold as much as remains free, a user twice as much, and an account four
 * times as much. Small connections need only free memory. The last eighth is a reserve for small connections. A user may hold an eighth of it,
 * and an account half. Queues fill within a second, so for queued items an account may hold only as much as remains free of it.
 *
 * <p>The subscriptions of other nodes do not reduce the reserve, because this node does not know their owners.
 */
public final class ClientMemoryQuota {
    private static final FairShare CONNECTION_SHARE = new FairShare(1);
    private static final FairShare USER_SHARE = new FairShare(2);
    private static final FairShare ACCOUNT_SHARE = new FairShare(4);
    private static final FairShare LINK_QUEUE_GROUP_SHARE = new FairShare(8);
    private static final FairShare RESERVE_SHARE = new FairShare(1);
    private static final FairShare QUEUED_ITEMS_SHARE = new FairShare(2);

    /** Links are few, so their shares are this many times those of clients. */
    private static final int LINK_FACTOR = 4;

    private final long maxBytes;
    private final long smallConnectionBytesMax;
    private final long reserveBytes;
    private final LongSupplier peerBytes;
    private final int shareFactor;
    private final AccountLimit accountLimit;

    /** Set before other threads get the quota. */
    private BiConsumer<Owner, String> onExceeded = (owner, format) -> {};

    private final Object lock = new Object();

    // Guarded by the lock
    private final MemoryLedger taken = new MemoryLedger();
    private final MemoryLedger takenFromReserve = new MemoryLedger();
    private @Nullable ClientMemoryQuota setAside;

    /**
     * The party that is charged.
     *
     * @param connection 0 for a named user. Each anonymous connection counts as a separate user.
     */
    public record Owner(String account, String user, long connection) {
        public static Owner of(String account, String user, long connection) {
            return new Owner(account, user, user.isEmpty() ? connection : 0);
        }

        // Written out, because the generated methods of a record take 15 ms at their first call.
        @Override
        public boolean equals(Object other) {
            return other instanceof Owner that
                    && account.equals(that.account)
                    && user.equals(that.user)
                    && connection == that.connection;
        }

        @Override
        public int hashCode() {
            return 31 * (31 * account.hashCode() + user.hashCode()) + Long.hashCode(connection);
        }
    }

    /** The holders to which the share of their account applies. */
    private enum AccountLimit {
        LARGE_HOLDERS,
        ALL_HOLDERS
    }

    /** @param peerBytes the memory that the subscriptions of other nodes use on this node */
    public ClientMemoryQuota(long maxBytes, LongSupplier peerBytes) {
        this(maxBytes, peerBytes, 1, AccountLimit.LARGE_HOLDERS);
    }

    private ClientMemoryQuota(long maxBytes, LongSupplier peerBytes, int shareFactor, AccountLimit accountLimit) {
        this.maxBytes = maxBytes;
        this.shareFactor = shareFactor;
        this.accountLimit = accountLimit;
        this.smallConnectionBytesMax = maxBytes / 1024;
        this.reserveBytes = maxBytes / 8;
        this.peerBytes = peerBytes;
    }

    /** A client that exceeds its share is refused. */
    public static ClientMemoryQuota forConnectionsAndSubscriptions(MemoryPlan plan, LongSupplier peerBytes) {
        return new ClientMemoryQuota(plan.bytes(MemoryPool.SUBSCRIPTIONS), peerBytes)
                .reportingAs(Limit.SUBSCRIPTION_MEMORY, plan);
    }

    /** A connection that exceeds its share is charged to the memory for connections and subscriptions instead. */
    public static ClientMemoryQuota forConnectionsOnly(MemoryPlan plan) {
        return new ClientMemoryQuota(plan.bytes(MemoryPool.CONNECTIONS), () -> 0);
    }

    /** For routes, gateways and links to hubs. A node that has such links takes this memory from its clients with {@link #setAside}. */
    public static ClientMemoryQuota forLinks(MemoryPlan plan) {
        return new ClientMemoryQuota(
                plan.bytes(MemoryPool.SUBSCRIPTIONS) / 2, () -> 0, LINK_FACTOR, AccountLimit.LARGE_HOLDERS);
    }

    /** A {@link MemoryBoundedMap} that exceeds its share evicts entries, so it never causes the refusal of a connection. */
    public static ClientMemoryQuota forEvictableEntries(MemoryPlan plan) {
        return new ClientMemoryQuota(plan.bytes(MemoryPool.EVICTABLE_ENTRIES), () -> 0)
                .reportingAs(Limit.REPLY_MEMORY, plan);
    }

    /** For the requests that a saturated streaming service still accepts. A client that exceeds its share waits. */
    public static ClientMemoryQuota forRequestsDuringSaturation(MemoryPlan plan) {
        return new ClientMemoryQuota(plan.bytes(MemoryPool.PARKED_OVERRUN) / 2, () -> 0);
    }

    /**
     * For queued requests or messages. Thousands of small items could leave no room for a large item of another account. So apart from the reserve,
     * an account holds at most twice as much as remains free, whatever the size of its items.
     */
    public static ClientMemoryQuota forQueuedItems(long maxBytes) {
        return new ClientMemoryQuota(maxBytes, () -> 0, 1, AccountLimit.ALL_HOLDERS);
    }

    /** Lets a new quota record each refusal of {@link #tryTake}. Otherwise its callers record what follows from one. */
    public ClientMemoryQuota reportingAs(Limit limit, MemoryPlan plan) {
        onExceeded = (owner, format) -> plan.limitCounters().record(limit, format, owner.account(), owner.user());
        return this;
    }

    /** The arguments of the format are the account and the user. */
    void report(Owner owner, String format) {
        onExceeded.accept(owner, format);
    }

    /** Makes this memory smaller by the size of the other one, so that their sum does not grow. Idempotent; revokes no reservation. */
    public void setAside(ClientMemoryQuota other) {
        synchronized (lock) {
            setAside = other;
        }
    }

    /** The memory that was {@link #setAside}, which clients cannot use up; this one if there is none. */
    public ClientMemoryQuota setAsideOrThis() {
        synchronized (lock) {
            return setAside == null ? this : setAside;
        }
    }

    /**
     * Returns false if the connection, its user or its account would exceed its share.
     *
     * @param connectionBytes the bytes that the connection has already reserved
     */
    public boolean tryTake(Owner owner, long bytes, long connectionBytes) {
        boolean isTaken = tryTakeShare(owner, bytes, connectionBytes);
        if (!isTaken) {
            report(owner, "a share of the memory is used up account={} user={}");
        }
        return isTaken;
    }

    private boolean tryTakeShare(Owner owner, long bytes, long connectionBytes) {
        synchronized (lock) {
            long setAsideBytes = setAside == null ? 0 : setAside.maxBytes;
            long free = maxBytes - setAsideBytes - peerBytes.getAsLong() - taken.total() - bytes;
            long scaledFree = shareFactor * free;
            boolean hasRoom = free >= reserveBytes
                    && (accountLimit == AccountLimit.LARGE_HOLDERS
                            || QUEUED_ITEMS_SHARE.allows(taken.ofAccount(owner) + bytes, free));
            boolean isEnough = connectionBytes + bytes <= smallConnectionBytesMax
                    ? hasRoom || tryTakeFromReserve(owner, bytes)
                    : hasRoom
                            && CONNECTION_SHARE.allows(connectionBytes + bytes, scaledFree)
                            && USER_SHARE.allows(taken.ofUser(owner) + bytes, scaledFree)
                            && ACCOUNT_SHARE.allows(taken.ofAccount(owner) + bytes, scaledFree);
            if (isEnough) {
                taken.add(owner, bytes);
            }
            return isEnough;
        }
    }

    /**
     * For the subscriptions of an account behind routes and gateways. Only the share of the account applies. They leave the reserve and half as
     * much again, because a link is closed if it gets no memory for itself.
     */
    public boolean tryTakeForSharedLink(Owner owner, long bytes) {
        return tryTakeWithin(ACCOUNT_SHARE, owner, bytes);
    }

    /** Like {@link #tryTakeForSharedLink}, with a larger share. Plain subscriptions work without memory, so they must leave room for queue groups. */
    public boolean tryTakeForSharedLinkQueueGroup(Owner owner, long bytes) {
        return tryTakeWithin(LINK_QUEUE_GROUP_SHARE, owner, bytes);
    }

    private boolean tryTakeWithin(FairShare share, Owner owner, long bytes) {
        synchronized (lock) {
            long free = maxBytes - reserveBytes - reserveBytes / 2 - taken.total() - bytes;
            boolean isEnough = share.allows(taken.ofAccount(owner) + bytes, free);
            if (isEnough) {
                taken.add(owner, bytes);
            }
            return isEnough;
        }
    }

    private boolean tryTakeFromReserve(Owner owner, long bytes) {
        long free = reserveBytes - takenFromReserve.total() - bytes;
        long ofAccount = takenFromReserve.ofAccount(owner) + bytes;
        boolean isEnough = free >= 0
                && (accountLimit == AccountLimit.LARGE_HOLDERS
                        ? ofAccount <= reserveBytes / 2
                        : RESERVE_SHARE.allows(ofAccount, free))
                && takenFromReserve.ofUser(owner) + bytes <= reserveBytes / 8;
        if (isEnough) {
            takenFromReserve.add(owner, bytes);
        }
        return isEnough;
    }

    /** Refills the reserve first. */
    public void release(Owner owner, long bytes) {
        synchronized (lock) {
            taken.add(owner, -bytes);
            takenFromReserve.add(owner, -Math.min(bytes, takenFromReserve.ofUser(owner)));
        }
    }

    public long maxBytes() {
        return maxBytes;
    }

    /** The bytes that the clients of this node have reserved. */
    public long takenBytes() {
        synchronized (lock) {
            return taken.total();
        }
    }
}
