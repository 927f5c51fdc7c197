package io.stanchion.systemtests.links;

import static io.stanchion.testkit.LinkKind.listen;
import static io.stanchion.testkit.LinkKind.urls;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.stanchion.systemtests.fixture.LinkedCluster;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.Documents;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.TestOperator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whole nodes as members of a cluster of real servers. */
@InSuite(Suite.LINKS)
@Execution(CONCURRENT)
class RoutesIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String ACCOUNTS = """
            accounts {
              APP { users: [{ user: app, password: p }] }
              SYS { users: [{ user: admin, password: p }] }
            }
            system_account: SYS
            no_auth_user: app
            """;

    // The keys in the samples.
    private static final String SAMPLE_SYSTEM = "ABKOWIYVTHNEK5HELPWLAT2CF2CUPELIK4SZH2VCJHLFU22B5U2IIZUO";
    private static final String SAMPLE_SHOP = "ADFB2JXYTXOJEL6LNAXDREUGRX35BOLZI3B4PFFAC7IRPR3OA4QNKBN2";

    @TempDir
    private Path directory;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<Integer> nodePorts = LinkedCluster.freePorts(3);
    private final List<Integer> serverPorts = LinkedCluster.freePorts(2);

    @AfterEach
    void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    private <T extends AutoCloseable> T open(T part) {
        opened.push(part);
        return part;
    }

    private static String cluster(int port, List<Integer> routes) {
        return "cluster { name: east, %s, authorization { user: r, password: p, timeout: 30 }, routes: %s }\n"
                .formatted(listen(port), urls(routes).replace("//", "//r:p@"));
    }

    private static String switchedOn(String block) {
        return block.replace("cluster {", "cluster { nats_routes: true,");
    }

    private Connection connect(int port, UnaryOperator<Options.Builder> login) throws Exception {
        Options.Builder options = new Options.Builder()
                .server("nats://127.0.0.1:" + port)
                .connectionTimeout(TIMEOUT)
                .noReconnect();
        return open(Nats.connect(login.apply(options).build()));
    }

    private Connection connect(int port) throws Exception {
        return connect(port, UnaryOperator.identity());
    }

    /** Returns when the publisher's server knows the earlier interest of the subscriber, and the subscriber has its earlier messages. */
    private static void sync(Connection publisher, Connection subscriber) {
        for (int i = 0; i < 2; i++) { // a new link announces the existing interest in any order
            Subscription marker = subscriber.subscribe(subscriber.createInbox());
            await().until(() -> {
                publisher.publish(marker.getSubject(), null);
                return marker.nextMessage(Duration.ofMillis(10)) != null;
            });
            marker.unsubscribe();
        }
    }

    private static void syncAll(List<Connection> clients) {
        clients.forEach(from -> clients.forEach(to -> sync(from, to)));
    }

    /** Each client publishes, and each has a plain subscription and a member of one queue group. */
    private static void assertEachMessageArrivesOnce(List<Connection> clients, int each) {
        List<Subscription> plain =
                clients.stream().map(client -> client.subscribe("work")).toList();
        List<Subscription> members =
                clients.stream().map(client -> client.subscribe("work", "q")).toList();
        syncAll(clients);

        clients.forEach(client -> IntStream.range(0, each).forEach(i -> client.publish("work", null)));
        syncAll(clients);

        long sent = (long) each * clients.size();
        assertThat(plain).extracting(Subscription::getPendingMessageCount).containsOnly(sent);
        assertThat(members.stream()
                        .mapToLong(Subscription::getPendingMessageCount)
                        .sum())
                .isEqualTo(sent);
        assertThat(members).allMatch(member -> member.getPendingMessageCount() > each / 2);
    }

    /** All answers to a request. Services answer on threads of their own, so no marker can show that there is no further one. */
    private static List<JsonNode> askAll(Connection client, String subject, int expected) throws Exception {
        Subscription inbox = client.subscribe(client.createInbox());
        client.publish(subject, inbox.getSubject(), null);
        List<JsonNode> answers = new ArrayList<>();
        await().during(Duration.ofMillis(500)).until(() -> inbox.getPendingMessageCount() == expected);
        while (inbox.getPendingMessageCount() > 0) {
            answers.add(JSON.readTree(inbox.nextMessage(TIMEOUT).getData()));
        }
        return answers;
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldFormAFullMeshFromOneSeedAndShareTheSystemAccount(Version version) throws Exception {
        TestCluster nodes = open(TestCluster.startWith(
                index -> ACCOUNTS + switchedOn(cluster(nodePorts.get(index), index == 0 ? nodePorts : List.of())),
                3,
                List.of()));
        ReferenceServer one = open(ReferenceServer.start(
                version, "one", ACCOUNTS + cluster(serverPorts.get(0), List.of(nodePorts.get(1)))));
        ReferenceServer two = open(ReferenceServer.start(
                version, "two", ACCOUNTS + cluster(serverPorts.get(1), List.of(serverPorts.get(0)))));
        List<Connection> clients = new ArrayList<>(List.of(connect(one.port()), connect(two.port())));
        for (TestNode node : nodes.nodes()) {
            clients.add(connect(node.clientPort()));
        }

        assertEachMessageArrivesOnce(clients, 300);

        for (int port : List.of(one.port(), nodes.nodes().get(0).clientPort())) {
            Connection operator = connect(port, options -> options.userInfo("admin", "p"));
            await().untilAsserted(() -> assertThat(askAll(operator, "$SYS.REQ.SERVER.PING", 5))
                    .allSatisfy(answer -> {
                        assertThat(answer.at("/server/cluster").asText()).isEqualTo("east");
                        assertThat(answer.at("/statsz/active_servers").asInt()).isEqualTo(5);
                    }));
        }
        assertThat(askAll(clients.get(0), "$SYS.REQ.SERVER.PING.CONNZ", 5))
                .extracting(answer -> answer.at("/server/id").asText())
                .doesNotHaveDuplicates();
        assertThat(clients.get(0).getServerInfo().getConnectURLs()).hasSize(5);
        assertThat(clients.get(4).getServerInfo().getConnectURLs()).hasSize(5);

        TestNode restarted = nodes.nodes().get(2);
        restarted.stopAbruptly();
        nodes.restart(restarted);
        sync(connect(restarted.clientPort()), clients.get(1));
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldSendNoEchoToASpokeClusterThatIsLinkedToANodeAndToAServer(Version version) throws Exception {
        List<Integer> leafPorts = LinkedCluster.freePorts(4);
        List<Integer> spokePorts = LinkedCluster.freePorts(2);
        IntFunction<String> leafPort =
                index -> "leafnodes { %s, no_advertise: true }\n".formatted(listen(leafPorts.get(index)));
        ReferenceServer member = open(
                ReferenceServer.start(version, "member", cluster(serverPorts.get(0), List.of()) + leafPort.apply(3)));
        TestCluster nodes = open(TestCluster.startWith(
                index -> switchedOn(cluster(nodePorts.get(index), serverPorts.subList(0, 1))) + leafPort.apply(index),
                3,
                List.of()));
        List<Connection> clients = new ArrayList<>(List.of(connect(member.port())));
        for (int i = 0; i < 2; i++) {
            String spoke = "cluster { name: edge, %s, routes: %s }\nleafnodes { remotes: [{ urls: %s }] }"
                    .formatted(listen(spokePorts.get(i)), urls(spokePorts), urls(List.of(leafPorts.get(3 * i))));
            clients.add(connect(
                    open(ReferenceServer.start(version, "spoke" + i, spoke)).port()));
        }
        clients.add(connect(nodes.nodes().get(1).clientPort()));
        List<Subscription> subscriptions =
                clients.stream().map(client -> client.subscribe("news")).toList();
        syncAll(clients);

        clients.forEach(client -> client.publish("news", null));
        syncAll(clients);

        assertThat(subscriptions)
                .extracting(Subscription::getPendingMessageCount)
                .containsOnly(4L);
    }

    /** The two samples, with test keys and free ports, and without what the fixtures set. */
    private final class MixedSetup {
        final TestOperator shop = new TestOperator();
        final TestOperator system = shop.withNewAccount();
        final String shopCredentials =
                Files.write(directory.resolve("shop.creds"), shop.credentials()).toString();

        MixedSetup() throws IOException, GeneralSecurityException {}

        String withAccounts() {
            return sample("routes-static-accounts.conf");
        }

        String withOperator(String resolverDirectory) {
            return sample("routes-operator.conf")
                            .replace("/etc/stanchion/operator.jwt", shop.operatorJwt(""))
                            .replace("\"jwt\"", "\"" + directory.resolve(resolverDirectory) + "\"")
                    + "resolver_preload { %s: \"%s\", %s: \"%s\" }\n"
                            .formatted(shop.accountId(), shop.accountJwt(), system.accountId(), system.accountJwt());
        }

        private String sample(String name) {
            return Documents.text(Documents.ROOT.resolve("deploy/conf").resolve(name))
                    .replaceFirst("(?m)^port: .*", "")
                    .replaceFirst("(?s)\nstreaming \\{.*", "\n")
                    .replace("port: 6222", listen(nodePorts.get(0)))
                    .replace("port: 6223", listen(nodePorts.get(1)))
                    .replace(":6222", ":" + nodePorts.get(0))
                    .replace("$NATS_PASSWORD", "change-me")
                    .replace(SAMPLE_SYSTEM, system.accountId())
                    .replace(SAMPLE_SHOP, shop.accountId());
        }

        TestCluster startNode(String text) throws IOException {
            return open(TestCluster.startWith(index -> text, 1, List.of("account: " + shop.accountId())));
        }

        ReferenceServer startServer(Version version, String text) throws Exception {
            String login = text.contains("operator:")
                    ? "credentials: \"" + shopCredentials + "\""
                    : "user: shop, password: change-me";
            String streaming = version == Version.V2_9 ? "streaming { id: unused, " + login + " }" : "";
            return open(ReferenceServer.start(version, "real", text.replaceFirst("nats_routes: .*", "") + streaming));
        }

        Connection withPassword(int port) throws Exception {
            return connect(port, options -> options.userInfo("shop", "change-me"));
        }

        Connection withJwt(int port, TestOperator account) throws Exception {
            byte[] credentials = account.credentials();
            return connect(port, options -> options.authHandler(Nats.staticCredentials(credentials)));
        }
    }

    private static void assertStreamingAnswers(Connection client, TestCluster node) {
        await().until(() -> client.request("_STAN.discover." + node.clusterId(), null, Duration.ofSeconds(1)) != null);
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldJoinStaticAccountsHereWithJwtsOnAServer(Version version) throws Exception {
        MixedSetup setup = new MixedSetup();
        TestCluster node = setup.startNode(setup.withAccounts());
        ReferenceServer server = setup.startServer(version, setup.withOperator("jwt"));
        Connection there = setup.withJwt(server.port(), setup.shop);

        assertEachMessageArrivesOnce(
                List.of(setup.withPassword(node.nodes().get(0).clientPort()), there), 300);
        assertStreamingAnswers(there, node);
        assertThat(askAll(setup.withJwt(server.port(), setup.system), "$SYS.REQ.SERVER.PING", 2))
                .hasSize(2);
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldJoinJwtsHereWithStaticAccountsOnAServer(Version version) throws Exception {
        MixedSetup setup = new MixedSetup();
        ReferenceServer server = setup.startServer(version, setup.withAccounts());
        TestCluster node = setup.startNode(setup.withOperator("jwt"));
        Connection there = setup.withPassword(server.port());

        assertEachMessageArrivesOnce(List.of(setup.withJwt(node.nodes().get(0).clientPort(), setup.shop), there), 300);
        assertStreamingAnswers(there, node);
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldShareAccountJwtsWithTheResolverOfAServer(Version version) throws Exception {
        MixedSetup setup = new MixedSetup();
        TestOperator onlyHere = setup.shop.withNewAccount();
        TestOperator onlyThere = setup.shop.withNewAccount();
        TestOperator pushed = setup.shop.withNewAccount();
        Function<TestOperator, String> preload =
                account -> "resolver_preload { %s: \"%s\",".formatted(account.accountId(), account.accountJwt());
        ReferenceServer server = setup.startServer(
                version,
                setup.withOperator("there")
                        .replace(listen(nodePorts.get(1)), listen(nodePorts.get(0)))
                        .replace("resolver_preload {", preload.apply(onlyThere)));
        TestNode node = setup.startNode(
                        setup.withOperator("here").replace("resolver_preload {", preload.apply(onlyHere)))
                .nodes()
                .get(0);
        Connection operator = setup.withJwt(server.port(), setup.system);
        sync(operator, setup.withJwt(node.clientPort(), setup.system));

        Subscription answers = operator.subscribe(operator.createInbox());
        operator.publish(
                "$SYS.REQ.CLAIMS.UPDATE",
                answers.getSubject(),
                pushed.accountJwt().getBytes(UTF_8));

        for (int i = 0; i < 2; i++) {
            assertThat(answers.nextMessage(TIMEOUT).getData()).asString(UTF_8).contains("jwt updated");
        }
        await().until(() -> Files.exists(directory.resolve("here").resolve(onlyThere.accountId() + ".jwt")));
        for (TestOperator account : List.of(pushed, onlyHere, onlyThere)) {
            sync(setup.withJwt(server.port(), account), setup.withJwt(node.clientPort(), account));
        }
    }
}
