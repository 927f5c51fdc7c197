package io.stanchion.memory;

/**
 * The limits on what a node keeps in its heap. Most are a part of the node's {@link MemoryPlan}. The table of pools in
 * {@code deploy/docs/reference/memory.md} describes them, in this order.
 *
 * <p>The parts leave room for three nodes with JetStream in each heap from 512 MB. A pool that carries messages has a minimum, with which the share
 * of one user still holds a message of 1 MB.
 */
public enum MemoryPool {
    /** The default of {@code max_memory}. */
    REPLICATED_STATE(part(4), Scope.NODE, Level.BASE),
    SUBSCRIPTIONS(part(8), Scope.NODE, Level.BASE),
    CONNECTIONS(part(32), Scope.NODE, Level.BASE),
    CLIENT_LOGINS(part(64).atLeast(2), Scope.NODE, Level.BASE),
    EVICTABLE_ENTRIES(part(128), Scope.NODE, Level.BASE),
    QUEUED_DELIVERIES(part(64).atLeast(2), Scope.NODE, Level.BASE),
    /** The default of {@code parked_bytes}. */
    PARKED_REQUESTS(part(64).atLeast(4).upTo(32), Scope.NODE, Level.BASE),
    PARKED_OVERRUN(part(64).atLeast(4), Scope.NODE, Level.BASE),
    PENDING_REPLIES(part(256).atLeast(2).upTo(8), Scope.NODE, Level.BASE),
    UNWRITTEN_RUNS(part(64).atLeast(4).upTo(32), Scope.NODE, Level.BASE),
    RECENT_RUNS(part(64).upTo(32), Scope.NODE, Level.BASE),
    READ_CACHE(part(256).atLeast(2).upTo(8), Scope.NODE, Level.BASE),
    RAFT_LOG_CACHE(part(128).atLeast(4).upTo(16), Scope.NODE, Level.BASE),
    PREFETCH(part(64).upTo(32), Scope.NODE, Level.BASE),
    HTTP_REQUESTS(part(128).atLeast(1).upTo(16), Scope.NODE, Level.BASE),
    MONITORING_PAGES(part(32), Scope.NODE, Level.BASE),
    LINK_LOGINS(part(128).atLeast(2), Scope.LINKS, Level.BASE),
    /** The restore of a stream may take half of it, and needs up to 6 MB. */
    JETSTREAM_REQUESTS(part(64).atLeast(12), Scope.JETSTREAM, Level.BASE),
    LEADER_CALLS(part(64).atLeast(2), Scope.JETSTREAM, Level.BASE),
    REPUBLISHING(part(128), Scope.JETSTREAM, Level.BASE),
    LARGE_FROM_CLIENTS(part(32), Scope.LARGE_MESSAGES, Level.BASE),
    LARGE_FROM_DISK(part(32), Scope.LARGE_MESSAGES, Level.BASE),
    LARGE_FROM_PEERS(part(32), Scope.LARGE_MESSAGES, Level.BASE),

    /** An estimate for eight full batches with the longest names. Apply limits these replies, so they cannot follow the heap. */
    RECORDED_REPLIES(megabytes(6), Scope.EACH_NODE, Level.PEAK),
    UNCOMMITTED_ACKS(part(128).atLeast(2).upTo(16), Scope.NODE, Level.PEAK),
    HTTP_RESPONSES(part(64).upTo(32), Scope.MONITORING, Level.PEAK),
    FAN_OUT(part(256).atLeast(1).upTo(8), Scope.EACH_ACCOUNT, Level.PEAK),
    RECENT_SESSIONS(megabytes(1), Scope.EACH_ACCOUNT, Level.PEAK),
    FURTHER_PENDING_REPLIES(PENDING_REPLIES.size, Scope.EACH_FURTHER_SERVICE, Level.PEAK),
    FENCED_REFUSALS(part(256).upTo(8), Scope.EACH_SERVICE_WITH_LINKS, Level.PEAK),
    /** A follower uses it for entries that it has not applied. The leader uses it for a burst of messages to republish. */
    UNAPPLIED_OR_REPUBLISHING(part(64).atLeast(10).upTo(40), Scope.CLUSTER_OR_JETSTREAM, Level.PEAK),
    LARGE_TO_REPUBLISH(part(32), Scope.JETSTREAM_WITH_LARGE_MESSAGES, Level.PEAK),
    MESH_QUEUE(part(32).atLeast(8).upTo(64), Scope.EACH_PEER, Level.PEAK),
    REMOTE_ORIGINS(part(64).atLeast(3), Scope.JETSTREAM, Level.PEAK),
    INDEX_CACHE(part(256).atLeast(1).upTo(8), Scope.JETSTREAM, Level.PEAK),
    FORWARDED_DELIVERIES(megabytes(1), Scope.JETSTREAM, Level.PEAK),
    MATCH_LISTS(part(256).atLeast(1).upTo(8), Scope.JETSTREAM, Level.PEAK),
    CHANGES_DURING_SCANS(part(64).atLeast(2).upTo(160), Scope.JETSTREAM, Level.PEAK),
    REPLY_OUTBOX(part(128).atLeast(4).upTo(16), Scope.EACH_PEER_WITH_JETSTREAM, Level.PEAK),
    /** The peer enforces this limit, so the size assumes that both nodes have the same plan. */
    CALLS_OF_PEER(LEADER_CALLS.size, Scope.EACH_PEER_WITH_JETSTREAM, Level.PEAK),
    TIER_CACHE(megabytes(64), Scope.TIERED_STORAGE, Level.PEAK),
    TIER_DOWNLOADS(megabytes(32), Scope.TIERED_STORAGE, Level.PEAK),
    /** An estimate: six objects in flight, and two that are being packed. */
    TIER_UPLOADS(megabytes(88), Scope.TIERED_STORAGE, Level.PEAK),
    HELD_REQUESTS(part(64).upTo(32), Scope.PARTITIONING, Level.PEAK),
    EXTERNAL_INPUT(part(4).upTo(512), Scope.EXTERNAL_NATS, Level.PEAK),
    JWT_TEXT(part(128), Scope.ACCOUNT_SERVER, Level.PEAK),
    /** An estimate: parsed claims can take twenty times as much heap as {@link #JWT_TEXT}. */
    PARSED_JWTS(part(JWT_TEXT.divisor() / 20), Scope.ACCOUNT_SERVER, Level.PEAK);

    /** With which configuration a node has a pool, and how many times. A service is NATS Streaming or JetStream in one account. */
    public enum Scope {
        NODE,
        CLUSTER_OR_JETSTREAM,
        LINKS,
        JETSTREAM,
        LARGE_MESSAGES,
        JETSTREAM_WITH_LARGE_MESSAGES,
        MONITORING,
        TIERED_STORAGE,
        PARTITIONING,
        EXTERNAL_NATS,
        ACCOUNT_SERVER,
        EACH_NODE,
        EACH_ACCOUNT,
        EACH_FURTHER_SERVICE,
        EACH_SERVICE_WITH_LINKS,
        EACH_PEER,
        EACH_PEER_WITH_JETSTREAM
    }

    private enum Level {
        BASE,
        PEAK
    }

    /** @param fullBytes the size in all heaps from {@link MemoryPlan#FULL_SIZE_BYTES}; 0 if the pool continues to grow */
    private record Size(int divisor, int minBytes, int fullBytes) {
        Size atLeast(int megabytes) {
            return new Size(divisor, megabytes << 20, fullBytes);
        }

        Size upTo(int megabytes) {
            return new Size(divisor, minBytes, megabytes << 20);
        }
    }

    @SuppressWarnings("ImmutableEnumChecker") // a record of primitives
    private final Size size;

    private final Scope scope;
    private final Level level;

    MemoryPool(Size size, Scope scope, Level level) {
        this.size = size;
        this.scope = scope;
        this.level = level;
    }

    private static Size part(int divisor) {
        return new Size(divisor, 0, 0);
    }

    private static Size megabytes(int count) {
        return new Size(0, count << 20, count << 20);
    }

    long bytesIn(long heapBytes) {
        boolean isFull = size.divisor == 0 || (size.fullBytes != 0 && heapBytes >= MemoryPlan.FULL_SIZE_BYTES);
        return isFull ? size.fullBytes : Math.max(size.minBytes, heapBytes / size.divisor);
    }

    /** The pool has one part in this many of a small heap; 0 if the size is fixed. */
    public int divisor() {
        return size.divisor;
    }

    /** The size of a pool that is the same in every plan. */
    public int fixedBytes() {
        if (size.divisor != 0) {
            throw new IllegalStateException("the size of " + this + " depends on the MemoryPlan");
        }
        return size.fullBytes;
    }

    public Scope scope() {
        return scope;
    }

    /** A node must have room for all base pools at once. Most other pools fill only at a peak, such as while a node or a client is slow. */
    public boolean isBase() {
        return level == Level.BASE;
    }
}
