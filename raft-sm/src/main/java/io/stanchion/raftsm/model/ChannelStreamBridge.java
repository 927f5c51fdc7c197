package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.ChannelExposure;
import io.stanchion.proto.ExposedNames;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.PatternOverlapIndex;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.Refusals;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.UnstoredRecords;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.limits.ChannelLimits;
import io.stanchion.raftsm.model.limits.ChannelPattern;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which channels are streams, and which are views of streams. An exposed channel becomes a view if a stream has its subject when the
 * channel is created, and otherwise a stream. Owned by the apply thread.
 */
public final class ChannelStreamBridge {

    private final MachineState state;
    private long conversions;

    ChannelStreamBridge(MachineState state) {
        this.state = state;
    }

    private ChannelExposure exposure() {
        return state.settings().jetStream().exposure();
    }

    /** The stream that takes the subject of this name; null if there is none. */
    private @Nullable Stream streamTaking(QualifiedName channel) {
        ByteString subject = ByteString.copyFromUtf8(channel.name());
        for (Stream stream : state.streams().of(exposure().accountOf(channel))) {
            if (stream.channel().isOfJetStream() && stream.takes(subject)) {
                return stream;
            }
        }
        return null;
    }

    // Channels

    /** Why clients of NATS Streaming cannot use a channel of this name, whether it exists or not; null if they can. */
    @Nullable
    Refusal refusal(String name) {
        Channel known = state.channel(name);
        if (known != null && !known.isView()) {
            return null;
        }
        QualifiedName channel = QualifiedName.of(name);
        if (!exposure().includes(channel)) {
            return known == null
                    ? null
                    : refusal(
                            Objects.requireNonNull(known.source().stream()),
                            "jetstream.expose does not include it any more");
        }
        if (known == null
                && !state.streams()
                        .trySpendOnSearch(exposure().accountOf(channel), ByteString.copyFromUtf8(channel.name()))) {
            return Refusals.of(Refusal.Code.OVERLOADED);
        }
        Stream viewed = known == null ? streamTaking(channel) : null;
        return viewed == null || canHaveViews(viewed.config())
                ? null
                : refusal(viewed, "a view needs the retention policy limits, and no subject transform");
    }

    private static boolean canHaveViews(StreamConfig config) {
        return config.getRetention() == StreamConfig.Retention.LIMITS && !config.hasSubjectTransform();
    }

    /** Why an operator cannot purge this channel; null unless it is a view. */
    public static @Nullable Refusal refusalToPurge(Channel channel) {
        return channel.isView()
                ? refusal(Objects.requireNonNull(channel.source().stream()), "purge that stream instead")
                : null;
    }

    private static Refusal refusal(Stream stream, String reason) {
        return Refusals.of(Refusal.Code.REFUSED_BY_STREAM, stream.config().getName(), reason);
    }

    /** Why an import or a dead letter cannot be stored in a channel of this name, because it is or would be a view; null if it can. */
    @Nullable
    Refusal refusalToStore(String name) {
        Channel known = state.channel(name);
        QualifiedName channel = QualifiedName.of(name);
        Stream viewed =
                known != null ? known.source().stream() : exposure().includes(channel) ? streamTaking(channel) : null;
        return viewed != null && viewed.channel().isOfJetStream()
                ? refusal(viewed, "only clients can publish to it")
                : null;
    }

    void onCreated(Channel channel, EffectCollector out) {
        QualifiedName name = QualifiedName.of(channel.name());
        if (exposure().includes(name)) {
            Stream viewed = streamTaking(name);
            if (viewed == null) {
                expose(channel, out);
            } else {
                channel.view(viewed.channel());
            }
        }
    }

    /** Follows the settings of a leader. A stream stays while JetStream is off, and while it has consumers: their positions would be lost. */
    public void configure(EffectCollector out) {
        if (!state.settings().jetStream().settings().getEnabled()) {
            return;
        }
        for (Channel channel : state.channels()) {
            QualifiedName name = QualifiedName.of(channel.name());
            boolean isWanted = exposure().includes(name);
            Stream stream = channel.stream();
            if (stream != null
                    && !(isWanted && stream.account().equals(exposure().accountOf(name)))
                    && !JetStreamMembers.areUsing(channel)) {
                hide(channel, out);
            }
            if (isWanted && channel.stream() == null && !channel.isView() && streamTaking(name) == null) {
                expose(channel, out);
            }
        }
    }

    /** Does nothing if another stream has the name. */
    private void expose(Channel channel, EffectCollector out) {
        QualifiedName name = QualifiedName.of(channel.name());
        String account = exposure().accountOf(name);
        StreamConfig config = StreamConfigMapper.initial(
                name.name(), state.settings().jetStream().settings());
        if (state.streams().get(account, config.getName()) == null) {
            state.streams().expose(account, channel, config, out);
            channel.consumers().forEach(consumer -> SharedDurables.share(state, consumer, out));
        }
    }

    /** Removes the stream of a channel, if it has one. The channel keeps its messages and durables. */
    void hide(Channel channel, EffectCollector out) {
        Stream stream = channel.stream();
        if (stream != null) {
            stream.consumers().onDeleted(out);
            state.streams().remove(stream);
            channel.attach(null);
            channel.changed();
        }
    }

    void onConverted() {
        conversions++;
    }

    /** How many channels have become ordinary streams since the restore. Not replicated. */
    public long conversions() {
        return conversions;
    }

    /** The name in the log of a channel that would be this stream once it is created; null if it would not. */
    public @Nullable String missingChannel(String account, String stream, String channel) {
        QualifiedName name = exposure().qualify(account, channel);
        boolean isMissing = ChannelPattern.isValid(channel)
                && !ChannelPattern.of(channel).isWildcard()
                && exposure().includes(account, channel)
                && ExposedNames.streamOf(channel).equals(stream)
                && state.channel(name.toString()) == null
                && state.streams().trySpendOnSearch(account, ByteString.copyFromUtf8(channel))
                && streamTaking(name) == null;
        return isMissing ? name.toString() : null;
    }

    // Streams

    /** The name in the log of the exposed channel that a new stream with this configuration would be; null if it is an ordinary stream. */
    public @Nullable String channelFor(String account, StreamConfig wanted) {
        String channel = wanted.getSubjectsCount() == 1 ? wanted.getSubjects(0) : "";
        if (!ChannelPattern.isValid(channel)
                || ChannelPattern.of(channel).isWildcard()
                || !exposure().includes(account, channel)) {
            return null;
        }
        StreamConfig initial =
                StreamConfigMapper.initial(channel, state.settings().jetStream().settings());
        return initial.getName().equals(wanted.getName())
                        && StreamConfigMapper.check(initial, wanted, ChannelLimits.NONE) == null
                ? exposure().qualify(account, channel).toString()
                : null;
    }

    /**
     * Returns why the channels of NATS Streaming do not allow a stream to have this configuration, or null if they do.
     *
     * @param stream null for a new one
     * @param added see {@link Streams#addedSubjects}
     */
    public @Nullable ApiError check(
            String account, @Nullable Stream stream, StreamConfig wanted, PatternOverlapIndex added) {
        if (stream instanceof ChannelBackedStream) {
            return StreamConfigMapper.check(
                    stream.config(), wanted, state.limitsOf(stream.channel().name()));
        }
        SubjectFilter subjects = SubjectFilter.of(wanted.getSubjectsList());
        for (Channel view :
                stream == null ? List.<Channel>of() : stream.channel().views()) {
            String subject = QualifiedName.of(view.name()).name();
            if (!canHaveViews(wanted) || wanted.getSubjectsCount() == 0 || !subjects.matches(view.subject())) {
                return JetStreamError.STREAM_HAS_VIEW.with(subject);
            }
        }
        return added.patterns().isEmpty() ? null : checkOverlap(account, added);
    }

    private @Nullable ApiError checkOverlap(String account, PatternOverlapIndex added) {
        for (Channel channel : state.channels()) {
            if (ownsSubjectIn(account, channel)
                    && !added.findOverlap(channel.subject().toStringUtf8()).isEmpty()) {
                return JetStreamError.CHANNEL_OVERLAPS.toProto();
            } else if (added.isExhausted()) {
                return JetStreamError.CONFIG_WORK_EXCEEDED.with(
                        "too many channels to compare in this account, use fewer");
            }
        }
        return null;
    }

    private boolean ownsSubjectIn(String account, Channel channel) {
        return !channel.isView()
                && exposure().accountOf(QualifiedName.of(channel.name())).equals(account);
    }

    /** Whether a stream has this configuration already. */
    public static boolean hasConfig(Stream stream, StreamConfig wanted) {
        StreamConfig present = stream.config();
        if (!(stream instanceof ChannelBackedStream)) {
            return present.equals(wanted);
        }
        ChannelLimits limits = stream.channel().limits();
        return present.equals(StreamConfigMapper.withLimits(
                StreamConfigMapper.stored(wanted, present.getChannel()),
                limits.with(StreamConfigMapper.changedLimits(wanted, limits))));
    }

    /** Gives the stream of a channel a configuration that has passed {@link #check}. */
    public void update(ChannelBackedStream stream, StreamConfig wanted, EffectCollector out) {
        Channel channel = stream.channel();
        state.streams()
                .update(
                        stream,
                        StreamConfigMapper.stored(wanted, stream.config().getChannel()),
                        out);
        state.limit(
                channel,
                channel.ownLimits().toBuilder()
                        .mergeFrom(StreamConfigMapper.changedLimits(wanted, channel.limits()))
                        .build(),
                out);
        if (channel.hasOwnAgeLimit()) {
            out.add(new Effect.MessagesExpire());
        }
        channel.enforce(out);
    }

    /** Whether a client of NATS Streaming is subscribed to a stream, or to a view of it. */
    public static boolean hasSubscribers(Stream stream) {
        return !stream.channel().hasNoOnlineSubscription()
                || !stream.channel().views().stream().allMatch(Channel::hasNoOnlineSubscription);
    }

    /** Stores a run of NATS Streaming in the stream of a view. Returns the records that the stream has refused, by their index in the run. */
    public SortedMap<Integer, Refusal> append(Channel view, int count, ByteString records, EffectCollector out) {
        Stream stream = Objects.requireNonNull(view.source().stream());
        ByteString run = StreamRecordCursor.withSubject(records, view.subject());
        JetStreamError error = stream.config().getSealed()
                ? JetStreamError.STREAM_SEALED
                : isWellFormed(run) ? null : JetStreamError.BAD_REQUEST;
        List<UnstoredRecords> unstored = error != null
                ? List.of(UnstoredRecords.newBuilder()
                        .setCount(count)
                        .setError(error.toProto())
                        .build())
                : stream.publish(run, List.of(), state.settings().jetStream(), out)
                        .getExceptionsList();
        view.touch(out.activeNanos());
        SortedMap<Integer, Refusal> refused = new TreeMap<>();
        for (UnstoredRecords part : unstored) {
            Refusal refusal = refusal(stream, JetStreamError.describe(part.getError()));
            for (int i = 0; i < part.getCount(); i++) {
                refused.put(part.getIndex() + i, refusal);
            }
        }
        return refused;
    }

    /** The log does not look into the records of NATS Streaming, but a stream does. */
    private static boolean isWellFormed(ByteString run) {
        return LargeMessageReference.tryParseRun(run) != null
                ? new StreamRecordCursor(run).next() && RunRecordCursor.count(run) == 1
                : StreamRecordCursor.count(run) > 0;
    }
}
