package io.stanchion.node.cli.importer;

import io.stanchion.node.oldstore.StoredDurable;
import io.stanchion.node.oldstore.UnacknowledgedMessages;
import io.stanchion.proto.filestore.ChannelSnapshot;
import io.stanchion.proto.filestore.SentAndAcknowledged;
import io.stanchion.proto.filestore.SubState;
import io.stanchion.proto.filestore.SubscriptionSnapshot;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.proto.stan.SubscriptionRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * One channel in the Raft log of an old cluster: which messages it has, and its durables, which are stored nowhere else. A queue group
 * becomes one durable, because its clients subscribe again.
 */
final class OldLogChannel {
    /** Greater for a later channel of the same name; 0 if the old server did not record it. */
    private final long id;

    private final Map<Name, Durable> durables = new TreeMap<>();

    /** By ack inbox: which durable a subscriber belongs to. */
    private final Map<String, Member> members = new HashMap<>();

    private final NavigableMap<Long, Long> publishes = new TreeMap<>();
    private long first = 1;
    private long last;
    private boolean isIncomplete;

    private record Name(String clientId, String durableName, String queueGroup) implements Comparable<Name> {
        private static final Comparator<Name> ORDER = Comparator.comparing(Name::clientId)
                .thenComparing(Name::durableName)
                .thenComparing(Name::queueGroup);

        @Override
        public int compareTo(Name other) {
            return ORDER.compare(this, other);
        }
    }

    private record Member(String clientId, Name name) {}

    private static final class Durable {
        final UnacknowledgedMessages pending = new UnacknowledgedMessages();

        /** Has no members if this is a plain durable. */
        final OldLogQueueGroup group = new OldLogQueueGroup();

        long lastSent;
        int maxInFlight;
        int ackWaitSecs;
        boolean isFromSnapshot;
    }

    OldLogChannel(long id) {
        this.id = id;
    }

    /** @param queue {@code durable:group} for a durable queue group */
    private static Name name(String clientId, String durableName, String queue) {
        int colon = queue.indexOf(':');
        return queue.isEmpty()
                ? new Name(clientId, durableName, "")
                : new Name("", queue.substring(0, Math.max(0, colon)), queue.substring(colon + 1));
    }

    void missEntries() {
        isIncomplete = true;
        durables.values().forEach(durable -> durable.pending.addAllAfter(durable.lastSent));
    }

    /** The leader has stopped, and what it had not logged yet is lost. */
    void endTerm() {
        durables.values().forEach(durable -> durable.pending.addAll(durable.group.unconfirmed()));
    }

    void restore(ChannelSnapshot snapshot) {
        first = Math.max(1, snapshot.getFirst());
        last = snapshot.getLast();
        for (SubscriptionSnapshot subscription : snapshot.getSubscriptionsList()) {
            SubState state = subscription.getState();
            if (StoredDurable.isDurable(state)) {
                Name name = name(state.getClientId(), state.getDurableName(), state.getQueueGroup());
                Durable durable = durables.computeIfAbsent(name, unknown -> new Durable());
                durable.isFromSnapshot = true;
                durable.lastSent = Math.max(durable.lastSent, state.getLastSent());
                durable.maxInFlight = state.getMaxInFlight();
                durable.ackWaitSecs = state.getAckWaitSecs();
                subscription.getPendingList().forEach(durable.pending::add);
                if (!state.getIsClosed() && !state.getClientId().isEmpty()) {
                    members.put(state.getAckInbox(), new Member(state.getClientId(), name));
                }
            }
        }
        for (SubscriptionSnapshot subscription : snapshot.getSubscriptionsList()) {
            Member member = members.get(subscription.getState().getAckInbox());
            Durable durable = member == null ? null : durables.get(member.name);
            if (durable != null && !subscription.getState().getQueueGroup().isEmpty()) {
                durable.group.restore(subscription, durable.lastSent);
            }
        }
    }

    /** @param index of the entry that holds these messages */
    void publish(List<MsgProto> messages, long index) {
        long sequence = messages.get(0).getSequence();
        if (sequence <= last) {
            // The snapshot is newer than this entry, so durables that the replay has created start too late.
            durables.values().stream()
                    .filter(durable -> !durable.isFromSnapshot)
                    .forEach(durable -> durable.lastSent = Math.min(durable.lastSent, sequence - 1));
        }
        publishes.putIfAbsent(sequence, index);
        last = Math.max(last, messages.get(messages.size() - 1).getSequence());
    }

    void subscribe(SubscriptionRequest request, String ackInbox) {
        if (request.getDurableName().isEmpty()) {
            return;
        }
        Name name = request.getQGroup().isEmpty()
                ? new Name(request.getClientId(), request.getDurableName(), "")
                : new Name("", request.getDurableName(), request.getQGroup());
        boolean isNew = !durables.containsKey(name);
        Durable durable = durables.computeIfAbsent(name, unknown -> new Durable());
        durable.maxInFlight = request.getMaxInFlight();
        durable.ackWaitSecs = request.getAckWaitInSecs();
        if (isNew && isIncomplete) {
            durable.pending.addAllAfter(0); // it may be an old one that comes back
        } else if (isNew) {
            durable.lastSent = behindStart(request);
        }
        members.put(ackInbox, new Member(request.getClientId(), name));
        if (!name.queueGroup.isEmpty()) {
            durable.group.join(ackInbox, durable.lastSent);
        }
    }

    /**
     * The sequence before the first message that a new durable wants. If it wants messages from a certain time on, it gets all of them: the
     * times are not known here, and no message may be left out.
     */
    private long behindStart(SubscriptionRequest request) {
        return switch (request.getStartPosition()) {
            case NewOnly -> last;
            case LastReceived -> Math.max(0, last - 1);
            case SequenceStart -> Math.max(0, Math.min(last, request.getStartSequence() - 1));
            default -> 0;
        };
    }

    void update(SentAndAcknowledged update) {
        Member member = members.get(update.getAckInbox());
        Durable durable = member == null ? null : durables.get(member.name);
        if (durable != null) {
            for (long sent : update.getSentList()) {
                if (isIncomplete && sent <= durable.lastSent && !durable.pending.contains(sent)) {
                    durable.pending.addAllAfter(0); // it has ended, and another one has its name
                }
                durable.pending.add(sent);
                durable.lastSent = Math.max(durable.lastSent, sent);
            }
            durable.group.update(update, durable.lastSent);
            update.getAcknowledgedList().stream()
                    .filter(sequence -> !durable.group.isPending(sequence))
                    .forEach(durable.pending::remove);
        }
    }

    void close(String ackInbox) {
        Member member = members.remove(ackInbox);
        Durable durable = member == null ? null : durables.get(member.name);
        if (durable != null) {
            durable.group.leave(ackInbox);
        }
    }

    void disconnect(String clientId) {
        members.entrySet().stream()
                .filter(member -> member.getValue().clientId.equals(clientId))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::close);
    }

    /** A queue group ends with its last member. The log can have several subscribers of a plain durable, but the server has refused the others. */
    void unsubscribe(String ackInbox) {
        Member member = members.get(ackInbox);
        if (member == null) {
            return;
        }
        close(ackInbox);
        if (member.name.queueGroup.isEmpty()) {
            members.values().removeIf(member::equals);
        }
        if (members.values().stream().noneMatch(other -> other.name.equals(member.name))) {
            durables.remove(member.name);
        }
    }

    // Answers

    /** Whether this channel was created after the channel of the same name that has this ID. */
    boolean isNewerThan(long otherId) {
        return otherId != 0 && id > otherId;
    }

    boolean isOlderThan(long otherId) {
        return id != 0 && id < otherId;
    }

    /** Limits had deleted all earlier messages at the time of the snapshot. */
    long first() {
        return first;
    }

    long last() {
        return last;
    }

    /** The index of each entry that holds messages, by the sequence of its first message. */
    NavigableMap<Long, Long> publishes() {
        return publishes;
    }

    List<StoredDurable> durables() {
        List<StoredDurable> found = new ArrayList<>();
        durables.forEach((name, state) -> found.add(new StoredDurable(
                name.clientId,
                name.durableName,
                name.queueGroup,
                state.lastSent,
                state.pending.upTo(state.lastSent),
                state.maxInFlight,
                state.ackWaitSecs)));
        return found;
    }
}
