package io.stanchion.raftsm.delivery;

import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The leader's view of a consumer at one moment, for monitoring.
 *
 * @param lastSent every message up to this sequence was delivered, prefetched for a queue group, or trimmed
 * @param oldestUnsettled the first message that this consumer has not acknowledged; greater than {@code lastStored} if
 *     there is none
 * @param unsettled how many stored messages it has not acknowledged
 */
public record ConsumerStatus(
        long id,
        long channelId,
        long lastSent,
        long lastStored,
        long oldestUnsettled,
        long unsettled,
        boolean isPaused,
        boolean isPendingMemoryFull,
        List<MemberStatus> members) {
    /** The number of members that one step reads. Takes well below a millisecond. */
    private static final int MEMBERS_PER_STEP = 500;

    /** Reads as many consumers as fit into one step: at least one, unless there are none. */
    static List<ConsumerStatus> firstOf(Collection<Dispatcher> consumers) {
        List<ConsumerStatus> found = new ArrayList<>();
        int members = 0;
        for (Dispatcher consumer : consumers) {
            if (members >= MEMBERS_PER_STEP) {
                break;
            }
            if (consumer.members().size() > 1 || consumer.members().get(0) instanceof PushMember) {
                found.add(of(consumer));
                members += consumer.members().size();
            }
        }
        return found;
    }

    private static ConsumerStatus of(Dispatcher consumer) {
        ChannelRange channel = consumer.channel();
        long next = consumer.nextNew();
        long pending = 0;
        long oldest = next;
        for (Member member : consumer.members()) {
            pending += member.pending.sizeFrom(channel.first);
            oldest = Math.min(oldest, member.pending.first());
        }
        if (consumer.group != null) {
            SequenceRanges undelivered = consumer.group.undelivered();
            pending += undelivered.size() - undelivered.upTo(channel.first - 1).size();
            oldest = undelivered.ranges() == 0 ? oldest : Math.min(oldest, undelivered.first(0));
        }
        return new ConsumerStatus(
                consumer.id(),
                channel.id,
                consumer.lastSent(),
                channel.last,
                Math.max(oldest, channel.first),
                channel.last + 1 - next - channel.deleted.from(next).size() + pending,
                consumer.isPaused(),
                consumer.rangeLimits.available() <= 0 && consumer.hasUndelivered(),
                PushMember.allOf(consumer).stream().map(MemberStatus::of).toList());
    }

    /**
     * Returns this status adjusted to the channel's current messages. The leader is not notified of new messages while
     * no client subscribes to the channel.
     */
    public ConsumerStatus ofStored(long first, long last) {
        long unheard = Math.max(0, last - Math.max(lastStored, first - 1));
        return new ConsumerStatus(
                id,
                channelId,
                lastSent,
                Math.max(lastStored, last),
                Math.max(oldestUnsettled, first),
                Math.min(unsettled + unheard, last - first + 1),
                isPaused,
                isPendingMemoryFull,
                members);
    }
}
