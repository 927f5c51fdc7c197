package io.stanchion.chaos.checker.input;

import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.History;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.workload.BridgePlan;
import io.stanchion.chaos.workload.SubscriberPlan;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The subscriptions in a history, with their deliveries. All pulls from the shared queue group count as one member, whose acks are left out. */
public final class Subscriptions {
    private static final String INCARNATION = " life ";

    private final Map<String, Subscription> byParty = new LinkedHashMap<>();

    /**
     * Counts deletions of durables, and groups that all members have left. A later consumer of the same name starts
     * afresh.
     */
    private final Map<String, Integer> deletions = new TreeMap<>();

    private Subscriptions() {}

    /** From one subscribe request to the end. Deliveries and acknowledgements are in the order of the history. */
    public static final class Subscription {
        private final SubscriberPlan plan;
        private final String stateKey;
        private final Event asked;
        private final List<Event> traffic = new ArrayList<>();
        private boolean confirmed;
        private boolean ended;

        /** When the server confirmed the end; {@code Long.MAX_VALUE} if it has not. */
        private long endConfirmedNanos = Long.MAX_VALUE;

        Subscription(SubscriberPlan plan, String memory, Event asked) {
            this.plan = plan;
            this.stateKey = memory;
            this.asked = asked;
        }

        public SubscriberPlan plan() {
            return plan;
        }

        /**
         * Identifies the server-side position: equal for all subscriptions of one incarnation of a durable or group.
         */
        public String stateKey() {
            return stateKey;
        }

        public long ackWaitNanos() {
            return TimeUnit.SECONDS.toNanos(plan.ackWaitSeconds());
        }

        public Event asked() {
            return asked;
        }

        public List<Event> traffic() {
            return traffic;
        }

        public List<Event> deliveries() {
            return traffic.stream()
                    .filter(event -> event.action() != Action.ACK)
                    .toList();
        }

        public boolean isConfirmed() {
            return confirmed;
        }

        /** It did not stay until the end of the run, as far as we know. */
        public boolean isEnded() {
            return ended;
        }

        private void end(Event event) {
            ended = true;
            if (event.phase() == Phase.OK) {
                endConfirmedNanos = Math.min(endConfirmedNanos, event.nanos());
            }
        }
    }

    static Subscriptions of(History history) {
        Subscriptions subscriptions = new Subscriptions();
        history.events().forEach(subscriptions::add);
        return subscriptions;
    }

    private void add(Event event) {
        switch (event.action()) {
            case SUBSCRIBE -> subscribe(event);
            case DELIVER, ACK -> {
                Subscription known = byParty.get(event.party());
                if (known != null) {
                    known.traffic.add(event);
                }
            }
            case STREAM_DELIVER -> {
                if (event.party().equals(BridgePlan.SHARED_CONSUMER)) {
                    SubscriberPlan plan = BridgePlan.member(event.party());
                    byParty.computeIfAbsent(
                                    event.party(), party -> new Subscription(plan, memoryOf(plan, event), event))
                            .traffic
                            .add(event);
                }
            }
            case UNSUBSCRIBE, CLOSE -> end(event);
            case CONNECT -> {
                if (event.party().equals(event.process())) { // not SessionChurn, which has no subscriptions
                    endAllOf(event);
                }
            }
            default -> {} // irrelevant to subscriptions
        }
    }

    private void subscribe(Event event) {
        if (event.phase() == Phase.INVOKE) {
            SubscriberPlan plan = SubscriberPlan.read(event.note());
            byParty.put(event.party(), new Subscription(plan, memoryOf(plan, event), event));
        } else {
            Subscription known = byParty.get(event.party());
            if (known != null) {
                known.confirmed = event.phase() == Phase.OK;
            }
        }
    }

    private String memoryOf(SubscriberPlan plan, Event event) {
        if (!plan.isDurable()) {
            return plan.isGroup() ? presenceOf(plan) : event.party();
        }
        String name = plan.isGroup()
                ? plan.channel() + " group " + plan.durable() + ":" + plan.group()
                : plan.channel() + " durable " + event.process() + ":" + plan.durable();
        return name + INCARNATION + deletions.getOrDefault(name, 0);
    }

    /** A non-durable group keeps its position only while it has members. */
    private String presenceOf(SubscriberPlan plan) {
        String name = groupNameOf(plan);
        List<Subscription> known = byParty.values().stream()
                .filter(subscription -> subscription.stateKey.startsWith(name + INCARNATION))
                .toList();
        if (!known.isEmpty() && known.stream().allMatch(Subscription::isEnded)) {
            deletions.merge(name, 1, Integer::sum);
        }
        return name + INCARNATION + deletions.getOrDefault(name, 0);
    }

    private static String groupNameOf(SubscriberPlan plan) {
        return plan.channel() + " group " + plan.group();
    }

    private void end(Event event) {
        Subscription known = byParty.get(event.party());
        if (known == null) {
            return;
        }
        known.end(event);
        if (event.phase() == Phase.INVOKE && event.action() == Action.UNSUBSCRIBE && known.plan.isDurable()) {
            String name = known.stateKey.substring(0, known.stateKey.lastIndexOf(INCARNATION));
            deletions.merge(name, 1, Integer::sum);
        }
    }

    /** A new session of a process ends the subscriptions of its old session. */
    private void endAllOf(Event connect) {
        byParty.values().stream()
                .filter(subscription -> subscription.asked.process().equals(connect.process()))
                .forEach(subscription -> subscription.end(connect));
    }

    public Collection<Subscription> all() {
        return byParty.values();
    }

    /**
     * The earlier members of a non-durable group whose position this subscription may have inherited. All of them had asked to leave, but the
     * server may still have had one, and then the group has never ended.
     *
     * @param first the first subscription with its {@link Subscription#stateKey}
     */
    public List<Subscription> possiblePredecessorsOf(Subscription first) {
        if (!first.plan.isGroup() || first.plan.isDurable()) {
            return List.of();
        }
        String incarnations = groupNameOf(first.plan) + INCARNATION;
        List<Subscription> earlier = byParty.values().stream()
                .takeWhile(other -> other != first)
                .filter(other -> other.stateKey.startsWith(incarnations))
                .toList();
        return earlier.stream().anyMatch(other -> other.endConfirmedNanos > first.asked.nanos()) ? earlier : List.of();
    }

    /**
     * The subscriptions among which each message is new at most once. A non-durable group that starts with new messages gets no old message,
     * whether or not the group has ended in between.
     */
    public Collection<List<Subscription>> sharingFirstDeliveries() {
        return byParty.values().stream()
                .collect(Collectors.groupingBy(
                        one -> one.plan.isGroup()
                                        && !one.plan.isDurable()
                                        && one.plan.start() == SubscriberPlan.Start.NEW
                                ? groupNameOf(one.plan)
                                : one.stateKey,
                        LinkedHashMap::new,
                        Collectors.toList()))
                .values();
    }

    /** The subscriptions that share a position, in the order of their start. */
    public Map<String, List<Subscription>> byStateKey() {
        Map<String, List<Subscription>> groups = new LinkedHashMap<>();
        byParty.values()
                .forEach(subscription -> groups.computeIfAbsent(subscription.stateKey, name -> new ArrayList<>())
                        .add(subscription));
        return groups;
    }
}
