package io.stanchion.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Allocates loopback ports that stay free while a node restarts. They are below the ephemeral range, and each process leases a block by
 * listening on its first port, so concurrent builds do not collide. Within the block, ports are allocated round-robin. Thread-safe.
 */
public final class LoopbackPorts {
    private static final int LOWEST = 10_000;
    private static final int HIGHEST = 32_000;
    private static final int BLOCK = 1_000;
    private static final int IN_A_ROW_MAX = 10;
    private static final int ATTEMPTS = 500;
    private static final AtomicInteger DRAWN = new AtomicInteger();

    private LoopbackPorts() {}

    /** The first of {@code count} neighbouring free ports, 10 at most. */
    public static int free(int count) {
        int held = Block.HELD.getLocalPort();
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            int first = held + 1 + DRAWN.getAndAdd(count) % (BLOCK - IN_A_ROW_MAX);
            if (areFree(first, count)) {
                return first;
            }
        }
        throw new IllegalStateException("found no free port on 127.0.0.1 between " + held + " and " + (held + BLOCK));
    }

    /** Holds the first port of the block that belongs to this process until it ends. */
    private static final class Block {
        static final ServerSocket HELD = claim();

        private Block() {}
    }

    private static ServerSocket claim() {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            int first = LOWEST + BLOCK * ThreadLocalRandom.current().nextInt((HIGHEST - LOWEST) / BLOCK);
            try {
                return new ServerSocket(first, 1, InetAddress.getLoopbackAddress());
            } catch (IOException e) {
                // another process holds it
            }
        }
        throw new IllegalStateException(
                "found no free block of ports on 127.0.0.1 between " + LOWEST + " and " + HIGHEST);
    }

    /** Whether a server could listen there now. */
    public static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            // A listener of a moment ago may leave connections in TIME_WAIT; a server may listen nevertheless.
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean areFree(int first, int count) {
        for (int port = first; port < first + count; port++) {
            if (!isFree(port)) {
                return false;
            }
        }
        return true;
    }
}
