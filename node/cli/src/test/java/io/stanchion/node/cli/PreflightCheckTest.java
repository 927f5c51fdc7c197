package io.stanchion.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PreflightCheckTest {
    @TempDir
    private Path directory;

    @Test
    void shouldFindNothingWrongAndLeaveNothingBehind() throws Exception {
        assertThat(PreflightCheck.problems(config("data", "-l", directory + "/log", "-P", directory + "/pid")))
                .isEmpty();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void shouldNameEachDirectoryAndFileThatCannotBeUsed() throws Exception {
        Files.writeString(directory.resolve("file"), "");
        NodeConfig config = config(
                "file/data",
                "-l",
                directory + "/none/log",
                "-P",
                directory + "/none/pid",
                "-ns",
                "a",
                "-tls_client_cacert",
                directory + "/ca.pem");
        assertThat(PreflightCheck.problems(config))
                .satisfiesExactly(
                        log -> assertThat(log).startsWith("log_file: cannot write to " + directory + "/none/log: "),
                        pid -> assertThat(pid).startsWith("pid_file: cannot write to " + directory + "/none/pid: "),
                        dir -> assertThat(dir)
                                .isEqualTo("-dir: data directory " + directory + "/file/data cannot be created: "
                                        + directory
                                        + "/file: it is a file, not a directory; choose another with dir"),
                        tls -> assertThat(tls).contains(directory + "/ca.pem", "there is no such file"));
    }

    private NodeConfig config(String dataDirectory, String... flags) throws Exception {
        String[] line = new String[flags.length + 2];
        line[0] = "-dir";
        line[1] = directory.resolve(dataDirectory).toString();
        System.arraycopy(flags, 0, line, 2, flags.length);
        return ((ConfigLoader.Run) new ConfigLoader(ProgramName.STANCHION, name -> null).load(line)).config();
    }
}
