package io.stanchion.node.cli.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.node.config.NodeContact;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A process that publishes an endpoint file as a node does, and waits for the end of its input. */
public final class PublisherProcess {
    private PublisherProcess() {}

    /** Returns when the process has published the contact from {@code config}, and claims to have been started with {@code claimed}. */
    public static Process start(Path config, Path claimed) throws IOException {
        ProcessBuilder command = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        PublisherProcess.class.getName(),
                        config.toString(),
                        claimed.toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        command.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        Process process = command.start();
        await().until(() -> hasPublished(process) || !process.isAlive());
        assertThat(process.isAlive()).as("the publisher runs").isTrue();
        return process;
    }

    public static void stop(Process process) throws IOException, InterruptedException {
        process.getOutputStream().close();
        process.waitFor();
    }

    public static Optional<RuntimeDirectory> directoryOf(Process process) {
        return RuntimeDirectory.ofOtherProcesses().stream()
                .filter(directory -> directory.pid() == process.pid())
                .filter(directory -> Files.isReadable(directory.path())) // not left over by another user
                .findFirst();
    }

    public static boolean hasPublished(Process process) {
        return directoryOf(process)
                .filter(directory -> Files.exists(directory.endpointFile()))
                .isPresent();
    }

    public static void main(String[] arguments) throws Exception {
        NodeContact contact = NodeContact.of(new ConfigLoader(ProgramName.STANCHION).loadAny(arguments[0]));
        try (EndpointFile file = new EndpointFile(Duration.ofMillis(100))) {
            file.publish(contact, List.of(arguments[1]));
            System.in.readAllBytes();
        }
    }
}
