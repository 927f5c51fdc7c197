package io.stanchion.node.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.AuthHandler;
import io.nats.client.Nats;
import io.stanchion.testkit.TestAccountServer;
import io.stanchion.testkit.TestOperator;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.Test;

/** A cluster that fetches its accounts from the account server in the JWT of its operator. */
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

    private static RawNatsClient logIn(TestCluster cluster, int node, TestOperator account) throws Exception {
        AuthHandler user = Nats.staticCredentials(account.credentials());
        RawNatsClient client = RawNatsClient.silent(cluster.nodes().get(node).clientPort());
        String nonce = client.nextLine().replaceFirst(".*\"nonce\":\"([^\"]+)\".*", "$1");
        String signature = Base64.getUrlEncoder().encodeToString(user.sign(nonce.getBytes(StandardCharsets.US_ASCII)));
        client.send("CONNECT {\"verbose\":false,\"jwt\":\"%s\",\"sig\":\"%s\"}"
                .formatted(new String(user.getJWT()), signature));
        return client;
    }
}
