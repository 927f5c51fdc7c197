package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.ExposedNames;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.command.OwnLimitsProto;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.StreamChange.Cause;
import io.stanchion.raftsm.model.limits.ChannelLimits;
import io.stanchion.raftsm.model.limits.JetStreamLimits;
import io.stanchion.raftsm.model.row.RunIndex;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Turns an exposed channel into an ordinary stream. Its runs stay where they are. Each step adds some of them to a new index, while clients go
 * on using the channel. The step that catches up makes the switch. Owned by the apply thread.
 */
public final class ChannelConversion {
    /** The least that a record has besides its data: its length, a tag, and the length of the data. */
    private static final int RECORD_OVERHEAD_BYTES = 3;

    private final MachineState state;
    private final ChannelBackedStream stream;
    private final Channel channel;
    private final EffectCollector out;

    public ChannelConversion(MachineState state, ChannelBackedStream stream, EffectCollector out) {
        this.state = state;
        this.stream = stream;
        this.channel = stream.channel();
        this.out = out;
    }

    public StreamReply step() {
        StreamReply.Builder reply = StreamReply.newBuilder();
        ApiError error = check(channel.bytes());
        if (error != null) {
            return reply.setError(error).build();
        }
        StreamContent index = stream.conversion();
        channel.changed();
        if (!catchUp(
                new StreamContentEditor(stream, index, state.streams().work(stream.account()), Cause.LIMITS, out))) {
            return reply.setIndexed(index.messages).build();
        }
        error = check(index.bytes);
        if (error != null) {
            return reply.setError(error).build();
        }
        switchTo(index);
        return reply.build();
    }

    private @Nullable ApiError check(long bytes) {
        if (ChannelStreamBridge.hasSubscribers(stream)) {
            return JetStreamError.CHANNEL_IN_USE.toProto();
        } else if (channel.consumers().stream().anyMatch(durable -> durable.jetStreamMember() == null)) {
            return JetStreamError.DURABLE_NAME_TOO_LONG.toProto();
        }
        JetStreamLimits limits = state.settings().jetStream();
        StorageQuota.Room room = stream.room(limits);
        StreamConfig reservingNothing =
                stream.config().toBuilder().clearMaxBytes().build();
        return bytes > room.bytes()
                ? room.error()
                : state.streams().quota().check(stream.account(), reservingNothing, bytes, configFor(bytes), limits);
    }

    /** JetStream counts more bytes for the same messages. The limit grows by the difference, so that the switch deletes nothing. */
    private StreamConfig configFor(long bytes) {
        StreamConfig present = stream.config();
        StreamConfig.Builder config = present.toBuilder().clearChannel().clearMetadata();
        present.getMetadataList().stream()
                .filter(entry -> !entry.getKey().equals(ExposedNames.CHANNEL_KEY))
                .forEach(config::addMetadata);
        long maxBytes = present.getMaxBytes();
        if (maxBytes > 0) {
            config.setMaxBytes(Math.max(Math.max(maxBytes, bytes), maxBytes + (bytes - channel.bytes())));
        }
        return config.build();
    }

    /** Returns whether the index has exactly the messages of the channel. The editor is not finished, because only the index changes. */
    private boolean catchUp(StreamContentEditor editor) {
        StreamContent index = editor.content();
        ByteString subject = channel.subject();
        while (editor.work().isLeft()) {
            long next = Math.max(index.last + 1, channel.first());
            if (index.messages > 0 && index.first < channel.first()) {
                editor.removeFirst();
            } else if (next <= channel.last()) {
                RunIndex.Run run = channel.messages().runs().runContaining(next);
                int dataBytes = Math.max(0, run.bytes() / run.count() - RECORD_OVERHEAD_BYTES);
                editor.index(run, subject, StreamAppender.FILE_OVERHEAD_BYTES + subject.size() + dataBytes);
            } else {
                return removeGaps(editor);
            }
        }
        return false;
    }

    private boolean removeGaps(StreamContentEditor editor) {
        SequenceRanges gaps = channel.messages().deleted();
        for (int i = 0; i < gaps.ranges(); i++) {
            if (editor.removeIf(gaps.first(i), gaps.last(i), subject -> sequence -> true) <= gaps.last(i)) {
                return false;
            }
        }
        return true;
    }

    private void switchTo(StreamContent index) {
        index.version = stream.content().version();
        index.last = channel.last();
        if (index.messages == 0) {
            index.first = index.last + 1;
        }
        JetStreamMembers members = JetStreamMembers.of(state, stream);
        StreamConfig config = configFor(index.bytes);
        state.channelTable().remove(channel);
        state.bridge().onConverted();
        Stream converted = state.streams().convert(stream, config, out);
        channel.limit(OwnLimitsProto.getDefaultInstance(), ChannelLimits.NONE);
        members.moveTo(converted);
        for (Consumer durable : List.copyOf(channel.consumers())) {
            members.replaceDurable(durable, out);
        }
    }
}
