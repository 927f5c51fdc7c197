package io.stanchion.raftsm.delivery;

import java.util.Map;
import java.util.function.Consumer;

/**
 * Tells the {@link Dispatchers} how far the {@link PrefetchBuffer prefetch buffers} have delivered. Pass each report before
 * the acks that came with it. Owned by the leader's thread, as the dispatchers are.
 */
public final class PrefetchProgressHandler {
    private final Map<Long, PushMember> members;
    private final Map<Long, Dispatcher> consumers;
    private final DirtyConsumers dirtyConsumers;
    private final Consumer<Dispatcher> deliverNew;

    PrefetchProgressHandler(
            Map<Long, PushMember> members,
            Map<Long, Dispatcher> consumers,
            DirtyConsumers dirtyConsumers,
            Consumer<Dispatcher> deliverNew) {
        this.members = members;
        this.consumers = consumers;
        this.dirtyConsumers = dirtyConsumers;
        this.deliverNew = deliverNew;
    }

    /**
     * Records deliveries from the buffer of a plain subscription.
     *
     * @param last the last delivered sequence
     */
    public void onDelivered(long subscription, long last) {
        PushMember member = members.get(subscription);
        if (member != null) {
            member.consumer.prefetch.onDelivered(member, last);
            dirtyConsumers.add(member.consumer);
        }
    }

    /**
     * Records how much was delivered from the buffer of a plain subscription that has {@link DeliverySink#endPrefetch ended}.
     *
     * @param last the last delivered sequence; 0 if none
     */
    public void onEnded(long subscription, long last) {
        PushMember member = members.get(subscription);
        if (member != null) {
            member.consumer.prefetch.onEnded(last);
            deliverNew.accept(member.consumer);
        }
    }

    /**
     * Records deliveries from the buffer of a queue group member.
     *
     * @param last the last delivered sequence; 0 if none
     * @param isEnded whether the report answers {@link MemberPrefetchHandle#close}
     */
    public void onMemberProgress(MemberPrefetch buffer, long last, boolean isEnded) {
        Dispatcher consumer = buffer.member.consumer;
        if (consumer.group != null && consumers.get(consumer.id()) == consumer) {
            consumer.group.onProgress(buffer, last, isEnded);
            dirtyConsumers.add(consumer);
            if (isEnded) {
                deliverNew.accept(consumer);
            }
        }
    }
}
