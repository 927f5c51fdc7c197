package io.stanchion.gateway.stan;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.service.ChannelPublication;
import io.stanchion.proto.command.CloseSubscriptionProto;
import io.stanchion.proto.command.OpenSessionProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.command.SubscribeProto;
import io.stanchion.proto.stan.Ack;
import io.stanchion.proto.stan.CloseRequest;
import io.stanchion.proto.stan.ConnectRequest;
import io.stanchion.proto.stan.Ping;
import io.stanchion.proto.stan.PubMsg;
import io.stanchion.proto.stan.SubscriptionRequest;
import io.stanchion.proto.stan.SubscriptionResponse;
import io.stanchion.proto.stan.UnsubscribeRequest;
import org.junit.jupiter.api.Test;

/** What the services of two accounts make of the same requests. */
class AccountsTest {
    private static final ByteString CONN_ID = ByteString.copyFromUtf8("conn");
    private static final SubscriptionRequest SUBSCRIBE = SubscriptionRequest.newBuilder()
            .setClientId("me")
            .setSubject("orders")
            .setInbox("_INBOX.orders")
            .setMaxInFlight(1)
            .setAckWaitInSecs(30)
            .build();

    private final ServiceFixture home = new ServiceFixture();
    private final ServiceFixture billing = new ServiceFixture("BILLING");

    @Test
    void shouldNameTheAccountOfEveryClientAndChannel() {
        billing.sessionNumbers.put("BILLING/me", 7L);
        billing.ask(
                "_STAN.discover.test-cluster",
                ConnectRequest.newBuilder()
                        .setClientId("me")
                        .setHeartbeatInbox("_INBOX.hb")
                        .setConnId(CONN_ID)
                        .build());
        OpenSessionProto open = billing.log.last().getOpenSession();
        assertThat(open.getClientId()).isEqualTo("BILLING/me");
        assertThat(open.getConnId().toStringUtf8()).isEqualTo("BILLING/conn");
        assertThat(open.getHeartbeatInbox()).isEqualTo("_INBOX.hb");

        billing.ask("_STAN.sub.test-cluster", SUBSCRIBE);
        SubscribeProto subscribe = billing.log.last().getSubscribe();
        assertThat(subscribe.getClientId()).isEqualTo("BILLING/me");
        assertThat(subscribe.getChannel()).isEqualTo("BILLING/orders");
        assertThat(subscribe.getSession()).isEqualTo(7);

        billing.ask(
                "_STAN.unsub.test-cluster",
                UnsubscribeRequest.newBuilder()
                        .setClientId("me")
                        .setSubject("orders")
                        .setInbox("_INBOX.ack")
                        .build());
        CloseSubscriptionProto end = billing.log.last().getCloseSubscription();
        assertThat(end.getClientId() + " " + end.getChannel() + " " + end.getInbox())
                .isEqualTo("BILLING/me BILLING/orders _INBOX.ack");

        billing.ask(
                "_STAN.discover.test-cluster.pings",
                Ping.newBuilder().setConnId(CONN_ID).build());
        assertThat(billing.log.last().getPingSession().getConnId().toStringUtf8())
                .isEqualTo("BILLING/conn");

        billing.ask(
                "_STAN.close.test-cluster",
                CloseRequest.newBuilder().setClientId("me").build());
        assertThat(billing.log.last().getCloseSession().getClientId()).isEqualTo("BILLING/me");
        assertThat(billing.log.last().getCloseSession().getSession()).isEqualTo(7);
    }

    @Test
    void shouldPublishToChannelsOfTheAccount() {
        PubMsg message = PubMsg.newBuilder()
                .setClientId("me")
                .setGuid("guid")
                .setSubject("orders")
                .build();
        home.ask("_STAN.pub.test-cluster.orders", message);
        billing.ask("_STAN.pub.test-cluster.orders", message);
        billing.ask(
                "_STAN.pub.test-cluster.orders",
                message.toBuilder().setConnId(CONN_ID).build());

        assertThat(home.log.publications)
                .extracting(ChannelPublication::channel)
                .containsExactly("orders");
        assertThat(home.log.publications)
                .extracting(ChannelPublication::clientId)
                .containsExactly("me");
        assertThat(billing.log.publications)
                .extracting(ChannelPublication::channel)
                .containsExactly("BILLING/orders", "BILLING/orders");
        assertThat(billing.log.publications)
                .extracting(ChannelPublication::clientId)
                .containsExactly("BILLING/me", "");
        assertThat(billing.log.publications.get(1).connId().toStringUtf8()).isEqualTo("BILLING/conn");
    }

    /** A client ID is checked when a client connects, and not in later requests. */
    @Test
    void shouldNotLetAClientOfTheHomeAccountNameWhatBelongsToAnother() {
        home.sessionNumbers.put("BILLING/me", 7L);
        home.ask(
                "_STAN.close.test-cluster",
                CloseRequest.newBuilder().setClientId("BILLING/me").build());
        home.ask(
                "_STAN.unsub.test-cluster",
                UnsubscribeRequest.newBuilder()
                        .setClientId("BILLING/me")
                        .setSubject("BILLING/orders")
                        .setInbox("_INBOX.ack")
                        .build());
        home.ask(
                "_STAN.pub.test-cluster.orders",
                PubMsg.newBuilder()
                        .setClientId("BILLING/me")
                        .setGuid("guid")
                        .setSubject("orders")
                        .build());

        assertThat(home.log.commands.get(0).getCloseSession().getClientId()).isEqualTo("/BILLING/me");
        assertThat(home.log.commands.get(0).getCloseSession().getSession()).isZero();
        assertThat(home.log.last().getCloseSubscription().getClientId()).isEqualTo("/BILLING/me");
        assertThat(home.log.last().getCloseSubscription().getChannel()).isEqualTo("/BILLING/orders");
        assertThat(home.log.publications)
                .extracting(ChannelPublication::clientId)
                .containsExactly("/BILLING/me");

        home.ask(
                "_STAN.discover.test-cluster.pings",
                Ping.newBuilder()
                        .setConnId(ByteString.copyFromUtf8("BILLING/conn"))
                        .build());
        assertThat(home.log.last().getPingSession().getConnId().toStringUtf8()).isEqualTo("/BILLING/conn");
    }

    @Test
    void shouldAcceptOnlyAcksOfTheAccount() throws Exception {
        home.ask("_STAN.sub.test-cluster", SUBSCRIBE);
        String ofHome = home.log.last().getSubscribe().getAckInbox();
        billing.ask("_STAN.sub.test-cluster", SUBSCRIBE);
        String ofBilling = billing.log.last().getSubscribe().getAckInbox();
        billing.log.answer(ReplyProto.getDefaultInstance());
        assertThat(SubscriptionResponse.parseFrom(billing.answers.get(0)).getAckInbox())
                .isEqualTo(ofBilling);

        Ack ack = Ack.newBuilder().setSubject("orders").setSequence(5).build();
        for (ServiceFixture each : new ServiceFixture[] {home, billing}) {
            each.ask(ofHome, ack);
            each.ask(ofBilling, ack);
        }
        assertThat(home.leader.acks).containsExactly(ofHome + " 5");
        assertThat(billing.leader.acks).containsExactly(ofBilling + " 5");
    }
}
