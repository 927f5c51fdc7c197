package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * The connection IDs of the sessions that ended last. A partition needs them to tell a session that it has closed from one that it has missed.
 * Apply never reads them, so they are not stored, and may differ between replicas. Written by the apply thread.
 */
final class EndedSessions {
    private static final int BYTES_MAX = 1 << 20;

    /** The heap that an ID takes besides its bytes. */
    private static final int ENTRY_BYTES = 96;

    private final Set<ByteString> connIds = new ConcurrentSkipListSet<>(ByteString.unsignedLexicographicalComparator());
    private final Queue<ByteString> oldestFirst = new ArrayDeque<>();
    private int bytes;

    /** Ignores the empty ID of clients that have none. */
    void add(ByteString connId) {
        if (connId.isEmpty() || !connIds.add(connId)) {
            return;
        }
        oldestFirst.add(connId);
        bytes += connId.size() + ENTRY_BYTES;
        while (bytes > BYTES_MAX) {
            ByteString oldest = oldestFirst.remove();
            connIds.remove(oldest);
            bytes -= oldest.size() + ENTRY_BYTES;
        }
    }

    /** May be called from any thread. */
    boolean contains(ByteString connId) {
        return connIds.contains(connId);
    }
}
