package io.stanchion.node.cli.command;

import static org.awaitility.Awaitility.await;

import io.stanchion.node.cli.process.PublisherProcess;
import io.stanchion.node.peer.AdminCalls;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands find a node in another process by what the node has read, and not by what its file says now. */
@InSuite(Suite.OPERATIONS)
class EditedConfigurationIT {
    @TempDir
    private Path directory;

    @Test
    void shouldReachANodeWhoseFileHasATypingError() throws Exception {
        int port = LoopbackPorts.free(5);
        Path file = Files.writeString(directory.resolve("node.conf"), """
                listen: "127.0.0.1:%d"
                streaming {
                  id: edited
                  dir: data
                  cluster { node_id: a, peers: ["a=127.0.0.1:%d", "b=127.0.0.1:%d"], secret: "known to the nodes only" }
                }
                """.formatted(port, port + 1, port + 3));
        ProcessBuilder command = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "io.stanchion.node.cli.Main",
                        "-c",
                        "node.conf")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile());
        command.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        Process node = command.start();
        try {
            await().until(() -> PublisherProcess.hasPublished(node));
            Files.writeString(file, "streaming { id: \"edited");

            AdminConnector configured = AdminConnector.configured(file.toString());
            AdminConnector named = AdminConnector.to(List.of("127.0.0.1:" + (port + 1)), null);
            for (AdminConnector connection :
                    List.of(configured, named, AdminConnector.localOrStandalone(file.toString()))) {
                await().ignoreException(AdminCalls.NoAnswerException.class)
                        .until(() -> connection.firstAnswer().getClusterId().equals("edited"));
            }
        } finally {
            node.destroyForcibly().waitFor();
        }
    }
}
