package io.stanchion.raftsm.command;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamInfo;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.model.ChannelBackedStream;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.JetStreamMember;
import io.stanchion.raftsm.model.JetStreamMembers;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Stream;
import io.stanchion.raftsm.model.StreamConfigMapper;
import java.util.function.Function;

/** The outcomes of the commands of streams. */
final class StreamReplies {
    static final CommandResult NOT_FOUND = error(JetStreamError.STREAM_NOT_FOUND.toProto());
    static final CommandResult SEALED = error(JetStreamError.STREAM_SEALED.toProto());

    private StreamReplies() {}

    static CommandResult error(ApiError error) {
        return CommandResult.refused(ReplyProto.newBuilder()
                .setStream(StreamReply.newBuilder().setError(error))
                .build());
    }

    static CommandResult of(StreamReply reply, EffectCollector out) {
        return CommandResult.of(ReplyProto.newBuilder().setStream(reply).build(), out);
    }

    /** Leaves out the configuration: the proposer has it, and the last replies are a part of the state. */
    static StreamReply.Builder describe(Stream stream) {
        StreamInfo info = stream.info();
        StreamReply.Builder reply =
                StreamReply.newBuilder().setCreatedNanos(info.getCreatedNanos()).setState(info.getState());
        if (stream.config().hasMirror()) {
            reply.setMirrorDirect(stream.config().getMirrorDirect());
        }
        return stream instanceof ChannelBackedStream
                ? reply.setLimits(StreamConfigMapper.withLimits(
                        StreamConfig.getDefaultInstance(), stream.channel().limits()))
                : reply;
    }

    /** Runs an action on a consumer, or replies that it or its stream does not exist. */
    static CommandResult withConsumer(
            MachineState state,
            String account,
            String streamName,
            String name,
            Function<JetStreamMember, CommandResult> action) {
        Stream stream = state.streams().get(account, streamName);
        if (stream == null) {
            return NOT_FOUND;
        }
        JetStreamMember member = JetStreamMembers.of(state, stream).get(name);
        return member == null ? error(JetStreamError.CONSUMER_NOT_FOUND.toProto()) : action.apply(member);
    }
}
