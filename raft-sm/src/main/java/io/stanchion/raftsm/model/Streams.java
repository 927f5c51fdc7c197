package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.PatternOverlapIndex;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.SortedSubjectIndex;
import io.stanchion.proto.jetstream.AccountUsage;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamConfig.Retention;
import io.stanchion.proto.record.ChannelRecord;
import io.stanchion.proto.stream.LoadProto;
import io.stanchion.proto.stream.LoadRow;
import io.stanchion.proto.stream.StreamRow;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.effect.Effect.MessageExpiresAt;
import io.stanchion.raftsm.effect.Effect.TrimUnfinished;
import io.stanchion.raftsm.model.ReplicaEvent.CopiesDue;
import io.stanchion.raftsm.model.ReplicaEvent.StreamChanged;
import io.stanchion.raftsm.model.limits.JetStreamLimits;
import io.stanchion.raftsm.model.row.DirtyRows;
import io.stanchion.raftsm.model.row.RunIndex;
import io.stanchion.raftsm.model.row.StoreTotals;
import io.stanchion.raftsm.model.row.StreamRowCache;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The streams of all accounts. They have a namespace of their own, and the limits of NATS Streaming's channels do not apply to them. Owned by the
 * apply thread.
 */
public final class Streams {
    /** The greatest first sequence. Leaves room for more messages than a stream can ever get. */
    private static final long FIRST_SEQUENCE_MAX = 1L << 62;

    /** Spreads the bits of a time, whose lowest digits may always be the same. */
    private static final long HASH_FACTOR = 0x9e3779b97f4a7c15L;

    /** Further accounts wait for the next tick, which follows at once. */
    private static final int TICK_ACCOUNTS_MAX = 16;

    /** Each batch may spend this fraction of a share, however few messages it has. So it must be far below a gateway's window of apply time. */
    private static final int BACKLOG_PARTS = 16;

    /** Bounds memory and time. More subjects are treated like {@code >}. Apply decides by it, because it limits the steps of a comparison. */
    private static final int INDEXED_SUBJECTS_MAX = 8;

    private final DirtyRows changeLog;
    private final RunIndex runs;
    private final LongSupplier ids;
    private final DeletedConsumers deletedConsumers;
    private final TreeMap<Long, Stream> byId = new TreeMap<>();
    private final TreeMap<Name, Stream> byName = new TreeMap<>();

    /** The IDs of the streams of each account. No index is empty. */
    private final Map<String, SortedSubjectIndex> bySubject = new TreeMap<>();

    private final StagedStreams staged = new StagedStreams();
    private final StorageQuota quota = new StorageQuota();
    private final StreamSourceGraph copies = new StreamSourceGraph(this);
    private final StoreTotals totals = new StoreTotals();
    private List<ReplicaEvent> events = List.of();

    /** By account, for the present entry. */
    private Map<String, WorkBudget> work = new TreeMap<>();

    private final Map<String, WorkBudget> askingWork = new TreeMap<>();
    private final Map<String, WorkBudget> counterWork = new TreeMap<>();
    private final Map<String, WorkBudget> subjectCountWork = new TreeMap<>();
    private final Map<String, WorkBudget> backlogWork = new TreeMap<>();
    private long overheadBytes;

    private record Name(String account, String name) implements Comparable<Name> {
        @Override
        public int compareTo(Name other) {
            int order = account.compareTo(other.account);
            return order != 0 ? order : name.compareTo(other.name);
        }
    }

    /** @param ids gives IDs that no channel has had */
    Streams(DirtyRows changeLog, RunIndex runs, LongSupplier ids, DeletedConsumers deletedConsumers) {
        this.changeLog = changeLog;
        this.runs = runs;
        this.ids = ids;
        this.deletedConsumers = deletedConsumers;
    }

    public @Nullable Stream get(String account, String name) {
        return byName.get(new Name(account, name));
    }

    public StagedStreams staged() {
        return staged;
    }

    /** Also finds a staged stream. */
    public @Nullable Stream byId(long channelId) {
        Stream active = byId.get(channelId);
        return active != null ? active : staged.byId(channelId);
    }

    /** The active streams, and then the staged ones. */
    List<Stream> stored() {
        List<Stream> stored = new ArrayList<>(byId.values());
        stored.addAll(staged.all());
        return stored;
    }

    /** The oldest first. */
    public Collection<Stream> all() {
        return byId.values();
    }

    /** The channels of the streams, except for those of NATS Streaming. */
    public List<Channel> ownChannels() {
        return stored().stream()
                .map(Stream::channel)
                .filter(Channel::isOfJetStream)
                .toList();
    }

    /** The streams of an account, ordered by name. */
    public Collection<Stream> of(String account) {
        return byName.subMap(new Name(account, ""), new Name(account + '\0', ""))
                .values();
    }

    /** The streams of an account whose subjects may overlap with these patterns, ordered by name. */
    public Collection<Stream> candidatesFor(String account, List<String> patterns) {
        List<String> keys = keysOf(patterns);
        SortedSubjectIndex index = bySubject.get(account);
        if (index == null || keys.contains("")) {
            return of(account);
        }
        Map<String, Stream> found = new TreeMap<>();
        for (String key : keys) {
            index.forEachOverlapping(key, id -> {
                Stream stream = Objects.requireNonNull(byId.get(id));
                found.put(stream.config().getName(), stream);
            });
        }
        return found.values();
    }

    private static List<String> keysOf(List<String> subjects) {
        return subjects.size() > INDEXED_SUBJECTS_MAX
                ? List.of("")
                : subjects.stream()
                        .map(ByteString::copyFromUtf8)
                        .map(SortedSubjectIndex::keyOf)
                        .distinct()
                        .toList();
    }

    private void addToIndexes(Stream stream) {
        copies.add(stream);
        for (String key : keysOf(stream.config().getSubjectsList())) {
            bySubject
                    .computeIfAbsent(stream.account(), first -> new SortedSubjectIndex())
                    .add(key, stream.channel().id());
        }
    }

    private void removeFromIndexes(Stream stream) {
        copies.remove(stream);
        for (String key : keysOf(stream.config().getSubjectsList())) {
            SortedSubjectIndex index = Objects.requireNonNull(bySubject.get(stream.account()));
            index.remove(key, stream.channel().id());
            if (index.isEmpty()) {
                bySubject.remove(stream.account());
            }
        }
    }

    public AccountUsage usage(String account) {
        Map<Integer, Integer> consumers = new TreeMap<>();
        for (Stream stream : of(account)) {
            consumers.merge(stream.config().getNumReplicas(), stream.consumers().listedCount(), Integer::sum);
        }
        return quota.usage(account, consumers);
    }

    /** The active streams with a greater ID, the oldest first. */
    Collection<Stream> afterId(long id) {
        return byId.tailMap(id, false).values();
    }

    long offloadedBytes() {
        return totals.offloadedBytes();
    }

    /** The size of the messages of all streams. */
    public long bytes() {
        return totals.bytes();
    }

    /**
     * How much more {@link #bytes} has counted for the messages that were appended since the restore than their records take. The store needs
     * it to tell how much was deleted. Not replicated.
     */
    public long overheadBytes() {
        return overheadBytes;
    }

    void addOverhead(long bytes) {
        overheadBytes += bytes;
    }

    /** What the present entry may still do for an account. */
    WorkBudget work(String account) {
        return shareOf(account, work);
    }

    /** How much the publishes of an account in the present entry may still match their subjects with filters. */
    WorkBudget askingWork(String account) {
        return shareOf(account, askingWork);
    }

    /** How much the increments of an account in the present batch may still store as the sources of their counters. */
    WorkBudget counterWork(String account) {
        return shareOf(account, counterWork);
    }

    /** How much the publishes of an account in the present batch may still read to count the messages of a subject beside purged ones. */
    WorkBudget subjectCountWork(String account) {
        return shareOf(account, subjectCountWork);
    }

    /** How much the publishes of an account in the present batch may still remove of what is left to ticks. */
    WorkBudget backlogWork(String account) {
        return backlogWork.computeIfAbsent(account, first -> WorkBudget.ofShare(BACKLOG_PARTS));
    }

    private static WorkBudget shareOf(String account, Map<String, WorkBudget> shares) {
        return shares.computeIfAbsent(account, first -> WorkBudget.ofShare(1));
    }

    /** A mirror answers direct gets if its origin does, whatever the request says. */
    public StreamConfig withInherited(String account, StreamConfig wanted) {
        Stream origin = wanted.hasMirror() && !wanted.getMirror().hasExternal()
                ? get(account, wanted.getMirror().getName())
                : null;
        return origin == null
                ? wanted
                : wanted.toBuilder()
                        .setMirrorDirect(origin.config().getAllowDirect())
                        .build();
    }

    void beginBatch() {
        askingWork.clear();
        counterWork.clear();
        subjectCountWork.clear();
        backlogWork.clear();
        work.clear();
    }

    /** Pays for asking each stream of an account whether it {@link Stream#takes} a subject. Returns false if the present entry has asked too much. */
    boolean trySpendOnSearch(String account, ByteString subject) {
        WorkBudget asking = askingWork(account);
        MatchingCost matching = new MatchingCost(subject);
        long cost = 0;
        for (Stream stream : of(account)) {
            cost += matching.ofSearch(stream.wildcardSubjects());
        }
        boolean isAllowed = cost == 0 || asking.isLeft();
        asking.spend(cost);
        return isAllowed;
    }

    /** Adds a channel whose row has a stream. */
    public void restore(long id, ChannelRecord stored) {
        BudgetOwner creator = BudgetOwner.of(stored.getName(), stored.getUser(), stored.getSource());
        Channel channel = new Channel(changeLog, runs, totals, id, stored.getName(), creator, stored.getIncarnation());
        channel.restore(stored);
        add(channel, stored.getStream());
    }

    /** Adds the stream of a channel from its row. */
    public Stream add(Channel channel, StreamRow row) {
        Stream stream = row.getConfig().getChannel().isEmpty()
                ? new Stream(this, channel, row)
                : new ChannelBackedStream(this, channel, row);
        channel.attach(stream);
        if (row.getLoad().getStaged()) {
            staged.add(stream);
        } else {
            register(stream);
        }
        return stream;
    }

    private void register(Stream stream) {
        addToIndexes(stream);
        byId.put(stream.channel().id(), stream);
        byName.put(new Name(stream.account(), stream.config().getName()), stream);
    }

    /** Adds an empty stream that no client sees until {@link #activate}. Its configuration has passed {@link #check}. */
    public Stream stage(
            String account, LoadProto.Begin begin, BudgetOwner creator, long logIndex, EffectCollector out) {
        boolean isImport = begin.getCreatedNanos() != 0;
        String name = channelName(account, begin.getConfig().getName());
        Channel channel = new Channel(changeLog, runs, totals, newId(), name, creator, logIndex);
        channel.changed();
        StreamRow row = StreamRow.newBuilder()
                .setAccount(account)
                .setConfig(begin.getConfig())
                .setCreatedNanos(isImport ? begin.getCreatedNanos() : out.timeNanos())
                .setContent(StreamContent.emptyRow(newId(), 0, 0))
                .setLoad(LoadRow.newBuilder()
                        .setStaged(true)
                        .setImported(isImport)
                        .setActiveNanos(out.activeNanos()))
                .build();
        Stream stream = add(channel, row);
        staged.requestTicks(out);
        return stream;
    }

    void activate(Stream stream, EffectCollector out) {
        staged.remove(stream);
        register(stream);
        stream.requestTicks(out);
        out.add(new TrimUnfinished()); // no limit has applied so far
        announce(stream, stream.config());
    }

    /**
     * Returns why a stream cannot have this configuration, or null if it can.
     *
     * @param stream null for a new one
     * @param added see {@link #addedSubjects}
     */
    public @Nullable ApiError check(
            String account,
            @Nullable Stream stream,
            StreamConfig wanted,
            PatternOverlapIndex added,
            JetStreamLimits limits) {
        ApiError error = stream == null ? checkFirstSequence(wanted) : checkUpdate(stream.config(), wanted);
        if (error == null && !added.patterns().isEmpty()) {
            error = checkOverlap(account, stream, added);
        }
        if (error == null) {
            error = copies.check(account, wanted);
        }
        if (error == null && !(stream instanceof ChannelBackedStream)) {
            error = stream == null
                    ? quota.check(account, null, 0, wanted, limits)
                    : quota.check(account, stream.config(), stream.content().bytes, wanted, limits);
        }
        return error != null || stream == null ? error : stream.consumers().checkUpdate(wanted);
    }

    private static @Nullable ApiError checkFirstSequence(StreamConfig wanted) {
        return Long.compareUnsigned(wanted.getFirstSeq(), FIRST_SEQUENCE_MAX) > 0
                ? JetStreamError.INVALID_CONFIG.with("first sequence can not be above " + FIRST_SEQUENCE_MAX)
                : null;
    }

    private static @Nullable ApiError checkUpdate(StreamConfig present, StreamConfig wanted) {
        if (present.getStorage() != wanted.getStorage()) {
            return JetStreamError.STORAGE_NOT_UPDATABLE.toProto();
        } else if (present.getAllowMsgCounter() != wanted.getAllowMsgCounter()) {
            return JetStreamError.COUNTER_NOT_UPDATABLE.toProto();
        } else if (present.getPersistModeValue() != wanted.getPersistModeValue()) {
            return JetStreamError.PERSIST_MODE_NOT_UPDATABLE.toProto();
        } else if ((present.getRetention() == Retention.WORKQUEUE) != (wanted.getRetention() == Retention.WORKQUEUE)) {
            return JetStreamError.RETENTION_NOT_UPDATABLE.toProto();
        } else if (wanted.hasMirror() && !wanted.getMirror().equals(present.getMirror())) {
            return JetStreamError.MIRROR_NOT_UPDATABLE.toProto();
        } else if (present.getSealed() && !wanted.getSealed()) {
            return JetStreamError.CANNOT_UNSEAL.toProto();
        } else if (present.getAllowMsgTtl() && !wanted.getAllowMsgTtl()) {
            return JetStreamError.INVALID_CONFIG.with("message TTL status can not be disabled");
        } else if (present.getAllowMsgSchedules() && !wanted.getAllowMsgSchedules()) {
            return JetStreamError.INVALID_CONFIG.with("message schedules can not be disabled");
        } else if (present.getDenyDelete() && !wanted.getDenyDelete()) {
            return JetStreamError.CANNOT_CANCEL_DENY_DELETE.toProto();
        }
        return present.getDenyPurge() && !wanted.getDenyPurge()
                ? JetStreamError.CANNOT_CANCEL_DENY_PURGE.toProto()
                : null;
    }

    private @Nullable ApiError checkOverlap(String account, @Nullable Stream stream, PatternOverlapIndex added) {
        for (Stream other : candidatesFor(account, added.patterns())) {
            if (other != stream && added.overlapsAny(other.config().getSubjectsList())) {
                return JetStreamError.SUBJECTS_OVERLAP.toProto();
            } else if (added.isExhausted()) {
                return JetStreamError.CONFIG_WORK_EXCEEDED.with(
                        "too many subjects to compare in the streams of this account, use fewer");
            }
        }
        return null;
    }

    /**
     * The subjects of a configuration that its stream does not own yet. Only these need a check for overlaps, so an account that is too large
     * for that check can still change its streams. A command uses one index for streams and channels, and so has one limit for both.
     *
     * @param stream null for a new one. A staged stream owns no subjects either
     */
    public PatternOverlapIndex addedSubjects(@Nullable Stream stream, StreamConfig wanted) {
        Set<String> added = new LinkedHashSet<>(wanted.getSubjectsList());
        if (stream != null && byId.containsKey(stream.channel().id())) {
            stream.config().getSubjectsList().forEach(added::remove);
        }
        return PatternOverlapIndex.of(List.copyOf(added));
    }

    /** The name of a stream's channel. As for any channel, it tells which account is charged. */
    public static String channelName(String account, String name) {
        return new QualifiedName(account, name).toString();
    }

    /** Creates a stream whose configuration has passed {@link #check}. */
    public Stream create(String account, StreamConfig config, BudgetOwner creator, long logIndex, EffectCollector out) {
        String name = channelName(account, config.getName());
        Channel channel = new Channel(changeLog, runs, totals, newId(), name, creator, logIndex);
        channel.beginAt(Math.max(1, config.getFirstSeq()));
        StreamRow row = StreamRow.newBuilder()
                .setAccount(account)
                .setConfig(config)
                .setCreatedNanos(out.timeNanos())
                .setContent(StreamContent.emptyRow(newId(), channel.last(), 0))
                .build();
        Stream stream = add(channel, row);
        stream.requestTicks(out);
        announce(stream, config);
        return stream;
    }

    /** Makes a channel of NATS Streaming a stream. No other stream may have its name or its subject. */
    public Stream expose(String account, Channel channel, StreamConfig config, EffectCollector out) {
        StreamRow row = StreamRow.newBuilder()
                .setAccount(account)
                .setConfig(config)
                .setCreatedNanos(out.timeNanos())
                .setContent(StreamContent.emptyRow(newId(), channel.last(), 0).toBuilder()
                        .setFirst(channel.first()))
                .build();
        Stream stream = add(channel, row);
        channel.changed();
        announce(stream, config);
        return stream;
    }

    /** Replaces the stream of a channel whose {@link ChannelConversion} has caught up. The caller moves the consumers. */
    Stream convert(ChannelBackedStream former, StreamConfig config, EffectCollector out) {
        Channel channel = former.channel();
        StreamContent indexed = former.takeConversion();
        removeFromIndexes(former);
        addOverhead(indexed.bytes - channel.bytes());
        channel.messages().leaveToStream(totals);
        Stream stream = add(
                channel,
                former.toRow().toBuilder()
                        .setConfig(config)
                        .clearMessageIds()
                        .clearFastBatches()
                        .setConverted(true)
                        .build());
        stream.succeed(former, indexed);
        stream.requestTicks(out);
        announce(stream, config);
        return stream;
    }

    /** Gives a stream a configuration that has passed {@link #check}. */
    public void update(Stream stream, StreamConfig config, EffectCollector out) {
        boolean hadOrigins = !stream.origins().all().isEmpty();
        removeFromIndexes(stream);
        stream.configure(config, out);
        addToIndexes(stream);
        if (!stream.enforce(out) || hadOrigins) {
            out.add(new TrimUnfinished());
        }
        announce(stream, config);
    }

    /** Removes the stream part of a channel that is being deleted, or is not exposed any more. */
    public void remove(Stream stream) {
        if (stream.load().getStaged()) {
            staged.remove(stream);
            stream.delete();
            return;
        }
        removeFromIndexes(stream);
        deletedConsumers.add(stream);
        stream.delete();
        byId.remove(stream.channel().id());
        byName.remove(new Name(stream.account(), stream.config().getName()));
        announce(stream, null);
    }

    /** Removes the messages beyond the limits of all streams, or asks for another tick. Returns whether nothing is left. */
    public boolean enforceLimits(EffectCollector out) {
        boolean isFinished = enforceInTurns(out);
        long expiryNanos = Long.MAX_VALUE;
        for (Stream stream : byId.values()) {
            expiryNanos = Math.min(expiryNanos, stream.expiryNanos());
            if (stream.scheduleDueNanos() <= out.timeNanos()) {
                announceCopies(stream.account(), List.of(stream.channel().id()));
            } else {
                expiryNanos = Math.min(expiryNanos, stream.scheduleDueNanos());
            }
        }
        if (!isFinished) {
            out.add(new TrimUnfinished());
            return false;
        }
        if (expiryNanos != Long.MAX_VALUE) {
            out.add(new MessageExpiresAt(expiryNanos));
        }
        return true;
    }

    /** Begins with another stream each time, and divides its own work among the accounts. So no busy stream or command can starve the other streams. */
    private boolean enforceInTurns(EffectCollector out) {
        List<Stream> beyond = new ArrayList<>();
        for (Stream stream : byId.values()) {
            try {
                stream.expireIds(out);
                if (stream.isBeyondLimits(out)) {
                    beyond.add(stream);
                }
            } catch (RuntimeException e) {
                throw new ChannelFaultException(stream.channel(), e);
            }
        }
        Collections.rotate(beyond, (int) ((out.timeNanos() * HASH_FACTOR) >>> Integer.SIZE));
        Map<String, WorkBudget> ofCommands = work;
        List<String> accounts = beyond.stream()
                .map(Stream::account)
                .distinct()
                .limit(TICK_ACCOUNTS_MAX)
                .toList();
        work = new TreeMap<>();
        accounts.forEach(account -> work.put(account, WorkBudget.ofShare(accounts.size())));
        boolean isFinished = true;
        for (Stream stream : beyond) {
            try {
                isFinished &= work.containsKey(stream.account()) && stream.enforce(out);
            } catch (RuntimeException e) {
                throw new ChannelFaultException(stream.channel(), e);
            }
        }
        work = ofCommands;
        return isFinished;
    }

    /** Tells a new leader which ticks the streams need. */
    public void beginTerm(EffectCollector out) {
        staged.requestTicks(out);
        for (Stream stream : byId.values()) {
            try {
                stream.channel().markAllDeliverable();
                stream.requestTicks(out);
                if (stream.isBeyondLimits(out)) {
                    out.add(new TrimUnfinished());
                }
            } catch (RuntimeException e) {
                throw new ChannelFaultException(stream.channel(), e);
            }
        }
    }

    private void announce(Stream stream, @Nullable StreamConfig config) {
        addEvent(new StreamChanged(
                stream.account(), stream.config().getName(), stream.channel().id(), config));
        if (config != null) {
            announceCopies(stream.account(), copies.targetsOf(stream));
            announceCopies(
                    stream.account(),
                    stream.origins().all().isEmpty()
                            ? List.of()
                            : List.of(stream.channel().id()));
        }
    }

    void announceCopies(String account, List<Long> targets) {
        if (!targets.isEmpty()) {
            addEvent(new CopiesDue(account, targets));
        }
    }

    void addEvent(ReplicaEvent event) {
        if (events.isEmpty()) {
            events = new ArrayList<>(2);
        }
        events.add(event);
    }

    /** The events since the last {@link #drainEvents}, in order. The caller must not change the list. */
    public List<ReplicaEvent> events() {
        return events;
    }

    /** Removes and returns the events since the last call, in order. */
    public List<ReplicaEvent> drainEvents() {
        List<ReplicaEvent> drained = events;
        events = List.of();
        return drained;
    }

    StreamRowCache index() {
        return changeLog.index();
    }

    StreamSourceGraph copies() {
        return copies;
    }

    StorageQuota quota() {
        return quota;
    }

    long newId() {
        return ids.getAsLong();
    }
}
