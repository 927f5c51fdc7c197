package io.stanchion.chaos.profile;

import io.stanchion.chaos.nemesis.Nemeses;
import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.testkit.run.Revision;
import io.stanchion.testkit.run.Shard;
import io.stanchion.testkit.run.SoakRecords;
import io.stanchion.testkit.run.SoakResult;
import io.stanchion.testkit.run.SoakResult.Kind;
import io.stanchion.testkit.run.SoakResult.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the records of one revision as the page FAULTS.md. The page has at most 80 lines, however much has failed. */
final class SoakReport {
    /** In the details of a failure, the line with this prefix has the command. */
    static final String REPEAT = "Repeat: ";

    private static final int FAILURES_MAX = 12;
    private static final int NAMES_MAX = 12;
    private static final int SUMMARY_LENGTH_MAX = 200;

    private final SoakRecords records;
    private final Shard shard;
    private final List<Part> parts;

    /** @param plan empty if no run has come as far as this kind */
    private record Part(Kind kind, Optional<List<String>> plan, List<SoakResult> results) {
        List<SoakResult> with(Outcome outcome) {
            return results.stream()
                    .filter(result -> result.outcome() == outcome)
                    .toList();
        }

        List<String> missing() {
            List<String> missing = new ArrayList<>(plan.orElse(List.of()));
            results.forEach(result -> missing.remove(result.name()));
            return missing;
        }

        boolean isComplete() {
            return plan.isPresent() && missing().isEmpty();
        }
    }

    /** Only the cases of the shard can be missing. The results of other shards count, if they are there. */
    SoakReport(SoakRecords records, Shard shard) {
        this.records = records;
        this.shard = shard;
        parts = Stream.of(Kind.values())
                .map(kind -> new Part(kind, records.plan(kind, shard), records.results(kind)))
                .toList();
    }

    /** Nothing has failed, and nothing is missing. */
    boolean passed() {
        return with(Outcome.FAILED).isEmpty() && parts.stream().allMatch(Part::isComplete);
    }

    private List<SoakResult> with(Outcome outcome) {
        return parts.stream().flatMap(part -> part.with(outcome).stream()).toList();
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add("# Results of the soak");
        lines.add("");
        lines.add("**" + headline() + "** with " + Revision.describe(records.revision())
                + (shard.equals(Shard.WHOLE) ? "" : ", shard " + shard) + ".");
        if (!records.machines().isEmpty()) {
            lines.add("Run on " + String.join("; ", records.machines()) + ".");
        }
        lines.add("");
        lines.add(
                "`stanchion chaos report` has generated this page. [README.md](README.md#the-soak) explains the soak, the faults and the"
                        + " checkers.");
        addParts(lines);
        addProblems(lines);
        addFaults(lines);
        return lines;
    }

    private String headline() {
        if (!with(Outcome.FAILED).isEmpty()) {
            return "The soak has FAILED";
        }
        if (!passed()) {
            return "The soak is INCOMPLETE";
        }
        int skipped = with(Outcome.SKIPPED).size();
        return skipped == 0
                ? "Everything has passed"
                : "Nothing has failed, but the soak has SKIPPED " + skipped + " of its cases";
    }

    private void addParts(List<String> lines) {
        lines.add("");
        lines.add("| part | passed | failed | skipped | missing |");
        lines.add("| --- | ---: | ---: | ---: | ---: |");
        for (Part part : parts) {
            lines.add(row(
                    title(part.kind()),
                    part.with(Outcome.PASSED).size(),
                    part.with(Outcome.FAILED).size(),
                    part.with(Outcome.SKIPPED).size(),
                    part.plan().isPresent() ? part.missing().size() : "all"));
        }
    }

    private static String title(Kind kind) {
        return switch (kind) {
            case SEEDS -> "test classes with fresh seeds";
            case FUZZERS -> "fuzz targets";
            case MUTANTS -> "mutants, which pass if a checker finds them";
            case FAULTS -> "faults";
        };
    }

    private void addProblems(List<String> lines) {
        List<String> problems = new ArrayList<>();
        List<SoakResult> failed = with(Outcome.FAILED);
        failed.stream().limit(FAILURES_MAX).forEach(result -> problems.add(failure(result)));
        if (failed.size() > FAILURES_MAX) {
            problems.add("- Also failed: " + names(namesOf(failed.subList(FAILURES_MAX, failed.size()))));
        }
        for (Part part : parts) {
            if (!part.isComplete()) {
                problems.add("- Missing " + part.kind().label() + ": "
                        + (part.plan().isPresent() ? names(part.missing()) : "no run has reached them"));
            }
            List<SoakResult> skipped = part.with(Outcome.SKIPPED);
            if (!skipped.isEmpty()) {
                problems.add("- Skipped " + part.kind().label() + ": " + names(namesOf(skipped)) + ". First reason: "
                        + summary(skipped.get(0)));
            }
        }
        if (!problems.isEmpty()) {
            lines.addAll(List.of("", "## Failed, missing or skipped", ""));
            lines.addAll(problems);
        }
    }

    private static String failure(SoakResult result) {
        return "- **" + shortName(result.name()) + "** failed: " + summary(result)
                + result.detail()
                        .lines()
                        .filter(line -> line.startsWith(REPEAT))
                        .map(line -> ". " + REPEAT + "`" + line.substring(REPEAT.length()) + "`")
                        .findFirst()
                        .orElse("");
    }

    private static String summary(SoakResult result) {
        String summary = result.summary();
        return summary.length() > SUMMARY_LENGTH_MAX ? summary.substring(0, SUMMARY_LENGTH_MAX) + "..." : summary;
    }

    private static List<String> namesOf(List<SoakResult> results) {
        return results.stream().map(SoakResult::name).toList();
    }

    private static String names(List<String> names) {
        return names.stream().limit(NAMES_MAX).map(SoakReport::shortName).collect(Collectors.joining(", "))
                + (names.size() > NAMES_MAX ? " and " + (names.size() - NAMES_MAX) + " more" : "");
    }

    /** A class without its package. */
    private static String shortName(String name) {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    private void addFaults(List<String> lines) {
        List<SoakResult> judged = records.results(Kind.FAULTS).stream()
                .filter(result -> result.outcome() != Outcome.SKIPPED)
                .toList();
        if (judged.isEmpty()) {
            return;
        }
        lines.addAll(List.of("", "## The faults", ""));
        lines.add(
                "Each fault was injected once. The pause is the longest time without a publish acknowledgement. It includes faults that leave"
                        + " no majority, but not the [stalls](README.md#stalls) of the machine or the clients.");
        lines.add("");
        lines.add(
                "| faults | passed | acknowledged publishes | deliveries | JetStream requests | stalled | longest pause |");
        lines.add("| --- | ---: | ---: | ---: | ---: | ---: | --- |");
        for (Map.Entry<String, List<Nemesis>> family : Nemeses.byFamily().entrySet()) {
            List<String> names = family.getValue().stream().map(Nemesis::name).toList();
            lines.add(faultRow(
                    family.getKey(),
                    names.size(),
                    judged.stream()
                            .filter(result -> names.contains(result.name()))
                            .toList()));
        }
        lines.add(faultRow("**all**", Nemeses.all().size(), judged));
    }

    private static String faultRow(String family, int faults, List<SoakResult> results) {
        long passed = results.stream()
                .filter(result -> result.outcome() == Outcome.PASSED)
                .count();
        String pause = results.stream()
                .max(Comparator.comparingLong(result -> result.figure(Verdict.PAUSE_MILLIS)))
                .map(result -> String.format(
                        Locale.ROOT, "%.1f s, `%s`", result.figure(Verdict.PAUSE_MILLIS) / 1e3, result.name()))
                .orElse("");
        return row(
                family,
                passed + " of " + faults,
                sum(results, Verdict.ACKNOWLEDGED),
                sum(results, Verdict.DELIVERED),
                sum(results, Verdict.JETSTREAM_REQUESTS),
                sum(results, Verdict.STALLED_MILLIS) / 1000 + " s",
                pause);
    }

    private static long sum(List<SoakResult> results, String figure) {
        return results.stream().mapToLong(result -> result.figure(figure)).sum();
    }

    private static String row(Object... cells) {
        return Stream.of(cells).map(String::valueOf).collect(Collectors.joining(" | ", "| ", " |"));
    }
}
