package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.proto.SubjectFilter;
import io.stanchion.raftsm.delivery.PullMember;
import io.stanchion.raftsm.delivery.state.MessageSet;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.StreamChange;
import java.util.ArrayList;
import java.util.List;

/** Drops the pending and exhausted messages of a JetStream member when the stream deletes them. Owned by the leader's thread. */
record DeletedMessageHandler(
        PullMember member,
        PendingMessages exhausted,
        FirstDeliverySequences firstDeliveries,
        ConsumerAdvisories advisories) {

    void onStreamChanged(StreamChange change) {
        if (!member.pending().isEmpty()) {
            change.removed().forEach(removed -> drop(removed, change.cause()));
        }
        dropBelow(change.first());
        if (!exhausted.isEmpty()) {
            change.removed().forEach(this::dropExhausted);
        }
    }

    private void dropExhausted(MessageSet removed) {
        if (exhausted.hasAny(removed.first(), removed.last())) {
            SequenceRanges deleted = removed.ranges(SubjectFilter.ALL, removed.first(), removed.last());
            exhausted.removeAll(deleted, () -> exhausted.rangeCount() < Redeliveries.EXHAUSTED_RANGES_MAX);
            member.markChanged();
        }
    }

    private void drop(MessageSet removed, StreamChange.Cause cause) {
        if (!member.pending().hasAny(removed.first(), removed.last())) {
            return;
        }
        SequenceRanges deleted =
                member.letters().excludeFrom(removed.ranges(SubjectFilter.ALL, removed.first(), removed.last()));
        if (cause == StreamChange.Cause.LIMITS || cause == StreamChange.Cause.DELETE) {
            List<Range> pending = new ArrayList<>();
            for (int i = 0; i < deleted.ranges(); i++) {
                pending.addAll(member.pending().within(deleted.first(i), deleted.last(i)));
            }
            pending.removeIf(KeyOrder::isWaiting);
            advisories.onDeleted(pending, firstDeliveries);
        }
        drop(deleted);
    }

    /** Without memory for the gaps, a deleted message stays pending until it is due. */
    void drop(SequenceRanges deleted) {
        if (member.pending().settle(member.letters().excludeFrom(deleted), member.rangeLimits()::maySplit) > 0) {
            member.markChanged();
        }
    }

    void dropBelow(long firstStored) {
        if (member.letters().dropBelow(member.pending(), firstStored)) {
            member.markChanged();
        }
        exhausted.dropBelow(firstStored);
    }
}
