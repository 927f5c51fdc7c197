package io.stanchion.chaos.profile;

import io.stanchion.chaos.cluster.JvmProfile;
import io.stanchion.chaos.workload.DeliveryPath;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Formats the results of rounds as a Markdown page. */
final class Report {
    private final List<RoundTotals> totals;
    private final Map<String, String> skipped;
    private final List<Verdict> verdicts;

    /**
     * @param skipped reasons by the name of the nemesis
     * @param verdicts of rounds whose findings are to be listed in full
     */
    Report(List<RoundTotals> totals, Map<String, String> skipped, List<Verdict> verdicts) {
        this.totals = List.copyOf(totals);
        this.skipped = new TreeMap<>(skipped);
        this.verdicts = List.copyOf(verdicts);
    }

    boolean passed() {
        return !totals.isEmpty()
                && totals.stream()
                        .allMatch(roundTotals -> roundTotals.findings().isEmpty());
    }

    List<String> lines() {
        return lines(passed() ? "nothing found" : "FAILED");
    }

    /** For a run that has rounds left. */
    List<String> interimLines() {
        return lines("INCOMPLETE");
    }

    private List<String> lines(String outcome) {
        List<String> lines = new ArrayList<>();
        lines.add("# Chaos report: " + outcome);
        lines.add("");
        lines.add(RunEnvironment.describe());
        lines.add("");
        addTotals(lines);
        addNemeses(lines);
        addHistograms(lines);
        lines.add("");
        lines.add("Skipped: " + skipped.size());
        skipped.forEach((name, reason) -> lines.add("- " + name + ": " + reason));
        verdicts.stream().filter(verdict -> !verdict.passed()).forEach(verdict -> addFailure(verdict, lines));
        return lines;
    }

    private void addTotals(List<String> lines) {
        lines.add("| | |");
        lines.add("| --- | --- |");
        lines.add("| rounds | " + totals.size() + " |");
        lines.add("| rounds with TLS between the nodes | "
                + sum(roundTotals -> roundTotals.variant().tls() ? 1 : 0) + " |");
        lines.add("| rounds with C2 | "
                + sum(roundTotals -> roundTotals.variant().jvm() == JvmProfile.LARGE ? 1 : 0) + " |");
        lines.add("| faults injected | " + sum(RoundTotals::faultCount) + " |");
        lines.add(String.format(Locale.ROOT, "| time | %.1f min |", sum(RoundTotals::seconds) / 60.0));
        lines.add("| published | " + sum(RoundTotals::published) + " |");
        lines.add("| acknowledged | " + sum(RoundTotals::acknowledged) + " |");
        lines.add("| unknown to the publisher | " + sum(RoundTotals::unknown) + " |");
        lines.add("| refused | " + sum(RoundTotals::refused) + " |");
        lines.add("| delivered | " + sum(RoundTotals::delivered) + " |");
        lines.add("| delivered to windows of 1 to 16 | "
                + sum(roundTotals -> roundTotals.delivered(DeliveryPath.SMALL_WINDOW)) + " |");
        lines.add("| delivered to wider windows | "
                + sum(roundTotals -> roundTotals.delivered(DeliveryPath.WIDE_WINDOW)) + " |");
        lines.add("| delivered to queue groups | " + sum(roundTotals -> roundTotals.delivered(DeliveryPath.QUEUE_GROUP))
                + " |");
        lines.add("| flagged as redelivered | " + sum(RoundTotals::redelivered) + " |");
        lines.add("| successful JetStream requests | " + sum(RoundTotals::jetStreamRequests) + " |");
        lines.add(
                "| findings of lost messages | " + sum(roundTotals -> roundTotals.findingsOf("lost-messages")) + " |");
        lines.add("| findings of duplicates | " + sum(roundTotals -> roundTotals.findingsOf("duplicate-messages"))
                + " |");
        lines.add("| findings of all kinds | "
                + sum(roundTotals -> roundTotals.findings().size()) + " |");
    }

    private void addNemeses(List<String> lines) {
        lines.add("");
        lines.add("| nemesis | rounds | faults | published | acknowledged | unknown | refused | delivered | redelivered"
                + " | pause, median ms | longest | findings | seeds |");
        lines.add("|" + " --- |".repeat(13));
        Map<String, List<RoundTotals>> byNemesis =
                totals.stream().collect(Collectors.groupingBy(RoundTotals::nemesis, TreeMap::new, Collectors.toList()));
        byNemesis.forEach((nemesis, rounds) -> lines.add(row(nemesis, rounds)));
    }

    private static String row(String nemesis, List<RoundTotals> rounds) {
        List<Long> pauses = rounds.stream()
                .flatMap(round -> round.pausesMillis().stream())
                .sorted()
                .toList();
        return String.format(
                Locale.ROOT,
                "| %s | %d | %d | %d | %d | %d | %d | %d | %d | %s | %s | %d | %s |",
                nemesis,
                rounds.size(),
                pauses.size(),
                sum(rounds, RoundTotals::published),
                sum(rounds, RoundTotals::acknowledged),
                sum(rounds, RoundTotals::unknown),
                sum(rounds, RoundTotals::refused),
                sum(rounds, RoundTotals::delivered),
                sum(rounds, RoundTotals::redelivered),
                pauses.isEmpty() ? "" : pauses.get(pauses.size() / 2),
                pauses.isEmpty() ? "" : pauses.get(pauses.size() - 1),
                sum(rounds, round -> round.findings().size()),
                rounds.stream().map(Report::seedOf).collect(Collectors.joining(", ")));
    }

    private static String seedOf(RoundTotals round) {
        return round.seed() + " " + round.variant().jvm().label()
                + (round.variant().tls() ? " tls" : "");
    }

    private long sum(ToLongFunction<RoundTotals> part) {
        return sum(totals, part);
    }

    private static long sum(List<RoundTotals> rounds, ToLongFunction<RoundTotals> part) {
        return rounds.stream().mapToLong(part).sum();
    }

    private void addHistograms(List<String> lines) {
        lines.add("");
        lines.add("The longest time without a publish acknowledgement, from the start of a fault until all nodes were"
                + " ready again. Faults that left a majority:");
        lines.add("");
        lines.addAll(Histogram.of(pauses(true)));
        lines.add("");
        lines.add("Faults that did not, or that slowed down what a majority needs:");
        lines.add("");
        lines.addAll(Histogram.of(pauses(false)));
    }

    private List<Long> pauses(boolean majorityKept) {
        return totals.stream()
                .filter(roundTotals -> roundTotals.majorityKept() == majorityKept)
                .flatMap(roundTotals -> roundTotals.pausesMillis().stream())
                .toList();
    }

    private static void addFailure(Verdict verdict, List<String> lines) {
        RoundSettings settings = verdict.settings();
        String nemesis = verdict.totals().nemesis();
        lines.add("");
        lines.add("## " + nemesis + ", seed " + settings.plan().seed());
        lines.add("");
        lines.add("Repeat: `deploy/bin/stanchion chaos one " + settings.plan() + "`");
        lines.add("Histories and logs: " + settings.directory());
        for (Verdict.ReportedFinding reportedFinding : verdict.reported()) {
            lines.add("");
            lines.add("**" + reportedFinding.finding().checker() + "**: "
                    + reportedFinding.finding().what());
            lines.add("");
            reportedFinding.window().forEach(line -> lines.add("    " + line));
        }
        int left = verdict.totals().findings().size() - verdict.reported().size();
        if (left > 0) {
            lines.add("");
            lines.add("... and " + left + " more");
        }
    }
}
