package io.stanchion.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class CatchUpTrackerTest {
    private final CatchUpTracker catchUp = new CatchUpTracker();

    @Test
    void shouldNotBeThereBeforeItKnowsHowMuchThereIs() {
        assertThat(catchUp.lacks(OptionalLong.empty(), 100, true)).contains("does not know yet");
    }

    @Test
    void shouldBeThereWithWhatWasCommittedWhenItFirstHeardOfALeader() {
        assertThat(catchUp.lacks(OptionalLong.of(500), 0, true)).isEqualTo("replica is 500 entries behind");
        assertThat(catchUp.lacks(OptionalLong.of(900), 499, true)).isEqualTo("replica is 1 entry behind");
        assertThat(catchUp.lacks(OptionalLong.of(950), 500, true)).isEmpty();
    }

    @Test
    void shouldNotTrustTheCommitIndexOfALeaderThatHasCommittedNothingInItsTerm() {
        assertThat(catchUp.lacks(OptionalLong.of(3), 3, false)).contains("does not know yet");
        assertThat(catchUp.lacks(OptionalLong.of(161), 160, false)).isNotEmpty();
        assertThat(catchUp.isDone()).isFalse();
        assertThat(catchUp.lacks(OptionalLong.of(170), 161, true)).isEmpty();
    }

    @Test
    void shouldStayThereWhenTheLeaderGoesOn() {
        assertThat(catchUp.lacks(OptionalLong.of(10), 10, true)).isEmpty();
        assertThat(catchUp.lacks(OptionalLong.of(700), 11, true)).isEmpty();
        assertThat(catchUp.lacks(OptionalLong.empty(), 11, false)).isEmpty();
    }
}
