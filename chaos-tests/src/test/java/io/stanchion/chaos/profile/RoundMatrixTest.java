package io.stanchion.chaos.profile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.chaos.cluster.ClusterVariant;
import io.stanchion.chaos.nemesis.Nemeses;
import io.stanchion.chaos.nemesis.model.Nemesis;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoundMatrixTest {
    @Test
    void shouldHaveEachFaultInOneRoundUnderItsOwnGuaranteeAndRequirements() {
        assertThat(rounds(7)).flatExtracting(RoundPlan::nemeses).containsExactlyInAnyOrderElementsOf(Nemeses.all());
        for (RoundPlan round : rounds(7)) {
            assertThat(round.nemeses()).hasSizeLessThanOrEqualTo(RoundMatrix.FAULTS_PER_ROUND_MAX);
            assertThat(round.nemeses()).extracting(Nemesis::guarantee).containsOnly(round.guarantee());
            assertThat(round.nemeses()).extracting(Nemesis::requirements).containsOnly(round.requirements());
        }
    }

    @Test
    void shouldLetTheSeedDecideTheOrderButNotWhichFaultsShareARound() {
        assertThat(rounds(7)).isEqualTo(rounds(7));
        assertThat(rounds(8).stream().map(RoundPlan::names).toList())
                .isNotEqualTo(rounds(7).stream().map(RoundPlan::names).toList());
        assertThat(groups(8)).isEqualTo(groups(7));
    }

    @Test
    void shouldRunARoundInEveryVariantWithinEightSeeds() {
        assertThat(LongStream.range(0, 8)
                        .mapToObj(seed -> rounds(seed).get(0).variant())
                        .distinct())
                .hasSize(4);
    }

    @ParameterizedTest
    @CsvSource({
        "kill-leader, kill-all",
        "kill-leader, kill-minority-of-five",
        "kill-leader, new-address",
        "kill-all, ft-kill-active",
        "clock-jump-leader, clock-jump-follower",
        "partition-leader, partition-clients-from-leader",
        "link-hub-node, link-spoke-node"
    })
    void shouldRefuseARoundThatWouldWeakenAFault(String one, String other) {
        List<Nemesis> both = Stream.of(one, other)
                .map(name -> Nemeses.named(name).orElseThrow())
                .toList();

        assertThatThrownBy(() -> new RoundPlan(both, 1, Duration.ZERO, ClusterVariant.PLAIN))
                .hasMessageContaining("cannot share a round");
    }

    @Test
    void shouldNeedNoRootForTheRestOfARoundWithoutItsPartition() {
        RoundPlan shared = RoundMatrix.round(1, ClusterVariant.PLAIN, "kill-leader", "partition-leader");
        RoundPlan rest =
                shared.only(nemesis -> !nemesis.name().startsWith("partition-")).orElseThrow();

        assertThat(shared.requirements().parts()).isNotEmpty();
        assertThat(rest.requirements().parts()).isEmpty();
        assertThat(rest.names()).contains("kill-leader");
    }

    private static List<RoundPlan> rounds(long seed) {
        return RoundMatrix.rounds(Nemeses.all(), seed, Duration.ZERO);
    }

    private static List<Set<String>> groups(long seed) {
        return rounds(seed).stream().map(round -> Set.copyOf(round.names())).toList();
    }
}
