package io.stanchion.gateway.link;

import static io.stanchion.gateway.link.LinkFixture.NO_TIMEOUTS;
import static io.stanchion.gateway.link.LinkFixture.result;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.connection.ConnectionLimits;
import io.stanchion.gateway.connection.TestLimits;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.flow.TimeSliceScheduler;
import io.stanchion.gateway.core.router.SendWindows;
import io.stanchion.gateway.link.wire.InterestLine;
import io.stanchion.gateway.net.LeakDetectorExtension;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What all links have in common, over real sockets. */
@ExtendWith(LeakDetectorExtension.class)
class LinkTest {
    private static final ConnectionLimits LIMITS = ConnectionLimits.defaults();
    private static final String WITH_HEADERS = "{\"headers\":true}";

    private LinkFixture node;
    private LinkAcceptor listener;

    private void start(ConnectionLimits limits, LinkTimeouts timeouts) throws IOException {
        node = new LinkFixture(limits);
        listener = node.listen(timeouts, null);
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
    }

    private RawPeer subscriber(String connect, String pattern) throws IOException {
        RawPeer peer = node.logIn(listener, connect);
        peer.say("LS+ " + pattern);
        peer.roundTrip();
        return peer;
    }

    private static Message message(String subject, String payload) {
        return new Message(Subject.of(subject), null, 0, Unpooled.wrappedBuffer(payload.getBytes(ISO_8859_1)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            LS+ a;                      Authorization Violation;               AUTHENTICATION_FAILURE
            LMSG a 1000000;             Authorization Violation;               AUTHENTICATION_FAILURE
            INFO {};                    Authorization Violation;               AUTHENTICATION_FAILURE
            GET / HTTP/1.1;             Unknown Protocol Operation;            PROTOCOL_VIOLATION
            CONNECT {"lang":"go"};      attempted to connect to leaf node port; WRONG_PORT
            CONNECT {"cluster":"a\\nb"}; cluster name cannot contain spaces;    PROTOCOL_VIOLATION
            CONNECT {}~CONNECT {};      Protocol Violation;                    PROTOCOL_VIOLATION
            CONNECT {}~LMSG a x;        Protocol Violation;                    PROTOCOL_VIOLATION
            """)
    void shouldEndOnlyTheLinkThatBreaksTheProtocol(String lines, String error, CloseReason reason) throws Exception {
        start(LIMITS, NO_TIMEOUTS);
        RawPeer bad = node.connect(listener);
        MinimalDialect dialect = node.nextAccepted();
        RawPeer good = node.logIn(listener, "{}");

        bad.say(lines.split("~", -1));

        assertThat(bad.readToEnd()).last().isEqualTo("-ERR '" + error + "'");
        assertThat(result(dialect.closed)).isEqualTo(reason);
        assertThat(good.roundTrip()).isEmpty();
    }

    @Test
    void shouldEndALinkWithAnEndlessLineOrEndlessPingsBeforeItsLogin() throws Exception {
        start(LIMITS.withControlLineMaxBytes(100), NO_TIMEOUTS);
        RawPeer longLine = node.connect(listener);
        longLine.write("CONNECT " + "x".repeat(1600));
        assertThat(longLine.readToEnd()).containsExactly("-ERR 'maximum control line exceeded'");

        RawPeer pings = node.connect(listener);
        pings.write("PING\r\n".repeat(100));
        assertThat(pings.readToEnd()).hasSize(65).last().isEqualTo("-ERR 'Authorization Violation'");
    }

    @Test
    void shouldEndALinkThatDoesNotLogIn() throws Exception {
        start(LIMITS, new LinkTimeouts(50, 0, 0, 0));
        assertThat(node.connect(listener).readToEnd()).containsExactly("-ERR 'Authentication Timeout'");
    }

    @Test
    void shouldPauseAFloodInsteadOfEndingTheLink() throws Exception {
        start(TestLimits.withPendingMaxBytes(LIMITS, 4 << 20), NO_TIMEOUTS);
        RawPeer slow = subscriber("{}", "a");
        Link link = node.nextAccepted().link;
        String payload = "x".repeat(100_000);
        int messages = 200;
        try (RawPeer client = RawPeer.connect(node.server.port())) {
            FutureTask<List<String>> flood = new FutureTask<>(() -> {
                client.write(("PUB a 100000\r\n" + payload + "\r\n").repeat(messages));
                return client.roundTrip();
            });
            new Thread(flood, "flood").start();
            await().until(() -> link.output().buffer().pendingBytes() > payload.length());

            for (int i = 0; i < messages; i++) {
                assertThat(link.output().buffer().pendingBytes()).isLessThan(1 << 20);
                assertThat(slow.readLine()).isEqualTo("LMSG a 100000");
                assertThat(slow.readLine()).isEqualTo(payload);
            }
            result(flood);
        }
    }

    @Test
    void shouldExecuteWhatWaitsForItsTurnWhenTheSocketFails() throws Exception {
        start(LIMITS, NO_TIMEOUTS);
        RawPeer peer = node.logIn(listener, "{}");
        MinimalDialect dialect = node.nextAccepted();
        SendWindows windows = new SendWindows(1 << 20, 1, () -> false);
        AtomicInteger received = new AtomicInteger();
        node.router.subscribe(Subject.of("a"), null, SubscriptionScope.CLUSTER, message -> {
            windows.of("").plain().add(100_000);
            if (received.incrementAndGet() == 1) {
                dialect.link.execute(() -> dialect.link.abort(CloseReason.WRITE_ERROR));
            }
            return true;
        });

        peer.write("LMSG a 1\r\nx\r\n".repeat(3));

        assertThat(result(dialect.closed)).isEqualTo(CloseReason.WRITE_ERROR);
        assertThat(received).hasValue(3);
    }

    @Test
    void shouldHoldInputBackWhileAHashedPasswordIsChecked() throws Exception {
        node = new LinkFixture(LIMITS);
        User user = User.withPassword("u", Password.of(Password.hash("right".toCharArray(), 4)));
        node.authenticator = new Authenticator(List.of(user), "", 0);
        listener = node.listen(NO_TIMEOUTS, null);

        RawPeer wrong = node.connect(listener);
        wrong.say("CONNECT {\"user\":\"u\",\"pass\":\"wrong\"}", "INFO {}", "LS+ a");
        assertThat(wrong.readToEnd()).containsExactly("-ERR 'Authorization Violation'");
        assertThat(node.router.hasInterest(Subject.of("a"))).isFalse();

        RawPeer right = node.connect(listener);
        right.say("CONNECT {\"user\":\"u\",\"pass\":\"right\"}", "LS+ a");
        right.roundTrip();
        assertThat(node.router.hasInterest(Subject.of("a"))).isTrue();
    }

    @Test
    void shouldCutOffHeadersForAServerThatDoesNotKnowThem() throws Exception {
        start(LIMITS, NO_TIMEOUTS);
        RawPeer modern = subscriber(WITH_HEADERS, "a");
        RawPeer old = subscriber("{}", "a");
        RawPeer publisher = node.logIn(listener, WITH_HEADERS);

        publisher.say("HMSG a r 12 14", "NATS/1.0", "", "hi");
        publisher.roundTrip();

        assertThat(modern.roundTrip()).endsWith("HMSG a r 12 14", "NATS/1.0", "", "hi");
        assertThat(old.roundTrip()).containsExactly("LMSG a r 2", "hi");
    }

    @Test
    void shouldSkipAndCountOversizedMessagesInBothDirections() throws Exception {
        start(LIMITS.withPayloadMaxBytes(4), NO_TIMEOUTS);
        RawPeer small = subscriber("{\"max_payload\":2}", "a");
        RawPeer publisher = node.logIn(listener, "{}");

        publisher.say("LMSG a 5", "12345", "LMSG a 3", "123", "LMSG a 2", "12");
        publisher.roundTrip();

        assertThat(small.roundTrip()).containsExactly("LMSG a 2", "12");
        assertThat(node.totals().traffic().inOversized()).isEqualTo(1);
        assertThat(node.totals().traffic().outOversized()).isEqualTo(1);
    }

    @Test
    void shouldCarryMessagesOfEverySizeInOrder() throws Exception {
        start(LIMITS.withPayloadMaxBytes(2 << 20), NO_TIMEOUTS);
        RawPeer receiver = subscriber("{}", "a");
        RawPeer publisher = node.logIn(listener, "{}");
        List<Integer> sizes = List.of(0, 2_030, 5_000, 70_000, (1 << 20) + 1, 1);

        for (int size : sizes) {
            publisher.say("LMSG a " + size, "x".repeat(size));
        }

        for (int size : sizes) {
            assertThat(receiver.readLine()).isEqualTo("LMSG a " + size);
            assertThat(receiver.readLine()).hasSize(size);
        }
        await().until(() -> node.server.metrics().largeMessages().bytes() == 0);
    }

    @Test
    void shouldKeepTheOrderOfSendsFromDifferentThreads() throws Exception {
        start(LIMITS, NO_TIMEOUTS);
        RawPeer peer = node.logIn(listener, "{}");
        Link link = node.nextAccepted().link;
        CompletableFuture<Void> hasSent = new CompletableFuture<>();
        link.execute(() -> {
            hasSent.join(); // the loop has not seen its queue yet
            link.sendMessage(null, null, message("request", "x"), List.of());
        });

        link.sendInterest(new InterestLine(null, null, Subject.of("inbox"), null, 1));
        hasSent.complete(null);

        assertThat(List.of(peer.readLine(), peer.readLine())).containsExactly("LS+ inbox", "LMSG request 1");
    }

    @Test
    void shouldCompleteRoundTripsInOrderAndFailThemAtTheEnd() throws Exception {
        start(LIMITS, NO_TIMEOUTS);
        RawPeer peer = node.logIn(listener, "{}");
        Link link = node.nextAccepted().link;
        CompletableFuture<Void> first = link.roundTrip();
        CompletableFuture<Void> second = link.roundTrip();
        assertThat(peer.readLineOrPing()).isEqualTo("PING");
        assertThat(first).isNotDone();

        while (!first.isDone()) { // the timer of the link may have sent a PING before
            peer.say("PONG");
            peer.roundTrip();
        }
        peer.close();

        assertThat(first).isCompleted();
        assertThatThrownBy(() -> result(second)).hasCauseInstanceOf(ClosedChannelException.class);
    }

    @Test
    void shouldDropAFrozenServerWithItsInterest() throws Exception {
        start(LIMITS, new LinkTimeouts(NO_TIMEOUTS.loginMillis(), 20, 2, 0));
        RawPeer peer = node.connect(listener);
        peer.say("CONNECT {}", "LS+ a");

        assertThat(peer.readToEnd()).last().isEqualTo("-ERR 'Stale Connection'");
        assertThat(result(node.nextAccepted().closed)).isEqualTo(CloseReason.STALE_CONNECTION);
        assertThat(node.router.hasInterest(Subject.of("a"))).isFalse();
        assertThat(node.totals().staleConnections()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"1048576, 0, SLOW_CONSUMER_PENDING_BYTES", "1073741824, 50, SLOW_CONSUMER_WRITE_DEADLINE"})
    void shouldDropAServerThatDoesNotRead(long pendingMaxBytes, long deadlineMillis, CloseReason reason)
            throws Exception {
        long deadline = deadlineMillis > 0 ? deadlineMillis : NO_TIMEOUTS.writeDeadlineMillis();
        start(
                TestLimits.withPendingMaxBytes(LIMITS, pendingMaxBytes),
                new LinkTimeouts(NO_TIMEOUTS.loginMillis(), 0, 0, deadline));
        subscriber("{}", "a");
        MinimalDialect dialect = node.nextAccepted();
        Message message = message("a", "x".repeat(100_000));

        while (dialect.link.isWritable() && !dialect.link.isClosed()) {
            node.router.publish(message);
        }
        IntStream.range(0, 300).forEach(i -> node.router.publish(message));

        assertThat(result(dialect.closed)).isEqualTo(reason);
        await().until(() -> message.content().refCnt() == 1);
    }

    @Test
    void shouldChargeInterestToTheMemoryOfClientsUntilTheLinkEnds() throws Exception {
        start(LIMITS, NO_TIMEOUTS);
        RawPeer peer = node.logIn(listener, "{}");
        long ofLink = takenBytes();

        peer.say("LS+ a.b", "LS+ a.b", "LS+ c q 1");
        peer.roundTrip();
        assertThat(takenBytes()).isGreaterThan(ofLink);
        peer.say("LS- a.b", "LS- c q", "LS- never");
        peer.roundTrip();
        assertThat(takenBytes()).isEqualTo(ofLink).isPositive();
        assertThat(node.server.accounts().peerInterestBytes()).isZero();

        peer.say("LS+ a.b");
        peer.close();
        await().until(() -> takenBytes() == 0);
    }

    @Test
    void shouldRemoveTheInterestOfAClosedLinkInTurnsAndChargeItUntilThen() throws Exception {
        start(LIMITS, NO_TIMEOUTS);
        RawPeer peer = subscriber("{}", "a.1");
        peer.say("LS+ a.2", "LS+ a.3");
        peer.roundTrip();
        Link link = node.nextAccepted().link;
        AtomicInteger removed = new AtomicInteger();
        CompletableFuture<Boolean> wasInterrupted = new CompletableFuture<>();
        var unused = node.router.listen((pattern, group, login, origin, count) -> {
            if (count == 0 && removed.incrementAndGet() == 1) {
                link.loopContext().tryExecute(() -> wasInterrupted.complete(removed.get() == 1 && takenBytes() > 0));
                useUpATurn();
            }
        });

        peer.close();

        assertThat(result(wasInterrupted)).isTrue();
        await().until(() -> removed.get() == 3 && takenBytes() == 0);
    }

    private static void useUpATurn() {
        long begin = System.nanoTime();
        while (System.nanoTime() - begin <= TimeSliceScheduler.TURN_NANOS) {
            Thread.onSpinWait();
        }
    }

    @Test
    void shouldEndOnlyTheLinkWhoseInterestExceedsItsShare() throws Exception {
        start(LIMITS, NO_TIMEOUTS);
        RawPeer greedy = node.logIn(listener, "{}");
        Link link = node.nextAccepted().link;
        RawPeer modest = subscriber("{}", "a");
        long halfOfBudget = MemoryPlan.ofWholeHeap().totalBytes() / 16;
        link.execute(() -> link.tryCharge(halfOfBudget - 200_000));
        assertThat(greedy.roundTrip()).containsExactly("LS+ a");

        greedy.say(IntStream.range(0, 20)
                .mapToObj(i -> "LS+ " + i + ".x".repeat(200))
                .toArray(String[]::new));

        assertThat(greedy.readToEnd()).containsExactly("-ERR 'Maximum Subscriptions Exceeded'");
        modest.say("LS+ b");
        modest.roundTrip();
        assertThat(node.router.hasInterest(Subject.of("b"))).isTrue();
    }

    @Test
    void shouldChargeTheQueueGroupsOfAMessageWhosePayloadNeverComes() throws Exception {
        start(LIMITS, NO_TIMEOUTS);
        RawPeer peer = node.logIn(listener, "{}");
        long ofLink = takenBytes();

        peer.say(IntStream.range(0, 10_000).mapToObj(Integer::toString).collect(joining(" ", "LMSG a | ", " 1")));
        await().until(() -> takenBytes() > ofLink + 500_000);

        peer.say("x", "LMSG a 1", "x");
        await().until(() -> takenBytes() == ofLink);
    }

    @Test
    void shouldChargeALargeConnectBeforeAndAfterTheLogin() throws Exception {
        start(LIMITS, NO_TIMEOUTS);
        String objects = "[" + "{},".repeat(20_000) + "{}]"; // more than 1.6 MB of heap
        long fitting = MemoryPlan.ofWholeHeap().bytes(MemoryPool.LINK_LOGINS) / 1_600_000;
        node.logIn(listener, "{\"objects\":" + objects + "}");
        assertThat(takenBytes()).isGreaterThan(1_600_000);

        for (int i = 0; i <= fitting; i++) {
            node.connect(listener).say("CONNECT {\"stall\":true,\"objects\":" + objects + "}");
        }

        await().until(() -> node.totals().failedHandshakes() > 0);
    }

    @Test
    void shouldSkipALineAtWhichTheOtherServerWouldEndTheLink() throws Exception {
        start(LIMITS.withControlLineMaxBytes(100), NO_TIMEOUTS);
        RawPeer peer = subscriber("{}", ">");
        String tooLong = "x".repeat(1600);

        var unused = node.router.subscribe(Subject.of(tooLong), null, SubscriptionScope.CLUSTER, message -> true);
        node.router.publish(message(tooLong, "first"));
        node.router.publish(message("a", "second"));

        assertThat(peer.roundTrip()).containsExactly("LMSG a 6", "second");
        assertThat(node.totals().traffic().outOversized()).isOne();
    }

    private long takenBytes() {
        return node.context.gateway().clientMemory().takenBytes();
    }
}
