package io.stanchion.systemtests.history;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.stanchion.testkit.Difference;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Runs one history on both servers in lockstep. After each step it observes both servers until they agree, because deliveries, advisories and
 * removals are asynchronous. Used by one thread.
 */
final class Replay {
    static final long SHORT_PULL_NANOS = 250_000_000;

    private static final Duration FIRST_PAUSE = Duration.ofMillis(10);

    private final HistoryClient reference;
    private final HistoryClient ours;
    private final Duration settleTime;
    private final Set<Difference> excused = new TreeSet<>();
    private Map<String, String> expected = Map.of();

    /**
     * @param steps how many steps were compared
     * @param mismatches those of the last step that have no excuse
     * @param excused the intended differences that were seen
     */
    record Result(int steps, List<Mismatch> mismatches, Set<Difference> excused) {
        /** Empty if the servers agree. */
        String signature() {
            return mismatches.isEmpty() ? "" : mismatches.get(0).signature();
        }
    }

    /** @param settleTime how long the servers may disagree */
    Replay(HistoryClient reference, HistoryClient ours, Duration settleTime) {
        this.reference = reference;
        this.ours = ours;
        this.settleTime = settleTime;
    }

    Result run(List<Step> history) throws IOException, InterruptedException {
        for (int steps = 1; steps <= history.size(); steps++) {
            perform(history.get(steps - 1));
            List<Mismatch> mismatches = compare(history.subList(0, steps));
            if (!mismatches.isEmpty()) {
                Optional<Difference> excuse = Excuses.ofStates(mismatches);
                excuse.ifPresent(excused::add);
                return new Result(steps, excuse.isPresent() ? List.of() : mismatches, excused);
            } else if (reference.info(Step.STREAM).has("error")
                    && history.get(steps - 1).verb() == Step.Verb.PUBLISH) {
                return new Result(steps, List.of(), excused); // both have refused to create the stream
            }
        }
        return new Result(history.size(), List.of(), excused);
    }

    private void perform(Step step) throws IOException, InterruptedException {
        reference.beginStep();
        ours.beginStep();
        if (step.verb() == Step.Verb.EXPIRE) {
            expire(step);
            return;
        }
        reference.perform(step);
        ours.perform(step);
        if (step.body().contains("'expires':" + SHORT_PULL_NANOS)) {
            letElapse(Duration.ofNanos(SHORT_PULL_NANOS));
        }
    }

    /** A client that waits would get any number of redeliveries. Without one, no event shows that the timeout has elapsed. */
    private void expire(Step step) throws IOException, InterruptedException {
        JsonNode info = reference.info(step.target());
        boolean hasMessages = info.path("num_ack_pending").asInt()
                        + info.at("/state/messages").asInt()
                > 0;
        if (!hasMessages
                || info.path("num_waiting").asInt() > 0
                || info.has("push_bound")
                || info.path("config").has("subject_delete_marker_ttl")) {
            return;
        }
        reference.perform(step);
        ours.perform(step);
        letElapse(step.target().equals(Step.STREAM) ? settleTime.plusMillis(600) : settleTime);
        Step restore = new Step(Step.Verb.UPDATE, step.target(), "{}", List.of());
        for (HistoryClient client : List.of(reference, ours)) {
            client.beginStep(); // the state in the first reply depends on timing
            client.perform(restore);
        }
    }

    /** Elapsed time is an input of these steps. A server that is later than this causes a mismatch, which a run with more time does not confirm. */
    private static void letElapse(Duration time) {
        await().pollInSameThread().dontCatchUncaughtExceptions().pollDelay(time).until(() -> true);
    }

    private List<Mismatch> compare(List<Step> history) {
        Map<String, String> before = expected;
        long deadline = System.nanoTime() + settleTime.toNanos();
        List<Mismatch> mismatches = new ArrayList<>();
        await().pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval((count, previous) -> FIRST_PAUSE.multipliedBy((long) count * count))
                .until(() -> {
                    boolean isLast = System.nanoTime() - deadline > 0;
                    Map<String, String> actual = ours.observe();
                    expected = reference.observe();
                    mismatches.clear();
                    mismatches.addAll(Mismatch.between(history, before, expected, actual));
                    return isLast || mismatches.stream().map(Excuses::ofValue).allMatch(Optional::isPresent);
                });
        List<Mismatch> open = new ArrayList<>();
        mismatches.forEach(
                mismatch -> Excuses.ofValue(mismatch).ifPresentOrElse(excused::add, () -> open.add(mismatch)));
        return open;
    }
}
