package io.stanchion.node.migration;

import io.stanchion.proto.filestore.ChannelSnapshot;
import io.stanchion.proto.filestore.RaftOperation;
import io.stanchion.proto.filestore.RaftSnapshot;
import io.stanchion.proto.filestore.SentAndAcknowledged;
import io.stanchion.proto.filestore.SubState;
import io.stanchion.proto.filestore.SubscriptionSnapshot;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.proto.stan.SubscriptionRequest;
import io.stanchion.proto.stan.UnsubscribeRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The durables of a node of a cluster. They are nowhere but in its {@link RaftLog}: the last snapshot, and the entries behind it, which are
 * replayed here. The members of a queue group are not told apart, because their clients come anew.
 */
final class RaftState {
    private final Map<String, Map<Name, Durable>> channels = new TreeMap<>();
    private final Map<String, Long> lastPublished = new HashMap<>();

    /** By ack inbox: which durable a subscriber belongs to. */
    private final Map<String, Member> members = new HashMap<>();

    private boolean isIncomplete;

    /** Nothing was replayed since entries were missing. */
    private boolean isDoubted;

    private record Name(String clientId, String durableName, String queueGroup) implements Comparable<Name> {
        private static final Comparator<Name> ORDER = Comparator.comparing(Name::clientId)
                .thenComparing(Name::durableName)
                .thenComparing(Name::queueGroup);

        @Override
        public int compareTo(Name other) {
            return ORDER.compare(this, other);
        }
    }

    private record Member(String clientId, String channel, Name name) {}

    private static final class Durable {
        final Unacknowledged pending = new Unacknowledged();
        long lastSent;
        int maxInFlight;
        int ackWaitSecs;
    }

    /** @param queue {@code durable:group} for a durable queue group */
    private static Name name(String clientId, String durableName, String queue) {
        int colon = queue.indexOf(':');
        return queue.isEmpty()
                ? new Name(clientId, durableName, "")
                : new Name("", queue.substring(0, Math.max(0, colon)), queue.substring(colon + 1));
    }

    private Durable durable(String channel, Name name) {
        return channels.computeIfAbsent(channel, unknown -> new TreeMap<>())
                .computeIfAbsent(name, unknown -> new Durable());
    }

    /** Entries are missing here. They may have said that a message was sent, so only an ack behind them shows that a durable has it. */
    void missEntries() {
        isIncomplete = true;
        if (isDoubted) {
            return;
        }
        isDoubted = true;
        for (Map<Name, Durable> durables : channels.values()) {
            durables.values().forEach(durable -> durable.pending.addAllAfter(durable.lastSent));
        }
    }

    void restore(RaftSnapshot snapshot) {
        snapshot.getChannelsList().forEach(this::restore);
    }

    private void restore(ChannelSnapshot snapshot) {
        lastPublished.put(snapshot.getChannel(), snapshot.getLast());
        for (SubscriptionSnapshot subscription : snapshot.getSubscriptionsList()) {
            SubState state = subscription.getState();
            if (StoredDurable.isDurable(state)) {
                Name name = name(state.getClientId(), state.getDurableName(), state.getQueueGroup());
                Durable durable = durable(snapshot.getChannel(), name);
                durable.lastSent = Math.max(durable.lastSent, state.getLastSent());
                durable.maxInFlight = state.getMaxInFlight();
                durable.ackWaitSecs = state.getAckWaitSecs();
                subscription.getPendingList().forEach(durable.pending::add);
                members.put(state.getAckInbox(), new Member(state.getClientId(), snapshot.getChannel(), name));
            }
        }
    }

    void replay(RaftOperation operation) {
        isDoubted = false;
        switch (operation.getType()) {
            case PUBLISH -> {
                for (MsgProto message : operation.getPublish().getMessagesList()) {
                    lastPublished.merge(message.getSubject(), message.getSequence(), Math::max);
                }
            }
            case SUBSCRIBE ->
                subscribe(
                        operation.getSubscribe().getRequest(),
                        operation.getSubscribe().getAckInbox());
            case REMOVE_SUBSCRIPTION -> end(operation.getUnsubscribe(), true);
            case CLOSE_SUBSCRIPTION -> end(operation.getUnsubscribe(), false);
            case SEND_AND_ACK -> update(operation.getSentAndAcknowledged());
            case DISCONNECT -> {
                String client = operation.getDisconnect().getClientId();
                members.values().removeIf(member -> member.clientId.equals(client));
            }
            case DELETE_CHANNEL -> {
                channels.remove(operation.getChannel());
                lastPublished.remove(operation.getChannel());
            }
            default -> {} // clients that connect
        }
    }

    private void subscribe(SubscriptionRequest request, String ackInbox) {
        if (request.getDurableName().isEmpty()) {
            return;
        }
        Name name = request.getQGroup().isEmpty()
                ? new Name(request.getClientId(), request.getDurableName(), "")
                : new Name("", request.getDurableName(), request.getQGroup());
        Map<Name, Durable> known = channels.getOrDefault(request.getSubject(), Map.of());
        boolean isNew = !known.containsKey(name);
        Durable durable = durable(request.getSubject(), name);
        durable.maxInFlight = request.getMaxInFlight();
        durable.ackWaitSecs = request.getAckWaitInSecs();
        if (isNew && isIncomplete) {
            durable.pending.addAllAfter(0); // it may be an old one that comes back
        } else if (isNew) {
            durable.lastSent = behindStart(request);
        }
        members.put(ackInbox, new Member(request.getClientId(), request.getSubject(), name));
    }

    /**
     * The sequence before the first message that a new durable wants. If it wants messages from a certain time on, it gets all of them: the
     * times are not known here, and no message may be left out.
     */
    private long behindStart(SubscriptionRequest request) {
        long last = lastPublished.getOrDefault(request.getSubject(), 0L);
        return switch (request.getStartPosition()) {
            case NewOnly -> last;
            case LastReceived -> Math.max(0, last - 1);
            case SequenceStart -> Math.max(0, Math.min(last, request.getStartSequence() - 1));
            default -> 0;
        };
    }

    private void update(SentAndAcknowledged update) {
        Member member = members.get(update.getAckInbox());
        if (member != null) {
            Durable durable = durable(member.channel, member.name);
            for (long sent : update.getSentList()) {
                if (isIncomplete && sent <= durable.lastSent && !durable.pending.contains(sent)) {
                    durable.pending.addAllAfter(0); // it has ended, and another one has its name
                }
                durable.pending.add(sent);
                durable.lastSent = Math.max(durable.lastSent, sent);
            }
            update.getAcknowledgedList().forEach(durable.pending::remove);
        }
    }

    private void end(UnsubscribeRequest request, boolean isForGood) {
        Member member = members.remove(request.getInbox());
        if (member != null && isForGood && members.values().stream().noneMatch(other -> isSame(member, other))) {
            channels.getOrDefault(member.channel, new TreeMap<>()).remove(member.name);
        }
    }

    private static boolean isSame(Member one, Member other) {
        return one.channel.equals(other.channel) && one.name.equals(other.name);
    }

    // Answers

    List<StoredDurable> durables(String channel) {
        List<StoredDurable> durables = new ArrayList<>();
        channels.getOrDefault(channel, Map.of())
                .forEach((name, state) -> durables.add(new StoredDurable(
                        name.clientId,
                        name.durableName,
                        name.queueGroup,
                        state.lastSent,
                        state.pending.upTo(state.lastSent),
                        state.maxInFlight,
                        state.ackWaitSecs)));
        return durables;
    }

    /** The last message that the log knows; the files may lack some if the server did not stop in good order. */
    long lastPublished(String channel) {
        return lastPublished.getOrDefault(channel, 0L);
    }
}
