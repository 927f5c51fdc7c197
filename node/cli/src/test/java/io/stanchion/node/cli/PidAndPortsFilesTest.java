package io.stanchion.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.config.NodeConfig.RunFiles;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.lifecycle.ListenAddresses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PidAndPortsFilesTest {
    /** A JVM cannot change its umask, so the files exist already with the mode that a node would give them. */
    @Test
    void shouldLetAllUsersReadTheProcessIdAndThePorts(@TempDir Path directory) throws Exception {
        ProgramName program = ProgramName.STANCHION;
        Path pid = directory.resolve("pid");
        Path ports = directory.resolve(
                program.serverName() + "_" + ProcessHandle.current().pid() + ".ports");
        for (Path file : List.of(pid, ports)) {
            Files.setPosixFilePermissions(Files.createFile(file), PosixFilePermissions.fromString("rw-r-----"));
        }

        try (PidAndPortsFiles files = new PidAndPortsFiles(program)) {
            files.replace(new RunFiles(pid.toString(), directory.toString()));
            files.showPorts(
                    new ListenAddresses(List.of("127.0.0.1:4222"), List.of(), false, List.of(), false, List.of()));

            for (Path file : List.of(pid, ports)) {
                assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-r--r--"));
            }
        }
    }
}
