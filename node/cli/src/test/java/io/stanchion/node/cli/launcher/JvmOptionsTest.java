package io.stanchion.node.cli.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.Documents;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JvmOptionsTest {
    private static final Path DEPLOY = Documents.ROOT.resolve("deploy");

    /** Paths, and what depends on the kernel of this machine. */
    private static final String OF_THE_MACHINE =
            "-Djava.library.path=.*|-Dstanchion.home=.*|.*HugePages|.*netty.allocator.*|-XX:MaxDirectMemorySize=.*";

    @ParameterizedTest
    @CsvSource({
        "stanchion, -c, 17, small, 200m",
        "stanchion, -c, 25, quick, 200m",
        "stanchion, '', 21, large, 131072k",
        "nats-streaming-server, backup, 25, small, 100m",
        "stanchion, backup, 24, large, 2g",
        "stanchion, node, 17, small, 1g"
    })
    void shouldSelectTheSameOptionsAsTheShellLauncher(
            String program, String argument, int release, String profile, String heap, @TempDir Path home)
            throws Exception {
        for (String directory : List.of("bin", "conf", "lib")) {
            Files.createDirectory(home.resolve(directory));
        }
        Path launcher = Files.copy(DEPLOY.resolve("bin/stanchion"), home.resolve("bin/" + program));
        Path options = Files.copy(DEPLOY.resolve("conf/jvm.options"), home.resolve("conf/jvm.options"));
        Path java = Files.writeString(home.resolve("bin/java"), "#!/bin/sh\necho \"$@\"\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + release + "\"");
        Map<String, String> variables = Map.of(
                "STANCHION_JAVA",
                java.toString(),
                "STANCHION_CACHE",
                "off",
                "STANCHION_CGROUP",
                home.toString(),
                "STANCHION_HEAP",
                heap,
                "STANCHION_JVM_PROFILE",
                profile,
                "STANCHION_JAVA_OPTS",
                "-Dmore=1");
        ProcessBuilder shell = new ProcessBuilder("bash", launcher.toString(), argument);
        shell.environment().putAll(variables);
        String expected = ChildProcess.run(shell).replaceFirst("(?s) -cp .*", "");

        List<String> selected =
                new JvmOptions(variables, release, 2).select(Files.readAllLines(options), program, argument);

        assertThat(comparable(String.join(" ", selected))).isEqualTo(comparable(expected));
    }

    @ParameterizedTest
    @CsvSource({"256, 64", "512, 192", "1024, 512", "3850, 2048", "16384, 4096", "65536, 5120"})
    void shouldDeriveTheHeapFromTheMemory(long totalMegabytes, long heapMegabytes) {
        assertThat(JvmOptions.defaultHeapMegabytes(totalMegabytes)).isEqualTo(heapMegabytes);
    }

    private static List<String> comparable(String options) {
        return Stream.of(options.split(" "))
                .filter(option -> !option.matches(OF_THE_MACHINE))
                .toList();
    }

    @Test
    void shouldRefuseAHeapThatIsNoSize() {
        JvmOptions options = new JvmOptions(Map.of("STANCHION_HEAP", "1.5Gi"), 17, 2);

        assertThatThrownBy(() -> options.select(List.of(), "stanchion", ""))
                .hasMessageContaining("write a size such as");
    }
}
