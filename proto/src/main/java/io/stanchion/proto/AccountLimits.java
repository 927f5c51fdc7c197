package io.stanchion.proto;

import io.stanchion.proto.command.JetStreamAccountLimits;

/** The JetStream limits of an account. */
public final class AccountLimits {
    public static final long NO_LIMIT = -1;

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

    private AccountLimits() {}

    /** For the limits on counts and on the size of one stream. As in nats-server, 0 means unlimited there, too. */
    public static long positiveOrNone(long configured) {
        return configured > 0 ? configured : NO_LIMIT;
    }
}
