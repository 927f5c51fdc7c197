package io.stanchion.gateway.net;

import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Logins across a reload, and the identity of a client afterwards. */
class GatewayLoginTest {
    private static final String REFUSAL = "-ERR 'Authorization Violation'";

    /** The word "foo", hashed by the Python library bcrypt. */
    private static final Password HASHED = Password.of("$2a$11$2Z.OInpzc5ce1v8dzlqSleEEhkptpPJMIphHw9CkSsy.67dFqG1.S");

    private final User ann = User.withPassword("ann", Password.of("pw"));
    private final User bob = User.withPassword("bob", HASHED);
    private final Accounts accounts = new Accounts();
    private NatsServer server;

    @AfterEach
    void stop() {
        server.close();
    }

    private static GatewayConfig config(String noAuthUser, User... users) {
        return GatewayConfig.builder()
                .address("127.0.0.1", 0)
                .threads(1)
                .authenticator(new Authenticator(List.of(users), noAuthUser, TIMEOUT_MILLIS))
                .build();
    }

    private void start(GatewayConfig config) throws IOException {
        server = NatsServer.start(config, accounts, () -> false, () -> true);
    }

    /** Half of a surrogate pair is not a character, and has no UTF-8 form that bcrypt could hash. */
    @Test
    void shouldRefuseAPasswordThatCannotBeHashed() throws Exception {
        start(config("", bob));

        try (RawClient client = new RawClient(server.port())) {
            client.say("CONNECT {\"verbose\":false,\"user\":\"bob\",\"pass\":\"\\ud800\"}\r\nPING\r\n");
            assertThat(client.readLine()).isEqualTo(REFUSAL);
        }
    }

    @Test
    void shouldDisconnectClientsWithoutCredentialsWhenTheyHaveNoUserAnyMore() throws Exception {
        start(config("ann", ann));

        try (RawClient unauthenticated = RawClient.connected(server.port());
                RawClient known = new RawClient(server.port())) {
            known.say("CONNECT {\"verbose\":false,\"user\":\"ann\",\"pass\":\"pw\"}\r\nPING\r\n");
            assertThat(known.readLine()).isEqualTo("PONG");

            server.reconfigure(config("", ann));

            assertThat(unauthenticated.readLine()).isNull();
            known.say("PING\r\n");
            assertThat(known.readUntil("PONG")).isTrue();
        }
    }

    /** Some client libraries never reconnect after an error, and the credentials of this client are still valid. */
    @Test
    void shouldLetAClientLogInAgainWhenItsPasswordHasBecomeAHash() throws Exception {
        start(config("", User.withPassword("bob", Password.of("foo"))));
        String login = "CONNECT {\"verbose\":false,\"user\":\"bob\",\"pass\":\"foo\"}\r\nPING\r\n";

        try (RawClient client = new RawClient(server.port())) {
            client.say(login);
            assertThat(client.readLine()).isEqualTo("PONG");
            server.reconfigure(config("", bob));
            assertThat(client.readLine()).isNull();
        }
        try (RawClient again = new RawClient(server.port())) {
            again.say(login);
            assertThat(again.readLine()).isEqualTo("PONG");
        }
    }

    @Test
    void shouldDisconnectAClientWithoutAnErrorWhenItsUserIsRemoved() throws Exception {
        start(config("", ann, bob));

        try (RawClient removed = new RawClient(server.port())) {
            removed.say("CONNECT {\"verbose\":false,\"user\":\"ann\",\"pass\":\"pw\"}\r\nPING\r\n");
            assertThat(removed.readLine()).isEqualTo("PONG");

            server.reconfigure(config("", bob));

            assertThat(removed.readLine()).isNull();
        }
    }

    @Test
    void shouldDisconnectADirectClientWhenItsUserBeginsToRequireAProxy() throws Exception {
        start(config("ann", ann));
        try (RawClient before = RawClient.connected(server.port())) {
            server.reconfigure(config("ann", ann.requiringProxyIf(true)));
            assertThat(before.readLine()).isNull();
        }
        try (RawClient withoutConnect = new RawClient(server.port())) {
            withoutConnect.say("SUB a 1\r\nPING\r\n");
            assertThat(withoutConnect.readLine()).isEqualTo(REFUSAL);
        }
    }

    /** The client reconnects, and is then in the new account. */
    @Test
    void shouldDisconnectAClientWithoutAnErrorWhenItsUserHasMovedToAnotherAccount() throws Exception {
        start(config("", ann, bob));

        try (RawClient moved = new RawClient(server.port())) {
            moved.say("CONNECT {\"verbose\":false,\"user\":\"ann\",\"pass\":\"pw\"}\r\nPING\r\n");
            assertThat(moved.readLine()).isEqualTo("PONG");

            server.reconfigure(config("", ann.in("SHOP"), bob));

            assertThat(moved.readLine()).isNull();
        }
    }
}
