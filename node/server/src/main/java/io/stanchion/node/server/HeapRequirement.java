package io.stanchion.node.server;

import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ResolverConfig;
import io.stanchion.node.config.syntax.Sizes;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/** Adds up the {@linkplain MemoryPool pools} of a configuration, and compares the sum with the node's memory. */
public final class HeapRequirement {
    private static final long MIB = 1 << 20;

    /** The rest is for the program and the garbage collector. */
    private static final double USABLE_PART = 0.9;

    private static final long STEP_BYTES = 64 * MIB;
    private static final long OPTION_BYTES_MAX = 1L << 40;

    /** Outside the heap, a node needs about as much memory as inside, within these bounds. */
    private static final long OUTSIDE_BYTES_MIN = 320 * MIB;

    private static final long OUTSIDE_BYTES_MAX = 1024 * MIB;

    private HeapRequirement() {}

    /** Returns a warning with the size that is needed; empty if a heap of {@code heapBytes}, as the JVM reports it, holds all pools at once. */
    public static Optional<String> warning(NodeConfig config, long heapBytes) {
        LongPredicate holdsAll = bytes -> sum(config, new MemoryPlan(bytes), pool -> true) <= USABLE_PART * bytes;
        if (holdsAll.test(heapBytes)) {
            return Optional.empty();
        }
        return Optional.of(
                "the heap of " + heapBytes / MIB + " MB is too small for clients that reach all memory limits at once;"
                        + remedy(config, heapBytes, holdsAll));
    }

    /**
     * Lowers {@code max_payload} to the size that the memory of the node holds beside all other limits. Clients learn that size from INFO.
     *
     * @param warnings is told the new size, and the heap that the configured size needs
     */
    public static NodeConfig fitPayload(NodeConfig config, Consumer<String> warnings) {
        long heapBytes = config.memory().totalBytes();
        int wanted = config.gateway().limits().payloadMaxBytes();
        long possible = payloadBytesMax(config, heapBytes);
        if (wanted <= possible) {
            return config;
        }
        warnings.accept("max_payload: lowered from " + Sizes.print(wanted) + " to " + Sizes.print(possible)
                + ", because the heap of " + heapBytes / MIB + " MB holds no larger messages;"
                + remedy(config, heapBytes, bytes -> wanted <= payloadBytesMax(config, bytes)));
        return config.withPayloadMaxBytes((int) possible);
    }

    private static long payloadBytesMax(NodeConfig config, long heapBytes) {
        long large = isEnough(config, heapBytes) ? new MemoryPlan(heapBytes).bytes(MemoryPool.LARGE_FROM_CLIENTS) : 0;
        return Math.max(ChunkedBuffer.SMALL_BYTES_MAX, large);
    }

    private static String remedy(NodeConfig config, long heapBytes, LongPredicate isEnough) {
        long optionBytes = (heapBytes / STEP_BYTES + 1) * STEP_BYTES;
        while (optionBytes < OPTION_BYTES_MAX
                && !(isEnough.test(optionBytes) && isEnough.test((long) (optionBytes / MemoryPlan.XMX_FACTOR)))) {
            optionBytes += STEP_BYTES;
        }
        if (optionBytes == OPTION_BYTES_MAX) {
            return " set a lower max_memory, and raise STANCHION_HEAP";
        }
        if (config.memory().totalBytes() < MemoryPlan.ofWholeHeap().totalBytes()) {
            return " give the embedded node at least " + optionBytes / MIB
                    + " MB with StanchionBuilder.memory, within the -Xmx of its JVM";
        }
        long outsideBytes = Math.max(OUTSIDE_BYTES_MIN, Math.min(optionBytes, OUTSIDE_BYTES_MAX));
        return " set STANCHION_HEAP to at least " + optionBytes / MIB + "m, and give the node " + outsideBytes / MIB
                + " MB of memory beyond that";
    }

    /**
     * The value of {@code max_memory} that this node sets when it leads. In a large heap, the default also takes the room that all other pools
     * leave. A small heap keeps that room for the garbage collector.
     */
    static long budgetBytes(NodeConfig config, long heapBytes) {
        long configured = config.streaming().memoryBytesMax();
        MemoryPlan plan = new MemoryPlan(heapBytes);
        if (configured != 0) {
            return Math.min(configured, plan.budgetBytesMax());
        }
        long usual = plan.bytes(MemoryPool.REPLICATED_STATE);
        long spare = (long) (USABLE_PART * heapBytes) - sum(config, plan, pool -> pool != MemoryPool.REPLICATED_STATE);
        if (heapBytes > MemoryPlan.FULL_SIZE_BYTES && spare > usual && !mayGainAccounts(config)) {
            return Math.min(spare, plan.budgetBytesMax());
        }
        return usual;
    }

    /** The pools of accounts from a resolver are in no sum, so they need the spare room. */
    private static boolean mayGainAccounts(NodeConfig config) {
        ResolverConfig resolver = config.accounts().resolver();
        return resolver.hasDirectory() || resolver.server() != null;
    }

    /** A member with a smaller heap than this node limits {@code max_memory} to the value that it would set as the leader. */
    static long budgetCapBytes(NodeConfig config, long memberHeapBytes) {
        return memberHeapBytes < config.memory().totalBytes() ? budgetBytes(config, memberHeapBytes) : Long.MAX_VALUE;
    }

    private static boolean isEnough(NodeConfig config, long heapBytes) {
        return sum(config, new MemoryPlan(heapBytes), MemoryPool::isBase) <= USABLE_PART * heapBytes;
    }

    static long sum(NodeConfig config, MemoryPlan plan, Predicate<MemoryPool> isIncluded) {
        long sum = 0;
        for (MemoryPool pool : MemoryPool.values()) {
            if (isIncluded.test(pool)) {
                sum += count(config, pool.scope()) * bytes(config, plan, pool);
            }
        }
        return sum;
    }

    static long bytes(NodeConfig config, MemoryPlan plan, MemoryPool pool) {
        long parkedBytes = config.streaming().log().parkedBytesMax();
        return switch (pool) {
            case REPLICATED_STATE -> budgetBytes(config, plan.totalBytes());
            case PARKED_REQUESTS -> parkedBytes == 0 ? plan.bytes(pool) : parkedBytes;
            default -> plan.bytes(pool);
        };
    }

    /** How many times a node has each pool of this scope. Only the accounts and peers in the configuration are known at the start. */
    private static int count(NodeConfig config, MemoryPool.Scope scope) {
        int jetStream = oneIf(config.jetStream().isOn());
        int peers = Math.max(0, config.cluster().members().size() - 1);
        int accounts = Math.max(1, config.accounts().rules().size());
        int services = 1 + config.accounts().moreStreaming().size() + jetStream * accounts;
        return switch (scope) {
            case NODE -> 1;
            case CLUSTER_OR_JETSTREAM ->
                Math.max(jetStream, oneIf(!config.cluster().isStandalone()));
            case LINKS -> oneIf(config.links().isOn());
            case JETSTREAM -> jetStream;
            case LARGE_MESSAGES -> oneIf(hasLargeMessages(config));
            case JETSTREAM_WITH_LARGE_MESSAGES -> jetStream * oneIf(hasLargeMessages(config));
            case MONITORING -> oneIf(config.monitor().isOn());
            case TIERED_STORAGE -> oneIf(config.tieredStorage().isOn());
            case PARTITIONING -> oneIf(config.streaming().partitioning());
            case EXTERNAL_NATS -> oneIf(config.streaming().external().isOn());
            case ACCOUNT_SERVER -> oneIf(config.accounts().resolver().server() != null);
            case EACH_NODE -> peers + 1;
            case EACH_ACCOUNT -> accounts;
            case EACH_FURTHER_SERVICE -> services - 1;
            case EACH_SERVICE_WITH_LINKS -> services * oneIf(config.links().isOn());
            case EACH_PEER -> peers;
            case EACH_PEER_WITH_JETSTREAM -> peers * jetStream;
        };
    }

    private static int oneIf(boolean condition) {
        return condition ? 1 : 0;
    }

    private static boolean hasLargeMessages(NodeConfig config) {
        return config.gateway().limits().payloadMaxBytes() > ChunkedBuffer.SMALL_BYTES_MAX;
    }
}
