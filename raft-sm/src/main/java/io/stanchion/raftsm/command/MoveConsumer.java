package io.stanchion.raftsm.command;

import io.stanchion.proto.stream.MoveConsumerProto;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.JetStreamMember;
import io.stanchion.raftsm.model.JetStreamMembers;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.StartPosition;
import io.stanchion.raftsm.model.StreamContent;

/** An administrator moves a JetStream consumer to another position, as {@link MoveDurable} does for NATS Streaming. */
record MoveConsumer(String account, String name, MoveConsumerProto move) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        return StreamReplies.withConsumer(
                state, account, name, move.getName(), member -> applyTo(member, context, state));
    }

    private CommandResult applyTo(JetStreamMember member, EntryMetadata context, MachineState state) {
        StreamContent content = member.stream().content();
        long wanted = move.hasTimeNanos() ? content.firstSince(move.getTimeNanos()) : move.getSequence();
        long next = Long.compareUnsigned(wanted, content.last()) > 0
                ? content.last() + 1
                : Math.max(wanted, content.first());
        StreamReply reply = StreamReply.newBuilder()
                .setMovedFrom(Math.max(member.consumer().deliveredUntil() + 1, content.first()))
                .setMovedTo(next)
                .build();
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        if (member.isShared()) {
            state.subscriptions().seek(member.consumer(), StartPosition.after(next - 1), out);
        } else {
            JetStreamMembers.of(state, member.stream()).move(member, next - 1, out);
        }
        return StreamReplies.of(reply, out);
    }
}
