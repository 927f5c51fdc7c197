package io.stanchion.raftsm.model.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import io.stanchion.proto.command.ConsumerProgress;
import io.stanchion.proto.command.MemberProgress;
import io.stanchion.proto.command.OwnLimitsProto;
import io.stanchion.proto.record.DeadLetterStatsRecord;
import io.stanchion.proto.record.SessionRecord;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.ClientSession;
import io.stanchion.raftsm.model.ConsumerName;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.StartPosition;
import io.stanchion.raftsm.model.Subscription;
import io.stanchion.raftsm.model.SubscriptionOptions;
import io.stanchion.raftsm.model.limits.ChannelLimits;
import io.stanchion.raftsm.model.row.ClockSteps;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class StateQueriesTest {
    private static final long NOW = 1_000_000_000L;

    private static final OwnLimitsProto NO_OWN_LIMITS = OwnLimitsProto.getDefaultInstance();

    private static final StartPosition NEW_ONLY = new StartPosition(StartPosition.NEW_ONLY, 0, 0);

    private final MemoryStore store = new MemoryStore();
    private MachineState state = store.restore();
    private final EffectCollector out = state.beginTerm(1, NOW);

    private ClientSession connect(String clientId) {
        state.openSession(
                SessionRecord.newBuilder()
                        .setClientId(clientId)
                        .setHeartbeatInbox("hb." + clientId)
                        .build(),
                state.effectCollector(1, NOW));
        return Objects.requireNonNull(state.session(clientId));
    }

    private void publish(Channel channel, int count) {
        channel.append(count, ByteString.copyFrom(new byte[10 * count]), state.effectCollector(1, NOW));
    }

    private StateQueries stateQueries() {
        return new StateQueries(state);
    }

    private Subscription subscribe(
            Channel channel, String durableName, String queueGroup, ClientSession owner, SubscriptionOptions options) {
        ConsumerName name = ConsumerName.of(owner.clientId(), durableName, queueGroup);
        return state.subscriptions()
                .join(
                        state.subscriptions()
                                .newConsumer(
                                        channel,
                                        name,
                                        BudgetOwner.adminOf(channel.name()),
                                        NEW_ONLY,
                                        options.maxInFlight(),
                                        out),
                        owner,
                        options,
                        out);
    }

    private static SubscriptionOptions options(String name, int maxInFlight) {
        return new SubscriptionOptions("inbox." + name, "ack." + name, maxInFlight, 30);
    }

    @Test
    void shouldListChannelsByNameInSteps() {
        for (String name : List.of("c", "a", "d", "b")) {
            state.openChannel(name, BudgetOwner.adminOf(name), 1, state.effectCollector(1, NOW));
        }
        publish(Objects.requireNonNull(state.channel("b")), 3);

        assertThat(stateQueries().channels()).isEqualTo(4);
        assertThat(stateQueries().channelsAfter("", 2))
                .containsExactly(
                        new ChannelStatus(
                                2,
                                "a",
                                0,
                                0,
                                1,
                                0,
                                0,
                                0,
                                ChannelLimits.NONE,
                                NO_OWN_LIMITS,
                                SequenceRanges.EMPTY,
                                ClockSteps.NONE,
                                ""),
                        new ChannelStatus(
                                4,
                                "b",
                                3,
                                30,
                                1,
                                3,
                                NOW,
                                0,
                                ChannelLimits.NONE,
                                NO_OWN_LIMITS,
                                SequenceRanges.EMPTY,
                                ClockSteps.NONE,
                                ""));
        assertThat(stateQueries().channelsAfter("b", 10))
                .extracting(ChannelStatus::name)
                .containsExactly("c", "d");
        assertThat(stateQueries().channel("d")).isNotNull();
        assertThat(stateQueries().channel("e")).isNull();
    }

    @Test
    void shouldListSessionsWithTheirSubscriptions() {
        ClientSession bob = connect("bob");
        connect("alice");
        Channel orders = state.openChannel("orders", BudgetOwner.adminOf("orders"), 1, state.effectCollector(1, NOW));
        Channel bills = state.openChannel("bills", BudgetOwner.adminOf("bills"), 1, state.effectCollector(1, NOW));
        subscribe(orders, "", "", bob, options("1", 5));
        subscribe(bills, "", "", bob, options("2", 5));

        assertThat(stateQueries().sessionsAfter("", 10))
                .containsExactly(
                        new SessionStatus("alice", 2, "hb.alice", 0, 0), new SessionStatus("bob", 1, "hb.bob", 2, 0));
        assertThat(stateQueries().session("bob")).isEqualTo(new SessionStatus("bob", 1, "hb.bob", 2, 0));
        assertThat(stateQueries().subscriptionsOf("bob", 0, 10))
                .extracting(SubscriptionStatus::channel)
                .containsExactly("orders", "bills");
        assertThat(stateQueries().subscriptionsOf("nobody", 0, 10)).isEmpty();
    }

    @Test
    void shouldTellWhatAnOfflineDurableWasLike() {
        ClientSession alice = connect("alice");
        Channel orders = state.openChannel("orders", BudgetOwner.adminOf("orders"), 1, state.effectCollector(1, NOW));
        Subscription durable = subscribe(orders, "dur", "", alice, options("1", 2));
        publish(orders, 5);
        durable.consumer()
                .update(ConsumerProgress.newBuilder()
                        .setLastSent(2)
                        .addMembers(MemberProgress.newBuilder()
                                .setSubscription(durable.id())
                                .addAllPending(List.of(1L, 1L, NOW, 0L, 1L, 0L)))
                        .build());
        SubscriptionStatus online =
                stateQueries().subscriptionsOn("orders", 0, 10).get(0);
        assertThat(online)
                .isEqualTo(new SubscriptionStatus(
                        durable.id(),
                        "orders",
                        "alice",
                        "inbox.1",
                        "ack.1",
                        "dur",
                        "",
                        true,
                        false,
                        2,
                        30,
                        2,
                        2,
                        true,
                        DeadLetterStatsRecord.getDefaultInstance()));

        state.closeSession(alice, out);
        SubscriptionStatus offline =
                stateQueries().subscriptionsOn("orders", 0, 10).get(0);
        assertThat(offline)
                .isEqualTo(new SubscriptionStatus(
                        durable.id(),
                        "orders",
                        "alice",
                        "inbox.1",
                        "ack.1",
                        "dur",
                        "",
                        true,
                        true,
                        2,
                        30,
                        2,
                        2,
                        true,
                        DeadLetterStatsRecord.getDefaultInstance()));

        store.write(state.drainChanges());
        state = store.restore();
        assertThat(stateQueries().subscriptionsOn("orders", 0, 10)).containsExactly(offline);
    }

    @Test
    void shouldNameDurableGroupsWithTheirDurableName() {
        ClientSession alice = connect("alice");
        Channel orders = state.openChannel("orders", BudgetOwner.adminOf("orders"), 1, state.effectCollector(1, NOW));
        subscribe(orders, "dur", "g", alice, options("1", 5));
        subscribe(orders, "", "g", alice, options("2", 5));

        assertThat(stateQueries().subscriptionsOn("orders", 0, 10))
                .extracting(
                        SubscriptionStatus::queueName, SubscriptionStatus::isDurable, SubscriptionStatus::durableName)
                .containsExactly(tuple("dur:g", true, ""), tuple("g", false, ""));

        state.closeSession(alice, out);
        assertThat(stateQueries().subscriptionsOn("orders", 0, 10))
                .singleElement()
                .matches(SubscriptionStatus::isOffline)
                .extracting(SubscriptionStatus::queueName, SubscriptionStatus::clientId)
                .containsExactly("dur:g", "alice");
    }
}
