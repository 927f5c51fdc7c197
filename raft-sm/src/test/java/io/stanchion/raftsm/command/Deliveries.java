package io.stanchion.raftsm.command;

import static io.stanchion.raftsm.command.Oracle.require;

import io.stanchion.proto.command.DeadLettersReply;
import io.stanchion.proto.command.ReportProgressProto;
import io.stanchion.raftsm.command.DeliveryChecker.ConsumerModel;
import io.stanchion.raftsm.delivery.Delivery;
import io.stanchion.raftsm.delivery.Delivery.Prefetch;
import io.stanchion.raftsm.delivery.DeliverySink;
import io.stanchion.raftsm.delivery.Dispatchers;
import io.stanchion.raftsm.delivery.PrefetchBuffer;
import io.stanchion.raftsm.delivery.state.ExhaustedMessage;
import io.stanchion.raftsm.delivery.state.MemberState;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Subscription;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The leaders of a simulation, one after the other, and the clients that they serve, whose deliveries a
 * {@link DeliveryChecker} checks.
 *
 * <p>A gateway keeps the acks of its clients until the log has them. A gateway that dies with the leader takes its acks
 * along: those messages may come again.
 */
final class Deliveries {
    private static final int GATEWAYS = 3;
    static final String DEAD = "dead.";

    private final SplittableRandom random;
    private final MachineState state;

    private final DeliveryChecker deliveryChecker;

    /** Subscriptions as the leader knows them. */
    private final Map<Long, MemberState> known = new HashMap<>();

    /** Acks that the leader has received and the log may not have yet. */
    private final List<Ack> kept = new ArrayList<>();

    /** Acks on their way to the leader. */
    private final Deque<Ack> underWay = new ArrayDeque<>();

    /** At the nodes of the subscribers, by ack inbox. */
    private final Map<String, PrefetchBuffer<Long>> prefetchBuffers = new HashMap<>();

    private final Map<PrefetchBuffer<Long>, Long> sentUntil = new HashMap<>();

    /**
     * The last ended prefetch buffer of each subscription, until its node has reported how much of it was delivered.
     */
    private final Map<Long, PrefetchBuffer<Long>> endedPrefetchBuffers = new HashMap<>();

    /** Subscriptions that got a delivery after their end. Nothing is sent to an inbox without a listener. */
    private final Set<Long> deaf = new HashSet<>();

    private final Queue<Effect> effects = new ArrayDeque<>();
    private final Map<Long, Long> timers = new TreeMap<>();
    private final List<Long> overdue = new ArrayList<>();

    /** The delivery limit; 0 is unlimited. */
    private final int deliveriesMax;

    private Dispatchers leader;
    private long now;

    /**
     * @param message 0 if this only reports how much was delivered from a prefetch buffer that has ended
     * @param prefetch from which the subscriber had got messages up to {@code delivered} when it acknowledged; null if
     *     there was none
     */
    private record Ack(
            int gateway,
            long consumer,
            String inbox,
            long message,
            @Nullable PrefetchBuffer<Long> prefetch,
            long delivered) {
        SequenceRanges done() {
            return SequenceRanges.of(message, message);
        }
    }

    Deliveries(SplittableRandom random, MachineState state) {
        this.random = random;
        this.state = state;
        this.deliveryChecker = new DeliveryChecker(state, this::isUnderWay);
        this.deliveriesMax = random.nextInt(4);
        lead(1);
    }

    /** Another leader. The old one, and perhaps a gateway with it, is gone. */
    void lead(long term) {
        int dead = random.nextInt(2 * GATEWAYS);
        underWay.removeIf(ack -> ack.message == 0);
        kept.addAll(underWay);
        underWay.clear();
        prefetchBuffers.clear();
        endedPrefetchBuffers.clear();
        forget(ack -> ack.gateway == dead);
        known.clear();
        effects.clear();
        timers.clear();
        overdue.clear();
        leader = new Dispatchers(
                term,
                () -> now,
                new Gateways(),
                (channel, durable, group) -> channel.startsWith(DEAD) ? 0 : deliveriesMax);
        kept.forEach(this::tell);
    }

    private void tell(Ack ack) {
        Long consumer = deliveryChecker.consumerOf(ack.inbox);
        ConsumerModel model = consumer == null || consumer == ack.consumer ? null : deliveryChecker.of(consumer);
        if (model != null) {
            model.settledByOthers.add(ack.message);
        }
        leader.acknowledge(ack.inbox, ack.done());
    }

    /** These acks are lost, and their messages may come again. */
    private void forget(Predicate<Ack> lost) {
        for (Ack ack : kept) {
            ConsumerModel model = deliveryChecker.of(ack.consumer);
            if (lost.test(ack) && model != null) {
                model.acknowledged.remove(ack.message);
            }
        }
        kept.removeIf(lost);
    }

    /** The leader receives these effects now, or a little later. */
    void follow(long nanos, Collection<Effect> ofOneEntry) {
        now = nanos;
        effects.addAll(ofOneEntry);
        deliveryChecker.update();
        if (random.nextInt(4) > 0) {
            catchUp();
        }
    }

    private void catchUp() {
        for (Effect effect = effects.poll(); effect != null; effect = effects.poll()) {
            if (effect instanceof Effect.TermBegun taken) {
                taken.consumers().stream()
                        .flatMap(consumer -> consumer.members().stream())
                        .forEach(member -> known.put(member.member().id(), member.member()));
                leader.begin(taken.deliveredUntilNanos(), taken.consumers());
            } else if (effect instanceof Effect.MemberChanged changed) {
                known.put(changed.member().id(), changed.member());
                leader.onMember(changed.consumer(), changed.member());
            } else if (effect instanceof Effect.Acknowledged last) {
                leader.acknowledge(last.ackInbox(), last.done());
            } else if (effect instanceof Effect.ConsumerRestored restored) {
                leader.restore(restored.consumer());
            } else if (effect instanceof Effect.ConsumerMoved moved) {
                follow(moved);
            } else if (effect instanceof Effect.MemberLeft left) {
                leader.onMemberLeft(left.subscription(), left.withItsSession());
            } else if (effect instanceof Effect.MessagesChanged changed) {
                leader.onMessages(changed.channelId(), changed.firstStored(), changed.lastStored());
            } else if (effect instanceof Effect.ChannelDeleted deleted) {
                leader.onChannelDeleted(deleted.channelId());
            }
        }
    }

    /** The clients still have the earlier deliveries of the consumer. So their windows do not count any more. */
    private void follow(Effect.ConsumerMoved moved) {
        moved.consumer().members().forEach(member -> {
            known.put(member.member().id(), member.member());
            deliveryChecker.burden(member.member().ackInbox());
        });
        leader.onMoved(moved.formerMembers(), moved.consumer());
    }

    /** The leader receives acks. */
    private void receiveAcks(int acksMax) {
        for (int i = 0; i < acksMax && !underWay.isEmpty(); i++) {
            Ack ack = underWay.remove();
            if (ack.message == 0) {
                if (endedPrefetchBuffers.remove(ack.consumer, ack.prefetch)) {
                    leader.prefetchReports().onEnded(ack.consumer, ack.delivered);
                }
                continue;
            }
            kept.add(ack);
            Subscription sub = state.subscriptionByAckInbox(ack.inbox);
            if (ack.prefetch != null && prefetchBuffers.get(ack.inbox) == ack.prefetch && sub != null) {
                leader.prefetchReports().onDelivered(sub.id(), ack.delivered);
            }
            tell(ack);
        }
    }

    private boolean isUnderWay(long consumer, long message) {
        return underWay.stream().anyMatch(ack -> ack.consumer == consumer && ack.message == message);
    }

    /** Clients acknowledge, connections break, timers fire. */
    void live(long nanos) {
        now = nanos;
        receiveAcks(random.nextInt(8));
        switch (random.nextInt(7)) {
            case 0 -> catchUp();
            case 1 -> ring();
            case 2 -> {
                if (!deliveryChecker.received().isEmpty()) {
                    List<Subscription> online = online();
                    if (!online.isEmpty()) {
                        Subscription back = online.get(random.nextInt(online.size()));
                        leader.onSubscriberReconnected(back.id(), now - random.nextLong(20) * 1_000_000_000L);
                    }
                }
            }
            case 3 ->
                online().stream()
                        .filter(sub -> !sub.isStarted())
                        .findFirst()
                        .ifPresent(sub -> leader.onSubscribeAnswered(sub.ackInbox()));
            default -> acknowledge();
        }
    }

    private void ring() {
        List<Long> due = timers.entrySet().stream()
                .filter(timer -> timer.getValue() <= now)
                .map(Map.Entry::getKey)
                .toList();
        due.forEach(subscription -> {
            timers.remove(subscription);
            leader.expire(subscription);
        });
    }

    /** Of subscriptions that are closed, too: an ack may be slow. */
    private void acknowledge() {
        List<String> inboxes = List.copyOf(deliveryChecker.received().keySet());
        if (inboxes.isEmpty()) {
            return;
        }
        String inbox = inboxes.get(random.nextInt(inboxes.size()));
        NavigableSet<Long> messages = deliveryChecker.received().get(inbox);
        if (!messages.isEmpty()) {
            long first = random.nextBoolean() ? messages.first() : messages.last();
            acknowledge(inbox, List.copyOf(messages.subSet(first, first + random.nextLong(1, 9))));
        }
    }

    private void acknowledge(String inbox, List<Long> messages) {
        Long consumer = deliveryChecker.consumerOf(inbox);
        deliveryChecker.received().get(inbox).removeAll(messages);
        if (consumer == null) {
            deliveryChecker.received().remove(inbox); // closed for good, or resumed under another inbox
            return;
        }
        ConsumerModel model = deliveryChecker.of(consumer);
        for (long message : messages) {
            if (!model.delivered.contains(message)) {
                continue; // delivered to an earlier consumer under the same ack inbox
            }
            model.acknowledged.put(message, inbox);
            PrefetchBuffer<Long> prefetch =
                    random.nextInt(8) == 0 ? null : prefetchBuffers.get(inbox); // the ack may come through another node
            boolean isDelivered = prefetch != null && prefetch.acknowledge(message);

            underWay.add(new Ack(
                    random.nextInt(GATEWAYS),
                    consumer,
                    inbox,
                    message,
                    isDelivered ? prefetch : null,
                    isDelivered ? prefetch.lastDelivered() : 0));
        }
    }

    private List<Subscription> online() {
        List<Subscription> online = new ArrayList<>();
        for (Channel channel : state.channels()) {
            channel.subscriptions().stream().filter(Subscription::isOnline).forEach(online::add);
        }
        return online;
    }

    // Reports

    /** The leader's report, and the acks that it contains. */
    final class Report {
        final ReportProgressProto proto = leader.dirtyConsumers().next();
        private final List<Ack> acks = List.copyOf(kept);

        /** The log has it. */
        void onApplied() {
            catchUp(); // a leader takes the effects of earlier entries before the answer to its report
            kept.removeAll(acks);
            leader.onReported(proto);
        }
    }

    boolean hasChanges() {
        return !leader.dirtyConsumers().isEmpty();
    }

    /**
     * Messages that the leader proposes as dead letters. Their clients may acknowledge them before the command is
     * applied.
     */
    final class DeadLetterProposal {
        private final List<ExhaustedMessage> messages = leader.dirtyConsumers().exhausted(random.nextInt(1, 5));

        DeadLetterProposal() {
            messages.forEach(deliveryChecker::checkUnsettled);
        }

        boolean isEmpty() {
            return messages.isEmpty();
        }

        DeadLetter command(long term) {
            return new DeadLetter(
                    term,
                    messages.stream()
                            .map(message ->
                                    Script.letter(message.consumer(), message.sequence(), DEAD + message.channel()))
                            .toList());
        }

        /** @param isReceived whether the leader lives long enough to receive the reply */
        void onApplied(DeadLettersReply reply, boolean isReceived) {
            for (int i = 0; i < reply.getLettersCount(); i++) {
                ExhaustedMessage message = messages.get(i);
                deliveryChecker.deadLetter(message, reply.getLetters(i), deliveriesMax);
                if (isReceived && reply.getLetters(i).hasRefusal()) {
                    leader.onDeadLetterRefused(message, "refused");
                } else if (isReceived) {
                    leader.onDeadLetterSettled(message);
                }
            }
        }
    }

    /** Subscriptions that no gateway has started in time. */
    List<Long> takeOverdue() {
        List<Long> taken = List.copyOf(overdue);
        overdue.clear();
        return taken;
    }

    // The end

    /** Everyone acknowledges all that it has. If that is nothing, time passes. Returns whether anything is still pending. */
    boolean finish() {
        catchUp();
        receiveAcks(Integer.MAX_VALUE);
        if (hasChanges()) {
            return true;
        }
        boolean any = false;
        for (Subscription sub : online()) {
            NavigableSet<Long> messages = deliveryChecker.received().getOrDefault(sub.ackInbox(), new TreeSet<>());
            if (!messages.isEmpty()) {
                acknowledge(sub.ackInbox(), List.copyOf(messages));
                any = true;
            }
        }
        boolean isPending = online().stream()
                .anyMatch(sub -> !sub.isStarted() || !sub.pending().isEmpty());
        if (!any && isPending) {
            require(!timers.isEmpty(), "no timer will ever ring", pendingIn(state));
            now = timers.values().stream().mapToLong(Long::longValue).min().orElseThrow();
            ring();
        }
        return any || isPending;
    }

    private static String pendingIn(MachineState state) {
        List<String> pending = new ArrayList<>();
        for (Channel channel : state.channels()) {
            channel.subscriptions().stream()
                    .filter(sub -> sub.isOnline()
                            && (!sub.isStarted() || !sub.pending().isEmpty()))
                    .forEach(sub -> pending.add(sub.id() + (sub.isStarted() ? "" : " not started ")
                            + sub.pending().ranges() + " of " + channel.first() + ".." + channel.last()));
        }
        return pending.toString();
    }

    long now() {
        return now;
    }

    /** Everyone who is online has had everything that is stored. */
    void checkCompleteness() {
        deliveryChecker.checkCompleteness();
    }

    /** Brings deliveries to the clients, directly or through a prefetch buffer. */
    private final class Gateways implements DeliverySink {
        @Override
        public void cancel(long subscription) {
            endPrefetch(subscription);
        }

        /** A plain subscription and its consumer have the same ID. */
        @Override
        public long endPrefetch(long subscription) {
            MemberState member = known.get(subscription);
            PrefetchBuffer<Long> prefetch = member == null ? null : prefetchBuffers.remove(member.ackInbox());
            if (prefetch == null) {
                return 0;
            }
            long last = prefetch.size() == 0 ? prefetch.lastDelivered() : sentUntil.get(prefetch);
            endedPrefetchBuffers.put(subscription, prefetch);
            underWay.add(new Ack(0, subscription, member.ackInbox(), 0, prefetch, prefetch.lastDelivered()));
            return last;
        }

        @Override
        public boolean isUnsent(long subscription, long sequence) {
            return deaf.contains(subscription);
        }

        @Override
        public void deliver(Delivery delivery) {
            Subscription sub = state.subscription(delivery.subscription());
            ConsumerModel model =
                    sub == null ? null : deliveryChecker.of(sub.consumer().id());
            if (model == null) {
                require(!effects.isEmpty(), "delivered to nobody", delivery);
                deaf.add(delivery.subscription());
                return; // the leader has not heard yet that it is gone
            }
            String ackInbox = known.get(sub.id()).ackInbox();
            Prefetch prefetch = delivery.prefetch();
            boolean isNewBuffer = prefetch != null && prefetch.until() > delivery.last() && random.nextInt(4) > 0;
            if (prefetch != null && (prefetchBuffers.containsKey(ackInbox) || isNewBuffer)) {
                PrefetchBuffer<Long> buffer = prefetchBuffers.computeIfAbsent(
                        ackInbox,
                        inbox -> new PrefetchBuffer<>(prefetch.window(), next -> take(sub.id(), inbox, next)));
                long last = random.nextLong(delivery.last(), prefetch.until() + 1);
                for (long i = delivery.first(); i <= last; i++) {
                    buffer.add(i, i);
                }
                sentUntil.merge(buffer, last, Math::max);
                buffer.dropBelow(delivery.first());
                buffer.deliverUntil(delivery.last());
            } else {
                deliveryChecker.receive(sub, known.get(sub.id()), delivery.span(), delivery.redeliveryCount());
            }
        }

        /** Returns false if the client does not use this inbox any more. */
        private boolean take(long subscription, String ackInbox, long message) {
            Subscription sub = state.subscriptionByAckInbox(ackInbox);
            boolean isThere = sub != null
                    && sub.isOnline()
                    && sub.ackInbox().equals(ackInbox)
                    && known.containsKey(sub.id())
                    && deliveryChecker.of(sub.consumer().id()) != null;
            if (isThere) {
                deliveryChecker.receive(sub, known.get(sub.id()), SequenceSpan.of(message, message), 0);
            } else {
                deaf.add(subscription);
            }
            return isThere;
        }

        @Override
        public void armTimer(long subscription, long deadlineNanos) {
            timers.merge(subscription, deadlineNanos, Math::min);
        }

        @Override
        public void start(long subscription) {
            overdue.add(subscription);
        }
    }
}
