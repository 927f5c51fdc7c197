package io.stanchion.node.delivery;

import io.stanchion.memory.MemoryPool;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Limits the acks beyond {@link UncommittedAcks#KEPT_BYTES_MAX}, and those that are not in a frame yet. Once half of a limit is used, users are
 * counted too, and each may add another quarter. So one user cannot displace the acks of the others. Not thread-safe.
 */
final class AckOverflowQuota {
    /** This many acks fit into a frame in the worst case. */
    static final int ACKS_MAX = 200_000;

    /** Clients choose the names of the inboxes, so these are limited in bytes. */
    static final int INBOX_BYTES_MAX = MemoryPool.UNCOMMITTED_ACKS.fixedBytes() / 2;

    /** The heap that an inbox takes besides its name. */
    private static final int INBOX_BYTES = 160;

    private static final int SHARED_PART = 2;
    private static final int USER_PART = 4;

    private final Map<String, Usage> byUser = new HashMap<>();
    private final Usage total = new Usage();

    private static final class Usage {
        int acks;
        int inboxBytes;

        /** @param part divides the limits */
        boolean hasRoom(int addedInboxBytes, int part) {
            return acks < ACKS_MAX / part
                    && (addedInboxBytes == 0 || inboxBytes + addedInboxBytes <= INBOX_BYTES_MAX / part);
        }

        void add(int addedInboxBytes) {
            acks++;
            inboxBytes += addedInboxBytes;
        }
    }

    /**
     * Counts one ack. Returns false if it exceeds a limit.
     *
     * @param user empty for the clients without a user name, to which only the total applies
     * @param newInbox the ack inbox, if this is its first ack
     */
    boolean tryAdd(String user, @Nullable String newInbox) {
        int inboxBytes = newInbox == null ? 0 : bytesOfInbox(newInbox);
        if (!total.hasRoom(inboxBytes, 1)) {
            return false;
        }
        if (!total.hasRoom(inboxBytes, SHARED_PART) && !user.isEmpty()) {
            Usage own = byUser.computeIfAbsent(user, first -> new Usage());
            if (!own.hasRoom(inboxBytes, USER_PART)) {
                return false;
            }
            own.add(inboxBytes);
        }
        total.add(inboxBytes);
        return true;
    }

    static int bytesOfInbox(String inbox) {
        return INBOX_BYTES + 2 * inbox.length();
    }

    void reset() {
        total.acks = 0;
        total.inboxBytes = 0;
        byUser.clear();
    }
}
