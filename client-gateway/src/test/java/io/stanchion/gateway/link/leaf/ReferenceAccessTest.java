package io.stanchion.gateway.link.leaf;

import static io.stanchion.gateway.link.leaf.LeafNetwork.config;
import static io.stanchion.gateway.link.leaf.LeafNetwork.hubConfig;
import static io.stanchion.gateway.link.leaf.LeafNetwork.remote;
import static io.stanchion.gateway.link.leaf.LeafNetwork.rules;
import static io.stanchion.gateway.link.leaf.LeafNetwork.subjects;
import static io.stanchion.gateway.link.leaf.LeafNetwork.user;
import static io.stanchion.gateway.link.leaf.LeafNetwork.users;
import static io.stanchion.gateway.link.leaf.TestClient.received;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Nats;
import io.nats.client.Subscription;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.link.leaf.LeafConfig.Listener;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.TestKeys;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.jwt.Issuer;
import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.gateway.security.tls.OutboundTlsSettings;
import io.stanchion.gateway.security.tls.TlsIdentity.Named;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.security.tls.TlsSettings.ClientCertificate;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Logins, TLS, permissions and loops between one node and a real server. NKeys and TLS before INFO need a server newer than 2.9. */
@InSuite(Suite.LINKS)
class ReferenceAccessTest {
    @TempDir
    private static Path directory;

    private static TestKeys hubKeys;
    private static TestKeys spokeKeys;

    @AutoClose
    private final LeafNetwork network = new LeafNetwork();

    private final int port = LoopbackPorts.free(1);

    @BeforeAll
    static void generateKeys() throws Exception {
        hubKeys = TestKeys.generate(directory, "hub", "localhost");
        spokeKeys = TestKeys.generate(directory, "spoke", "edge.example");
    }

    private ReferenceServer dial(Version version, String login, TestLeafNode hub, String more) throws Exception {
        return network.referenceSpoke(
                version, "{ url: \"nats-leaf://%slocalhost:%d\"\n%s }".formatted(login, hub.leafPort(), more), "");
    }

    /** A subscription at the real server becomes known here. */
    private void assertLinked(TestLeafNode node, String account, TestClient far) {
        far.nats().subscribe("linked");
        await().until(() -> node.router(account).hasInterest(Subject.of("linked")));
    }

    private void assertLinked(TestLeafNode node, String account, ReferenceServer reference) throws Exception {
        assertLinked(node, account, network.client(reference.port()));
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldAcceptASpokeWithTheRightPasswordOnly(Version version) throws Exception {
        TestLeafNode hub = network.node(
                "hub",
                Authenticator.OPEN,
                hubConfig(TlsSettings.OFF, user("edge", Permissions.ALL).in("SHOP")));

        dial(version, "edge:wrong@", hub, "").awaitLog("Authorization Violation");
        assertThat(hub.links()).isEmpty();

        assertLinked(hub, "SHOP", dial(version, "edge:secret@", hub, ""));
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldLogInWithAPasswordOnceAReloadHasCorrectedIt(Version version) throws Exception {
        ReferenceServer hub =
                network.referenceHub(version, port, "authorization { user: edge, password: \"p@ss\" }", "");
        TestLeafNode spoke = network.spoke(remote("edge:wrong@127.0.0.1:" + port));
        hub.awaitLog("authentication error");

        spoke.reconfigure(
                config(Listener.OFF, remote("edge:p%40ss@127.0.0.1:" + port).build()));

        assertLinked(spoke, Account.GLOBAL, hub);
    }

    @Test
    void shouldUseATokenInBothRoles() throws Exception {
        TestLeafNode ourHub = network.hub(users(User.withToken(Password.of("t0ken"))));
        assertLinked(ourHub, Account.GLOBAL, dial(Version.LATEST, "t0ken@", ourHub, ""));

        ReferenceServer hub = network.referenceHub(Version.LATEST, port, "", "authorization { token: t0ken }");
        TestClient far =
                network.add(new TestClient(TestClient.options(hub.port()).token("t0ken".toCharArray())));
        assertLinked(network.spoke(remote("t0ken@127.0.0.1:" + port)), Account.GLOBAL, far);
    }

    @Test
    void shouldUseAnNkeyInBothRoles() throws Exception {
        Issuer key = Issuer.user();
        User edge = new User(key.id(), null, Nkey.parse(key.id()), Permissions.ALL, Set.of());
        TestLeafNode ourHub = network.node("hub", Authenticator.OPEN, hubConfig(TlsSettings.OFF, edge));
        assertLinked(ourHub, Account.GLOBAL, dial(Version.LATEST, "", ourHub, "nkey: " + key.seed()));

        ReferenceServer hub =
                network.referenceHub(Version.LATEST, port, "authorization { nkey: " + key.id() + " }", "");
        assertLinked(network.spoke(remote(port).nkeySeed(key.seed())), Account.GLOBAL, hub);
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldAcceptACredentialsFileUntilItsUserIsRevoked(Version version) throws Exception {
        JwtAccount account = new JwtAccount();
        account.issue(1, false);
        TestLeafNode hub = network.hub(account.authenticator());
        String file = account.writeCredentials(directory.resolve("edge.creds"));
        ReferenceServer spoke = dial(version, "", hub, "credentials: \"" + file + "\"");
        assertLinked(hub, account.id(), spoke);

        account.issue(1, true);

        spoke.awaitLog("User Authentication Revoked");
        spoke.awaitLog("Authorization Violation");
        assertThat(hub.links()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldLogInWithACredentialsFileThatIsReadAtEachAttempt(Version version) throws Exception {
        JwtAccount account = new JwtAccount();
        String client = account.writeClientCredentials(directory.resolve("client.creds"));
        String streaming = version == Version.V2_9 ? "streaming { id: unused, credentials: \"" + client + "\" }" : "";
        ReferenceServer hub = network.referenceHub(version, port, "", account.issue(-1, false) + streaming);
        Path file = directory.resolve("edge.creds");
        TestLeafNode spoke = network.spoke(remote(port).credentialsFile(new JwtAccount().writeCredentials(file)));
        hub.awaitLog("authentication error");

        account.writeCredentials(file);

        TestClient far =
                network.add(new TestClient(TestClient.options(hub.port()).authHandler(Nats.credentials(client))));
        assertLinked(spoke, Account.GLOBAL, far);
    }

    @ParameterizedTest
    @CsvSource({"V2_9, false", "LATEST, false", "LATEST, true"})
    void shouldAcceptASpokeByItsCertificate(Version version, boolean isTlsFirst) throws Exception {
        TlsSettings tls = new TlsSettings(
                List.of(new TlsSettings.Files(hubKeys.certificateFile(), hubKeys.keyFile())),
                spokeKeys.certificateFile(),
                ClientCertificate.IS_LOGIN,
                "TLSv1.2",
                List.of(),
                List.of(),
                Set.of(),
                TIMEOUT_MILLIS,
                isTlsFirst ? TlsSettings.ALWAYS : 0,
                false,
                0,
                OcspPeerSettings.OFF);
        User edge = new User("edge.example", null, null, Permissions.ALL, Set.of(), "SHOP");
        TestLeafNode hub = network.node("hub", Authenticator.OPEN, hubConfig(tls, edge));

        ReferenceServer spoke = dial(version, "", hub, tlsBlock(spokeKeys, hubKeys, isTlsFirst, ""));

        assertLinked(hub, "SHOP", spoke);
    }

    @ParameterizedTest
    @CsvSource({"V2_9, false", "LATEST, false", "LATEST, true"})
    void shouldDialWithTlsAndRefuseAHubWithAnUntrustedCertificate(Version version, boolean isTlsFirst)
            throws Exception {
        ReferenceServer hub =
                network.referenceHub(version, port, tlsBlock(hubKeys, spokeKeys, isTlsFirst, "verify: true"), "");
        TestLeafNode spoke = network.spoke(tlsRemote(spokeKeys, isTlsFirst));
        hub.awaitLog("handshake error");
        assertThat(spoke.links()).isEmpty();

        spoke.reconfigure(config(Listener.OFF, tlsRemote(hubKeys, isTlsFirst).build()));

        assertLinked(spoke, Account.GLOBAL, hub);
    }

    private static String tlsBlock(TestKeys own, TestKeys trusted, boolean isFirst, String more) throws Exception {
        return "tls { cert_file: \"%s\", key_file: \"%s\", ca_file: \"%s\", timeout: 30\n%s\n%s }"
                .formatted(
                        own.certificateFile(),
                        own.keyFile(),
                        trusted.certificateFile(),
                        isFirst ? "handshake_first: true" : "",
                        more);
    }

    private LeafRemoteBuilder tlsRemote(TestKeys trusted, boolean isFirst) throws Exception {
        OutboundTlsSettings files = new OutboundTlsSettings(
                new Named("cert_file", spokeKeys.certificateFile()),
                new Named("key_file", spokeKeys.keyFile()),
                new Named("ca_file", trusted.certificateFile()),
                false);
        return remote("localhost:" + port)
                .tls(new LeafRemoteConfig.Tls(files, TIMEOUT_MILLIS, isFirst, OcspPeerSettings.OFF));
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldBoundASpokeByThePermissionsOfItsUserAndByItsDenyLists(Version version) throws Exception {
        Permissions restricted = new Permissions(
                rules("up.*, sync.*, _INBOX.>, !up.secret"), rules("down.*, sync.*, _INBOX.>, !down.secret"), 0, 0);
        TestLeafNode hub = network.hub(users(user("edge", restricted), user("ann", Permissions.ALL)));
        ReferenceServer spoke =
                dial(version, "edge:secret@", hub, "deny_exports: [up.local], deny_imports: [down.local]");

        assertBounded(hub, network.client(hub.clientPort(), "ann"), network.client(spoke.port()));
    }

    /** Services, JetStream, mappings and gateways add interest of their own, of which a new link announces some without a check. */
    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldNeverTakeARealSpokeForALiar(Version version, @TempDir Path store) throws Exception {
        Permissions restricted =
                new Permissions(rules("up.*, sync.*, _INBOX.>"), rules("down.*, sync.*, _INBOX.>"), 0, 0);
        Authenticator users = users(user("edge", restricted), user("ann", Permissions.ALL));
        TestLeafNode hub = network.hub(users);
        String remote = "{ url: \"nats-leaf://edge:secret@127.0.0.1:%d\", account: A }".formatted(hub.leafPort());
        ReferenceServer spoke = network.referenceSpoke(version, remote, """
                jetstream { domain: far, store_dir: "%s" }
                accounts {
                  A { users: [{ user: a, password: secret }], jetstream: enabled, exports: [{ service: quote }], mappings { old: new }
                      imports: [{ stream { account: B, subject: "up.*" }, prefix: imported }] }
                  B { users: [{ user: b, password: secret }], exports: [{ stream: "up.*" }], imports: [{ service { account: A, subject: quote } }] }
                }
                no_auth_user: b
                """.formatted(store));
        TestClient near = network.client(hub.clientPort(), "ann");
        TestClient far = network.client(spoke.port(), "a");
        Subscription all = near.nats().subscribe(">");
        far.serve("quote");
        Stream.of(">", "*.*.*", "down.*.*", "secret.>").forEach(far.nats()::subscribe);
        far.nats().flush(TIMEOUT);
        TestClient importer = network.client(spoke.port(), "b");
        assertThat(importer.nats().request("quote", null)).succeedsWithin(TIMEOUT);
        far.syncWith(near);

        hub.changeClients(users(user("ann", Permissions.ALL)));
        spoke.awaitLog("Authorization Violation");
        hub.changeClients(users);
        far.syncWith(near);
        far.nats().jetStreamManagement().getStreamNames();
        importer.publish("up.imported");
        importer.nats().flush(TIMEOUT);
        far.publish("secret", "old", "up.new");
        far.syncWith(near);

        assertThat(received(all))
                .filteredOn(subject -> !subject.matches("(sync|_INBOX)\\..*"))
                .containsExactly("up.new");
        assertThat(spoke.log()).doesNotContain("Permissions Violation");
        network.close(); // before the directory is deleted
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldLetASpokeDetectThatItReachesThisHubOnTwoPaths(Version version) throws Exception {
        TestLeafNode hub = network.hub(Authenticator.OPEN);
        String remote = "{ url: \"nats-leaf://127.0.0.1:%d\" }";
        ReferenceServer middle =
                network.referenceHub(version, port, "remotes: [" + remote.formatted(hub.leafPort()) + "]", "");

        ReferenceServer bottom =
                network.referenceSpoke(version, remote.formatted(port) + "\n" + remote.formatted(hub.leafPort()), "");

        await().until(() -> (bottom.log() + middle.log()).contains("Loop detected"));
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldKeepItsLinkWhenAClientExceedsThePermissionsOfTheLink(Version version) throws Exception {
        ReferenceServer hub = network.referenceHub(version, port, "", """
                authorization { users: [
                  { user: ann, password: secret }
                  { user: edge, password: secret, permissions {
                    publish { allow: ["up.*", "sync.*", "_INBOX.>"], deny: ["up.secret"] }
                    subscribe { allow: ["down.*", "sync.*", "_INBOX.>", "other packers", "$KV.>"], deny: ["down.secret"] }
                  } }
                ] }
                no_auth_user: ann
                """);
        TestLeafNode spoke = network.spoke(remote("edge:secret@127.0.0.1:" + port)
                .denyExports(subjects("up.local"))
                .denyImports(subjects("down.local")));

        assertBounded(spoke, network.client(hub.port()), network.client(spoke.clientPort()));
    }

    private static void assertBounded(TestLeafNode node, TestClient atHub, TestClient atSpoke) throws Exception {
        atHub.syncWith(atSpoke);
        List<Long> links = node.links();
        Subscription up = atHub.nats().subscribe("up.>");
        Subscription down = atSpoke.nats().subscribe("down.>");
        List<Subscription> forbidden = List.of(
                atSpoke.nats().subscribe("down.secret"),
                atSpoke.nats().subscribe("down.local"),
                atSpoke.nats().subscribe("other"),
                atSpoke.nats().subscribe("other", "packers"),
                atSpoke.nats().subscribe("$KV.b.k"),
                atHub.nats().subscribe("up.secret"));
        atSpoke.syncWith(atHub);
        atHub.syncWith(atSpoke);

        atSpoke.publish("up.secret", "up.local", "up.too.long", "up.new");
        atHub.publish("down.secret", "down.local", "down.too.long", "other", "$KV.b.k", "down.new");
        atSpoke.syncWith(atHub);
        atHub.syncWith(atSpoke);

        assertThat(received(up)).containsExactly("up.new");
        assertThat(received(down)).containsExactly("down.new");
        assertThat(forbidden).allMatch(subscription -> subscription.getPendingMessageCount() == 0);
        assertThat(node.links()).isEqualTo(links);
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldRefuseALoopAndWaitThirtySecondsBeforeItDialsAgain(Version version) throws Exception {
        LeafConfig asHub = hubConfig(TlsSettings.OFF);
        TestLeafNode node = network.node("node", Authenticator.OPEN, asHub);
        String back = "remotes: [{ url: \"nats-leaf://127.0.0.1:%d\" }]".formatted(node.leafPort());
        ReferenceServer reference = network.referenceHub(version, port, back, "");
        assertLinked(node, Account.GLOBAL, reference);
        long startNanos = System.nanoTime();

        node.reconfigure(config(asHub.listener(), remote(port).build()));

        await().until(() -> count(reference, "Leafnode connection created") > 2);
        assertThat(reference.log()).contains("Loop detected");
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(Duration.ofSeconds(30));
    }

    private static long count(ReferenceServer server, String text) throws IOException {
        return server.log().lines().filter(line -> line.contains(text)).count();
    }
}
