package io.stanchion.chaos.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows the guides for moving in and for a restore, with the executable and the real old server. */
@InSuite(Suite.PACKAGING)
class GuidesIT {
    private static final String SINGLE = "Move a single server";
    private static final String CLUSTER = "Move a cluster";
    private static final String SECRET = "kq7Zr2Lw9Xv4Tn8Bc3Hs6Jd1Mf5Gy0Pa";

    private List<GuideHost> machines;
    private GuideHost first;

    @BeforeEach
    void createMachines(@TempDir Path directory) throws IOException {
        machines = GuideHost.create(directory, "a", "b", "c");
        first = machines.get(0);
    }

    @AfterEach
    void stopServers() throws Exception {
        for (GuideHost guideHost : machines) {
            guideHost.stopServer();
        }
    }

    @Test
    void shouldMoveASingleServer() throws Exception {
        move(SINGLE, List.of(first), first.clientPort(), file -> file);
    }

    @Test
    void shouldMoveACluster() throws Exception {
        move(CLUSTER, machines, machines.get(1).clientPort(), file -> file);
    }

    @ParameterizedTest
    @CsvSource({SINGLE + ",1", CLUSTER + ",3"})
    void shouldMoveBehindANatsServer(String heading, int nodes) throws Exception {
        int port = LoopbackPorts.free(1);
        String setting = "streaming {\n  nats_server_url: \"nats://127.0.0.1:" + port + '"';
        try (ChildProcess nats = new ChildProcess(
                ExternalProgram.NATS_SERVER.command("-a", "127.0.0.1", "-p", Integer.toString(port)))) {
            nats.awaitOutput("Server is ready");
            move(heading, machines.subList(0, nodes), port, file -> file.replace("streaming {", setting));
        }
    }

    private void move(String heading, List<GuideHost> nodes, int clientPort, UnaryOperator<String> edit)
            throws Exception {
        Guide guide = Guide.of("moving.md", heading);
        for (GuideHost guideHost : nodes) {
            guideHost.export("CLUSTER_SECRET", SECRET);
            guideHost.write("old.conf", oldFileOf(guideHost, edit.apply(guide.oldFile())));
            guideHost.write(
                    "stanchion.conf",
                    edit.apply(guide.newFile()).replace("node_id: a", "node_id: " + guideHost.nodeId()));
            guideHost.startOldServer("old.conf");
        }
        awaitOldServer(nodes);
        DurableClient.begin(clientPort);

        for (GuideHost guideHost : nodes) {
            guideHost.follow(guide.step(1));
        }
        for (GuideHost guideHost : nodes) {
            guideHost.stopServer(); // step 2
        }
        for (GuideHost guideHost : nodes) {
            guideHost.follow(guide.step(3));
        }
        for (GuideHost guideHost : nodes) {
            guideHost.awaitLog("waiting for an import");
            assertThat(guideHost.page("/healthz")).contains("\"unavailable\"");
        }
        first.follow(guide.step(4));

        nodes.forEach(GuideHost::awaitHealthy);
        DurableClient.assertContinues(clientPort);
    }

    /** The guide shows the old file of node a. In that of another node, the two nodes change places. */
    private String oldFileOf(GuideHost guideHost, String fileOfA) {
        String host = "10.0.0." + (machines.indexOf(guideHost) + 1);
        return fileOfA.replace("//" + host, "//10.0.0.1")
                .replace("listen: \"10.0.0.1", "listen: \"" + host)
                .replace('"' + guideHost.nodeId() + '"', "\"a\"")
                .replace("node_id: a", "node_id: " + guideHost.nodeId());
    }

    private static void awaitOldServer(List<GuideHost> nodes) {
        await().until(() -> {
            for (GuideHost guideHost : nodes) {
                if (guideHost.log().contains("Streaming Server is ready")) { // in a cluster, only the leader says so
                    return true;
                }
            }
            return false;
        });
    }

    @Test
    void shouldRestoreTheBackupOfAService() throws Exception {
        for (GuideHost guideHost : machines) {
            guideHost.write("etc/stanchion.conf", Files.readString(Guide.DEPLOY.resolve("conf/three-nodes.conf")));
            guideHost.write("etc/stanchion.env", "CLUSTER_SECRET=" + SECRET);
            guideHost.startService();
        }
        machines.forEach(GuideHost::awaitHealthy);
        DurableClient.begin(first.clientPort());
        // Other tests may run nodes at the same time, so the file has to say which cluster is meant.
        first.run(Guide.of("tasks.md", "Back up").commands().get(0) + " -c /etc/stanchion.conf");
        DurableClient.assertContinues(first.clientPort()); // its message is not in the backup
        Guide restore = Guide.of("tasks.md", "Restore");

        for (GuideHost guideHost : machines) {
            guideHost.follow(restore.step(1));
        }
        first.follow(Guide.of("tasks.md", "Upgrade"));
        first.follow(restore.step(2));
        for (GuideHost guideHost : machines) {
            guideHost.follow(restore.step(3));
            guideHost.awaitHealthy();
        }

        machines.get(2).awaitPage("/streaming/serverz", "\"total_msgs\": 2");
        DurableClient.assertContinues(machines.get(2).clientPort());
    }
}
