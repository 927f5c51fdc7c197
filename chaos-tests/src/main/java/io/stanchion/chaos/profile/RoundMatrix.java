package io.stanchion.chaos.profile;

import static io.stanchion.chaos.cluster.ClusterVariant.PLAIN;

import io.stanchion.chaos.cluster.ClusterVariant;
import io.stanchion.chaos.cluster.JvmProfile;
import io.stanchion.chaos.nemesis.Nemeses;
import io.stanchion.chaos.nemesis.model.Nemesis;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Chooses the rounds of a run. */
final class RoundMatrix {
    /** More faults would save little time, and a failure would take long to repeat. */
    static final int FAULTS_PER_ROUND_MAX = 8;

    private static final ClusterVariant TLS = new ClusterVariant(true, JvmProfile.QUICK);
    private static final ClusterVariant SMALL = new ClusterVariant(false, JvmProfile.SMALL);
    private static final ClusterVariant LARGE_TLS = new ClusterVariant(true, JvmProfile.LARGE);

    /** One round in four has a profile for production. On two cores, its C2 compiler competes with the nodes. */
    private static final List<ClusterVariant> VARIANTS = List.of(PLAIN, TLS, PLAIN, LARGE_TLS, TLS, PLAIN, TLS, SMALL);

    /** The rounds of every build. The suite {@code failover} has further fixed rounds. */
    static final List<RoundPlan> GATE = List.of(round(1990578931, PLAIN, "kill-leader"));

    private RoundMatrix() {}

    static RoundPlan round(long seed, ClusterVariant variant, String... faults) {
        List<Nemesis> nemeses =
                Stream.of(faults).map(name -> Nemeses.named(name).orElseThrow()).toList();
        return new RoundPlan(nemeses, seed, Duration.ZERO, variant);
    }

    /** Puts faults with equal requirements together, if they can share a round. No seed has a part in this, so all shards agree. */
    static List<List<Nemesis>> groups(List<Nemesis> nemeses) {
        List<List<Nemesis>> groups = new ArrayList<>();
        for (Nemesis nemesis : nemeses) {
            groups.stream()
                    .filter(group -> group.size() < FAULTS_PER_ROUND_MAX
                            && group.get(0).requirements().equals(nemesis.requirements())
                            && RoundPlan.canShare(group.get(0), nemesis))
                    .findFirst()
                    .ifPresentOrElse(group -> group.add(nemesis), () -> groups.add(new ArrayList<>(List.of(nemesis))));
        }
        return groups;
    }

    /** One round for each group. The seed decides the order of its faults, and the rounds take the variants in turn. */
    static List<RoundPlan> rounds(List<Nemesis> nemeses, long seed, Duration time) {
        Random random = new Random(seed);
        List<RoundPlan> rounds = new ArrayList<>();
        for (List<Nemesis> group : groups(nemeses)) {
            Collections.shuffle(group, random);
            ClusterVariant variant = VARIANTS.get(Math.floorMod(seed + rounds.size(), VARIANTS.size()));
            rounds.add(new RoundPlan(group, random.nextInt(1, Integer.MAX_VALUE), time, variant));
        }
        return rounds;
    }
}
