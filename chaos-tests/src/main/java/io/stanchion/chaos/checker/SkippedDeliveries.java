package io.stanchion.chaos.checker;

import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.checker.input.NodeStore;
import io.stanchion.chaos.checker.input.NodeStore.StoredChannel;
import io.stanchion.chaos.checker.input.StoredMessage;
import io.stanchion.chaos.checker.input.Subscriptions.Subscription;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.workload.MessageStamp;
import io.stanchion.chaos.workload.SubscriberPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * A subscriber that stayed until the end, or whose durable was resumed, has received every message from its start
 * position to the last stored sequence. Its first message is the one that it asked for. Trimmed messages may be
 * missing. A message that became a dead letter while its subscriber stalled was delivered, even if the subscriber never read it.
 */
public final class SkippedDeliveries implements Checker {
    @Override
    public String name() {
        return "skipped-deliveries";
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        List<Finding> findings = new ArrayList<>();
        if (input.stores().isEmpty()) {
            return findings;
        }
        NodeStore store = input.stores().get(0);
        Set<MessageStamp> stalled = DeadLetters.causedByStalls(input, store);
        input.subscriptions().byStateKey().forEach((memory, subscriptions) -> {
            if (subscriptions.stream().anyMatch(one -> one.isConfirmed() && !one.isEnded())) {
                List<Subscription> predecessors = input.subscriptions().possiblePredecessorsOf(subscriptions.get(0));
                checkDeliveries(memory, subscriptions, predecessors, store, stalled, findings);
            }
        });
        return findings;
    }

    private void checkDeliveries(
            String memory,
            List<Subscription> subscriptions,
            List<Subscription> predecessors,
            NodeStore store,
            Set<MessageStamp> stalled,
            List<Finding> findings) {
        SubscriberPlan plan = subscriptions.get(0).plan();
        StoredChannel channel = store.channel(plan.channel());
        NavigableSet<Long> seen = new TreeSet<>();
        List<Event> deliveries = new ArrayList<>();
        subscriptions.forEach(subscription -> deliveries.addAll(subscription.deliveries()));
        deliveries.forEach(event -> seen.add(event.sequence()));
        if (seen.isEmpty() && !beginsAtKnownPosition(plan)) {
            return;
        }
        long from = Math.max(channel.first(), beginsAtKnownPosition(plan) ? firstWanted(plan) : seen.first());
        predecessors.forEach(earlier -> earlier.deliveries().forEach(event -> seen.add(event.sequence())));
        List<Long> missing = channel.messages().stream()
                .filter(message -> !plan.hasDeadLetters() || !stalled.contains(message.stamp()))
                .map(StoredMessage::sequence)
                .filter(sequence -> sequence >= from && !seen.contains(sequence))
                .toList();
        if (!missing.isEmpty()) { // one finding for each subscriber: the others are of the same kind
            findings.add(new Finding(
                    name(),
                    memory + " never got " + plan.channel() + " " + missing.get(0) + " (stored: " + channel.first()
                            + ".." + channel.last() + ", " + missing.size() + " missing in all)",
                    neighbours(deliveries, missing.get(0))));
        }
    }

    private static boolean beginsAtKnownPosition(SubscriberPlan plan) {
        return plan.start() == SubscriberPlan.Start.ALL || plan.start() == SubscriberPlan.Start.SEQUENCE;
    }

    private static long firstWanted(SubscriberPlan plan) {
        return plan.start() == SubscriberPlan.Start.ALL ? 1 : SubscriberPlan.FIRST_SEQUENCE;
    }

    /** The deliveries just before and just after this sequence. */
    private static List<Event> neighbours(List<Event> deliveries, long sequence) {
        List<Event> found = new ArrayList<>();
        deliveries.stream()
                .filter(event -> event.sequence() == sequence - 1)
                .findFirst()
                .ifPresent(found::add);
        deliveries.stream()
                .filter(event -> event.sequence() == sequence + 1)
                .findFirst()
                .ifPresent(found::add);
        return found;
    }
}
