package io.stanchion.node.delivery;

import static io.stanchion.node.delivery.LeaderFixture.MILLI;
import static io.stanchion.node.delivery.LeaderFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.SettingsProto;
import io.stanchion.raftsm.effect.Effect.MessageExpiresAt;
import io.stanchion.raftsm.effect.Effect.MessagesExpire;
import io.stanchion.raftsm.effect.Effect.TrimUnfinished;
import org.junit.jupiter.api.Test;

/** What a leader proposes by itself: the settings, the take-over, and ticks of the log's clock. */
class TermProposalsTest {
    private static final SettingsProto AGED =
            SettingsProto.newBuilder().setMaxAgeNanos(5).build();

    @Test
    void shouldConfigureAtOnceAndTakeOverAfterTheGrace() {
        LeaderFixture leader = new LeaderFixture(AGED, 10);
        leader.run();
        assertThat(leader.proposed).hasSize(1);
        assertThat(leader.proposed.get(0).getConfigure().getSettings()).isEqualTo(AGED);
        assertThat(leader.proposed.get(0).getConfigure().getTerm()).isEqualTo(LeaderFixture.TERM);
        leader.pass(LeaderSettings.GRACE_MILLIS * MILLI - 1);
        assertThat(leader.proposed).hasSize(1);
        leader.pass(1);
        assertThat(leader.proposed).hasSize(2);
        assertThat(leader.proposed.get(1).hasBeginTerm()).isTrue();
        assertThat(leader.proposed.get(1).getBeginTerm().getTerm()).isEqualTo(LeaderFixture.TERM);
    }

    @Test
    void shouldProposeChangedSettingsAtOnceAndNeverTheOldOnesAgain() {
        LeaderFixture leader = new LeaderFixture();
        leader.pass(SECOND);
        leader.proposed.clear();
        leader.term.reconfigure(leader.settings(AGED));
        leader.run();
        assertThat(leader.configured()).containsExactly(AGED);
        leader.refuse(); // the old ones
        leader.answer(); // the take-over
        leader.pass(500 * MILLI);
        assertThat(leader.proposed).hasSize(1);
        leader.refuse();
        leader.pass(1_500 * MILLI);
        assertThat(leader.configured()).containsExactly(AGED, AGED);
        assertThat(leader.proposed).anyMatch(CommandProto::hasTick);
    }

    @Test
    void shouldStopTickingWhenNothingAgesAnyMore() {
        LeaderFixture leader = new LeaderFixture(AGED, 10);
        leader.pass(500 * MILLI);
        leader.answer();
        leader.answer();
        leader.pass(SECOND);
        leader.term.reconfigure(leader.settings(SettingsProto.getDefaultInstance()));
        leader.run();
        leader.answer();
        leader.answer();
        leader.proposed.clear();
        leader.pass(100 * SECOND);
        assertThat(leader.proposed).isEmpty();
    }

    @Test
    void shouldTickAtOnceWhileThereIsMoreToTrimAndNeverTwiceAtOnce() {
        LeaderFixture leader = new LeaderFixture();
        leader.pass(SECOND);
        leader.answer();
        leader.answer();
        leader.takeProposed();
        leader.perform(new TrimUnfinished());
        leader.perform(new TrimUnfinished());
        assertThat(leader.takeProposed()).hasSize(1).allMatch(CommandProto::hasTick);
        leader.answer();
        assertThat(leader.takeProposed()).hasSize(1).allMatch(CommandProto::hasTick);
        leader.answer();
        leader.pass(100 * SECOND);
        assertThat(leader.takeProposed()).isEmpty();
    }

    @Test
    void shouldGoOnTickingWhenAnOperatorHasLimitedTheAgeOfMessages() {
        LeaderFixture leader = new LeaderFixture();
        leader.pass(SECOND);
        leader.answer();
        leader.answer();
        leader.takeProposed();

        leader.perform(new MessagesExpire());
        for (int i = 0; i < 3; i++) {
            leader.pass(10 * SECOND);
            assertThat(leader.takeProposed()).hasSize(1).allMatch(CommandProto::hasTick);
            leader.answer();
        }
    }

    @Test
    void shouldTickEarlyForAnExpiringMessageButAtMostFourTimesASecond() {
        LeaderFixture leader = new LeaderFixture();
        leader.pass(SECOND);
        leader.answer();
        leader.answer();
        leader.takeProposed();
        leader.perform(new MessagesExpire());

        for (long delayMillis : new long[] {50, 250, 250}) {
            leader.perform(new MessageExpiresAt(0));
            leader.pass(delayMillis * MILLI - 1);
            assertThat(leader.takeProposed()).isEmpty();
            leader.pass(1);
            assertThat(leader.takeProposed()).hasSize(1).allMatch(CommandProto::hasTick);
            leader.answer();
        }
    }

    @Test
    void shouldTakeOverAgainWhenItWasRefused() {
        LeaderFixture leader = new LeaderFixture();
        leader.pass(SECOND);
        leader.answer();
        leader.refuse();
        leader.pass(SECOND);

        assertThat(leader.proposed).hasSize(3);
        assertThat(leader.proposed.get(2).hasBeginTerm()).isTrue();
        leader.answer();
        leader.pass(100 * SECOND);
        assertThat(leader.proposed).hasSize(3);
    }

    @Test
    void shouldTickOnlyIfThereIsAnAgeLimitAndNeverTwiceAtOnce() {
        LeaderFixture leader = new LeaderFixture(AGED, 10);
        leader.pass(500 * MILLI);
        leader.answer();
        leader.answer();
        leader.pass(SECOND);
        leader.pass(10 * SECOND);
        assertThat(leader.takeProposed())
                .extracting(CommandProto::hasTick)
                .as("the second waits for the first")
                .containsExactly(true);
        leader.answer();
        leader.pass(SECOND);
        assertThat(leader.takeProposed()).hasSize(1);

        LeaderFixture ageless = new LeaderFixture();
        ageless.pass(SECOND);
        ageless.pass(100 * SECOND);
        assertThat(ageless.takeProposed()).isEmpty();
    }
}
