package io.stanchion.node.cli.importer;

import io.stanchion.node.oldstore.UnacknowledgedMessages;
import io.stanchion.proto.filestore.SentAndAcknowledged;
import io.stanchion.proto.filestore.SubscriptionSnapshot;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The connected members of a durable queue group in the Raft log of an old cluster. The old leader logs an update for each member about once a
 * second. It omits messages that were sent and acknowledged in between, and it logs an ack for a message that it moves to another member. So
 * an update shows that a message is done only when all other members have had an update since.
 */
final class OldLogQueueGroup {
    /** By ack inbox. */
    private final Map<String, Member> members = new HashMap<>();

    private static final class Member {
        final Set<Long> pending = new HashSet<>();

        /** Messages that seem to be done, but may have been sent to this member since its last update. */
        UnacknowledgedMessages unconfirmed = new UnacknowledgedMessages();

        /** The position of the group at that update. */
        long position;

        Member(long position) {
            this.position = position;
        }
    }

    /** @param position the last message that the group was sent */
    void join(String ackInbox, long position) {
        members.putIfAbsent(ackInbox, new Member(position));
    }

    /** A member without a position of its own has had no update yet, and the snapshot does not say when it joined. */
    void restore(SubscriptionSnapshot snapshot, long position) {
        long own = snapshot.getState().getLastSent();
        Member member = new Member(own == 0 ? position : own);
        member.pending.addAll(snapshot.getPendingList());
        member.unconfirmed.addBetween(member.position, position);
        members.put(snapshot.getState().getAckInbox(), member);
    }

    /** The old server moves the messages of a member that leaves to the other members. */
    void leave(String ackInbox) {
        Member left = members.remove(ackInbox);
        if (left != null) {
            members.values().forEach(other -> other.unconfirmed.addAll(left.unconfirmed));
        }
    }

    /** @param position the last message that the group was sent, including this update */
    void update(SentAndAcknowledged update, long position) {
        Member member = members.get(update.getAckInbox());
        if (member == null) {
            return;
        }
        member.pending.addAll(update.getSentList());
        update.getAcknowledgedList().forEach(member.pending::remove);
        for (Member other : members.values()) {
            other.unconfirmed.addBetween(member.position, position);
            update.getAcknowledgedList().forEach(other.unconfirmed::add);
        }
        member.unconfirmed = new UnacknowledgedMessages();
        member.position = position;
    }

    boolean isPending(long sequence) {
        return members.values().stream().anyMatch(member -> member.pending.contains(sequence));
    }

    /** The messages that may be unacknowledged if the leader has stopped at this point. */
    UnacknowledgedMessages unconfirmed() {
        UnacknowledgedMessages all = new UnacknowledgedMessages();
        members.values().forEach(member -> all.addAll(member.unconfirmed));
        return all;
    }
}
