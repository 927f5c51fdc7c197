package io.stanchion.gateway.stan;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.stan.CloseRequest;
import io.stanchion.proto.stan.ConnectRequest;
import io.stanchion.proto.stan.SubscriptionRequest;
import org.junit.jupiter.api.Test;

class RecentSessionsTest {
    private final ServiceFixture stan = new ServiceFixture();

    @Test
    void shouldNameTheNewSessionWhileTheReplicaStillShowsTheFormerOne() {
        stan.sessionNumbers.put("shop", 7L);
        connect("shop", 9);
        assertThat(stan.answers).hasSize(1);

        stan.ask(
                "_STAN.sub.test-cluster",
                SubscriptionRequest.newBuilder()
                        .setClientId("shop")
                        .setSubject("orders")
                        .setInbox("_INBOX.orders")
                        .setMaxInFlight(1)
                        .setAckWaitInSecs(30)
                        .build());
        assertThat(stan.log.last().getSubscribe().getSession()).isEqualTo(9);
        assertThat(sessionOfClose("shop")).isEqualTo(9);
    }

    @Test
    void shouldBelieveTheReplicaOnceItHasPassedTheSession() {
        connect("closed", 8);
        connect("replaced", 9);
        stan.sessionNumbers.put("replaced", 10L);

        assertThat(sessionOfClose("closed")).isZero();
        assertThat(sessionOfClose("replaced")).isEqualTo(10);
    }

    @Test
    void shouldBelieveTheReplicaIfTheReplyHasNoNumber() {
        stan.sessionNumbers.put("shop", 7L);
        connect("shop", 0);

        assertThat(sessionOfClose("shop")).isEqualTo(7);
    }

    @Test
    void shouldForgetTheOldestSessionBeyondItsLimit() {
        for (int number = 1; number <= RecentSessions.SESSIONS_MAX + 1; number++) {
            connect("shop-" + number, number);
        }

        assertThat(sessionOfClose("shop-1")).isZero();
        assertThat(sessionOfClose("shop-2")).isEqualTo(2);
    }

    private void connect(String clientId, long number) {
        stan.ask(
                "_STAN.discover.test-cluster",
                ConnectRequest.newBuilder()
                        .setClientId(clientId)
                        .setHeartbeatInbox("_INBOX.new")
                        .build());
        stan.log.answer(ReplyProto.newBuilder().setOpenedSession(number).build());
    }

    private long sessionOfClose(String clientId) {
        stan.ask(
                "_STAN.close.test-cluster",
                CloseRequest.newBuilder().setClientId(clientId).build());
        return stan.log.last().getCloseSession().getSession();
    }
}
