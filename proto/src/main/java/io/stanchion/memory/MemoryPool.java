package io.stanchion.memory;

/**
 * The limits on what a node keeps in its heap. Each is a part of the node's {@link MemoryPlan}, or has a fixed size. The table of pools in
 * {@code deploy/docs/reference/memory.md} describes them, in this order.
 */
public enum MemoryPool {
    /** The default of {@code max_memory}. */
    REPLICATED_STATE(part(4), Scope.NODE, Level.BASE),
    SUBSCRIPTIONS(part(8), Scope.NODE, Level.BASE),
    CONNECTIONS(slowPart(16), Scope.NODE, Level.BASE),
    CLIENT_LOGINS(slowPart(32), Scope.NODE, Level.BASE),
    EVICTABLE_ENTRIES(slowPart(64), Scope.NODE, Level.BASE),
    QUEUED_DELIVERIES(slowPart(32), Scope.NODE, Level.BASE),
    /** The default of {@code parked_bytes}. */
    PARKED_REQUESTS(megabytes(32), Scope.NODE, Level.BASE),
    PARKED_OVERRUN(slowPart(32), Scope.NODE, Level.BASE),
    PENDING_REPLIES(megabytes(8), Scope.NODE, Level.BASE),
    UNWRITTEN_RUNS(megabytes(32), Scope.NODE, Level.BASE),
    RECENT_RUNS(megabytes(32), Scope.NODE, Level.BASE),
    READ_CACHE(megabytes(8), Scope.NODE, Level.BASE),
    RAFT_LOG_CACHE(megabytes(16), Scope.NODE, Level.BASE),
    PREFETCH(megabytes(32), Scope.NODE, Level.BASE),
    HTTP_REQUESTS(megabytes(16), Scope.NODE, Level.BASE),
    MONITORING_PAGES(slowPart(16), Scope.NODE, Level.BASE),
    LINK_LOGINS(slowPart(64), Scope.LINKS, Level.BASE),
    JETSTREAM_REQUESTS(slowPart(32), Scope.JETSTREAM, Level.BASE),
    LEADER_CALLS(slowPart(32), Scope.JETSTREAM, Level.BASE),
    REPUBLISHING(slowPart(64), Scope.JETSTREAM, Level.BASE),
    LARGE_FROM_CLIENTS(part(32), Scope.LARGE_MESSAGES, Level.BASE),
    LARGE_FROM_DISK(part(32), Scope.LARGE_MESSAGES, Level.BASE),
    LARGE_FROM_PEERS(part(32), Scope.LARGE_MESSAGES, Level.BASE),

    /** An estimate for the longest names. Apply limits the number of these replies. */
    RECORDED_REPLIES(megabytes(30), Scope.NODE, Level.PEAK),
    UNCOMMITTED_ACKS(megabytes(16), Scope.NODE, Level.PEAK),
    HTTP_RESPONSES(megabytes(32), Scope.MONITORING, Level.PEAK),
    FAN_OUT(megabytes(8), Scope.EACH_ACCOUNT, Level.PEAK),
    RECENT_SESSIONS(megabytes(1), Scope.EACH_ACCOUNT, Level.PEAK),
    FURTHER_PENDING_REPLIES(PENDING_REPLIES.size, Scope.EACH_FURTHER_SERVICE, Level.PEAK),
    FENCED_REFUSALS(megabytes(8), Scope.EACH_SERVICE_WITH_LINKS, Level.PEAK),
    /** A follower uses it for entries that it has not applied. The leader uses it for a burst of messages to republish. */
    UNAPPLIED_OR_REPUBLISHING(megabytes(40), Scope.CLUSTER_OR_JETSTREAM, Level.PEAK),
    LARGE_TO_REPUBLISH(part(32), Scope.JETSTREAM_WITH_LARGE_MESSAGES, Level.PEAK),
    MESH_QUEUE(megabytes(64), Scope.EACH_PEER, Level.PEAK),
    REMOTE_ORIGINS(slowPart(32), Scope.JETSTREAM, Level.PEAK),
    INDEX_CACHE(megabytes(8), Scope.JETSTREAM, Level.PEAK),
    FORWARDED_DELIVERIES(megabytes(1), Scope.JETSTREAM, Level.PEAK),
    MATCH_LISTS(megabytes(8), Scope.JETSTREAM, Level.PEAK),
    CHANGES_DURING_SCANS(megabytes(160), Scope.JETSTREAM, Level.PEAK),
    REPLY_OUTBOX(megabytes(16), Scope.EACH_PEER_WITH_JETSTREAM, Level.PEAK),
    /** The peer enforces this limit, so the size assumes that both nodes have the same plan. */
    CALLS_OF_PEER(LEADER_CALLS.size, Scope.EACH_PEER_WITH_JETSTREAM, Level.PEAK),
    TIER_CACHE(megabytes(64), Scope.TIERED_STORAGE, Level.PEAK),
    TIER_DOWNLOADS(megabytes(32), Scope.TIERED_STORAGE, Level.PEAK),
    /** An estimate: six objects in flight, and two that are being packed. */
    TIER_UPLOADS(megabytes(88), Scope.TIERED_STORAGE, Level.PEAK),
    HELD_REQUESTS(megabytes(32), Scope.PARTITIONING, Level.PEAK),
    EXTERNAL_INPUT(megabytes(512), Scope.EXTERNAL_NATS, Level.PEAK),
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

    private record Size(int divisor, int fixedBytes, boolean growsSlowly) {}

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
        return new Size(divisor, 0, false);
    }

    private static Size slowPart(int divisor) {
        return new Size(divisor, 0, true);
    }

    private static Size megabytes(int count) {
        return new Size(0, count << 20, false);
    }

    /** Whether the pool is a part of only half of a large heap, see {@link MemoryPlan#bytes}. */
    public boolean growsSlowly() {
        return size.growsSlowly;
    }

    /** The pool has one part in this many of the node's memory; 0 if the size is fixed. */
    public int divisor() {
        return size.divisor;
    }

    /** The size of a pool that is the same in every plan. */
    public int fixedBytes() {
        if (size.divisor != 0) {
            throw new IllegalStateException("the size of " + this + " depends on the MemoryPlan");
        }
        return size.fixedBytes;
    }

    public Scope scope() {
        return scope;
    }

    /** A node must have room for all base pools at once. Most other pools fill only at a peak, such as while a node or a client is slow. */
    public boolean isBase() {
        return level == Level.BASE;
    }
}
