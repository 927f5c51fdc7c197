package io.stanchion.gateway.link.supercluster;

import static io.stanchion.gateway.link.Traffic.echo;
import static io.stanchion.gateway.link.Traffic.publish;
import static io.stanchion.gateway.link.Traffic.request;
import static io.stanchion.gateway.link.Traffic.sync;
import static io.stanchion.gateway.link.Traffic.take;
import static io.stanchion.gateway.link.supercluster.TestNode.named;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.core.account.Import;
import io.stanchion.gateway.link.Resources;
import io.stanchion.gateway.link.Traffic;
import io.stanchion.gateway.security.TestKeys;
import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One node, and clusters of nats-server. */
@InSuite(Suite.LINKS)
class ReferenceSuperClusterTest {
    private static final String ACCOUNTS = """
            no_auth_user: A
            accounts {
              A { users: [{ user: A, password: p }] }
              B { users: [{ user: B, password: p }] }
            }
            """;

    @RegisterExtension
    private final Resources resources = new Resources();

    private final int farPort = LoopbackPorts.free(1);

    private ReferenceServer start(Version version, String name, String configuration) throws Exception {
        return resources.add(ReferenceServer.start(version, name, configuration));
    }

    private static String gateway(String cluster, int port, String more) {
        return "gateway { name: %s, listen: \"127.0.0.1:%d\"%n%s%n}%n".formatted(cluster, port, more);
    }

    private static String dialling(TestNode node) {
        return "gateways: [{ name: near, url: \"nats://127.0.0.1:%d\" }]%n".formatted(node.port());
    }

    private record Way(Connection from, Connection to) {}

    /** Two clients of one account, between which both links work. */
    private record Pair(Connection near, Connection far) {
        Pair {
            sync(near, far);
            sync(far, near);
        }

        List<Way> bothWays() {
            return List.of(new Way(near, far), new Way(far, near));
        }
    }

    private Pair connect(TestNode node, ReferenceServer server, String account) throws Exception {
        return new Pair(resources.connect(node.clientPort(), account), resources.connect(server.port(), account));
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldCarryMessagesQueuesAndRequestsBothWaysIfOnlyTheOtherSideKnowsThisOne(Version version) throws Exception {
        String login = "authorization { user: u, password: secret }\n";
        TestNode near = named("near").withLogin("u", "secret").start(resources);
        ReferenceServer far = start(version, "far-1", ACCOUNTS + gateway("far", farPort, login + dialling(near)));

        for (Way way : connect(near, far, "A").bothWays()) {
            Traffic.assertOneCopyForEachSubscription(way.from, way.to);
            Traffic.assertInterestEndsWithTheLastSubscriber(way.from, way.to);
            Traffic.assertQueuesPreferTheNearCluster(way.from, way.to);
            Traffic.assertRequestsWithFreshInboxesAreAnswered(way.from, way.to, 10_000);
        }
        assertThat(far.page("/gatewayz?accs=1")).contains("Interest-Only").doesNotContain("Optimistic");
        assertThat(far.log()).doesNotContain("[ERR]");
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldForgetInterestWithTheLinkAndRestoreItAfterAReconnect(Version version) throws Exception {
        ReferenceServer far = start(version, "far-1", ACCOUNTS + gateway("far", farPort, ""));
        TestNode near = named("near").dialling("far", farPort).start(resources);
        Pair before = connect(near, far, "A");
        echo(before.far, "far.service");
        echo(before.near, "near.service");
        Subscription queue = before.near.subscribe("work", "q");
        sync(before.near, before.far);

        far.kill();
        await().until(() -> Traffic.hasNoResponders(before.near, "far.service"));
        far.restart();

        Pair after = connect(near, far, "A");
        assertThat(request(after.far, "near.service", "hello").getData())
                .asString(UTF_8)
                .isEqualTo("hello");
        assertThat(publish(after.far, "work", before.near)).isEqualTo(take(queue));

        near.close();
        await().until(() -> Traffic.hasNoResponders(after.far, "near.service"));
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldKeepAccountsApartAndAnswerAnImportedServiceOnce(Version version) throws Exception {
        ReferenceServer far = start(version, "far-1", gateway("far", farPort, "") + """
                no_auth_user: A
                accounts {
                  A { users: [{ user: A, password: p }], imports: [{ service: { account: B, subject: price } }] }
                  B { users: [{ user: B, password: p }], exports: [{ service: price }] }
                }
                """);
        TestNode near = named("near").dialling("far", farPort).start(resources);
        imports(near, "B", "price", Import.Responses.DEFAULT);
        List<Way> importers = connect(near, far, "A").bothWays();
        List<Way> exporters = connect(near, far, "B").bothWays();

        for (int i = 0; i < 2; i++) {
            Way importer = importers.get(i);
            Way exporter = exporters.get(i);
            Subscription same = importer.to.subscribe("*");
            Subscription other = exporter.to.subscribe("*");
            sync(importer.from, importer.to);
            sync(exporter.from, exporter.to);
            assertThat(publish(importer.from, "news", importer.to)).isEqualTo(take(same));

            Subscription inbox = importer.from.subscribe(importer.from.createInbox());
            importer.from.publish("price", inbox.getSubject(), "apples".getBytes(UTF_8));
            Message request = other.nextMessage(TIMEOUT);
            assertThat(request.getData()).asString(UTF_8).isEqualTo("apples");
            exporter.to.publish(request.getReplyTo(), "3".getBytes(UTF_8));
            assertThat(inbox.nextMessage(TIMEOUT).getData()).asString(UTF_8).isEqualTo("3");

            sync(exporter.from, exporter.to);
            sync(importer.to, importer.from);
            assertThat(take(other)).isEmpty();
            assertThat(take(inbox)).isEmpty();
            same.unsubscribe();
            other.unsubscribe();
        }
    }

    private static void imports(TestNode node, String exporter, String subject, Import.Responses responses) {
        Import service = new Import(Import.Kind.SERVICE, exporter, SubjectMapping.of(subject, subject), responses);
        node.server.change("A", new AccountLimitsAndImports(AccountLimitsAndImports.Limits.NONE, List.of(service)));
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldCarryAnAccountThatAppearsAfterTheHandshake(Version version) throws Exception {
        ReferenceServer far = start(version, "far-1", ACCOUNTS + gateway("far", farPort, ""));
        TestNode near = named("near").dialling("far", farPort).start(resources);
        connect(near, far, "A");
        assertThat(near.server.accounts().contains("LATE")).isFalse();

        String late = "accounts {\n  LATE { users: [{ user: LATE, password: p }] }";
        far.configure(ACCOUNTS.replace("accounts {", late) + gateway("far", farPort, ""));
        far.reload();
        far.awaitLog("Reloaded server configuration");

        for (Way way : connect(near, far, "LATE").bothWays()) {
            Traffic.assertOneCopyForEachSubscription(way.from, way.to);
        }
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldDiscoverAThirdClusterAndTellOthersOfIt(Version version) throws Exception {
        int thirdPort = LoopbackPorts.free(1);
        String seed = "gateways: [{ name: far, url: \"nats://127.0.0.1:%d\" }]".formatted(farPort);
        ReferenceServer far = start(version, "far-1", ACCOUNTS + gateway("far", farPort, ""));
        ReferenceServer third = start(version, "third-1", ACCOUNTS + gateway("third", thirdPort, seed));
        sync(resources.connect(far.port(), "A"), resources.connect(third.port(), "A"));

        TestNode near = named("near").dialling("far", farPort).start(resources);
        connect(near, third, "A");

        ReferenceServer fourth =
                start(version, "fourth-1", ACCOUNTS + gateway("fourth", LoopbackPorts.free(1), dialling(near)));
        sync(resources.connect(fourth.port(), "A"), resources.connect(third.port(), "A"));
        await().untilAsserted(() -> assertThat(near.outbound()).containsExactly("far", "fourth", "third"));
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldRejectAnUnknownClusterAndPassNothingFromOneClusterToAnother(Version version) throws Exception {
        int thirdPort = LoopbackPorts.free(1);
        TestNode near =
                named("near").rejectingUnknown().dialling("far", farPort).start(resources);
        String onlyNear = "reject_unknown_cluster: true\n" + dialling(near);
        ReferenceServer far = start(version, "far-1", ACCOUNTS + gateway("far", farPort, onlyNear));
        ReferenceServer third = start(version, "third-1", ACCOUNTS + gateway("third", thirdPort, onlyNear));
        third.awaitLog("Connection to gateway \"near\" rejected");
        Pair withFar = connect(near, far, "A");
        assertThat(near.outbound()).containsExactly("far");

        near.reload(near.settings().dialling("third", thirdPort));
        Pair withThird = connect(near, third, "A");
        Subscription here = withFar.near.subscribe("news");
        List<Subscription> beyond = List.of(withThird.far.subscribe("news"), withThird.far.subscribe("news", "q"));
        sync(withThird.near, withThird.far);
        sync(withFar.far, withFar.near);

        assertThat(publish(withFar.far, "news", withFar.near)).isEqualTo(take(here));
        sync(withThird.near, withThird.far);
        assertThat(take(beyond.get(0))).isEmpty();
        assertThat(take(beyond.get(1))).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldLinkWithMutualTlsAndRefuseAnotherCertificate(Version version, @TempDir Path directory) throws Exception {
        TestKeys keys = TestKeys.generate(directory, "trusted", "localhost");
        TestKeys untrusted = TestKeys.generate(directory, "untrusted", "localhost");
        String tls = "advertise: localhost, tls { cert_file: '%s', key_file: '%s', ca_file: '%s', timeout: 60 }\n"
                .formatted(keys.certificateFile(), keys.keyFile(), keys.certificateFile());
        ReferenceServer far = start(version, "far-1", ACCOUNTS + gateway("far", farPort, tls));
        TestNode near = named("near")
                .withTls(tls(untrusted, keys))
                .dialling("far", "localhost:" + farPort)
                .start(resources);
        far.awaitLog("TLS gateway handshake error");
        assertThat(near.links()).isEmpty();

        near.reload(near.settings().withTls(tls(keys, keys)));

        connect(near, far, "A");
        assertThat(near.links()).hasSize(2).allMatch(link -> link.tlsVersion().equals("1.3"));

        TestNode suspicious = named("suspicious").withTls(tls(keys, untrusted)).start(resources);
        near.reload(near.settings().dialling("suspicious", "localhost:" + suspicious.port()));
        await().until(() -> suspicious.failedHandshakes() > 0);
        assertThat(suspicious.links()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldLinkOnlyWithTheRightPasswordAndPort(Version version) throws Exception {
        TestNode near = named("near").withLogin("u", "guess").start(resources);
        String login = "authorization { user: u, password: secret }\n";
        ReferenceServer far = start(version, "far-1", ACCOUNTS + gateway("far", farPort, login + dialling(near)));
        far.awaitLog("Authorization Violation");

        near.reload(near.settings().dialling("far", farPort).dialling("typo", far.port()));
        far.awaitLog("authentication error");
        assertThat(near.links()).allMatch(link -> link.identity().cluster().equals("far") && link.isDialled());

        near.reload(near.settings().withLogin("u", "secret"));
        connect(near, far, "A");
        assertThat(near.outbound()).containsExactly("far");
    }

    private static TlsSettings tls(TestKeys own, TestKeys authority) throws Exception {
        return new TlsSettings(
                List.of(new TlsSettings.Files(own.certificateFile(), own.keyFile())),
                authority.certificateFile(),
                TlsSettings.ClientCertificate.REQUIRED,
                "TLSv1.2",
                List.of(),
                List.of(),
                Set.of(),
                TIMEOUT_MILLIS,
                0,
                false,
                0,
                OcspPeerSettings.OFF);
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldLetAClientUseAJetStreamInAnotherCluster(Version version, @TempDir Path directory) throws Exception {
        ReferenceServer far = startJetStream(version, directory);
        Connection owner = resources.connect(far.port(), "A");
        // A request before the election of a leader gets no response, so requests are short and repeated.
        JetStreamManagement streams = owner.jetStreamManagement(
                JetStreamOptions.builder().requestTimeout(Duration.ofSeconds(2)).build());
        StreamConfiguration orders = StreamConfiguration.builder()
                .name("ORDERS")
                .subjects("orders.*")
                .storageType(StorageType.Memory)
                .build();
        await().ignoreExceptions().until(() -> streams.addStream(orders) != null);
        await().ignoreExceptions()
                .until(() -> streams.addOrUpdateConsumer(
                                "ORDERS",
                                ConsumerConfiguration.builder().durable("pull").build())
                        != null);
        await().ignoreExceptions()
                .until(() -> streams.addOrUpdateConsumer(
                                "ORDERS",
                                ConsumerConfiguration.builder()
                                        .durable("push")
                                        .deliverSubject("pushed")
                                        .build())
                        != null);
        TestNode near = named("near").dialling("far", farPort).start(resources);
        Connection client = connect(near, far, "A").near;

        await().until(() -> !request(client, "orders.eu", "apples").isStatusMessage());
        Message pushed = client.subscribe("pushed").nextMessage(TIMEOUT);
        Message pulled = await().until(
                        () -> request(client, "$JS.API.CONSUMER.MSG.NEXT.ORDERS.pull", "1"),
                        found -> !found.isStatusMessage());

        for (Message each : List.of(pushed, pulled)) {
            assertThat(each.getSubject()).isEqualTo("orders.eu");
            assertThat(each.getReplyTo()).startsWith("$JS.ACK.").doesNotContain("@");
            each.ack();
            String consumer = each.metaData().getConsumer();
            await().ignoreExceptions()
                    .until(() -> streams.getConsumerInfo("ORDERS", consumer)
                                    .getAckFloor()
                                    .getStreamSequence()
                            == 1);
        }

        imports(near, Account.SYSTEM, "$JS.API.>", new Import.Responses(false, TIMEOUT_MILLIS, true));
        assertThat(client.jetStreamManagement()
                        .getStreamInfo("ORDERS")
                        .getStreamState()
                        .getMsgCount())
                .isOne();
    }

    /** With a gateway, JetStream runs only in a cluster. */
    private ReferenceServer startJetStream(Version version, Path directory) throws Exception {
        int routePort = LoopbackPorts.free(2);
        String template = ACCOUNTS.replace("A {", "A { jetstream: enabled,") + """
                jetstream { store_dir: '%s' }
                cluster { name: far, listen: "127.0.0.1:%d", routes: ["nats://127.0.0.1:%d"] }
                """;
        String second = template.formatted(directory.resolve("2"), routePort + 1, routePort);
        start(version, "far-2", second + gateway("far", LoopbackPorts.free(1), ""));
        String first = template.formatted(directory.resolve("1"), routePort, routePort + 1);
        return start(version, "far-1", first + gateway("far", farPort, ""));
    }
}
