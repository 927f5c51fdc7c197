package io.stanchion.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.ClusterVariant;
import io.stanchion.chaos.cluster.Directories;
import io.stanchion.chaos.cluster.NodeException;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.nemesis.model.Fault;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.nemesis.model.Targets;
import io.stanchion.chaos.profile.RoundPlan;
import io.stanchion.chaos.profile.RoundSettings;
import io.stanchion.chaos.profile.Rounds;
import io.stanchion.chaos.profile.Verdict;
import io.stanchion.node.cli.command.CheckUpgradeCommand;
import io.stanchion.node.sql.SqlDialect;
import io.stanchion.node.sql.TestDatabase;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import picocli.CommandLine;

/**
 * Each test is a chaos round whose nodes start with the baseline, and whose fault is the upgrade to this build. So the usual clients run all the
 * time, and the usual checkers judge their history and the disks.
 */
@InSuite(Suite.UPGRADE)
@Execution(ExecutionMode.CONCURRENT)
class UpgradeIT {
    /** The cluster must cause no errors at clients, so it does not share the machine with the other two rounds. */
    private static final String CPU = "cpu";

    private static final long SEED = 1;

    /** A third of the load and twice the pause of the soak, because tests run side by side. */
    private static final int PER_SECOND = 100;

    private static final Duration PAUSE_MAX = RoundSettings.PAUSE_MAX.multipliedBy(2);

    /** So that the filler messages cause snapshots, and the beginning of the log is purged. */
    private static final String SHORT_LOG = "raft_log_budget: 64MB";

    private static final ClusterRequirements GROUP = ClusterRequirements.of(ClusterRequirements.Part.SHARED_STORE);

    private static Build baseline;
    private static Build current;

    /** The steps of one upgrade. */
    @FunctionalInterface
    private interface Procedure {
        void run(Operator operator, NodeProcess leader) throws Exception;
    }

    @BeforeAll
    static void build() throws Exception {
        baseline = Build.baseline();
        current = Build.current();
        assertThat(baseline.jars()).isNotEqualTo(current.jars());
    }

    @Test
    @ResourceLock(CPU)
    void shouldUpgradeAClusterNodeByNodeWithoutAnErrorAtAnyClient() throws Exception {
        ClusterRequirements needs = ClusterRequirements.PLAIN.andSettings(SHORT_LOG);
        play("upgrade-cluster", Targets.LEADER, needs, Guarantee.SILENT, (operator, last) -> {
            NodeProcess first = operator.cluster().followersOf(last).get(0);
            NodeProcess second = operator.cluster().followersOf(last).get(1);
            IdleData inSnapshot = IdleData.write(operator.cluster(), "snapshot");
            operator.purgeLog();
            IdleData inLog = IdleData.write(operator.cluster(), "log");

            operator.stop(first);
            assertThat(checkUpgrade(first)).contains("can read");
            operator.start(first, current);
            operator.serveWithLeader(last, baseline);
            operator.serveWithLeader(first, current);

            // There is a way back until the last node is upgraded.
            operator.restart(first, baseline);
            operator.serveWithLeader(last, baseline);

            // An empty node of this build copies the database of the baseline.
            operator.stop(first);
            Directories.delete(first.dataDirectory());
            operator.start(first, current);
            operator.serveWithLeader(first, current);
            assertThat(Files.readString(first.logFile())).contains("pulled a checkpoint");

            operator.restart(second, current);
            operator.serveWithLeader(second, current);
            operator.serveWithLeader(last, baseline);

            operator.restart(last, current);
            operator.serveWithLeader(last, current);
            inSnapshot.verify();
            inLog.verify();
        });
    }

    @Test
    @ResourceLock(value = CPU, mode = ResourceAccessMode.READ)
    void shouldUpgradeAStandbyPairAndReplayTheLogOfTheBaseline() throws Exception {
        ClusterRequirements needs = GROUP.ofSize(2).andSettings(SHORT_LOG);
        play("upgrade-standby", Targets.ACTIVE, needs, Guarantee.LONG, (operator, active) -> {
            NodeProcess standby = operator.cluster().followersOf(active).get(0);
            IdleData inSnapshot = IdleData.write(operator.cluster(), "snapshot");
            operator.purgeLog();
            IdleData inLog = IdleData.write(operator.cluster(), "log");

            operator.restart(standby, current);
            operator.serveWithActive(active, baseline);

            // A graceful stop would flush the database, and leave no entries to replay.
            operator.kill(active);
            operator.serveWithActive(standby, current);
            inSnapshot.verify();
            inLog.verify();

            operator.start(active, current);
            operator.stop(standby);
            operator.serveWithActive(active, current);
            operator.start(standby, current);
        });
    }

    /** An SQL store has no JetStream. The group has no standby, which would take the lock whenever the machine stalls for 2 s. */
    @Test
    @ResourceLock(value = CPU, mode = ResourceAccessMode.READ)
    void shouldUpgradeAnSqlStoreWithItsCacheAndFromTheDatabaseAlone() throws Exception {
        TestDatabase database = TestDatabase.create(SqlDialect.POSTGRES);
        ClusterRequirements needs = GROUP.ofSize(1)
                .andSettings(
                        ClusterRequirements.SQL_STORE,
                        "sql { driver: %s, source: \"%s\" }".formatted(database.driver(), database.source()));
        play("upgrade-sql", Targets.ACTIVE, needs, Guarantee.LONG, (operator, server) -> {
            IdleChannel inCache = IdleChannel.write(operator.cluster(), "cache");
            IdleChannel inDatabase = IdleChannel.write(operator.cluster(), "database");
            operator.serveWithActive(server, baseline);

            operator.restart(server, current);
            operator.serveWithActive(server, current);
            inCache.verify();

            operator.stop(server);
            Directories.delete(server.dataDirectory());
            operator.start(server, current);
            operator.serveWithActive(server, current);
            inDatabase.verify();
        });
    }

    private static void play(
            String name, Targets leader, ClusterRequirements needs, Guarantee guarantee, Procedure procedure)
            throws Exception {
        Fault.Injection injection = (chosen, cluster, random, faults) -> {
            try {
                cluster.nodes().forEach(baseline::assertRuns);
                procedure.run(new Operator(cluster, faults), chosen.get(0));
                cluster.nodes().forEach(current::assertRuns);
            } catch (AssertionError | ConditionTimeoutException e) {
                throw new NodeException(
                        String.valueOf(e.getMessage()), e); // so that the checkers still judge the history
            }
        };
        Fault upgrade = new Fault(name, leader, needs.startedBy(baseline::launcher), guarantee, injection);
        RoundPlan plan = new RoundPlan(List.of(upgrade), SEED, Duration.ZERO, ClusterVariant.PLAIN);
        RoundSettings settings = new RoundSettings(
                plan, PER_SECOND, PAUSE_MAX, Operator.LIMIT, Map.of(), Path.of("target", "chaos-report"));
        List<Verdict> verdicts = new CopyOnWriteArrayList<>();

        Rounds.play(List.of(settings), verdicts::add);

        assertThat(verdicts)
                .singleElement()
                .satisfies(verdict -> assertThat(verdict.findings())
                        .as("findings; histories and logs are in %s", settings.directory())
                        .map(finding -> finding.checker() + ": " + finding.what())
                        .isEmpty());
    }

    private static String checkUpgrade(NodeProcess stopped) {
        StringWriter said = new StringWriter();
        PrintWriter out = new PrintWriter(said, true);
        int status = new CommandLine(new CheckUpgradeCommand())
                .setOut(out)
                .setErr(out)
                .execute(stopped.dataDirectory().toString());
        assertThat(status).as(said.toString()).isZero();
        return said.toString();
    }

    /** Idle data of both protocols. */
    private record IdleData(IdleChannel channel, IdleStream stream) {
        static IdleData write(ProcessCluster cluster, String name) throws Exception {
            return new IdleData(IdleChannel.write(cluster, name), IdleStream.write(cluster, name));
        }

        void verify() throws Exception {
            channel.verify();
            stream.verify();
        }
    }
}
