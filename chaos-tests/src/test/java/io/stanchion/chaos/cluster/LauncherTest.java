package io.stanchion.chaos.cluster;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.testkit.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The launcher in a miniature checkout on a machine with 64 CPUs. Scripts stand in for Maven and for the JVM, which prints its options. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs cgroups")
class LauncherTest {
    private static final String BUILDING = "building the current sources";

    @TempDir
    private Path checkout;

    @BeforeEach
    void createCheckout() throws IOException {
        Path real = Installation.launcher().getParent().getParent();
        Files.createDirectories(checkout.resolve("deploy/bin"));
        Files.createDirectories(checkout.resolve("deploy/conf"));
        for (String script : new String[] {"bin/stanchion", "build", "conf/jvm.options"}) {
            Files.copy(
                    real.resolve(script),
                    checkout.resolve("deploy").resolve(script),
                    StandardCopyOption.COPY_ATTRIBUTES);
        }
        write("pom.xml", "");
        write("node/src/main/Main.java", "");
        program("getconf", "[ $1 = PAGESIZE ] && echo 4096 || echo 16777216");
        program("nproc", "echo 64");
        program("java", "echo \"$@\"");
        program("mvn", """
                echo '[INFO] Building node 0.1.0   [6/7]'
                echo '[INFO] Compiling 12 source files'
                mkdir -p chaos-tests/target/stanchion-1/stanchion-1/lib
                touch chaos-tests/target/build.stamp""");
    }

    @ParameterizedTest
    @CsvSource({
        "max, max, -XX:MaxNewSize=128m, 5120m, 512m",
        "400000, 8589934592, -Xms1024m -XX:MaxNewSize=128m, 2048m, 512m",
        "300000, 1073741824, -Xms160m -XX:MaxNewSize=64m, 512m, 192m",
        "50000, 536870912, -Xms160m -XX:MaxNewSize=64m, 192m, 96m"
    })
    void shouldFitTheJvmIntoTheLimitsOfItsContainer(
            String quota, String bytes, String options, String heap, String direct) throws Exception {
        limit(quota, bytes);
        assertThat(launch(0, Map.of()))
                .contains("-XX:+UseG1GC", options, "-Xmx" + heap, "-XX:MaxDirectMemorySize=" + direct)
                .doesNotContain("TieredStopAtLevel");
    }

    @Test
    void shouldTurnTheC2CompilerOffForAShortLivedNode() throws Exception {
        limit("max", "max");
        assertThat(launch(0, Map.of("STANCHION_JVM_PROFILE", "quick"))).contains("-XX:TieredStopAtLevel=1", "-Xms160m");
    }

    @ParameterizedTest
    @CsvSource({"chaos, max, 1024m", "chaos, 1073741824, 512m", "demo, 1073741824, default"})
    void shouldLimitTheHeapOfTheNodesOfAChaosRunOnly(String command, String bytes, String heap) throws Exception {
        limit("max", bytes);
        program("java", "echo \"heap=${STANCHION_HEAP:-default}\"");

        assertThat(launch(0, Map.of(), command)).contains("heap=" + heap);
    }

    @Test
    void shouldPreferExplicitSettings() throws Exception {
        limit("100000", "1073741824");
        assertThat(launch(0, Map.of("STANCHION_JVM_PROFILE", "large", "STANCHION_HEAP", "400m")))
                .contains("-Xms400m", "-Xmx400m");
    }

    @ParameterizedTest
    @CsvSource({
        "STANCHION_HEAP, 2g, the memory limit is 1024 MB",
        "STANCHION_HEAP, 1.5Gi, write a size such as",
        "STANCHION_JVM_PROFILE, fast, 'write small, large or quick'"
    })
    void shouldRefuseASettingThatCannotWork(String variable, String value, String remedy) throws Exception {
        limit("max", "1073741824");
        assertThat(launch(1, Map.of(variable, value))).contains(variable, remedy);
    }

    @ParameterizedTest
    @CsvSource({"LC_ALL, C", "LC_CTYPE, POSIX", "LANG, xx_XX.UTF-8", "LC_TIME, xx_XX.UTF-8"})
    void shouldGiveTheJvmAnInstalledUtf8Locale(String variable, String value) throws Exception {
        program("java", "echo \"charmap=$(locale charmap 2>&1)\"");
        Map<String, String> locale = new HashMap<>(Map.of("LC_ALL", "", "LC_CTYPE", "", "LANG", "C.UTF-8"));
        locale.put(variable, value);

        assertThat(launch(0, locale)).contains("charmap=UTF-8");
    }

    @Test
    void shouldBuildOnlyWhenASourceWasChangedOrDeleted() throws Exception {
        assertThat(launch(0, Map.of())).contains(BUILDING, "[6/7] node: compiling 12 files");

        backdateEverything();
        write("node/src/test/MainTest.java", "new");
        assertThat(launch(0, Map.of())).doesNotContain(BUILDING);
        write("node/src/main/Main.java", "changed");
        assertThat(launch(0, Map.of("STANCHION_BUILD", "off"))).doesNotContain(BUILDING);
        assertThat(launch(0, Map.of())).contains(BUILDING);

        backdateEverything();
        Files.delete(checkout.resolve("node/src/main/Main.java"));
        assertThat(launch(0, Map.of())).contains(BUILDING);
    }

    @Test
    void shouldNotStartTheOldProgramWhenTheBuildFails() throws Exception {
        launch(0, Map.of());
        backdateEverything();
        write("pom.xml", "broken");
        program("mvn", "echo '[ERROR] cannot parse'; exit 1");
        assertThat(launch(1, Map.of()))
                .contains("cannot parse", "the build failed")
                .doesNotContain("-Xmx");
    }

    @Test
    void shouldCreateNoFilesThatEverybodyCanRead() throws Exception {
        program("java", "umask -S");
        assertThat(launch(0, Map.of()).strip()).endsWith(",o=");
    }

    @Test
    void shouldLetTheGroupReadTheFilesOfABackup() throws Exception {
        program("java", "umask -S");
        assertThat(launch(0, Map.of(), "backup").strip()).containsPattern(",g=rw?x,o=$");
    }

    @Test
    void shouldLoadAnArchiveOnlyFromADirectoryThatOtherUsersCannotChange() throws Exception {
        program("cksum", "echo 1");
        Path home = checkout.resolve("home");
        Path cache = write("home/.cache/stanchion/1.jsa", "").getParent();
        Map<String, String> variables = Map.of("STANCHION_CACHE", "", "XDG_CACHE_HOME", "", "HOME", home.toString());
        assertThat(launch(0, variables)).contains("-XX:SharedArchiveFile=" + cache);

        for (Path shared : new Path[] {cache, cache.getParent()}) {
            Files.setPosixFilePermissions(shared, PosixFilePermissions.fromString("rwxrwxrwx"));
            assertThat(launch(0, variables)).doesNotContain("SharedArchiveFile");
            Files.setPosixFilePermissions(shared, PosixFilePermissions.fromString("rwx------"));
        }
    }

    @Test
    void shouldLookForNoArchiveWithoutAHomeDirectory() throws Exception {
        Map<String, String> traced =
                Map.of("STANCHION_CACHE", "", "XDG_CACHE_HOME", "", "HOME", "", "SHELLOPTS", "xtrace");
        assertThat(launch(0, traced)).contains("find_archive").doesNotContain(".cache/stanchion");
    }

    @Test
    void shouldPreferStanchionJavaToJavaHomeAndJavaHomeToThePath() throws Exception {
        String home = jdk(17).toString();

        assertThat(launch(0, Map.of("JAVA_HOME", home))).doesNotContain("JDK 17");
        assertThat(launch(0, Map.of("JAVA_HOME", home, "STANCHION_JAVA", ""))).contains("JDK 17");
        assertThat(launch(0, Map.of("JAVA_HOME", "", "STANCHION_JAVA", "")))
                .contains("-Xmx")
                .doesNotContain("JDK 17");
    }

    @Test
    void shouldRefuseAJavaHomeThatIsTooOld() throws Exception {
        assertThat(launch(1, Map.of("JAVA_HOME", jdk(11).toString(), "STANCHION_JAVA", "")))
                .contains("no Java 17 or later");
    }

    @ParameterizedTest
    @CsvSource({
        "17, -help, -Dall -Donly17 -Dto21 -Dlarge",
        "21, backup, -Dall -Dto21 -Dfrom21 -Dbackup",
        "25, -help, -Dall -Dfrom21 -Dlarge -Dboth"
    })
    void shouldApplyTheOptionsWhoseConditionsHold(int release, String argument, String options) throws Exception {
        write("deploy/conf/jvm.options", """
                # node: -Dcomment
                -Dall
                17: -Donly17
                17-21: -Dto21
                21-: -Dfrom21
                small: -Dsmall
                node:large: -Dlarge
                node:25-:-Dboth
                restore,backup: -Dbackup""");

        assertThat(launch(0, Map.of("STANCHION_JAVA", jdk(release) + "/bin/java"), argument))
                .containsPattern("-Dstanchion\\S+ " + options + " -cp ");
    }

    private Path jdk(int release) throws IOException {
        program("jdk/bin/java", "echo JDK " + release + " \"$@\"");
        return write("tools/jdk/release", "JAVA_VERSION=\"" + release + ".0.1\"")
                .getParent();
    }

    private String launch(int status, Map<String, String> variables, String... arguments) throws Exception {
        ProcessBuilder command =
                new ProcessBuilder(checkout.resolve("deploy/bin/stanchion").toString());
        command.command().addAll(List.of(arguments));
        Map<String, String> environment = command.environment();
        environment.keySet().removeIf(name -> name.startsWith("STANCHION_"));
        environment.put("PATH", checkout.resolve("tools") + ":" + System.getenv("PATH"));
        environment.put("STANCHION_JAVA", checkout.resolve("tools/java").toString());
        environment.put("STANCHION_CGROUP", checkout.resolve("cgroup").toString());
        environment.put("STANCHION_CACHE", "off");
        environment.putAll(variables);
        try (ChildProcess launcher = new ChildProcess(command)) {
            return launcher.awaitExit(status, TIMEOUT);
        }
    }

    /** In the format of the cgroup version that this machine uses. */
    private void limit(String quota, String bytes) throws IOException {
        if (Files.readString(Path.of("/proc/self/cgroup")).contains(":memory:")) {
            write("cgroup/cpu/cpu.cfs_quota_us", quota.replace("max", "-1"));
            write("cgroup/cpu/cpu.cfs_period_us", "100000");
            write("cgroup/memory/memory.limit_in_bytes", bytes.replace("max", "9223372036854771712"));
        } else {
            write("cgroup/cpu.max", quota + " 100000");
            write("cgroup/memory.max", bytes);
        }
    }

    private void backdateEverything() throws IOException {
        try (Stream<Path> files = Files.walk(checkout)) {
            for (Path file : files.toList()) {
                Files.setLastModifiedTime(file, FileTime.fromMillis(1_000));
            }
        }
    }

    private void program(String name, String script) throws IOException {
        assertThat(write("tools/" + name, "#!/bin/sh\n" + script).toFile().setExecutable(true))
                .isTrue();
    }

    private Path write(String name, String line) throws IOException {
        Path file = checkout.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, line + "\n");
    }
}
