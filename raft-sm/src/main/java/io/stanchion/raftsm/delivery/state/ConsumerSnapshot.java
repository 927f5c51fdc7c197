package io.stanchion.raftsm.delivery.state;

import java.util.List;

/**
 * The replicated state of a consumer when a leader takes over.
 *
 * @param maybeDeliveredUntil the last sequence that an earlier leader may have delivered after its last report
 * @param formerInboxes of members that have left, or were resumed under other inboxes
 * @param undelivered messages of a queue group up to its position that are neither acknowledged nor pending
 * @param members in the order in which they get the next message
 */
public record ConsumerSnapshot(
        ConsumerState consumer,
        long maybeDeliveredUntil,
        List<FormerInbox> formerInboxes,
        SequenceRanges undelivered,
        List<MemberSnapshot> members) {
    /** @param pending the unacknowledged messages of this member, according to the log */
    public record MemberSnapshot(MemberState member, List<PendingMessages.Range> pending) {}
}
