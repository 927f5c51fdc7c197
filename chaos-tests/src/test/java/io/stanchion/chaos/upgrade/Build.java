package io.stanchion.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.cluster.Directories;
import io.stanchion.chaos.cluster.HostCommand;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.Documents;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;

/**
 * The program as it was built from one source tree.
 *
 * @param jars the directory from which its nodes load their classes
 */
record Build(String name, Path launcher, Path jars) {
    /** The commit from which the suite upgrades. CONTRIBUTING.md says when it may move forward. */
    private static final String BASELINE = "b6c5b8b6bda059d7327e559daeef94c99218e6c2";

    /** The build may have to download the dependencies of its time. */
    private static final Duration BUILD_LIMIT = Duration.ofMinutes(15);

    /** This checkout. */
    static Build current() throws IOException, InterruptedException {
        return of("this build", Documents.ROOT);
    }

    /** Builds the baseline commit, unless an earlier run has done that. Skips the calling test if the commit is missing. */
    static Build baseline() throws IOException, InterruptedException {
        Path sources = Documents.ROOT.resolve("target/baseline").resolve(BASELINE);
        if (!Files.isDirectory(sources)) {
            extractBaseline(sources);
        }
        return of("the baseline", sources);
    }

    /** The directory appears only when it is complete, because later runs trust it. */
    private static void extractBaseline(Path sources) throws IOException {
        String checkout = Documents.ROOT.toString();
        HostCommand.failureOf("git", "-C", checkout, "cat-file", "-e", BASELINE + "^{commit}")
                .ifPresent(failure -> Assumptions.abort("the baseline commit is not in the Git history; run \"git fetch"
                        + " --unshallow\", or use a full clone (" + failure + ")"));
        Path partial = Files.createTempDirectory(Files.createDirectories(sources.getParent()), "partial-");
        Path archive = partial.resolve("sources.tar");
        HostCommand.run("git", "-C", checkout, "archive", "--output", archive.toString(), BASELINE);
        HostCommand.run("tar", "-xf", archive.toString(), "-C", partial.toString());
        Files.delete(archive);
        Directories.move(partial, sources);
    }

    /** The script of that source tree builds it without tests, unless it has a complete build. Its last line names the jars. */
    private static Build of(String name, Path sources) throws IOException, InterruptedException {
        Path deploy = sources.toRealPath().resolve("deploy");
        ProcessBuilder script = new ProcessBuilder(deploy.resolve("build").toString(), System.getProperty("java.home"));
        script.environment().put("STANCHION_BUILD", "off");
        String repository = System.getProperty("maven.repo.local");
        if (repository != null) {
            script.environment().merge("MAVEN_OPTS", " -Dmaven.repo.local=" + repository, String::concat);
        }
        try (ChildProcess build = new ChildProcess(script)) {
            List<String> lines = build.awaitExit(0, BUILD_LIMIT).lines().toList();
            return new Build(name, deploy.resolve("bin/stanchion"), Path.of(lines.get(lines.size() - 1)));
        }
    }

    /** Starts a stopped node with this build, and waits until the node is ready or a standby. */
    void start(NodeProcess node, Duration limit) {
        node.change(launcher, Map.of());
        node.start();
        node.awaitReady(limit);
        assertRuns(node);
    }

    /** Two builds may report the same version, so this asks the operating system for the class path of the process. */
    void assertRuns(NodeProcess node) {
        List<String> arguments = List.of(ProcessHandle.of(node.pid())
                .flatMap(process -> process.info().arguments())
                .orElseThrow());
        assertThat(arguments.get(arguments.indexOf("-cp") + 1).split(File.pathSeparator, -1))
                .as("the class path of node %s, which must run %s", node.id(), name)
                .allSatisfy(jar -> assertThat(Path.of(jar)).hasParent(jars));
    }
}
