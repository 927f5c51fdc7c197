package io.stanchion.systemtests.history;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.stanchion.testkit.Difference;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
    private final Pace pace;
    private final Set<Difference> excused = new TreeSet<>();
    private Map<String, String> expected = Map.of();

    /** A slower pace rules out that a server was only late. */
    enum Pace {
        FAST(200, 0),
        SLOW(1_000, 20),
        SLOWEST(4_000, 200);

        /** How long the servers may disagree. */
        final Duration settleTime;
        /** After each step. Without it, the servers may agree because neither has begun its asynchronous work. */
        final Duration pause;

        Pace(long settleMillis, long pauseMillis) {
            settleTime = Duration.ofMillis(settleMillis);
            pause = Duration.ofMillis(pauseMillis);
        }
    }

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

    Replay(HistoryClient reference, HistoryClient ours, Pace pace) {
        this.reference = reference;
        this.ours = ours;
        this.pace = pace;
    }

    Result run(List<Step> history) throws IOException, InterruptedException {
        letElapse(pace.pause);
        reference.observe(); // takes the last advisories of the previous history
        ours.observe();
        for (int steps = 1; steps <= history.size(); steps++) {
            List<Step> done = history.subList(0, steps);
            perform(done.get(steps - 1));
            letElapse(pace.pause);
            List<Mismatch> mismatches = compare(done);
            if (!mismatches.isEmpty()) {
                Set<Difference> excuses = Excuses.ofStates(mismatches);
                excused.addAll(excuses);
                return excuses.isEmpty() ? new Result(steps, mismatches, excused) : audit(done);
            } else if (reference.info(Step.STREAM).has("error")
                    && done.get(steps - 1).verb() == Step.Verb.PUBLISH) {
                return audit(done); // both have refused to create the stream
            }
        }
        return audit(history);
    }

    /** An observation takes several requests, so a late delivery can fall between them. */
    private Result audit(List<Step> history) throws IOException {
        Map<String, String> faults = ours.audit();
        if (!faults.isEmpty()) {
            letElapse(pace.settleTime);
            ours.observe();
            faults = ours.audit();
        }
        return new Result(history.size(), Mismatch.between(history, Map.of(), Map.of(), faults), excused);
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
        } else if (step.target().equals(Step.COPY)) {
            letElapse(pace.settleTime.plusMillis(300)); // nats-server begins to copy after a random delay
        }
    }

    /** A client that waits would get any number of redeliveries. Without one, no event shows that the timeout has elapsed. */
    private void expire(Step step) throws IOException, InterruptedException {
        JsonNode info = reference.info(step.target());
        boolean hasMessages = info.path("num_ack_pending").asInt()
                        + info.at("/state/messages").asInt()
                > 0;
        boolean isDeletion = step.body().contains("inactive_threshold");
        if (info.isMissingNode()
                || hasMessages == isDeletion
                || info.path("num_waiting").asInt() > 0
                || info.has("push_bound")
                || info.path("config").has("subject_delete_marker_ttl")) {
            return;
        }
        reference.perform(step);
        ours.perform(step);
        // nats-server adds up to a second to the threshold.
        letElapse(pace.settleTime.plusMillis(isDeletion ? 1_200 : step.target().equals(Step.STREAM) ? 600 : 0));
        Step restore = new Step(Step.Verb.UPDATE, step.target(), "{}", List.of());
        for (HistoryClient client : List.of(reference, ours)) {
            client.beginStep(); // the state in the first reply depends on timing
            client.perform(restore);
        }
    }

    /** Elapsed time is an input of these steps. A server that is later than this causes a mismatch, which a run with more time does not confirm. */
    private static void letElapse(Duration time) {
        if (!time.isZero()) {
            await().pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .pollDelay(time)
                    .until(() -> true);
        }
    }

    private List<Mismatch> compare(List<Step> history) {
        Map<String, String> before = expected;
        long deadline = System.nanoTime() + pace.settleTime.toNanos();
        List<Mismatch> open = new ArrayList<>();
        await().pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval((count, previous) -> FIRST_PAUSE.multipliedBy((long) count * count))
                .until(() -> {
                    boolean isLast = System.nanoTime() - deadline > 0;
                    Map<String, String> actual = ours.observe();
                    expected = reference.observe();
                    open.clear();
                    for (Mismatch mismatch : Mismatch.between(history, before, expected, actual)) {
                        Excuses.ofValue(mismatch).ifPresentOrElse(excused::add, () -> open.add(mismatch));
                    }
                    return isLast || open.isEmpty();
                });
        return open;
    }
}
