package io.stanchion.raftsm.delivery.state;

import io.stanchion.raftsm.budget.BudgetOwner;

/**
 * The replicated state of a consumer, without its members.
 *
 * @param firstStored first message of the channel; greater than {@code lastStored} if there is none
 * @param lastStored last message of the channel
 * @param durableName empty if its position is forgotten when the last client leaves
 * @param queueGroup which any number of clients may join; empty for a plain subscription
 * @param lastSent every message up to this sequence was delivered, prefetched for a queue group, or trimmed
 * @param reservedSequence no later message was ever delivered
 * @param owner who is charged for its pending messages
 * @param sourceId the channel that has the messages; another one than {@code channelId} for a view
 * @param deleted single messages that are not stored any more
 * @param isPaused its subscribers get nothing
 * @param letters the pending messages that are read from their dead letters
 */
public record ConsumerState(
        long id,
        long channelId,
        String channel,
        long firstStored,
        long lastStored,
        String durableName,
        String queueGroup,
        long lastSent,
        long reservedSequence,
        BudgetOwner owner,
        long sourceId,
        SequenceRanges deleted,
        boolean isPaused,
        LetterReferences letters) {
    /** A consumer that no client owns, of a channel that has all its messages itself. */
    public ConsumerState(
            long id,
            long channelId,
            String channel,
            long firstStored,
            long lastStored,
            String durableName,
            String queueGroup,
            long lastSent,
            long reservedSequence) {
        this(
                id,
                channelId,
                channel,
                firstStored,
                lastStored,
                durableName,
                queueGroup,
                lastSent,
                reservedSequence,
                BudgetOwner.adminOf(channel),
                channelId,
                SequenceRanges.EMPTY,
                false,
                LetterReferences.NONE);
    }

    /**
     * A durable belongs to the user who has had it last. Queue groups are shared among users.
     *
     * @param restrictedUser empty if the user may use all durables
     */
    public boolean mayBeUsedBy(String restrictedUser) {
        return restrictedUser.isEmpty()
                || isQueueGroup()
                || owner.user().isEmpty()
                || owner.user().equals(restrictedUser);
    }

    public boolean isQueueGroup() {
        return !queueGroup.isEmpty();
    }
}
