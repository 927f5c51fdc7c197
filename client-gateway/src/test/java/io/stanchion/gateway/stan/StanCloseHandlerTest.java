package io.stanchion.gateway.stan;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.command.AckProto;
import io.stanchion.proto.command.CloseSubscriptionProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.stan.CloseRequest;
import io.stanchion.proto.stan.CloseResponse;
import io.stanchion.proto.stan.SubscriptionResponse;
import io.stanchion.proto.stan.UnsubscribeRequest;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class StanCloseHandlerTest {
    private static final String UNSUB = "_STAN.unsub.test-cluster";
    private static final String SUBCLOSE = "_STAN.subclose.test-cluster";
    private static final String CLOSE = "_STAN.close.test-cluster";
    private static final UnsubscribeRequest UNSUBSCRIBE = UnsubscribeRequest.newBuilder()
            .setClientId("me")
            .setSubject("orders")
            .setInbox("_INBOX.ack")
            .setDurableName("ignored")
            .build();

    private final ServiceFixture stan = new ServiceFixture();

    @Test
    void shouldDistinguishUnsubscribeFromCloseByTheSubject() {
        CloseSubscriptionProto close = CloseSubscriptionProto.newBuilder()
                .setClientId("me")
                .setChannel("orders")
                .setInbox("_INBOX.ack")
                .build();
        stan.ask(SUBCLOSE, UNSUBSCRIBE);
        assertThat(stan.log.last().getCloseSubscription()).isEqualTo(close);
        stan.ask(UNSUB, UNSUBSCRIBE);
        assertThat(stan.log.last().getCloseSubscription())
                .isEqualTo(close.toBuilder().setUnsubscribe(true).build());
    }

    @Test
    void shouldPutTheLastAcksIntoTheLogBeforeTheSubscriptionEnds() {
        stan.leader.unrecorded = AckProto.newBuilder()
                .setAckInbox("_INBOX.ack")
                .addRanges(5)
                .addRanges(0)
                .build();
        stan.ask(SUBCLOSE, UNSUBSCRIBE);
        stan.ask(CLOSE, CloseRequest.newBuilder().setClientId("me").build());

        assertThat(stan.log.commands)
                .extracting(CommandProto::getCommandCase)
                .containsExactly(
                        CommandProto.CommandCase.ACK,
                        CommandProto.CommandCase.CLOSE_SUBSCRIPTION,
                        CommandProto.CommandCase.ACK,
                        CommandProto.CommandCase.CLOSE_SESSION);
        assertThat(stan.log.commands.get(0).getAck()).isEqualTo(stan.leader.unrecorded);
    }

    @Test
    void shouldNotCopyTheLastAcksForEachCloseOfABurst() {
        stan.leader.unrecorded = AckProto.newBuilder()
                .addAllRanges(Collections.nCopies(70_000, Long.MAX_VALUE))
                .build();

        for (int i = 0; i < 10; i++) {
            stan.ask(SUBCLOSE, UNSUBSCRIBE);
            stan.ask(CLOSE, CloseRequest.newBuilder().setClientId("me").build());
        }

        assertThat(stan.log.commands.stream().filter(CommandProto::hasAck).count())
                .isEqualTo(2);
    }

    @Test
    void shouldAnswerSuccessWithNoBytes() {
        stan.ask(SUBCLOSE, UNSUBSCRIBE);
        stan.ask(UNSUB, UNSUBSCRIBE);
        stan.ask(CLOSE, CloseRequest.newBuilder().setClientId("me").build());
        assertThat(stan.log.last().getCloseSession().getClientId()).isEqualTo("me");
        for (int i = 0; i < 3; i++) {
            stan.log.answer(ReplyProto.getDefaultInstance());
        }

        assertThat(stan.answers)
                .hasSize(3)
                .allSatisfy(answer -> assertThat(answer).isEmpty());
    }

    @Test
    void shouldNameTheSessionThatIsRegisteredWhenTheRequestComes() {
        stan.sessionNumbers.put("me", 9L);
        stan.ask(CLOSE, CloseRequest.newBuilder().setClientId("me").build());
        assertThat(stan.log.last().getCloseSession().getSession()).isEqualTo(9);
        stan.ask(CLOSE, CloseRequest.newBuilder().setClientId("you").build());
        assertThat(stan.log.last().getCloseSession().getSession()).isZero();
    }

    @Test
    void shouldPassOnErrors() throws Exception {
        stan.ask(SUBCLOSE, new byte[0]);
        stan.log.refuse(Refusal.Code.UNKNOWN_CHANNEL);
        assertThat(SubscriptionResponse.parseFrom(stan.answer()).getError()).isEqualTo("stan: unknown channel");
        stan.ask(CLOSE, new byte[0]);
        stan.log.refuse(Refusal.Code.UNKNOWN_CLIENT);
        assertThat(CloseResponse.parseFrom(stan.answer()).getError()).isEqualTo("stan: unknown clientID");
    }

    @Test
    void shouldRefuseGarbage() throws Exception {
        byte[] clientIdAsNumber = {0x08, 1};
        for (byte[] payload : List.of(ServiceFixture.GARBAGE, clientIdAsNumber)) {
            for (String subject : List.of(UNSUB, SUBCLOSE)) {
                stan.ask(subject, payload);
                assertThat(SubscriptionResponse.parseFrom(stan.answer()).getError())
                        .isEqualTo("stan: invalid unsubscribe request");
            }
            stan.ask(CLOSE, payload);
            assertThat(CloseResponse.parseFrom(stan.answer()).getError()).isEqualTo("stan: invalid close request");
        }
        assertThat(stan.log.commands).isEmpty();
    }

    @Test
    void shouldServeARequestThatWantsNoAnswer() {
        stan.tell(SUBCLOSE, UNSUBSCRIBE);
        stan.log.refuse(Refusal.Code.UNKNOWN_SUBSCRIPTION);

        assertThat(stan.answers).isEmpty();
    }
}
