package io.stanchion.gateway.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.stanchion.proto.AccountLimits;
import io.stanchion.proto.command.JetStreamAccountLimits;
import io.stanchion.proto.jetstream.AccountUsage;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The usage and the limits of an account, or of one of its tiers. */
record AccountInfoJson(
        @JsonInclude long memory,
        @JsonInclude long storage,
        @JsonInclude long reservedMemory,
        @JsonInclude long reservedStorage,
        @JsonInclude int streams,
        @JsonInclude int consumers,
        Limits limits,
        String domain,
        @Nullable Api api,
        Map<String, AccountInfoJson> tiers) {

    /** The requests that this node has answered for the account. */
    record Api(
            @JsonInclude int level,
            @JsonInclude long total,
            @JsonInclude long errors) {}

    /** -1 is unlimited. */
    @JsonInclude
    record Limits(
            long maxMemory,
            long maxStorage,
            long maxStreams,
            long maxConsumers,
            long maxAckPending,
            long memoryMaxStreamBytes,
            long storageMaxStreamBytes,
            boolean maxBytesRequired) {
        static Limits of(JetStreamAccountLimits limits) {
            return new Limits(
                    limits.getMaxMemory(),
                    limits.getMaxStorage(),
                    limits.getMaxStreams(),
                    limits.getMaxConsumers(),
                    limits.getMaxAckPending(),
                    limits.getMemoryMaxStreamBytes(),
                    limits.getStorageMaxStreamBytes(),
                    limits.getMaxBytesRequired());
        }
    }

    static AccountInfoJson of(AccountUsage usage, JetStreamAccountLimits limits, String domain, @Nullable Api api) {
        return new AccountInfoJson(
                usage.getMemory(),
                usage.getStorage(),
                usage.getReservedMemory(),
                usage.getReservedStorage(),
                usage.getStreams(),
                usage.getConsumers(),
                Limits.of(limits),
                domain,
                api,
                limits.getTiersCount() == 0 ? Map.of() : tiersOf(usage, limits));
    }

    /** Includes a tier that the account has lost, while it has streams. */
    private static Map<String, AccountInfoJson> tiersOf(AccountUsage usage, JetStreamAccountLimits limits) {
        Map<Integer, AccountUsage> used = new TreeMap<>();
        limits.getTiersList().forEach(tier -> used.put(tier.getReplicas(), AccountUsage.getDefaultInstance()));
        usage.getTiersList().forEach(tier -> used.put(tier.getReplicas(), tier));
        Map<String, AccountInfoJson> tiers = new TreeMap<>();
        used.forEach((replicas, tier) -> tiers.put(
                AccountLimits.tierName(replicas), of(tier, AccountLimits.forReplicas(limits, replicas), "", null)));
        return tiers;
    }
}
