package io.stanchion.raftsm.delivery;

import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.util.TreeMap;

/** The messages of one channel that can be delivered, and the consumers of that channel. */
final class ChannelRange {
    final long id;
    final String name;

    /** The channel that has the messages. For a view it is that of a stream, whose other messages are skipped when they are read. */
    final long sourceId;

    /** By ID: the oldest consumer is served first. */
    final TreeMap<Long, Dispatcher> consumers = new TreeMap<>();

    long first = 1;
    long last;

    /** Single messages that are not stored any more. */
    SequenceRanges deleted;

    ChannelRange(ConsumerState state, SequenceRanges deleted) {
        id = state.channelId();
        name = state.channel();
        sourceId = state.sourceId();
        this.deleted = deleted;
    }

    boolean isView() {
        return sourceId != id;
    }

    /** The first sequence after this one that is stored, or will be. */
    long nextStored(long sequence) {
        return deleted.nextAbsent(Math.max(sequence + 1, first));
    }

    /** The last stored message before the first gap from this sequence on. */
    long lastOfRun(long sequence) {
        return Math.min(last, deleted.nextPresent(sequence) - 1);
    }

    /** Removes the messages that are not stored any more. Returns whether there were any. */
    boolean dropDeleted(PendingMessages pending) {
        boolean isAnyTrimmed = pending.dropBelow(first);
        return (deleted.ranges() > 0 && pending.removeAll(deleted, () -> true) > 0) || isAnyTrimmed;
    }

    /** Neither bound ever decreases. */
    void advance(long firstStored, long lastStored) {
        first = Math.max(first, firstStored);
        last = Math.max(last, lastStored);
    }
}
