package io.stanchion.gateway.net;

import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.connection.ConnectionLimits;
import io.stanchion.gateway.connection.TestLimits;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.testkit.SeededTest;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(LeakDetectorExtension.class)
class NatsServerTest {
    private final Accounts accounts = new Accounts();
    private final Router router = accounts.global().router();
    private final AtomicBoolean saturated = new AtomicBoolean();
    private final List<AutoCloseable> opened = new ArrayList<>();

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable closeable : opened) {
            closeable.close();
        }
    }

    @Test
    void shouldTellItsIdAndItsPort() throws Exception {
        NatsServer server = start(config().toBuilder().names("", "orders").build());
        RawClient client = open(new RawClient(server.port()));

        assertThat(client.info())
                .startsWith("INFO {\"server_id\":\"N")
                .contains("\"port\":" + server.port())
                .contains("\"client_ip\":\"127.0.0.1\"")
                .contains("\"cluster\":\"orders\"")
                .doesNotContain("connect_urls");
        assertThat(server.serverId()).matches("N[A-Z2-7]{55}");
    }

    @Test
    void shouldRefuseClientsAtOnceUntilItsPortOpens() throws Exception {
        NatsServer server = open(NatsServer.prepare(config(), accounts, saturated::get, () -> true));

        assertThat(server.port()).isPositive();
        assertThat(server.addresses().nats()).containsExactly("127.0.0.1:" + server.port());
        assertThatThrownBy(() -> new RawClient(server.port())).isInstanceOf(ConnectException.class);

        server.open();

        assertThat(open(new RawClient(server.port())).info()).contains("\"port\":" + server.port());
    }

    @Test
    void shouldNotOpenItsPortAfterAStop() throws Exception {
        NatsServer server = open(NatsServer.prepare(config(), accounts, saturated::get, () -> true));
        server.becomeLameDuck();

        server.open();

        assertThatThrownBy(() -> new RawClient(server.port())).isInstanceOf(ConnectException.class);
    }

    @Test
    void shouldSayWhichAddressIsTaken() throws Exception {
        NatsServer server = start(config());

        assertThatThrownBy(() -> start(
                        config().toBuilder().address("127.0.0.1", server.port()).build()))
                .isInstanceOf(BindFailedException.class)
                .hasMessage("cannot listen for clients on 127.0.0.1:" + server.port()
                        + ": the port is taken; stop what listens there, or choose another with port");
    }

    @Test
    void shouldSayWhichAddressIsNotOurs() {
        assertThatThrownBy(() ->
                        start(config().toBuilder().address("192.0.2.1", 4222).build()))
                .hasMessage("cannot listen for clients on 192.0.2.1:4222: "
                        + "this is not an address of this machine; correct host");
        assertThatThrownBy(() ->
                        start(config().toBuilder().address("2001:db8::1", 4222).build()))
                .hasMessageStartingWith("cannot listen for clients on [2001:db8::1]:4222: ")
                .hasMessageEndingWith("; correct host");
        assertThatThrownBy(() -> start(
                        config().toBuilder().address("nobody.invalid", 4222).build()))
                .hasMessage("cannot listen for clients on nobody.invalid:4222: unknown host; correct host");
    }

    @Test
    void shouldAdvertiseTheOthersToThoseWhoListen() throws Exception {
        NatsServer server = start(config());
        RawClient early = open(RawClient.connected(server.port()));

        server.advertise(new ClientAddresses(List.of("10.0.0.2:4222", "10.0.0.3:4222"), List.of()));

        String urls = "\"connect_urls\":[\"127.0.0.1:" + server.port() + "\",\"10.0.0.2:4222\",\"10.0.0.3:4222\"]";
        assertThat(early.readLine()).startsWith("INFO {").contains(urls);
        assertThat(open(new RawClient(server.port())).info()).contains(urls);

        server.advertise(new ClientAddresses(List.of(), List.of()));
        assertThat(early.readLine()).startsWith("INFO {").doesNotContain("connect_urls");
    }

    @Test
    void shouldChangeLimitsAndAddressWhileClientsAreHere() throws Exception {
        NatsServer server = start(config());
        RawClient client = open(RawClient.connected(server.port()));
        server.advertise(new ClientAddresses(List.of("10.0.0.2:4222"), List.of()));
        client.readLine();

        server.reconfigure(config().toBuilder()
                .clientAdvertise("nats.example:14222")
                .limits(ConnectionLimits.defaults().withPayloadMaxBytes(4))
                .build());

        assertThat(client.readLine())
                .startsWith("INFO {")
                .contains("\"host\":\"nats.example\",\"port\":14222", "\"max_payload\":4,")
                .contains("\"connect_urls\":[\"nats.example:14222\",\"10.0.0.2:4222\"]");
        assertThat(server.limits().payloadMaxBytes()).isEqualTo(4);
        client.say("PUB a 4\r\nfour\r\nPING\r\n");
        assertThat(client.readLine()).isEqualTo("PONG");
        client.say("PUB a 5\r\nfives\r\n");
        assertThat(client.readLine()).isEqualTo("-ERR 'Maximum Payload Violation'");
    }

    @Test
    void shouldDisconnectAClientThatHoldsMemoryForALargeMessageAndDoesNotSendIt() throws Exception {
        ConnectionLimits limits = ConnectionLimits.defaults().withPayloadMaxBytes(2 << 20);
        NatsServer server = start(
                config().toBuilder().limits(limits.withWriteDeadlineMillis(50)).build());
        RawClient client = open(RawClient.connected(server.port()));

        client.say("PUB a 2000000\r\nthe beginning");

        assertThat(client.readLine()).isEqualTo("-ERR 'Stale Connection'");
    }

    @Test
    void shouldLetTheLastClientsGoWhenThereAreTooMany() throws Exception {
        NatsServer server = start(config());
        RawClient first = open(RawClient.connected(server.port()));
        RawClient second = open(RawClient.connected(server.port()));

        server.reconfigure(config().toBuilder().connectionsMax(1).build());

        assertThat(second.readLine()).isEqualTo("-ERR 'maximum connections exceeded'");
        first.say("PING\r\n");
        assertThat(first.readLine()).isEqualTo("PONG");
        assertThat(server.connectionsMax()).isEqualTo(1);
    }

    @Test
    void shouldEstimateTheRoundTripBeforeTheFirstPong() throws Exception {
        NatsServer server = start(config());
        open(RawClient.connected(server.port()));

        assertThat(server.connections().open())
                .allSatisfy(
                        connection -> assertThat(connection.roundTripNanos()).isPositive());
    }

    @Test
    void shouldReadNobodyWhoFloodsASaturatedService() throws Exception {
        AtomicInteger served = new AtomicInteger();
        router.subscribe(
                Subject.of("_STAN.>"), null, SubscriptionScope.SERVICE, message -> served.incrementAndGet() > 0);
        NatsServer server = start(config());
        RawClient client = open(RawClient.connected(server.port()));

        saturated.set(true);
        client.say("PUB _STAN.pub 1\r\nx\r\nPING\r\n");
        assertThat(client.readLine()).isEqualTo("PONG"); // a light publisher need not wait
        client.say("PUB _STAN.pub 140000\r\n" + "x".repeat(140_000) + "\r\nPING\r\n");
        client.socket().setSoTimeout(200);
        assertThatThrownBy(client::readLine).isInstanceOf(IOException.class);

        assertThat(served).hasValue(1);

        saturated.set(false);
        server.resumePublishers();
        client.socket().setSoTimeout(TIMEOUT_MILLIS);
        assertThat(client.readLine()).isEqualTo("PONG");
        assertThat(served).hasValue(2);
    }

    @Test
    void shouldDropAConsumerThatDoesNotRead() throws Exception {
        NatsServer server = start(config().toBuilder()
                .limits(TestLimits.withPendingMaxBytes(
                        ConnectionLimits.defaults().withPayloadMaxBytes(1 << 20), 4 << 20))
                .build());
        RawClient slow = open(RawClient.connected(server.port()));
        slow.say("SUB flood 1\r\nPING\r\n");
        slow.readLine();
        RawClient fast = open(RawClient.connected(server.port()));
        fast.say("SUB flood 1\r\nPING\r\n");
        fast.readLine();

        Subject flood = Subject.of("flood");
        byte[] payload = new byte[32 << 10];
        await().pollInterval(Duration.ofMillis(1)).until(() -> {
            router.publish(new Message(flood, null, 0, Unpooled.wrappedBuffer(payload)));
            assertThat(fast.readLine()).startsWith("MSG flood");
            fast.readLine(); // the payload has no end of line
            return server.metrics().slowConsumers() == 1;
        });
        assertThat(server.metrics().connections()).isEqualTo(1);
        fast.say("PING\r\n");
        assertThat(fast.readUntil("PONG")).isTrue();
    }

    @Test
    void shouldDropAConsumerThatTakesNothingWithinTheDeadline() throws Exception {
        NatsServer server = start(config().toBuilder()
                .limits(ConnectionLimits.defaults().withWriteDeadlineMillis(200))
                .build());
        RawClient slow = open(RawClient.connected(server.port()));
        slow.say("SUB flood 1\r\nPING\r\n");
        slow.readLine();
        byte[] payload = new byte[16 << 20];
        router.publish(new Message(Subject.of("flood"), null, 0, Unpooled.wrappedBuffer(payload)));

        await().until(() -> server.metrics().slowConsumers() == 1);
        assertThat(server.metrics().connections()).isZero();
    }

    @SeededTest
    void shouldReturnToWhereItWasAfterAStormOfBadClients(long seed) throws Exception {
        NatsServer server = start(config());
        RawClient witness = open(RawClient.connected(server.port()));
        Random random = new Random(seed);
        storm(server, random, 300);
        await().until(() -> server.metrics().connections() == 1);
        long before = directBytes();
        for (int i = 0; i < 4; i++) {
            storm(server, random, 500);
        }
        await().until(() -> server.metrics().connections() == 1);
        await().untilAsserted(() -> assertThat(server.metrics().subscriptions()).isZero());
        assertThat(directBytes() - before).isLessThanOrEqualTo(16 << 20);
        witness.say("PING\r\n");
        assertThat(witness.readUntil("PONG")).isTrue();
    }

    @Test
    void shouldWriteWhatWaitsBeforeItStops() throws Exception {
        NatsServer server = start(config());
        RawClient client = open(RawClient.connected(server.port()));
        client.say("SUB a 1\r\nPING\r\n");
        client.readLine();
        for (int i = 0; i < 1000; i++) {
            router.publish(
                    new Message(Subject.of("a"), null, 0, Unpooled.copiedBuffer("x", StandardCharsets.US_ASCII)));
        }
        server.close();

        for (int i = 0; i < 1000; i++) {
            assertThat(client.readLine()).isEqualTo("MSG a 1 1");
            assertThat(client.readLine()).isEqualTo("x");
        }
        assertThat(client.readLine()).isNull();
        assertThat(server.metrics().connections()).isZero();
        assertThatThrownBy(() -> new RawClient(server.port())).isInstanceOf(IOException.class);
    }

    /** The event loop writes only some thousand queued messages in one task, so the close overtakes the rest. */
    @Test
    void shouldWriteALongBacklogBeforeItDisconnectsAClient() throws Exception {
        NatsServer server = start(config());
        RawClient client = open(RawClient.connected(server.port()));
        Semaphore blocker = new Semaphore(0);
        router.subscribe(Subject.of("block"), null, SubscriptionScope.CLUSTER, message -> {
            blocker.acquireUninterruptibly();
            return true;
        });
        client.say("SUB a 1\r\nPUB block 0\r\n\r\n");
        await().until(blocker::hasQueuedThreads);

        int backlog = 10_000;
        for (int i = 0; i < backlog; i++) {
            router.publish(new Message(Subject.of("a"), null, 0, Unpooled.EMPTY_BUFFER));
        }
        server.connections().disconnect(server.connections().open().get(0).id());
        blocker.release();

        for (int i = 0; i < backlog; i++) {
            assertThat(client.readLine()).isEqualTo("MSG a 1 0");
            assertThat(client.readLine()).isEmpty();
        }
        assertThat(client.readLine()).isNull();
    }

    @Test
    void shouldSendNothingAfterThePongThatFollowsAnUnsub() throws Exception {
        NatsServer server = start(config());
        Semaphore bursts =
                new Semaphore(0); // an endless flood would turn a client that gets no CPU time into a slow consumer
        Thread flood = new Thread(() -> {
            for (int sid = 1; sid <= 300; sid++) {
                bursts.acquireUninterruptibly();
                for (int i = 0; i < 3000; i++) {
                    router.publish(new Message(Subject.of("a"), null, 0, Unpooled.EMPTY_BUFFER));
                }
            }
        });
        flood.start();
        RawClient client = open(RawClient.connected(server.port()));
        for (int sid = 1; sid <= 300; sid++) {
            bursts.release();
            client.say("SUB a " + sid + "\r\nPING\r\nUNSUB " + sid + "\r\nPING\r\n");
            assertThat(client.readUntil("PONG")).isTrue();
            assertThat(client.readUntil("PONG")).isTrue();
            client.say("PING\r\n");
            assertThat(client.readLine()).as("after UNSUB " + sid).isEqualTo("PONG");
        }
        flood.join();
    }

    @Test
    void shouldDeliverExactlyTheMaximumOfASubscriptionWithSeveralPublishers() throws Exception {
        NatsServer server = start(config());
        RawClient client = open(RawClient.connected(server.port()));
        for (int sid = 1; sid <= 50; sid++) {
            client.say("SUB a q " + sid + "\r\nUNSUB " + sid + " 10\r\n");
        }
        client.say("PING\r\n");
        client.readLine();
        List<Thread> publishers = new ArrayList<>();
        AtomicInteger taken = new AtomicInteger();
        for (int i = 0; i < 3; i++) {
            publishers.add(new Thread(() -> {
                for (int n = 0; n < 500; n++) {
                    boolean given = router.publish(new Message(Subject.of("a"), null, 0, Unpooled.EMPTY_BUFFER));
                    taken.addAndGet(given ? 1 : 0);
                }
            }));
        }
        publishers.forEach(Thread::start);
        for (Thread publisher : publishers) {
            publisher.join();
        }
        assertThat(taken).hasValue(500);
        for (int i = 0; i < 500; i++) {
            assertThat(client.readLine()).startsWith("MSG a ");
            assertThat(client.readLine()).isEmpty();
        }
        client.say("PING\r\n");
        assertThat(client.readLine()).isEqualTo("PONG");
        assertThat(server.metrics().subscriptions()).isZero();
    }

    @Test
    void shouldLetTheClientReadTheErrorAlthoughMoreWasOnItsWay() throws Exception {
        NatsServer server = start(config());
        RawClient client = open(RawClient.connected(server.port()));
        client.say("PUB a 9999999\r\n" + "x".repeat(1 << 20));

        assertThat(client.readLine()).isEqualTo("-ERR 'Maximum Payload Violation'");
        assertThat(client.readLine()).isNull();
    }

    @Test
    void shouldAnswerEverythingThatAClientSentBeforeItEndedItsOutput() throws Exception {
        NatsServer server = start(config());
        for (int i = 0; i < 20; i++) {
            RawClient client = open(new RawClient(server.port()));
            client.say("CONNECT {\"headers\":true,\"no_responders\":true,\"pedantic\":false}\r\n");
            client.say("SUB a 1\r\nPUB a 2\r\nhi\r\nPUB nobody a 0\r\n\r\nPING\r\n");
            client.socket().shutdownOutput();

            assertThat(client.readLine()).isEqualTo("+OK");
            assertThat(client.readLine()).isEqualTo("+OK");
            assertThat(client.readLine()).isEqualTo("+OK");
            assertThat(client.readLine()).isEqualTo("MSG a 1 2");
            assertThat(client.readLine()).isEqualTo("hi");
            assertThat(client.readLine()).isEqualTo("+OK");
            assertThat(client.readLine()).startsWith("HMSG a 1 ");
            assertThat(client.readLine()).isEqualTo("NATS/1.0 503");
            assertThat(client.readUntil("PONG")).isTrue();
            assertThat(client.readUntil("never")).as("something follows").isFalse();
        }
        await().until(() -> server.metrics().connections() == 0);
        assertThat(server.metrics().subscriptions()).isZero();
    }

    @Test
    void shouldExplainAnErrorToAClientThatHasEndedItsOutput() throws Exception {
        NatsServer server = start(config());
        for (int i = 0; i < 20; i++) {
            RawClient client = open(new RawClient(server.port()));
            client.say("GET / HTTP/1.1\r\n\r\n");
            client.socket().shutdownOutput();

            assertThat(client.readLine()).isEqualTo("-ERR 'Unknown Protocol Operation'");
            assertThat(client.readLine()).isNull();
        }
    }

    private void storm(NatsServer server, Random random, int clients) throws IOException {
        for (int i = 0; i < clients; i++) {
            RawClient client = new RawClient(server.port());
            byte[] noise = new byte[random.nextInt(3000)];
            random.nextBytes(noise);
            switch (i % 5) {
                case 0 -> client.say("SUB a." + i + " 1\r\nSUB b.> q 2\r\nPUB a." + i + " 2\r\nh");
                case 1 -> client.say("PUB a 1048576\r\n" + "y".repeat(random.nextInt(200_000)));
                case 2 -> client.say("SUB " + "z".repeat(4000));
                case 3 -> client.say(new String(noise, StandardCharsets.ISO_8859_1));
                default -> {} // comes and goes
            }
            client.close();
        }
    }

    private static long directBytes() {
        return PooledByteBufAllocator.DEFAULT.metric().usedDirectMemory();
    }

    private NatsServer start(GatewayConfig config) throws IOException {
        return open(NatsServer.start(config, accounts, saturated::get, () -> true));
    }

    private <T extends AutoCloseable> T open(T closeable) {
        opened.add(closeable);
        return closeable;
    }

    private static GatewayConfig config() {
        return GatewayConfig.builder().address("127.0.0.1", 0).threads(2).build();
    }
}
