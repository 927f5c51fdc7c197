package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.StreamSources;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.SubjectFilterIndex;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.JetStreamMemberRecord;
import io.stanchion.proto.jetstream.JetStreamProgress;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.record.LetterReference;
import io.stanchion.proto.record.PendingBlockRecord;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.delivery.jetstream.ScanRequest;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.StreamChange;
import io.stanchion.raftsm.effect.Effect;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** The JetStream consumers of one stream, by name. Owned by the apply thread. */
public final class JetStreamMembers implements StreamConsumers {
    /** A later start cannot be reached, and leaves room to add to it. */
    private static final long START_MAX = 1L << 62;

    private final MachineState state;
    private Stream stream;
    private final TreeMap<String, JetStreamMember> byName = new TreeMap<>();
    private final SubjectFilterIndex<JetStreamMember> byFilter = new SubjectFilterIndex<>();
    private int filterCount;
    private int directCount;

    /** The acks of the report that is being applied. */
    private SequenceRanges acknowledged = SequenceRanges.EMPTY;

    private JetStreamMembers(MachineState state, Stream stream) {
        this.state = state;
        this.stream = stream;
    }

    /** The consumers of a stream that may have none yet. */
    public static JetStreamMembers of(MachineState state, Stream stream) {
        if (stream.consumers() instanceof JetStreamMembers known) {
            return known;
        }
        JetStreamMembers created = new JetStreamMembers(state, stream);
        stream.attach(created);
        return created;
    }

    static JetStreamMembers of(Stream stream) {
        return (JetStreamMembers) stream.consumers();
    }

    public @Nullable JetStreamMember get(String name) {
        return byName.get(name);
    }

    /** Sorted by name. */
    public Collection<JetStreamMember> all() {
        return byName.values();
    }

    Collection<JetStreamMember> after(String name) {
        return byName.tailMap(name, false).values();
    }

    // Creating, updating and deleting

    /** Why the owner of this record cannot have it in memory, instead of the present one if there is any; null if it can. */
    public @Nullable Refusal memoryRefusal(JetStreamMemberRecord wanted) {
        JetStreamMember known = byName.get(wanted.getName());
        BudgetOwner owner = JetStreamMember.ownerOf(stream, wanted);
        boolean isOwn = known != null && owner.equals(JetStreamMember.ownerOf(stream, known.record()));
        long released = known != null && isOwn ? JetStreamMember.costOf(known.record()) : -ConsumerName.NONE.cost();
        JetStreamMemberRecord updated = known == null
                ? wanted
                : wanted.toBuilder().setProgress(known.record().getProgress()).build();
        long bytes = JetStreamMember.costOf(updated) - released;
        return bytes <= 0 ? null : state.budget().refusal(owner, bytes);
    }

    /** @param wanted name, configuration and owner */
    public void create(JetStreamMemberRecord wanted, EffectCollector out) {
        long id = state.subscriptions().nextId();
        add(
                id,
                wanted.toBuilder()
                        .setConsumer(id)
                        .setLastSent(startOf(wanted.getConfig()) - 1)
                        .setFilteredSince(unacknowledgedUntil(wanted.getConfig()))
                        .setCreatedNanos(out.timeNanos())
                        .setLastAtCreation(stream.channel().last())
                        .setProgress(initialProgress(wanted.getConfig(), out)),
                out);
    }

    /** A late start acknowledges nothing if the earlier messages wait for another consumer: in a work queue, or after an update to {@code interest}. */
    private long unacknowledgedUntil(ConsumerConfig config) {
        if (StreamSources.isForCopy(config)) {
            return startOf(config) - 1;
        } else if (!stream.keepsUnclaimed(Math.max(1, stream.channel().first()))) {
            return 0;
        }
        return switch (config.getDeliverPolicy()) {
            // Only the leader knows which messages these policies select.
            case DELIVER_LAST, DELIVER_LAST_PER_SUBJECT -> stream.channel().last();
            default -> startOf(config) - 1;
        };
    }

    private static JetStreamProgress.Builder initialProgress(ConsumerConfig config, EffectCollector out) {
        boolean isReserving = out.isDelivering() && config.getAckPolicy() == ConsumerConfig.AckPolicy.ACK_NONE;
        return JetStreamProgress.newBuilder()
                .setReservedConsumerSeq(isReserving ? JetStreamMemberState.RESERVED_WITHOUT_ACKS : 0);
    }

    private void add(long id, JetStreamMemberRecord.Builder record, EffectCollector out) {
        JetStreamMember created = addWithoutAdvisory(id, record, out);
        advise(Advisory.Kind.CONSUMER_CREATED, created);
        if (isPaused(created, out)) {
            advise(Advisory.Kind.CONSUMER_PAUSED, created);
        }
    }

    private static boolean isPaused(JetStreamMember member, EffectCollector out) {
        return out.timeNanos() < member.config().getPauseUntilNanos();
    }

    private void advise(Advisory.Kind kind, JetStreamMember member) {
        if (!stream.load().getStaged()) {
            Advisory advisory = Advisory.newBuilder()
                    .setKind(kind)
                    .setStream(stream.config().getName())
                    .setConsumer(member.name())
                    .setPauseUntilNanos(member.config().getPauseUntilNanos())
                    .build();
            state.streams().addEvent(new ReplicaEvent.AdvisoryDue(stream.account(), advisory));
        }
    }

    private JetStreamMember addWithoutAdvisory(long id, JetStreamMemberRecord.Builder record, EffectCollector out) {
        record.setStaleAcksUntil(state.deletedConsumers().staleAcksUntil(stream, record.getName()));
        JetStreamMember created = restore(id, record.build(), List.of());
        created.changed();
        if (out.isDelivering()) {
            out.add(created.toEffect(true));
        }
        return created;
    }

    /** Adds a member to a durable of NATS Streaming. */
    void join(Consumer durable, JetStreamMemberRecord wanted, EffectCollector out) {
        add(state.subscriptions().nextId(), wanted.toBuilder().setConsumer(durable.id()), out);
    }

    /** Follows a {@link ChannelConversion}. The leader notices nothing, because the ID and the version of the stream stay. */
    void moveTo(Stream converted) {
        stream = converted;
        converted.attach(this);
        byName.values().forEach(member -> member.moveTo(converted));
    }

    /** Replaces an offline durable with an ordinary consumer of the same name. What its subscribers have left is due at once. */
    void replaceDurable(Consumer durable, EffectCollector out) {
        JetStreamMember former = Objects.requireNonNull(durable.jetStreamMember());
        Subscription offline = Objects.requireNonNull(durable.offlineMember());
        long now = out.timeNanos();
        List<PendingMessages.Range> pending = new ArrayList<>(former.pending().ranges());
        offline.pending().ranges().forEach(range -> pending.add(range.unsent(now)));
        List<LetterReference> letters = durable.pendingLetters().toList();
        SequenceRanges undelivered = durable.undelivered();
        for (int i = 0; i < undelivered.ranges(); i++) {
            pending.add(new PendingMessages.Range(undelivered.first(i), undelivered.last(i), now, 0, 0));
        }
        long id = state.subscriptions().nextId();
        JetStreamMemberRecord.Builder record = former.record().toBuilder()
                .setConsumer(id)
                .setLastSent(durable.lastSent())
                .clearUsed()
                .clearConfigured();
        record.getProgressBuilder()
                .setMaybeDelivered(Math.max(0, durable.state().reservedSequence() - durable.lastSent()));
        remove(former);
        state.subscriptions().remove(durable);
        JetStreamMember successor = restore(id, record.build(), List.of());
        for (PendingMessages.Range range : pending) {
            successor
                    .pending()
                    .remove(
                            range.first(),
                            range.last()); // the log does not check that a report lists each message once
            successor.pending().restore(range);
        }
        successor.consumer().setLetterReferences(letters);
        for (LetterReference letter : letters) {
            long sequence = letter.getSequence();
            PendingMessages.Range range = successor.pending().rangeContaining(sequence);
            // The leader drops inferred messages that the stream does not have.
            if (range != null && ScanRequest.isInferred(range)) {
                successor.pending().remove(sequence, sequence);
                successor.pending().add(range.part(sequence, sequence).redelivered(now, 0));
            }
        }
        successor.changed();
        advise(Advisory.Kind.CONSUMER_DELETED, former);
        advise(Advisory.Kind.CONSUMER_CREATED, successor);
        if (out.isDelivering()) {
            out.add(successor.toEffect(false));
        }
        out.onMemberLeft(offline, EndReason.UNSUBSCRIBE);
    }

    /** Removes the JetStream member of a durable of NATS Streaming, if it has one. */
    public static void leave(Consumer durable, EffectCollector out) {
        JetStreamMember member = durable.jetStreamMember();
        if (member != null) {
            of(member.stream()).delete(member, out);
        }
    }

    /** Whether clients of JetStream have a position in this channel. */
    public static boolean areUsing(Channel channel) {
        Stream stream = channel.stream();
        return stream != null
                && stream.consumers() instanceof JetStreamMembers members
                && members.all().stream().anyMatch(JetStreamMember::isUsed);
    }

    /** The first sequence to look at. The leader finds the last messages of subjects, because that may read all subjects. */
    long startOf(ConsumerConfig config) {
        Channel channel = stream.channel();
        long start = switch (config.getDeliverPolicy()) {
            case DELIVER_NEW -> channel.last() + 1;
            case DELIVER_LAST ->
                SubjectFilter.of(JetStreamMemberState.filtersOf(config)).isAll() ? channel.last() : 0;
            case DELIVER_BY_START_SEQUENCE ->
                config.getOptStartSeq() < 0 ? START_MAX : Math.min(START_MAX, config.getOptStartSeq());
            case DELIVER_BY_START_TIME -> stream.content().firstSince(config.getOptStartTimeNanos());
            default -> 0;
        };
        return Math.max(1, Math.max(start, channel.first()));
    }

    /** Adds a consumer from the row of its JetStream member. */
    public JetStreamMember restore(long id, JetStreamMemberRecord stored, List<PendingBlockRecord> blocks) {
        Consumer consumer = stored.getConsumer() != id
                ? Objects.requireNonNull(state.consumer(stored.getConsumer()))
                : state.subscriptions()
                        .newConsumerWithoutSubscriptions(
                                id, stream.channel(), JetStreamMember.ownerOf(stream, stored), stored.getLastSent());
        JetStreamMember member = new JetStreamMember(state.changeLog(), id, consumer, stream, stored);
        member.pendingRows().restore(stored.getPendingList(), blocks);
        consumer.setJetStreamMember(member);
        byName.put(member.name(), member);
        directCount += member.config().getDirect() ? 1 : 0;
        addFilter(member);
        return member;
    }

    private void addFilter(JetStreamMember member) {
        byFilter.add(member.filter(), member);
        filterCount += member.filter().patterns().size();
    }

    private void removeFilter(JetStreamMember member) {
        byFilter.remove(member.filter(), member);
        filterCount -= member.filter().patterns().size();
    }

    public void update(JetStreamMember member, JetStreamMemberRecord wanted, EffectCollector out) {
        removeFilter(member);
        long pauseUntilNanos = member.config().getPauseUntilNanos();
        boolean isFilterChanged = member.configure(wanted);
        addFilter(member);
        if (member.config().getPauseUntilNanos() != pauseUntilNanos) {
            advise(isPaused(member, out) ? Advisory.Kind.CONSUMER_PAUSED : Advisory.Kind.CONSUMER_RESUMED, member);
        }
        if (out.isDelivering()) {
            out.add(member.toEffect(false));
        }
        if (isFilterChanged) {
            stream.stopKeepingUnclaimed(member.firstUnacknowledged());
            releaseAll(out);
        }
    }

    /** Updates a consumer and resets it to its ack floor. The leader sees only the result, so nothing is delivered in between. */
    public void restart(JetStreamMember former, JetStreamMemberRecord wanted, EffectCollector out) {
        removeFilter(former);
        former.configure(wanted);
        addFilter(former);
        reset(former, former.firstUnacknowledged(), out);
    }

    public void delete(JetStreamMember member, EffectCollector out) {
        long floor = count() == 1 ? stream.channel().first() : member.firstUnacknowledged();
        long first = keepsOnlyFromFloor(member) ? floor : stream.channel().first();
        remove(member, out);
        stream.stopKeepingUnclaimed(count() == 0 ? floor : Math.max(floor, member.firstClaimed()));
        releaseFrom(first, out);
        if (stream instanceof ChannelBackedStream && member.isUsed()) {
            stream.channel().touch(out.activeNanos());
            state.inactivityTimers().arm(stream.channel(), out);
        }
    }

    /**
     * Replaces an ordinary consumer with one that continues after {@code lastSent}. As in {@link Subscriptions#seek}, the new ID makes all that is in
     * flight obsolete. Earlier messages count as acknowledged, and the deliver policy selects nothing any more.
     */
    public void move(JetStreamMember former, long lastSent, EffectCollector out) {
        long id = state.subscriptions().nextId();
        JetStreamMemberRecord.Builder record = former.recordAfterMove()
                .setConsumer(id)
                .setLastSent(lastSent)
                .clearLastAtCreation()
                .clearFilteredSince()
                .clearFilterChanges();
        removeForMove(former, out);
        add(id, record, out);
        stream.release(stream.channel().first(), lastSent, out);
    }

    /**
     * Replaces an ordinary consumer with one that starts at this sequence, and numbers its deliveries from 1. Unlike a {@link #move}, it
     * acknowledges nothing, so a work queue keeps the earlier messages. The leader gets one effect, and finds the former consumer by its name.
     */
    public void reset(JetStreamMember former, long sequence, EffectCollector out) {
        long id = state.subscriptions().nextId();
        long lastSent = Math.max(Math.min(sequence, START_MAX), stream.channel().first()) - 1;
        JetStreamMemberRecord.Builder record = former.record().toBuilder()
                .setConsumer(id)
                .setLastSent(lastSent)
                .setFilteredSince(lastSent)
                .setProgress(initialProgress(former.config(), out)
                        .setFilterChanges(former.record().getFilterChanges()));
        if (former.config().getDeliverPolicy() == ConsumerConfig.DeliverPolicy.DELIVER_LAST_PER_SUBJECT) {
            record.setLastAtCreation(stream.channel().last());
        }
        boolean keepsAll = keepsOnlyFromFloor(former) && sequence <= former.firstUnacknowledged();
        expectStaleAcks(former);
        remove(former);
        addWithoutAdvisory(id, record, out);
        if (!keepsAll) {
            releaseAll(out);
        }
    }

    public void pause(JetStreamMember member, long untilNanos, EffectCollector out) {
        update(
                member,
                member.record().toBuilder()
                        .setConfig(member.config().toBuilder().setPauseUntilNanos(untilNanos))
                        .build(),
                out);
    }

    private void expectStaleAcks(JetStreamMember gone) {
        state.deletedConsumers().add(gone);
    }

    /** The caller adds the successor in the same command, so the stream keeps its messages. */
    static void removeForMove(JetStreamMember member, EffectCollector out) {
        of(member.stream()).expectStaleAcks(member);
        of(member.stream()).remove(member);
        of(member.stream()).advise(Advisory.Kind.CONSUMER_DELETED, member);
        if (out.isDelivering()) {
            out.add(new Effect.JetStreamMemberLeft(member.id(), true));
        }
    }

    private void remove(JetStreamMember member, EffectCollector out) {
        expectStaleAcks(member);
        remove(member);
        advise(Advisory.Kind.CONSUMER_DELETED, member);
        if (out.isDelivering()) {
            out.add(new Effect.JetStreamMemberLeft(member.id(), false));
        }
    }

    void remove(JetStreamMember member) {
        byName.remove(member.name());
        directCount -= member.config().getDirect() ? 1 : 0;
        removeFilter(member);
        if (member.isShared()) {
            member.consumer().removeJetStreamMember();
            member.delete();
        } else {
            member.delete();
            state.subscriptions().remove(member.consumer());
        }
    }

    // Retention

    /** Whether the messages up to the ack floor were released when they were acknowledged. */
    private boolean keepsOnlyFromFloor(JetStreamMember member) {
        return stream.config().getRetention() == StreamConfig.Retention.INTEREST
                && member.config().getAckPolicy() == ConsumerConfig.AckPolicy.ACK_EXPLICIT
                && member.config().getMaxDeliver() <= 0
                && member.record().getProgress().getExhaustedCount() == 0
                && member.record().getFilterChanges() == 0;
    }

    void releaseAll(EffectCollector out) {
        releaseFrom(stream.channel().first(), out);
    }

    private void releaseFrom(long first, EffectCollector out) {
        if (stream.config().getRetention() == StreamConfig.Retention.INTEREST) {
            stream.release(first, stream.channel().last(), out);
        }
    }

    void release(JetStreamMember member, SequenceRanges done, EffectCollector out) {
        if (stream.config().getRetention() != StreamConfig.Retention.LIMITS && done.ranges() > 0) {
            // The ranges of other ack policies include messages that do not match.
            acknowledged = member.config().getAckPolicy() == ConsumerConfig.AckPolicy.ACK_EXPLICIT
                    ? done
                    : SequenceRanges.EMPTY;
            stream.release(done, out);
            acknowledged = SequenceRanges.EMPTY;
        }
    }

    @Override
    public LongPredicate neededOf(ByteString subject) {
        return neededBy(matching(subject));
    }

    /** A matching consumer is a reason to remove a message from a work queue, and a reason to keep it in any other stream. */
    @Override
    public LongPredicate possiblyNeededOf(ByteString subject) {
        return neededBy(isWorkQueue() ? List.of() : possiblyMatching(subject)).or(stream::keepsUnclaimed);
    }

    private boolean isWorkQueue() {
        return stream.config().getRetention() == StreamConfig.Retention.WORKQUEUE;
    }

    private LongPredicate neededBy(List<JetStreamMember> matching) {
        if (isWorkQueue()) {
            return sequence -> !acknowledged.encloses(sequence, sequence) && !isTaken(matching, sequence);
        }
        return sequence -> {
            for (JetStreamMember member : matching) {
                if (member.needs(sequence) && !member.resentToOthers().encloses(sequence, sequence)) {
                    return true;
                }
            }
            return stream.keepsUnclaimed(sequence)
                    && matching.stream().allMatch(member -> sequence < member.firstClaimed());
        };
    }

    /** Only the consumers of mirrors and sources may overlap with other consumers of a work queue. */
    private static boolean isTaken(List<JetStreamMember> matching, long sequence) {
        for (int i = 0; i < matching.size(); i++) {
            if (matching.get(i).hasAcknowledged(sequence)) {
                return true;
            }
        }
        return false;
    }

    /** A member may be listed more than once. The order differs between replicas, so it must not decide anything. */
    List<JetStreamMember> matching(ByteString subject) {
        List<JetStreamMember> found = possiblyMatching(subject);
        found.removeIf(member -> !member.filter().matches(subject));
        return found;
    }

    private List<JetStreamMember> possiblyMatching(ByteString subject) {
        List<JetStreamMember> found = new ArrayList<>();
        byFilter.forEachBucket(subject, found::addAll);
        return found;
    }

    // The stream

    @Override
    public int count() {
        return byName.size();
    }

    @Override
    public int listedCount() {
        return byName.size() - directCount;
    }

    @Override
    public List<String> listedNames() {
        return all().stream()
                .filter(member -> !member.config().getDirect())
                .map(JetStreamMember::name)
                .toList();
    }

    @Override
    public Candidates candidatesFor(ByteString subject) {
        if (filterCount < WorkBudget.CONSUMERS_PER_MESSAGE) {
            return new Candidates(count(), filterCount);
        }
        List<JetStreamMember> found = possiblyMatching(subject);
        int filters = 1; // the search itself
        for (JetStreamMember member : found) {
            filters += member.filter().comparisons();
        }
        return new Candidates(found.size(), filters);
    }

    @Override
    public @Nullable ApiError checkUpdate(StreamConfig wanted) {
        return ConsumerConfigRules.checkStreamUpdate(wanted, byName.values());
    }

    @Override
    public void onUpdatedToInterest() {
        byName.values().forEach(JetStreamMember::claimAll);
    }

    @Override
    public void onChanged(StreamChange change, EffectCollector out) {
        if (out.isDelivering() && !byName.isEmpty()) {
            out.add(new Effect.StreamMessagesChanged(change));
        }
    }

    @Override
    public void onDeleted(EffectCollector out) {
        List.copyOf(byName.values()).forEach(member -> remove(member, out));
    }
}
