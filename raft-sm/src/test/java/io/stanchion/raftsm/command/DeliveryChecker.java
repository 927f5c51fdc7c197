package io.stanchion.raftsm.command;

import static io.stanchion.raftsm.command.Oracle.require;

import io.stanchion.proto.command.DeadLetterReply;
import io.stanchion.raftsm.delivery.state.ExhaustedMessage;
import io.stanchion.raftsm.delivery.state.MemberState;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.Consumer;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Subscription;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A simple model of what the clients of a simulation have received and acknowledged, message by message. Checks each
 * delivery.
 */
final class DeliveryChecker {
    private final MachineState state;
    private final BiPredicate<Long, Long> isAckUnderWay;

    /** By consumer ID. */
    private final Map<Long, ConsumerModel> models = new HashMap<>();

    /** What each subscription has received and not acknowledged, by its ack inbox. */
    private final Map<String, NavigableSet<Long>> received = new TreeMap<>();

    /** Who used an ack inbox first, and with which window. The generator gives one out twice at times, which no server does. */
    private final Map<String, List<Long>> owners = new HashMap<>();

    /** Ack inboxes for which the window does not count: something was redelivered, or the inbox was given out twice. */
    private final Set<String> burdened = new HashSet<>();

    /** The consumers that an ack inbox has led to. If there are several, the leader may take an ack for another one than the client. */
    private final Map<String, Set<Long>> consumersOn = new HashMap<>();

    /** The model of one consumer. */
    static final class ConsumerModel {
        final TreeSet<Long> delivered = new TreeSet<>();
        /** With the ack inbox that was used. */
        final Map<Long, String> acknowledged = new HashMap<>();

        final TreeSet<Long> deadLettered = new TreeSet<>();

        /** Acknowledged by a former user of an ack inbox that was given out twice, so they may never be delivered. */
        final TreeSet<Long> settledByOthers = new TreeSet<>();

        final Map<Long, Integer> deliveries = new HashMap<>();
        final long begin;
        long lastNew;

        ConsumerModel(long begin) {
            this.begin = begin;
            this.lastNew = begin;
        }
    }

    /** @param isAckUnderWay whether the leader has not yet received this consumer's ack of this message */
    DeliveryChecker(MachineState state, BiPredicate<Long, Long> isAckUnderWay) {
        this.state = state;
        this.isAckUnderWay = isAckUnderWay;
    }

    /** Consumers have come or gone. */
    void update() {
        Map<Long, Consumer> present = new HashMap<>();
        for (Channel channel : state.channels()) {
            channel.consumers().forEach(consumer -> present.put(consumer.id(), consumer));
            channel.subscriptions()
                    .forEach(sub -> consumersOn
                            .computeIfAbsent(sub.ackInbox(), inbox -> new HashSet<>())
                            .add(sub.consumer().id()));
        }
        models.keySet().retainAll(present.keySet());
        present.forEach(
                (id, consumer) -> models.computeIfAbsent(id, unknown -> new ConsumerModel(consumer.lastSent())));
    }

    /** Null if the consumer is gone. */
    @Nullable
    ConsumerModel of(long consumer) {
        return models.get(consumer);
    }

    /** Null if nobody uses this inbox now. */
    @Nullable
    Long consumerOf(String ackInbox) {
        Subscription acknowledging = state.subscriptionByAckInbox(ackInbox);
        return acknowledging == null ? null : acknowledging.consumer().id();
    }

    Map<String, NavigableSet<Long>> received() {
        return received;
    }

    /** @param member the subscription as the leader knows it */
    void receive(Subscription sub, MemberState member, SequenceSpan span, int redeliveries) {
        ConsumerModel model = models.get(sub.consumer().id());
        String what = span + " for " + sub.id() + ", redeliveries " + redeliveries;
        require(span.last() <= sub.channel().last(), "delivered what is not there", what);
        NavigableSet<Long> inHand = received.computeIfAbsent(member.ackInbox(), inbox -> new TreeSet<>());
        for (long i = span.first(); i <= span.last(); i = span.ceiling(i + 1)) {
            require(!isAckReceived(sub.consumer().id(), i), "delivered after its ack: " + i, what);
            require(!model.deadLettered.contains(i), "delivered after it was dead-lettered: " + i, what);
            model.deliveries.merge(i, 1, Integer::sum);
            if (redeliveries == 0) {
                require(!model.delivered.contains(i), "came twice, and does not say so: " + i, what);
                require(i > model.lastNew, "went back from " + model.lastNew, what);
                model.lastNew = i;
            }
            model.delivered.add(i);
            inHand.add(i);
        }
        List<Long> user = List.of(sub.id(), (long) member.maxInFlight());
        boolean isReused =
                !owners.computeIfAbsent(member.ackInbox(), inbox -> user).equals(user);
        if (redeliveries > 0 || isReused) {
            burden(member.ackInbox());
            // A new leader may deliver to one member of a group what another member holds, and then deliver more to
            // that other member.
            burden(sub.consumer().id());
        }
        int stored = inHand.tailSet(sub.channel().first()).size();
        require(stored <= member.maxInFlight() || burdened.contains(member.ackInbox()), "beyond the window", what);
    }

    /** The leader wants to make this message a dead letter. */
    void checkUnsettled(ExhaustedMessage message) {
        require(!isAckReceived(message.consumer(), message.sequence()), "dead-lettered after its ack", message);
    }

    private boolean isAckReceived(long consumer, long message) {
        ConsumerModel model = models.get(consumer);
        String inbox = model == null ? null : model.acknowledged.get(message);
        return inbox != null && consumersOn.get(inbox).size() == 1 && !isAckUnderWay.test(consumer, message);
    }

    /** @param deliveriesMax the delivery limit */
    void deadLetter(ExhaustedMessage message, DeadLetterReply reply, int deliveriesMax) {
        ConsumerModel model = models.get(message.consumer());
        require(!reply.getLate() || model == null, "neither a dead letter nor acknowledged", message);
        if (reply.getSequence() > 0 && model != null) {
            require(model.deadLettered.add(message.sequence()), "dead-lettered twice", message);
            int deliveries = model.deliveries.getOrDefault(message.sequence(), 0);
            require(deliveries >= deliveriesMax, "dead-lettered after " + deliveries + " deliveries", message);
            burden(message.consumer()); // the client may still work on it, and has credit for another one
        }
    }

    /** From now on the window of this subscription does not count. */
    void burden(String ackInbox) {
        burdened.add(ackInbox);
    }

    /** The same for all that have received something as members of this consumer. */
    void burden(long consumer) {
        received.keySet().stream()
                .filter(inbox -> Long.valueOf(consumer).equals(consumerOf(inbox)))
                .forEach(burdened::add);
    }

    /** Everyone who is online has had everything that is stored. */
    void checkCompleteness() {
        for (Channel channel : state.channels()) {
            for (Consumer consumer : channel.consumers()) {
                if (consumer.offlineMember() == null) {
                    ConsumerModel model = models.get(consumer.id());
                    for (long i = Math.max(channel.first(), model.begin + 1); i <= channel.last(); i++) {
                        boolean isDone = model.delivered.contains(i) || model.settledByOthers.contains(i);
                        require(isDone, "never given: " + i, consumer.id());
                    }
                }
            }
        }
    }
}
