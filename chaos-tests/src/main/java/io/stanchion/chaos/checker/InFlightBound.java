package io.stanchion.chaos.checker;

import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.checker.input.Subscriptions;
import io.stanchion.chaos.checker.input.Subscriptions.Subscription;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.workload.Limits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/**
 * No subscriber has more unacknowledged new messages than its max in flight. The history sees a delivery later and an
 * acknowledgement earlier than the server, so its count never exceeds that of the server. In a queue group, a message
 * that moved to another member is not counted. Neither is a message that may have moved unseen, because the member stalled,
 * or that may have been trimmed by then.
 */
public final class InFlightBound implements Checker {
    @Override
    public String name() {
        return "in-flight-bound";
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        List<Finding> findings = new ArrayList<>();
        Map<Subscription, Set<Long>> moved = movedFrom(input.subscriptions());
        Map<String, LongUnaryOperator> keptUntil = new HashMap<>();
        for (Subscription subscription : input.subscriptions().all()) {
            checkSubscription(
                    subscription,
                    moved.getOrDefault(subscription, Set.of()),
                    keptUntil.computeIfAbsent(subscription.plan().channel(), channel -> keptUntil(channel, input)),
                    input,
                    findings);
        }
        return findings;
    }

    /** The sequences that may have moved away from each member of a queue group, also while that member was leaving. */
    private static Map<Subscription, Set<Long>> movedFrom(Subscriptions subscriptions) {
        Map<Subscription, Set<Long>> moved = new HashMap<>();
        for (List<Subscription> members : subscriptions.byStateKey().values()) {
            List<Long> redelivered = members.stream()
                    .filter(member -> member.plan().isGroup())
                    .flatMap(member -> member.deliveries().stream())
                    .filter(Event::flagged)
                    .map(Event::sequence)
                    .toList();
            Stream.concat(members.stream(), subscriptions.possiblePredecessorsOf(members.get(0)).stream())
                    .forEach(member -> moved.computeIfAbsent(member, any -> new HashSet<>())
                            .addAll(redelivered));
        }
        return moved;
    }

    /**
     * Maps a sequence to the time until which its message was certainly stored. With a limit of 2000 messages, message 1 stays until message
     * 2001 is published. With a limit of bytes or age, only the messages that are stored at the end count.
     */
    private static LongUnaryOperator keptUntil(String channel, CheckerInput input) {
        long firstKept = input.stores().stream()
                .mapToLong(store -> store.channel(channel).first())
                .max()
                .orElse(Long.MAX_VALUE);
        Limits limits = input.limits();
        Map<Long, Long> displacedNanos = new HashMap<>();
        if (limits.bytesMaxOf(channel).isEmpty()
                && limits.ageMaxOf(channel).isEmpty()
                && input.stores().stream()
                        .anyMatch(store -> store.channel(channel).count() == limits.messagesMax())) {
            input.history()
                    .select(event ->
                            event.action() == Action.DELIVER && event.channel().equals(channel))
                    .forEach(event -> displacedNanos.putIfAbsent(
                            event.sequence() - limits.messagesMax(),
                            input.publishes().invokedNanosOf(event)));
        }
        return sequence ->
                sequence >= firstKept ? Long.MAX_VALUE : displacedNanos.getOrDefault(sequence, Long.MIN_VALUE);
    }

    private static boolean mayHaveMovedInStall(Event delivery, Event now, Subscription member, CheckerInput input) {
        long from = input.publishes().invokedNanosOf(delivery);
        return now.nanos() - from >= member.ackWaitNanos()
                && input.stalls().lostNanos(delivery.process(), from, now.nanos()) >= member.ackWaitNanos() / 2;
    }

    private void checkSubscription(
            Subscription subscription,
            Set<Long> moved,
            LongUnaryOperator keptUntil,
            CheckerInput input,
            List<Finding> findings) {
        Map<Long, Event> pending = new LinkedHashMap<>();
        for (Event event : subscription.traffic()) {
            if (event.action() == Action.ACK) {
                pending.remove(event.sequence());
            } else if (event.action() == Action.DELIVER
                    && !event.flagged()
                    && !moved.contains(event.sequence())
                    && !subscription.plan().refuses(event.sequence())) { // these become dead letters eventually
                if (subscription.plan().isGroup()) {
                    pending.values().removeIf(older -> mayHaveMovedInStall(older, event, subscription, input));
                }
                pending.put(event.sequence(), event);
                pending.keySet().removeIf(sequence -> keptUntil.applyAsLong(sequence) <= event.nanos());
                if (pending.size() > subscription.plan().maxInFlight()) {
                    findings.add(new Finding(
                            name(),
                            event.party() + " asked for no more than "
                                    + subscription.plan().maxInFlight() + " messages at a time and has "
                                    + pending.size() + " to acknowledge",
                            List.copyOf(pending.values())));
                    return;
                }
            }
        }
    }
}
