package io.stanchion.node.oldstore;

import io.stanchion.proto.filestore.SubState;
import io.stanchion.raftsm.model.ConsumerName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions of an old store that share a position.
 *
 * @param members all members of a queue group; a plain subscription has exactly one
 */
public record StoredConsumer(List<Member> members) {
    /** @param pending sent and not acknowledged */
    public record Member(SubState state, UnacknowledgedMessages pending) {}

    /**
     * Groups the subscriptions of one channel: the plain ones first, then the queue groups by name.
     *
     * @param clients those that were connected when the old server stopped; null if that is not known. A member of a queue group that belongs
     *     to no client was left behind by a fault of old versions; its group does not need it
     */
    public static List<StoredConsumer> of(Collection<Member> subscriptions, @Nullable Set<String> clients) {
        List<StoredConsumer> consumers = new ArrayList<>();
        Map<String, List<Member>> groups = new TreeMap<>();
        for (Member member : subscriptions) {
            SubState state = member.state;
            if (state.getQueueGroup().isEmpty()) {
                consumers.add(new StoredConsumer(List.of(member)));
            } else if (state.getClientId().isEmpty() || clients == null || clients.contains(state.getClientId())) {
                groups.computeIfAbsent(state.getIsDurable() + " " + state.getQueueGroup(), name -> new ArrayList<>())
                        .add(member);
            }
        }
        groups.values().forEach(members -> consumers.add(new StoredConsumer(members)));
        return consumers;
    }

    /** The first member, which has the names and options of the consumer. */
    public SubState first() {
        return members.get(0).state;
    }

    public boolean isDurable() {
        return StoredDurable.isDurable(first());
    }

    public ConsumerName name() {
        String queue = first().getQueueGroup();
        int colon = isDurable() ? queue.indexOf(':') : -1; // a durable's name has none
        return queue.isEmpty()
                ? ConsumerName.of(first().getClientId(), first().getDurableName(), "")
                : ConsumerName.of("", queue.substring(0, Math.max(0, colon)), queue.substring(colon + 1));
    }

    public long lastSent() {
        return members.stream()
                .mapToLong(member -> member.state.getLastSent())
                .max()
                .orElse(0);
    }

    /** @param morePending what may be pending besides the messages of the members */
    public StoredDurable toDurable(UnacknowledgedMessages morePending) {
        UnacknowledgedMessages pending = new UnacknowledgedMessages();
        members.forEach(member -> pending.addAll(member.pending));
        pending.addAll(morePending);
        ConsumerName name = name();
        return new StoredDurable(
                name.clientId(),
                name.durableName(),
                name.queueGroup(),
                lastSent(),
                pending.upTo(lastSent()),
                first().getMaxInFlight(),
                first().getAckWaitSecs());
    }

    public StoredDurable toDurable() {
        return toDurable(new UnacknowledgedMessages());
    }
}
