package io.stanchion.raftsm.command;

import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.effect.Effect.Acknowledged;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Subscription;

/**
 * A subscriber has acknowledged some messages. Most acks go to the leader, and {@link ReportProgress} brings them into
 * the log. The last acks before a subscription is closed are a command, so that they are in the log before the close.
 * An ack that matches no pending message is ignored, because the protocol has no reply to an ack.
 */
record Ack(String ackInbox, SequenceRanges done) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Subscription subscription = state.subscriptionByAckInbox(ackInbox);
        if (subscription != null && done.ranges() > 0) { // otherwise it was closed while the ack was in flight
            subscription.consumer().settle(subscription, done, context.timeNanos());
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        out.add(new Acknowledged(
                ackInbox, done)); // the leader may receive the original ack only after the subscriber has left
        return CommandResult.of(out);
    }
}
