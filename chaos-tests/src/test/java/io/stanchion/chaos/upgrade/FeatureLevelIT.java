package io.stanchion.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.chaos.cluster.ClusterPlan;
import io.stanchion.chaos.cluster.Installation;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.mutant.AgentJar;
import io.stanchion.chaos.mutant.Weaver;
import io.stanchion.node.cli.command.AdminCommand;
import io.stanchion.proto.command.CommandProto.CommandCase;
import io.stanchion.raftsm.model.version.FeatureLevel;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import net.bytebuddy.asm.Advice;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * A feature waits until all nodes know its level. The baseline may have the same level as this build, so an agent imitates versions with other
 * levels.
 */
@InSuite(Suite.UPGRADE)
class FeatureLevelIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    private final ProcessCluster cluster =
            new ProcessCluster(ClusterPlan.ofSize(ProcessCluster.newDirectory("stanchion-test-"), 3)
                    .withClusterSettings("compare_interval: \"3s\""));
    private final NodeProcess a = cluster.node("a");
    private final NodeProcess b = cluster.node("b");
    private final NodeProcess c = cluster.node("c");

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** The next version knows one more level. */
    static final class OneMoreLevel {
        private OneMoreLevel() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // what is assigned to it is returned
        static void exit(@Advice.Return(readOnly = false) List<String> versions) {
            versions = new ArrayList<>(versions);
            versions.add("9.0.0");
        }
    }

    /** In the next version, limit-channel is new. */
    static final class OneNewCommand {
        private OneNewCommand() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // as above
        static void exit(@Advice.Return(readOnly = false) Map<CommandCase, Integer> commands) {
            commands = Map.of(CommandCase.SET_CHANNEL_LIMITS, FeatureLevel.known());
        }
    }

    @Test
    void shouldUseWhatIsNewWhenAllNodesKnowIt() throws Exception {
        String levels = FeatureLevel.class.getName();
        Map<String, Class<?>> changes = Map.of("versions", OneMoreLevel.class, "laterCommands", OneNewCommand.class);
        Map<String, String> next =
                Map.of("STANCHION_JAVA_OPTS", AgentJar.optionFor(directory, levels, Weaver.weave(levels, changes)));
        List.of(a, b).forEach(node -> node.change(Installation.launcher(), next));
        cluster.startAll();
        cluster.awaitReady(LIMIT);
        admin(a, 0, "create-channel", "orders");
        String refusal = await().atMost(LIMIT)
                .until(
                        () -> admin(a, 1, "limit-channel", "orders", "--max-msgs", "5", "--yes"),
                        said -> !said.contains("has not heard yet which nodes there are"));
        assertThat(refusal).startsWith("all nodes must run version 9.0.0 or a later one for this; node c runs ");

        restart(c, next);
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(admin(b, 0, "limit-channel", "orders", "--max-msgs", "5", "--yes"))
                        .contains("max_msgs is 5"));

        c.terminate(LIMIT);
        c.change(Installation.launcher(), Map.of());
        c.start();
        assertThat(c.awaitTermination(LIMIT)).as("there is no way back").isNotZero();
        assertThat(c.logTail()).contains("the cluster uses what is new in version 9.0.0");
        assertThat(admin(a, 0, "publish", "orders", "hello")).contains("published 1 message");
    }

    /** With the present version, changed by the environment. */
    private static void restart(NodeProcess node, Map<String, String> environment) {
        assertThat(node.terminate(LIMIT)).isZero();
        node.change(Installation.launcher(), environment);
        node.start();
        node.awaitReady(LIMIT);
    }

    private static String admin(NodeProcess asked, int status, String... command) {
        StringWriter said = new StringWriter();
        PrintWriter out = new PrintWriter(said, true);
        List<String> words = new ArrayList<>(List.of(command));
        words.addAll(List.of("--peer", asked.peerAddress()));
        int ended = new CommandLine(new AdminCommand()).setOut(out).setErr(out).execute(words.toArray(String[]::new));
        assertThat(ended).as(said.toString()).isEqualTo(status);
        return said.toString();
    }
}
