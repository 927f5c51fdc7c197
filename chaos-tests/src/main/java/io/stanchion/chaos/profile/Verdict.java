package io.stanchion.chaos.profile;

import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.checker.input.Stalls;
import io.stanchion.chaos.cluster.Directories;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.History;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.nemesis.model.FaultLog;
import io.stanchion.testkit.run.SoakResult;
import io.stanchion.testkit.run.SoakResult.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * What a round has shown, without the history itself: a run has many of them.
 *
 * @param results of the faults that were judged
 * @param times how long the phases of the round took
 */
public record Verdict(RoundSettings settings, List<Finding> findings, List<SoakResult> results, String times) {
    static final String ACKNOWLEDGED = "acknowledged";
    static final String DELIVERED = "delivered";
    static final String JETSTREAM_REQUESTS = "jetstream-requests";
    static final String PAUSE_MILLIS = "pause-millis";
    static final String STALLED_MILLIS = "stalled-millis";

    /** A broken server causes thousands of findings, and one checker must not hide those of the others. */
    private static final int REPORTED_PER_CHECKER_MAX = 3;

    /** From the start of a fault to the start of the next one. The first turn includes the warm-up, and the last one the end of the round. */
    private record Turn(String fault, long fromNanos, long toNanos) {
        /** A finding without evidence belongs to every turn. */
        boolean has(Finding finding) {
            LongSummaryStatistics nanos =
                    finding.evidence().stream().mapToLong(Event::nanos).summaryStatistics();
            return nanos.getCount() == 0 || (nanos.getMin() < toNanos && nanos.getMax() >= fromNanos);
        }
    }

    /**
     * Assigns the findings to the faults in whose time their evidence lies.
     *
     * @param isComplete whether the disks were checked. Otherwise no fault has passed.
     */
    static Verdict of(
            RoundSettings settings, History history, List<Finding> findings, boolean isComplete, String times) {
        List<SoakResult> results = new ArrayList<>();
        for (Turn turn : turns(settings.plan(), history)) {
            List<Finding> own = findings.stream().filter(turn::has).toList();
            if (isComplete || !own.isEmpty()) {
                results.add(new SoakResult(
                        SoakResult.Kind.FAULTS,
                        turn.fault(),
                        own.isEmpty() ? Outcome.PASSED : Outcome.FAILED,
                        figures(turn, history),
                        own.isEmpty() ? settings.command() : describe(own, settings, history)));
            }
        }
        return new Verdict(settings, List.copyOf(findings), results, times);
    }

    /** If the round has ended before its first fault, that fault has the only turn. */
    private static List<Turn> turns(RoundPlan plan, History history) {
        List<Event> starts = history.select(Action.FAULT, Phase.INFO)
                .filter(event -> event.note().startsWith(FaultLog.NEXT))
                .toList();
        List<Turn> turns = new ArrayList<>();
        for (int i = 0; i < Math.max(1, starts.size()); i++) {
            turns.add(new Turn(
                    plan.names().get(i),
                    i == 0 ? Long.MIN_VALUE : starts.get(i).nanos(),
                    i + 1 < starts.size() ? starts.get(i + 1).nanos() : Long.MAX_VALUE));
        }
        return turns;
    }

    private static Map<String, Long> figures(Turn turn, History whole) {
        History history =
                History.of(whole.select(event -> event.nanos() >= turn.fromNanos() && event.nanos() < turn.toNanos())
                        .toList());
        return Map.of(
                SoakResult.SECONDS,
                TimeUnit.NANOSECONDS.toSeconds(history.endNanos() - history.beginNanos()),
                ACKNOWLEDGED,
                history.select(Action.PUBLISH, Phase.OK).count(),
                DELIVERED,
                history.select(Action.DELIVER, Phase.INFO).count(),
                JETSTREAM_REQUESTS,
                history.select(event -> event.action().isJetStream() && event.phase() == Phase.OK)
                        .count(),
                PAUSE_MILLIS,
                Pauses.of(history).stream().mapToLong(Long::longValue).max().orElse(0),
                STALLED_MILLIS,
                TimeUnit.NANOSECONDS.toMillis(Stalls.of(history).lostNanosMax()));
    }

    private static String describe(List<Finding> findings, RoundSettings settings, History history) {
        List<String> lines = new ArrayList<>();
        List<Finding> reported = firstOfEachChecker(findings);
        for (Finding finding : reported) {
            lines.add(finding.checker() + ": " + finding.what());
            HistoryWindow.around(finding.evidence(), history).forEach(line -> lines.add("    " + line));
        }
        if (findings.size() > reported.size()) {
            lines.add("... and " + (findings.size() - reported.size()) + " more");
        }
        lines.add("Histories and logs: " + settings.directory());
        lines.add(SoakReport.REPEAT + settings.command());
        return String.join("\n", lines);
    }

    static List<Finding> firstOfEachChecker(List<Finding> findings) {
        Map<String, Integer> counts = new HashMap<>();
        return findings.stream()
                .filter(finding -> counts.merge(finding.checker(), 1, Integer::sum) <= REPORTED_PER_CHECKER_MAX)
                .toList();
    }

    /** A round for the faults that have no result, because another fault has ended this round early. */
    Optional<RoundSettings> remainder() {
        return settings.plan()
                .only(nemesis ->
                        results.stream().noneMatch(result -> result.name().equals(nemesis.name())))
                .map(settings::with);
    }

    /** Histories are large, and only those with findings are read. */
    void deleteFilesIfPassed() {
        if (findings.isEmpty()) {
            Directories.tryDelete(settings.directory());
        }
    }

    /** The text for a user who watches the run. */
    List<String> lines() {
        List<String> lines = new ArrayList<>(List.of(settings.plan() + ": " + times));
        for (SoakResult result : results) {
            lines.add("  " + result.name() + " " + result.outcome().label() + " in " + result.figure(SoakResult.SECONDS)
                    + " s: " + result.figure(ACKNOWLEDGED) + " publishes acknowledged, " + result.figure(DELIVERED)
                    + " delivered, " + result.figure(JETSTREAM_REQUESTS) + " JetStream requests, longest pause "
                    + result.figure(PAUSE_MILLIS) + " ms, stalled for " + result.figure(STALLED_MILLIS) + " ms");
            if (result.outcome() == Outcome.FAILED) {
                result.detail().lines().forEach(line -> lines.add("    " + line));
            }
        }
        return lines;
    }
}
