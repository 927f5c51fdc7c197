package io.stanchion.node.delivery;

import static io.stanchion.node.delivery.LeaderFixture.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.jetstream.StanAcks;
import io.stanchion.raftsm.effect.Effect;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A handover always ends, and claims that the deliveries have arrived only if all nodes have said so. */
class HandoverTest {
    private final LeaderFixture leader = new LeaderFixture();
    private final List<?> received = leader.subscribe("inbox");

    @BeforeEach
    void deliverOneMessage() {
        leader.keepers = Set.of("b", "c");
        leader.store(1, "", "a");
        leader.store(2, "", "b");
        leader.perform(new Effect.TermBegun(0, List.of()), LeaderFixture.subscribed(1, "inbox", 1));
        commitFor(100);
    }

    private void commitFor(int millis) {
        for (int passed = 0; passed < millis; passed += 10) {
            leader.pass(10 * MILLI);
            while (!leader.unanswered.isEmpty()) {
                leader.answer();
            }
        }
    }

    private void answerBarrier(String node, long number) {
        leader.term.acknowledge(
                node, StanAcks.newBuilder().setAnswersBarrier(number).build(), () -> {});
    }

    private boolean hasClaimedArrival() {
        return leader.proposed.stream()
                .anyMatch(command -> command.getProgress().getArrivedUntilNanos() > 0);
    }

    @Test
    void shouldClaimTheArrivalWhenAllNodesHaveAnswered() {
        Handover handover = leader.term.beginHandover();
        commitFor(100);
        leader.keepers.forEach(node -> answerBarrier(node, leader.barrier));
        commitFor(100);

        assertThat(handover.done()).isDone();
        assertThat(hasClaimedArrival()).isTrue();
    }

    @Test
    void shouldEndWithoutAClaimWhenANodeDoesNotAnswerThisBarrier() {
        Handover handover = leader.term.beginHandover();
        commitFor(100);
        answerBarrier("b", leader.barrier);
        answerBarrier("c", leader.barrier - 1);
        commitFor(400);
        assertThat(handover.done()).isNotDone();
        commitFor(200);

        assertThat(handover.done()).isDone();
        assertThat(hasClaimedArrival()).isFalse();
    }

    @Test
    void shouldEndWithoutAClaimWhenAMessageCannotLeave() {
        leader.isHeard = false;
        commitFor(1_000);
        leader.perform(LeaderFixture.stored(2));
        Handover handover = leader.term.beginHandover();
        commitFor(700);

        assertThat(received).hasSize(1);
        assertThat(handover.done()).isDone();
        assertThat(leader.barrier).isZero();
        assertThat(hasClaimedArrival()).isFalse();
    }

    @Test
    void shouldDeliverAgainWhenItIsCanceledBeforeItsReportIsCommitted() {
        Handover handover = leader.term.beginHandover();
        leader.pass(2_000 * MILLI);
        leader.perform(LeaderFixture.stored(2));
        assertThat(handover.done()).isNotDone();
        assertThat(received).hasSize(1);

        leader.term.cancel(handover);
        commitFor(100);

        assertThat(received).hasSize(2);
        assertThat(hasClaimedArrival()).isFalse();
    }
}
