package io.stanchion.raftsm.model;

import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.effect.Effect.MemberChanged;
import io.stanchion.raftsm.effect.Effect.MemberLeft;
import io.stanchion.raftsm.effect.Effect.MessagesChanged;
import java.util.ArrayList;
import java.util.List;

/** Collects the effects of one command, in order. Also provides the time of the entry to the code that decides. */
public final class EffectCollector {
    private final long timeNanos;
    private final long activeNanos;
    private final boolean delivering;
    private final List<Effect> effects = new ArrayList<>(2);

    EffectCollector(long timeNanos, long activeNanos, boolean delivering) {
        this.timeNanos = timeNanos;
        this.activeNanos = activeNanos;
        this.delivering = delivering;
    }

    public long timeNanos() {
        return timeNanos;
    }

    /** The log's clock without the time between terms. */
    public long activeNanos() {
        return activeNanos;
    }

    /** Whether the leader of this term has taken over. */
    boolean isDelivering() {
        return delivering;
    }

    /** For the changes of a staged stream. The leader does not know that stream, so the effects are dropped. */
    EffectCollector withoutDelivery() {
        return new EffectCollector(timeNanos, activeNanos, false);
    }

    public void add(Effect effect) {
        effects.add(effect);
    }

    // Effects for delivery. The leader needs none before it has taken over, because it gets the whole state then.

    void onMemberChanged(Subscription member) {
        if (delivering) {
            effects.add(new MemberChanged(member.consumer().state(), member.state()));
        }
    }

    void onMemberLeft(Subscription member, EndReason why) {
        if (delivering) {
            effects.add(new MemberLeft(member.id(), why == EndReason.SESSION_END));
        }
    }

    /** The effect stands for all changes of a channel by one command. */
    void onMemberChanged(Channel channel) {
        if (channel.stream() instanceof ChannelBackedStream stream) {
            stream.onMessagesChanged(
                    this); // first, so that consumers of JetStream know the messages that their dispatcher delivers
        }
        if (!delivering || channel.hasNoOnlineSubscription()) {
            return;
        }
        MessagesChanged changed = new MessagesChanged(
                channel.id(), channel.source().first(), channel.source().last());
        int last = effects.size() - 1;
        if (last >= 0 && effects.get(last) instanceof MessagesChanged before && before.channelId() == channel.id()) {
            effects.set(last, changed);
        } else {
            effects.add(changed);
        }
    }

    public List<Effect> effects() {
        return effects;
    }
}
