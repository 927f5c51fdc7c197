package io.stanchion.chaos.profile;

import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.testkit.SoakResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

/** Runs rounds. One round is under load at a time. The next one starts during its final phase, which is mostly waiting for client timeouts. */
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
     * @param onVerdict called as soon as a round is over, possibly on several threads at once
     */
    public static void play(List<RoundSettings> rounds, Consumer<Verdict> onVerdict) throws InterruptedException {
        List<RoundSettings> due = rounds;
        while (!due.isEmpty()) {
            due = playOnce(due, onVerdict).stream()
                    .flatMap(verdict -> verdict.remainder().stream())
                    .toList();
        }
    }

    private static List<Verdict> playOnce(List<RoundSettings> rounds, Consumer<Verdict> onVerdict)
            throws InterruptedException {
        List<Future<Verdict>> started = new ArrayList<>();
        for (RoundSettings settings : rounds) {
            Round round = new Round(settings);
            FutureTask<Verdict> task = new FutureTask<>(() -> {
                Verdict verdict = round.execute();
                onVerdict.accept(verdict);
                return verdict;
            });
            started.add(task);
            new Thread(task, "round").start();
            round.awaitEndOfLoad();
        }
        List<Verdict> verdicts = new ArrayList<>();
        for (Future<Verdict> verdict : started) {
            try {
                verdicts.add(verdict.get());
            } catch (ExecutionException e) {
                throw new IllegalStateException("a round has no verdict", e.getCause());
            }
        }
        return verdicts;
    }
}
