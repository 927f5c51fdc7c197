package io.stanchion.testkit.run;

import io.stanchion.testkit.run.SoakResult.Kind;
import io.stanchion.testkit.run.SoakResult.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The results of the soak for one {@link Revision}, one small file for each. Several processes may write at once.
 *
 * <pre>
 * faults/1-of-1.plan          the names of all faults
 * faults/2-of-4.plan          those of one shard
 * faults/kill-leader.passed   figures, an empty line, and the details
 * machines/5f3a09c1           a machine that has contributed
 * </pre>
 *
 * <p>The outcome is part of the file name. So directories merge by copying, and no later result overwrites a failure.
 */
public final class SoakRecords {
    private static final String PLAN = ".plan";

    private final Path directory;

    public SoakRecords(Path directory) {
        this.directory = directory.toAbsolutePath().normalize();
    }

    /** The name of the revision. */
    public String revision() {
        return String.valueOf(directory.getFileName());
    }

    public void add(SoakResult result) {
        List<String> lines = new ArrayList<>();
        new TreeMap<>(result.figures()).forEach((name, value) -> lines.add(name + "=" + value));
        lines.add("");
        lines.addAll(result.detail().lines().toList());
        write(fileOf(result.kind(), result.name(), result.outcome()), lines);
    }

    public Optional<SoakResult> find(Kind kind, String name) {
        return Stream.of(Outcome.values())
                .filter(outcome -> Files.exists(fileOf(kind, name, outcome)))
                .findFirst()
                .map(outcome -> read(kind, name, outcome));
    }

    /** One result for each case that has any, ordered by name. */
    public List<SoakResult> results(Kind kind) {
        return files(directory.resolve(kind.label())).stream()
                .map(file -> String.valueOf(file.getFileName()))
                .filter(file -> Stream.of(Outcome.values()).anyMatch(outcome -> file.endsWith("." + outcome.label())))
                .map(file -> file.substring(0, file.lastIndexOf('.')))
                .distinct()
                .flatMap(name -> find(kind, name).stream())
                .toList();
    }

    /** Writes down which cases a shard has, so that a report can tell which are missing. */
    public void addPlan(Kind kind, Shard shard, Collection<String> names) {
        write(planOf(kind, shard), List.copyOf(names));
    }

    /** Empty if no run has come as far as this kind. */
    public Optional<List<String>> plan(Kind kind, Shard shard) {
        return Optional.of(planOf(kind, shard)).filter(Files::exists).map(SoakRecords::lines);
    }

    public void addMachine(String description) {
        write(directory.resolve("machines").resolve(Integer.toHexString(description.hashCode())), List.of(description));
    }

    public List<String> machines() {
        return files(directory.resolve("machines")).stream()
                .flatMap(file -> lines(file).stream())
                .sorted()
                .toList();
    }

    private SoakResult read(Kind kind, String name, Outcome outcome) {
        List<String> lines = lines(fileOf(kind, name, outcome));
        int gap = lines.indexOf("");
        Map<String, Long> figures = new HashMap<>();
        for (String line : lines.subList(0, gap)) {
            String[] pair = line.split("=", 2);
            figures.put(pair[0], Long.parseLong(pair[1]));
        }
        return new SoakResult(kind, name, outcome, figures, String.join("\n", lines.subList(gap + 1, lines.size())));
    }

    private Path fileOf(Kind kind, String name, Outcome outcome) {
        return directory.resolve(kind.label()).resolve(name + "." + outcome.label());
    }

    private Path planOf(Kind kind, Shard shard) {
        return directory.resolve(kind.label()).resolve(shard.number() + "-of-" + shard.count() + PLAN);
    }

    /** Renames a complete file, so that a process that is killed leaves no half record. */
    private void write(Path file, List<String> lines) {
        try {
            Files.createDirectories(file.getParent());
            Path temporary = directory.resolve(UUID.randomUUID() + ".tmp");
            // Unlike a writer, getBytes accepts the broken surrogates that a random test may print.
            Files.write(
                    temporary,
                    (String.join("\n", lines) + (lines.isEmpty() ? "" : "\n")).getBytes(StandardCharsets.UTF_8));
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Path> files(Path parent) {
        if (!Files.isDirectory(parent)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(parent)) {
            return files.sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
