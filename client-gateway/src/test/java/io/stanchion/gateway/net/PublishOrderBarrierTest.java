package io.stanchion.gateway.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.gateway.connection.ReconnectCoordinator;
import io.stanchion.gateway.core.PublishOrderBarrier;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.Accounts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Both ends of a publisher's move from a stopping node to another one. */
@ExtendWith(LeakDetectorExtension.class)
class PublishOrderBarrierTest implements ReconnectCoordinator {
    private final CompletableFuture<Void> othersDrained = new CompletableFuture<>();
    private final AtomicLong clock = new AtomicLong();

    /** What the service has read, and what it has passed to the log. */
    private final List<PublishOrderBarrier> read = new CopyOnWriteArrayList<>();

    private final List<String> submitted = new CopyOnWriteArrayList<>();
    private NatsServer server;

    @BeforeEach
    void start() throws IOException {
        Accounts accounts = new Accounts();
        accounts.global().router().subscribe(Subject.of("_STAN.>"), null, SubscriptionScope.SERVICE, message -> {
            String text = message.content().toString(StandardCharsets.US_ASCII);
            PublishOrderBarrier order = message.sender().publishOrder();
            order.submit(() -> submitted.add(text));
            return read.add(order);
        });
        server = NatsServer.start(
                GatewayConfig.builder().address("127.0.0.1", -1).build(), accounts, () -> false, () -> true);
        server.orderBy(this);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Override
    public long nowNanos() {
        return clock.incrementAndGet();
    }

    @Override
    public CompletableFuture<Void> othersDrained() {
        return othersDrained;
    }

    @Test
    void shouldHoldThePublishesOfANewConnectionUntilTheStoppingNodesAreDrained() throws Exception {
        try (RawClient client = RawClient.connected(server.port())) {
            client.say(publish("a") + publish("b") + publish("c"));
            await().until(() -> !read.isEmpty());
            assertThat(submitted).isEmpty();
        }

        othersDrained.complete(null);

        await().untilAsserted(() -> assertThat(submitted).containsExactly("a", "b", "c"));
    }

    @Test
    void shouldNameAConnectionByTheTimeWhenItWasAccepted() throws Exception {
        othersDrained.complete(null);
        try (RawClient old = RawClient.connected(server.port());
                RawClient young = RawClient.connected(server.port())) {
            publishAndAwait(young, "b");
            publishAndAwait(old, "a");
        }

        assertThat(read).extracting(PublishOrderBarrier::connectedNanos).containsExactly(2L, 1L);
    }

    @Test
    void shouldBeDrainedWhenThePublishersThatWereSentAwayHaveClosedAndAreAnswered() throws Exception {
        othersDrained.complete(null);
        try (RawClient silent = RawClient.connected(server.port());
                RawClient client = RawClient.connected(server.port())) {
            publishAndAwait(client, "a");
            read.get(0).onAnswered();
            assertThat(server.drainingPublishers().drained())
                    .as("nobody has left")
                    .isDone();

            server.drainClients(left -> {});
            assertThat(client.readLine()).isNull();
            assertThat(silent.readLine()).isNull();
            CompletableFuture<Void> drained = server.drainingPublishers().drained();
            client.say(publish("b"));
            client.close();
            await().until(() -> read.size() == 2 && server.metrics().connections() <= 1);
            assertThat(drained).isNotDone();

            read.get(1).onAnswered();
            await().until(drained::isDone);
        }
    }

    @Test
    void shouldNotBeDrainedWhileAPublisherThatHasLeftByItselfIsNotAnswered() throws Exception {
        othersDrained.complete(null);
        try (RawClient client = RawClient.connected(server.port())) {
            publishAndAwait(client, "a");
            server.becomeLameDuck();
        }
        await().until(() -> server.metrics().connections() == 0);
        CompletableFuture<Void> drained = server.drainingPublishers().drained();
        assertThat(drained).isNotDone();

        read.get(0).onAnswered();

        assertThat(drained).isDone();
    }

    @Test
    void shouldEndAConnectionThatWasOvertaken() throws Exception {
        othersDrained.complete(null);
        try (RawClient client = RawClient.connected(server.port())) {
            publishAndAwait(client, "a");

            read.get(0).onOvertaken();

            assertThat(client.readLine()).isNull();
        }
    }

    private static void publishAndAwait(RawClient client, String text) throws IOException {
        client.say(publish(text) + "PING\r\n");
        assertThat(client.readLine()).isEqualTo("PONG");
    }

    private static String publish(String text) {
        return "PUB _STAN.pub " + text.length() + "\r\n" + text + "\r\n";
    }
}
