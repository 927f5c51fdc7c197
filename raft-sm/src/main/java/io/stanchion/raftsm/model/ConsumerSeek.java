package io.stanchion.raftsm.model;

import io.stanchion.raftsm.effect.Effect.ConsumerMoved;
import java.util.List;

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
 */
public final class ConsumerSeek {
    private final MachineState state;
    private final EffectCollector out;

    public ConsumerSeek(MachineState state, EffectCollector out) {
        this.state = state;
        this.out = out;
    }

    /** Returns the consumer that replaces the former one. */
    public Consumer seek(Consumer former, StartPosition start) {
        Channel channel = former.channel();
        long lastSent = start.lastSent(channel, out.timeNanos());
        Consumer moved = new Consumer(
                state.changeLog(),
                state.subscriptions().nextId(),
                channel,
                former.name(),
                former.owner(),
                lastSent,
                lastSent);
        moved.restoreDeadLetters(former.deadLetters());
        List<Subscription> members = former.members().stream()
                .map(member -> successor(member, moved))
                .toList();
        List<Long> formerMembers =
                former.members().stream().map(Subscription::id).toList();
        JetStreamMember shared = former.jetStreamMember();
        if (shared != null) {
            JetStreamMembers.removeForMove(shared, out);
        }
        state.subscriptions().remove(former);
        channel.add(moved);
        state.subscriptions().put(moved);
        for (Subscription member : members) {
            channel.add(member);
            state.subscriptions().put(member);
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
        long id = moved.isQueueGroup() ? state.subscriptions().nextId() : moved.id();
        Subscription member = new Subscription(state.changeLog(), id, moved);
        member.replace(former);
        return member;
    }
}
