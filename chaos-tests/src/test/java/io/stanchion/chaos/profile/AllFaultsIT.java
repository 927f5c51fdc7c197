package io.stanchion.chaos.profile;

import io.stanchion.chaos.nemesis.Nemeses;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Seeds;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.run.SoakResult.Kind;
import io.stanchion.testkit.run.SoakRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;

/** Injects every fault once, with a fresh seed. Rounds with findings leave their histories in {@code target/chaos-report}. */
@InSuite(Suite.SOAK)
class AllFaultsIT {
    private static final Path HISTORIES = Path.of("target", "chaos-report", "soak");

    @TestFactory
    @Timeout(value = 4, unit = TimeUnit.HOURS)
    Stream<DynamicTest> shouldFindNothingUnderAnyFault() throws InterruptedException {
        SoakRun run = SoakRun.current();
        List<String> due = run.due(
                Kind.FAULTS,
                RoundMatrix.groups(Nemeses.all()).stream()
                        .map(AllFaultsIT::unitOf)
                        .toList());
        List<RoundPlan> plans = RoundMatrix.rounds(Nemeses.all(), Seeds.fresh(), Duration.ZERO).stream()
                .flatMap(plan -> plan.only(nemesis -> due.contains(nemesis.name())).stream())
                .toList();
        Rounds.play(
                Rounds.possible(plans, run::record).stream()
                        .map(plan -> RoundSettings.standard(plan, HISTORIES))
                        .toList(),
                verdict -> {
                    verdict.results().forEach(run::record);
                    verdict.deleteFilesIfPassed();
                    System.out.println(String.join("\n", verdict.lines()));
                });
        return due.stream().map(fault -> run.asTest(Kind.FAULTS, fault));
    }

    /** The start of a cluster takes about as long as a fault. A fault behind a link has several steps. */
    private static SoakRun.Unit unitOf(List<Nemesis> group) {
        int weightPerFault = group.get(0).guarantee() == Guarantee.BEHIND_LINK ? 2 : 1;
        return new SoakRun.Unit(group.stream().map(Nemesis::name).toList(), 1 + weightPerFault * group.size());
    }
}
