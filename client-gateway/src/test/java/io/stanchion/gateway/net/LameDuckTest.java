package io.stanchion.gateway.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.router.Router;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(LeakDetectorExtension.class)
class LameDuckTest {
    private static final String OTHER = "10.0.0.2:4222";

    private final Accounts accounts = new Accounts();
    private final Router router = accounts.global().router();
    private final List<AutoCloseable> opened = new ArrayList<>();

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable closeable : opened) {
            closeable.close();
        }
    }

    @Test
    void shouldKnowThatClientsCanMoveToANodeThatIsNotAdvertised() throws Exception {
        NatsServer server = start();
        server.hidePeers();
        server.advertise(new ClientAddresses(List.of(OTHER), List.of()));

        server.becomeLameDuck();

        assertThat(server.peerAddresses().nats()).containsExactly(OTHER);
    }

    @Test
    void shouldRefuseNewClientsAndAdvertiseOtherNodesToConnectedOnes() throws Exception {
        NatsServer server = start();
        server.advertise(new ClientAddresses(List.of(OTHER), List.of()));
        RawClient client = open(RawClient.connected(server.port()));
        int port = server.port();

        server.becomeLameDuck();

        assertThat(client.readLine())
                .startsWith("INFO {")
                .contains("\"ldm\":true")
                .contains("\"connect_urls\":[\"" + OTHER + "\"]");
        assertThatThrownBy(() -> new RawClient(port)).isInstanceOf(IOException.class);
        client.say("SUB a 1\r\nPUB a 1\r\nx\r\n");
        assertThat(client.readLine()).isEqualTo("MSG a 1 1");
    }

    @Test
    void shouldNotNameItselfWhenAnotherNodeComesMeanwhile() throws Exception {
        NatsServer server = start();
        RawClient client = open(RawClient.connected(server.port()));
        server.becomeLameDuck();
        assertThat(client.readLine()).contains("\"ldm\":true").doesNotContain("connect_urls");

        server.advertise(new ClientAddresses(List.of(OTHER), List.of()));

        assertThat(client.readLine()).contains("\"ldm\":true").contains("\"connect_urls\":[\"" + OTHER + "\"]");
    }

    @Test
    void shouldWriteWhatWaitsAndThenEndTheStream() throws Exception {
        NatsServer server = start();
        RawClient client = open(RawClient.connected(server.port()));
        client.say("SUB a 1\r\nPING\r\n");
        client.readLine();
        for (int i = 0; i < 1000; i++) {
            router.publish(
                    new Message(Subject.of("a"), null, 0, Unpooled.copiedBuffer("x", StandardCharsets.US_ASCII)));
        }

        server.drainClients(left -> {});

        for (int i = 0; i < 1000; i++) {
            assertThat(client.readLine()).isEqualTo("MSG a 1 1");
            assertThat(client.readLine()).isEqualTo("x");
        }
        assertThat(client.readLine()).isNull();
    }

    @Test
    void shouldTakeWhatAClientPublishesUntilItHasSeenTheEnd() throws Exception {
        AtomicInteger published = new AtomicInteger();
        router.subscribe(
                Subject.of("_STAN.>"), null, SubscriptionScope.SERVICE, message -> published.incrementAndGet() > 0);
        NatsServer server = start();
        RawClient client = open(RawClient.connected(server.port()));

        server.drainClients(left -> {});
        assertThat(client.readLine()).isNull();
        for (int i = 0; i < 100; i++) {
            client.say("PUB _STAN.pub 1\r\nx\r\nPING\r\nSUB b " + i + "\r\n");
        }
        client.close();

        await().untilAsserted(() -> assertThat(published).hasValue(100));
        await().until(() -> server.metrics().connections() == 0);
        assertThat(router.hasInterest(Subject.of("b"))).isFalse();
    }

    @Test
    void shouldHaveNoListenerForAClientThatHasToGo() throws Exception {
        NatsServer server = start();
        RawClient client = open(RawClient.connected(server.port()));
        client.say("SUB inbox 1\r\nPING\r\n");
        client.readLine();

        server.drainClients(left -> {});

        await().until(() -> !router.hasInterest(Subject.of("inbox")));
        assertThat(client.readLine()).isNull();
    }

    @Test
    void shouldPartWithOneAfterTheOther() throws Exception {
        NatsServer server = start();
        List<RawClient> clients = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            clients.add(open(RawClient.connected(server.port())));
        }
        List<Integer> left = new ArrayList<>();

        server.drainClients(left::add);

        assertThat(left).containsExactly(2, 1);
        for (RawClient client : clients) {
            assertThat(client.readLine()).isNull();
        }
    }

    @Test
    void shouldCutAClientThatGoesOnAfterTheEnd() throws Exception {
        NatsServer server = start();
        RawClient client = open(RawClient.connected(server.port()));

        server.drainClients(left -> {});
        assertThat(client.readLine()).isNull();
        AtomicBoolean cut = new AtomicBoolean();
        await().until(() -> {
            try {
                client.say("PUB a 1\r\nx\r\n");
            } catch (IOException e) {
                cut.set(true);
            }
            return cut.get();
        });
        await().untilAsserted(() -> assertThat(server.metrics().connections()).isZero());
    }

    private NatsServer start() throws IOException {
        return open(NatsServer.start(
                GatewayConfig.builder().address("127.0.0.1", -1).build(), accounts, () -> false, () -> true));
    }

    private <T extends AutoCloseable> T open(T closeable) {
        opened.add(closeable);
        return closeable;
    }
}
