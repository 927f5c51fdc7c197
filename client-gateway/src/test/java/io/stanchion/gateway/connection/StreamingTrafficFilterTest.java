package io.stanchion.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.FixedStreamingGuard;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which streaming traffic a connection receives. Users whose names begin with "root" are unrestricted. */
class StreamingTrafficFilterTest {
    private final Router router = new Router();

    @BeforeEach
    void serve() {
        router.guardWith(
                new FixedStreamingGuard(List.of(Subject.of("_STAN.pub.>")), Subject.of("_STAN.discover.test")));
    }

    private static Login login(String user) {
        return new Login(user, !user.startsWith("root"));
    }

    private boolean sees(String user, String pattern, Message message) {
        return new StreamingTrafficFilter(login(user), Permissions.NONE, router).allows(message, Subject.of(pattern));
    }

    private static Message delivery(String inbox, @Nullable AuthorizedRecipient recipient) {
        return new Message(Subject.of(inbox), null, 0, Unpooled.EMPTY_BUFFER, Term.of(1), null, recipient);
    }

    private static Message published(String subject, @Nullable PublishingClient sender) {
        return new Message(Subject.of(subject), null, 0, Unpooled.EMPTY_BUFFER, null, sender);
    }

    @ParameterizedTest
    @CsvSource({
        "ann, _INBOX.a, ann, _INBOX.a, true",
        "bob, _INBOX.a, ann, _INBOX.a, false",
        "bob, >, ann, _INBOX.a, false",
        "bob, _INBOX.a, root, _INBOX.a, false",
        "root, _INBOX.a, root2, _INBOX.a, true",
        "root, >, ann, _INBOX.a, true",
        "root, _INBOX.>, ann, _INBOX.a, true",
        // ann has named a subject of root as her inbox
        "root, _INBOX.a, ann, _INBOX.a, false",
        "root, _INBOX.a.*, ann, _INBOX.a.1, false",
        "root, >, ann, orders, false",
    })
    void shouldPassMessagesOfTheServiceToTheirRecipient(
            String user, String pattern, String owner, String inbox, boolean isSeen) {
        Message delivery = delivery(inbox, new AuthorizedRecipient(login(owner), "orders", "", "ack"));
        Message response = Message.to(login(owner), Subject.of(inbox), null, Unpooled.EMPTY_BUFFER);

        assertThat(sees(user, pattern, delivery)).isEqualTo(isSeen);
        assertThat(sees(user, pattern, response)).isEqualTo(isSeen);
    }

    @Test
    void shouldDropADeliveryFromAChannelThatTheUserMayNoLongerRead() {
        assertThat(sees("ann", "in", delivery("in", new AuthorizedRecipient(login("ann"), "revoked", "", "ack"))))
                .isFalse();
    }

    @Test
    void shouldShowRequestsAndDeliveriesWithoutARecipientOnlyToUnrestrictedUsers() {
        Message request = published("_STAN.pub.cid.secret", PublishingClient.remote(""));

        assertThat(sees("bob", ">", request)).isFalse();
        assertThat(sees("bob", ">", delivery("in", null))).isFalse();
        assertThat(sees("root", ">", request)).isTrue();
        assertThat(sees("root", "in", delivery("in", null))).isTrue();
    }

    @Test
    void shouldPassPlainMessages() {
        assertThat(sees("bob", "_INBOX.>", published("_INBOX.a", PublishingClient.remote(""))))
                .isTrue();
        assertThat(sees("bob", "_INBOX.>", published("_INBOX.a", null))).isTrue();
    }
}
