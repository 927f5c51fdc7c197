package io.stanchion.chaos.checker;

import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.checker.input.NodeStore;
import io.stanchion.chaos.checker.input.NodeStore.StoredChannel;
import io.stanchion.chaos.checker.input.Publishes.Publish;
import io.stanchion.chaos.checker.input.Stalls;
import io.stanchion.chaos.checker.input.StoredMessage;
import io.stanchion.chaos.checker.input.Subscriptions.Subscription;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.workload.MessageStamp;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Each message that a subscriber received and never acknowledges has become a dead letter, once, on every node. No
 * other message has, unless the subscriber stalled before it could acknowledge the message. Messages that were trimmed meanwhile may be missing.
 */
public final class DeadLetters implements Checker {
    /** How long an ack may be on its way when a stall begins. */
    private static final long ACK_NANOS = TimeUnit.SECONDS.toNanos(1);

    @Override
    public String name() {
        return "dead-letters";
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        List<Finding> findings = new ArrayList<>();
        Map<MessageStamp, Event> refused = refused(input);
        for (NodeStore store : input.stores()) {
            Set<MessageStamp> letters = new HashSet<>();
            Set<MessageStamp> stalled = causedByStalls(input, store);
            for (StoredMessage letter : store.deadLetters()) {
                MessageStamp stamp = letter.stamp();
                Event delivery = stamp == null ? null : refused.get(stamp);
                if (stamp == null || (delivery == null && !stalled.contains(stamp))) {
                    add(findings, store, "dead letter " + stamp + ", which no subscriber refused", List.of());
                } else if (!letters.add(stamp)) {
                    add(
                            findings,
                            store,
                            "dead letter " + stamp + " twice",
                            Stream.ofNullable(delivery).toList());
                }
            }
            refused.forEach((stamp, delivery) -> {
                StoredChannel channel = store.channel(stamp.channel());
                if (!letters.contains(stamp) && delivery.sequence() >= channel.first()) {
                    add(findings, store, "no dead letter of " + stamp, List.of(delivery));
                }
            });
        }
        return findings;
    }

    /** The dead letters that a stall of their subscriber explains. */
    static Set<MessageStamp> causedByStalls(CheckerInput input, NodeStore store) {
        Disconnects disconnects = Disconnects.in(input.history(), Action.DISCONNECT);
        Set<MessageStamp> stalled = new HashSet<>();
        for (StoredMessage letter : store.deadLetters()) {
            Publish publish = letter.stamp() == null ? null : input.publishes().of(letter.stamp());
            if (publish != null
                    && input.subscriptions().all().stream()
                            .anyMatch(subscription -> hasStalled(subscription, publish, disconnects, input.stalls()))) {
                stalled.add(publish.stamp());
            }
        }
        return stalled;
    }

    /** Whether the subscriber has lost an ack wait between a publish and the end of its delivery: the ack, or else a broken connection. */
    private static boolean hasStalled(
            Subscription subscription, Publish publish, Disconnects disconnects, Stalls stalls) {
        if (!subscription.plan().hasDeadLetters()
                || !subscription.plan().channel().equals(publish.stamp().channel())) {
            return false;
        }
        String process = subscription.asked().process();
        long from = publish.invoked().nanos();
        return subscription.deliveries().stream()
                .filter(delivery -> delivery.writer() == publish.stamp().writer()
                        && delivery.counter() == publish.stamp().counter())
                .findFirst()
                .map(Event::nanos) // this subscriber acknowledges at once
                .or(() -> disconnects.firstSince(process, from))
                .map(end -> stalls.resumedNanos(process, end + ACK_NANOS))
                .filter(to -> stalls.lostNanos(process, from, to) >= subscription.ackWaitNanos())
                .isPresent();
    }

    private void add(List<Finding> findings, NodeStore store, String what, List<Event> evidence) {
        findings.add(new Finding(name(), "node " + store.node() + " has " + what, evidence));
    }

    /** The first delivery of each refused message, to subscribers that stayed until the end. */
    private static Map<MessageStamp, Event> refused(CheckerInput input) {
        Map<MessageStamp, Event> refused = new LinkedHashMap<>();
        for (Subscription subscription : input.subscriptions().all()) {
            for (Event delivery : subscription.deliveries()) {
                if (subscription.plan().refuses(delivery.sequence())) {
                    refused.putIfAbsent(
                            new MessageStamp(
                                    delivery.writer(),
                                    delivery.counter(),
                                    subscription.plan().channel()),
                            delivery);
                }
            }
        }
        return refused;
    }
}
