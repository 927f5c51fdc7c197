package io.stanchion.chaos.checker;

import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.checker.input.Subscriptions.Subscription;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * No subscriber has more unacknowledged new messages than its max in flight. The history sees a delivery later and an
 * acknowledgement earlier than the server, so its count never exceeds that of the server. In a queue group, a message
 * that moved to another member is not counted. Neither is a message that may have moved unseen, because the member stalled.
 */
public final class InFlightBound implements Checker {
    @Override
    public String name() {
        return "in-flight-bound";
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        List<Finding> findings = new ArrayList<>();
        input.subscriptions().byStateKey().values().forEach(subscriptions -> {
            Set<Long> moved = movedIn(subscriptions);
            long first = firstKept(input, subscriptions.get(0).plan().channel());
            subscriptions.forEach(subscription -> checkSubscription(subscription, moved, first, input, findings));
        });
        return findings;
    }

    private static Set<Long> movedIn(List<Subscription> subscriptions) {
        Set<Long> moved = new HashSet<>();
        if (subscriptions.get(0).plan().isGroup()) {
            subscriptions.forEach(subscription -> subscription.deliveries().stream()
                    .filter(Event::flagged)
                    .forEach(event -> moved.add(event.sequence())));
        }
        return moved;
    }

    /** Trimmed messages can no longer be acknowledged, and do not count against the window. */
    private static long firstKept(CheckerInput input, String channel) {
        return input.stores().stream()
                .mapToLong(store -> store.channel(channel).first())
                .max()
                .orElse(Long.MAX_VALUE); // unknown, so nothing is reported
    }

    private static boolean mayHaveMovedInStall(Event delivery, Event now, Subscription member, CheckerInput input) {
        long from = input.publishes().invokedNanosOf(delivery);
        return now.nanos() - from >= member.ackWaitNanos()
                && input.stalls().lostNanos(delivery.process(), from, now.nanos()) >= member.ackWaitNanos() / 2;
    }

    private void checkSubscription(
            Subscription subscription, Set<Long> moved, long firstKept, CheckerInput input, List<Finding> findings) {
        Map<Long, Event> pending = new LinkedHashMap<>();
        for (Event event : subscription.traffic()) {
            if (event.action() == Action.ACK) {
                pending.remove(event.sequence());
            } else if (event.action() == Action.DELIVER
                    && !event.flagged()
                    && event.sequence() >= firstKept
                    && !moved.contains(event.sequence())
                    && !subscription.plan().refuses(event.sequence())) { // these become dead letters eventually
                if (subscription.plan().isGroup()) {
                    pending.values().removeIf(older -> mayHaveMovedInStall(older, event, subscription, input));
                }
                pending.put(event.sequence(), event);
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
