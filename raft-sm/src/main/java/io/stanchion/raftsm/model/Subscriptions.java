package io.stanchion.raftsm.model;

import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.delivery.state.DeliveryReservation;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.effect.Effect.ConsumerMoved;
import io.stanchion.raftsm.model.row.DirtyRows;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The consumers of all channels, and the subscriptions that are their members. Owned by the apply thread. */
public final class Subscriptions {
    private final DirtyRows changeLog;
    private final MachineHeader header;
    private final InactivityTimers inactivityTimers;
    private final TreeMap<Long, Subscription> byId = new TreeMap<>();
    private final TreeMap<Long, Consumer> consumers = new TreeMap<>();
    private final TreeMap<String, Subscription> byAckInbox = new TreeMap<>();

    Subscriptions(DirtyRows changeLog, MachineHeader header, InactivityTimers inactivityTimers) {
        this.changeLog = changeLog;
        this.header = header;
        this.inactivityTimers = inactivityTimers;
    }

    int size() {
        return byId.size();
    }

    @Nullable
    Subscription byId(long id) {
        return byId.get(id);
    }

    /** In the order of IDs. */
    public Collection<Subscription> after(long id) {
        return byId.tailMap(id, false).values();
    }

    @Nullable
    Subscription byAckInbox(String ackInbox) {
        return byAckInbox.get(ackInbox);
    }

    @Nullable
    Consumer consumer(long id) {
        return consumers.get(id);
    }

    public Collection<Consumer> consumers() {
        return consumers.values();
    }

    /** Whether one more subscription would exceed the limit of this channel. Offline durables count. */
    public boolean isFull(Channel channel) {
        long max = channel.limits().maxSubscriptions();
        return max > 0 && channel.subscriptions().size() >= max;
    }

    /** @param maxInFlight the window of its first member */
    public Consumer newConsumer(
            Channel channel,
            ConsumerName name,
            BudgetOwner owner,
            StartPosition start,
            int maxInFlight,
            EffectCollector out) {
        long lastSent = start.lastSent(channel, out.timeNanos());
        long reservedSequence = out.isDelivering() ? DeliveryReservation.initial(lastSent, maxInFlight) : lastSent;
        Consumer created = new Consumer(changeLog, nextId(), channel, name, owner, lastSent, reservedSequence);
        created.changed();
        consumers.put(created.id(), created);
        channel.add(created);
        return created;
    }

    /** Adds a consumer that only JetStream knows. It is not among the consumers of its channel, and its JetStream member has its row. */
    Consumer newConsumerWithoutSubscriptions(long id, Channel channel, BudgetOwner owner, long lastSent) {
        Consumer created = new Consumer(changeLog, id, channel, ConsumerName.NONE, owner, lastSent, lastSent);
        put(created);
        return created;
    }

    /** Adds the effects with which a new leader gets all consumers. */
    void beginTerm(EffectCollector out) {
        if (!header.settings.jetStream().settings().getEnabled()) { // this leader would never redeliver them
            consumers.values().forEach(Consumer::takeOverFromJetStream);
        }
        out.add(new Effect.TermBegun(
                header.deliveredUntilNanos,
                consumers.values().stream()
                        .filter(Consumer::hasSubscriptions)
                        .map(Consumer::snapshot)
                        .toList()));
        jetStreamMembers().stream()
                .filter(member -> !member.stream().load().getStaged())
                .forEach(member -> out.add(member.toEffect(false)));
    }

    /** The log's clock was set back. Each ack wait keeps its remaining time. */
    void moveDeadlines(long byNanos) {
        for (Consumer consumer : consumers.values()) {
            consumer.members().forEach(member -> member.pending().moveDeadlines(byNanos));
        }
        jetStreamMembers().forEach(member -> member.pending().moveDeadlines(byNanos));
    }

    /** Of all streams, the oldest first. */
    List<JetStreamMember> jetStreamMembers() {
        return consumers.values().stream()
                .map(Consumer::jetStreamMember)
                .filter(Objects::nonNull)
                .toList();
    }

    /** A client becomes a member of a consumer. */
    public Subscription join(Consumer consumer, ClientSession owner, SubscriptionOptions options, EffectCollector out) {
        // A plain subscription and its consumer have one ID, and one row under it.
        long id = consumer.isQueueGroup() ? nextId() : consumer.id();
        Subscription created = new Subscription(changeLog, id, consumer);
        attach(created, owner, options, out);
        consumer.channel().add(created);
        consumer.join(created);
        return created;
    }

    /** A client continues where the last member of a durable consumer stopped, with options of its own. */
    public void resume(Subscription offline, ClientSession owner, SubscriptionOptions options, EffectCollector out) {
        offline.consumer().transfer(owner.ownerIn(offline.channel().name()));
        attach(offline, owner, options, out);
    }

    /** An ID for a consumer or a subscription. */
    long nextId() {
        header.changed();
        return header.nextSubscription++;
    }

    private void attach(
            Subscription subscription, ClientSession owner, SubscriptionOptions options, EffectCollector out) {
        subscription.goOnline(owner, options, out);
        subscription.channel().markUsed();
        byId.put(subscription.id(), subscription);
        byAckInbox.put(options.ackInbox(), subscription);
    }

    /** Ends an online subscription. Whether its position is kept depends on its kind and on the reason. */
    public void end(Subscription subscription, EndReason why, EffectCollector out) {
        end(subscription, why, consumer -> consumer.members().get(0), out);
    }

    private void end(
            Subscription subscription, EndReason why, Function<Consumer, Subscription> target, EffectCollector out) {
        byAckInbox.remove(subscription.ackInbox(), subscription); // an offline one may have had it before another
        Consumer consumer = subscription.consumer();
        boolean isLast = consumer.isLast(subscription);
        boolean keep = isLast && consumer.outlives(why);
        if (isLast && !keep) {
            JetStreamMembers.leave(consumer, out);
        } else if (!isLast) {
            consumer.leave(subscription);
            List<PendingMessages.Range> pending = subscription.pending().takeAll();
            if (!pending.isEmpty()) {
                target.apply(consumer).addReassigned(pending);
            }
            consumer.rememberInbox(subscription.ackInbox());
        }
        boolean wasOnline = subscription.isOnline();
        subscription.goOffline();
        Channel channel = subscription.channel();
        if (wasOnline && channel.hasNoOnlineSubscription()) {
            channel.touch(out.activeNanos());
            inactivityTimers.arm(channel, out);
        }
        if (keep) {
            consumer.limitReservation();
            out.onMemberChanged(subscription);
        } else {
            out.onMemberLeft(subscription, why);
            byId.remove(subscription.id());
            channel.remove(subscription);
            subscription.delete();
        }
        if (isLast && !keep) {
            consumers.remove(consumer.id());
            channel.remove(consumer);
            consumer.delete();
        }
    }

    /** Ends the subscriptions of a session, the oldest first. So the target in a queue group does not change, and is searched once. */
    void endAll(ClientSession session, EffectCollector out) {
        Map<Long, Subscription> targets = new TreeMap<>();
        Function<Consumer, Subscription> target =
                consumer -> targets.computeIfAbsent(consumer.id(), id -> reassignmentTarget(consumer, session));
        session.subscriptions().forEach(member -> end(member, EndReason.SESSION_END, target, out));
    }

    /** Deletes a consumer of NATS Streaming, and ends all its subscriptions. Each pending range moves once, to the last of them. */
    public void delete(Consumer consumer, EffectCollector out) {
        JetStreamMembers.leave(consumer, out);
        List<Subscription> members = List.copyOf(consumer.members());
        members.forEach(member -> end(member, EndReason.UNSUBSCRIBE, same -> members.get(members.size() - 1), out));
    }

    /** The first member that stays, or else the last to leave. So the end of a session moves each pending range once. */
    private static Subscription reassignmentTarget(Consumer consumer, ClientSession ending) {
        Subscription newest = consumer.members().get(0);
        for (Subscription member : consumer.members()) {
            if (member.session() != ending) {
                return member;
            }
            newest = member.id() > newest.id() ? member : newest;
        }
        return newest;
    }

    /** Removes a consumer with all its members. The caller notifies the leader. */
    public void remove(Consumer consumer) {
        for (Subscription member : consumer.members()) {
            byAckInbox.remove(member.ackInbox(), member);
            member.goOffline();
            byId.remove(member.id());
            consumer.channel().remove(member);
            member.delete();
        }
        consumers.remove(consumer.id());
        consumer.channel().remove(consumer);
        consumer.delete();
    }

    /** Adds a consumer that was read from its row, or that replaces another one. */
    void put(Consumer consumer) {
        consumers.put(consumer.id(), consumer);
    }

    /** Adds a subscription that was read from its row, or that replaces another one. */
    void put(Subscription subscription) {
        byId.put(subscription.id(), subscription);
        if (subscription.isOnline()) {
            byAckInbox.put(subscription.ackInbox(), subscription);
        }
    }

    /**
     * Moves a consumer to another position in its channel. A new consumer with the same name and the same clients replaces
     * the former one, under new IDs. So everything in flight for the former consumer has no effect: reports of the leader,
     * dead letters, queued deliveries, ack deadlines.
     *
     * <p>Acks are the exception: they have no ID in the protocol, so an ack of the first delivery looks like an ack of a
     * repeated delivery. The new consumer has no reservation, so the leader delivers nothing before its next report is in
     * the log, and acks are ignored until then. A later ack settles a repeated delivery although it was meant for the
     * first. Such an ack comes from a client that still processes old deliveries, or from a gateway that resends
     * unconfirmed acks to a new leader.
     *
     * @return the consumer that replaces the former one
     */
    public Consumer seek(Consumer former, StartPosition start, EffectCollector out) {
        Channel channel = former.channel();
        long lastSent = start.lastSent(channel, out.timeNanos());
        Consumer moved = new Consumer(changeLog, nextId(), channel, former.name(), former.owner(), lastSent, lastSent);
        moved.restoreDeadLetters(former.deadLetters());
        moved.restorePaused(former.isPaused());
        List<Subscription> members = former.members().stream()
                .map(member -> successor(member, moved))
                .toList();
        List<Long> formerMembers =
                former.members().stream().map(Subscription::id).toList();
        JetStreamMember shared = former.jetStreamMember();
        if (shared != null) {
            JetStreamMembers.removeForMove(shared, out);
        }
        remove(former);
        channel.add(moved);
        put(moved);
        for (Subscription member : members) {
            channel.add(member);
            put(member);
            moved.join(member);
        }
        if (out.isDelivering()) {
            out.add(new ConsumerMoved(formerMembers, moved.snapshot()));
        }
        if (shared != null) {
            SharedDurables.move(shared, moved, out);
        }
        return moved;
    }

    private Subscription successor(Subscription former, Consumer moved) {
        long id = moved.isQueueGroup() ? nextId() : moved.id();
        Subscription member = new Subscription(changeLog, id, moved);
        member.replace(former);
        return member;
    }
}
