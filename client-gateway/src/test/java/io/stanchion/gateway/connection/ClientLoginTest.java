package io.stanchion.gateway.connection;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.fair.FairExecutor;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.junit.jupiter.api.Test;

/** What happens between CONNECT and its answer: a reload, or the end of the connection. */
class ClientLoginTest {
    private final User ann = User.withPassword("ann", Password.of("pw"));

    /** The password is "foo". */
    private final User bob =
            User.withPassword("bob", Password.of("$2a$11$2Z.OInpzc5ce1v8dzlqSleEEhkptpPJMIphHw9CkSsy.67dFqG1.S"));

    @Test
    void shouldRefuseAUserWhoIsRemovedDuringTheLogin() throws Exception {
        assertThat(loginOfBobDuringReloadTo(ann)).isEqualTo("-ERR 'Authorization Violation'\r\n");
    }

    @Test
    void shouldAcceptAUserWhoIsKeptByAReloadDuringTheLogin() throws Exception {
        assertThat(loginOfBobDuringReloadTo(ann, bob)).isEqualTo("PONG\r\n");
    }

    @Test
    void shouldLogAWrongPasswordOfAClientThatLeavesBeforeTheAnswer() {
        String lines = logged(authenticator(ann), client -> {
            client.write("CONNECT {\"user\":\"ann\",\"pass\":\"guess\"}\r\n");
            assertThat(client.read()).isEmpty();
        });

        assertThat(lines).containsOnlyOnce("authentication error - User \"ann\"");
    }

    @Test
    void shouldLogAWrongPasswordDuringAFloodOfOtherErrors() {
        String lines = logged(authenticator(ann), client -> {
            for (int i = 0; i < 1_001; i++) {
                client.gateway().clientErrors().write("flood");
            }
            client.write("CONNECT {\"user\":\"ann\",\"pass\":\"guess\"}\r\n");
        });

        assertThat(lines).containsOnlyOnce("authentication error - User \"ann\"");
    }

    @Test
    void shouldLogAClientThatLeavesBeforeItsPasswordIsChecked() {
        CompletableFuture<Void> left = new CompletableFuture<>();
        String lines = logged(authenticator(bob), client -> {
            client.gateway().authExecutor().execute("first", left::join);
            client.gateway().authExecutor().execute("second", left::join);
            client.write("CONNECT {\"user\":\"bob\",\"pass\":\"guess\"}\r\n");
        });
        left.complete(null);

        assertThat(lines).containsOnlyOnce("authentication error - User \"bob\" - the connection ended before");
    }

    /** What is logged until the connection is closed. */
    private static String logged(Authenticator authenticator, Consumer<EmbeddedClient> steps) {
        StringWriter lines = new StringWriter();
        Appender appender =
                WriterAppender.newBuilder().setName("lines").setTarget(lines).build();
        Logger logger = (Logger) LogManager.getRootLogger();
        appender.start();
        logger.addAppender(appender);
        try (EmbeddedClient client = new EmbeddedClient(new Accounts(), authenticator)) {
            steps.accept(client);
        } finally {
            logger.removeAppender(appender);
        }
        return lines.toString();
    }

    /** Blocks both login threads until the reload is done. Then one of them runs the comparison, and a marker task after it. */
    private String loginOfBobDuringReloadTo(User... users) throws Exception {
        CompletableFuture<Void> reloaded = new CompletableFuture<>();
        CompletableFuture<Void> compared = new CompletableFuture<>();
        try (EmbeddedClient client = new EmbeddedClient(new Accounts(), authenticator(bob))) {
            FairExecutor queue = client.gateway().authExecutor();
            queue.execute("first", reloaded::join);
            queue.execute("second", compared::join);

            client.write("CONNECT {\"verbose\":false,\"user\":\"bob\",\"pass\":\"foo\"}\r\nPING\r\n");
            client.port().setAuthenticator(authenticator(users));
            queue.execute("marker", () -> compared.complete(null));
            reloaded.complete(null);
            compared.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

            client.advanceTime(Duration.ofSeconds(1)); // a refusal is delayed
            return client.read();
        }
    }

    private static Authenticator authenticator(User... users) {
        return new Authenticator(List.of(users), "", Authenticator.TIMEOUT_MILLIS);
    }
}
