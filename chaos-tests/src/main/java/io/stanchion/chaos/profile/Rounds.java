package io.stanchion.chaos.profile;

import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.testkit.run.SoakResult;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;

/** Runs rounds one after the other. Rounds that overlap starve each other on two cores, and their stalls then excuse every pause. */
public final class Rounds {
    private Rounds() {}

    /** Leaves out the faults that this machine cannot inject, and reports them. */
    static List<RoundPlan> possible(List<RoundPlan> plans, Consumer<SoakResult> onSkipped) {
        return plans.stream()
                .flatMap(plan -> plan.only(nemesis -> isPossible(nemesis, onSkipped)).stream())
                .toList();
    }

    private static boolean isPossible(Nemesis nemesis, Consumer<SoakResult> onSkipped) {
        Optional<String> reason = nemesis.skipReason();
        reason.ifPresent(why -> onSkipped.accept(SoakResult.skipped(SoakResult.Kind.FAULTS, nemesis.name(), why)));
        return reason.isEmpty();
    }

    /**
     * Returns when every fault has a result. If a fault ends its round early, the faults without a result get a new round.
     *
     * @param onVerdict called as soon as a round is over
     */
    public static void play(List<RoundSettings> rounds, Consumer<Verdict> onVerdict) throws InterruptedException {
        Queue<RoundSettings> due = new ArrayDeque<>(rounds);
        while (!due.isEmpty()) {
            Verdict verdict = new Round(due.remove()).execute();
            onVerdict.accept(verdict);
            verdict.remainder().ifPresent(due::add);
        }
    }
}
