package io.stanchion.gateway.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.stanchion.proto.command.JetStreamAccountLimits;
import io.stanchion.proto.jetstream.AccountUsage;

/** The usage and the limits of an account. */
record AccountInfoJson(
        @JsonInclude long memory,
        @JsonInclude long storage,
        @JsonInclude long reservedMemory,
        @JsonInclude long reservedStorage,
        @JsonInclude int streams,
        @JsonInclude int consumers,
        Limits limits,
        String domain,
        Api api) {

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

    static AccountInfoJson of(AccountUsage usage, JetStreamAccountLimits limits, String domain, Api api) {
        return new AccountInfoJson(
                usage.getMemory(),
                usage.getStorage(),
                usage.getReservedMemory(),
                usage.getReservedStorage(),
                usage.getStreams(),
                usage.getConsumers(),
                Limits.of(limits),
                domain,
                api);
    }
}
