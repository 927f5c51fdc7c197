package io.stanchion.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.router.SendWindows;
import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.node.config.NodeConfig.LameDuck;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class GracefulShutdownTest {
    @Test
    void shouldWaitForWhatTheLogHasNotTakenYetWithoutAnyConnection() throws Exception {
        List<String> happened = new ArrayList<>();
        AtomicInteger looksLeft = new AtomicInteger(5);
        try (NatsServer elsewhere = NatsServer.withoutClients(GatewayConfig.defaults(), new Accounts())) {
            new GracefulShutdown(
                            () -> happened.add("resigned"),
                            elsewhere,
                            () -> {
                                happened.add("looked");
                                return looksLeft.decrementAndGet();
                            },
                            () -> true,
                            () -> true,
                            500)
                    .run(new DrainDeadline(0, 0, () -> 0));
        }

        assertThat(happened).startsWith("resigned", "looked");
        assertThat(looksLeft.get()).isZero();
    }

    /** As a process that hangs, or a test that has forgotten its client. */
    @Test
    void shouldNotWaitForAClientThatLeavesItsConnectionOpenIfThereIsNoOtherNode() throws Exception {
        try (NatsServer gateway = startGateway();
                Socket client = new Socket(InetAddress.getLoopbackAddress(), gateway.port())) {
            await().until(() -> gateway.metrics().connections() == 1);

            new GracefulShutdown(() -> {}, gateway, () -> 0, () -> true, () -> true, 500)
                    .run(DrainDeadline.shortened(new LameDuck(0, 0)));

            assertThat(gateway.metrics().connections()).isEqualTo(1);
            assertThat(client.isClosed()).isFalse();
        }
    }

    @Test
    void shouldExecuteTheInputOfAClientThatBackpressureHasPaused() throws Exception {
        SendWindows neverRead = new SendWindows(1 << 20, 1, () -> false);
        AtomicInteger published = new AtomicInteger();
        try (NatsServer gateway = startGateway();
                Socket client = new Socket(InetAddress.getLoopbackAddress(), gateway.port())) {
            gateway.accounts()
                    .global()
                    .router()
                    .subscribe(Subject.of("far"), null, SubscriptionScope.CLUSTER, message -> {
                        neverRead.of("").plain().add(100_000);
                        published.incrementAndGet();
                        return true;
                    });
            client.getOutputStream().write("PUB far 0\r\n\r\n".repeat(3).getBytes(StandardCharsets.US_ASCII));
            await().until(() -> published.get() == 1 && gateway.connections().hasWaitingInput());

            new GracefulShutdown(() -> {}, gateway, () -> 0, () -> true, () -> true, 500)
                    .run(DrainDeadline.shortened(new LameDuck(0, 0)));
        }

        assertThat(published).hasValue(3);
    }

    /** The other nodes of the cluster are stopped, too. */
    @Test
    void shouldNotWaitForAnswersThatNobodyCanGive() throws Exception {
        try (NatsServer elsewhere = NatsServer.withoutClients(GatewayConfig.defaults(), new Accounts())) {
            GracefulShutdown gracefulShutdown =
                    new GracefulShutdown(() -> {}, elsewhere, () -> 1, () -> false, () -> true, 500);
            AtomicLong millis = new AtomicLong(-100);

            gracefulShutdown.run(new DrainDeadline(0, 0, () -> millis.addAndGet(100) * 1_000_000));

            assertThat(millis)
                    .as("the first reading after two election timeouts")
                    .hasValue(1_100);
        }
    }

    private static NatsServer startGateway() throws IOException {
        return NatsServer.start(
                GatewayConfig.builder().address("127.0.0.1", -1).build(), new Accounts(), () -> false, () -> true);
    }
}
