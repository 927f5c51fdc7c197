package io.stanchion.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.testkit.Documents;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The archives of a release, as users unpack them. */
@EnabledIfSystemProperty(named = "archives", matches = "host|all", disabledReason = "this build packs no archive")
@InSuite(Suite.PACKAGING)
class ArchiveIT {
    private static final long BYTES_MAX = 75_000_000;
    private static final String WINDOWS = "windows-x86_64";

    @TempDir
    private Path directory;

    private final List<Process> started = new ArrayList<>();

    @AfterEach
    void killWhatIsLeft() {
        started.forEach(Process::destroyForcibly);
    }

    private static String hostPlatform() {
        if (OS.MAC.isCurrentOs()) {
            return "macos";
        }
        return System.getProperty("os.arch").equals("aarch64") ? "linux-aarch64" : "linux-x86_64";
    }

    static List<String> platforms() {
        return "all".equals(System.getProperty("archives"))
                ? List.of("linux-x86_64", "linux-aarch64", "macos")
                : List.of(hostPlatform());
    }

    @ParameterizedTest
    @MethodSource("platforms")
    void shouldHoldWhatANodeNeedsAndNothingElse(String platform) throws Exception {
        Path archive = archive(platform);
        assertThat(Files.size(archive)).isLessThan(BYTES_MAX);
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(archive));
        assertThat(archive.resolveSibling(archive.getFileName() + ".sha256"))
                .content()
                .startsWith(HexFormat.of().formatHex(digest) + " ")
                .contains(archive.getFileName().toString());

        Path lib = unpack(platform).resolve("lib");
        List<String> needed = classPath(lib, "node-cli-");
        assertThat(names(lib, ".jar")).containsExactlyInAnyOrderElementsOf(needed);
        assertThat(names(lib.resolve("native"), "")).hasSize(2); // for two C libraries, or for two processors
    }

    @Test
    void shouldHoldLaunchersServiceAndLibraryForWindows() throws Exception {
        try (FileSystem zip = FileSystems.newFileSystem(archive(WINDOWS))) {
            Path home = zip.getPath(names(zip.getPath("/"), "").get(0));
            Path lib = home.resolve("lib");

            assertThat(names(home.resolve("bin"), ""))
                    .containsExactlyInAnyOrder("stanchion.cmd", "nats-streaming-server.cmd");
            assertThat(Files.readString(home.resolve("bin/stanchion.cmd"))).doesNotContainPattern("[^\r]\n");
            assertThat(names(home.resolve("windows"), "")).containsExactly("stanchion-service.xml");
            assertThat(names(lib.resolve("native"), "")).containsExactly("rocksdbjni-win64.dll");
            assertThat(names(lib, ".jar"))
                    .containsExactlyInAnyOrderElementsOf(
                            names(unpack(hostPlatform()).resolve("lib"), ".jar"));
        }
    }

    @Test
    void shouldNameEveryLibraryInTheNotice() throws Exception {
        unpack(hostPlatform());
        Path home = unpack("tests");
        List<String> prefixes = Pattern.compile("(\\S+-)\\*")
                .matcher(Files.readString(home.resolve("NOTICE")))
                .results()
                .map(found -> found.group(1))
                .toList();
        String ownSuffix = home.getFileName().toString().replace("stanchion", "") + ".jar";

        assertThat(names(home.resolve("lib"), ".jar"))
                .filteredOn(jar -> !jar.endsWith(ownSuffix) && prefixes.stream().noneMatch(jar::startsWith))
                .as("libraries that NOTICE does not name")
                .isEmpty();
    }

    @Test
    void shouldHoldOnlyTheReplacementsOfRatisClasses() throws Exception {
        Path lib = unpack(hostPlatform()).resolve("lib");
        List<String> classes = new ArrayList<>();
        for (String name : names(lib, ".jar")) {
            try (JarFile jar = new JarFile(lib.resolve(name).toFile())) {
                jar.stream()
                        .map(entry -> entry.getName())
                        .filter(entry -> entry.matches("org/apache/ratis/(server|util)/.*\\.class"))
                        .forEach(classes::add);
            }
        }

        assertThat(classes).isNotEmpty().doesNotHaveDuplicates();
    }

    @Test
    void shouldGiveTheChartTheAlertsAsAFile() throws Exception {
        Path home = unpack(hostPlatform());

        assertThat(Files.isSymbolicLink(home.resolve("kubernetes/chart/alerts.yml")))
                .isFalse();
        assertThat(home.resolve("kubernetes/chart/alerts.yml"))
                .hasSameTextualContentAs(home.resolve("monitoring/alerts.yml"));
    }

    @Test
    void shouldStartANodeAndTheDemoWhenItsArchiveIsThereToo() throws Exception {
        Path launcher = unpack(hostPlatform()).resolve("bin/stanchion");
        Process node =
                start(launcher, "-a", "127.0.0.1", "-p", Integer.toString(LoopbackPorts.free(1)), "-dir", "data");
        await().until(() -> {
            assertThat(node.isAlive()).as(output()).isTrue();
            return output().contains("Server is ready");
        });
        Path classes = directory.resolve("classes." + node.pid());
        await().until(() -> Files.readString(classes).matches("(?s).*SegmentedRaftLogOutputStream source: [^\n]*\n.*"));
        assertThat(Files.readAllLines(classes))
                .anyMatch(line -> line.matches(".*SegmentedRaftLogOutputStream source: .*/lib/raft-sm-.*"))
                .noneMatch(line -> line.contains("picocli"));

        assertThat(start(launcher, "demo", "--help").waitFor()).isEqualTo(1);
        assertThat(output()).contains("\"demo\" is in an archive of its own; add it");
        String advice = output().lines()
                .filter(line -> line.contains("tar xzf"))
                .findFirst()
                .orElseThrow();
        Process tar = new ProcessBuilder("sh", "-c", advice)
                .directory(Documents.ROOT.toFile())
                .start();
        assertThat(tar.waitFor()).as(advice).isZero();
        Path lib = launcher.resolveSibling("../lib").normalize();
        assertThat(names(lib, ".jar")).containsAll(classPath(lib, "chaos-tests-"));
        assertThat(start(launcher, "demo", "--help").waitFor()).as(output()).isZero();
    }

    private Process start(Path launcher, String... arguments) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(launcher.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("output").toFile()));
        builder.command().addAll(List.of(arguments));
        builder.environment().put("STANCHION_CACHE", "off");
        builder.environment().put("STANCHION_JAVA_OPTS", "-Xlog:class+load:file=classes.%p");
        Process process = builder.start();
        started.add(process);
        return process;
    }

    private String output() throws IOException {
        return Files.readString(directory.resolve("output"));
    }

    private static Path archive(String name) throws IOException {
        Path module =
                Path.of("..", name.equals("tests") ? "chaos-tests" : "deploy").toAbsolutePath();
        try (Stream<Path> built = Files.list(module.resolve("target"))) {
            String suffix = '-' + name + (name.equals(WINDOWS) ? ".zip" : ".tar.gz");
            return built.filter(file -> file.toString().endsWith(suffix))
                    .findAny()
                    .orElseThrow();
        }
    }

    private Path unpack(String name) throws IOException, InterruptedException {
        Process tar = new ProcessBuilder("tar", "xzf", archive(name).toString())
                .directory(directory.toFile())
                .inheritIO()
                .start();
        assertThat(tar.waitFor()).isZero();
        try (Stream<Path> unpacked = Files.list(directory)) {
            return unpacked.filter(path -> path.getFileName().toString().startsWith("stanchion-"))
                    .findAny()
                    .orElseThrow();
        }
    }

    private static String jar(Path lib, String prefix) throws IOException {
        return names(lib, ".jar").stream()
                .filter(jar -> jar.startsWith(prefix))
                .findAny()
                .orElseThrow();
    }

    /** A jar, and the jars that its manifest names. */
    private static List<String> classPath(Path lib, String prefix) throws IOException {
        String name = jar(lib, prefix);
        try (JarFile jar = new JarFile(lib.resolve(name).toFile())) {
            String others = jar.getManifest().getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
            return new ArrayList<>(List.of((name + " " + others).split(" ")));
        }
    }

    private static List<String> names(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(suffix))
                    .toList();
        }
    }
}
