package io.stanchion.node.server;

import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.memory.LargeMessageMemory;
import io.stanchion.gateway.jetstream.JetStreamResources;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.StreamingConfig;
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

    /** Open requests of JetStream clients, and those that wait for the leader. */
    private static final double JETSTREAM_PART = 1.0 / JetStreamResources.HEAP_PART + 1.0 / JetStreamNode.CALLS_PART;

    /** The rest is for the program and the garbage collector. */
    private static final double USABLE_PART = 0.9;

    private static final long STEP_BYTES = 64 * MIB;
    private static final long OPTION_BYTES_MAX = 1L << 40;

    private HeapRequirement() {}

    /** Returns a warning with the size that is needed; empty if a heap of {@code heapBytes}, as the JVM reports it, holds all limits at once. */
    public static Optional<String> warning(NodeConfig config, long heapBytes) {
        if (isEnough(config, heapBytes, 0)) {
            return Optional.empty();
        }
        return Optional.of(
                "the heap of " + heapBytes / MIB + " MB is too small for clients that reach all memory limits at once;"
                        + remedy(bytes -> isEnough(config, bytes, 0)));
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
        LongPredicate isEnough = bytes ->
                payloadBytes <= bytes / LargeMessageMemory.HEAP_PART && isEnough(config, bytes, LARGE_MESSAGES_PART);
        if (payloadBytes > ChunkedBuffer.SMALL_BYTES_MAX && !isEnough.test(heapBytes)) {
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

    /** @param otherPart of the heap that is taken besides the limits that every node has */
    private static boolean isEnough(NodeConfig config, long heapBytes, double otherPart) {
        StreamingConfig streaming = config.streaming();
        double linksPart = config.links().isOn() ? LINK_LOGINS_PART : 0;
        double jetStreamPart = config.jetStream().isOn() ? JETSTREAM_PART : 0;
        double limitBytes = (PROPORTIONAL_PART + linksPart + jetStreamPart + otherPart) * heapBytes
                + HeapCheck.budgetBytes(streaming.memoryBytesMax(), heapBytes)
                + streaming.log().parkedBytesMax()
                + FIXED_BYTES;
        return limitBytes <= USABLE_PART * heapBytes;
    }
}
