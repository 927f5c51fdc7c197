package io.stanchion.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.NoResponders;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.jetstream.ReplyAddress;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a connection of the unrestricted user root accepts from JetStream. */
class JetStreamRecipientTest {
    private static final Login ROOT = new Login("root", false);
    private static final Login ANN = new Login("ann", true);

    private final Accounts accounts = new Accounts();
    private final EmbeddedClient client = new EmbeddedClient(
            accounts,
            new Authenticator(List.of(User.withPassword("root", Password.of("pw"))), "", Authenticator.TIMEOUT_MILLIS));

    @BeforeEach
    void subscribe() {
        client.write("CONNECT {\"verbose\":false,\"user\":\"root\",\"pass\":\"pw\"}\r\nSUB orders 1\r\n");
        client.read();
    }

    @AfterEach
    void close() {
        client.close();
    }

    private boolean receives(AuthorizedRecipient recipient) {
        accounts.global()
                .router()
                .publish(
                        new Message(Subject.of("orders"), null, 0, Unpooled.EMPTY_BUFFER, Term.of(1), null, recipient));
        return !client.read().isEmpty();
    }

    @Test
    void shouldDropWhatAUserHasJetStreamSendToASubjectThatIsForbiddenToIt() {
        assertThat(receives(AuthorizedRecipient.ofJetStream(ANN, true))).isFalse();
        assertThat(receives(AuthorizedRecipient.ofJetStream(ANN, false))).isTrue();
    }

    @Test
    void shouldKeepJetStreamOutOfAStreamingInbox() {
        assertThat(receives(AuthorizedRecipient.ofJetStream(ROOT, false))).isTrue();
        assertThat(receives(AuthorizedRecipient.ofJetStream(ROOT, false))).isTrue();

        assertThat(receives(new AuthorizedRecipient(ROOT))).isTrue();

        assertThat(receives(AuthorizedRecipient.ofJetStream(ROOT, false))).isFalse();
    }

    @Test
    void shouldPassOnNoRespondersOnlyIfTheClientHasAskedForIt() {
        try (EmbeddedClient asking = new EmbeddedClient(accounts, Authenticator.OPEN)) {
            asking.write("CONNECT {\"verbose\":false,\"headers\":true,\"no_responders\":true}\r\nSUB orders 1\r\n");
            asking.read();
            byte[] status = NoResponders.headerBlock(Subject.of("$JS.ACK.S"));

            accounts.global()
                    .router()
                    .publish(new ReplyAddress(Subject.of("orders"), AuthorizedRecipient.ofJetStream(ROOT, false))
                            .message(status.length, Unpooled.wrappedBuffer(status)));

            assertThat(asking.read()).contains("NATS/1.0 503");
            assertThat(client.read()).isEmpty();
        }
    }
}
