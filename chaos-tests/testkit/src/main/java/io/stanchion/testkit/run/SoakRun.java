package io.stanchion.testkit.run;

import io.stanchion.testkit.Suite;
import io.stanchion.testkit.run.SoakResult.Kind;
import io.stanchion.testkit.run.SoakResult.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.DynamicTest;

/** Decides which cases of the soak this build runs, and records their results. Thread-safe. */
public final class SoakRun {
    private final SoakRecords records;
    private final Shard shard;

    /**
     * Cases that stay in one shard, such as the faults of one cluster.
     *
     * @param weight the expected time, relative to the other units of the kind
     */
    public record Unit(List<String> names, int weight) {
        public static Unit of(String name) {
            return new Unit(List.of(name), 1);
        }
    }

    SoakRun(SoakRecords records, Shard shard) {
        this.records = records;
        this.shard = shard;
    }

    /** The run that the profile {@code soak} has configured. Tests that were chosen by name get a run without earlier results. */
    public static SoakRun current() {
        if (!isSelected()) {
            return new SoakRun(new SoakRecords(Path.of("target", "soak-" + UUID.randomUUID())), Shard.WHOLE);
        }
        String revision = Revision.of(checkout());
        requireUnchanged(Path.of(System.getProperty("soak.revisions")), revision);
        SoakRecords records = new SoakRecords(
                checkout().resolve(System.getProperty("soak.directory")).resolve(revision));
        records.addMachine(describeMachine());
        return new SoakRun(records, Shard.parse(System.getProperty("shard")));
    }

    static boolean isSelected() {
        return Suite.selected().equals(Optional.of(Suite.SOAK));
    }

    static Path checkout() {
        return Path.of(System.getProperty("soak.checkout"));
    }

    /** A build takes long. If the sources change meanwhile, its jars belong to no revision. All test JVMs of a build share the file. */
    static void requireUnchanged(Path revisions, String revision) {
        try {
            Files.createDirectories(revisions.getParent());
            Files.writeString(revisions, revision + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            if (!Files.readAllLines(revisions).stream().allMatch(revision::equals)) {
                throw new IllegalStateException("the sources have changed during the soak; start it again");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String describeMachine() {
        return LocalDate.now(ZoneOffset.UTC) + ", " + Runtime.getRuntime().availableProcessors() + " CPUs, "
                + System.getProperty("os.name") + " " + System.getProperty("os.arch") + ", Java "
                + System.getProperty("java.version");
    }

    /**
     * Records the plan, and returns the cases of this shard that have neither passed nor failed.
     *
     * @param units all cases of the kind, the same in each shard
     */
    public List<String> due(Kind kind, List<Unit> units) {
        List<String> own = namesOf(shard.select(units, Unit::weight));
        records.addPlan(kind, Shard.WHOLE, namesOf(units));
        records.addPlan(kind, shard, own);
        return own.stream()
                .filter(name -> records.find(kind, name)
                        .filter(result -> result.outcome() != Outcome.SKIPPED)
                        .isEmpty())
                .toList();
    }

    private static List<String> namesOf(List<Unit> units) {
        return units.stream().flatMap(unit -> unit.names().stream()).sorted().toList();
    }

    /** Does nothing after Ctrl-C, which also ends the processes under test and so makes their tests fail. */
    public void record(SoakResult result) {
        if (!isExiting()) {
            records.add(result);
        }
    }

    private static boolean isExiting() {
        try {
            Runtime.getRuntime().removeShutdownHook(new Thread(() -> {}));
            return false;
        } catch (IllegalStateException e) {
            return true;
        }
    }

    /** Shows the recorded result of a case to JUnit. */
    public DynamicTest asTest(Kind kind, String name) {
        return DynamicTest.dynamicTest(name, () -> {
            SoakResult result = records.find(kind, name).orElseThrow(() -> new AssertionError(name + " has no result"));
            if (result.outcome() == Outcome.FAILED) {
                Assertions.fail(name + ": " + result.detail());
            } else if (result.outcome() == Outcome.SKIPPED) {
                Assumptions.abort(result.detail());
            }
        });
    }
}
