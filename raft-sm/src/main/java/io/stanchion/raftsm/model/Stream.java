package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.SourceNames;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamConfig.Retention;
import io.stanchion.proto.jetstream.StreamInfo;
import io.stanchion.proto.jetstream.StreamState;
import io.stanchion.proto.stream.LoadRow;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.proto.stream.StreamRow;
import io.stanchion.raftsm.budget.BudgetCharge;
import io.stanchion.raftsm.budget.MemoryCost;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.StreamChange;
import io.stanchion.raftsm.delivery.state.StreamChange.Cause;
import io.stanchion.raftsm.effect.Effect.MessageExpiresAt;
import io.stanchion.raftsm.effect.Effect.MessagesExpire;
import io.stanchion.raftsm.effect.Effect.TrimUnfinished;
import io.stanchion.raftsm.model.ReplicaEvent.MessagesToRepublish;
import io.stanchion.raftsm.model.limits.JetStreamLimits;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link Channel} that only a stream of JetStream has. It is stored in the row of the channel. Owned by the apply thread.
 *
 * <p>A command removes only as many messages as the {@link WorkBudget} of its entry allows. Ticks remove the rest: the oldest messages until the limits
 * of the stream hold, and in a sweep those that are beyond the limit of their subject, or that no consumer needs. They also remove the
 * rows of {@link PurgedRuns}. A publish removes little of that backlog, so its cost follows its own messages.
 */
public sealed class Stream permits ChannelBackedStream {
    /** A purge up to a later sequence means all messages. Consumers could not start at the messages that follow. */
    private static final long SKIPPED_TO_MAX = 1L << 61;

    /** Ticks follow each other for minutes after a large purge, and each publish waits for one. With a whole share, that would take 40 ms. */
    private static final long CLEANING_WORK = 256L * WorkBudget.ROW;

    /** A publish that needs the room of expired messages removes them in steps of this size. */
    private static final int ROOM_STEP_MESSAGES = 64;

    private final Streams streams;
    private final Channel channel;
    private final String account;
    private final long createdNanos;
    private final boolean isConverted;
    private MessageDeduplicationIndex ids;

    /** See {@link FastBatchOrder}. */
    private MessageDeduplicationIndex fastBatches;

    private final BudgetCharge charge;
    private final CopySources origins;

    private StreamConfig config;
    private StreamContent content;
    private LoadRow load;
    private StreamConsumers consumers = StreamConsumers.noneOf(this);

    /** The sequences that the sweep has yet to examine; 0 if there are none. */
    private long sweepFirst;

    private long sweepLast;
    /** See {@link #keepsUnclaimed}. */
    private long unclaimedLast;

    /** Whether a publish has found more expired messages than it could remove, and some are still left. */
    private boolean hasExpiryBacklog;

    /** What the totals of the account contain for this stream. */
    private StorageQuota.@Nullable Share counted;

    /** Null until it is needed, which is only if channels are exposed. */
    private @Nullable Subjects subjects;

    private record Subjects(SubjectFilter filter, int wildcards) {}

    private interface Expiry {
        /** Removes expired messages, and returns whether none is left. */
        boolean tryFinish(WorkBudget work, long messagesMax);
    }

    Stream(Streams streams, Channel channel, StreamRow stored) {
        this.streams = streams;
        this.channel = channel;
        account = stored.getAccount();
        createdNanos = stored.getCreatedNanos();
        isConverted = stored.getConverted();
        load = stored.getLoad();
        config = stored.getConfig();
        content = new StreamContent(streams.index(), stored.getContent(), channel.messages()::clockSteps);
        ids = new MessageDeduplicationIndex(streams.index(), streams::newId, stored.getMessageIds());
        fastBatches = new MessageDeduplicationIndex(streams.index(), streams::newId, stored.getFastBatches());
        origins = new CopySources(streams, this, config, stored.getOrigins());
        sweepFirst = stored.getSweepFirst();
        sweepLast = stored.getSweepLast();
        unclaimedLast = stored.getUnclaimedLast();
        hasExpiryBacklog = stored.getHasExpiryBacklog();
        charge = channel.budget().newCharge(channel.owner());
        charge.set(MemoryCost.ofStream(config) + origins.removedBytes());
        count();
    }

    StreamRow toRow() {
        StreamRow.Builder row = StreamRow.newBuilder()
                .setAccount(account)
                .setConfig(config)
                .setCreatedNanos(createdNanos)
                .setConverted(isConverted)
                .setContent(content.toRow())
                .setMessageIds(ids.toRow())
                .setSweepFirst(sweepFirst)
                .setSweepLast(sweepLast)
                .setUnclaimedLast(unclaimedLast)
                .setHasExpiryBacklog(hasExpiryBacklog);
        if (load.getSerializedSize() > 0) {
            row.setLoad(load);
        }
        origins.addTo(row);
        if (fastBatches.bytes() > 0) {
            row.setFastBatches(fastBatches.toRow());
        }
        return row.build();
    }

    public Channel channel() {
        return channel;
    }

    /** The default instance unless the stream comes from a backup or an import. */
    public LoadRow load() {
        return load;
    }

    void setLoad(LoadRow changed) {
        load = changed;
        channel.changed();
    }

    public String account() {
        return account;
    }

    public StreamConfig config() {
        return config;
    }

    final boolean hasCounters() {
        return config.getAllowMsgCounter();
    }

    /** The subject of the records that NATS Streaming has stored without one; empty unless the stream is or was a channel. */
    public String defaultSubject() {
        return isConverted ? QualifiedName.of(channel.name()).name() : config.getChannel();
    }

    /** Whether a {@link ChannelConversion} has made this stream. */
    boolean isConverted() {
        return isConverted;
    }

    /** Whether a message on this subject is for this stream. */
    public boolean takes(ByteString subject) {
        return config.getSubjectsCount() > 0 && subjects().filter.matches(subject);
    }

    int wildcardSubjects() {
        return subjects().wildcards;
    }

    private Subjects subjects() {
        if (subjects == null) {
            SubjectFilter filter = SubjectFilter.of(config.getSubjectsList());
            subjects = new Subjects(filter, (int) filter.patterns().stream()
                    .filter(pattern -> !pattern.isLiteral())
                    .count());
        }
        return subjects;
    }

    /** Must not be kept: a purge replaces it. */
    public StreamContent content() {
        return content;
    }

    /** The content that has a {@link RunManifest} for each of its runs; null if there is none. */
    @Nullable
    StreamContent indexed() {
        return content;
    }

    public StreamConsumers consumers() {
        return consumers;
    }

    public void attach(StreamConsumers newConsumers) {
        consumers = newConsumers;
    }

    /** Tells other servers this stream from an earlier stream of the same name. */
    public String identity() {
        return SourceNames.streamIdentity(createdNanos);
    }

    public CopySources origins() {
        return origins;
    }

    MessageDeduplicationIndex fastBatches() {
        return fastBatches;
    }

    MessageDeduplicationIndex ids() {
        return ids;
    }

    public StreamInfo info() {
        StreamContent present = content();
        StreamState.Builder state = StreamState.newBuilder()
                .setMessages(present.messages)
                .setBytes(present.bytes)
                .setFirstSeq(present.last == 0 ? 0 : present.first)
                .setFirstTimeNanos(firstTimeNanos())
                .setLastSeq(present.last)
                .setLastTimeNanos(channel.lastTimestampNanos())
                .setNumSubjects(present.subjects)
                .setNumDeleted(present.holes())
                .setConsumerCount(consumers.listedCount());
        StreamInfo.Builder info = StreamInfo.newBuilder()
                .setConfig(config())
                .setCreatedNanos(createdNanos)
                .setState(state);
        origins.addTo(info);
        return info.build();
    }

    long firstTimeNanos() {
        return content.firstTimeNanos;
    }

    // Commands

    /** Puts a checked configuration in force, for the stored messages too. */
    void configure(StreamConfig wanted, EffectCollector out) {
        long perSubject = wanted.getMaxMsgsPerSubject();
        boolean isTighter =
                perSubject > 0 && (config.getMaxMsgsPerSubject() <= 0 || perSubject < config.getMaxMsgsPerSubject());
        boolean isToInterest =
                wanted.getRetention() == Retention.INTEREST && config.getRetention() != Retention.INTEREST;
        if (isToInterest) {
            consumers.onUpdatedToInterest();
        }
        if (isTighter || isToInterest) {
            sweepLater(content.first, content.last);
        }
        if (wanted.getRetention() != config.getRetention()) {
            unclaimedLast = isToInterest && consumers.count() > 0 ? content.last : 0;
        }
        if (wanted.getDuplicateWindowNanos() > config.getDuplicateWindowNanos()) {
            ids.onWindowExtended(config.getDuplicateWindowNanos(), out.timeNanos());
        }
        config = wanted;
        subjects = null;
        origins.configure();
        charge.set(MemoryCost.ofStream(config) + origins.removedBytes());
        count();
        channel.changed();
        requestTicks(out);
    }

    /** Whether this message stays although no consumer has claimed it. It is older than the update to {@code interest}, and its consumer may follow. */
    final boolean keepsUnclaimed(long sequence) {
        return sequence <= unclaimedLast;
    }

    /** The caller releases these messages. */
    final void stopKeepingUnclaimed(long first) {
        if (first <= unclaimedLast) {
            unclaimedLast = first - 1;
            channel.changed();
        }
    }

    /** Tells a leader whether this stream needs ticks. */
    void requestTicks(EffectCollector out) {
        if (config.getMaxAgeNanos() > 0) {
            out.add(new MessagesExpire());
        }
        requestTimerTick(out);
    }

    /** Asks for a tick when the next TTL ends, or the next schedule is due. */
    final void requestTimerTick(EffectCollector out) {
        if (timerNanos() != MessageTimers.NONE) {
            out.add(new MessagesExpire());
            out.add(new MessageExpiresAt(timerNanos()));
        }
    }

    final boolean allowsTimers() {
        return config.getAllowMsgTtl() || config.getAllowMsgSchedules();
    }

    private long timerNanos() {
        return Math.min(content.timers.expiryNanos, scheduleDueNanos());
    }

    /** No schedule is due before this time. */
    final long scheduleDueNanos() {
        return mayGenerateMessages() ? content.timers.dueNanos : MessageTimers.NONE;
    }

    /** Whether the server may add subject delete markers and the messages of schedules. */
    final boolean mayGenerateMessages() {
        return !config.getSealed() && !config.hasMirror();
    }

    /** No message expires before this time; {@code Long.MAX_VALUE} for never. */
    long expiryNanos() {
        return Math.min(MessageExpiry.ageDeadlineNanos(config, content), content.timers.expiryNanos);
    }

    public StreamReply publish(
            ByteString records, List<PublishConditions> conditions, JetStreamLimits limits, EffectCollector out) {
        return publish(records, limits, out, publication -> publication.apply(conditions));
    }

    /** Stores all records, or replies with the error of the first one that is refused. */
    public final StreamReply publishAtomically(
            ByteString records, List<PublishConditions> conditions, JetStreamLimits limits, EffectCollector out) {
        return config.getAllowAtomic()
                ? publish(records, limits, out, publication -> publication.applyAtomically(conditions))
                : StreamReply.newBuilder()
                        .setError(JetStreamError.ATOMIC_PUBLISH_DISABLED.toProto())
                        .build();
    }

    final StreamReply publish(
            ByteString records,
            JetStreamLimits limits,
            EffectCollector out,
            Function<StreamAppender, StreamReply> action) {
        expireIds(out);
        if (config.getAllowMsgTtl() && hasExpiredMessage(out)) {
            expireBefore(records, limits, (work, max) -> expireWithTimers(work, max, out));
        }
        long formerTimerNanos = timerNanos();
        StreamContentEditor editor = edit(Cause.LIMITS, out);
        if (!config.getAllowMsgTtl() && hasExpiredMessage(out)) {
            expireBefore(records, limits, (work, max) -> editor.spending(work, () -> enforceAge(editor, max, out)));
        }
        setExpiryBacklog(hasExpiredMessage(out));
        boolean wasEmpty = content.messages == 0;
        long formerLast = content.last;
        StreamReply reply = action.apply(new StreamAppender(this, editor, room(limits), records, out));
        displace(editor);
        editor.removePurged(content.last - formerLast); // so that the index shrinks at any rate of publishing
        editor.finish();
        if (!hasExpiryBacklog) {
            expireWithTimers(work(), Long.MAX_VALUE, out); // a mirror may have copied expired messages
        }
        requestTrim(out);
        if (timerNanos() < formerTimerNanos) {
            requestTimerTick(out);
        }
        if (wasEmpty && expiryNanos() != Long.MAX_VALUE) {
            out.add(new MessageExpiresAt(expiryNanos()));
        }
        return reply;
    }

    /**
     * Removes expired messages before the checks of a publish: all if they are few, otherwise one for each new message, and as many bytes as the new
     * messages need in a full stream. So expiry keeps up with any rate. The rest stays visible to the checks, as to readers, until a tick removes it.
     */
    private void expireBefore(ByteString records, JetStreamLimits limits, Expiry expiry) {
        long formerBytes = content.bytes;
        if (!hasExpiryBacklog && expiry.tryFinish(backlogWork(), Long.MAX_VALUE)) {
            return;
        }
        long added = 0;
        long addedBytes = 0;
        for (StreamRecordCursor record = new StreamRecordCursor(records); record.next(); added++) {
            addedBytes += StreamAppender.sizeOfMessage(config, record.subject(), record);
        }
        boolean isFinished =
                expiry.tryFinish(WorkBudget.ofCommand(added * StreamAppender.workPerMessage(content)), added);
        long bytesMax = Math.max(formerBytes, refusedAboveBytes(limits));
        while (!isFinished && content.bytes + addedBytes > bytesMax && work().isLeft()) {
            isFinished = expiry.tryFinish(work(), ROOM_STEP_MESSAGES);
        }
    }

    private void setExpiryBacklog(boolean isLeft) {
        if (isLeft != hasExpiryBacklog) {
            hasExpiryBacklog = isLeft;
            channel.changed();
        }
    }

    private long refusedAboveBytes(JetStreamLimits limits) {
        boolean isRefusing = config.getDiscard() == StreamConfig.Discard.NEW && config.getMaxBytes() > 0;
        return Math.min(room(limits).bytes(), isRefusing ? config.getMaxBytes() : Long.MAX_VALUE);
    }

    /** Stores subject delete markers, or the message of a schedule. The caller must {@link #finish} the editor. */
    final StreamReply storeGenerated(
            StreamContentEditor editor,
            ByteString records,
            List<PublishConditions> conditions,
            StorageQuota.Room room,
            EffectCollector out) {
        StreamReply reply = new StreamAppender(this, editor, room, records, out).generate(conditions);
        if (sweepLast == 0) { // the sweep may bring the totals below their limits
            displace(editor);
        }
        return reply;
    }

    final WorkBudget work() {
        return streams.work(account);
    }

    final StorageQuota.Room room(JetStreamLimits limits) {
        return streams.quota().room(account, Objects.requireNonNull(counted), limits);
    }

    public StreamReply purge(PurgeProto request, EffectCollector out) {
        StreamContentEditor editor = edit(Cause.PURGE, out);
        StreamReply reply = new StreamPurge(editor, request).apply(channel.id());
        finish(editor, out);
        if (skipsSequences(request)) {
            edit(Cause.PURGE, out).skipTo(request.getSequence() - 1, channel.lastTimestampNanos());
        }
        return reply;
    }

    /** A mirror would never copy the messages with the skipped sequences. */
    private boolean skipsSequences(PurgeProto request) {
        return request.getMaySkip()
                && request.getSequence() > content.last + 1
                && request.getSequence() <= SKIPPED_TO_MAX
                && SubjectFilter.of(request.getFilter()).isAll()
                && !config.hasMirror();
    }

    /** Returns false if there is no such message. */
    public boolean tryDelete(long sequence, EffectCollector out) {
        RunManifest run = sequence < content.first ? null : content.runFrom(sequence);
        if (run == null || run.next(sequence) != sequence) {
            return false;
        }
        StreamContentEditor editor = edit(Cause.DELETE, out);
        editor.remove(run, sequence);
        editor.finish();
        return true;
    }

    /** Removes the messages in {@code first..last} that the retention policy does not keep, see {@link StreamConsumers#neededOf}. */
    public void release(long first, long last, EffectCollector out) {
        release(SequenceRanges.of(first, last), out);
    }

    /** As {@link #release(long, long, EffectCollector)}, for several ranges in one change. */
    public void release(SequenceRanges ranges, EffectCollector out) {
        if (config.getRetention() == Retention.LIMITS) {
            return;
        }
        StreamContentEditor editor = edit(Cause.RETENTION, out);
        for (int i = 0; i < ranges.ranges(); i++) {
            long last = Math.min(ranges.last(i), content.last);
            long first = Math.max(ranges.first(i), content.first);
            sweepLater(editor.removeIf(first, last, this::unneededOf), last);
        }
        finish(editor, out);
    }

    private LongPredicate unneededOf(ByteString subject) {
        if (config.getRetention() == Retention.LIMITS) {
            return sequence -> false;
        }
        return neededOf(subject, streams.work(account)).negate();
    }

    final WorkBudget backlogWork() {
        return streams.backlogWork(account);
    }

    final WorkBudget counterWork() {
        return streams.counterWork(account);
    }

    final WorkBudget subjectCountWork() {
        return streams.subjectCountWork(account);
    }

    final WorkBudget askingWork() {
        return streams.askingWork(account);
    }

    /** Whether it would take too long to find the consumers of this subject. Then {@link #neededOf} may keep messages that nobody needs. */
    final boolean hasTooManyFiltersFor(ByteString subject) {
        return new MatchingCost(subject)
                .isExcessive(consumers.candidatesFor(subject).filters());
    }

    /** Which messages of a subject the retention policy keeps. Spends work now, and for each message that is tested. */
    final LongPredicate neededOf(ByteString subject, WorkBudget work) {
        StreamConsumers.Candidates asked = consumers.candidatesFor(subject);
        int filters = asked.filters() + streams.copies().filterCount(this);
        MatchingCost cost = new MatchingCost(subject);
        work.spend(cost.of(filters));
        LongPredicate byConsumers =
                cost.isExcessive(asked.filters()) ? consumers.possiblyNeededOf(subject) : consumers.neededOf(subject);
        LongPredicate isNeeded = streams.copies().neededOf(this, subject, byConsumers);
        return sequence -> {
            work.spend(asked.consumers() / WorkBudget.CONSUMERS_PER_MESSAGE);
            return isNeeded.test(sequence);
        };
    }

    /** Removes what is beyond the limits, as far as the work of this entry allows. Returns whether nothing is left. */
    boolean enforce(EffectCollector out) {
        expireIds(out);
        if (content.timers.isAdjusting()) {
            content.timers.adjust(content, out.timeNanos(), work());
            channel.changed();
        }
        expireWithTimers(work(), Long.MAX_VALUE, out);
        if (isBeyondLimits(out)) {
            StreamContentEditor editor = edit(Cause.LIMITS, out);
            enforceAge(editor, Long.MAX_VALUE, out);
            sweep(editor);
            if (sweepLast == 0) { // the sweep may bring the totals below their limits
                enforceTotals(editor, 0, 0);
            }
            work().reserve(Math.max(0, work().left() - CLEANING_WORK));
            editor.removePurged(Long.MAX_VALUE);
            work().releaseReserve();
            editor.finish();
        }
        setExpiryBacklog(hasExpiryBacklog && hasExpiredMessage(out));
        return !isBeyondLimits(out);
    }

    boolean isBeyondLimits(EffectCollector out) {
        return sweepLast != 0
                || !content.purged.isEmpty()
                || content.timers.isAdjusting()
                || isBeyondTotals(0, 0)
                || hasExpiredMessage(out);
    }

    /** With {@code discard: new}, these limits only refuse messages. An update that lowers them removes nothing. */
    private boolean isBeyondTotals(long messagesKept, long bytesKept) {
        return ((config.getMaxMsgs() > 0 && content.messages > Math.max(config.getMaxMsgs(), messagesKept))
                        || (config.getMaxBytes() > 0 && content.bytes > Math.max(config.getMaxBytes(), bytesKept)))
                && config.getDiscard() != StreamConfig.Discard.NEW;
    }

    private boolean hasExpiredMessage(EffectCollector out) {
        return expiryNanos() <= out.timeNanos();
    }

    /**
     * Takes the place of {@link #enforceAge} if the stream allows TTLs. Each marker replaces a message, so markers need no room in the account.
     * Returns whether no expired message is left.
     */
    private boolean expireWithTimers(WorkBudget work, long messagesMax, EffectCollector out) {
        if (config.getAllowMsgTtl() && hasExpiredMessage(out)) {
            StreamContentEditor editor = new StreamContentEditor(this, work, Cause.LIMITS, out);
            ByteString markers = new MessageExpiry(this, editor, out.timeNanos()).apply(messagesMax);
            editor.finish();
            channel.changed();
            if (!markers.isEmpty()) {
                StreamContentEditor marking = edit(Cause.LIMITS, out);
                storeGenerated(marking, markers, List.of(), StorageQuota.Room.ANY, out);
                finish(marking, out);
                requestTimerTick(out);
            }
        }
        return !hasExpiredMessage(out);
    }

    /** Returns whether no expired message is left. */
    private boolean enforceAge(StreamContentEditor editor, long messagesMax, EffectCollector out) {
        long messagesBefore = content.messages;
        while (!config.getAllowMsgTtl()
                && messagesBefore - content.messages < messagesMax
                && hasExpiredMessage(out)
                && editor.work().isLeft()) {
            editor.removeFirst();
        }
        return !hasExpiredMessage(out);
    }

    /** Removes the oldest messages in place of those that the editor has stored. An earlier excess, as after a lowered limit, is left to ticks. */
    final void displace(StreamContentEditor editor) {
        enforceTotals(editor, editor.messagesBefore(), editor.bytesBefore());
    }

    /** Enforces the limits of count and size, as if they were at least this high. */
    private void enforceTotals(StreamContentEditor editor, long messagesKept, long bytesKept) {
        while (isBeyondTotals(messagesKept, bytesKept) && editor.work().isLeft()) {
            editor.removeFirst();
        }
    }

    /** A new term has moved the log's clock, forward or back. */
    final void onClockSet(long byNanos) {
        boolean hasChanged = ids.onClockSet(byNanos);
        hasChanged |= fastBatches.onClockSet(byNanos);
        if (byNanos < 0 && !content.timers.isEmpty()) {
            content.timers.beginAdjusting();
            hasChanged = true;
        }
        if (hasChanged) {
            channel.changed();
        }
    }

    void expireIds(EffectCollector out) {
        boolean hadBatches = fastBatches.expire(FastBatchOrder.WINDOW_NANOS, out.timeNanos());
        if (ids.expire(config.getDuplicateWindowNanos(), out.timeNanos()) || hadBatches) {
            count();
            channel.changed();
        }
    }

    void sweepLater(long first, long last) {
        if (first <= last) {
            sweepFirst = sweepLast == 0 ? first : Math.min(sweepFirst, first);
            sweepLast = Math.max(sweepLast, last);
            channel.changed();
        }
    }

    /** The sweep ascends, so it meets the oldest messages of a subject first. A limit per subject waits until the rows of the subjects count no purged messages. */
    private void sweep(StreamContentEditor editor) {
        if (sweepLast == 0 || (config.getMaxMsgsPerSubject() > 0 && !content.purged.isEmpty())) {
            return;
        }
        long messagesMax = config.getMaxMsgsPerSubject() > 0 ? config.getMaxMsgsPerSubject() : Long.MAX_VALUE;
        sweepFirst = editor.removeIf(sweepFirst, sweepLast, subject -> {
            SubjectRow row = Objects.requireNonNull(editor.subject(subject));
            return unneededOf(subject).or(sequence -> sequence < row.keepFrom || row.messages > messagesMax);
        });
        if (sweepFirst > sweepLast) {
            sweepFirst = 0;
            sweepLast = 0;
        }
        channel.changed();
    }

    final StreamContentEditor edit(Cause cause, EffectCollector out) {
        return new StreamContentEditor(this, streams.work(account), cause, out);
    }

    final void finish(StreamContentEditor editor, EffectCollector out) {
        editor.finish();
        requestTrim(out);
    }

    private void requestTrim(EffectCollector out) {
        if (isBeyondLimits(out)) {
            out.add(new TrimUnfinished());
        }
    }

    /** Replaces the stream of a converted channel. It takes over the objects, because the cached rows of the index refer to them. */
    final void succeed(Stream former, StreamContent indexed) {
        MessageDeduplicationIndex empty = ids;
        ids = former.ids;
        former.ids = empty;
        MessageDeduplicationIndex noBatches = fastBatches;
        fastBatches = former.fastBatches;
        former.fastBatches = noBatches;
        former.delete();
        content = indexed;
        channel.messages().keep(content.first, content.bytes, content.offloadedBytes);
        count();
    }

    /** Releases everything that this part of the channel holds. */
    void delete() {
        streams.index().drop(content.space);
        ids.dropAll();
        fastBatches.dropAll();
        streams.quota().replace(account, counted, null);
        charge.close();
    }

    // For the editor

    /** @param bytes the size of the messages, as JetStream counts it */
    void store(RunManifest run, ByteString records, long bytes, EffectCollector out) {
        long before = channel.bytes();
        channel.store(run.length(), run.timestampNanos(), records, out);
        streams.addOverhead(bytes - (channel.bytes() - before));
    }

    final void republish(List<MessagesToRepublish.Message> messages) {
        streams.addEvent(new MessagesToRepublish(account, channel.id(), config, messages));
    }

    /** Drops all messages at once, and returns the new content. */
    StreamContent replaceContent() {
        streams.index().drop(content.space);
        content = new StreamContent(
                streams.index(),
                StreamContent.emptyRow(streams.newId(), content.last, content.version),
                channel.messages()::clockSteps);
        return content;
    }

    void onChanged(StreamChange change, EffectCollector out) {
        channel.messages().keep(content.first, content.bytes, content.offloadedBytes);
        count();
        consumers.onChanged(change, out);
        if (!change.stored().isEmpty()) {
            streams.announceCopies(account, streams.copies().targetsOf(this));
        }
        for (Channel view : channel.views()) {
            out.onMemberChanged(view);
        }
    }

    final void count() {
        StorageQuota.Share share = new StorageQuota.Share(
                config.getStorage(),
                config.getNumReplicas(),
                content.bytes,
                Math.max(0, config.getMaxBytes()),
                ids.bytes() + fastBatches.bytes());
        streams.quota().replace(account, counted, share);
        counted = share;
    }
}
