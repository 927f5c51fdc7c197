package io.stanchion.gateway.stan;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.StubSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.stan.ConnectRequest;
import org.junit.jupiter.api.Test;

class NewSessionBarrierTest {
    private static final byte[] REQUEST = ConnectRequest.newBuilder()
            .setClientId("shop-1")
            .setHeartbeatInbox("_INBOX.new")
            .build()
            .toByteArray();

    private final ServiceFixture stan = new ServiceFixture();

    private void connect(Permissions permissions) {
        stan.router.publish(new Message(
                Subject.of("_STAN.discover.test-cluster"),
                Subject.of(ServiceFixture.INBOX),
                0,
                Unpooled.wrappedBuffer(REQUEST),
                null,
                new StubSender("shop", permissions, 0)));
        stan.log.answer(ReplyProto.getDefaultInstance());
    }

    /** Otherwise its next subscribe would name the former session, and be refused if a lost leader delays it. */
    @Test
    void shouldAnswerAClientThatHadASessionWhenThisNodeKnowsTheNewOne() {
        stan.heartbeatInboxes.put("shop-1", "_INBOX.former");
        connect(Permissions.ALL);
        stan.runTimers();
        assertThat(stan.answers).isEmpty();

        stan.heartbeatInboxes.put("shop-1", "_INBOX.new");
        stan.runTimers();
        assertThat(stan.answers).hasSize(1);
    }

    @Test
    void shouldAnswerAllOthersAtOnce() {
        connect(Permissions.ALL);

        assertThat(stan.answers).hasSize(1);
    }
}
