package io.stanchion.node.delivery;

import static io.stanchion.node.delivery.LeaderFixture.MILLI;
import static io.stanchion.node.delivery.LeaderFixture.SECOND;
import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.command.SettingsProto;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.command.BatchValidator;
import io.stanchion.raftsm.delivery.state.ConsumerSnapshot;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.MemberState;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.store.CorruptMessageException;
import io.stanchion.raftsm.store.MessageReader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderTermTest {
    private long subscriptions;

    @Test
    void shouldDeliverNothingAfterAStandstillUntilTheLogHasAnswered() {
        LeaderFixture leader = afterTheStartOfItsTerm();
        List<MsgProto> received = leader.subscribe("inbox");
        leader.takeProposed();

        leader.term.submit(List.of(deliver()));
        leader.standStill(300 * MILLI);

        assertThat(received).isEmpty();
        assertThat(leader.takeProposed()).hasSize(1).allMatch(CommandProto::hasTick);
        leader.answer();
        assertThat(received).hasSize(1);
        assertThat(leader.takeProposed()).isEmpty();
    }

    @Test
    void shouldTakeASuspendedMachineForAStandstill() {
        LeaderFixture leader = afterTheStartOfItsTerm();
        List<MsgProto> received = leader.subscribe("inbox");
        leader.takeProposed();

        leader.term.submit(List.of(deliver()));
        leader.suspend(300);
        assertThat(received).isEmpty();
        assertThat(leader.takeProposed()).hasSize(1).allMatch(CommandProto::hasTick);
        leader.answer();
        assertThat(received).hasSize(1);
    }

    /** What was sent with the page could be in the queue of a connection as well. */
    @Test
    void shouldStopBehindThePageInWhichItStoodStillAndGoOnThereWhenTheLogHasAnswered() {
        LeaderFixture leader = afterTheStartOfItsTerm();
        List<Long> received = new ArrayList<>();
        for (int i = 2; i <= 40; i++) {
            leader.store(i, "", "b");
        }
        leader.router.subscribe(Subject.of("inbox"), null, SubscriptionScope.CLUSTER, message -> {
            if (received.size() == 1) {
                leader.idle(300 * MILLI);
            }
            return received.add(LeaderFixture.parsed(message).getSequence());
        });
        leader.takeProposed();

        leader.perform(LeaderFixture.subscribed(1, "inbox", 40));
        int firstPage = received.size();
        assertThat(firstPage).isBetween(2, 39);
        assertThat(leader.counters.messagesOut()).isEqualTo(firstPage);
        assertThat(leader.takeProposed()).hasSize(1).allMatch(CommandProto::hasTick);
        leader.answer();
        assertThat(received)
                .containsExactlyElementsOf(LongStream.rangeClosed(1, 40).boxed().toList());
        assertThat(leader.counters.messagesOut()).isEqualTo(40);
    }

    @Test
    void shouldSleepIfTheOnlyChangedConsumerEndsBeforeItsReport() {
        LeaderFixture leader = afterTheStartOfItsTerm();
        List<MsgProto> received = leader.subscribe("inbox");
        leader.store(1, "", "m");
        leader.perform(LeaderFixture.subscribed(1, "inbox", 1));
        assertThat(received).hasSize(1);

        leader.perform(new Effect.MemberLeft(1, false));
        leader.pass(100 * MILLI);

        assertThat(leader.term.deliveries().reports().next()).isGreaterThan(leader.now());
    }

    private static LeaderFixture afterTheStartOfItsTerm() {
        LeaderFixture leader = new LeaderFixture();
        leader.store(1, "", "a");
        leader.pass(SECOND);
        leader.answer();
        leader.answer();
        leader.perform(new Effect.TermBegun(0, List.of()));
        return leader;
    }

    @Test
    void shouldAskTheLogAgainWhenItRefusedOrTheLeaderStoodStillOnceMore() {
        LeaderFixture leader = afterTheStartOfItsTerm();
        List<MsgProto> received = leader.subscribe("inbox");

        leader.term.submit(List.of(deliver()));
        leader.standStill(300 * MILLI);
        leader.refuse();
        leader.pass(SECOND);
        leader.standStill(300 * MILLI);
        leader.answer(); // to the report of what is queued
        leader.answer(); // to the question before the second standstill
        assertThat(received).isEmpty();
        leader.answer();
        assertThat(received).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"600, 1", "1300, 0"})
    void shouldDeliverDespiteAStandstillInEveryCommitUnlessTheLastOneWasLong(long lastMillis, int delivered) {
        LeaderFixture leader = afterTheStartOfItsTerm();
        List<MsgProto> received = leader.subscribe("inbox");
        leader.term.submit(List.of(deliver()));
        leader.standStill(600 * MILLI);

        for (long millis : List.of(600L, 600L, lastMillis)) {
            assertThat(received).isEmpty();
            int inFlight = leader.unanswered.size();
            leader.standStill(millis * MILLI);
            for (int i = 0; i < inFlight; i++) {
                leader.answer();
            }
        }

        assertThat(received).hasSize(delivered);
    }

    @Test
    void shouldLetApplyReachTheAnswerAfterAStandstillHoweverMuchIsQueued() throws Exception {
        LeaderFixture leader = afterTheStartOfItsTerm();
        List<MsgProto> received = leader.subscribe("inbox");
        int full = 2 * LeaderSettings.EFFECTS_MAX; // half of it under way, half of it in the queue
        for (int i = 0; i < LeaderSettings.EFFECTS_MAX; i++) {
            leader.term.submit(List.of(deliver()));
        }
        leader.standStill(300 * MILLI);
        for (int i = 0; i < LeaderSettings.EFFECTS_MAX; i++) {
            leader.term.submit(List.of(deliver()));
        }
        Thread apply = new Thread(
                () -> {
                    leader.term.submit(List.of(deliver()));
                    leader.unanswered.remove().accept(ReplyProto.getDefaultInstance());
                },
                "raft-apply-test");
        apply.start();
        apply.join(TIMEOUT_MILLIS);
        boolean applied = !apply.isAlive();
        assertThat(received).isEmpty();
        leader.run();
        leader.term.close(); // lets apply go, if it hangs

        assertThat(applied).isTrue();
        assertThat(received).hasSize(full + 1);
    }

    @Test
    void shouldFollowTheLogWhileVeryManySubscriptionsWaitForTheirTurn() {
        LeaderFixture leader = afterTheStartOfItsTerm();
        leader.subscribe("inbox");
        leader.term.submit(Stream.generate(this::deliver)
                .limit(2 * LeaderSettings.EFFECTS_MAX)
                .toList());
        leader.term.submit(List.of(new Effect.ArmIdleTimer("bills", 10, leader.now() + SECOND)));

        leader.term.runOnce();
        leader.term.runOnce();

        assertThat(leader.term.monitoredChannels()).isOne();
    }

    @Test
    void shouldForgetTheAckDeadlineOfASubscriptionThatHasEnded() {
        LeaderFixture leader = afterTheStartOfItsTerm();

        leader.perform(deliver(), new Effect.MemberLeft(subscriptions, false));

        assertThat(leader.term.deliveries().nextMemberTimer()).isEqualTo(DeadlineQueue.NONE);
    }

    @Test
    void shouldGiveTheNextMessageWithoutWaitingForTheLog() {
        LeaderFixture leader = afterTheStartOfItsTerm();
        leader.store(2, "", "b");
        leader.store(3, "", "c");
        List<MsgProto> received = leader.subscribe("inbox");
        leader.perform(new Effect.MemberChanged(
                new ConsumerState(1, 9, "orders", 1, 3, "", "", 0, 100),
                new MemberState(1, 1, "inbox", "ack.1", 1, SECOND, true, false, null)));
        assertThat(received).hasSize(1);

        leader.acknowledge(1, 1, 1, 1);
        leader.acknowledge(1, 2, 2, 2);
        assertThat(received).extracting(MsgProto::getSequence).containsExactly(1L, 2L, 3L);
        assertThat(leader.proposed).noneMatch(CommandProto::hasProgress);
    }

    @Test
    void shouldTellTheLogInOneEntryAndThenLetTheGatewaysForgetTheAcks() {
        LeaderFixture leader = afterTheStartOfItsTerm();
        leader.subscribe("inbox");
        leader.perform(LeaderFixture.subscribed(1, "inbox", 1), LeaderFixture.subscribed(2, "inbox", 1));
        leader.acknowledge(1, 1, 1, 7);
        leader.acknowledge(2, 1, 1, 8);
        leader.pass(DeliveryProgressProposer.INTERVAL_NANOS);

        assertThat(leader.proposed).filteredOn(CommandProto::hasProgress).hasSize(1);
        assertThat(leader.recorded).isEmpty();
        leader.answer();
        assertThat(leader.recorded).containsExactly(7L, 8L);
        leader.pass(SECOND);
        assertThat(leader.proposed).filteredOn(CommandProto::hasProgress).hasSize(1);
    }

    /** They are in nobody's hands but the gateways' until then. */
    @Test
    void shouldNotLetTheGatewaysForgetAcksBeforeItHasTakenOver() {
        LeaderFixture leader = new LeaderFixture();
        leader.acknowledge(1, 1, 1, 7);
        leader.pass(10 * SECOND);
        assertThat(leader.recorded).isEmpty();

        leader.perform(new Effect.TermBegun(0, List.of()));
        leader.pass(DeliveryProgressProposer.INTERVAL_NANOS);
        assertThat(leader.recorded).containsExactly(7L);
    }

    @Test
    void shouldFlushAReportOnlyWhenAClientWaitsForIt() {
        LeaderFixture leader = afterTheStartOfItsTerm();
        leader.subscribe("inbox");
        leader.perform(LeaderFixture.subscribed(1, "inbox", 1));
        leader.pass(DeliveryProgressProposer.INTERVAL_NANOS);
        assertThat(leader.proposed).filteredOn(CommandProto::hasProgress).hasSize(1);
        assertThat(leader.flushes).isZero();

        leader.term.deliveries().afterReport("", () -> {});
        assertThat(leader.flushes).as("the report in flight").isOne();

        leader.acknowledge(1, 1, 1, 7);
        leader.term.deliveries().afterReport("", () -> {});
        leader.answer();
        assertThat(leader.proposed).filteredOn(CommandProto::hasProgress).hasSize(2);
        assertThat(leader.flushes).as("the next report").isEqualTo(2);
    }

    @Test
    void shouldCommitTheAcksOfOthersIfTheProgressOfOneConsumerIsInvalid() {
        LeaderFixture leader = afterTheStartOfItsTerm();
        leader.subscribe("inbox");
        leader.store(2, "", "b");
        var pending = List.of(new PendingMessages.Range(1, 1, leader.now() + 30 * SECOND, 0, 0));
        var withTheSameMessage = Stream.of(2, 3)
                .map(id -> new ConsumerSnapshot.MemberSnapshot(
                        LeaderFixture.subscribed(id, "inbox", 2).member(), pending))
                .toList();
        ConsumerState group = new ConsumerState(2, 9, "orders", 1, 2, "", "group", 1, 4_096);
        leader.perform(new Effect.TermBegun(
                0, List.of(new ConsumerSnapshot(group, 1, List.of(), SequenceRanges.EMPTY, withTheSameMessage))));
        leader.perform(LeaderFixture.subscribed(1, "inbox", 2));
        leader.acknowledge(1, 1, 1, 7);
        leader.pass(DeliveryProgressProposer.INTERVAL_NANOS);

        leader.refuse(Refusal.Code.INVALID_COMMAND);
        leader.pass(DeliveryProgressProposer.INTERVAL_NANOS);
        leader.answer();

        assertThat(leader.proposed.stream().filter(CommandProto::hasProgress).map(BatchValidator::check))
                .containsExactly("a message that is pending at two members", "");
        assertThat(leader.recorded).containsExactly(7L);
        assertThat(leader.isolated.suspendedConsumers()).isOne();
    }

    @Test
    void shouldReportAgainWhatTheLogHasRefused() {
        LeaderFixture leader = afterTheStartOfItsTerm();
        leader.subscribe("inbox");
        leader.perform(LeaderFixture.subscribed(1, "inbox", 1));
        leader.acknowledge(1, 1, 1, 7);
        leader.pass(DeliveryProgressProposer.INTERVAL_NANOS);
        leader.refuse();
        leader.pass(DeliveryProgressProposer.INTERVAL_NANOS);
        leader.answer();

        assertThat(leader.recorded).containsExactly(7L);
        assertThat(leader.proposed)
                .filteredOn(CommandProto::hasProgress)
                .extracting(command -> command.getProgress().getConsumers(0).getLastSent())
                .containsExactly(1L, 1L);
    }

    @Test
    void shouldStopAtItsReachUntilTheLogKnowsOfMore() {
        LeaderFixture leader = afterTheStartOfItsTerm();
        leader.store(2, "", "b");
        leader.store(3, "", "c");
        List<MsgProto> received = leader.subscribe("inbox");
        leader.perform(new Effect.MemberChanged(
                new ConsumerState(1, 9, "orders", 1, 3, "", "", 0, 2),
                new MemberState(1, 1, "inbox", "ack.1", 100, SECOND, true, false, null)));
        assertThat(received).hasSize(2);
        assertThat(leader.proposed)
                .as("at once")
                .filteredOn(CommandProto::hasProgress)
                .hasSize(1);
        assertThat(leader.flushes).isOne();

        leader.answer();
        assertThat(received).extracting(MsgProto::getSequence).containsExactly(1L, 2L, 3L);
    }

    @Test
    void shouldDeliverNothingWhileNoMajorityAnswers() {
        LeaderFixture leader = afterTheStartOfItsTerm();
        List<MsgProto> received = leader.subscribe("inbox");
        leader.isHeard = false;
        leader.pass(100 * MILLI);
        leader.perform(LeaderFixture.subscribed(1, "inbox", 1));
        leader.pass(SECOND);
        assertThat(received).isEmpty();

        leader.isHeard = true;
        leader.pass(100 * MILLI);
        assertThat(received).hasSize(1);
    }

    @Test
    void shouldHoldUpApplyWhileTheQueueIsFullAndLetGoAtTheEndOfTheTerm() throws Exception {
        CountDownLatch reading = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        LeaderTerm term = new LeaderTerm(
                1,
                new LeaderSettings(
                        SettingsProto.getDefaultInstance(),
                        1_000_000,
                        1_000,
                        1_000,
                        1_000,
                        300,
                        1,
                        DeadLetterRules.NONE,
                        true),
                contextReading((id, first, last, to) -> {
                    reading.countDown();
                    awaitQuietly(goOn);
                }));
        Thread leader = new Thread(term, "leader-term-test");
        leader.start();
        term.submit(List.of(deliver()));
        reading.await();
        term.submit(List.of(deliver()));
        Thread apply = new Thread(() -> term.submit(List.of(deliver())), "raft-apply-test");
        apply.start();
        await().until(() -> apply.getState() == Thread.State.TIMED_WAITING);

        term.close();
        apply.join();
        goOn.countDown();
        leader.join();
    }

    @Test
    void shouldLetAQuerySeeAllAppliedEntriesWhileVeryManySubscriptionsWaitForTheirTurn() {
        LeaderFixture leader = afterTheStartOfItsTerm();
        leader.subscribe("inbox");
        leader.term.submit(
                Stream.generate(this::deliver).limit(LeaderSettings.EFFECTS_MAX).toList());
        leader.term.submit(List.of(deliver()));
        List<Long> seen = new ArrayList<>();

        leader.term.execute(() -> seen.add(
                (long) leader.term.deliveries().statusAfter(9, 0).orElseThrow().total()));
        leader.run();

        assertThat(seen).containsExactly(subscriptions);
    }

    @Test
    void shouldSuspendOnlyTheSubscriptionWhoseDeliveryThrows() {
        LeaderFixture leader = afterTheStartOfItsTerm();
        var first = leader.subscribe("first");
        var second = leader.subscribe("second");
        leader.perform(LeaderFixture.subscribed(1, "first", 1));
        leader.store(2, "", "b");
        leader.perform(LeaderFixture.stored(2));
        leader.poisoned.add(1L);

        leader.perform(LeaderFixture.subscribed(2, "second", 2));
        leader.poisoned.remove(1L);
        var withSamePage = leader.subscribe("third");
        leader.perform(LeaderFixture.subscribed(3, "third", 2));
        leader.pass(SECOND);

        assertThat(first).hasSize(2);
        assertThat(second).isEmpty();
        assertThat(withSamePage).hasSize(2);
        assertThat(leader.proposed)
                .flatMap(command -> command.getProgress().getConsumersList())
                .extracting(progress -> progress.getConsumer())
                .containsOnly(1L, 3L);
        assertThat(leader.isolated.suspendedConsumers()).isOne();
        leader.perform(new Effect.MemberLeft(2, false));
        assertThat(leader.isolated.suspendedConsumers()).isZero();
    }

    @Test
    void shouldReportCorruptionAsAFault() throws Exception {
        AtomicReference<Throwable> fault = new AtomicReference<>();
        LeaderContext context = contextReading((id, first, last, to) -> {
            throw new CorruptMessageException("checksum");
        });
        LeaderTerm term = new LeaderTerm(
                1,
                LeaderSettings.of(SettingsProto.getDefaultInstance(), 1_000, 1_000, 300),
                new LeaderContext(
                        context.clients(),
                        context.log(),
                        context.acks(),
                        context.isHeard(),
                        context.reader(),
                        context.counters(),
                        context.clocks(),
                        context.clientOf(),
                        (what, cause) -> fault.set(cause),
                        MemoryPlan.ofWholeHeap()));
        term.submit(List.of(deliver()));
        Thread leader = new Thread(term, "leader-term-test");
        leader.start();
        leader.join();

        assertThat(fault.get()).isInstanceOf(CorruptMessageException.class);
    }

    private static LeaderContext contextReading(MessageReader reader) {
        LeaderFixture world = new LeaderFixture();
        LeaderContext context = world.context(10);
        context.clients().in("").bus().subscribe(Subject.of("inbox"), null, SubscriptionScope.CLUSTER, message -> true);
        return new LeaderContext(
                context.clients(),
                world,
                world,
                context.isHeard(),
                reader,
                context.counters(),
                context.clocks(),
                context.clientOf(),
                context.onFault(),
                MemoryPlan.ofWholeHeap());
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Of another subscription each time, so that each gets the message once. */
    private Effect deliver() {
        return LeaderFixture.subscribed(++subscriptions, "inbox", 1);
    }
}
