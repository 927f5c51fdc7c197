package io.stanchion.raftsm.command;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.stream.MoveConsumerProto;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.JetStreamMember;
import io.stanchion.raftsm.model.JetStreamMembers;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.StartPosition;
import io.stanchion.raftsm.model.Stream;
import io.stanchion.raftsm.model.StreamContent;

/** An administrator moves a JetStream consumer to another position, as {@link MoveDurable} does for NATS Streaming. */
record MoveConsumer(String account, String name, MoveConsumerProto move) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Stream stream = state.streams().get(account, name);
        if (stream == null) {
            return StreamReplies.NOT_FOUND;
        }
        JetStreamMembers members = JetStreamMembers.of(state, stream);
        JetStreamMember member = members.get(move.getName());
        if (member == null) {
            return StreamReplies.error(JetStreamError.CONSUMER_NOT_FOUND.toProto());
        }
        StreamContent content = stream.content();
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
            members.move(member, next - 1, out);
        }
        return StreamReplies.of(reply, out);
    }
}
