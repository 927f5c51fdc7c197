package io.stanchion.raftsm.delivery;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The members of a consumer that can receive a message, found in one pass over all members. */
final class EligibleMembers {
    int started;
    int membersWithCredit;
    /** Of all members together. */
    long totalCredit;

    @Nullable
    Member first;

    @Nullable
    Member best;

    @Nullable
    Member bestOfFailed;

    private EligibleMembers() {}

    /**
     * The best member has credit and the fewest pending messages. Members that miss heartbeats are the second choice.
     */
    static EligibleMembers among(List<Member> members) {
        EligibleMembers selection = new EligibleMembers();
        for (Member member : members) {
            if (!member.isStarted() || !member.isCandidate()) {
                continue;
            }
            selection.started++;
            selection.first = selection.first == null ? member : selection.first;
            if (member.credit() <= 0) {
                continue;
            }
            selection.membersWithCredit++;
            selection.totalCredit += member.credit();
            if (member.hasFailedHeartbeat()) {
                selection.bestOfFailed = Member.lessLoaded(selection.bestOfFailed, member);
            } else {
                selection.best = Member.lessLoaded(selection.best, member);
            }
        }
        return selection;
    }
}
