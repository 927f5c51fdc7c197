package io.stanchion.node.peer;

import io.stanchion.proto.peer.RoutedMessage;
import java.util.concurrent.atomic.LongAdder;

/** Counts messages that go from node to node. Thread-safe. */
final class MeshTrafficCounter {
    private final LongAdder messages = new LongAdder();
    private final LongAdder bytes = new LongAdder();

    void add(RoutedMessage message) {
        messages.add(Math.max(1, message.getLengthsCount()));
        bytes.add(message.getContent().size());
    }

    void addLarge(int contentBytes) {
        messages.increment();
        bytes.add(contentBytes);
    }

    PeerStatus.Count get() {
        return new PeerStatus.Count(messages.sum(), bytes.sum());
    }
}
