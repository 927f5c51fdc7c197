package io.stanchion.systemtests.links;

import static io.stanchion.testkit.LinkKind.listen;
import static io.stanchion.testkit.LinkKind.urls;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.JetStreamStatusException;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.impl.Headers;
import io.stanchion.systemtests.fixture.LinkedCluster;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plain NATS between three nodes and a real server, with a client at each of the four, for each kind of link. */
@InSuite(Suite.LINKS)
@Execution(CONCURRENT)
class RoutingOverLinksIT {
    private static final String EACH_LINK = "io.stanchion.systemtests.fixture.LinkedCluster#all";
    private static final int MESSAGES = 25;

    private static final String ACCOUNTS = """
            no_auth_user: shop
            accounts {
              NEWS { users: [{ user: news, password: secret }], exports: [{ stream: "news.>" }, { service: archive }] }
              SHOP {
                users: [{ user: shop, password: secret }]
                imports: [
                  { stream: { account: NEWS, subject: "news.>" }, prefix: from }
                  { service: { account: NEWS, subject: archive }, to: old }
                ]
              }
            }
            """;

    private final List<Client> clients = new ArrayList<>();
    private int markers;

    /** One dispatcher serves all its subscriptions, so a marker proves that all earlier messages of its publisher have arrived. */
    private static final class Client {
        private final Connection connection;
        private final Dispatcher dispatcher;
        private final Queue<String> received = new ConcurrentLinkedQueue<>();

        Client(int port, String login) throws IOException, InterruptedException {
            connection = Nats.connect(new Options.Builder()
                    .server("nats://" + login + "127.0.0.1:" + port)
                    .ignoreDiscoveredServers()
                    .connectionTimeout(TIMEOUT)
                    .reportNoResponders()
                    .build());
            dispatcher = connection.createDispatcher();
        }

        void subscribe(String pattern) {
            dispatcher.subscribe(pattern, message -> received.add(pattern + " " + text(message)));
        }

        void join(String pattern, String group) {
            dispatcher.subscribe(pattern, group, message -> received.add(group + " " + text(message)));
        }

        void serve(String subject) {
            dispatcher.subscribe(subject, request -> connection.publish(request.getReplyTo(), request.getData()));
        }

        void publish(String subject, String text) {
            connection.publish(subject, new Headers().add("Text", text), text.getBytes(UTF_8));
        }

        boolean isAnswered(String subject) throws InterruptedException {
            return connection.request(subject, new byte[0], Duration.ofMillis(500)) != null;
        }

        boolean hasNoResponders(String subject) throws InterruptedException {
            try {
                connection
                        .requestWithTimeout(subject, new byte[0], Duration.ofMillis(500))
                        .get();
                return false;
            } catch (CancellationException e) {
                return false; // a timeout: the request was forwarded before the unsubscribe arrived
            } catch (ExecutionException e) {
                return e.getCause() instanceof JetStreamStatusException status
                        && status.getStatus().isNoResponders();
            }
        }

        private static String text(Message message) {
            String text = new String(message.getData(), UTF_8);
            return message.hasHeaders() && text.equals(message.getHeaders().getFirst("Text")) ? text : "no header";
        }
    }

    @AfterEach
    void closeClients() throws InterruptedException {
        for (Client client : clients) {
            client.connection.close();
        }
    }

    @ParameterizedTest
    @MethodSource(EACH_LINK)
    void shouldServeEachSubscriptionAndEachQueueOnceUntilItsInterestEnds(LinkKind kind, Version version)
            throws Exception {
        try (LinkedCluster linked = LinkedCluster.start(kind, version, 3)) {
            List<Client> all = new ArrayList<>(connectToEach(linked.cluster(), ""));
            Client far = connect(linked.reference().port(), "");
            all.add(far);
            for (Client client : all) {
                client.subscribe("orders.*");
                client.subscribe("orders.>");
                client.join("orders.new", "everywhere");
            }
            far.join("*.new", "far");
            all.get(0).join("orders.*", "near");
            synchronize(all);

            List<String> texts = publishFromEach(all, "orders.new");
            synchronize(all);

            for (Client client : all) {
                assertThat(receivedBy(List.of(client), "orders.*")).containsExactlyInAnyOrderElementsOf(texts);
                assertThat(receivedBy(List.of(client), "orders.>")).containsExactlyInAnyOrderElementsOf(texts);
            }
            for (String group : List.of("everywhere", "far", "near")) {
                assertThat(receivedBy(all, group)).as(group).containsExactlyInAnyOrderElementsOf(texts);
            }
            assertInterestEnds(all);
        }
    }

    private void assertInterestEnds(List<Client> all) throws Exception {
        for (Client responder : all) {
            String subject = "service." + all.indexOf(responder);
            Dispatcher service = responder.connection.createDispatcher(
                    request -> responder.connection.publish(request.getReplyTo(), request.getData()));
            service.subscribe(subject);
            all.forEach(requester -> await().until(() -> requester.isAnswered(subject)));
            service.unsubscribe(subject);
            all.forEach(requester -> await().until(() -> requester.hasNoResponders(subject)));
        }
    }

    /** A leaf link joins only the importing account, and its other side has no imports. */
    @ParameterizedTest
    @MethodSource(EACH_LINK)
    void shouldKeepAccountsApartAndApplyEachImportOnce(LinkKind kind, Version version) throws Exception {
        int port = LoopbackPorts.free(1);
        List<Integer> ports = LinkedCluster.freePorts(3);
        boolean isLeaf = kind == LinkKind.HUB || kind == LinkKind.SPOKE;
        try (ReferenceServer server =
                        ReferenceServer.start(version, "far", (isLeaf ? "" : ACCOUNTS) + ofServer(kind, port, ports));
                TestCluster cluster = TestCluster.startWith(
                        index -> ACCOUNTS + ofNode(kind, ports.get(index), port), 3, List.of("account: SHOP"))) {
            List<Client> news = connectToEach(cluster, "news:secret@");
            Client far = connect(server.port(), "");
            far.subscribe("news.today");
            far.subscribe("from.news.today");
            far.subscribe("answers");
            far.subscribe("from.news.marker");
            news.get(1).serve("archive");
            await().until(() -> far.isAnswered("old"));
            awaitImportedMarkers(news, far);

            List<String> published = publishFromEach(news, "news.today");
            for (int i = 0; i < MESSAGES; i++) {
                far.connection.publish("old", "answers", new byte[0]);
            }
            assertThat(far.connection.request("old", new byte[0]).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isNotNull();
            awaitImportedMarkers(news, far);

            assertThat(receivedBy(List.of(far), "from.news.today")).containsExactlyInAnyOrderElementsOf(published);
            assertThat(receivedBy(List.of(far), "news.today")).isEmpty();
            assertThat(receivedBy(List.of(far), "answers")).hasSize(MESSAGES);
        }
    }

    private static String ofServer(LinkKind kind, int port, List<Integer> nodePorts) {
        return switch (kind) {
            case HUB -> "leafnodes { remotes: [{ urls: %s }] }".formatted(withLogin(nodePorts, "shop"));
            case SPOKE -> "leafnodes { %s }".formatted(listen(port));
            case SUPER_CLUSTER -> gateway("far", port, "near", nodePorts);
            case ROUTE -> "cluster { name: near, %s }".formatted(withLogin(port));
        };
    }

    private static String ofNode(LinkKind kind, int port, int serverPort) {
        List<Integer> server = List.of(serverPort);
        return switch (kind) {
            case HUB -> "leafnodes { %s }%n".formatted(listen(port));
            case SPOKE -> "leafnodes { remotes: [{ urls: %s, account: SHOP }] }%n".formatted(urls(server));
            case SUPER_CLUSTER -> gateway("near", port, "far", server);
            case ROUTE ->
                "cluster { name: near, nats_routes: true, %s, routes: %s }%n"
                        .formatted(withLogin(port), withLogin(server, "link"));
        };
    }

    private static String gateway(String name, int port, String other, List<Integer> otherPorts) {
        return "gateway { name: %s, %s, gateways: [{ name: %s, urls: %s }] }%n"
                .formatted(name, withLogin(port), other, withLogin(otherPorts, "link"));
    }

    private static String withLogin(int port) {
        return listen(port) + ", authorization { user: link, password: secret }";
    }

    private static String withLogin(List<Integer> ports, String user) {
        return urls(ports).replace("//", "//" + user + ":secret@");
    }

    private Client connect(int port, String login) throws IOException, InterruptedException {
        Client client = new Client(port, login);
        clients.add(client);
        return client;
    }

    private List<Client> connectToEach(TestCluster cluster, String login) throws IOException, InterruptedException {
        List<Client> connected = new ArrayList<>();
        for (TestNode node : cluster.nodes()) {
            connected.add(connect(node.clientPort(), login));
        }
        return connected;
    }

    /** Returns when each client has received all earlier messages of the others, and its earlier interest is known everywhere. */
    private void synchronize(List<Client> all) {
        for (Client responder : all) {
            String marker = "marker." + markers++;
            responder.serve(marker);
            all.forEach(requester -> await().until(() -> requester.isAnswered(marker)));
        }
    }

    private void awaitImportedMarkers(List<Client> publishers, Client subscriber) {
        for (Client publisher : publishers) {
            String marker = "marker " + markers++;
            await().until(() -> {
                publisher.publish("news.marker", marker);
                return subscriber.received.contains("from.news.marker " + marker);
            });
        }
    }

    private static List<String> publishFromEach(List<Client> publishers, String subject) {
        List<String> texts = IntStream.range(0, publishers.size() * MESSAGES)
                .mapToObj(Integer::toString)
                .toList();
        for (int i = 0; i < texts.size(); i++) {
            publishers.get(i % publishers.size()).publish(subject, texts.get(i));
        }
        return texts;
    }

    /** @param label the pattern of a plain subscription, or the name of a queue group */
    private static List<String> receivedBy(List<Client> receivers, String label) {
        return receivers.stream()
                .flatMap(client -> client.received.stream())
                .filter(line -> line.startsWith(label + " "))
                .map(line -> line.substring(label.length() + 1))
                .toList();
    }
}
