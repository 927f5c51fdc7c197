package io.stanchion.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.router.SendWindows;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.websocket.UpgradeClientInfo;
import io.stanchion.gateway.wire.ServerInfo;
import io.stanchion.limit.Limit;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.testkit.Timeouts;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Clients of a saturated streaming service. */
class ReadThrottleTest {
    private static final int MEGABYTE = 1 << 20;

    /** More than the allowance of a connection that has sent something before. */
    private static final int LARGE_BYTES = 200_000;

    private final Accounts accounts = new Accounts();
    private final List<EmbeddedChannel> sockets = new ArrayList<>();
    private final List<String> served = new ArrayList<>();
    private boolean isSaturated = true;
    private final GatewayContext gateway = new GatewayContext(
            accounts, ConnectionLimits.defaults(), 10_000, 0, () -> isSaturated, () -> true, () -> 0);
    private final ClientPortSettings port = gateway.newPort(
            ConnectionType.STANDARD,
            new ServerInfo("N", "n", "2", "", 1, MEGABYTE, "", List.of(), false, ServerInfo.Requirements.NONE, null));

    @BeforeEach
    void serve() {
        port.setAuthenticator(new Authenticator(
                List.of(User.withPassword("ann", Password.of("pw")), User.withPassword("eve", Password.of("pw"))),
                "",
                Timeouts.TIMEOUT.toMillis()));
        accounts.global().router().subscribe(Subject.of("service.*"), null, SubscriptionScope.SERVICE, message -> {
            isSaturated = true;
            return served.add(message.subject().toString().substring("service.".length()));
        });
    }

    @AfterEach
    void close() {
        sockets.forEach(EmbeddedChannel::finishAndReleaseAll);
    }

    private EmbeddedChannel connect(String user) {
        EmbeddedChannel socket =
                new HalfClosableChannel(new NatsSocketHandler(gateway, port, UpgradeClientInfo.UNKNOWN));
        sockets.add(socket);
        write(socket, "CONNECT {\"user\":\"" + user + "\",\"pass\":\"pw\"}\r\n");
        return socket;
    }

    private static void write(EmbeddedChannel socket, String text) {
        socket.writeInbound(Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.US_ASCII)));
    }

    private static String request(String name, int bytes) {
        return "PUB service." + name + " " + bytes + "\r\n" + "x".repeat(bytes) + "\r\n";
    }

    /** The next request saturates the service again. */
    private void endSaturation() {
        isSaturated = false;
        gateway.resumePublishers();
        sockets.forEach(EmbeddedChannel::runPendingTasks);
    }

    @Test
    void shouldServeAUserWhileAnotherOneHasUsedUpItsShareWithManyConnections() {
        int connections = (int) (MemoryPlan.ofWholeHeap().bytes(MemoryPool.PARKED_OVERRUN) / 2 / MEGABYTE) + 1;
        for (int i = 0; i < connections; i++) {
            write(connect("eve"), request("eve", MEGABYTE));
        }
        assertThat(served).isNotEmpty().hasSizeLessThanOrEqualTo(connections * 2 / 3);

        EmbeddedChannel ann = connect("ann");
        write(ann, request("first", LARGE_BYTES));

        assertThat(served).endsWith("first");
        assertThat(ann.config().isAutoRead()).isTrue();
    }

    @Test
    void shouldExecuteWhatHasWaitedOnceAndInOrderBeforeItCloses() {
        EmbeddedChannel ann = connect("ann");
        write(ann, request("a", 1) + request("b", LARGE_BYTES) + request("c", 1));
        write(ann, request("d", LARGE_BYTES));
        ann.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        assertThat(served).containsExactly("a");
        assertThat(ann.config().isAutoRead()).isFalse();
        assertThat(gateway.sockets().iterator().next().heldBytes()).isGreaterThan(2 * LARGE_BYTES);

        endSaturation();
        assertThat(served).containsExactly("a", "b", "c");
        assertThat(ann.isOpen()).isTrue();

        endSaturation();
        assertThat(served).containsExactly("a", "b", "c", "d");
        assertThat(ann.isOpen()).isFalse();
    }

    @Test
    void shouldPauseAHeavyPublisherOfAStream() {
        accounts.global()
                .router()
                .subscribe(
                        Subject.of("service.of.stream"),
                        null,
                        SubscriptionScope.STREAM,
                        message -> served.add("stored"));
        EmbeddedChannel ann = connect("ann");

        write(ann, request("of.stream", 1) + request("of.stream", LARGE_BYTES));
        assertThat(served).hasSize(1);

        endSaturation();
        assertThat(served).hasSize(2);
    }

    @Test
    void shouldNotBeDrainedWhileTheFirstPublishOfAConnectionWaits() {
        EmbeddedChannel ann = connect("ann");
        write(ann, request("subscribe", 1) + request("publish", LARGE_BYTES));

        gateway.connections().iterator().next().closeGracefully(CloseReason.SERVER_SHUTDOWN);
        ann.runPendingTasks();

        assertThat(gateway.drainingPublishers().drained()).isNotDone();
    }

    /** Epoll reports the end of the input even while the socket is not read. */
    @Test
    void shouldExecuteWhatWaitsWhenTheClientLeavesAStoppingNode() {
        EmbeddedChannel ann = connect("ann");
        write(ann, request("a", 1) + request("b", LARGE_BYTES));
        ann.freezeTime();
        gateway.connections().iterator().next().closeGracefully(CloseReason.SERVER_SHUTDOWN);
        ann.runPendingTasks();
        ann.advanceTimeBy(100, TimeUnit.MILLISECONDS);
        ann.runPendingTasks();
        assertThat(((DuplexChannel) ann).isOutputShutdown()).isTrue();

        ann.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        endSaturation();

        assertThat(served).containsExactly("a", "b");
        assertThat(ann.isOpen()).isFalse();
    }

    @Test
    void shouldKeepDrainingAClientWhileABacklogPausesIt() {
        SendWindows windows = new SendWindows(64L * MEGABYTE, MEGABYTE, () -> false);
        accounts.global().router().subscribe(Subject.of("far"), null, SubscriptionScope.CLUSTER, message -> {
            windows.of("").plain().add(MEGABYTE);
            return true;
        });
        EmbeddedChannel ann = connect("ann");
        ann.freezeTime();
        write(ann, "PUB far 0\r\n\r\n" + request("kept", 1));

        gateway.connections().iterator().next().closeGracefully(CloseReason.SERVER_SHUTDOWN);
        passSeconds(ann, 5);
        assertThat(ann.isOpen()).isTrue();
        assertThat(gateway.drainingPublishers().drained()).isNotDone();

        windows.close();
        passSeconds(ann, 1);
        write(ann, request("unread", 1));
        passSeconds(ann, 5);
        assertThat(served).containsExactly("kept", "unread");
        assertThat(ann.isOpen()).isFalse();
        assertThat(accounts.limitCounters().count(Limit.SEND_WINDOW)).isPositive();
    }

    private static void passSeconds(EmbeddedChannel socket, int seconds) {
        for (int i = 0; i < seconds; i++) {
            socket.advanceTimeBy(1, TimeUnit.SECONDS);
            socket.runPendingTasks();
        }
    }

    @Test
    void shouldNotKeepTheInputThatItHasExecuted() {
        EmbeddedChannel ann = connect("ann");
        write(ann, request("a", 1) + request("a", LARGE_BYTES));
        for (int i = 0; i < 20; i++) {
            write(ann, request("a", 1) + request("a", LARGE_BYTES));
            endSaturation();
        }

        assertThat(served).hasSize(41);
        assertThat(gateway.sockets().iterator().next().heldBytes()).isLessThan(2 * LARGE_BYTES);
    }

    @Test
    void shouldResumeOnlyTheClientsOfAnExemptAccountWhileTheServiceIsSaturated() {
        EmbeddedChannel ann = connect("ann");
        write(ann, request("a", 1) + request("b", LARGE_BYTES) + request("c", LARGE_BYTES));

        gateway.exemptFromSaturation("OTHER"::equals);
        gateway.resumePublishers();
        ann.runPendingTasks();
        assertThat(served).containsExactly("a");

        gateway.exemptFromSaturation(accounts.global().name()::equals);
        gateway.resumePublishers();
        ann.runPendingTasks();
        assertThat(served).containsExactly("a", "b", "c");
    }
}
