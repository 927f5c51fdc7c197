package io.stanchion.node.config.security;

import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.FeaturePredicate;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import io.stanchion.proto.AccountLimits;
import io.stanchion.proto.command.JetStreamAccountLimits;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The key {@code jetstream} of an account: a word for on or off, or a block of limits. */
final class JetStreamLimitsReader {
    private static final ValueType<Long> SIZE = ValueTypes.size(AccountLimits.NO_LIMIT, Long.MAX_VALUE);

    private JetStreamLimitsReader() {}

    /** Returns null if the account has no JetStream. */
    static @Nullable JetStreamAccountLimits read(String account, @Nullable ConfigValue value, List<Fault> faults) {
        if (value == null || value instanceof ConfigValue.Unreadable) {
            return null;
        } else if (value instanceof ConfigValue.Block) {
            return readLimits(account, new BlockReader(value, faults));
        } else if (FeaturePredicate.isOn(value)) {
            return AccountLimits.UNLIMITED.toBuilder().setAccount(account).build();
        } else if (!FeaturePredicate.isOff(value)) {
            faults.add(new Fault(value.location(), "jetstream: must be enabled, disabled, or a block of limits"));
        }
        return null;
    }

    private static JetStreamAccountLimits readLimits(String account, BlockReader block) {
        block.ignore("cluster_traffic", "replication uses no account");
        JetStreamAccountLimits limits = JetStreamAccountLimits.newBuilder()
                .setAccount(account)
                .setMaxMemory(size(block, "max_memory max_mem mem memory"))
                .setMaxStorage(size(block, "max_file max_store max_disk store disk"))
                .setMaxStreams(bound(block, "max_streams streams"))
                .setMaxConsumers(bound(block, "max_consumers consumers"))
                .setMaxAckPending(bound(block, "max_ack_pending"))
                .setMemoryMaxStreamBytes(bound(block, "memory_max_stream_bytes mem_max_stream_bytes"))
                .setStorageMaxStreamBytes(bound(block, "disk_max_stream_bytes store_max_stream_bytes"))
                .setMaxBytesRequired(block.takeFlag("max_bytes_required max_stream_bytes max_bytes"))
                .build();
        block.finish();
        return limits;
    }

    private static long size(BlockReader block, String names) {
        return Objects.requireNonNullElse(block.take(names, SIZE), AccountLimits.NO_LIMIT);
    }

    private static long bound(BlockReader block, String names) {
        return AccountLimits.positiveOrNone(size(block, names));
    }

    /** In configuration syntax. */
    static String show(JetStreamAccountLimits limits) {
        Stream<String> numbers = Stream.of(
                        Map.entry("max_memory", limits.getMaxMemory()),
                        Map.entry("max_file", limits.getMaxStorage()),
                        Map.entry("max_streams", limits.getMaxStreams()),
                        Map.entry("max_consumers", limits.getMaxConsumers()),
                        Map.entry("max_ack_pending", limits.getMaxAckPending()),
                        Map.entry("memory_max_stream_bytes", limits.getMemoryMaxStreamBytes()),
                        Map.entry("disk_max_stream_bytes", limits.getStorageMaxStreamBytes()))
                .filter(limit -> limit.getValue() != AccountLimits.NO_LIMIT)
                .map(limit -> limit.getKey() + ": " + limit.getValue());
        Stream<String> required = limits.getMaxBytesRequired() ? Stream.of("max_bytes_required: true") : Stream.empty();
        String shown = Stream.concat(numbers, required).collect(Collectors.joining(", "));
        return shown.isEmpty() ? "enabled" : "{ " + shown + " }";
    }
}
