package io.stanchion.chaos.isolation;

import io.stanchion.chaos.checker.input.Stalls;
import io.stanchion.chaos.history.History;
import io.stanchion.chaos.history.StallRecorder;
import io.stanchion.testkit.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Records the stalls of this process and of an idle one. The attacker runs in this process and causes garbage collections there, so only a
 * standstill of both processes is a standstill of the machine.
 */
final class MachineStalls {
    private final Path directory;
    private final StallRecorder own;
    private final ChildProcess idle;

    MachineStalls(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        own = StallRecorder.start(directory, History.CONTROLLER);
        idle = new ChildProcess(new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx32m",
                "-cp",
                System.getProperty("java.class.path"),
                MachineStalls.class.getName(),
                directory.toString()));
        idle.awaitOutput("recording");
    }

    /** The idle process. It ends with its parent, which holds its standard input. */
    public static void main(String[] arguments) throws IOException {
        StallRecorder recorder = StallRecorder.start(Path.of(arguments[0]), "idle");
        try (recorder) {
            System.out.println("recording");
            System.in.readAllBytes();
        }
    }

    Stalls read() throws IOException {
        return Stalls.of(History.read(directory));
    }

    void stop() throws IOException, InterruptedException {
        idle.close();
        own.close();
    }
}
