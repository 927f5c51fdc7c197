package io.stanchion.gateway.connection;

import io.stanchion.gateway.core.InboxPrefix;
import io.stanchion.gateway.core.Subject;
import java.util.List;
import java.util.stream.Stream;

/**
 * The {@link InboxPrefix prefixes} of the inboxes that one connection has named in streaming requests. They protect its inboxes until the
 * replica of this node has its session. Written by the connection's event loop, and read by any thread.
 */
final class StreamingInboxPrefixes {
    /** A session has two at most: that of its NATS library, and that of its streaming library. */
    private static final int SIZE_MAX = 4;

    /** The newest first. */
    private volatile List<String> prefixes = List.of();

    void add(Subject inbox) {
        String prefix = InboxPrefix.of(inbox);
        List<String> known = prefixes;
        if (prefix != null && !known.contains(prefix)) {
            prefixes = Stream.concat(Stream.of(prefix), known.stream())
                    .limit(SIZE_MAX)
                    .toList();
        }
    }

    /** Every streaming client has inboxes with the default prefix. */
    boolean contains(String prefix) {
        List<String> known = prefixes;
        return prefix.equals(InboxPrefix.DEFAULT) ? !known.isEmpty() : known.contains(prefix);
    }
}
