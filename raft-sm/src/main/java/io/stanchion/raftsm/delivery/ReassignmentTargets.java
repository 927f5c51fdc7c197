package io.stanchion.raftsm.delivery;

import io.stanchion.raftsm.delivery.state.PendingMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/** The members of a queue group that take over the pending messages of another member. */
final class ReassignmentTargets {
    private final List<Member> members;

    /**
     * Members that miss heartbeats are targets only if there are no others.
     *
     * @param endingSession a session whose members are excluded; 0 for none
     */
    ReassignmentTargets(List<Member> all, long endingSession) {
        members = new ArrayList<>(all);
        members.removeIf(member -> !member.isCandidate());
        if (endingSession != 0) {
            members.removeIf(member -> member.session() == endingSession);
        }
        if (members.stream().anyMatch(member -> !member.hasFailedHeartbeat())) {
            members.removeIf(Member::hasFailedHeartbeat);
        }
    }

    boolean isEmpty() {
        return members.isEmpty();
    }

    /** Assigns up to {@code run} messages to each target, round robin. A single target gets whole ranges. */
    void reassign(List<PendingMessages.Range> ranges, long run, BiConsumer<Member, PendingMessages.Range> assign) {
        int next = 0;
        for (PendingMessages.Range range : ranges) {
            long step = members.size() == 1 ? range.size() : run;
            for (long first = range.first(); first <= range.last(); ) {
                PendingMessages.Range part = range.take(first, step);
                assign.accept(members.get(next), part);
                first = range.after(part.last());
                next = (next + 1) % members.size();
            }
        }
    }
}
