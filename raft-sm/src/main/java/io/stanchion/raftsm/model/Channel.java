package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.command.ImportedProto;
import io.stanchion.proto.command.OwnLimitsProto;
import io.stanchion.proto.record.ChannelRecord;
import io.stanchion.raftsm.budget.BudgetCharge;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.budget.MemoryCost;
import io.stanchion.raftsm.effect.Effect.LimitsReached;
import io.stanchion.raftsm.effect.Effect.TrimUnfinished;
import io.stanchion.raftsm.model.limits.ChannelLimits;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.row.ChannelMessageStats;
import io.stanchion.raftsm.model.row.ChannelRuns;
import io.stanchion.raftsm.model.row.DirtyRows;
import io.stanchion.raftsm.model.row.RowKeys;
import io.stanchion.raftsm.model.row.RunIndex;
import io.stanchion.raftsm.model.row.StoreTotals;
import io.stanchion.raftsm.model.row.StoredRow;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A named log of messages, with its consumers. A channel that is a stream of JetStream also has a {@link Stream}. */
public final class Channel extends StoredRow {
    /** Most runs that one entry may delete. The rest is left to later entries, because a long entry would delay everything. */
    static final int RUNS_DROPPED_MAX = 10_000;

    private final long id;
    private final String name;
    private final long incarnation;
    private final ChannelMessageStats messages;
    private final BudgetCharge charge;
    private final TreeSet<Consumer> consumers = new TreeSet<>(Consumer.ORDER);

    /** Durables and queue groups only; other consumers have no name. */
    private final TreeMap<ConsumerName, Consumer> byName = new TreeMap<>();

    /** The members of all consumers. */
    private final TreeMap<Long, Subscription> subscriptions = new TreeMap<>();

    private @Nullable Stream stream;

    /** The channel that has the messages: that of a stream if this one is a view, and otherwise this one. */
    private Channel source = this;

    /** The channels whose source is this one, by ID. */
    private final TreeMap<Long, Channel> views = new TreeMap<>();

    /** The last message that a leader can have delivered: later ones were stored while no leader had taken over. */
    private long deliverable;

    private ImportedProto restored = ImportedProto.getDefaultInstance();

    /** The configured limits, overridden by those that an administrator has set. */
    private ChannelLimits limits = ChannelLimits.NONE;

    private OwnLimitsProto ownLimits = OwnLimitsProto.getDefaultInstance();

    /** Whether a limit of count or size was reached since these limits apply. */
    private boolean limited;

    /** When the channel was last used: created, published to, or left by its last subscriber. */
    private long activeNanos;

    /** Number of online subscriptions. */
    private int online;

    public Channel(
            DirtyRows changeLog,
            RunIndex stored,
            StoreTotals storeTotals,
            long id,
            String name,
            BudgetOwner creator,
            long incarnation) {
        super(changeLog);
        this.id = id;
        this.name = name;
        this.incarnation = incarnation;
        messages = new ChannelMessageStats(this, id, new ChannelRuns(changeLog, stored, id), storeTotals);
        charge = budget().newCharge(creator);
        charge.set(MemoryCost.ofChannel(name, creator.user()));
    }

    public void restore(ChannelRecord stored) {
        messages.restore(stored);
        activeNanos = stored.getActiveNanos();
        limited = stored.getLimited();
        deliverable = last() - stored.getUndelivered();
        restored = stored.getRestored();
        ownLimits = stored.getOwnLimits();
    }

    /** The part that only JetStream has; null for a channel of NATS Streaming that is not exposed. */
    public @Nullable Stream stream() {
        return stream;
    }

    /** @param newStream null if the channel is not exposed any more */
    public void attach(@Nullable Stream newStream) {
        stream = newStream;
    }

    /** Whether only JetStream knows this channel. */
    public boolean isOfJetStream() {
        return stream != null && !(stream instanceof ChannelBackedStream);
    }

    /** Whether this is a channel of NATS Streaming, and no view. */
    public boolean hasOwnMessages() {
        return !isOfJetStream() && !isView();
    }

    /** A view stores nothing. Its messages are those of a stream whose subject is the name of the view. */
    public boolean isView() {
        return source != this;
    }

    public Channel source() {
        return source;
    }

    public Collection<Channel> views() {
        return views.values();
    }

    public void view(Channel viewed) {
        source = viewed;
        viewed.views.put(id, this);
    }

    /** The name without the account, as the subject of a message. */
    public ByteString subject() {
        return ByteString.copyFromUtf8(QualifiedName.of(name).name());
    }

    /** Who has created this channel, and is charged for its memory. */
    public BudgetOwner owner() {
        return charge.owner();
    }

    public ChannelMessageStats messages() {
        return messages;
    }

    public long id() {
        return id;
    }

    public String name() {
        return name;
    }

    public long first() {
        return messages.first();
    }

    public long last() {
        return messages.last();
    }

    long deliverable() {
        return deliverable;
    }

    /** Records that a leader may deliver all messages that are stored now. */
    void markAllDeliverable() {
        if (deliverable < last()) {
            deliverable = last();
            changed();
        }
    }

    public long bytes() {
        return messages.bytes();
    }

    public long lastTimestampNanos() {
        return messages.lastTimestampNanos();
    }

    // Limits and idleness

    public ChannelLimits limits() {
        return limits;
    }

    /** The limits that an administrator has set for this channel. */
    public OwnLimitsProto ownLimits() {
        return ownLimits;
    }

    /** @param configured by the present settings */
    void restoreLimits(ChannelLimits configured) {
        limits = configured.with(ownLimits);
    }

    /** An administrator sets limits for this channel. */
    public void limit(OwnLimitsProto own, ChannelLimits configured) {
        ownLimits = own;
        changed();
        limit(configured);
    }

    /** Whether an administrator has set an age limit for this channel. */
    public boolean hasOwnAgeLimit() {
        return ownLimits.getMaxAgeNanos() > 0;
    }

    public void limit(ChannelLimits configured) {
        ChannelLimits inForce = configured.with(ownLimits);
        if (limited && !inForce.equals(limits)) {
            limited = false;
            changed();
        }
        limits = inForce;
    }

    /** Time of the last use, on the clock that stops between terms. Each message of its stream counts for a view. */
    long activeNanos() {
        return Math.max(activeNanos, source.activeNanos);
    }

    /** The channel counts as used now. */
    public void touch(long nowActiveNanos) {
        activeNanos = nowActiveNanos;
        changed();
    }

    void onSubscriptionOnline() {
        online++;
    }

    void onSubscriptionOffline() {
        online--;
    }

    /** Whether no subscription is online. */
    boolean hasNoOnlineSubscription() {
        return online == 0;
    }

    // Messages

    /** Stores a run. */
    public void append(int count, ByteString records, EffectCollector out) {
        store(count, out.timeNanos(), records, out);
        enforce(out);
        out.onMemberChanged(this);
    }

    /** Stores a run, and leaves it to the caller to enforce the limits and to notify the leader. */
    public void store(int count, long timestampNanos, ByteString records, EffectCollector out) {
        messages.continueAt(timestampNanos, out.timeNanos());
        messages.append(count, timestampNanos, records);
        if (out.isDelivering()) {
            deliverable = last();
        }
        touch(out.activeNanos());
    }

    /** How far this channel was imported from another store; the default instance if it was not. */
    public ImportedProto restored() {
        return restored;
    }

    void restoredUntil(long timestampNanos) {
        restored =
                restored.toBuilder().setUntil(last()).setNanos(timestampNanos).build();
        changed();
    }

    /** Whether the channel was imported, and no client has published or subscribed to it yet. */
    boolean awaitsClients() {
        return restored.getUntil() > 0 && restored.getUntil() == last() && !restored.getUsed();
    }

    /** A client subscribes. */
    void markUsed() {
        if (awaitsClients()) {
            restored = restored.toBuilder().setUsed(true).build();
            changed();
        }
    }

    /** Sets the next sequence of an empty channel. An imported channel need not start at 1. */
    void beginAt(long sequence) {
        messages.beginAt(sequence);
        deliverable = last();
    }

    /** Deletes each run that has a message after this one. */
    void truncateAfter(long sequence) {
        while (last() > sequence) {
            messages.dropLastRun();
        }
        deliverable = Math.min(deliverable, last());
    }

    /** Deletes messages beyond the limits. Returns false if the rest is left to the next tick. */
    public boolean enforce(EffectCollector out) {
        boolean isFinished = enforce(RUNS_DROPPED_MAX, out) > 0;
        if (!isFinished) {
            out.add(new TrimUnfinished());
        }
        return isFinished;
    }

    /**
     * Deletes the oldest messages until all limits are kept. The newest message is exempt from the limits of count and size.
     *
     * @param runs how many runs may be deleted now
     * @return how many runs may still be deleted afterwards; 0 if the budget was used up
     */
    int enforce(int runs, EffectCollector out) {
        if (first() > last() || !limits.limitMessages()) {
            return runs;
        }
        long firstBefore = first();
        int left = enforceLimits(runs, out);
        if (first() > firstBefore) {
            out.onMemberChanged(this);
        }
        return left;
    }

    private int enforceLimits(int runs, EffectCollector out) {
        int left = runs;
        if (limits.maxAgeNanos() > 0) {
            left = messages.dropUntil(out.timeNanos() - limits.maxAgeNanos(), left);
        }
        long before = first();
        if (limits.maxMessages() > 0) {
            left = messages.dropBelow(messages.firstOfNewest(limits.maxMessages()), left);
        }
        if (limits.maxBytes() > 0 && bytes() > limits.maxBytes()) {
            left = messages.dropBytes(bytes() - limits.maxBytes(), left);
        }
        if (first() > before && !limited) {
            limited = true;
            out.add(new LimitsReached(name, messages.count(), limits.maxMessages(), bytes(), limits.maxBytes()));
        }
        return left;
    }

    /**
     * Returns the last sequence that a purge deletes.
     *
     * @param wanted 0 for the last that is stored
     * @param ageNanos only messages that are at least this old
     */
    public long lastToPurge(long wanted, long ageNanos, EffectCollector out) {
        long end = wanted == 0 ? last() : Math.min(wanted, last());
        return ageNanos == 0 ? end : Math.min(end, firstSince(out.timeNanos() - ageNanos + 1) - 1);
    }

    /** Deletes messages up to this one, or as many of them as one entry may. */
    public void purge(long end, EffectCollector out) {
        if (messages.dropBelow(end + 1, RUNS_DROPPED_MAX) < RUNS_DROPPED_MAX) {
            out.onMemberChanged(this);
        }
    }

    /** The first stored message with this timestamp or a later one; last + 1 if there is none. */
    long firstSince(long timestampNanos) {
        Stream viewed = isView() ? source.stream : null;
        return viewed == null
                ? messages.firstSince(timestampNanos)
                : viewed.content().firstSince(timestampNanos);
    }

    /** The newest stored message. If there is none, no stored message follows the result. */
    public long lastStored() {
        Stream viewed = isView() ? source.stream : null;
        return viewed == null
                ? messages.firstOfNewest(1)
                : viewed.content().lastOf(SubjectFilter.literal(subject()), WorkBudget.unlimited());
    }

    // Readers

    /** All subscriptions, offline durables included, the oldest first. */
    public Collection<Subscription> subscriptions() {
        return subscriptions.values();
    }

    /** The subscriptions with a greater ID, the oldest first. */
    public Collection<Subscription> subscriptionsAfter(long id) {
        return subscriptions.tailMap(id, false).values();
    }

    public Collection<Consumer> consumers() {
        return consumers;
    }

    /** The durable or the queue group of this name; null if there is none. */
    public @Nullable Consumer consumer(ConsumerName name) {
        return byName.get(name);
    }

    void add(Subscription subscription) {
        subscriptions.put(subscription.id(), subscription);
    }

    void remove(Subscription subscription) {
        subscriptions.remove(subscription.id());
    }

    void add(Consumer consumer) {
        consumers.add(consumer);
        if (consumer.isDurable() || consumer.isQueueGroup()) {
            byName.put(consumer.name(), consumer);
        }
    }

    void remove(Consumer consumer) {
        consumers.remove(consumer);
        byName.remove(consumer.name());
    }

    // Row

    @Override
    protected void closeCharges() {
        source.views.remove(id);
        charge.close();
    }

    @Override
    protected void drainTrims(List<ChangeSet.Trim> trims) {
        messages.drainTrims(trims);
    }

    @Override
    protected ChangeSet.Table table() {
        return ChangeSet.Table.CHANNELS;
    }

    @Override
    protected ByteString key() {
        return RowKeys.of(id);
    }

    @Override
    protected ByteString value() {
        ChannelRecord.Builder row = messages.toRecord()
                .setName(name)
                .setIncarnation(incarnation)
                .setActiveNanos(activeNanos)
                .setLimited(limited)
                .setUser(charge.owner().user())
                .setSource(charge.owner().source())
                .setUndelivered(last() - deliverable);
        if (restored.getUntil() > 0) {
            row.setRestored(restored);
        }
        if (!ownLimits.equals(OwnLimitsProto.getDefaultInstance())) {
            row.setOwnLimits(ownLimits);
        }
        if (isView()) {
            row.setViewedStream(source.id);
        }
        if (stream != null) {
            row.setStream(stream.toRow());
        }
        return row.build().toByteString();
    }
}
