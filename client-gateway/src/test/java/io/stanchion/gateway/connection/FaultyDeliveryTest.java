package io.stanchion.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.limit.IsolatedFaults.Unit;
import io.stanchion.limit.Limit;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FaultyDeliveryTest {
    private final Accounts accounts = new Accounts();
    private final Router router = accounts.global().router();

    @AutoClose
    private final EmbeddedClient client = new EmbeddedClient(accounts, Authenticator.OPEN);

    @BeforeEach
    void subscribe() {
        client.write("CONNECT {\"verbose\":false}\r\nSUB > 1\r\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b", "a\tb", "a\rb", "a\nMSG"})
    void shouldWriteNoSubjectOrReplyWithWhiteSpace(String name) {
        router.publish(new Message(Subject.of(name), null, 0, Unpooled.EMPTY_BUFFER));
        router.publish(new Message(Subject.of("a"), Subject.of(name), 0, Unpooled.EMPTY_BUFFER));
        router.publish(new MessagePage(Subject.of(name), new byte[1], new int[] {1}, Term.of(1), null));
        router.publish(storedUnder("first", name, "last"));

        assertThat(client.read().lines().filter(line -> !line.isEmpty()))
                .containsExactly("MSG first 1 $JS.ACK.S.C.1.1.1.1.0 0", "MSG last 1 $JS.ACK.S.C.1.1.1.1.0 0");
        assertThat(router.limitCounters().count(Limit.MALFORMED_SUBJECT)).isEqualTo(4);
    }

    private static MessagePage storedUnder(String... subjects) {
        byte[] ack = Subject.of("$JS.ACK.S.C.1.1.1.1.0").array();
        ByteBuffer page = ByteBuffer.allocate(256);
        int[] ends = new int[subjects.length];
        for (int i = 0; i < ends.length; i++) {
            ends[i] = page.putInt(subjects[i].length())
                    .putInt(ack.length)
                    .putInt(0)
                    .put(Subject.of(subjects[i]).array())
                    .put(ack)
                    .position();
        }
        return new MessagePage(
                Subject.of("inbox"),
                page.array(),
                ends,
                Term.of(1),
                AuthorizedRecipient.ofJetStream(Login.ANONYMOUS, false));
    }

    @Test
    void shouldServeThePublisherAndTheOtherSubscribersWhenOneThrows() {
        router.subscribe(Subject.of("a"), null, SubscriptionScope.CLUSTER, message -> {
            throw new IllegalStateException("planted");
        });

        client.write("PUB a 0\r\n\r\nPING\r\n");

        assertThat(client.read()).isEqualTo("MSG a 1 0\r\n\r\nPONG\r\n");
        assertThat(router.limitCounters().faults().count(Unit.SUBSCRIBER)).isOne();
    }
}
