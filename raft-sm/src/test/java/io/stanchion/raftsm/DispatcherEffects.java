package io.stanchion.raftsm;

import io.stanchion.raftsm.delivery.Dispatchers;
import io.stanchion.raftsm.delivery.SkippedMessages;
import io.stanchion.raftsm.effect.Effect;

/** Passes the effects that concern subscriptions to the dispatchers, as a leader does. */
public final class DispatcherEffects {
    private DispatcherEffects() {}

    public static void follow(Effect effect, Dispatchers leader) {
        if (effect instanceof Effect.TermBegun taken) {
            leader.begin(taken.deliveredUntilNanos(), taken.consumers());
        } else if (effect instanceof Effect.MemberChanged changed) {
            leader.onMember(changed.consumer(), changed.member());
        } else if (effect instanceof Effect.MemberLeft left) {
            leader.onMemberLeft(left.subscription(), left.withItsSession());
        } else if (effect instanceof Effect.Acknowledged last) {
            leader.acknowledge(last.ackInbox(), last.done());
        } else if (effect instanceof Effect.ConsumerRestored restored) {
            leader.restore(restored.consumer());
        } else if (effect instanceof Effect.ConsumerMoved moved) {
            leader.onMoved(moved.formerMembers(), moved.consumer());
        } else if (effect instanceof Effect.MessagesChanged changed) {
            leader.onMessages(changed.channelId(), changed.firstStored(), changed.lastStored());
        } else if (effect instanceof Effect.MessagesResent resent) {
            leader.onResent(resent.consumer(), resent.index(), resent.sequences(), resent.letters());
        } else if (effect instanceof Effect.ChannelDeleted deleted) {
            leader.onChannelDeleted(deleted.channelId());
        } else if (effect instanceof Effect.MessagesDeleted deleted) {
            new SkippedMessages(leader).onDeleted(deleted.channelId(), deleted.deleted());
        }
    }
}
