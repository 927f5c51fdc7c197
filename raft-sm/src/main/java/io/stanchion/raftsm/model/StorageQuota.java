package io.stanchion.raftsm.model;

import io.stanchion.proto.AccountLimits;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.command.JetStreamAccountLimits;
import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.jetstream.AccountUsage;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamConfig.Storage;
import io.stanchion.raftsm.model.limits.JetStreamLimits;
import java.math.BigInteger;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Counts what the streams of each account store and reserve, and checks it against the replicated limits. Owned by the apply thread. */
final class StorageQuota {
    private static final long UNLIMITED = Long.MAX_VALUE;

    private final TreeMap<String, AccountTotals> accounts = new TreeMap<>();
    private final Totals cluster = new Totals();

    /**
     * The part of one stream in the totals.
     *
     * @param replicas its {@code num_replicas}, which selects the tier
     * @param reservedBytes its {@code max_bytes}; 0 without that limit
     * @param idBytes the size of its message IDs
     */
    record Share(Storage storage, int replicas, long bytes, long reservedBytes, long idBytes) {}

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

        private AccountUsage.Builder usage() {
            return AccountUsage.newBuilder()
                    .setMemory(memory.bytes)
                    .setStorage(file.bytes)
                    .setReservedMemory(memory.reservedBytes())
                    .setReservedStorage(file.reservedBytes())
                    .setStreams(streams);
        }
    }

    /** Tiers are counted for all accounts, because a new JWT can introduce them at any time. */
    private static final class AccountTotals {
        private final Totals all = new Totals();
        private final TreeMap<Integer, Totals> tiers = new TreeMap<>();

        private void add(Share share, int sign) {
            all.add(share, sign);
            tiers.computeIfAbsent(share.replicas, replicas -> new Totals()).add(share, sign);
        }

        /** The totals that the limits for such a stream apply to. */
        private Totals limitedBy(JetStreamAccountLimits ofAccount, int replicas) {
            Totals totals = ofAccount.getTiersCount() == 0 ? all : tiers.get(replicas);
            return totals == null ? new Totals() : totals;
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
        AccountTotals totals = accounts.computeIfAbsent(account, name -> new AccountTotals());
        if (former != null) {
            totals.add(former, -1);
            cluster.add(former, -1);
        }
        if (present != null) {
            totals.add(present, 1);
            cluster.add(present, 1);
        }
        if (totals.all.streams == 0) {
            accounts.remove(account);
        }
    }

    private AccountTotals totalsOf(String account) {
        AccountTotals totals = accounts.get(account);
        return totals == null ? new AccountTotals() : totals;
    }

    /** @param consumers their number by the {@code num_replicas} of their streams */
    AccountUsage usage(String account, Map<Integer, Integer> consumers) {
        AccountTotals totals = totalsOf(account);
        AccountUsage.Builder usage = totals.all.usage();
        totals.tiers.forEach((replicas, tier) -> {
            if (tier.streams > 0) {
                usage.addTiers(tier.usage().setReplicas(replicas).setConsumers(consumers.getOrDefault(replicas, 0)));
            }
        });
        return usage.setConsumers(
                        consumers.values().stream().mapToInt(Integer::intValue).sum())
                .build();
    }

    /**
     * Returns why the limits do not allow a configuration, or null if they do. A limit that was lowered does not prevent other updates. A stream
     * that moves to another tier is new there, and its messages must fit: otherwise an account could fill one tier again and again.
     *
     * @param present null for a new stream
     */
    @Nullable
    ApiError check(
            String account,
            @Nullable StreamConfig present,
            long storedBytes,
            StreamConfig wanted,
            JetStreamLimits limits) {
        JetStreamAccountLimits ofAccount = limits.of(account);
        JetStreamAccountLimits own = AccountLimits.forReplicas(ofAccount, wanted.getNumReplicas());
        Totals totals = totalsOf(account).limitedBy(ofAccount, wanted.getNumReplicas());
        boolean isNew = present == null
                || (ofAccount.getTiersCount() > 0 && present.getNumReplicas() != wanted.getNumReplicas());
        Storage storage = wanted.getStorage();
        long streamMax = storage == Storage.MEMORY ? own.getMemoryMaxStreamBytes() : own.getStorageMaxStreamBytes();
        if (own.equals(AccountLimits.NO_TIER)) {
            return JetStreamError.NO_TIER.toProto();
        } else if (isNew && own.getMaxStreams() >= 0 && totals.streams >= own.getMaxStreams()) {
            return JetStreamError.TOO_MANY_STREAMS.toProto();
        } else if (own.getMaxBytesRequired() && wanted.getMaxBytes() <= 0) {
            return JetStreamError.MAX_BYTES_REQUIRED.toProto();
        }
        long moreInCluster = present == null
                ? Math.max(1, wanted.getMaxBytes())
                : Math.max(0, wanted.getMaxBytes()) - Math.max(0, present.getMaxBytes());
        long moreBytes = isNew ? Math.max(1, wanted.getMaxBytes()) : moreInCluster;
        if (moreBytes <= 0) {
            return null;
        } else if (streamMax >= 0 && wanted.getMaxBytes() > streamMax) {
            return JetStreamError.MAX_STREAM_BYTES_EXCEEDED.toProto();
        }
        long max = accountMax(own, storage);
        boolean fits = totals.of(storage).mayReserve(moreBytes, max)
                && (present == null || !isNew || storedBytes <= max - totals.of(storage).bytes)
                && (moreInCluster <= 0 || cluster.of(storage).mayReserve(moreInCluster, clusterMax(limits, storage)));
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
        JetStreamAccountLimits own = limits.of(account);
        Sums ofAccount = totalsOf(account).limitedBy(own, share.replicas).of(storage);
        Sums ofCluster = cluster.of(storage);
        long accountMax = accountMax(AccountLimits.forReplicas(own, share.replicas), storage);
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
