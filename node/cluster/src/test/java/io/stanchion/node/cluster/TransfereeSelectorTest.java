package io.stanchion.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.cluster.TransfereeSelector.Candidate;
import io.stanchion.node.peer.NodeStats;
import io.stanchion.node.raft.RaftNode;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransfereeSelectorTest {
    private static final long HOUR = 3_600_000;

    @Test
    void shouldChooseTheFollowerThatHasMostOfTheLog() {
        assertThat(TransfereeSelector.choose(List.of(
                        candidate("b", 1_000, HOUR),
                        candidate("c", 1_000 + TransfereeSelector.LEVEL_ENTRIES + 1, 1_000))))
                .contains("c");
    }

    @Test
    void shouldChooseTheOneThatRunsLongestOfThoseThatAreLevel() {
        assertThat(TransfereeSelector.choose(List.of(
                        candidate("b", 1_000, 5_000),
                        candidate("c", 1_000 - TransfereeSelector.LEVEL_ENTRIES, 60_000),
                        candidate("d", 990, 30_000))))
                .contains("c");
    }

    @Test
    void shouldTellNoDifferenceBetweenTwoThatAreWarm() {
        assertThat(TransfereeSelector.choose(List.of(
                        candidate("b", 1_000, 2 * TransfereeSelector.WARM_MILLIS), candidate("c", 1_001, HOUR))))
                .contains("c");
    }

    @Test
    void shouldChooseALaggingOneOnlyIfNoOtherHasNearlyTheWholeLog() {
        Candidate lagging = new Candidate("b", 2_000, 5, new NodeStats(HOUR, 0, 0, false, true));
        assertThat(TransfereeSelector.choose(List.of(lagging, candidate("c", 1_000, 1_000))))
                .contains("c");
        assertThat(TransfereeSelector.choose(List.of(lagging, candidate("c", 999, HOUR))))
                .contains("b");
    }

    @Test
    void shouldNotChooseASilentOne() {
        NodeStats warm = new NodeStats(HOUR, 0, 0, false, false);
        assertThat(TransfereeSelector.choose(List.of(
                        new Candidate("b", 2_000, RaftNode.SILENT_MILLIS + 1, warm), candidate("c", 1_000, 1_000))))
                .contains("c");
    }

    @Test
    void shouldChooseALateOneIfAllAreLate() {
        NodeStats warm = new NodeStats(HOUR, 0, 0, false, false);
        Candidate late = new Candidate("b", 1_000, TransfereeSelector.LATE_MILLIS, warm);
        Candidate dead = new Candidate("c", 2_000, TransfereeSelector.LATE_MILLIS + 1, warm);
        assertThat(TransfereeSelector.choose(List.of(late, dead))).contains("b");
        assertThat(TransfereeSelector.choose(List.of(dead))).isEmpty();
    }

    @Test
    void shouldNotChooseOneThatIsStoppingItself() {
        NodeStats stopping = new NodeStats(HOUR, 0, 0, true, false);
        assertThat(TransfereeSelector.choose(
                        List.of(new Candidate("b", 2_000, 5, stopping), candidate("c", 1_000, 1_000))))
                .contains("c");
        assertThat(TransfereeSelector.choose(List.of(new Candidate("b", 2_000, 5, stopping))))
                .isEmpty();
    }

    @Test
    void shouldChooseNobodyWhereThereIsNobody() {
        assertThat(TransfereeSelector.choose(List.of())).isEmpty();
    }

    @Test
    void shouldKnowWhetherTheOthersCanStoreSomethingWithoutThisLeader() {
        Candidate stopping = new Candidate("b", 1_000, 5, new NodeStats(HOUR, 0, 0, true, false));
        Candidate dead = new Candidate("c", 1_000, TransfereeSelector.LATE_MILLIS + 1, NodeStats.UNKNOWN);
        Candidate staying = candidate("d", 1_000, HOUR);
        assertThat(TransfereeSelector.leavesMajority(List.of(staying, staying))).isTrue();
        assertThat(TransfereeSelector.leavesMajority(List.of(stopping, staying)))
                .isFalse();
        assertThat(TransfereeSelector.leavesMajority(List.of(stopping, staying, staying, staying)))
                .isTrue();
        assertThat(TransfereeSelector.leavesMajority(List.of(stopping, dead, staying, staying)))
                .isFalse();
    }

    private static Candidate candidate(String id, long matchIndex, long uptimeMillis) {
        return new Candidate(id, matchIndex, 5, new NodeStats(uptimeMillis, 0, 0, false, false));
    }
}
