package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.JetStreamMemberRecord;
import io.stanchion.proto.jetstream.JetStreamProgress;
import io.stanchion.proto.record.DeadLetterStatsRecord;
import io.stanchion.proto.record.SubscriptionRow;
import io.stanchion.raftsm.budget.BudgetCharge;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.budget.MemoryCost;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.RangePage;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.row.DirtyRows;
import io.stanchion.raftsm.model.row.RowKeys;
import io.stanchion.raftsm.model.row.StoredRow;
import java.util.ArrayList;
import java.util.List;

/**
 * The member of a {@link Consumer} that stands for all its JetStream clients. It has their configuration, and what they have not acknowledged.
 * No session owns it. If the consumer has no other member, the row of this one also has the position. Owned by the apply thread.
 */
public final class JetStreamMember extends StoredRow {
    private final long id;
    private final Consumer consumer;
    private Stream stream;
    private final PendingMessageRows pendingRows;
    private final BudgetCharge charge;

    /** Without the position and the pending messages. */
    private JetStreamMemberRecord record;

    private SubjectFilter filter;
    private SequenceRanges exhausted;
    private SequenceRanges resentToOthers;

    JetStreamMember(DirtyRows changeLog, long id, Consumer consumer, Stream stream, JetStreamMemberRecord stored) {
        super(changeLog);
        this.id = id;
        this.consumer = consumer;
        this.stream = stream;
        record = stored.toBuilder().clearLastSent().clearPending().build();
        filter = filterOf(stored.getConfig());
        exhausted = SequenceRanges.fromPairs(stored.getProgress().getExhaustedList());
        resentToOthers = SequenceRanges.fromPairs(stored.getResentToOthersList());
        if (JetStreamMemberState.isCompact(id, stored)) {
            consumer.pendingCharge().makeCompact();
        }
        pendingRows = new PendingMessageRows(changeLog, this, this::key, consumer);
        charge = budget().newCharge(ownerOf(stream, stored));
        recharge();
    }

    static BudgetOwner ownerOf(Stream stream, JetStreamMemberRecord record) {
        String user = record.getRequester().getUser();
        return new BudgetOwner(stream.account(), user, user.isEmpty() ? record.getSource() : 0);
    }

    static long costOf(JetStreamMemberRecord record) {
        ConsumerConfig config = record.getConfig();
        int parts = config.getFilterSubjectsCount()
                + config.getMetadataCount()
                + config.getBackoffNanosCount()
                + config.getPriorityGroupsCount();
        boolean mayExhaust = config.getMaxDeliver() > 0 || record.getProgress().getExhaustedCount() > 0;
        return (mayExhaust ? MemoryCost.EXHAUSTED_RANGES_BYTES : 0)
                + (config.getOrderKeyCount() > 0 ? MemoryCost.KEY_ORDER_BYTES : 0)
                + (record.hasDeadLetters()
                        ? MemoryCost.ofRanges(1) + MemoryCost.ofDeadLetters(record.getDeadLetters())
                        : 0)
                + MemoryCost.ofSequences(record.getResentToOthersCount())
                + MemoryCost.ofJetStreamMember(
                        record.getName(), record.getRequester().getUser(), config.getSerializedSize(), parts);
    }

    /** The charge depends only on the row, so a restored replica has the same. */
    private void recharge() {
        charge.set(costOf(record));
    }

    private static SubjectFilter filterOf(ConsumerConfig config) {
        return SubjectFilter.of(JetStreamMemberState.filtersOf(config));
    }

    /** Whether the consumer is a durable of NATS Streaming. */
    public boolean isShared() {
        return id != consumer.id();
    }

    /** Each durable of an exposed channel has this member, also if no client of JetStream has ever asked for it. */
    public boolean isUsed() {
        return !isShared() || record.getUsed();
    }

    public long id() {
        return id;
    }

    public String name() {
        return record.getName();
    }

    public ConsumerConfig config() {
        return record.getConfig();
    }

    public Consumer consumer() {
        return consumer;
    }

    public Stream stream() {
        return stream;
    }

    void moveTo(Stream converted) {
        stream = converted;
    }

    public PendingMessages pending() {
        return pendingRows.pending();
    }

    /** The sequence after the ack floor in the log. */
    public long firstUnacknowledged() {
        return Math.max(
                Math.min(pending().first(), consumer.lastSent() + 1),
                stream.content().first());
    }

    JetStreamMemberRecord record() {
        return record;
    }

    /** The record for the successor of a moved consumer. No consumer sequence is used again. */
    JetStreamMemberRecord.Builder recordAfterMove() {
        long used = Math.max(
                record.getProgress().getConsumerSeq(), record.getProgress().getReservedConsumerSeq());
        return record.toBuilder()
                .setProgress(JetStreamProgress.newBuilder().setConsumerSeq(used).setFloorConsumerSeq(used));
    }

    SubjectFilter filter() {
        return filter;
    }

    /** Whether the log has no ack of this message, provided that it matches the filter. */
    public boolean needs(long sequence) {
        return consumer.isUnsettled(sequence) || exhausted.encloses(sequence, sequence);
    }

    /** Whether this message was certainly acknowledged, provided that it matches the filter. An earlier filter may have skipped it. */
    boolean hasAcknowledged(long sequence) {
        return sequence > record.getFilteredSince() && !needs(sequence);
    }

    /**
     * This consumer may have skipped earlier messages, at its start or with a former filter. So it is no reason to remove those that
     * {@link Stream#keepsUnclaimed}.
     */
    long firstClaimed() {
        if (record.getFilterChanges() > 0) {
            return record.getFilteredSince() + 1;
        }
        return config().getDeliverPolicy() == ConsumerConfig.DeliverPolicy.DELIVER_ALL
                ? 1
                : Math.min(record.getFilteredSince(), record.getLastAtCreation()) + 1;
    }

    /** As in nats-server, an update to {@code interest} takes all matching messages that this consumer has passed as acknowledged. */
    void claimAll() {
        if (record.getFilteredSince() > 0) {
            record = record.toBuilder().clearFilteredSince().build();
            changed();
        }
    }

    /** Takes the configuration and the owner of an update. Returns whether the filter has changed. */
    boolean configure(JetStreamMemberRecord wanted) {
        SubjectFilter former = filter;
        filter = filterOf(wanted.getConfig());
        boolean isFilterChanged = !filter.equals(former);
        record = record.toBuilder()
                .setConfig(wanted.getConfig())
                .setRequester(wanted.getRequester())
                .setSource(wanted.getSource())
                .setUsed(record.getUsed() || wanted.getUsed())
                .setConfigured(wanted.getConfigured())
                .setFilteredSince(isFilterChanged ? stream.channel().last() : record.getFilteredSince())
                .setFilterChanges(record.getFilterChanges() + (isFilterChanged ? 1 : 0))
                .build();
        charge.transfer(ownerOf(stream, record));
        recharge();
        if (consumer.members().isEmpty()) {
            consumer.transfer(charge.owner());
        }
        changed();
        return isFilterChanged;
    }

    /** Applies the part of a report that only JetStream has, after the consumer has applied the rest. */
    public void update(JetStreamProgress report, EffectCollector out) {
        // Only the leader knows how far the former filter has come.
        boolean knowsFilter = report.getFilterChanges() == record.getFilterChanges();
        boolean isFirstWithFilter =
                knowsFilter && report.getFilterChanges() != record.getProgress().getFilterChanges();
        boolean claimsAll = record.getFilteredSince() == 0 && stream.keepsUnclaimed(1);
        record = record.toBuilder()
                .setFilteredSince(
                        isFirstWithFilter && !claimsAll ? report.getFilteredSince() : record.getFilteredSince())
                .setProgress(report.toBuilder().clearAcknowledged())
                .setUsed(record.getUsed() || (isShared() && report.getReservedConsumerSeq() > 0))
                .build();
        exhausted = SequenceRanges.fromPairs(report.getExhaustedList());
        recharge();
        changed();
        JetStreamMembers.of(stream).release(this, SequenceRanges.fromPairs(report.getAcknowledgedList()), out);
        if (isFirstWithFilter) {
            JetStreamMembers.of(stream).releaseAll(out);
        }
    }

    void setDeadLetters(DeadLetterStatsRecord stats) {
        record = record.toBuilder().setDeadLetters(stats).build();
        recharge();
        changed();
    }

    /** The copies of dead letters that this consumer skips. */
    SequenceRanges resentToOthers() {
        return resentToOthers;
    }

    void setResentToOthers(SequenceRanges copies) {
        resentToOthers = copies;
        record = record.toBuilder()
                .clearResentToOthers()
                .addAllResentToOthers(copies.toPairs())
                .build();
        recharge();
        changed();
    }

    /** Gives the present record to the leader, which knows this member already. */
    void announce(EffectCollector out) {
        if (out.isDelivering()) {
            out.add(toEffect(false, List.of()));
        }
    }

    /** The effect that gives the leader this member. */
    Effect.JetStreamMemberChanged toEffect(boolean isCreated) {
        return toEffect(isCreated, pending().snapshot());
    }

    private Effect.JetStreamMemberChanged toEffect(boolean isCreated, List<RangePage> pending) {
        JetStreamMemberState state = new JetStreamMemberState(
                id,
                stream.account(),
                stream.config().getName(),
                stream.defaultSubject(),
                stream.content().version(),
                consumer.deliverableUntil(),
                stream.channel().lastTimestampNanos(),
                record,
                pending);
        return new Effect.JetStreamMemberChanged(consumer.state(), state, isCreated);
    }

    // Row

    PendingMessageRows pendingRows() {
        return pendingRows;
    }

    /** The row of this member, and those of its pending messages. */
    public List<StoredRow> rows() {
        List<StoredRow> all = new ArrayList<>(pendingRows.blocks());
        all.add(this);
        return all;
    }

    @Override
    protected void closeCharges() {
        charge.close();
        pendingRows.delete();
    }

    @Override
    protected StoredRow aggregate() {
        return consumer;
    }

    @Override
    protected ChangeSet.Table table() {
        return ChangeSet.Table.SUBSCRIPTIONS;
    }

    @Override
    protected ByteString key() {
        return RowKeys.of(consumer.channel().id(), id);
    }

    @Override
    protected ByteString value() {
        JetStreamMemberRecord.Builder stored = record.toBuilder()
                .setLastSent(isShared() ? 0 : consumer.lastSent())
                .addAllPending(pendingRows.inline());
        return SubscriptionRow.newBuilder().setJetStream(stored).build().toByteString();
    }
}
