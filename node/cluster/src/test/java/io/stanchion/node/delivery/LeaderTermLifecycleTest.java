package io.stanchion.node.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.SettingsProto;
import io.stanchion.proto.jetstream.StanAcks;
import io.stanchion.raftsm.delivery.ConsumerStatus;
import io.stanchion.raftsm.effect.Effect;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** One term after the other, each on its own thread. */
class LeaderTermLifecycleTest {
    private static final SettingsProto AGED =
            SettingsProto.newBuilder().setMaxAgeNanos(5).build();

    @Test
    void shouldBeginTheNextTermWithTheSettingsThatChangedMeanwhile() throws Exception {
        LeaderFixture fixture = new LeaderFixture();
        try (LeaderTermLifecycle leadership =
                new LeaderTermLifecycle(fixture.settings(SettingsProto.getDefaultInstance()), fixture.context(10))) {
            leadership.reconfigure(fixture.settings(AGED));
            leadership.onLeaderReady(8);
            await().until(() -> !fixture.configured().isEmpty());
            assertThat(fixture.configured()).containsExactly(AGED);
        }
    }

    @Test
    void shouldProposeNeitherSettingsNorTheTermBeforeItMayBegin() {
        LeaderFixture fixture = new LeaderFixture(AGED, 10);
        AtomicBoolean mayBegin = new AtomicBoolean();
        fixture.term.beginOnlyIf(mayBegin::get);
        fixture.pass(10 * LeaderFixture.SECOND);
        assertThat(fixture.proposed).isEmpty();
        assertThat(fixture.term.nanosToNextTimer()).isPositive();

        mayBegin.set(true);
        fixture.run();

        assertThat(fixture.configured()).containsExactly(AGED);
        assertThat(fixture.proposed).anyMatch(CommandProto::hasBeginTerm);
    }

    @Test
    void shouldProposeNoMoreMemoryThanAllMembersCanHoldAlsoAfterAReload() throws Exception {
        LeaderFixture fixture = new LeaderFixture();
        LeaderSettings large = fixture.settings(
                SettingsProto.newBuilder().setMaxMemoryBytes(900).build());
        try (LeaderTermLifecycle leadership = new LeaderTermLifecycle(large, fixture.context(10))) {
            leadership.capMemory(300);
            leadership.reconfigure(large);
            leadership.onLeaderReady(8);
            await().until(() -> !fixture.configured().isEmpty());
            leadership.capMemory(1_000);
            await().until(() -> fixture.configured().size() == 2);

            assertThat(fixture.configured())
                    .extracting(SettingsProto::getMaxMemoryBytes)
                    .containsExactly(300L, 900L);
        }
    }

    @Test
    void shouldTakeOverAsSoonAsAllGatewaysHaveSentTheirAcks() throws Exception {
        LeaderFixture world = new LeaderFixture();
        world.keepers = Set.of("a", "b");
        LeaderSettings longGrace =
                new LeaderSettings(AGED, 1_000_000, 1_000, 1_000, 1_000, 300, 10, DeadLetterRules.NONE, true);
        try (LeaderTermLifecycle leadership = new LeaderTermLifecycle(longGrace, world.context(10))) {
            leadership.onLeaderReady(8);
            await().until(() -> !world.configured().isEmpty());
            leadership.onAcks("a", StanAcks.newBuilder().setAnswersTerm(7).build(), () -> {});
            leadership.onAcks("a", StanAcks.newBuilder().setAnswersTerm(8).build(), () -> {});
            assertThat(world.proposed).noneMatch(CommandProto::hasBeginTerm);
            leadership.onAcks("b", StanAcks.newBuilder().setAnswersTerm(8).build(), () -> {});
            await().until(() -> world.proposed.stream().anyMatch(CommandProto::hasBeginTerm));
        }
    }

    @Test
    void shouldDeliverOnItsOwnThreadUntilThisNodeLeadsNoMore() {
        LeaderFixture world = new LeaderFixture();
        world.store(1, "", "a");
        AtomicReference<String> thread = new AtomicReference<>("");
        AtomicLong received = new AtomicLong();
        world.router.subscribe(Subject.of("inbox"), null, SubscriptionScope.CLUSTER, message -> {
            thread.set(Thread.currentThread().getName());
            received.incrementAndGet();
            return true;
        });
        LeaderTermLifecycle leadership =
                new LeaderTermLifecycle(LeaderSettings.of(AGED, 1_000, 1_000, 300), world.context(10));
        leadership.onEffects(3, List.of(LeaderFixture.subscribed(1, "inbox", 1)));
        leadership.onLeaderReady(3);
        leadership.onEffects(2, List.of(LeaderFixture.subscribed(2, "inbox", 1)));
        leadership.onEffects(3, List.of(LeaderFixture.subscribed(3, "inbox", 1)));
        await().until(() -> received.get() == 1);
        assertThat(thread.get()).isEqualTo("leader-term");

        leadership.onNotLeader();
        leadership.onEffects(3, List.of(LeaderFixture.subscribed(4, "inbox", 1)));
        leadership.onLeaderReady(5);
        leadership.onEffects(5, List.of(LeaderFixture.subscribed(5, "inbox", 1)));
        await().until(() -> received.get() == 2);
        leadership.close();
        await().until(() -> leaderThreads() == 0);
        assertThat(received.get()).isEqualTo(2);
        assertThat(world.faults).isEmpty();
    }

    @Test
    void shouldListTheOldestConsumersAndCountAll() throws Exception {
        LeaderFixture world = new LeaderFixture();
        try (LeaderTermLifecycle leadership =
                new LeaderTermLifecycle(LeaderSettings.of(AGED, 1_000, 1_000, 300), world.context(10))) {
            assertThat(leadership.consumers(0, 10)).as("does not lead").isEmpty();
            leadership.onLeaderReady(3);
            assertThat(leadership.consumers(0, 10)).as("has not taken over").isEmpty();
            leadership.onEffects(3, List.of(new Effect.TermBegun(0, List.of())));
            int all = 2_500; // more than the leader tells at once
            for (long id = all; id > 0; id--) {
                leadership.onEffects(3, List.of(LeaderFixture.subscribed(id, "inbox." + id, 0)));
            }

            await().until(() -> leadership.consumers(9, 1).orElseThrow().total() == all);
            assertThat(leadership.consumers(9, 1_500).orElseThrow().items())
                    .extracting(ConsumerStatus::id)
                    .containsExactlyElementsOf(
                            LongStream.rangeClosed(1, 1_500).boxed().toList());
            assertThat(leadership.consumers(0, 10_000).orElseThrow().items()).hasSize(all);
            assertThat(leadership.consumers(8, 10_000).orElseThrow().items()).isEmpty();
        }
    }

    private static long leaderThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("leader-term"))
                .count();
    }
}
