package io.stanchion.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.flow.TimeSliceScheduler;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.core.router.SendWindows;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.websocket.UpgradeClientInfo;
import io.stanchion.gateway.wire.ServerInfo;
import io.stanchion.testkit.Timeouts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients on one event loop, with a manual clock. A message to {@code far} goes to a queue, and one to {@code slow} takes a whole turn. */
class FlowControlTest {
    private static final int WINDOW_BYTES = 1 << 20;
    private static final int MESSAGE_BYTES = 100_000;

    private final Accounts accounts = new Accounts();
    private final SendWindows windows = new SendWindows(64L * WINDOW_BYTES, WINDOW_BYTES, () -> false);
    private final List<String> published = new ArrayList<>();
    private final List<EmbeddedChannel> sockets = new ArrayList<>();
    private final EmbeddedChannel loop = new EmbeddedChannel();
    private long nanos;
    private final GatewayContext gateway =
            new GatewayContext(accounts, ConnectionLimits.defaults(), 1_000, 0, () -> false, () -> true, () -> nanos);
    private final ClientPortSettings port = gateway.newPort(
            ConnectionType.STANDARD,
            new ServerInfo("N", "n", "2", "", 1, 1 << 20, "", List.of(), false, ServerInfo.Requirements.NONE, null));

    @BeforeEach
    void serve() {
        loop.freezeTime();
        port.setAuthenticator(
                new Authenticator(List.of(userOf("ann"), userOf("eve")), "eve", Timeouts.TIMEOUT.toMillis()));
    }

    private User userOf(String account) {
        Router router = accounts.named(account).router();
        router.subscribe(Subject.of("far.*"), null, SubscriptionScope.CLUSTER, message -> {
            windows.of(account).plain().add(message.content().readableBytes());
            return published.add(message.subject().toString());
        });
        router.subscribe(Subject.of("slow.*"), null, SubscriptionScope.CLUSTER, message -> {
            nanos += TimeSliceScheduler.TURN_NANOS;
            return published.add(message.subject().toString());
        });
        return User.withPassword(account, Password.of("pw")).in(account);
    }

    @AfterEach
    void close() {
        gateway.connections().forEach(connection -> connection.closeFromServer(CloseReason.SERVER_SHUTDOWN));
        iterate(1);
        sockets.forEach(EmbeddedChannel::finishAndReleaseAll);
        iterate(1);
    }

    private EmbeddedChannel open() {
        EmbeddedChannel socket = new EmbeddedChannel(new NatsSocketHandler(gateway, port, UpgradeClientInfo.UNKNOWN)) {
            @Override
            public EventLoop eventLoop() {
                return loop.eventLoop();
            }
        };
        sockets.add(socket);
        return socket;
    }

    private EmbeddedChannel connect(String user) {
        EmbeddedChannel socket = open();
        write(socket, "CONNECT {\"verbose\":false,\"user\":\"" + user + "\",\"pass\":\"pw\"}\r\n");
        return socket;
    }

    private static void write(EmbeddedChannel socket, String text) {
        socket.writeInbound(Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.US_ASCII)));
    }

    private String read(EmbeddedChannel socket) {
        iterate(1);
        StringBuilder written = new StringBuilder();
        for (ByteBuf out = socket.readOutbound(); out != null; out = socket.readOutbound()) {
            written.append(out.toString(StandardCharsets.US_ASCII));
            out.release();
        }
        return written.toString();
    }

    private static String publish(String subject, int bytes) {
        return "PUB " + subject + " " + bytes + "\r\n" + "x".repeat(bytes) + "\r\n";
    }

    private void iterate(int times) {
        for (int i = 0; i < times; i++) {
            loop.advanceTimeBy(1, TimeUnit.MILLISECONDS);
            loop.runPendingTasks();
        }
    }

    @Test
    void shouldPauseOnlyThePublisherThatFillsAQueue() {
        EmbeddedChannel flood = connect("eve");
        write(flood, publish("far.flood", MESSAGE_BYTES).repeat(15));
        iterate(10);
        assertThat(published).hasSize(11);
        assertThat(flood.config().isAutoRead()).isFalse();

        write(connect("eve"), publish("far.light", 100).repeat(10));
        write(connect("ann"), publish("far.other", MESSAGE_BYTES).repeat(5));
        assertThat(published).hasSize(26);

        windows.of("eve").plain().release(WINDOW_BYTES);
        iterate(1);
        assertThat(published).hasSize(30);
        assertThat(flood.config().isAutoRead()).isTrue();
    }

    @Test
    void shouldBoundAQueueHoweverManyConnectionsFillIt() {
        for (int i = 0; i < 100; i++) {
            write(connect("eve"), publish("far.flood", MESSAGE_BYTES));
        }
        iterate(10);
        assertThat(windows.bytes()).isLessThan(4L * WINDOW_BYTES + MESSAGE_BYTES);

        windows.close();
        iterate(1);
        assertThat(published).hasSize(100);
    }

    @Test
    void shouldLetThePausedPublishersTakeTurns() {
        windows.of("eve").plain().add(WINDOW_BYTES - MESSAGE_BYTES);
        write(connect("eve"), publish("far.a", MESSAGE_BYTES).repeat(5));
        write(connect("eve"), publish("far.b", MESSAGE_BYTES).repeat(5));
        for (int i = 0; i < 5; i++) {
            windows.of("eve").plain().release(MESSAGE_BYTES);
            iterate(1);
        }
        assertThat(published).containsExactly("far.a", "far.b", "far.a", "far.b", "far.a", "far.b");
    }

    @Test
    void shouldGiveAnAccountOneTurnHoweverManyConnectionsItHas() {
        for (int i = 0; i < 20; i++) {
            write(connect("eve"), publish("slow.eve", 0).repeat(5));
        }
        write(connect("ann"), publish("slow.ann", 0).repeat(2));
        iterate(100);

        assertThat(published).hasSize(102).startsWith("slow.eve", "slow.ann", "slow.eve", "slow.ann");
    }

    @Test
    void shouldExecuteWhatWaitsForItsTurnWhenTheConnectionIsReset() {
        EmbeddedChannel eve = connect("eve");
        write(eve, publish("slow.1", 0) + publish("slow.2", 0) + publish("slow.3", 0));
        eve.pipeline().fireExceptionCaught(new IOException("Connection reset"));
        iterate(5);

        assertThat(published).containsExactly("slow.1", "slow.2", "slow.3");
        assertThat(gateway.sockets()).isEmpty();
    }

    @Test
    void shouldReleaseAResetConnectionWhoseWaitingInputFails() {
        accounts.named("eve").router().subscribe(Subject.of("bad"), null, SubscriptionScope.CLUSTER, message -> {
            throw new IllegalStateException("expected by the test");
        });
        EmbeddedChannel eve = connect("eve");
        write(eve, publish("slow.1", 0) + publish("bad", 0));

        eve.pipeline().fireChannelInactive();
        eve.pipeline().remove(NatsSocketHandler.class);
        iterate(5);

        assertThat(gateway.sockets()).isEmpty();
    }

    @Test
    void shouldQueueTheRestOfAFanOutAndWriteItBeforeAPong() {
        EmbeddedChannel subscriber = connect("eve");
        IntStream.range(0, 100).forEach(sid -> write(subscriber, "SUB slow.* " + sid + "\r\n"));
        write(connect("eve"), publish("slow.a", 10_000));
        EventLoopContext loopContext = gateway.loopContextOf(loop.eventLoop());
        assertThat(loopContext.queuedDeliveries()).isGreaterThan(90);

        write(subscriber, "PING\r\n");
        iterate(2);
        assertThat(read(subscriber).split("MSG slow.a", -1))
                .hasSize(101)
                .satisfies(parts -> assertThat(parts[100]).endsWith("PONG\r\n"));
        assertThat(loopContext.queuedDeliveries()).isZero();
    }

    @Test
    void shouldWriteABacklogInTurnsIfEncodingIsSlow() {
        EmbeddedChannel subscriber = connect("eve");
        IntStream.range(0, 100).forEach(sid -> write(subscriber, "SUB slow.* " + sid + "\r\n"));
        subscriber.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext context) {
                nanos += TimeSliceScheduler.TURN_NANOS;
                published.add("batch");
                context.flush();
            }
        });

        write(subscriber, publish("slow.eve", MESSAGE_BYTES) + "PING\r\n");
        write(connect("ann"), publish("slow.ann", 0).repeat(4));
        iterate(20);

        assertThat(published.lastIndexOf("slow.ann")).isLessThan(published.lastIndexOf("batch"));
        assertThat(read(subscriber).split("MSG slow.eve", -1).length).isEqualTo(101);
    }

    @Test
    void shouldRemoveTheSubscriptionsOfAClosedConnectionInTurns() {
        Router router = accounts.named("eve").router();
        EmbeddedChannel eve = connect("eve");
        IntStream.range(0, 10).forEach(sid -> write(eve, "SUB many group " + sid + "\r\n"));
        List<Boolean> seenByOtherTasks = new ArrayList<>();
        var unused = router.listen((pattern, group, login, origin, count) -> {
            nanos += TimeSliceScheduler.TURN_NANOS;
            if (count == 9) {
                loop.eventLoop().execute(() -> seenByOtherTasks.add(router.hasInterest(pattern)));
            }
        });

        eve.pipeline().fireChannelInactive();
        iterate(10);
        assertThat(seenByOtherTasks).containsExactly(true);
        assertThat(router.hasInterest(Subject.of("many"))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PING", "SUB a 1", "PUB far.a 0\r\n"})
    void shouldCountAClientWithoutConnectAgainstItsAccount(String operation) {
        accounts.change(
                "eve",
                new AccountLimitsAndImports(
                        new AccountLimitsAndImports.Limits(1, Integer.MAX_VALUE, Integer.MAX_VALUE), List.of()));
        EmbeddedChannel first = open();
        write(first, "PING\r\n");
        EmbeddedChannel second = open();
        write(second, operation + "\r\n");

        assertThat(read(second)).endsWith("-ERR 'maximum account active connections exceeded'\r\n");
        assertThat(published).isEmpty();
        assertThat(read(connect("ann"))).doesNotContain("-ERR");
        write(first, "CONNECT {}\r\n");
        assertThat(read(first)).doesNotContain("-ERR");
        first.pipeline().fireChannelInactive();
        assertThat(accounts.named("eve").clients()).isZero();
    }
}
