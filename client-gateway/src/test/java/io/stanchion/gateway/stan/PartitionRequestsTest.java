package io.stanchion.gateway.stan;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.service.ChannelPublication;
import io.stanchion.gateway.stan.partition.Partition;
import io.stanchion.gateway.stan.partition.PartitionPatterns;
import io.stanchion.gateway.stan.partition.SessionDirectory;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.OpenSessionReply;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.stan.Ack;
import io.stanchion.proto.stan.CloseRequest;
import io.stanchion.proto.stan.ConnectRequest;
import io.stanchion.proto.stan.Ping;
import io.stanchion.proto.stan.PubAck;
import io.stanchion.proto.stan.PubMsg;
import io.stanchion.proto.stan.SubscriptionRequest;
import io.stanchion.proto.stan.SubscriptionResponse;
import io.stanchion.proto.stan.UnsubscribeRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the service of a partition does with the requests that all partitions receive. */
class PartitionRequestsTest {
    private final Set<ByteString> ended = new HashSet<>();
    private final Partition partition = new Partition(new EndedOnly(), true);
    private final ServiceFixture fixture = new ServiceFixture(partition::newService);

    private final class EndedOnly implements SessionDirectory {
        @Override
        public Optional<ConnectRequest> byClientId(String clientId) {
            return Optional.empty();
        }

        @Override
        public Optional<ConnectRequest> byConnId(ByteString connId) {
            return Optional.empty();
        }

        @Override
        public boolean hasEnded(ByteString connId) {
            return ended.contains(connId);
        }
    }

    @BeforeEach
    void ownChannels() {
        own("a.>", "*.b");
        register("known", "_INBOX.known");
    }

    @Test
    void shouldStoreAPublishOnceAlthoughTwoPatternsMatchAndTheListChanges() {
        List<String> channels = List.of("a.b", "a.c", "c.b", "c.c");
        channels.forEach(channel -> publish("known", channel));
        own(">");
        channels.forEach(channel -> publish("known", channel));
        own("c.*");
        channels.forEach(channel -> publish("known", channel));

        assertThat(fixture.log.publications)
                .extracting(ChannelPublication::channel)
                .containsExactly("a.b", "a.c", "c.b", "a.b", "a.c", "c.b", "c.c", "c.b", "c.c");
    }

    @Test
    void shouldIgnoreRequestsAndAcksForTheChannelsOfOthers() {
        subscribe("known", "c.c");
        UnsubscribeRequest end = UnsubscribeRequest.newBuilder()
                .setClientId("known")
                .setSubject("c.c")
                .build();
        fixture.ask("_STAN.unsub.test-cluster", end);
        fixture.ask("_STAN.subclose.test-cluster", end);
        for (String channel : List.of("c.c", "a", "a.x")) {
            fixture.tell(
                    "_INBOX.stan-ack-test-cluster." + channel + ".known-1",
                    Ack.newBuilder().setSequence(1).build());
        }
        passTime();

        assertThat(fixture.answers).isEmpty();
        assertThat(fixture.log.commands).isEmpty();
        assertThat(fixture.leader.acks).containsExactly("_INBOX.stan-ack-test-cluster.a.x.known-1 1");
    }

    @Test
    void shouldHoldPublishesAndACloseWhileTheConnectIsInProgressAndLetOthersPass() {
        connect("new");
        publish("new", "a.1");
        publish("known", "a.2");
        passTime(); // the time of a connect does not count
        register("new", "_INBOX.new");
        publish("new", "a.3");
        close("new");
        assertThat(fixture.log.publications)
                .extracting(ChannelPublication::channel)
                .containsExactly("a.2");
        assertThat(fixture.log.last().hasOpenSession()).isTrue();

        fixture.log.answer(ReplyProto.getDefaultInstance());
        passTime();

        assertThat(fixture.log.publications)
                .extracting(ChannelPublication::channel)
                .containsExactly("a.2", "a.1", "a.3");
        assertThat(fixture.log.last().hasCloseSession()).isTrue();
    }

    @Test
    void shouldNotEndANewSessionWithTheHeldCloseOfTheLastOne() {
        publish("new", "a.1");
        close("new");
        connect("new");
        fixture.log.answer(ReplyProto.getDefaultInstance());
        passTime();

        assertThat(fixture.log.commands).noneMatch(CommandProto::hasCloseSession);
    }

    @Test
    void shouldRefuseAConnectAndACloseOnlyAfterOthersCouldAnswer() {
        connect("new");
        fixture.log.refuse(Refusal.Code.TOO_MANY_SESSIONS);
        close("new");
        fixture.log.refuse(Refusal.Code.UNKNOWN_CLIENT);
        assertThat(fixture.answers).isEmpty();

        passTime();

        assertThat(fixture.answers).hasSize(2);
    }

    @Test
    void shouldNotRefuseAClientAtOnceThatReconnectsDuringADuplicateCheck() {
        connect("known");
        fixture.log.answer(ReplyProto.newBuilder()
                .setOpenSession(OpenSessionReply.newBuilder()
                        .setRegisteredSession(1)
                        .setRegisteredHeartbeatInbox("_INBOX.dead"))
                .build());

        connect("known");

        assertThat(fixture.answers).isEmpty();
    }

    @Test
    void shouldEndAClientAtItsPingOnlyIfItHasLostSomethingHere() {
        ping("elsewhere");
        passTime();
        assertThat(fixture.answers).isEmpty();
        assertThat(fixture.log.commands).isEmpty();

        ended.add(connId("expired"));
        ping("expired");
        publish("refused", "a.1");
        passTime();
        ping("refused");

        assertThat(fixture.log.commands)
                .extracting(command -> command.getPingSession().getConnId())
                .containsExactly(connId("expired"), connId("refused"));
    }

    @Test
    void shouldOpenASessionThatAnotherPartitionKnowsUnlessItHasEndedHere() {
        answer("_STAN.part.test-cluster.sessions", connectRequest("missed").toByteArray());
        ended.add(connId("missed"));
        subscribe("missed", "a.1");
        passTime();
        assertThat(fixture.log.commands).isEmpty();

        ended.clear();
        ping("missed");

        assertThat(fixture.log.last().getOpenSession().getHeartbeatInbox()).isEqualTo("_INBOX.missed");
    }

    @Test
    void shouldNotAddASubscriptionToADeadSession() throws Exception {
        subscribe("known", "a.1");
        passTime();
        assertThat(SubscriptionResponse.parseFrom(fixture.answer()).getError()).isEqualTo("stan: unknown clientID");

        subscribe("known", "a.1");
        fixture.runTimers();
        assertThat(fixture.log.commands).isEmpty();
        register("known", "_INBOX.successor");
        answer("_INBOX.successor", new byte[0]);
        passTime();

        assertThat(fixture.log.last().getSubscribe().getAckInbox())
                .startsWith("_INBOX.stan-ack-test-cluster.a.1.known-");
    }

    @Test
    void shouldAddASubscriptionToASessionThatTheReplicaHasNotAppliedYet() {
        register("shop", "_INBOX.former");
        connect("shop");
        fixture.log.answer(ReplyProto.newBuilder().setOpenedSession(9).build());
        answer("_INBOX.shop", new byte[0]);

        subscribe("shop", "a.1");
        passTime();

        assertThat(fixture.log.last().getSubscribe().getSession()).isEqualTo(9);
    }

    @Test
    void shouldFindTheSessionOfAConnectionIdWithASlash() {
        ByteString connId = ByteString.copyFromUtf8("a/b");
        fixture.sessions.put(AccountScopedLog.fullConnId("", connId), SessionView.Health.HEALTHY);

        fixture.ask(
                "_STAN.pub.test-cluster.a.1",
                message("known", "a.1").setConnId(connId).build());

        assertThat(fixture.log.publications).hasSize(1);
    }

    @Test
    void shouldLimitTheBytesThatWaitForASession() throws Exception {
        PubMsg large = message("new", "a.1")
                .setData(ByteString.copyFrom(new byte[500_000]))
                .build();
        for (int i = 0; i < 100; i++) {
            fixture.ask("_STAN.pub.test-cluster.a.1", large);
        }
        assertThat(PubAck.parseFrom(fixture.answer()).getError()).contains("overloaded");
        publish("known", "a.2");
        assertThat(fixture.log.publications).hasSize(1);

        passTime();

        assertThat(fixture.log.publications)
                .hasSize(101 - fixture.answers.size())
                .hasSizeBetween(40, 68);
    }

    @Test
    void shouldFreeALargeMessageThatWaitsForItsSessionWhenTheServiceEnds() {
        ByteBuf large = Unpooled.wrappedBuffer(message("new", "a.1")
                .setData(ByteString.copyFrom(new byte[2 << 20]))
                .build()
                .toByteArray());
        fixture.publish("_STAN.pub.test-cluster.a.1", ServiceFixture.INBOX, 0, large);
        assertThat(large.release()).as("freed while it waits").isFalse();

        fixture.service.close();
        passTime();

        assertThat(large.refCnt()).isZero();
        assertThat(fixture.log.publications).isEmpty();
        assertThat(fixture.answers).isEmpty();
    }

    private void own(String... patterns) {
        partition.own(PartitionPatterns.of(List.of(patterns)));
    }

    private void register(String clientId, String heartbeatInbox) {
        fixture.sessions.put(connId(clientId), SessionView.Health.HEALTHY);
        fixture.sessionNumbers.merge(clientId, 1L, Long::sum);
        fixture.heartbeatInboxes.put(clientId, heartbeatInbox);
    }

    private void answer(String subject, byte[] payload) {
        fixture.router.subscribe(
                Subject.of(subject),
                null,
                SubscriptionScope.CLUSTER,
                request ->
                        fixture.router.publish(new Message(request.reply(), null, 0, Unpooled.wrappedBuffer(payload))));
    }

    /** Several times as many polls as a wait has. */
    private void passTime() {
        for (int i = 0; i < 200; i++) {
            fixture.runTimers();
        }
    }

    private static ByteString connId(String clientId) {
        return ByteString.copyFromUtf8("conn-" + clientId);
    }

    private static ConnectRequest connectRequest(String clientId) {
        return ConnectRequest.newBuilder()
                .setClientId(clientId)
                .setConnId(connId(clientId))
                .setHeartbeatInbox("_INBOX." + clientId)
                .build();
    }

    private void connect(String clientId) {
        fixture.ask("_STAN.discover.test-cluster", connectRequest(clientId));
    }

    private static PubMsg.Builder message(String clientId, String channel) {
        return PubMsg.newBuilder()
                .setClientId(clientId)
                .setConnId(connId(clientId))
                .setGuid("g")
                .setSubject(channel);
    }

    private void publish(String clientId, String channel) {
        fixture.ask(
                "_STAN.pub.test-cluster." + channel, message(clientId, channel).build());
    }

    private void subscribe(String clientId, String channel) {
        fixture.ask(
                "_STAN.sub.test-cluster",
                SubscriptionRequest.newBuilder()
                        .setClientId(clientId)
                        .setSubject(channel)
                        .setInbox("_INBOX.deliveries")
                        .setMaxInFlight(1)
                        .setAckWaitInSecs(30)
                        .build());
    }

    private void ping(String clientId) {
        fixture.ask(
                "_STAN.discover.test-cluster.pings",
                Ping.newBuilder().setConnId(connId(clientId)).build());
    }

    private void close(String clientId) {
        fixture.ask(
                "_STAN.close.test-cluster",
                CloseRequest.newBuilder().setClientId(clientId).build());
    }
}
