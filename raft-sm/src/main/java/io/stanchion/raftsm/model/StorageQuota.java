package io.stanchion.raftsm.model;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.command.JetStreamAccountLimits;
import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.jetstream.AccountUsage;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamConfig.Storage;
import io.stanchion.raftsm.model.limits.JetStreamLimits;
import java.math.BigInteger;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Counts what the streams of each account store and reserve, and checks it against the replicated limits. Owned by the apply thread. */
final class StorageQuota {
    private static final long UNLIMITED = Long.MAX_VALUE;

    private final TreeMap<String, Totals> accounts = new TreeMap<>();
    private final Totals cluster = new Totals();

    /**
     * The part of one stream in the totals.
     *
     * @param reservedBytes its {@code max_bytes}; 0 without that limit
     * @param idBytes the size of its message IDs
     */
    record Share(Storage storage, long bytes, long reservedBytes, long idBytes) {}

    /**
     * What the limits of the account and of the cluster leave for a stream.
     *
     * @param bytes the size that the stream may reach
     * @param idBytes what it may add in message IDs, which may take as much space again as the messages
     * @param error of the limit that is nearest
     */
    record Room(long bytes, long idBytes, ApiError error) {
        static final Room ANY = new Room(UNLIMITED, UNLIMITED, ApiError.getDefaultInstance());

        Room plus(long moreBytes) {
            return new Room(Math.min(bytes, UNLIMITED - moreBytes) + moreBytes, idBytes, error);
        }
    }

    private static final class Totals {
        private final Sums memory = new Sums();
        private final Sums file = new Sums();
        private int streams;

        private Sums of(Storage storage) {
            return storage == Storage.MEMORY ? memory : file;
        }

        private void add(Share share, int sign) {
            Sums sums = of(share.storage);
            sums.bytes += sign * share.bytes;
            sums.reserved = sums.reserved.add(BigInteger.valueOf(sign * share.reservedBytes));
            sums.idBytes += sign * share.idBytes;
            streams += sign;
        }
    }

    private static final class Sums {
        private long bytes;
        private long idBytes;

        /** Without a limit, each stream may reserve the largest number. */
        private BigInteger reserved = BigInteger.ZERO;

        private long reservedBytes() {
            return reserved.bitLength() < Long.SIZE ? reserved.longValue() : UNLIMITED;
        }

        private boolean mayReserve(long moreBytes, long max) {
            return max == UNLIMITED || moreBytes <= max - reservedBytes();
        }
    }

    /** @param former null for a new stream; {@code present} is null for a deleted one */
    void replace(String account, @Nullable Share former, @Nullable Share present) {
        Totals totals = accounts.computeIfAbsent(account, name -> new Totals());
        if (former != null) {
            totals.add(former, -1);
            cluster.add(former, -1);
        }
        if (present != null) {
            totals.add(present, 1);
            cluster.add(present, 1);
        }
        if (totals.streams == 0) {
            accounts.remove(account);
        }
    }

    private Totals totalsOf(String account) {
        Totals totals = accounts.get(account);
        return totals == null ? new Totals() : totals;
    }

    AccountUsage.Builder usage(String account) {
        Totals totals = totalsOf(account);
        return AccountUsage.newBuilder()
                .setMemory(totals.memory.bytes)
                .setStorage(totals.file.bytes)
                .setReservedMemory(totals.memory.reservedBytes())
                .setReservedStorage(totals.file.reservedBytes())
                .setStreams(totals.streams);
    }

    /**
     * Returns why the limits do not allow a configuration, or null if they do. A limit that was lowered does not prevent other updates.
     *
     * @param present null for a new stream
     */
    @Nullable
    ApiError check(String account, @Nullable StreamConfig present, StreamConfig wanted, JetStreamLimits limits) {
        JetStreamAccountLimits own = limits.of(account);
        Totals totals = totalsOf(account);
        Storage storage = wanted.getStorage();
        long streamMax = storage == Storage.MEMORY ? own.getMemoryMaxStreamBytes() : own.getStorageMaxStreamBytes();
        if (present == null && own.getMaxStreams() >= 0 && totals.streams >= own.getMaxStreams()) {
            return JetStreamError.TOO_MANY_STREAMS.toProto();
        } else if (own.getMaxBytesRequired() && wanted.getMaxBytes() <= 0) {
            return JetStreamError.MAX_BYTES_REQUIRED.toProto();
        }
        long moreBytes = present == null
                ? Math.max(1, wanted.getMaxBytes())
                : Math.max(0, wanted.getMaxBytes()) - Math.max(0, present.getMaxBytes());
        if (moreBytes <= 0) {
            return null;
        } else if (streamMax >= 0 && wanted.getMaxBytes() > streamMax) {
            return JetStreamError.MAX_STREAM_BYTES_EXCEEDED.toProto();
        }
        boolean fits = totals.of(storage).mayReserve(moreBytes, accountMax(own, storage))
                && cluster.of(storage).mayReserve(moreBytes, clusterMax(limits, storage));
        JetStreamError error =
                storage == Storage.MEMORY ? JetStreamError.INSUFFICIENT_MEMORY : JetStreamError.INSUFFICIENT_STORAGE;
        return fits ? null : error.toProto();
    }

    /**
     * As in nats-server, the limits apply to the stored bytes of all streams together, so a reservation is no guarantee. If all of
     * {@code max_bytes} fits, only that limit applies: the full stream can still replace its oldest messages.
     *
     * @param share what the totals contain for the stream
     */
    Room room(String account, Share share, JetStreamLimits limits) {
        Storage storage = share.storage;
        Sums ofAccount = totalsOf(account).of(storage);
        Sums ofCluster = cluster.of(storage);
        long accountMax = accountMax(limits.of(account), storage);
        long clusterMax = clusterMax(limits, storage);
        long inAccount = accountMax - ofAccount.bytes;
        long inCluster = clusterMax - ofCluster.bytes;
        long bytes = share.bytes + Math.min(inAccount, inCluster);
        return new Room(
                share.reservedBytes > 0 && share.reservedBytes <= bytes ? UNLIMITED : bytes,
                Math.min(accountMax - ofAccount.idBytes, clusterMax - ofCluster.idBytes),
                (inAccount <= inCluster
                                ? JetStreamError.ACCOUNT_RESOURCES_EXCEEDED
                                : JetStreamError.INSUFFICIENT_RESOURCES)
                        .toProto());
    }

    private static long accountMax(JetStreamAccountLimits own, Storage storage) {
        long max = storage == Storage.MEMORY ? own.getMaxMemory() : own.getMaxStorage();
        return max < 0 ? UNLIMITED : max;
    }

    private static long clusterMax(JetStreamLimits limits, Storage storage) {
        JetStreamSettings settings = limits.settings();
        long max = storage == Storage.MEMORY ? settings.getMaxMemoryBytes() : settings.getMaxStorageBytes();
        return max <= 0 ? UNLIMITED : max;
    }
}
