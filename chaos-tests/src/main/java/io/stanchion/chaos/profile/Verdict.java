package io.stanchion.chaos.profile;

import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.checker.input.Publishes.Publish;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.workload.DeliveryPath;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What a round has shown, without the history itself: a long run has many of them.
 *
 * @param reported of all findings, those that are worth reading
 */
record Verdict(RoundSettings settings, RoundTotals totals, List<ReportedFinding> reported) {
    /** A broken server causes thousands of findings, and one checker must not hide those of the others. */
    static final int REPORTED_PER_CHECKER_MAX = 3;

    /** @param window the smallest piece of history around it */
    record ReportedFinding(Finding finding, List<String> window) {}

    static Verdict of(RoundSettings settings, CheckerInput input, List<Finding> findings, long seconds) {
        return new Verdict(
                settings,
                totals(settings, input, findings, seconds),
                firstOfEachChecker(findings).stream()
                        .map(finding ->
                                new ReportedFinding(finding, HistoryWindow.around(finding.evidence(), input.history())))
                        .toList());
    }

    static List<Finding> firstOfEachChecker(List<Finding> findings) {
        Map<String, Integer> counts = new HashMap<>();
        return findings.stream()
                .filter(finding -> counts.merge(finding.checker(), 1, Integer::sum) <= REPORTED_PER_CHECKER_MAX)
                .toList();
    }

    private static RoundTotals totals(
            RoundSettings settings, CheckerInput input, List<Finding> findings, long seconds) {
        long published = input.publishes().all().size();
        long acknowledged = input.publishes().acknowledged().count();
        long refused =
                input.publishes().all().stream().filter(Publish::isRefused).count();
        return new RoundTotals(
                settings.plan().nemesis().name(),
                settings.plan().seed(),
                settings.plan().variant(),
                seconds,
                input.guarantee().keepsMajority(),
                published,
                acknowledged,
                published - acknowledged - refused,
                refused,
                Stream.of(DeliveryPath.values())
                        .map(path -> deliveries(input, path))
                        .toList(),
                input.history()
                        .select(event -> event.action() == Action.DELIVER && event.flagged())
                        .count(),
                input.history()
                        .select(event -> event.action().isJetStream() && event.phase() == Phase.OK)
                        .count(),
                Pauses.of(input.history()),
                findings.stream().map(Finding::checker).toList());
    }

    private static long deliveries(CheckerInput input, DeliveryPath path) {
        return input.subscriptions().all().stream()
                .filter(subscription -> DeliveryPath.of(subscription.plan()) == path)
                .mapToLong(subscription -> subscription.deliveries().size())
                .sum();
    }

    boolean passed() {
        return totals.findings().isEmpty();
    }
}
