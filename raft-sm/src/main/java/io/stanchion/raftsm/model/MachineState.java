package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.Login;
import io.stanchion.proto.command.OwnLimitsProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.record.GatewayRecord;
import io.stanchion.proto.record.SessionRecord;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.budget.MemoryBudget;
import io.stanchion.raftsm.budget.MemoryCost;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.effect.Effect.ChannelCreated;
import io.stanchion.raftsm.effect.Effect.ChannelDeleted;
import io.stanchion.raftsm.effect.Effect.MessagesExpire;
import io.stanchion.raftsm.effect.Effect.SessionClosed;
import io.stanchion.raftsm.effect.Effect.TrimUnfinished;
import io.stanchion.raftsm.model.limits.ChannelLimits;
import io.stanchion.raftsm.model.limits.PatternLimits;
import io.stanchion.raftsm.model.limits.QualifiedPattern;
import io.stanchion.raftsm.model.limits.ReplicatedSettings;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.row.ChunkedData;
import io.stanchion.raftsm.model.row.Digest;
import io.stanchion.raftsm.model.row.DirtyRows;
import io.stanchion.raftsm.model.row.Fingerprint;
import io.stanchion.raftsm.model.row.IndexStore;
import io.stanchion.raftsm.model.row.LargeMessages;
import io.stanchion.raftsm.model.row.RollingDigest;
import io.stanchion.raftsm.model.row.RunIndex;
import io.stanchion.raftsm.model.row.StoreTotals;
import io.stanchion.raftsm.model.row.StoredRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The complete replicated state. Owned by the apply thread, except where a method says otherwise.
 *
 * <p>All collections are ordered. Where their order influences a decision, it is stored in the rows, so a restored machine decides exactly
 * like one that never stopped.
 */
public final class MachineState {
    private final DirtyRows changeLog;
    private final RunIndex runs;
    private final MachineHeader header;
    private final Channels channels = new Channels();
    private final StoreTotals storeTotals = new StoreTotals();
    private final Sessions sessions = new Sessions();
    private final InactivityTimers inactivityTimers;
    private final Subscriptions subscriptions;
    private final Streams streams;
    private final TreeMap<String, ProducerState> gateways = new TreeMap<>();
    private final DigestComparison comparison;
    private final DeletedConsumers deletedConsumers;
    private final ChannelStreamBridge bridge = new ChannelStreamBridge(this);

    MachineState(RunIndex runs, IndexStore index) {
        this.runs = runs;
        changeLog = new DirtyRows(index);
        header = new MachineHeader(changeLog);
        deletedConsumers = new DeletedConsumers(changeLog);
        inactivityTimers = new InactivityTimers(header);
        subscriptions = new Subscriptions(changeLog, header, inactivityTimers);
        streams = new Streams(changeLog, runs, header::newChannelId, deletedConsumers);
        comparison = new DigestComparison(changeLog, header, channels, streams);
        header.count(); // has a row even if nothing was ever changed
    }

    /**
     * Builds the state from all its rows; without rows, the empty state.
     *
     * @throws io.stanchion.raftsm.model.row.CorruptRowException if a row cannot be read
     * @throws IllegalStateException if the rows do not fit together: all nodes may have such rows, so this does not
     *     indicate a corrupt disk
     */
    public static MachineState restore(RunIndex runs, IndexStore index, Iterable<ChangeSet.Row> rows) {
        return new StateLoader(runs, index, rows).load();
    }

    /**
     * The memory that a stored machine is charged, without building it.
     *
     * @param meta the rows of the table {@link ChangeSet.Table#META}
     * @throws io.stanchion.raftsm.model.row.CorruptRowException if a row cannot be read
     */
    public static long memoryBytesOf(Iterable<ChangeSet.Row> meta) {
        return StateLoader.memoryBytesOf(meta);
    }

    /**
     * Removes and returns everything that changed since the last call. From then on the {@link RunIndex} must know the messages. The cost
     * depends on the number of changes only.
     */
    public ChangeSet drainChanges() {
        if (header.memoryBytes != budget().bytes()) {
            header.memoryBytes = budget().bytes();
            header.changed();
        }
        return changeLog.drain();
    }

    /**
     * Removes and returns the runs since the last call of this method or of {@link #drainChanges}. For a store that makes messages readable
     * at once and writes rows later. From then on the {@link RunIndex} must know these runs.
     */
    public List<ChangeSet.PutRun> drainRuns() {
        return changeLog.drainRuns();
    }

    /** The state of the comparison of this replica with the others. */
    public DigestComparison comparison() {
        return comparison;
    }

    /** Computes the digest from all rows. Slow; used to check {@link DigestComparison#digest}, which is updated with each change. */
    public Digest digest() {
        RollingDigest all = new RollingDigest(new Fingerprint());
        storedRows().forEach(part -> all.replace(part.comparableRow(), 0));
        return new Digest(Digest.VERSION, header.digestsSince, all.tables());
    }

    /** All rows of the present state. */
    public List<ChangeSet.Row> rows() {
        return storedRows().stream().map(StoredRow::row).toList();
    }

    List<StoredRow> storedRows() {
        changeLog.index().commit();
        List<StoredRow> all = new ArrayList<>();
        all.add(header);
        channels.all().forEach(channel -> addRows(channel, all));
        streams.ownChannels().forEach(channel -> addRows(channel, all));
        subscriptions.jetStreamMembers().forEach(member -> all.addAll(member.rows()));
        all.addAll(deletedConsumers.rows());
        all.addAll(sessions.all());
        all.addAll(gateways.values());
        all.addAll(largeMessages().all());
        return all;
    }

    private static void addRows(Channel channel, List<StoredRow> all) {
        all.add(channel);
        all.addAll(channel.subscriptions());
        channel.subscriptions().forEach(member -> all.addAll(member.pendingBlocks()));
        channel.consumers().stream().filter(StoredRow::hasRow).forEach(all::add);
    }

    /** The totals of NATS Streaming. Cheap: they are updated with each change. */
    public MachineTotals totals() {
        return new MachineTotals(
                sessions.size(),
                channels.all().size(),
                subscriptions.size(),
                storeTotals.messages(),
                storeTotals.bytes());
    }

    /** The size of the messages of all channels and streams that are on the disk of each node. */
    public long localBytes() {
        return storeTotals.bytes() + streams.bytes() - offloadedBytes();
    }

    /** The size of the other messages, which are in object storage. */
    public long offloadedBytes() {
        return storeTotals.offloadedBytes() + streams.offloadedBytes();
    }

    // The log

    /**
     * Begins an entry. Advances the log's clock, and returns its time in Unix nanoseconds. Only the first entry of a term can set it back.
     *
     * @param term term of the entry. The time between two terms does not count as inactivity of a channel
     */
    public long advanceClock(long term, long nanos) {
        streams.beginBatch();
        boolean isNewTerm = term != header.lastTerm;
        long before = header.clockNanos;
        long now = header.advanceClock(term, nanos);
        if (isNewTerm) {
            onClockSet(now - before, now);
        }
        return now;
    }

    /** Adjusts the times that measure a duration. Times that a client has named, such as the end of a pause, stay. */
    private void onClockSet(long byNanos, long nowNanos) {
        channels.all().forEach(channel -> channel.messages().onClockSet(byNanos, nowNanos));
        streams.ownChannels().forEach(channel -> channel.messages().onClockSet(byNanos, nowNanos));
        streams.stored().forEach(stream -> stream.onClockSet(byNanos));
        if (byNanos < 0) {
            subscriptions.moveDeadlines(byNanos);
            sessions.all().forEach(session -> session.onClockSetBack(nowNanos));
        }
    }

    public long clockNanos() {
        return header.clockNanos;
    }

    public LogOrigin origin() {
        return header.origin;
    }

    /** Only for a database from a backup, before its log begins. The other nodes copy that database. */
    public void markRestored(long nowNanos) {
        header.markRestored(nowNanos);
    }

    public ProducerState producerState(String gateway) {
        ProducerState known = gateways.get(gateway);
        if (known == null) {
            known = new ProducerState(changeLog, gateway);
            gateways.put(gateway, known);
            known.changed();
        }
        return known;
    }

    DeletedConsumers deletedConsumers() {
        return deletedConsumers;
    }

    public ServingNodeAssignments linkAssignments() {
        return header.linkAssignments;
    }

    /** Collects the effects of one command. The leader of {@code term} gets delivery effects only after it has taken over. */
    public EffectCollector effectCollector(long term, long timeNanos) {
        return new EffectCollector(timeNanos, header.activeNanos(), header.deliveringTerm == term);
    }

    /** The feature level of the cluster, see {@link io.stanchion.raftsm.model.version.FeatureLevel}. */
    public int featureLevel() {
        return header.featureLevel();
    }

    /**
     * Does nothing if the level is not higher than the present one.
     *
     * @param version the first release that supports the level
     */
    public void raiseFeatureLevel(int level, String version) {
        header.raise(level, version);
        header.changed();
    }

    public MemoryBudget budget() {
        return changeLog.budget();
    }

    public ReplicatedSettings settings() {
        return header.settings;
    }

    /** Applies new settings, also to existing channels. Channels beyond a new limit of their number stay. */
    public void configure(ReplicatedSettings settings, EffectCollector out) {
        header.configure(settings);
        header.changed();
        streams().addEvent(new ReplicaEvent.Configured());
        for (Channel channel : channels.all()) {
            channel.limit(limitsOf(channel.name()));
            inactivityTimers.arm(channel, out);
        }
    }

    /** An administrator sets limits for a pattern. The caller puts them in force for the channels that exist. */
    public void limit(QualifiedPattern pattern, OwnLimitsProto limits, boolean isReset) {
        header.patternLimits = header.patternLimits.with(pattern, limits, isReset);
        header.changed();
    }

    public PatternLimits patternLimits() {
        return header.patternLimits;
    }

    /**
     * Puts the limits of a channel in force.
     *
     * @param own the limits that an administrator has set for this one channel
     */
    public void limit(Channel channel, OwnLimitsProto own, EffectCollector out) {
        long formerInactivity = channel.limits().maxInactivityNanos();
        channel.limit(own, limitsOf(channel.name()));
        if (formerInactivity != channel.limits().maxInactivityNanos()) {
            channel.touch(out.activeNanos()); // otherwise a channel that was quiet for long would be deleted at once
        }
        inactivityTimers.arm(channel, out);
    }

    /** The limits of a channel, without those that an administrator has set for this one channel. */
    public ChannelLimits limitsOf(String channel) {
        return header.patternLimits.over(header.settings, channel);
    }

    /** Deletes messages beyond the limits in all channels and streams. Returns whether nothing is left. */
    public boolean enforceLimits(EffectCollector out) {
        streams.staged().abandoned(out).forEach(stream -> deleteStream(stream, out.withoutDelivery()));
        return enforceLimits(channels.all(), out) && streams.enforceLimits(out);
    }

    /**
     * Deletes messages beyond the limits in these channels. A large rest is left to the next tick, because a long entry would delay
     * everything. Returns whether nothing is left.
     */
    public boolean enforceLimits(Collection<Channel> limited, EffectCollector out) {
        int runs = Channel.RUNS_DROPPED_MAX;
        for (Channel channel : limited) {
            try {
                runs = channel.enforce(runs, out);
            } catch (RuntimeException e) {
                throw new ChannelFaultException(channel, e);
            }
            if (runs == 0) {
                out.add(new TrimUnfinished());
                return false;
            }
        }
        return true;
    }

    /** Lets the leader of this term deliver, and returns effects with all the state that it needs. */
    public EffectCollector beginTerm(long term, long timeNanos) {
        boolean isRepeated = header.deliveringTerm == term;
        header.deliveringTerm = term;
        header.changed();
        EffectCollector out = effectCollector(term, timeNanos);
        if (isRepeated) {
            return out;
        }
        sessions.all().forEach(session -> out.add(session.opened()));
        subscriptions.beginTerm(out);
        for (Channel channel : channels.all()) {
            channel.markAllDeliverable();
            inactivityTimers.arm(channel, out);
        }
        streams.beginTerm(out);
        if (header.patternLimits.includeAge() || channels.all().stream().anyMatch(Channel::hasOwnAgeLimit)) {
            out.add(new MessagesExpire());
        }
        return out;
    }

    /** The deliveries before this time are not in flight any more. */
    public void onDeliveriesArrived(long untilNanos) {
        header.deliveredUntilNanos = Math.max(header.deliveredUntilNanos, untilNanos + PendingMessages.IN_FLIGHT_NANOS);
        header.changed();
    }

    // The wait for an import

    public ImportPhase importPhase() {
        return header.importPhase();
    }

    public void awaitImport() {
        if (importPhase() == ImportPhase.UNDECIDED) {
            header.isImportAwaited = true;
            header.changed();
        }
    }

    /** The inactivity of channels begins now, because no client could use them during the wait. */
    public void endImport(EffectCollector out) {
        boolean wasAwaited = header.isImportAwaited;
        header.isImportAwaited = false;
        header.hasImportEnded = true;
        header.changed();
        if (wasAwaited) {
            for (Channel channel : channels.all()) {
                channel.touch(out.activeNanos());
                inactivityTimers.arm(channel, out);
            }
        }
    }

    // Sessions

    public @Nullable ClientSession session(String clientId) {
        return sessions.byClientId(clientId);
    }

    public @Nullable ClientSession session(ByteString connId, Login login) {
        return sessions.byConnId(connId, login);
    }

    public int sessionCount() {
        return sessions.size();
    }

    /** How many sessions a user has opened from one network; 0 if the source is not known. */
    public int sessionCount(long source) {
        return sessions.size(source);
    }

    /** Registers a session that has no number yet, and returns its number. */
    public long openSession(SessionRecord wanted, EffectCollector out) {
        ClientSession session = new ClientSession(
                changeLog, wanted.toBuilder().setNumber(header.nextSession++).build());
        header.changed();
        sessions.add(session);
        sessions.setLastNumber(session.number());
        session.changed();
        out.add(session.opened());
        return session.number();
    }

    /** Unregisters a client; all its subscriptions are closed. */
    public void closeSession(ClientSession session, EffectCollector out) {
        boolean timedOut = session.heartbeatsMissed() > header.settings.heartbeatFailCount();
        sessions.remove(session);
        if (header.settings.partitioning()) {
            sessions.ended().add(session.connId());
        }
        session.delete();
        out.add(new SessionClosed(session.clientId(), session.number(), timedOut));
        subscriptions.endAll(session, out);
    }

    // Channels

    public @Nullable Channel channel(String name) {
        return channels.byName(name);
    }

    /** @param id excludes a newer channel of the same name; 0 for the current channel */
    public @Nullable Channel channel(String name, long id) {
        Channel present = channels.byName(name);
        return present == null || id == 0 || id == present.id() ? present : null;
    }

    /**
     * Returns why this channel cannot be opened, or null if it can.
     *
     * @param creator who is charged if the channel is new
     */
    public @Nullable Refusal channelRefusal(String name, BudgetOwner creator) {
        Refusal refusal = channels.refusal(name, header.settings);
        refusal = refusal != null ? refusal : bridge.refusal(name);
        return refusal != null || channels.byName(name) != null
                ? refusal
                : budget().refusal(creator, MemoryCost.ofChannel(name, creator.user()));
    }

    /** As {@link #channelRefusal}, for an import or a dead letter, which a view cannot take. */
    public @Nullable Refusal refusalToStore(String name, BudgetOwner creator) {
        Refusal refusal = channelRefusal(name, creator);
        return refusal != null ? refusal : bridge.refusalToStore(name);
    }

    /** Finds or creates a channel that is not refused. */
    public Channel openChannel(String name, BudgetOwner creator, long logIndex, EffectCollector out) {
        Channel known = channels.byName(name);
        if (known != null) {
            return known;
        }
        Channel created = new Channel(changeLog, runs, storeTotals, header.newChannelId(), name, creator, logIndex);
        created.limit(limitsOf(name));
        created.touch(out.activeNanos());
        channels.add(created);
        out.add(new ChannelCreated(name));
        bridge.onCreated(created, out);
        inactivityTimers.arm(created, out);
        return created;
    }

    public LargeMessages largeMessages() {
        return changeLog.largeMessages();
    }

    /** See {@link ChunkedData#read}. */
    public ByteString readUpload(ChunkedData upload) {
        return upload.read(runs);
    }

    /** An ID for chunks, which the store keeps like the messages of a channel. */
    public long newDataId() {
        return header.newChannelId();
    }

    /** Greater than the ID of any existing channel or stream. */
    public long nextChannelId() {
        return header.nextChannel;
    }

    public InactivityTimers inactivityTimers() {
        return inactivityTimers;
    }

    /** Deletes a channel with its messages and subscriptions. */
    public void deleteChannel(Channel channel, EffectCollector out) {
        bridge.hide(channel, out);
        delete(channel);
        channels.remove(channel);
        out.add(new ChannelDeleted(channel.name(), channel.id()));
    }

    /** Deletes a stream that is no channel of NATS Streaming, with its views. */
    public void deleteStream(Stream stream, EffectCollector out) {
        List.copyOf(stream.channel().views()).forEach(view -> deleteChannel(view, out));
        stream.consumers().onDeleted(out);
        delete(stream.channel());
        streams.remove(stream);
    }

    private void delete(Channel channel) {
        List.copyOf(channel.consumers()).forEach(subscriptions::remove);
        channel.messages().clear();
        channel.delete();
    }

    /** The channels of NATS Streaming. */
    public Collection<Channel> channels() {
        return channels.all();
    }

    public ChannelStreamBridge bridge() {
        return bridge;
    }

    public Streams streams() {
        return streams;
    }

    /** A channel of NATS Streaming, or that of a stream. */
    public @Nullable Channel channelById(long id) {
        Stream stream = streams.byId(id);
        return stream == null ? channels.byId(id) : stream.channel();
    }

    // Subscriptions

    public Subscriptions subscriptions() {
        return subscriptions;
    }

    /** The subscription with this ID; null if it is gone. */
    public @Nullable Subscription subscription(long id) {
        return subscriptions.byId(id);
    }

    public @Nullable Subscription subscriptionByAckInbox(String ackInbox) {
        return subscriptions.byAckInbox(ackInbox);
    }

    /** The consumer with this ID; null if it is gone. */
    public @Nullable Consumer consumer(long id) {
        return subscriptions.consumer(id);
    }

    // Restoring

    void restoreLimits() {
        channels.all().forEach(channel -> channel.restoreLimits(limitsOf(channel.name())));
    }

    MachineHeader header() {
        return header;
    }

    public DirtyRows changeLog() {
        return changeLog;
    }

    RunIndex runs() {
        return runs;
    }

    StoreTotals storeTotals() {
        return storeTotals;
    }

    public Channels channelTable() {
        return channels;
    }

    public Sessions sessionTable() {
        return sessions;
    }

    void restored(String gateway, GatewayRecord stored) {
        gateways.put(gateway, new ProducerState(changeLog, gateway, stored));
    }
}
