package io.stanchion.proto;

import io.stanchion.proto.command.JetStreamAccountLimits;

/** The JetStream limits of an account. */
public final class AccountLimits {
    public static final long NO_LIMIT = -1;

    /** The storage limits of the cluster use 0 for no limit, so a limit of 0 is replicated as a size that no message fits. */
    public static final long NO_ROOM = 1;

    /** Without the name of an account. */
    public static final JetStreamAccountLimits UNLIMITED = JetStreamAccountLimits.newBuilder()
            .setMaxMemory(NO_LIMIT)
            .setMaxStorage(NO_LIMIT)
            .setMaxStreams(NO_LIMIT)
            .setMaxConsumers(NO_LIMIT)
            .setMaxAckPending(NO_LIMIT)
            .setMemoryMaxStreamBytes(NO_LIMIT)
            .setStorageMaxStreamBytes(NO_LIMIT)
            .build();

    /** There is a tier for each valid number of replicas. */
    public static final int TIERS = 5;

    /** The limits of a tier that the account does not have: no stream, no consumer and no byte. */
    public static final JetStreamAccountLimits NO_TIER = JetStreamAccountLimits.getDefaultInstance();

    private AccountLimits() {}

    public static String tierName(int replicas) {
        return "R" + replicas;
    }

    /** The limits for the streams with this {@code num_replicas}. */
    public static JetStreamAccountLimits forReplicas(JetStreamAccountLimits account, int replicas) {
        if (account.getTiersCount() == 0) {
            return account;
        }
        for (JetStreamAccountLimits tier : account.getTiersList()) {
            if (tier.getReplicas() == replicas) {
                return tier;
            }
        }
        return NO_TIER;
    }

    /** For the limits on counts and on the size of one stream. As in nats-server, 0 means unlimited there, too. */
    public static long positiveOrNone(long configured) {
        return configured > 0 ? configured : NO_LIMIT;
    }

    /** Limits that allow all that two tiers allow together. Totals add up; for one stream or consumer, the higher limit applies. */
    public static JetStreamAccountLimits combine(JetStreamAccountLimits one, JetStreamAccountLimits other) {
        return one.toBuilder()
                .setMaxMemory(sum(one.getMaxMemory(), other.getMaxMemory()))
                .setMaxStorage(sum(one.getMaxStorage(), other.getMaxStorage()))
                .setMaxStreams(sum(one.getMaxStreams(), other.getMaxStreams()))
                .setMaxConsumers(higher(one.getMaxConsumers(), other.getMaxConsumers()))
                .setMaxAckPending(higher(one.getMaxAckPending(), other.getMaxAckPending()))
                .setMemoryMaxStreamBytes(higher(one.getMemoryMaxStreamBytes(), other.getMemoryMaxStreamBytes()))
                .setStorageMaxStreamBytes(higher(one.getStorageMaxStreamBytes(), other.getStorageMaxStreamBytes()))
                .setMaxBytesRequired(one.getMaxBytesRequired() && other.getMaxBytesRequired())
                .build();
    }

    private static long sum(long one, long other) {
        return one == NO_LIMIT || other == NO_LIMIT || one > Long.MAX_VALUE - other ? NO_LIMIT : one + other;
    }

    private static long higher(long one, long other) {
        return one == NO_LIMIT || other == NO_LIMIT ? NO_LIMIT : Math.max(one, other);
    }
}
