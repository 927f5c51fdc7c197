package io.stanchion.gateway.stan;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.StubSender;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.stan.Ack;
import io.stanchion.proto.stan.Ping;
import io.stanchion.proto.stan.PingResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class PingAndAckRequestsTest {
    private static final String PINGS = "_STAN.discover.test-cluster.pings";
    private static final String ACK_INBOX = "_INBOX.stan-ack-test-cluster.abc";
    private static final ByteString CONN_ID = ByteString.copyFromUtf8("conn");
    private static final Ping PING = Ping.newBuilder().setConnId(CONN_ID).build();

    private final ServiceFixture stan = new ServiceFixture();

    @Test
    void shouldAnswerForAHealthySessionAtOnce() {
        stan.sessions.put(CONN_ID, SessionView.Health.HEALTHY);
        stan.ask(PINGS, PING);

        assertThat(stan.answer()).isEmpty();
        assertThat(stan.log.commands).isEmpty();
    }

    @Test
    void shouldAskTheLogAboutAllOthers() throws Exception {
        stan.ask(PINGS, PING);
        assertThat(stan.log.last().getPingSession().getConnId()).isEqualTo(CONN_ID);
        assertThat(stan.answers).isEmpty();
        stan.log.refuse(Refusal.Code.SESSION_REPLACED);
        assertThat(PingResponse.parseFrom(stan.answer()).getError())
                .isEqualTo("client has been replaced or is no longer registered");

        stan.sessions.put(CONN_ID, SessionView.Health.MISSING_HEARTBEATS);
        stan.ask(PINGS, PING);
        stan.log.answer(ReplyProto.getDefaultInstance());
        assertThat(stan.log.commands).hasSize(2);
        assertThat(stan.answer()).isEmpty();
    }

    /** Any error in the response ends the client's session; without a response the client waits for its configured timeout. */
    @Test
    void shouldNotAnswerWhenTheLogCannotSay() {
        stan.ask(PINGS, PING);
        stan.log.refuse(Refusal.Code.NO_LEADER);

        assertThat(stan.answers).isEmpty();
    }

    @Test
    void shouldNotAnswerWhatIsNoPing() {
        stan.ask(PINGS, new byte[0]);
        stan.ask(PINGS, ServiceFixture.GARBAGE);

        assertThat(stan.answers).isEmpty();
        assertThat(stan.log.commands).isEmpty();
    }

    @Test
    void shouldKnowNobodyWithoutAConnectionId() throws Exception {
        stan.ask(PINGS, new byte[] {0x10, 1});

        assertThat(PingResponse.parseFrom(stan.answer()).getError())
                .isEqualTo("client has been replaced or is no longer registered");
    }

    @Test
    void shouldPassAcksOn() {
        ack(Ack.newBuilder().setSubject("orders").setSequence(5).build().toByteArray());
        ack(Ack.newBuilder().setSequence(Long.MAX_VALUE - 1).build().toByteArray());

        assertThat(stan.leader.acks).containsExactly(ACK_INBOX + " 5", ACK_INBOX + " " + (Long.MAX_VALUE - 1));
        assertThat(stan.answers).isEmpty();
    }

    @Test
    void shouldIgnoreAcksThatCanMeanNothing() {
        ack(new byte[0]);
        ack(ServiceFixture.GARBAGE);
        ack(new byte[] {0x08, 1, 0x10, 5});
        ack(Ack.newBuilder().setSequence(-1).build().toByteArray());

        assertThat(stan.leader.acks).isEmpty();
        assertThat(stan.answers).isEmpty();
    }

    /** Otherwise one application could make the cluster skip the messages of another one. */
    @Test
    void shouldTakeAcksOnlyFromTheUserThatGotTheMessages() {
        PublishingClient ann = restricted("ann");
        PublishingClient bob = restricted("bob");
        String inbox = new StanSubjects("test-cluster", StanSubjects.DISCOVER_PREFIX).newAckInbox("ann-1", ann.login());

        ack(inbox, 1, bob);
        ack(inbox, 2, ann);
        ack(inbox, 3, bob);
        ack(inbox, 4, ann);

        assertThat(stan.leader.acks).containsExactly(inbox + " 2", inbox + " 4");
    }

    @Test
    void shouldTakeAcksForAClientWithoutALoginOnlyFromUnrestrictedUsers() {
        ack(ACK_INBOX, 1, restricted("ann"));
        ack(ACK_INBOX, 2, new StubSender("root", Permissions.ALL, 0));

        assertThat(stan.leader.acks).containsExactly(ACK_INBOX + " 2");
    }

    private void ack(String inbox, long sequence, PublishingClient client) {
        stan.tell(inbox, Ack.newBuilder().setSequence(sequence).build().toByteArray(), client);
    }

    private static PublishingClient restricted(String user) {
        SubjectRules publish = new SubjectRules(List.of(), List.of());
        return new StubSender(user, new Permissions(publish, SubjectRules.ALL, 0, 0), 0);
    }

    private void ack(byte[] payload) {
        stan.ask(ACK_INBOX, payload);
    }
}
