package io.stanchion.raftsm.command;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.PauseConsumerProto;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.JetStreamMember;
import io.stanchion.raftsm.model.JetStreamMembers;
import io.stanchion.raftsm.model.MachineState;

/** Sets the time until which a JetStream consumer delivers nothing. The leader compares it with the log's clock. */
record PauseConsumer(String account, String name, PauseConsumerProto pause) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        return StreamReplies.withConsumer(
                state, account, name, pause.getName(), member -> applyTo(member, context, state));
    }

    private CommandResult applyTo(JetStreamMember member, EntryMetadata context, MachineState state) {
        if (member.isShared()) {
            return StreamReplies.error(JetStreamError.DURABLE_FIELD_NOT_SUPPORTED.with("a pause"));
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        JetStreamMembers.of(state, member.stream()).pause(member, pause.getUntilNanos(), out);
        return StreamReplies.of(StreamReply.getDefaultInstance(), out);
    }
}
