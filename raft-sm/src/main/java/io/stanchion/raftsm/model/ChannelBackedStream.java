package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PurgeProgress;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.proto.stream.StreamRow;
import io.stanchion.raftsm.delivery.state.MessageRange;
import io.stanchion.raftsm.delivery.state.MessageSet;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.StreamChange;
import io.stanchion.raftsm.delivery.state.StreamChange.Cause;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.limits.JetStreamLimits;
import io.stanchion.raftsm.model.row.ChannelMessageStats;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A channel of NATS Streaming as a stream. The channel stores the messages and enforces its own limits, whichever protocol has published them.
 * So the stored configuration has no limits, and the index has only message IDs. Owned by the apply thread.
 */
public final class ChannelBackedStream extends Stream {
    /** The gaps are in the row of the channel, and in the memory of the store and of the leader. */
    public static final int GAPS_MAX = 256;

    private final Streams streams;
    private final ByteString subject;

    /** Has no messages. Its bounds and its version are those of the last {@link StreamChange}. */
    private final StreamContent reported;

    /** The channel's deleted messages at the last change. */
    private SequenceRanges reportedDeleted;

    /** Why the present command removes messages. */
    private Cause cause = Cause.LIMITS;

    private boolean isPublishing;

    /** Null unless a {@link ChannelConversion} has begun. */
    private @Nullable StreamContent conversion;

    ChannelBackedStream(Streams streams, Channel channel, StreamRow stored) {
        super(streams, channel, stored);
        this.streams = streams;
        subject = channel.subject();
        reported = super.content();
        reportedDeleted = channel.messages().deleted();
        conversion = stored.hasConversion()
                ? new StreamContent(
                        streams.index(), stored.getConversion(), channel().messages()::clockSteps)
                : null;
    }

    @Override
    StreamRow toRow() {
        StreamRow row = super.toRow();
        return conversion == null
                ? row
                : row.toBuilder().setConversion(conversion.toRow()).build();
    }

    /** The index of the {@link ChannelConversion}, which begins with the first call. */
    StreamContent conversion() {
        if (conversion == null) {
            conversion = new StreamContent(
                    streams.index(),
                    StreamContent.emptyRow(streams.newId(), 0, 0),
                    channel().messages()::clockSteps);
        }
        return conversion;
    }

    @Override
    @Nullable
    StreamContent indexed() {
        return conversion;
    }

    /** Gives up the finished index. */
    StreamContent takeConversion() {
        StreamContent finished = Objects.requireNonNull(conversion);
        conversion = null;
        return finished;
    }

    @Override
    void delete() {
        super.delete();
        if (conversion != null) {
            streams.index().drop(conversion.space);
        }
    }

    /** With the limits of the channel. */
    @Override
    public StreamConfig config() {
        return StreamConfigMapper.withLimits(super.config(), channel().limits());
    }

    @Override
    public StreamContent content() {
        return new ChannelContent(reported.index, reported.toRow(), channel().messages(), subject);
    }

    @Override
    long firstTimeNanos() {
        return channel().first() > channel().last() ? 0 : channel().messages().firstTimestampNanos();
    }

    @Override
    public StreamReply publish(
            ByteString records, List<PublishConditions> conditions, JetStreamLimits limits, EffectCollector out) {
        enforce(out); // drops the expired message IDs
        StorageQuota.Room room = room(limits);
        ChannelStreamAppender publication = new ChannelStreamAppender(
                this,
                new StreamContentEditor(this, streams.work(account()), Cause.LIMITS, out),
                new StorageQuota.Room(Long.MAX_VALUE, room.idBytes(), room.error()),
                records,
                out);
        StreamReply reply = publication.apply(conditions);
        List<ByteString> accepted = publication.accepted();
        if (!accepted.isEmpty()) {
            isPublishing = true;
            channel()
                    .append(
                            accepted.size(),
                            reply.getExceptionsCount() == 0
                                    ? records
                                    : UnsafeByteOperations.unsafeWrap(
                                            ByteString.copyFrom(accepted).toByteArray()),
                            out);
            isPublishing = false;
            count();
        }
        return reply;
    }

    @Override
    public StreamReply purge(PurgeProto request, EffectCollector out) {
        ChannelMessageStats messages = channel().messages();
        long before = messages.count();
        long last = Math.min(
                messages.last(), request.hasResume() ? request.getResume().getLast() : lastToPurge(request));
        cause = Cause.PURGE;
        channel().purge(last, out);
        cause = Cause.LIMITS;
        StreamReply.Builder reply = StreamReply.newBuilder().setPurged(before - messages.count());
        if (messages.first() <= last) {
            reply.setResume(
                    PurgeProgress.newBuilder().setChannelId(channel().id()).setLast(last));
        }
        return reply.build();
    }

    /** The numbers of a request are unsigned. */
    private long lastToPurge(PurgeProto request) {
        ChannelMessageStats messages = channel().messages();
        if (request.getKeep() < 0 || !SubjectFilter.of(request.getFilter()).matches(subject)) {
            return 0;
        }
        return request.getSequence() > 0 ? request.getSequence() - 1 : messages.firstOfNewest(request.getKeep()) - 1;
    }

    /** Whether the deletion of this message would make one gap too many. */
    public boolean hasNoGapFor(long sequence) {
        return sequence > channel().first()
                && content().contains(sequence)
                && reportedDeleted.with(sequence).ranges() > GAPS_MAX;
    }

    @Override
    public boolean tryDelete(long sequence, EffectCollector out) {
        if (!content().contains(sequence)) {
            return false;
        }
        cause = Cause.DELETE;
        if (sequence == channel().first()) {
            channel().purge(sequence, out);
        } else {
            channel().messages().delete(sequence);
            report(List.of(), List.of(new MessageRange(subject, sequence, sequence)), out);
            if (out.isDelivering()) {
                out.add(new Effect.MessagesDeleted(channel().id(), reportedDeleted));
            }
        }
        cause = Cause.LIMITS;
        return true;
    }

    /** The channel has new messages, or has lost its oldest. */
    void onMessagesChanged(EffectCollector out) {
        long first = channel().first();
        long last = channel().last();
        if (last > reported.last && !isPublishing) {
            ids().onStored(MessageDeduplicationIndex.Candidate.NONE, last, 0, out.timeNanos());
        }
        if (first > reported.first || last > reported.last) {
            report(
                    between(Math.max(reported.last + 1, first), last),
                    between(reported.first, Math.min(first - 1, reported.last)),
                    out);
        }
    }

    private List<MessageSet> between(long first, long last) {
        SequenceRanges ranges = reportedDeleted.complement(first, last);
        List<MessageSet> messages = new ArrayList<>(ranges.ranges());
        for (int i = 0; i < ranges.ranges(); i++) {
            messages.add(new MessageRange(subject, ranges.first(i), ranges.last(i)));
        }
        return messages;
    }

    private void report(List<MessageSet> stored, List<MessageSet> removed, EffectCollector out) {
        reported.first = channel().first();
        reported.last = channel().last();
        reported.version++;
        reportedDeleted = channel().messages().deleted();
        channel().changed();
        consumers()
                .onChanged(
                        new StreamChange(
                                channel().id(),
                                reported.version,
                                reported.first,
                                reported.last,
                                false,
                                stored,
                                removed,
                                cause),
                        out);
    }
}
