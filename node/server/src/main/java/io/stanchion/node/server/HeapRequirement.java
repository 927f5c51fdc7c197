package io.stanchion.node.server;

import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.memory.LargeMessageMemory;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.server.jetstream.JetStreamNode;
import io.stanchion.raftsm.store.HeapCheck;
import java.io.IOException;
import java.util.Optional;
import java.util.function.LongPredicate;

/** Compares the heap with the sum of the limits on what clients can make a node keep. {@code deploy/docs/reference/memory.md} lists them. */
public final class HeapRequirement {
    private static final long MIB = 1 << 20;

    /** The limits that do not depend on the heap, without {@code parked_bytes}. */
    private static final long FIXED_BYTES = 144 * MIB;

    /** The limits that are parts of the heap, without {@code max_memory}. */
    private static final double PROPORTIONAL_PART = 23.0 / 64;

    /** Large messages from clients, from the disk, and from other nodes. */
    private static final double LARGE_MESSAGES_PART = 3.0 / LargeMessageMemory.HEAP_PART;

    /** Links to other servers before their login. Afterwards their memory comes out of that for subscriptions. */
    private static final double LINK_LOGINS_PART = 1.0 / LinkContext.LOGIN_PART;

    /** The rest is for the program and the garbage collector. */
    private static final double USABLE_PART = 0.9;

    private static final long STEP_BYTES = 64 * MIB;
    private static final long OPTION_BYTES_MAX = 1L << 40;

    private HeapRequirement() {}

    /** Returns a warning with the size that is needed; empty if a heap of {@code heapBytes}, as the JVM reports it, holds all limits at once. */
    public static Optional<String> warning(NodeConfig config, long heapBytes) {
        if (isEnough(config, heapBytes)) {
            return Optional.empty();
        }
        return Optional.of(
                "the heap of " + heapBytes / MIB + " MB is too small for clients that reach all memory limits at once;"
                        + remedy(bytes -> isEnough(config, bytes)));
    }

    /** Checks {@code max_payload} against the heap of this JVM, see {@link #check(NodeConfig, long)}. */
    public static void check(NodeConfig config) throws IOException {
        check(config, HeapCheck.HEAP_BYTES);
    }

    /**
     * Checks that the heap holds large messages beside all other limits, if {@code max_payload} allows them.
     *
     * @throws IOException with the size that is needed
     */
    static void check(NodeConfig config, long heapBytes) throws IOException {
        int payloadBytes = config.gateway().limits().payloadMaxBytes();
        LongPredicate isEnough =
                bytes -> payloadBytes <= bytes / LargeMessageMemory.HEAP_PART && isEnough(config, bytes);
        if (hasLargeMessages(config) && !isEnough.test(heapBytes)) {
            throw new IOException("the heap of " + heapBytes / MIB + " MB is too small for a max_payload of "
                    + payloadBytes + " bytes; lower max_payload, or" + remedy(isEnough));
        }
    }

    private static String remedy(LongPredicate isEnough) {
        long optionBytes = STEP_BYTES;
        while (optionBytes < OPTION_BYTES_MAX && !isEnough.test((long) (optionBytes / HeapCheck.XMX_FACTOR))) {
            optionBytes += STEP_BYTES;
        }
        return " set STANCHION_HEAP to at least " + optionBytes / MIB
                + "m, and give the node 1 GB of memory beyond that";
    }

    /**
     * The value of {@code max_memory} that this node sets when it leads. If the limits do not fit otherwise, those of JetStream come out of the
     * default. So turning JetStream on needs no larger heap.
     */
    static long budgetBytes(NodeConfig config, long heapBytes) {
        long configured = config.streaming().memoryBytesMax();
        long usual = HeapCheck.budgetBytes(configured, heapBytes);
        long least = configured == 0 ? usual - jetStreamBytes(config, heapBytes) : usual;
        return Math.max(least, Math.min(usual, bytesLeftForBudget(config, heapBytes)));
    }

    private static boolean isEnough(NodeConfig config, long heapBytes) {
        return budgetBytes(config, heapBytes) <= bytesLeftForBudget(config, heapBytes);
    }

    /** The usable heap, less all limits but {@code max_memory}. May be negative. */
    private static long bytesLeftForBudget(NodeConfig config, long heapBytes) {
        double linksPart = config.links().isOn() ? LINK_LOGINS_PART : 0;
        double largePart = hasLargeMessages(config) ? LARGE_MESSAGES_PART : 0;
        return (long) ((USABLE_PART - PROPORTIONAL_PART - linksPart - largePart) * heapBytes)
                - jetStreamBytes(config, heapBytes)
                - config.streaming().log().parkedBytesMax()
                - FIXED_BYTES;
    }

    private static long jetStreamBytes(NodeConfig config, long heapBytes) {
        return config.jetStream().isOn() ? (long) (JetStreamNode.HEAP_FRACTION * heapBytes) : 0;
    }

    private static boolean hasLargeMessages(NodeConfig config) {
        return config.gateway().limits().payloadMaxBytes() > ChunkedBuffer.SMALL_BYTES_MAX;
    }
}
