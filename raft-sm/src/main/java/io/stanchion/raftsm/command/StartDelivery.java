package io.stanchion.raftsm.command;

import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Subscription;

/**
 * Starts the delivery to a new subscription, after its client was sent the response.
 *
 * @param ackInbox from that response. A durable keeps its ID when another client resumes it, and that client may have
 *     no response yet. Empty if the leader starts the subscription after a timeout
 */
record StartDelivery(long subscription, String ackInbox) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Subscription answered = state.subscription(subscription);
        if (answered == null || (!ackInbox.isEmpty() && !ackInbox.equals(answered.ackInbox()))) {
            return CommandResult.NOTHING; // closed or resumed meanwhile
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        answered.start(out);
        return CommandResult.of(out);
    }
}
