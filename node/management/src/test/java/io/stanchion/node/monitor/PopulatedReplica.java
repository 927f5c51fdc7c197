package io.stanchion.node.monitor;

import io.stanchion.proto.command.OwnLimitsProto;
import io.stanchion.proto.record.DeadLetterStatsRecord;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.budget.MemoryStatus;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.ImportPhase;
import io.stanchion.raftsm.model.LinkAssignment;
import io.stanchion.raftsm.model.MachineTotals;
import io.stanchion.raftsm.model.limits.ChannelLimits;
import io.stanchion.raftsm.model.limits.ChannelPattern;
import io.stanchion.raftsm.model.limits.JetStreamLimits;
import io.stanchion.raftsm.model.limits.PatternLimits;
import io.stanchion.raftsm.model.limits.ReplicatedSettings;
import io.stanchion.raftsm.model.row.ClockSteps;
import io.stanchion.raftsm.model.view.ChannelStatus;
import io.stanchion.raftsm.model.view.ListPage;
import io.stanchion.raftsm.model.view.ReplicaView;
import io.stanchion.raftsm.model.view.SessionStatus;
import io.stanchion.raftsm.model.view.SubscriptionStatus;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A replica with two channels, two sessions, and a subscription of each kind. */
final class PopulatedReplica implements ReplicaView {
    private static final DeadLetterStatsRecord NONE = DeadLetterStatsRecord.getDefaultInstance();
    private static final OwnLimitsProto OWN_LIMITS =
            OwnLimitsProto.newBuilder().setMaxMessages(5).build();
    private static final List<ChannelStatus> CHANNELS = List.of(
            new ChannelStatus(
                    1,
                    "bills",
                    0,
                    0,
                    1,
                    0,
                    0,
                    0,
                    ChannelLimits.NONE,
                    OwnLimitsProto.getDefaultInstance(),
                    SequenceRanges.EMPTY,
                    ClockSteps.NONE,
                    ""),
            new ChannelStatus(
                    2,
                    "orders",
                    5,
                    50,
                    3,
                    7,
                    9,
                    2,
                    new ChannelLimits(0, 5, 0, 0, 0),
                    OWN_LIMITS,
                    SequenceRanges.EMPTY,
                    ClockSteps.NONE,
                    ""));
    private static final List<SessionStatus> SESSIONS =
            List.of(new SessionStatus("alice", 1, "hb.alice", 1, 0), new SessionStatus("bob", 2, "hb.bob", 0, 0));
    private static final List<SubscriptionStatus> SUBSCRIPTIONS = List.of(
            new SubscriptionStatus(
                    1, "orders", "alice", "inbox.1", "ack.1", "", "dur:g", true, false, 10, 30, 7, 2, false, NONE),
            new SubscriptionStatus(
                    2, "orders", "carol", "inbox.2", "ack.2", "dur", "", true, true, 1, 5, 4, 1, true, NONE));

    @Override
    public MachineTotals totals() {
        return new MachineTotals(2, 2, 2, 5, 50);
    }

    @Override
    public ImportPhase importPhase() {
        return ImportPhase.SKIPPED;
    }

    @Override
    public List<LinkAssignment> linkAssignments() {
        return List.of();
    }

    @Override
    public long foundedNanos() {
        return 1;
    }

    @Override
    public ReplicatedSettings settings() {
        TreeMap<ChannelPattern, ChannelLimits> special = new TreeMap<>();
        special.put(ChannelPattern.of("bar"), new ChannelLimits(1, 2, 3, 4, 5));
        special.put(ChannelPattern.of("*.a"), new ChannelLimits(1000, 1_000_000, 0, 3_600_000_000_000L, 0));
        return new ReplicatedSettings(
                100,
                new ChannelLimits(1000, 1_000_000, 1_024_000_000, 3_600_000_000_000L, 60_000_000_000L),
                special,
                10,
                false,
                false,
                1600,
                false,
                JetStreamLimits.OFF);
    }

    @Override
    public MemoryStatus memory(int holdersMax) {
        List<MemoryStatus.Holder> holders = List.of(
                new MemoryStatus.Holder(new BudgetOwner("SHOP", "ann", 0), 700),
                new MemoryStatus.Holder(new BudgetOwner("", "", 255), 200));
        return new MemoryStatus(new MemoryStatus.Part(900, 1100, holders), new MemoryStatus.Part(0, 400, List.of()));
    }

    @Override
    public PatternLimits patternLimits() {
        return PatternLimits.NONE;
    }

    @Override
    public ListPage<ChannelStatus> channels(int offset, int limit) {
        return part(CHANNELS, offset, limit);
    }

    @Override
    public @Nullable ChannelStatus channel(String name) {
        return CHANNELS.stream()
                .filter(channel -> channel.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    @Override
    public List<SubscriptionStatus> subscriptions() {
        return SUBSCRIPTIONS;
    }

    @Override
    public List<SubscriptionStatus> subscriptionsOn(String channel) {
        return SUBSCRIPTIONS.stream()
                .filter(each -> each.channel().equals(channel))
                .toList();
    }

    @Override
    public SubscriptionStatus subscription(long id) {
        return null;
    }

    @Override
    public boolean isSettled(long subscription, long sequence) {
        return false;
    }

    @Override
    public SubscriptionStatus subscriptionByAckInbox(String ackInbox) {
        return null;
    }

    @Override
    public ListPage<SessionStatus> sessions(int offset, int limit) {
        return part(SESSIONS, offset, limit);
    }

    @Override
    public @Nullable SessionStatus session(String clientId) {
        return SESSIONS.stream()
                .filter(session -> session.clientId().equals(clientId))
                .findFirst()
                .orElse(null);
    }

    @Override
    public List<SubscriptionStatus> subscriptionsOf(String clientId) {
        return SUBSCRIPTIONS.stream()
                .filter(each -> each.clientId().equals(clientId) && !each.isOffline())
                .toList();
    }

    private static <T> ListPage<T> part(List<T> all, int offset, int limit) {
        return new ListPage<>(all.stream().skip(offset).limit(limit).toList(), all.size());
    }
}
