package io.stanchion.chaos.checker;

import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.checker.input.Stalls;
import io.stanchion.chaos.checker.input.Subscriptions.Subscription;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.workload.ClientPlan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A repeated delivery to the same durable, group or subscription has the redelivered flag, and new messages arrive in
 * ascending order. The flag needs a cause: no delivery is lost before the first fault or without a stall, and a message that was
 * acknowledged over a stable connection is settled. In a queue group with prefetch, arriving after a later message is a cause too.
 * So is an ack wait that expires while the leader still queues the first delivery.
 */
public final class RedeliveredFlag implements Checker {
    /** How long an acknowledgement may be in flight, through elections and paused nodes. */
    private static final long SETTLED_NANOS = TimeUnit.SECONDS.toNanos(25);

    @Override
    public String name() {
        return "redelivered-flag";
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        List<Finding> findings = new ArrayList<>();
        input.subscriptions().sharingFirstDeliveries().forEach(subscriptions -> checkRepeats(subscriptions, findings));
        NavigableSet<Long> faults = input.history()
                .select(event ->
                        event.action() == Action.FAULT || event.action() == Action.SAMPLE) // taken before a fault
                .map(Event::nanos)
                .collect(Collectors.toCollection(TreeSet::new));
        input.subscriptions().all().forEach(subscription -> {
            checkRising(subscription, findings);
            checkCounts(subscription, faults, input.stalls(), findings);
        });
        checkFirstFlags(input, faults.isEmpty() ? Long.MAX_VALUE : faults.first(), findings);
        if (input.guarantee().keepsMajority()) {
            checkAcknowledged(input, findings);
        }
        return findings;
    }

    /** Of two deliveries without the flag, one is wrong, regardless of the order in which two members recorded them. */
    private void checkRepeats(List<Subscription> subscriptions, List<Finding> findings) {
        Map<Long, Event> fresh = new HashMap<>();
        subscriptions.stream()
                .flatMap(subscription -> subscription.deliveries().stream())
                .filter(event -> !event.flagged())
                .sorted(Comparator.comparingLong(Event::nanos))
                .forEach(event -> {
                    Event before = fresh.putIfAbsent(event.sequence(), event);
                    if (before != null) {
                        findings.add(new Finding(
                                name(),
                                event.channel() + " " + event.sequence() + " came twice to "
                                        + subscriptions.get(0).stateKey() + " without the redelivered flag",
                                List.of(before, event)));
                    }
                });
    }

    private void checkRising(Subscription subscription, List<Finding> findings) {
        Event last = null;
        for (Event event : subscription.deliveries()) {
            if (event.flagged()) {
                continue;
            }
            if (last != null && event.sequence() < last.sequence()) {
                findings.add(new Finding(
                        name(),
                        event.channel() + " " + event.sequence() + " came to " + event.party() + " as new, after "
                                + last.sequence(),
                        List.of(last, event)));
            }
            last = event;
        }
    }

    /**
     * Checks only consumers that subscribed once: a subscriber that left may have missed a delivery, which is repeated
     * when it returns.
     */
    private void checkFirstFlags(CheckerInput input, long firstFaultNanos, List<Finding> findings) {
        input.subscriptions().byStateKey().values().stream()
                .filter(subscriptions ->
                        subscriptions.size() == 1 || subscriptions.get(0).plan().isGroup())
                .filter(subscriptions ->
                        !subscriptions.get(0).plan().isShared()) // a client may give up a pull too early
                .forEach(subscriptions -> {
                    Set<Long> seen = new HashSet<>();
                    input.subscriptions()
                            .possiblePredecessorsOf(subscriptions.get(0))
                            .forEach(earlier -> earlier.deliveries().forEach(event -> seen.add(event.sequence())));
                    Set<Event> recalled = recalledDeliveries(subscriptions);
                    subscriptions.stream()
                            .flatMap(subscription -> subscription.deliveries().stream())
                            .filter(event -> event.nanos() < firstFaultNanos
                                    && !event.process().equals(ClientPlan.MISBEHAVING))
                            .sorted(Comparator.comparingLong(Event::nanos))
                            .filter(event -> seen.add(event.sequence()) && event.flagged() && !recalled.contains(event))
                            .filter(event -> !hasOvertakenFirstDelivery(event, subscriptions, input))
                            .filter(event -> subscriptions.stream()
                                            .noneMatch(member -> mayHaveExpiredUnsent(event, member, input))
                                    || !haveDeliveriesLagged(event, subscriptions, input))
                            .filter(event -> !isFlaggedByStall(event, subscriptions.get(0), input))
                            .forEach(event -> findings.add(new Finding(
                                    name(),
                                    event.channel() + " " + event.sequence() + " came to " + event.party()
                                            + " for the first time, with the redelivered flag",
                                    List.of(event))));
                });
    }

    /** The deliveries that have reached a member of a queue group with prefetch after a later message. */
    private static Set<Event> recalledDeliveries(List<Subscription> members) {
        Set<Event> recalled = new HashSet<>();
        for (Subscription member : members) {
            long highest = 0;
            for (Event delivery : member.deliveries()) {
                if (delivery.sequence() < highest && member.plan().hasGroupPrefetch()) {
                    recalled.add(delivery);
                }
                highest = Math.max(highest, delivery.sequence());
            }
        }
        return recalled;
    }

    /** After the ack wait, a member of a queue group may record the redelivery before a slower member records the first delivery. */
    private static boolean hasOvertakenFirstDelivery(Event flagged, List<Subscription> members, CheckerInput input) {
        long ageNanos = flagged.nanos() - input.publishes().invokedNanosOf(flagged);
        return members.stream()
                .filter(member -> ageNanos >= member.ackWaitNanos())
                .flatMap(member -> member.deliveries().stream())
                .anyMatch(first -> first.sequence() == flagged.sequence()
                        && !first.flagged()
                        && !first.party().equals(flagged.party()));
    }

    /**
     * A redelivery replaces a first delivery that the leader has queued for a whole ack wait. The leader sends a member's queue in sequence
     * order. So if a later message reached the member before the earliest possible deadline, this message was not waiting in that queue.
     * The receiver may also have left before any later message.
     */
    private static boolean mayHaveExpiredUnsent(Event flagged, Subscription member, CheckerInput input) {
        long assignedNanosMin = Math.max(
                input.publishes().invokedNanosOf(flagged), member.asked().nanos());
        long deadlineNanos = assignedNanosMin + member.ackWaitNanos();
        return flagged.nanos() >= deadlineNanos
                && member.deliveries().stream()
                        .filter(later -> later.sequence() > flagged.sequence())
                        .findFirst()
                        .map(later -> later.nanos() >= deadlineNanos)
                        .orElse(member.isEnded() && member.asked().party().equals(flagged.party()));
    }

    /** A member that gets nothing for an ack wait may just be idle. A leader that lags also delays other messages, here by half an ack wait. */
    private static boolean haveDeliveriesLagged(Event flagged, List<Subscription> members, CheckerInput input) {
        long dueNanos = Math.max(
                input.publishes().invokedNanosOf(flagged),
                members.get(0).asked().nanos());
        long lagNanosMin = members.get(0).ackWaitNanos() / 2;
        return members.stream()
                        .flatMap(member -> member.deliveries().stream())
                        .filter(other -> !other.flagged())
                        .anyMatch(other -> Math.min(other.nanos(), flagged.nanos())
                                        - Math.max(input.publishes().invokedNanosOf(other), dueNanos)
                                >= lagNanosMin)
                || lagOfLastUnflagged(flagged, members, input) >= lagNanosMin
                || input.subscriptions().all().stream()
                        .filter(other -> !other.plan().isShared()
                                && !other.asked().process().equals(ClientPlan.MISBEHAVING))
                        .anyMatch(other -> longestWaitNanos(other, dueNanos, flagged.nanos(), input) >= lagNanosMin);
    }

    /**
     * One thread sends to all subscribers, so a sudden lag may show only at another subscriber. Returns how long that subscriber has waited
     * for a new message within this period. Only a wait after an ack or the subscribe request counts, because the window has room then.
     */
    private static long longestWaitNanos(Subscription subscription, long fromNanos, long toNanos, CheckerInput input) {
        long longest = 0;
        long readyNanos = subscription.asked().nanos();
        for (Event event : subscription.traffic()) {
            boolean isAck = event.action() == Action.ACK;
            if (!isAck && !event.flagged() && readyNanos < toNanos) {
                long dueNanos = Math.max(readyNanos, input.publishes().invokedNanosOf(event));
                longest = Math.max(longest, Math.min(event.nanos(), toNanos) - Math.max(dueNanos, fromNanos));
            }
            readyNanos = isAck ? event.nanos() : Long.MAX_VALUE;
        }
        return longest;
    }

    /** Once deliveries are a whole ack wait late, all of them may be flagged. Then only the last one without the flag shows the lag. */
    private static long lagOfLastUnflagged(Event flagged, List<Subscription> members, CheckerInput input) {
        long askedNanos = members.get(0).asked().nanos();
        return members.stream()
                .flatMap(member -> member.deliveries().stream())
                .filter(other -> !other.flagged() && other.nanos() <= flagged.nanos())
                .max(Comparator.comparingLong(Event::nanos))
                .map(last -> last.nanos() - Math.max(input.publishes().invokedNanosOf(last), askedNanos))
                .orElse(0L);
    }

    /** A new leader flags what its predecessor may have sent. And an ack wait may pass while a subscriber cannot read the first delivery. */
    private static boolean isFlaggedByStall(Event delivery, Subscription subscription, CheckerInput input) {
        long from = input.publishes().invokedNanosOf(delivery);
        return input.stalls().mayHaveCausedElection(from, delivery.nanos())
                || input.stalls().lostByAnyClientNanos(from, delivery.nanos()) >= subscription.ackWaitNanos() / 2;
    }

    private void checkAcknowledged(CheckerInput input, List<Finding> findings) {
        Disconnects disconnects = Disconnects.in(input.history(), Action.DISCONNECT);
        for (Subscription subscription : input.subscriptions().all()) {
            Map<Long, Event> acknowledged = new HashMap<>();
            for (Event event : subscription.traffic()) {
                if (event.action() == Action.ACK) {
                    acknowledged.putIfAbsent(event.sequence(), event);
                    continue;
                }
                Event ack = acknowledged.get(event.sequence());
                if (ack != null
                        && input.stalls().runningNanos(ack.process(), ack.nanos(), event.nanos()) > SETTLED_NANOS
                        && isWhole(ack, event, disconnects)) {
                    findings.add(new Finding(
                            name(),
                            event.channel() + " " + event.sequence() + " came to " + event.party()
                                    + " again, long after it was acknowledged over the same connection",
                            List.of(ack, event)));
                    return; // more of the same
                }
            }
        }
    }

    private static boolean isWhole(Event from, Event to, Disconnects disconnects) {
        return !disconnects.any(from.process(), from.nanos() - Disconnects.NOTICE_NANOS, to.nanos());
    }

    private static long countOf(Event delivery) {
        return Long.parseLong(delivery.note().substring(Event.COUNT.length()));
    }

    /**
     * The count rises with each delivery. A new leader repeats a count that the old leader had not reported yet. The history has no elections, so
     * one repeat is allowed at any time after the first fault. Three equal counts in a row need a fault between them.
     */
    private void checkCounts(
            Subscription subscription, NavigableSet<Long> faults, Stalls stalls, List<Finding> findings) {
        Map<Long, Event> previous = new HashMap<>();
        Map<Long, Event> beforePrevious = new HashMap<>();
        for (Event event : subscription.deliveries()) {
            if (!event.note().startsWith(Event.COUNT)) {
                continue;
            }
            long count = countOf(event);
            Event before = previous.put(event.sequence(), event);
            Event earlier = before == null ? null : beforePrevious.put(event.sequence(), before);
            long since = earlier != null && countOf(earlier) == count ? earlier.nanos() : Long.MIN_VALUE;
            boolean rises = before == null
                    || count > countOf(before)
                    || (count == countOf(before)
                            && count > 0
                            && (!faults.subSet(since, event.nanos()).isEmpty()
                                    || stalls.mayHaveCausedElection(before.nanos(), event.nanos())));
            if (count > 0 != event.flagged() || !rises) {
                findings.add(new Finding(
                        name(),
                        event.channel() + " " + event.sequence() + " came to " + event.party() + " with "
                                + (event.flagged() ? "the" : "no") + " redelivered flag and count " + count
                                + (before == null ? "" : ", after " + countOf(before)),
                        List.of(event)));
            }
        }
    }
}
