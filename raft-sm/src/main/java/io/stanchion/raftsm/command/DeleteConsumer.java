package io.stanchion.raftsm.command;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.ConsumerCommandReply;
import io.stanchion.proto.jetstream.DeleteConsumerProto;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.JetStreamMember;
import io.stanchion.raftsm.model.JetStreamMembers;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.SharedDurables;
import io.stanchion.raftsm.model.Stream;

/** Deletes a JetStream consumer, at the request of a client or because the leader has found it inactive. */
record DeleteConsumer(DeleteConsumerProto proto) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Stream stream = state.streams().get(proto.getAccount(), proto.getStream());
        long expectedId = proto.getExpectedStreamId();
        if (stream == null || (expectedId != 0 && expectedId != stream.channel().id())) {
            return PutConsumer.refused(JetStreamError.STREAM_NOT_FOUND.toProto());
        }
        JetStreamMembers members = JetStreamMembers.of(state, stream);
        JetStreamMember known = members.get(proto.getName());
        if (known == null
                || !context.isOfTerm(proto.getTerm())
                || (proto.getConsumer() != 0 && proto.getConsumer() != known.id())) {
            return PutConsumer.refused(JetStreamError.CONSUMER_NOT_FOUND.toProto());
        }
        if (SharedDurables.isOfAnotherUser(known, proto.getRestrictedUser())) {
            return PutConsumer.refused(JetStreamError.DURABLE_OF_ANOTHER_USER.toProto());
        } else if (known.isShared() && known.consumer().offlineMember() == null) {
            return PutConsumer.refused(JetStreamError.DURABLE_IN_USE.toProto());
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        if (known.isShared()) {
            state.subscriptions().delete(known.consumer(), out);
        } else {
            members.delete(known, out);
        }
        return CommandResult.of(PutConsumer.reply(ConsumerCommandReply.newBuilder()), out);
    }
}
