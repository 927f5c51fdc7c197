package io.stanchion.raftsm.command;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.PauseConsumerProto;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.JetStreamMember;
import io.stanchion.raftsm.model.JetStreamMembers;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Stream;

/** Sets the time until which a JetStream consumer delivers nothing. The leader compares it with the log's clock. */
record PauseConsumer(String account, String name, PauseConsumerProto pause) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Stream stream = state.streams().get(account, name);
        if (stream == null) {
            return StreamReplies.NOT_FOUND;
        }
        JetStreamMembers members = JetStreamMembers.of(state, stream);
        JetStreamMember member = members.get(pause.getName());
        if (member == null) {
            return StreamReplies.error(JetStreamError.CONSUMER_NOT_FOUND.toProto());
        } else if (member.isShared()) {
            return StreamReplies.error(JetStreamError.DURABLE_FIELD_NOT_SUPPORTED.with("a pause"));
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        members.pause(member, pause.getUntilNanos(), out);
        return StreamReplies.of(StreamReply.getDefaultInstance(), out);
    }
}
