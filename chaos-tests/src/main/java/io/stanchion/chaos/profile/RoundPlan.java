package io.stanchion.chaos.profile;

import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.ClusterVariant;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.nemesis.model.Nemesis;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What distinguishes a round from the others of its run.
 *
 * @param nemeses the faults, which follow each other on one cluster
 * @param time how long each fault is repeated; it is injected at least once
 */
public record RoundPlan(List<Nemesis> nemeses, long seed, Duration time, ClusterVariant variant) {
    /** @throws IllegalArgumentException if the faults cannot share a cluster */
    public RoundPlan {
        nemeses = List.copyOf(nemeses);
        for (Nemesis other : nemeses.subList(1, nemeses.size())) {
            if (!canShare(nemeses.get(0), other)) {
                throw new IllegalArgumentException(nemeses.get(0).name() + " and " + other.name()
                        + " cannot share a round: they need different clusters, or have different guarantees");
            }
        }
        variant = variant.satisfying(requirementsOf(nemeses));
    }

    /** The checkers judge a whole history by one guarantee. So a fault never shares a round with a fault that allows more. */
    static boolean canShare(Nemesis one, Nemesis other) {
        return one.guarantee() == other.guarantee()
                && one.stallsClients() == other.stallsClients()
                && !one.changesCluster()
                && !other.changesCluster()
                && one.requirements().hasSameTopology(other.requirements());
    }

    private static ClusterRequirements requirementsOf(List<Nemesis> nemeses) {
        return nemeses.stream()
                .map(Nemesis::requirements)
                .reduce(ClusterRequirements::and)
                .orElseThrow();
    }

    ClusterRequirements requirements() {
        return requirementsOf(nemeses);
    }

    Guarantee guarantee() {
        return nemeses.get(0).guarantee();
    }

    List<String> names() {
        return nemeses.stream().map(Nemesis::name).toList();
    }

    /** The same round with some of its faults; empty if no fault is left. */
    Optional<RoundPlan> only(Predicate<Nemesis> wanted) {
        List<Nemesis> left = nemeses.stream().filter(wanted).toList();
        return left.isEmpty() ? Optional.empty() : Optional.of(new RoundPlan(left, seed, time, variant));
    }

    /** The arguments of {@code stanchion chaos one} that repeat this round. */
    @Override
    public String toString() {
        return String.join(" ", names()) + " --seed " + seed + " --time " + time.toSeconds() + " --jvm "
                + variant.jvm().label() + (variant.tls() ? " --tls" : "");
    }
}
