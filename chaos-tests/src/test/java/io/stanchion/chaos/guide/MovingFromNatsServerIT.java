package io.stanchion.chaos.guide;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the page "Moving from nats-server" with the executable, three real servers and the {@code nats} command, while an application runs. */
@InSuite(Suite.PACKAGING)
class MovingFromNatsServerIT {
    private static final String PAGE = "moving-from-nats-server.md";

    private final ShopApplication shop = new ShopApplication();
    private final ExecutorService background = Executors.newSingleThreadExecutor();
    private final AtomicBoolean isStopping = new AtomicBoolean();
    private List<GuideHost> oldMachines = List.of();
    private List<GuideHost> newMachines = List.of();

    @BeforeEach
    void createMachines(@TempDir Path directory) throws Exception {
        ChildProcess.run(ExternalProgram.NATS.command("--version"));
        ChildProcess.run(ExternalProgram.NATS_SERVER.command("--version"));
        List<GuideHost> machines = GuideHost.create(directory, "old1", "old2", "old3", "new1", "new2", "new3");
        oldMachines = machines.subList(0, 3);
        newMachines = machines.subList(3, 6);
    }

    @AfterEach
    void stopEverything() throws Exception {
        background.shutdownNow();
        shop.close();
        stop(oldMachines);
        stop(newMachines);
    }

    private static void stop(List<GuideHost> machines) throws Exception {
        for (GuideHost machine : machines) {
            machine.stopServer();
        }
    }

    @Test
    void shouldMoveAClusterUnderLoadAndGoBack() throws Exception {
        Guide move = Guide.of(PAGE, "Move a cluster");
        GuideHost operator = newMachines.get(0);
        startBothClusters(move);
        shop.connect(oldMachines.get(1).clientPort());
        await().ignoreExceptions().untilAsserted(shop::install);
        Future<?> load = background.submit(() -> {
            while (!isStopping.get()) {
                shop.order();
            }
            return null;
        });

        operator.follow(move.step(2));
        try (ChildProcess interrupted = operator.begin(move.step(3))) {
            interrupted.awaitOutput("in 6 streams; the old server has clients: shop");
        }
        try (ChildProcess copy = operator.begin(move.step(3))) {
            copy.awaitOutput("has clients: shop");
            long before = shop.orders();
            await().until(() -> load.isDone() || shop.orders() > before + 200);
            isStopping.set(true); // step 4
            load.get();
            shop.stopInTheMiddleOfAJob();
            assertThat(copy.awaitExit(0, TIMEOUT)).contains("Stored 6 streams");
        }
        operator.follow(move.step(5));
        stop(oldMachines); // step 6
        newMachines.forEach(GuideHost::awaitHealthy);
        shop.assertContinuesAt(newMachines.get(2).clientPort());

        Guide back = Guide.of(PAGE, "Go back");
        shop.stopInTheMiddleOfAJob();
        operator.follow(back.step(1));
        for (GuideHost machine : oldMachines) {
            machine.follow(back.step(2));
        }
        oldMachines.forEach(GuideHost::awaitHealthy);
        operator.follow(back.step(3));
        stop(newMachines); // step 4
        shop.assertContinuesAt(oldMachines.get(2).clientPort());
    }

    private void startBothClusters(Guide move) throws Exception {
        for (int i = 0; i < oldMachines.size(); i++) {
            oldMachines.get(i).write("nats.conf", fileOf(move.oldFile(), i + 1));
            oldMachines.get(i).control("nats-server -c nats.conf");
            GuideHost machine = newMachines.get(i);
            machine.export("STANCHION_CLUSTER_SECRET", "kq7Zr2Lw9Xv4Tn8Bc3Hs6Jd1Mf5Gy0Pa");
            // The default Raft port may be taken on a shared machine.
            machine.write(
                    "stanchion.conf",
                    fileOf(move.newFile(), i + 4).replace("cluster {", "cluster { raft_port: " + machine.raftPort()));
            machine.follow(move.step(1));
        }
        oldMachines.forEach(GuideHost::awaitHealthy);
        for (GuideHost machine : newMachines) {
            machine.awaitLog("waiting for an import");
        }
    }

    private static String fileOf(String fileOfFirst, int host) {
        return fileOfFirst.replace("n1", "n" + host).replaceFirst("listen: \"10.0.0.\\d", "listen: \"10.0.0." + host);
    }
}
