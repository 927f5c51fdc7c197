package io.stanchion.raftsm.command;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ResetConsumerProto;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.JetStreamMember;
import io.stanchion.raftsm.model.JetStreamMembers;
import io.stanchion.raftsm.model.MachineState;

/** A client lets a JetStream consumer forget its deliveries, and start again after its ack floor or at a sequence. */
record ResetConsumer(String account, String name, ResetConsumerProto reset) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        return StreamReplies.withConsumer(
                state, account, name, reset.getName(), member -> applyTo(member, context, state));
    }

    private CommandResult applyTo(JetStreamMember member, EntryMetadata context, MachineState state) {
        String refusal = refusalOf(member);
        if (!refusal.isEmpty()) {
            return StreamReplies.error(JetStreamError.INVALID_RESET.with(refusal));
        }
        long sequence = reset.getSequence() > 0 ? reset.getSequence() : member.firstUnacknowledged();
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        JetStreamMembers.of(state, member.stream()).reset(member, sequence, out);
        return StreamReplies.of(
                StreamReply.newBuilder()
                        .setMovedTo(sequence)
                        .setStreamIdentity(member.stream().identity())
                        .build(),
                out);
    }

    /** A reset must not reveal messages that the deliver policy excludes. Empty if it is allowed. */
    private String refusalOf(JetStreamMember member) {
        ConsumerConfig config = member.config();
        long sequence = reset.getSequence();
        if (member.isShared()) {
            return "this is a durable of NATS Streaming; an operator can move it with move-consumer";
        } else if (sequence <= 0) {
            return "";
        }
        return switch (config.getDeliverPolicy()) {
            case DELIVER_ALL -> "";
            case DELIVER_BY_START_SEQUENCE -> sequence < config.getOptStartSeq() ? "below start seq" : "";
            case DELIVER_BY_START_TIME ->
                sequence < member.stream().content().firstSince(config.getOptStartTimeNanos())
                        ? "below start time"
                        : "";
            default -> "not allowed";
        };
    }
}
