package io.stanchion.systemtests.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.Mirror;
import io.nats.client.api.Republish;
import io.nats.client.api.StreamConfiguration;
import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.TestOperator;
import io.stanchion.testkit.Timeouts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.assertj.core.api.ThrowableAssert;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which accounts have JetStream, with which limits, and how one account uses that of another. */
@Execution(CONCURRENT)
@InSuite(Suite.JETSTREAM)
class JetStreamAccountsIT {
    private static final String ACCOUNTS = TestCluster.LONG_LOGIN_TIMEOUT + """
            jetstream {}
            system_account: SYS
            accounts {
              SYS { users: [{ user: sys, password: pw }] }
              SHOP {
                jetstream { max_streams: 1 }
                users: [{ user: shop, password: pw }, { user: clerk, password: pw, permissions { publish: echo, allow_responses: true } }]
                imports: [{ service: { account: LAB, subject: echo } }]
                exports: [{ service: "$JS.API.>", response_type: stream }, { service: "$JS.ACK.>" }, { service: "s.>" }, { stream: "pushed" }]
              }
              LAB { jetstream: enabled, users: [{ user: lab, password: pw }], exports: [{ service: echo }] }
              GUEST {
                users: [
                  { user: guest, password: pw }
                  { user: visitor, password: pw, permissions { publish { deny: ["_INBOX.>", "shop.api.STREAM.DELETE.*"] } } }
                ]
                imports: [
                  { service: { account: SHOP, subject: "$JS.API.>" }, to: "shop.api.>" }
                  { service: { account: SHOP, subject: "$JS.ACK.>" } }
                  { service: { account: SHOP, subject: "s.>" } }
                  { service: { account: LAB, subject: echo } }
                  { stream: { account: SHOP, subject: "pushed" } }
                ]
              }
            }
            """;
    private static final JetStreamOptions PATIENT =
            JetStreamOptions.builder().requestTimeout(Timeouts.TIMEOUT).build();

    private final List<AutoCloseable> resources = new ArrayList<>();
    private TestCluster cluster;

    private void start(String settings) throws IOException {
        cluster = TestCluster.startWith(settings, 1);
        resources.add(cluster);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    private Connection connect(Options.Builder options) throws IOException, InterruptedException {
        Connection connection = Nats.connect(
                options.server("nats://127.0.0.1:" + cluster.nodes().get(0).clientPort())
                        .connectionTimeout(Timeouts.TIMEOUT)
                        .build());
        resources.add(0, connection);
        return connection;
    }

    private Connection logIn(String user) throws IOException, InterruptedException {
        return connect(Options.builder().userInfo(user, "pw"));
    }

    private static StreamConfiguration stream(String name) {
        return StreamConfiguration.builder()
                .name(name)
                .subjects(name.toLowerCase(Locale.ROOT) + ".>")
                .build();
    }

    private static void assertRefused(int code, ThrowableAssert.ThrowingCallable request) {
        assertThatThrownBy(request)
                .isInstanceOfSatisfying(
                        JetStreamApiException.class,
                        refusal -> assertThat(refusal.getApiErrorCode()).isEqualTo(code));
    }

    @Test
    void shouldKeepAccountsApartAndFollowAReloadOfTheirLimits() throws Exception {
        start(ACCOUNTS);
        JetStreamManagement shop = logIn("shop").jetStreamManagement(PATIENT);
        JetStreamManagement lab = logIn("lab").jetStreamManagement(PATIENT);
        JetStreamManagement guest = logIn("guest").jetStreamManagement(PATIENT);
        shop.addStream(stream("S"));
        lab.addStream(stream("S"));
        lab.jetStream().publish("s.a", new byte[1]);

        assertThat(shop.getStreamInfo("S").getStreamState().getMsgCount()).isZero();
        assertRefused(10027, () -> shop.addStream(stream("T")));
        assertRefused(10039, guest::getAccountStatistics);
        assertRefused(10039, logIn("sys").jetStreamManagement(PATIENT)::getAccountStatistics);

        cluster.nodes()
                .get(0)
                .reload(text -> text.replace("max_streams: 1", "max_streams: 2").replace("jetstream: enabled,", ""));
        assertRefused(10039, lab::getAccountStatistics);
        await().until(() -> shop.getAccountStatistics().getLimits().getMaxStreams() == 2);
        shop.addStream(stream("T"));
    }

    @Test
    void shouldEndAnImportedPullWhoseClientHasLeft() throws Exception {
        start(ACCOUNTS);
        JetStreamManagement shop = logIn("shop").jetStreamManagement(PATIENT);
        shop.addStream(stream("S"));
        shop.addOrUpdateConsumer(
                "S", ConsumerConfiguration.builder().durable("C").build());
        Connection guest = logIn("guest");
        guest.subscribe("_INBOX.worker.*");
        guest.publish("shop.api.CONSUMER.MSG.NEXT.S.C", "_INBOX.worker.1", new byte[] {'5'});
        await().until(() -> shop.getConsumerInfo("S", "C").getNumWaiting() == 1);

        guest.close();

        await().until(() -> shop.getConsumerInfo("S", "C").getNumWaiting() == 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"guest", "visitor"})
    void shouldPublishPullPushAndAcknowledgeThroughImports(String user) throws Exception {
        start(ACCOUNTS);
        logIn("shop").jetStreamManagement(PATIENT).addStream(stream("S"));
        Connection guest = logIn(user);
        JetStreamManagement imported = guest.jetStreamManagement(
                JetStreamOptions.builder(PATIENT).prefix("shop.api").build());
        imported.jetStream().publish("s.a", new byte[1]);
        assertThat(imported.getMessage("S", 1).getHeaders()).matches(headers -> headers == null || headers.isEmpty());

        imported.addOrUpdateConsumer(
                "S", ConsumerConfiguration.builder().durable("C").build());
        Message pulled = imported.jetStream().getConsumerContext("S", "C").next(Timeouts.TIMEOUT);
        pulled.ackSync(Timeouts.TIMEOUT);
        assertThat(pulled.getSubject()).isEqualTo("s.a");
        assertThat(imported.getConsumerInfo("S", "C").getAckFloor().getStreamSequence())
                .isEqualTo(1);

        Subscription pushed = guest.subscribe("pushed");
        imported.addOrUpdateConsumer(
                "S",
                ConsumerConfiguration.builder()
                        .durable("P")
                        .deliverSubject("pushed")
                        .build());
        assertThat(pushed.nextMessage(Timeouts.TIMEOUT).getSubject()).isEqualTo("s.a");
    }

    @Test
    void shouldCheckOnlyTheSubjectsOfRequestsUntilAReloadMakesPermissionsStrict() throws Exception {
        start("""
                jetstream { strict_permissions: false, expose: "t.>" }
                authorization { timeout: 60, users: [
                  { user: worker, password: pw }
                  { user: app, password: pw, permissions { publish: ["$JS.API.>", "s.>", "_STAN.>"], subscribe: "_INBOX.>" } }
                ] }
                """);
        JetStreamManagement app = logIn("app").jetStreamManagement(PATIENT);
        Subscription pushed = logIn("worker").subscribe("pushed");

        app.addStream(stream("S"));
        app.jetStream().publish("s.a", new byte[1]);
        app.addOrUpdateConsumer(
                "S", ConsumerConfiguration.builder().deliverSubject("pushed").build());
        assertThat(pushed.nextMessage(Timeouts.TIMEOUT).getSubject()).isEqualTo("s.a");
        assertRefused(10052, () -> app.addStream(stream("T")));

        cluster.nodes().get(0).reload(text -> text.replace("strict_permissions: false", "strict_permissions: true"));
        assertRefused(10052, () -> app.addStream(stream("U")));
    }

    @Test
    void shouldPauseAMirrorWhoseCreatorMayNotReadTheOriginOnceChannelsAreExposed() throws Exception {
        start("""
                jetstream { domain: hub }
                authorization { timeout: 60, users: [
                  { user: owner, password: pw }
                  { user: app, password: pw, permissions { publish: "$JS.API.STREAM.*.*", subscribe: "_INBOX.>" } }
                ] }
                """);
        JetStreamManagement owner = logIn("owner").jetStreamManagement(PATIENT);
        JetStreamManagement app = logIn("app").jetStreamManagement(PATIENT);
        List<StreamConfiguration> mirrors = List.of(
                StreamConfiguration.builder()
                        .name("LOCAL")
                        .mirror(Mirror.builder().name("S").build())
                        .build(),
                StreamConfiguration.builder()
                        .name("REMOTE")
                        .mirror(Mirror.builder().name("S").domain("hub").build())
                        .build());
        owner.addStream(stream("S"));
        owner.jetStream().publish("s.a", new byte[1]);
        for (StreamConfiguration mirror : mirrors) {
            app.addStream(mirror);
            awaitMessages(app, mirror, 1);
        }

        cluster.nodes().get(0).reload(text -> text.replace("domain: hub", "domain: hub, expose: [s.a, jobs]"));
        // This publish creates a channel as soon as the log has the setting.
        Connection probe = logIn("owner");
        JetStreamClient.eventually(() -> assertThat(probe.request("jobs", new byte[1], Timeouts.TIMEOUT))
                .isNotNull()
                .matches(ack -> !new String(ack.getData(), UTF_8).contains("error")));
        owner.jetStream().publish("s.a", new byte[1]);

        for (StreamConfiguration mirror : mirrors) {
            JetStreamClient.eventually(() -> assertThat(String.valueOf(
                            app.getStreamInfo(mirror.getName()).getMirrorInfo().getError()))
                    .contains("may not read its origins"));
            awaitMessages(app, mirror, 1);
            assertRefused(10052, () -> app.updateStream(mirror));
            owner.updateStream(mirror);
            awaitMessages(app, mirror, 2);
        }
    }

    private static void awaitMessages(JetStreamManagement streams, StreamConfiguration stream, long count) {
        JetStreamClient.eventually(() -> assertThat(
                        streams.getStreamInfo(stream.getName()).getStreamState().getMsgCount())
                .isEqualTo(count));
    }

    @Test
    void shouldLetAServiceForwardARequestWithTheReplySubjectOfItsCaller() throws Exception {
        start(ACCOUNTS);
        Connection lab = logIn("lab");
        lab.createDispatcher(request -> lab.publish(request.getReplyTo(), request.getData()))
                .subscribe("echo");
        lab.flush(Timeouts.TIMEOUT);
        Connection clerk = logIn("clerk");
        clerk.createDispatcher(request -> clerk.publish("echo", request.getReplyTo(), request.getData()))
                .subscribe("desk");
        clerk.flush(Timeouts.TIMEOUT);

        assertThat(logIn("shop").request("desk", new byte[3], Timeouts.TIMEOUT).getData())
                .hasSize(3);
    }

    @Test
    void shouldNotLetTheReplyOfAnImportedServiceDoWhatTheRequesterMayNot() throws Exception {
        start(ACCOUNTS);
        Connection shop = logIn("shop");
        JetStreamManagement streams = shop.jetStreamManagement(PATIENT);
        streams.addStream(stream("S"));
        streams.jetStream().publish("s.a", new byte[1]);
        Connection lab = logIn("lab");
        Subscription requests = lab.subscribe("echo");
        lab.flush(Timeouts.TIMEOUT);

        Connection clerk = logIn("clerk");
        Subscription inbox = clerk.subscribe(clerk.createInbox());
        for (String reply : List.of("$JS.API.STREAM.PURGE.S", "s.forged", inbox.getSubject())) {
            clerk.publish("echo", reply, new byte[0]);
        }
        logIn("visitor").publish("echo", "shop.api.STREAM.DELETE.S", new byte[0]);
        for (int i = 0; i < 3; i++) { // the request with a reply subject under $JS. is refused
            lab.publish(requests.nextMessage(Timeouts.TIMEOUT).getReplyTo(), new byte[0]);
        }
        lab.flush(Timeouts.TIMEOUT);

        assertThat(inbox.nextMessage(Timeouts.TIMEOUT)).isNotNull();
        assertThat(streams.jetStream().publish("s.a", new byte[1]).getSeqno()).isEqualTo(2);
        streams.updateStream(stream("S")); // passes the log after any earlier request
        assertThat(streams.getStreamInfo("S").getStreamState().getMsgCount()).isEqualTo(2);
    }

    @Test
    void shouldTakeJetStreamAndItsLimitsFromTheJwtOfAnAccount() throws Exception {
        TestOperator paying = new TestOperator();
        TestOperator other = paying.withNewAccount();
        String limits = ",\"limits\":{\"subs\":-1,\"payload\":-1,\"conn\":-1,\"disk_storage\":-1,\"streams\":1}";
        start(TestCluster.LONG_LOGIN_TIMEOUT
                + "jetstream {}\noperator: %s\nresolver: MEMORY\nresolver_preload { %s: %s, %s: %s }\n"
                        .formatted(
                                paying.operatorJwt(""),
                                paying.accountId(),
                                paying.accountJwt(1, limits),
                                other.accountId(),
                                other.accountJwt()));
        JetStreamManagement enabled = connect(
                        Options.builder().authHandler(Nats.staticCredentials(paying.credentials())))
                .jetStreamManagement(PATIENT);
        JetStreamManagement disabled = connect(
                        Options.builder().authHandler(Nats.staticCredentials(other.credentials())))
                .jetStreamManagement(PATIENT);

        enabled.addStream(stream("S"));

        assertRefused(10027, () -> enabled.addStream(stream("T")));
        assertRefused(10039, disabled::getAccountStatistics);
    }

    @Test
    void shouldEnforceAndReportTheTiersOfAJwt() throws Exception {
        TestOperator operator = new TestOperator();
        String limits = ",'limits':{'subs':-1,'payload':-1,'conn':-1,'tiered_limits':{"
                + "'R1':{'disk_storage':1000,'streams':1,'consumer':1},'R3':{'disk_storage':-1}}}";
        start(TestCluster.LONG_LOGIN_TIMEOUT
                + "jetstream {}\noperator: %s\nresolver: MEMORY\nresolver_preload { %s: %s }\n"
                        .formatted(
                                operator.operatorJwt(""),
                                operator.accountId(),
                                operator.accountJwt(1, limits.replace('\'', '"'))));
        JetStreamManagement streams = connect(
                        Options.builder().authHandler(Nats.staticCredentials(operator.credentials())))
                .jetStreamManagement(PATIENT);

        streams.addStream(stream("S"));
        streams.addOrUpdateConsumer(
                "S", ConsumerConfiguration.builder().durable("a").build());

        assertRefused(10027, () -> streams.addStream(stream("T")));
        assertRefused(
                10026,
                () -> streams.addOrUpdateConsumer(
                        "S", ConsumerConfiguration.builder().durable("b").build()));
        var tiers = streams.getAccountStatistics().getTiers();
        assertThat(tiers).containsOnlyKeys("R1", "R3");
        assertThat(tiers.get("R1").getLimits().getMaxStorage()).isEqualTo(1000);
        assertThat(tiers.get("R1").getConsumers()).isEqualTo(1);
        assertThat(tiers.get("R3").getStreams()).isZero();
    }

    @Test
    void shouldNotRepublishToAStreamingInboxWithACustomPrefix() throws Exception {
        start("""
                jetstream {}
                authorization { timeout: 60, users: [
                  { user: victim, password: pw }
                  { user: app, password: pw, permissions { publish: ["$JS.API.>", "s.>"], subscribe: "_INBOX.>" } }
                ] }
                """);
        String token = "x".repeat(22);
        Connection victim = logIn("victim");
        Subscription inbox = victim.subscribe("own." + token);
        Subscription plain = victim.subscribe("own.plain." + token);
        victim.publish("_STAN.discover.it-cluster", "own." + "y".repeat(22), new byte[1]);
        victim.flush(Timeouts.TIMEOUT);
        JetStreamManagement app = logIn("app").jetStreamManagement(PATIENT);
        app.addStream(StreamConfiguration.builder(stream("S"))
                .republish(new Republish("s.>", "own.>", false))
                .build());

        app.jetStream().publish("s." + token, new byte[1]);
        app.jetStream().publish("s.plain." + token, new byte[1]);

        assertThat(plain.nextMessage(Timeouts.TIMEOUT)).isNotNull();
        assertThat(inbox.getPendingMessageCount()).isZero();
    }
}
