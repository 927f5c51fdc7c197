package io.stanchion.testkit.run;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toCollection;

import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.TreeSet;

/** The end of {@code mvn verify}: where the time went, and what this machine could not run. It reads what {@link BuildLog} has written. */
public final class BuildSummary {
    private static final int SLOWEST = 10;
    private static final String ROW = "  %-48s %8s %8s";

    private final List<ClassTime> times = new ArrayList<>();
    private final List<Skip> skips = new ArrayList<>();

    /** @param cpu of the test JVM, without the processes that it has started */
    record ClassTime(String module, String testClass, Duration elapsed, Duration cpu) {
        String toLine() {
            return String.join("\t", "time", module, testClass, elapsed.toString(), cpu.toString());
        }
    }

    record Skip(String testClass, String reason) {
        String toLine() {
            return String.join("\t", "skip", testClass, reason);
        }
    }

    BuildSummary(List<String> lines) {
        for (String line : lines) {
            String[] fields = line.split("\t", -1);
            if (fields[0].equals("time")) {
                times.add(new ClassTime(fields[1], fields[2], Duration.parse(fields[3]), Duration.parse(fields[4])));
            } else {
                skips.add(new Skip(fields[1], fields[2]));
            }
        }
    }

    /**
     * Prints the summary. Exits with 1 if tests were skipped although that is forbidden.
     *
     * @param arguments the log, the suite, the start of the build and the pattern of that time, and whether a skipped test is an error
     */
    public static void main(String[] arguments) throws IOException {
        Path log = Path.of(arguments[0]);
        if (!Files.exists(log)) {
            return; // no test has run
        }
        Instant start = DateTimeFormatter.ofPattern(arguments[3]).parse(arguments[2], Instant::from);
        BuildSummary summary = new BuildSummary(Files.readAllLines(log));
        summary.lines(Suite.named(arguments[1]), Duration.between(start, Instant.now()))
                .forEach(System.out::println);
        if (Boolean.parseBoolean(arguments[4]) && !summary.skips.isEmpty()) {
            System.out.println("Tests were skipped, and skipped.fail is set. See the list above.");
            System.exit(1);
        }
    }

    List<String> lines(Suite suite, Duration elapsed) {
        List<String> lines = new ArrayList<>();
        lines.add(heading("Test classes by module (they overlap in time)"));
        times.stream()
                .collect(groupingBy(ClassTime::module, LinkedHashMap::new, toCollection(ArrayList::new)))
                .forEach((module, classes) -> lines.add(row(module, classes)));
        lines.add(heading("Slowest classes"));
        times.stream()
                .sorted(Comparator.comparing(ClassTime::elapsed).reversed())
                .limit(SLOWEST)
                .forEach(time -> lines.add(row(time.testClass(), List.of(time))));
        if (!skips.isEmpty()) {
            lines.add("Skipped on this machine");
            skips.stream()
                    .collect(groupingBy(
                            Skip::reason, TreeMap::new, mapping(Skip::testClass, toCollection(TreeSet::new))))
                    .forEach((reason, classes) -> lines.add("  " + reason + " (" + String.join(", ", classes) + ")"));
        }
        lines.add("The suite \"%s\" took %s. Its budget on two idle cores is %s%s"
                .formatted(
                        suite,
                        format(elapsed),
                        format(suite.budget()),
                        elapsed.compareTo(suite.budget()) > 0 ? ": OVER BUDGET, see CONTRIBUTING.md." : "."));
        return lines;
    }

    private static String heading(String text) {
        return String.format("%-50s %8s %8s", text, "elapsed", "JVM CPU");
    }

    private static String row(String name, List<ClassTime> classes) {
        return ROW.formatted(
                name,
                format(classes.stream().map(ClassTime::elapsed).reduce(Duration.ZERO, Duration::plus)),
                format(classes.stream().map(ClassTime::cpu).reduce(Duration.ZERO, Duration::plus)));
    }

    private static String format(Duration time) {
        return String.format(Locale.ROOT, "%d:%02d", time.toMinutes(), time.toSecondsPart());
    }
}
