package io.stanchion.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.client.AuthHandler;
import io.nats.client.Nats;
import io.stanchion.gateway.security.tls.CertificateAuthority;
import io.stanchion.gateway.security.tls.CertificateAuthority.Names;
import io.stanchion.node.config.AccountServerConfig;
import io.stanchion.systemtests.fixture.RawNatsClient;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.TestAccountServer;
import io.stanchion.testkit.TestOperator;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

/** Nodes that fetch their accounts from an account server. */
@Execution(CONCURRENT)
@InSuite(Suite.OPERATIONS)
class AccountServerIT {
    @Test
    void shouldFetchAnAccountAtItsFirstLoginAndRevokeItsUsersOnAllNodes() throws Exception {
        TestOperator system = new TestOperator();
        TestOperator orders = system.withNewAccount();
        try (TestAccountServer server = new TestAccountServer()) {
            server.put(system.accountId(), system.accountJwt());
            server.put(orders.accountId(), orders.accountJwt());
            String operator = system.operatorJwt(",\"system_account\":\"%s\",\"account_server_url\":\"%s\""
                    .formatted(system.accountId(), server.url().replace("/accounts/", "")));
            try (TestCluster cluster =
                            TestCluster.startWith(TestCluster.LONG_LOGIN_TIMEOUT + "operator: " + operator + "\n", 3);
                    RawNatsClient admin = logIn(cluster, 0, system);
                    RawNatsClient first = logIn(cluster, 1, orders);
                    RawNatsClient second = logIn(cluster, 2, orders);
                    RawNatsClient unknown = logIn(cluster, 0, system.withNewAccount())) {
                admin.roundTrip();
                first.roundTrip();
                second.roundTrip();
                assertThat(unknown.nextLine()).isEqualTo("-ERR 'Authorization Violation'");

                String revoked = orders.accountJwt(2, ",\"revocations\":{\"*\":" + Integer.MAX_VALUE + "}");
                admin.publish(
                        "$SYS.ACCOUNT." + orders.accountId() + ".CLAIMS.UPDATE",
                        null,
                        revoked.getBytes(StandardCharsets.US_ASCII));

                assertThat(first.nextLine()).isEqualTo("-ERR 'User Authentication Revoked'");
                assertThat(second.nextLine()).isEqualTo("-ERR 'User Authentication Revoked'");
            }
        }
    }

    @Test
    void shouldUseChangedFilesOfResolverTlsWithoutASignal(@TempDir Path directory) throws Exception {
        CertificateAuthority authority = CertificateAuthority.create(directory.resolve("authority"), Instant.now());
        Path serverFiles = directory.resolve("server");
        Path nodeFiles = directory.resolve("node");
        authority.issue("localhost", serverFiles);
        CertificateAuthority.create(directory.resolve("other"), Instant.now()).issue("node", nodeFiles);
        TestOperator orders = new TestOperator();
        try (TestAccountServer server = TestAccountServer.withMutualTls(AccountServerConfig.tls(
                        serverFiles.resolve(Names.CERTIFICATE).toString(),
                        serverFiles.resolve(Names.KEY).toString(),
                        serverFiles.resolve(Names.AUTHORITY).toString(),
                        false)
                .newContext())) {
            server.put(orders.accountId(), orders.accountJwt());
            String settings = """
                    operator: %s
                    resolver: URL(%s)
                    resolver_tls { cert_file: "%s", key_file: "%s", ca_file: "%s" }
                    """.formatted(
                            orders.operatorJwt(""),
                            server.url(),
                            nodeFiles.resolve(Names.CERTIFICATE),
                            nodeFiles.resolve(Names.KEY),
                            nodeFiles.resolve(Names.AUTHORITY));
            try (TestCluster cluster = TestCluster.startWith(TestCluster.LONG_LOGIN_TIMEOUT + settings, 1)) {
                assertThat(answerToLogin(cluster, orders)).isEqualTo("-ERR 'Authorization Violation'");

                for (String name : List.of(Names.CERTIFICATE, Names.KEY, Names.AUTHORITY)) {
                    Files.write(nodeFiles.resolve(name), Files.readAllBytes(serverFiles.resolve(name)));
                }

                await().until(() -> answerToLogin(cluster, orders), "PONG"::equals);
            }
        }
    }

    @Test
    void shouldFetchTheAccountOfALeafNodeAtItsLogin(@TempDir Path directory) throws Exception {
        TestOperator operator = new TestOperator();
        int port = LoopbackPorts.free(1);
        try (TestAccountServer server = new TestAccountServer();
                TestCluster cluster =
                        TestCluster.startWith("""
                        operator: %s
                        resolver: URL(%s)
                        leafnodes { listen: "127.0.0.1:%d" }
                        """.formatted(operator.operatorJwt(""), server.url(), port), 1)) {
            for (Version version : Version.values()) {
                TestOperator shop = operator.withNewAccount();
                server.put(shop.accountId(), shop.accountJwt());
                String remote = "leafnodes { remotes: [{ url: \"nats-leaf://127.0.0.1:%d\", credentials: \"%s\" }] }"
                        .formatted(port, Files.write(directory.resolve(version + ".creds"), shop.credentials()));

                try (ReferenceServer spoke = ReferenceServer.start(version, version.name(), remote)) {
                    await().until(() ->
                            cluster.nodes().get(0).page("/leafz").toString().contains(shop.accountId()));
                    assertThat(spoke.log()).doesNotContain("Authorization Violation");
                }
            }
        }
    }

    @Test
    void shouldFetchAnAccountWithJetStreamThatItHasMissedWithoutALogin() throws Exception {
        TestOperator orders = new TestOperator();
        try (TestAccountServer server = new TestAccountServer();
                TestCluster cluster = TestCluster.startWith(
                        TestCluster.LONG_LOGIN_TIMEOUT
                                + "jetstream {}\noperator: %s\nresolver: URL(%s)\n"
                                        .formatted(orders.operatorJwt(""), server.url()),
                        3)) {
            server.put(
                    orders.accountId(),
                    orders.accountJwt(1, ",\"limits\":{\"conn\":-1,\"subs\":-1,\"payload\":-1,\"disk_storage\":-1}"));
            TestNode absent = cluster.awaitFollower();
            absent.stopAbruptly();
            try (RawNatsClient client = logIn(cluster, cluster.nodes().indexOf(cluster.awaitLeader()), orders)) {
                client.roundTrip();
            }

            cluster.restart(absent);

            await().until(() -> Files.exists(absent.data().resolve("accounts/" + orders.accountId() + ".jwt")));
        }
    }

    private static String answerToLogin(TestCluster cluster, TestOperator account) throws Exception {
        try (RawNatsClient client = logIn(cluster, 0, account, "\r\nPING")) {
            return client.nextLine();
        }
    }

    private static RawNatsClient logIn(TestCluster cluster, int node, TestOperator account) throws Exception {
        return logIn(cluster, node, account, "");
    }

    /** @param more is sent with the CONNECT, because the node may close the connection before a second write */
    private static RawNatsClient logIn(TestCluster cluster, int node, TestOperator account, String more)
            throws Exception {
        AuthHandler user = Nats.staticCredentials(account.credentials());
        RawNatsClient client = RawNatsClient.silent(cluster.nodes().get(node).clientPort());
        String nonce = client.nextLine().replaceFirst(".*\"nonce\":\"([^\"]+)\".*", "$1");
        String signature = Base64.getUrlEncoder().encodeToString(user.sign(nonce.getBytes(StandardCharsets.US_ASCII)));
        client.send("CONNECT {\"verbose\":false,\"jwt\":\"%s\",\"sig\":\"%s\"}%s"
                .formatted(new String(user.getJWT()), signature, more));
        return client;
    }
}
