package io.stanchion.raftsm.delivery;

import io.stanchion.raftsm.delivery.state.ExhaustedMessage;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.RangePage.Kind;
import java.util.List;

/**
 * Messages of one consumer that have reached the delivery limit. They stay pending at their members, without a
 * deadline, until the log has them as dead letters.
 */
final class ExhaustedMessages implements DeadLetterSource {
    private final Dispatcher consumer;
    private final String durableName;
    private final String queueGroup;
    private boolean hasAny;

    ExhaustedMessages(Dispatcher consumer, String durableName, String queueGroup) {
        this.consumer = consumer;
        this.durableName = durableName;
        this.queueGroup = queueGroup;
    }

    /** @param range not pending at the member at this moment */
    void add(Member member, PendingMessages.Range range) {
        member.pending.add(range.exhausted());
        hasAny = true;
    }

    @Override
    public boolean hasAny() {
        return hasAny;
    }

    /**
     * Adds the exhausted messages to the list, up to a size of {@code max}. Redelivers those that a raised limit allows
     * again.
     *
     * @return whether there is a change to report
     */
    @Override
    public boolean list(List<ExhaustedMessage> listed, int max) {
        boolean hasChanged = consumer.dropTrimmed();
        hasAny = false;
        for (Member member : consumer.members()) {
            PendingMessages.Range range = member.pending.next(Kind.EXHAUSTED, 0);
            while (range != null && !(hasAny && listed.size() >= max)) {
                if (consumer.attempts.areExhausted(range)) {
                    hasAny = true;
                    list(member, range, listed, max);
                } else {
                    redeliver(member, range);
                    hasChanged = true;
                }
                range = member.pending.next(Kind.EXHAUSTED, range.last());
            }
        }
        return hasChanged;
    }

    private void list(Member member, PendingMessages.Range range, List<ExhaustedMessage> listed, int max) {
        ChannelRange channel = consumer.channel();
        for (long i = range.first(); i <= range.last() && listed.size() < max; i = range.after(i)) {
            listed.add(new ExhaustedMessage(
                    consumer.id(),
                    durableName,
                    queueGroup,
                    member.id(),
                    channel.sourceId,
                    channel.name,
                    i,
                    range.failures(),
                    null));
        }
    }

    @Override
    public void onSettled(long sequence) {
        consumer.members().forEach(member -> member.settleDeadLetter(sequence));
    }

    /** Redelivers a message that cannot be stored as a dead letter, regardless of the limit. */
    @Override
    public void onRefused(long sequence, String problem) {
        for (Member member : consumer.members()) {
            PendingMessages.Range held = member.pending.rangeContaining(sequence);
            if (held != null && held.isExhausted()) {
                redeliver(member, held.part(sequence, sequence));
            }
        }
    }

    private void redeliver(Member member, PendingMessages.Range range) {
        member.pending.remove(range.first(), range.last());
        if (member.isStarted()) {
            consumer.redeliverIgnoringLimit(member, range);
        } else {
            consumer.addReassigned(member, range);
        }
    }
}
