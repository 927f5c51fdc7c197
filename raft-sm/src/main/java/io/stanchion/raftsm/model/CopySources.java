package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.SourceNames;
import io.stanchion.proto.StreamSources;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.SourceInfo;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamInfo;
import io.stanchion.proto.jetstream.StreamSource;
import io.stanchion.proto.stream.CopyPosition;
import io.stanchion.proto.stream.CopyProto;
import io.stanchion.proto.stream.OriginsRow;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.proto.stream.RemovedSource;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.proto.stream.StreamRow;
import io.stanchion.proto.stream.UnstoredRecords;
import io.stanchion.raftsm.budget.MemoryCost;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.limits.JetStreamLimits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The mirror or the sources of one stream. The leader reads the messages of a {@link CopyStep}, and one command stores them and moves the
 * position. A command for another version has no effect, so each message is copied once, also across leader changes. Owned by the apply thread.
 */
public final class CopySources {
    /** In a mirror, each message may be a run of its own. */
    private static final int STEP_MESSAGES_MAX = 2_048;

    /** Apply rewrites the sources of a counter for each message. */
    private static final int STEP_COUNTERS_MAX = 256;

    /** As many as a stream can have sources. Beyond that, the oldest position is forgotten. */
    private static final int REMOVED_MAX = 1_024;

    private final Streams streams;
    private final Stream stream;
    private List<CopySource> origins = new ArrayList<>();
    private List<RemovedSource> removed;
    private long version;
    private boolean isUnauthorized;

    /** @param stored has no positions for a new stream */
    CopySources(Streams streams, Stream stream, StreamConfig config, OriginsRow stored) {
        this.streams = streams;
        this.stream = stream;
        version = stored.getVersion();
        removed = stored.getRemovedList();
        isUnauthorized = stored.getUnauthorized();
        for (StreamSource source : StreamSources.of(config)) {
            int index = origins.size();
            origins.add(new CopySource(
                    stream,
                    source,
                    index < stored.getPositionsCount()
                            ? stored.getPositions(index)
                            : CopyPosition.getDefaultInstance()));
        }
    }

    void addTo(StreamRow.Builder row) {
        if (version > 0 || isUnauthorized) {
            row.getOriginsBuilder()
                    .setVersion(version)
                    .setUnauthorized(isUnauthorized)
                    .addAllRemoved(removed)
                    .addAllPositions(
                            origins.stream().map(origin -> origin.position).toList());
        }
    }

    void addTo(StreamInfo.Builder info) {
        for (CopySource origin : origins) {
            SourceInfo progress = origin.info(streams.get(stream.account(), origin.source.getName()));
            if (stream.config().hasMirror()) {
                info.setMirror(progress);
            } else {
                info.addSources(progress);
            }
        }
    }

    /** Sets a position outside of a step, and makes the steps in flight obsolete. */
    void move(CopySource origin, CopyPosition position) {
        origin.position = position;
        version++;
        stream.channel().changed();
    }

    List<CopySource> all() {
        return origins;
    }

    /** A channel of NATS Streaming is never copied: it has permissions of its own, and may be exposed after the copy was configured. */
    @Nullable
    Stream streamOf(CopySource origin) {
        Stream named = streams.get(stream.account(), origin.source.getName());
        return named instanceof ChannelBackedStream || origin.isRemote() ? null : named;
    }

    /** Follows the configuration of the stream. A source that stays, or is added again, keeps its position. */
    void configure() {
        List<StreamSource> wanted = StreamSources.of(stream.config());
        if (origins.isEmpty() && wanted.isEmpty()) {
            return;
        }
        Map<ByteString, CopyPosition> positions = positions();
        removed = removedWith(stream.config());
        origins = wanted.stream()
                .map(source -> new CopySource(
                        stream,
                        source,
                        positions.getOrDefault(SourceNames.keyOf(source), CopyPosition.getDefaultInstance())))
                .toList();
        version++;
    }

    /** Records whether the user of a command that has configured the stream may read the origins. */
    public void authorize(StreamCommand command) {
        if (command.hasUnauthorizedOrigins()) {
            isUnauthorized = command.getUnauthorizedOrigins();
            stream.channel().changed();
        }
    }

    /** Of the removed sources, and then of the present ones. */
    private Map<ByteString, CopyPosition> positions() {
        Map<ByteString, CopyPosition> positions = new LinkedHashMap<>();
        removed.forEach(source -> positions.put(source.getKey(), source.getPosition()));
        origins.forEach(origin -> positions.put(SourceNames.keyOf(origin.source), origin.position));
        return positions;
    }

    private List<RemovedSource> removedWith(StreamConfig wanted) {
        Map<ByteString, CopyPosition> positions = positions();
        StreamSources.of(wanted).forEach(source -> positions.remove(SourceNames.keyOf(source)));
        positions.values().removeIf(position -> position.getLast() == 0);
        return positions.entrySet().stream()
                .skip(Math.max(0, positions.size() - REMOVED_MAX))
                .map(entry -> RemovedSource.newBuilder()
                        .setKey(entry.getKey())
                        .setPosition(entry.getValue().toBuilder().clearError())
                        .build())
                .toList();
    }

    /** The memory for the positions of removed sources. */
    long removedBytes() {
        return (long) MemoryCost.REMOVED_SOURCE_BYTES * removed.size();
    }

    /** How much that memory would grow with another configuration. */
    public long moreRemovedBytes(StreamConfig wanted) {
        return (long) MemoryCost.REMOVED_SOURCE_BYTES * removedWith(wanted).size() - removedBytes();
    }

    /** The origins that the leader must read through consumers, in the order of the configuration. */
    public List<RemoteOrigin> remote() {
        List<RemoteOrigin> remote = new ArrayList<>();
        for (int index = 0; index < origins.size() && !stream.config().getSealed(); index++) {
            CopySource origin = origins.get(index);
            if (origin.isRemote()) {
                long last = origin.lastOfRemote(origin.position.getOriginIdentity());
                remote.add(new RemoteOrigin(
                        new CopyStep(
                                stream.account(),
                                stream.config(),
                                origin.source,
                                "",
                                SequenceRanges.EMPTY,
                                commandFor(index).build()),
                        origin.position.toBuilder().setLast(last).build(),
                        messagesMax(origin),
                        stream.channel().owner()));
            }
        }
        return remote;
    }

    private CopyProto.Builder commandFor(int index) {
        return CopyProto.newBuilder()
                .setStreamId(stream.channel().id())
                .setVersion(version)
                .setOriginIndex(index);
    }

    private int messagesMax(CopySource origin) {
        return origin.position.hasError() ? 1 : stream.hasCounters() ? STEP_COUNTERS_MAX : STEP_MESSAGES_MAX;
    }

    /** Null if there is nothing to copy from a local origin. The origins take turns. Changes nothing, and does a bounded amount of work. */
    public @Nullable CopyStep nextStep() {
        for (int i = 0; i < origins.size() && !stream.config().getSealed(); i++) {
            int index = (int) ((version + i) % origins.size());
            CopySource origin = origins.get(index);
            Stream from = streamOf(origin);
            if (from != null
                    && (!origin.hasBegun(from)
                            || origin.next(from) <= from.content().last())) {
                return stepOf(index, from);
            }
        }
        return null;
    }

    private CopyStep stepOf(int index, Stream from) {
        CopySource origin = origins.get(index);
        StreamContent content = from.content();
        long first = origin.next(from);
        if (origin.source.hasOptStartTimeNanos()
                && origin.source.getOptStartSeq() == 0
                && origin.firstCopied(from) == 0) {
            first = Math.max(first, content.firstSince(origin.source.getOptStartTimeNanos()));
        }
        FilterMatches found = content.matches(
                origin.filter, first, content.last(), messagesMax(origin), WorkBudget.step(origin.filter));
        CopyProto command = commandFor(index)
                .setOriginId(from.channel().id())
                .setLast(found.scannedUntil())
                .build();
        return new CopyStep(
                stream.account(), stream.config(), origin.source, from.defaultSubject(), found.ranges(), command);
    }

    /** Applies a step. If the stream refuses a message, the position stays before it, and the reply has the error. */
    public StreamReply copy(PublishProto run, ByteString records, JetStreamLimits limits, EffectCollector out) {
        CopyProto step = run.getCopy();
        boolean isCurrent = step.getStreamId() == stream.channel().id()
                && step.getVersion() == version
                && step.getOriginIndex() < origins.size();
        CopySource origin = isCurrent ? origins.get(step.getOriginIndex()) : null;
        Stream from = origin == null ? null : streamOf(origin);
        if (origin == null || !isOf(step, origin, from)) {
            return StreamReply.getDefaultInstance();
        }
        long first = from == null ? origin.lastOfRemote(step.getOriginIdentity()) + 1 : origin.next(from);
        if (step.getSequencesCount() > 0 && step.getSequences(0) < first) {
            return StreamReply.getDefaultInstance();
        }
        StreamReply stored = isUnauthorized
                        && step.getSequencesCount() > 0
                        && limits.exposure().includesAnyOf(stream.account())
                ? refusalOfUnauthorized()
                : stream.publish(records, limits, out, publication -> publication.copy(step, run.getConditionsList()));
        origin.position = positionAfter(step, stored, from == null ? 0 : origin.firstCopied(from), out.timeNanos());
        version++;
        stream.channel().changed();
        if (from != null && first <= origin.position.getLast()) {
            from.release(first, origin.position.getLast(), out);
        }
        return origin.position.hasError()
                ? StreamReply.newBuilder().setError(origin.position.getError()).build()
                : StreamReply.getDefaultInstance();
    }

    /** Any origin may get the messages of a view, also through other streams. So the gateway would refuse to create this stream now. */
    private StreamReply refusalOfUnauthorized() {
        ApiError error = (stream.config().hasMirror() ? JetStreamError.MIRROR_FAILED : JetStreamError.SOURCE_FAILED)
                .with(
                        "the account exposes channels, and the user who has configured this stream may not read its origins;"
                                + " update the stream as a user who may create consumers on them");
        return StreamReply.newBuilder()
                .addExceptions(UnstoredRecords.newBuilder().setCount(1).setError(error))
                .build();
    }

    private static boolean isOf(CopyProto step, CopySource origin, @Nullable Stream from) {
        return origin.isRemote()
                ? step.getSequencesCount() > 0 && step.getLast() <= StreamSources.REMOTE_SEQUENCE_MAX
                : from != null && from.channel().id() == step.getOriginId();
    }

    private static CopyPosition positionAfter(CopyProto step, StreamReply stored, long firstCopied, long nowNanos) {
        CopyPosition.Builder position = CopyPosition.newBuilder()
                .setOriginId(step.getOriginId())
                .setOriginIdentity(step.getOriginIdentity())
                .setLag(step.getLag())
                .setLast(step.getLast())
                .setActiveNanos(nowNanos);
        int copied = step.getSequencesCount();
        for (UnstoredRecords unstored : stored.getExceptionsList()) {
            if (unstored.hasError()) {
                copied = unstored.getIndex();
                position.setLast(step.getSequences(copied) - 1).setError(unstored.getError());
            }
        }
        return position.setFirst(firstCopied == 0 && copied > 0 ? step.getSequences(0) : firstCopied)
                .build();
    }
}
