package io.stanchion.node.peer;

import static io.stanchion.node.peer.MeshCluster.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.ResumableTaskQueue;
import io.stanchion.gateway.core.flow.TimeSliceScheduler;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.Timeouts;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One account sends far more than the queue between two healthy nodes holds. */
@InSuite(Suite.FAILOVER)
class MeshFloodIT {
    private static final MeshSettings SETTINGS = new MeshSettings(1 << 20, Timeouts.TIMEOUT.toMillis(), Account.GLOBAL);
    private static final int MESSAGES = 500;
    private static final String PAYLOAD = "x".repeat(20_000);

    private final List<PeerAddress> all = List.of(MeshNode.newAddress("a"), MeshNode.newAddress("b"));
    private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stop() {
        loop.shutdownNow();
    }

    @ParameterizedTest
    @EnumSource(names = {"CLIENT", "NEVER"})
    void shouldLoseNothingButTheMessagesOfAFloodThatCannotWait(Backpressure.Policy policy) throws IOException {
        try (MeshNode a = new MeshNode(all.get(0), all, 1, SETTINGS);
                MeshNode b = new MeshNode(all.get(1), all, 1, SETTINGS)) {
            Received small = b.subscribeIn("SHOP", "orders");
            Received large = b.subscribe("flood");
            awaitThat(() -> a.mesh.isComplete()
                    && a.hasInterest("flood")
                    && a.accounts.named("SHOP").router().hasInterest(Subject.of("orders")));
            Object connection = a.destination("flood");

            ResumableTaskQueue input = new ResumableTaskQueue(new TimeSliceScheduler(loop, System::nanoTime), policy);
            for (int i = 0; i < MESSAGES; i++) {
                input.add(() -> a.publish("flood", PAYLOAD));
                input.add(() -> a.publishIn("SHOP", "orders", "small"));
            }
            loop.execute(input::run);

            awaitThat(() -> small.count() == MESSAGES);
            awaitThat(() -> policy == Backpressure.Policy.NEVER || large.count() == MESSAGES);
            assertThat(a.destination("flood")).isSameAs(connection);
        }
    }
}
