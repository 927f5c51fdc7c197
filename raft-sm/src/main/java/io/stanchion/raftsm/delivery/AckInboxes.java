package io.stanchion.raftsm.delivery;

import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.delivery.state.FormerInbox;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Maps ack inboxes to members, including former members: an ack may arrive after its subscription was closed, because
 * acks and close requests take different paths.
 *
 * <p>When there are too many former members, the oldest is forgotten. A user with more than an equal share loses its own
 * oldest, so that it cannot displace those of other users.
 */
final class AckInboxes {
    /** A client ID has at most 256 characters, so these entries take at most 6 MB. */
    private static final int FORMER_MAX = 10_000;

    private final Map<String, PushMember> members = new HashMap<>();
    private final Map<String, FormerEntry> formerMembers = new LinkedHashMap<>();

    /** The keys of {@link #formerMembers}, oldest first. No set is empty. */
    private final Map<BudgetOwner, Set<String>> formerByOwner = new HashMap<>();

    /**
     * @param consumer its ID, so that a consumer that is gone does not stay in memory
     * @param last later messages were never delivered to that member
     */
    record FormerEntry(long consumer, long last, BudgetOwner owner) {}

    void add(PushMember member) {
        if (member.state.isOnline()) {
            members.put(member.state.ackInbox(), member);
        } else {
            members.putIfAbsent(member.state.ackInbox(), member); // for acks that arrive after the close
        }
    }

    void add(Dispatcher consumer, FormerInbox inbox) {
        remember(inbox.ackInbox(), consumer, inbox.last());
    }

    /** The member has left, or will use another inbox. */
    void onMemberLeft(PushMember member) {
        if (members.remove(member.state.ackInbox(), member)) {
            long last = Math.max(member.consumer.lastSent(), member.consumer.lastPossiblyDelivered());
            Set<String> ofOwner = remember(member.state.ackInbox(), member.consumer, last);
            if (formerMembers.size() > FORMER_MAX) {
                boolean isAboveShare = ofOwner.size() > Math.max(1, FORMER_MAX / formerByOwner.size());
                forget((isAboveShare ? ofOwner : formerMembers.keySet())
                        .iterator()
                        .next());
            }
        }
    }

    /** Returns the former inboxes of the consumer's owner. */
    private Set<String> remember(String ackInbox, Dispatcher consumer, long last) {
        forget(ackInbox);
        BudgetOwner owner = consumer.rangeLimits.charge.owner();
        formerMembers.put(ackInbox, new FormerEntry(consumer.id(), last, owner));
        Set<String> ofOwner = formerByOwner.computeIfAbsent(owner, first -> new LinkedHashSet<>());
        ofOwner.add(ackInbox);
        return ofOwner;
    }

    private void forget(String ackInbox) {
        FormerEntry forgotten = formerMembers.remove(ackInbox);
        if (forgotten != null) {
            Set<String> ofOwner = Objects.requireNonNull(formerByOwner.get(forgotten.owner));
            ofOwner.remove(ackInbox);
            if (ofOwner.isEmpty()) {
                formerByOwner.remove(forgotten.owner);
            }
        }
    }

    /** Returns null if no current member uses this inbox. */
    @Nullable
    PushMember member(String ackInbox) {
        return members.get(ackInbox);
    }

    /** Returns null if no recent member has used this inbox. */
    @Nullable
    FormerEntry formerMember(String ackInbox) {
        return formerMembers.get(ackInbox);
    }
}
