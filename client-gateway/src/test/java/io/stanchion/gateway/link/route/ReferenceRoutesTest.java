package io.stanchion.gateway.link.route;

import static io.stanchion.gateway.link.route.RouteNode.allowing;
import static io.stanchion.gateway.link.route.RouteNode.settings;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.JetStreamOptions;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Message;
import io.nats.client.PullSubscribeOptions;
import io.nats.client.Subscription;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.core.account.Import;
import io.stanchion.gateway.link.Resources;
import io.stanchion.gateway.link.Traffic;
import io.stanchion.gateway.security.TestKeys;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.TcpProxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** One node in a cluster of real servers, which keep their defaults. */
@InSuite(Suite.LINKS)
class ReferenceRoutesTest {
    private static final String ACCOUNTS = """
            accounts {
              A { users: [{ user: A, password: p }], exports: [{ service: "shared.>" }] }
              B { users: [{ user: B, password: p }], imports: [{ service: { account: A, subject: "shared.>" } }] }
              IDLE { users: [{ user: idle, password: p }] }
            }
            no_auth_user: idle
            """;

    @RegisterExtension
    private final Resources resources = new Resources();

    private final int routePort = LoopbackPorts.free(1);
    private RouteNode node;
    private ReferenceServer real;

    enum Role {
        DIALLING,
        ACCEPTING
    }

    static Stream<Arguments> all() {
        return Stream.of(Version.values())
                .flatMap(version -> Stream.of(Role.values()).map(role -> Arguments.of(version, role)));
    }

    private static String cluster(int port, String more) {
        return "cluster { name: east, listen: \"127.0.0.1:%d\"\n%s\n}\n".formatted(port, more);
    }

    private static String dialling(int port) {
        return "routes: [\"nats://127.0.0.1:" + port + "\"]\n";
    }

    private ReferenceServer startReal(Version version, String name, String configuration) throws Exception {
        return resources.add(ReferenceServer.start(version, name, ACCOUNTS + configuration));
    }

    private void join(Version version, Role role) throws Exception {
        if (role == Role.DIALLING) {
            real = startReal(version, "real", cluster(routePort, ""));
            node = resources.add(new RouteNode("a", settings().dialling(routePort)));
        } else {
            node = resources.add(new RouteNode("a", settings()));
            real = startReal(version, "real", cluster(routePort, dialling(node.port())));
        }
        await().until(() -> node.confirmedRoutes() == 1);
    }

    private Connection here(String account) throws Exception {
        return resources.connect(node.clientPort(), account);
    }

    private Connection there(String account) throws Exception {
        return resources.connect(real.port(), account);
    }

    @ParameterizedTest
    @MethodSource("all")
    void shouldCarryHeadersWildcardsAndRequestsBothWays(Version version, Role role) throws Exception {
        join(version, role);
        Connection here = here("A");
        Connection there = there("A");

        Traffic.assertOneCopyForEachSubscription(here, there);
        Traffic.assertOneCopyForEachSubscription(there, here);
        Traffic.assertRequestsWithFreshInboxesAreAnswered(here, there, 100);
        Traffic.assertRequestsWithFreshInboxesAreAnswered(there, here, 100);
    }

    @ParameterizedTest
    @MethodSource("all")
    void shouldEndInterestWithItsSubscriberOrRouteAndAnnounceItAgain(Version version, Role role) throws Exception {
        join(version, role);
        Connection here = here("A");
        Connection there = there("A");
        Traffic.assertInterestEndsWithTheLastSubscriber(here, there);
        Traffic.assertInterestEndsWithTheLastSubscriber(there, here);
        Traffic.echo(here, "ours");
        Traffic.echo(there, "theirs");
        Traffic.sync(here, there);

        real.kill();
        await().until(() -> Traffic.hasNoResponders(here, "theirs"));
        real.restart();

        Connection again = there("A");
        Traffic.sync(again, here);
        assertThat(Traffic.request(again, "ours", "back").getData())
                .asString(UTF_8)
                .isEqualTo("back");
    }

    @ParameterizedTest
    @MethodSource("all")
    void shouldGiveEachQueueAMessageOnceAndShareByWeight(Version version, Role role) throws Exception {
        join(version, role);
        Connection here = here("A");
        Connection there = there("A");

        assertQueueShares(here, there, "one");
        assertQueueShares(there, here, "two");
    }

    /** One member is near and three are far. The bounds are more than nine standard deviations from the mean. */
    private static void assertQueueShares(Connection near, Connection far, String subject) throws InterruptedException {
        Subscription nearMember = near.subscribe(subject, "workers");
        List<Subscription> farMembers = Stream.generate(() -> far.subscribe(subject, "workers"))
                .limit(3)
                .toList();
        Subscription otherQueue = near.subscribe(subject, "auditors");
        Subscription plain = far.subscribe(subject);
        Traffic.sync(near, far);
        List<String> sent = IntStream.range(0, 2000).mapToObj(Integer::toString).toList();

        sent.forEach(text -> near.publish(subject, text.getBytes(UTF_8)));
        Traffic.sync(near, near);
        Traffic.sync(near, far);

        List<String> taken = new ArrayList<>(Traffic.take(nearMember));
        assertThat(taken).hasSizeBetween(320, 680);
        for (Subscription member : farMembers) {
            taken.addAll(Traffic.take(member));
        }
        assertThat(taken).containsExactlyInAnyOrderElementsOf(sent);
        assertThat(Traffic.take(otherQueue)).isEqualTo(sent);
        assertThat(Traffic.take(plain)).isEqualTo(sent);
    }

    @ParameterizedTest
    @MethodSource("all")
    void shouldKeepAccountsApartAndAnswerAnImportedServiceOnce(Version version, Role role) throws Exception {
        join(version, role);
        Import shared = new Import(
                Import.Kind.SERVICE, "A", SubjectMapping.of("shared.>", "shared.>"), Import.Responses.DEFAULT);
        node.server.change("B", new AccountLimitsAndImports(AccountLimitsAndImports.Limits.NONE, List.of(shared)));

        assertImportedOnce(there("B"), here("A"), here("B"), "shared.ours");
        assertImportedOnce(here("B"), there("A"), there("B"), "shared.theirs");
    }

    /** The observer is in the account of the requester, and on the server of the service. Its wildcard draws the request there too. */
    private void assertImportedOnce(Connection requester, Connection service, Connection observer, String subject)
            throws InterruptedException {
        Subscription served = service.subscribe(subject);
        Subscription inOtherAccount = service.subscribe("private");
        Subscription observed = observer.subscribe("shared.*");
        Traffic.echo(service, subject);
        Traffic.sync(service, service);
        Traffic.sync(requester, observer);
        Traffic.sync(observer, requester);

        requester.publish("private", null);
        Message response = Traffic.request(requester, subject, "question");
        Traffic.sync(requester, observer);
        Traffic.sync(service, service);

        assertThat(response.getData()).asString(UTF_8).isEqualTo("question");
        assertThat(Traffic.take(served)).containsExactly("question");
        assertThat(Traffic.take(observed)).containsExactly("question");
        assertThat(Traffic.take(inOtherAccount)).isEmpty();
    }

    /** JetStream in a cluster needs two members for its own Raft group. They serve its API in the system account. */
    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldLetOurClientReadAndAcknowledgeAJetStream(Version version, @TempDir Path directory) throws Exception {
        int secondPort = LoopbackPorts.free(1);
        String accounts = "accounts { A { jetstream: enabled, users: [{ user: A, password: p }] } }\nno_auth_user: A\n";
        for (int port : List.of(routePort, secondPort)) {
            String store = "jetstream { store_dir: \"%s\" }\n".formatted(directory.resolve("js" + port));
            String routes = dialling(port == routePort ? secondPort : routePort);
            resources.add(ReferenceServer.start(version, "js" + port, accounts + store + cluster(port, routes)));
        }
        node = resources.add(new RouteNode("a", settings().dialling(routePort)));
        await("a route to each server").until(() -> node.confirmedRoutes() == 2);
        Import api = new Import(
                Import.Kind.SERVICE,
                "$SYS",
                SubjectMapping.of("$JS.API.>", "$JS.API.>"),
                new Import.Responses(false, TIMEOUT.toMillis(), true));
        node.server.change("A", new AccountLimitsAndImports(AccountLimitsAndImports.Limits.NONE, List.of(api)));
        Connection here = here("A");
        StreamConfiguration stream = StreamConfiguration.builder()
                .name("ORDERS")
                .subjects("orders.*")
                .storageType(StorageType.Memory)
                .build();
        // Until JetStream has a leader, it answers nothing.
        JetStreamOptions retried =
                JetStreamOptions.builder().requestTimeout(Duration.ofSeconds(2)).build();
        await("a stream")
                .ignoreExceptions()
                .until(() -> here.jetStreamManagement(retried).addStream(stream) != null);
        await("a stored message")
                .ignoreExceptions()
                .until(() -> here.jetStream(retried).publish("orders.new", null) != null);

        JetStreamSubscription consumer = here.jetStream()
                .subscribe(
                        "orders.*",
                        PullSubscribeOptions.builder().durable("reader").build());
        consumer.pull(1);
        Message delivery = consumer.nextMessage(TIMEOUT);
        delivery.ackSync(TIMEOUT);

        assertThat(delivery.getSubject()).isEqualTo("orders.new");
        assertThat(delivery.getReplyTo()).doesNotContain("@");
        await("the ack").until(() -> consumer.getConsumerInfo().getAckFloor().getStreamSequence() == 1);
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldJoinTwoServersThatKnowOnlyThisNodeWithPasswordAndTls(Version version, @TempDir Path directory)
            throws Exception {
        TestKeys keys = TestKeys.generate(directory, "member", "localhost");
        TlsSettings tls = RouteLinkServiceTest.tls(keys);
        node = resources.add(
                new RouteNode("a", settings().withLogin("route", "s3cret").with(own -> own.tls = tls)));
        String block = """
                authorization { user: route, password: s3cret, timeout: 30 }
                tls { cert_file: "%1$s", key_file: "%2$s", ca_file: "%1$s", timeout: 30 }
                routes: ["nats://route:%3$s@localhost:%4$d"]
                """;
        Function<String, String> withPassword = password -> cluster(
                LoopbackPorts.free(1),
                block.formatted(tls.authorityFile(), tls.certificates().get(0).key(), password, node.port()));

        real = startReal(version, "one", withPassword.apply("s3cret"));
        ReferenceServer two = startReal(version, "two", withPassword.apply("s3cret"));
        startReal(version, "wrong", withPassword.apply("guess")).awaitLog("Authorization Violation");

        Connection atTwo = resources.connect(two.port(), "A");
        Traffic.assertOneCopyForEachSubscription(there("A"), atTwo);
        Traffic.assertOneCopyForEachSubscription(here("A"), atTwo);
        assertThat(node.peers()).containsExactly("one", "two");
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldDialWithAPasswordAndOnlyWithTheRightCertificate(Version version, @TempDir Path directory)
            throws Exception {
        TestKeys keys = TestKeys.generate(directory, "member", "localhost");
        TlsSettings tls = RouteLinkServiceTest.tls(keys);
        real = startReal(version, "real", cluster(routePort, """
                authorization { user: route, password: s3cret, timeout: 30 }
                tls { cert_file: "%1$s", key_file: "%2$s", ca_file: "%1$s", timeout: 30 }
                """.formatted(keys.certificateFile(), keys.keyFile())));

        TlsSettings untrusted = RouteLinkServiceTest.tls(TestKeys.generate(directory, "untrusted", "localhost"));
        RouteNode.Settings settings = settings().dialling("route:s3cret@localhost:" + routePort);
        node = resources.add(new RouteNode("a", settings.with(own -> own.tls = untrusted)));
        real.awaitLog("TLS route handshake error");
        assertThat(node.peers()).isEmpty();

        node.reload(settings.with(own -> own.tls = tls));

        Traffic.assertOneCopyForEachSubscription(here("A"), there("A"));
    }

    /** The server dials back without a login at once. */
    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldRestoreADialledRouteWithAPasswordAfterItHasBroken(Version version) throws Exception {
        real = startReal(
                version, "real", cluster(routePort, "authorization { user: route, password: s3cret, timeout: 30 }"));
        TcpProxy proxy = resources.add(TcpProxy.to(routePort));
        node = resources.add(new RouteNode(
                "a", settings().withLogin("route", "s3cret").dialling("route:s3cret@127.0.0.1:" + proxy.port())));
        await().until(() -> node.confirmedRoutes() == 1);

        proxy.cut();
        await().until(() -> node.confirmedRoutes() == 0 && node.failedHandshakes() > 0);
        proxy.heal();

        AtomicLong attempts = new AtomicLong(-1);
        await().during(Duration.ofSeconds(2))
                .until(() ->
                        attempts.getAndSet(node.failedHandshakes()) == attempts.get() && node.confirmedRoutes() == 1);
        Traffic.assertOneCopyForEachSubscription(here("A"), there("A"));
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldKeepOneRouteIfBothSidesDialAndSeeNoFurtherAttempts(Version version) throws Exception {
        int ownPort = LoopbackPorts.free(1);
        real = startReal(version, "real", cluster(routePort, dialling(ownPort)));
        real.freeze();
        node = resources.add(
                new RouteNode("a", settings().with(own -> own.port = ownPort).dialling(routePort)));
        real.resume();

        await().until(() -> node.confirmedRoutes() == 1);

        // The server redials once a second while it wants a further connection.
        AtomicLong attempts = new AtomicLong(-1);
        await().during(Duration.ofSeconds(3))
                .until(() -> attempts.getAndSet(node.failedHandshakes()) == attempts.get()
                        && node.peers().equals(List.of("real")));
        assertThat(real.page("/routez")).contains("\"num_routes\": 1");
        Traffic.assertOneCopyForEachSubscription(here("A"), there("A"));
    }

    @ParameterizedTest
    @MethodSource("all")
    void shouldGiveItsClusterNameToAServerWithoutOne(Version version, Role role) throws Exception {
        node = resources.add(
                new RouteNode("a", role == Role.DIALLING ? settings().dialling(routePort) : settings()));
        String routes = role == Role.DIALLING ? "" : dialling(node.port());

        real = startReal(version, "real", cluster(routePort, routes).replace("name: east,", ""));

        Traffic.assertOneCopyForEachSubscription(here("A"), there("A"));
        assertThat(there("A").getServerInfo().getCluster()).isEqualTo("east");
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldTellClientsOfBothServersUntilThisNodeIsALameDuck(Version version) throws Exception {
        join(version, Role.DIALLING);
        String ours = "127.0.0.1:" + node.clientPort();
        Connection here = here("A");
        Connection there = there("A");
        await().until(() -> here.getServerInfo().getConnectURLs().contains("127.0.0.1:" + real.port()));
        await().until(() -> there.getServerInfo().getConnectURLs().contains(ours));

        node.becomeLameDuck();

        await().until(() -> !there.getServerInfo().getConnectURLs().contains(ours));
    }

    /** 2.9 repeats its interest in the global account only. */
    @Test
    void shouldGetTheInterestThatAReloadHasAllowedToExport() throws Exception {
        real = startReal(Version.LATEST, "real", cluster(routePort, ""));
        node = resources.add(
                new RouteNode("a", settings().dialling(routePort).with(own -> own.exports = allowing("_INBOX.>"))));
        Connection here = here("A");
        Connection there = there("A");
        Traffic.echo(there, "service");
        Traffic.sync(here, there);
        assertThat(Traffic.request(here, "service", "early").isStatusMessage()).isTrue();

        node.reload(settings().dialling(routePort));

        await().until(() -> !Traffic.request(here, "service", "late").isStatusMessage());
    }
}
