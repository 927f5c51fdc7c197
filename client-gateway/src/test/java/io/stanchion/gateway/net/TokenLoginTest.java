package io.stanchion.gateway.net;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.CalloutResponse;
import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.JwtPrincipal;
import io.stanchion.gateway.security.JwtVerifier;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.security.jwt.AccountJwt;
import io.stanchion.gateway.security.jwt.AccountJwtCache;
import io.stanchion.gateway.security.jwt.Issuer;
import io.stanchion.gateway.security.jwt.JwtAuthenticator;
import io.stanchion.gateway.security.jwt.OperatorJwt;
import io.stanchion.gateway.security.jwt.TrustedOperators;
import io.stanchion.gateway.wire.Credentials;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Clients that log in with credentials files, and the events that close their connections. */
class TokenLoginTest {
    private static final String NO_LIMITS = "'limits':{'subs':-1,'payload':-1,'conn':-1}";
    private static final String FREE = "'subs':-1,'payload':-1";

    private final Issuer operator = Issuer.operator();
    private final Issuer account = Issuer.account();
    private final Issuer user = Issuer.user();
    private final AccountJwtCache book = new AccountJwtCache();
    private final Accounts accounts = new Accounts();
    private final AtomicReference<Change> atNextRenewal = new AtomicReference<>();
    private NatsServer server;

    @FunctionalInterface
    private interface Change {
        void run() throws JwtException;
    }

    /** Lets a test change an account just after a login was checked against it, and before the client is in it. */
    private final class Interrupted implements JwtVerifier {
        private final JwtAuthenticator jwtAuthenticator;

        Interrupted(JwtAuthenticator jwtAuthenticator) {
            this.jwtAuthenticator = jwtAuthenticator;
        }

        @Override
        public JwtPrincipal check(Credentials shown, String nonce, String ip, ConnectionType type) throws JwtException {
            return jwtAuthenticator.check(shown, nonce, ip, type);
        }

        @Override
        public JwtPrincipal accept(CalloutResponse response, String ip, ConnectionType type) throws JwtException {
            return jwtAuthenticator.accept(response, ip, type);
        }

        @Override
        public CompletableFuture<String> tryFetchAccount(String key, String ip) {
            return jwtAuthenticator.tryFetchAccount(key, ip);
        }

        @Override
        public void listen(Consumer<String> listener) {
            jwtAuthenticator.listen(listener);
        }

        @Override
        public JwtPrincipal renew(JwtPrincipal before) throws JwtException {
            JwtPrincipal renewed = jwtAuthenticator.renew(before);
            Change change = atNextRenewal.getAndSet(null);
            if (change != null) {
                change.run();
            }
            return renewed;
        }
    }

    @BeforeEach
    void start() throws Exception {
        TrustedOperators trustedOperators =
                TrustedOperators.of(List.of(OperatorJwt.decode(operator.asOperator(""))), "", Set.of());
        Authenticator authenticator = Authenticator.withJwtVerifier(
                new Interrupted(new JwtAuthenticator(trustedOperators, book, Clock.systemUTC())), TIMEOUT_MILLIS);
        GatewayConfig config = GatewayConfig.builder()
                .address("127.0.0.1", 0)
                .threads(1)
                .proxyProtocol(true)
                .authenticator(authenticator)
                .build();
        server = NatsServer.start(config, accounts, () -> false, () -> true);
        know(NO_LIMITS);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private void know(String content) throws JwtException {
        book.put(AccountJwt.decode(operator.issueAccount(account, content)));
    }

    private static Options credentials(int port, String jwt, Issuer owner) {
        String file = "-----BEGIN NATS USER JWT-----\n" + jwt + "\n------END NATS USER JWT------\n\n"
                + "-----BEGIN USER NKEY SEED-----\n" + owner.seed() + "\n------END USER NKEY SEED------\n";
        return Options.builder()
                .connectionTimeout(TIMEOUT)
                .server("nats://127.0.0.1:" + port)
                .noReconnect()
                .authHandler(Nats.staticCredentials(file.getBytes(StandardCharsets.UTF_8)))
                .build();
    }

    /** Logs in without a signature, which the account allows. */
    private RawClient bearer(String more) throws Exception {
        RawClient client = new RawClient(server.port());
        String jwt = account.issueUser(user, FREE + ",'bearer_token':true" + more);
        client.say("CONNECT {\"verbose\":false,\"protocol\":1,\"jwt\":\"" + jwt + "\"}\r\nPING\r\n");
        return client;
    }

    @Test
    void shouldPutTheUserOfACredentialsFileIntoItsAccount() throws Exception {
        Issuer other = Issuer.account();
        Issuer bob = Issuer.user();
        book.put(AccountJwt.decode(operator.issueAccount(other, NO_LIMITS)));

        try (Connection ann = Nats.connect(credentials(server.port(), account.issueUser(user, FREE), user));
                Connection same = Nats.connect(credentials(server.port(), account.issueUser(bob, FREE), bob));
                Connection elsewhere = Nats.connect(credentials(server.port(), other.issueUser(bob, FREE), bob))) {
            Subscription heard = ann.subscribe("news");
            ann.flush(TIMEOUT);
            elsewhere.publish("news", "secret".getBytes(StandardCharsets.UTF_8));
            elsewhere.flush(TIMEOUT);
            same.publish("news", "public".getBytes(StandardCharsets.UTF_8));

            assertThat(heard.nextMessage(TIMEOUT).getData()).asString().isEqualTo("public");
        }
    }

    @Test
    void shouldAnswerEveryRefusalAlike() throws Exception {
        Issuer untrusted = Issuer.account();

        assertRefused(nonce -> signed(untrusted.issueUser(user, FREE), user.sign(nonce)));
        assertRefused(nonce -> signed(account.issueUser(user, FREE), untrusted.sign(nonce)));
        assertRefused(nonce -> "{}");
        assertRefused(nonce -> "{\"jwt\":\"a.b.c\"}");
        assertRefused(nonce -> "{\"user\":\"a\",\"pass\":\"b\"}");

        try (RawClient client = new RawClient(server.port())) {
            connect(client, nonce -> signed(account.issueUser(user, FREE), user.sign(nonce)));
            assertThat(client.readLine()).isEqualTo("PONG");
        }
    }

    private static String signed(String jwt, String signature) {
        return "{\"verbose\":false,\"jwt\":\"" + jwt + "\",\"sig\":\"" + signature + "\"}";
    }

    private static void connect(RawClient client, UnaryOperator<String> optionsForNonce) throws IOException {
        assertThat(client.info()).contains("\"auth_required\":true", "\"nonce\":");
        String nonce = client.info().replaceFirst(".*\"nonce\":\"([^\"]+)\".*", "$1");
        client.say("CONNECT " + optionsForNonce.apply(nonce) + "\r\nPING\r\n");
    }

    /** Without jnats, which reports a refusal only when its connection timeout has expired. */
    private void assertRefused(UnaryOperator<String> optionsForNonce) throws IOException {
        try (RawClient client = new RawClient(server.port())) {
            connect(client, optionsForNonce);
            assertThat(client.readLine()).isEqualTo("-ERR 'Authorization Violation'");
            assertThat(client.readLine()).isNull();
        }
    }

    @Test
    void shouldNotifyTheClientWhenItsLoginExpires() throws Exception {
        int lifetimeSeconds = 2;
        while (!logInAndExpire(lifetimeSeconds)) {
            lifetimeSeconds *= 2;
        }
    }

    /** Returns false if the token had expired before the login was answered. */
    private boolean logInAndExpire(int lifetimeSeconds) throws Exception {
        long soon = Instant.now().getEpochSecond() + lifetimeSeconds;
        String jwt = account.issue(user.id(), "'exp':" + soon, "'type':'user','version':2,'bearer_token':true," + FREE);
        try (RawClient client = new RawClient(server.port())) {
            client.say("CONNECT {\"verbose\":false,\"jwt\":\"" + jwt + "\"}\r\nPING\r\n");

            String answer = client.readLine();
            if (Instant.now().getEpochSecond() >= soon) {
                return false;
            }
            assertThat(answer).isEqualTo("PONG");
            assertThat(client.readLine()).isEqualTo("-ERR 'User Authentication Expired'");
            assertThat(client.readLine()).isNull();
            assertThat(Instant.now()).isAfterOrEqualTo(Instant.ofEpochSecond(soon));
            return true;
        }
    }

    @Test
    void shouldEndConnectionsWhenTheirAccountChanges() throws Exception {
        try (RawClient client = bearer("")) {
            assertThat(client.readUntil("PONG")).isTrue();
            know(NO_LIMITS + ",'revocations':{'" + user.id() + "':100}");
            assertThat(client.readUntil("-ERR 'User Authentication Revoked'")).isTrue();
        }
        know(NO_LIMITS);
        try (RawClient client = bearer("")) {
            assertThat(client.readUntil("PONG")).isTrue();
            book.remove(account.id());
            assertThat(client.readUntil("-ERR 'Account Authentication Expired'"))
                    .isTrue();
        }
    }

    @Test
    void shouldEndAConnectionWhoseAccountChangesWhileItIsLoggingIn() throws Exception {
        atNextRenewal.set(() -> know(NO_LIMITS + ",'revocations':{'" + user.id() + "':100}"));

        try (RawClient client = bearer("")) {
            assertThat(client.readUntil("-ERR 'User Authentication Revoked'")).isTrue();
        }
    }

    @Test
    void shouldKeepTheOldestConnectionsWhenAnAccountMayHaveFewer() throws Exception {
        try (RawClient first = bearer("")) {
            assertThat(first.readUntil("PONG")).isTrue();
            try (RawClient second = bearer("")) {
                assertThat(second.readUntil("PONG")).isTrue();
                know("'limits':{'subs':-1,'payload':-1,'conn':1}");
                assertThat(second.readUntil("-ERR 'maximum account active connections exceeded'"))
                        .isTrue();
            }
            first.say("PING\r\n");
            assertThat(first.readUntil("PONG")).isTrue();
        }
    }

    @Test
    void shouldKeepToTheLimitsOfUserAndAccount() throws Exception {
        know("'limits':{'subs':1,'payload':4,'conn':1}");

        try (RawClient client = bearer("")) {
            assertThat(client.readLine()).isEqualTo("PONG");
            assertThat(client.readLine()).contains("\"max_payload\":4", "\"remote_account\":\"" + account.id() + "\"");
            try (RawClient second = bearer("")) {
                assertThat(second.readLine()).isEqualTo("-ERR 'maximum account active connections exceeded'");
            }
            client.say("SUB a 1\r\nSUB b 2\r\nPUB a 4\r\n1234\r\n");
            assertThat(client.readLine()).isEqualTo("-ERR 'maximum subscriptions exceeded'");
            assertThat(client.readLine()).isEqualTo("MSG a 1 4");
            assertThat(client.readLine()).isEqualTo("1234");
            client.say("PUB a 5\r\n12345\r\n");
            assertThat(client.readLine()).isEqualTo("-ERR 'Maximum Payload Violation'");
        }
    }

    @Test
    void shouldCheckTheSourceNetworksAgainstTheAddressInAProxyHeader() throws Exception {
        for (String network : List.of("192.0.2.0/24", "127.0.0.0/8")) {
            String jwt = account.issueUser(user, FREE + ",'bearer_token':true,'src':['" + network + "']");
            try (RawClient client = new RawClient(server.port())) {
                client.say("PROXY TCP4 192.0.2.7 127.0.0.1 1 2\r\nCONNECT {\"jwt\":\"" + jwt + "\"}\r\nPING\r\n");

                assertThat(client.readUntil("PONG")).isEqualTo(network.startsWith("192"));
            }
        }
    }
}
