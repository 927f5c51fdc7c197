package io.stanchion.gateway.stan;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishOrderBarrier;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.service.ChannelPublication;
import io.stanchion.gateway.service.LinkRequestAdmission;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.proto.Login;
import io.stanchion.proto.Refusals;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.OpenSessionReply;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.command.SubscribeReply;
import io.stanchion.proto.stan.CloseRequest;
import io.stanchion.proto.stan.ConnectRequest;
import io.stanchion.proto.stan.Ping;
import io.stanchion.proto.stan.PubAck;
import io.stanchion.proto.stan.PubMsg;
import io.stanchion.proto.stan.StartPosition;
import io.stanchion.proto.stan.SubscriptionRequest;
import io.stanchion.proto.stan.UnsubscribeRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Streaming requests that come through a link. */
class LinkRequestsTest {
    private static final String PUB = "_STAN.pub.test-cluster.orders";
    private static final String DISCOVER = "_STAN.discover.test-cluster";
    private static final String SUB = "_STAN.sub.test-cluster";
    private static final ReplyProto OK = ReplyProto.getDefaultInstance();
    private static final PubMsg PUBLISH = PubMsg.newBuilder()
            .setClientId("me")
            .setGuid("guid-1")
            .setSubject("orders")
            .setConnId(ByteString.copyFromUtf8("conn"))
            .build();
    private static final ConnectRequest CONNECT = ConnectRequest.newBuilder()
            .setClientId("me")
            .setHeartbeatInbox("_INBOX.heartbeats")
            .build();
    private static final SubscriptionRequest SUBSCRIBE = SubscriptionRequest.newBuilder()
            .setClientId("me")
            .setSubject("orders")
            .setInbox("_INBOX.deliveries")
            .setMaxInFlight(1)
            .setAckWaitInSecs(30)
            .setStartPosition(StartPosition.First)
            .build();

    private final ServiceFixture stan = new ServiceFixture();
    private final StubLink hub = new StubLink(7, 1);

    @Test
    void shouldPutTheEpochIntoEveryKindOfRequest() {
        UnsubscribeRequest end = UnsubscribeRequest.newBuilder()
                .setClientId("me")
                .setSubject("orders")
                .build();
        stan.ask(PUB, PUBLISH, hub);
        stan.ask(DISCOVER, CONNECT, hub);
        stan.ask(
                DISCOVER + ".pings",
                Ping.newBuilder().setConnId(PUBLISH.getConnId()).build(),
                hub);
        stan.ask(SUB, SUBSCRIBE, hub);
        stan.ask("_STAN.subclose.test-cluster", end, hub);
        stan.ask("_STAN.unsub.test-cluster", end, hub);
        stan.ask(
                "_STAN.close.test-cluster",
                CloseRequest.newBuilder().setClientId("me").build(),
                hub);

        assertThat(stan.log.commands)
                .extracting(CommandProto::getLinkEpoch)
                .hasSize(6)
                .containsOnly(7L);
        assertThat(stan.log.publications)
                .extracting(ChannelPublication::linkEpoch)
                .containsExactly(7L);
    }

    @Test
    void shouldKeepTheEpochUnderWhichAPublishWasRead() {
        stan.ask(PUB, PUBLISH, hub);
        hub.epoch = 9;

        assertThat(lastPublication().linkEpoch()).isEqualTo(7);
    }

    @Test
    void shouldNotAnswerRequestsOfAFormerEpoch() {
        stan.ask(PUB, PUBLISH, hub);
        stan.ask(DISCOVER, CONNECT, hub);
        lastPublication().onRefused(Refusals.of(Refusal.Code.LINK_REASSIGNED));
        stan.log.refuse(Refusal.Code.LINK_REASSIGNED);

        assertThat(stan.answers).isEmpty();
        assertThat(stan.log.commands).hasSize(1);
        assertThat(hub.pendingBytes).isZero();
    }

    @Test
    void shouldSendARefusalOnlyAfterTheLogHasConfirmedTheEpoch() throws Exception {
        refusePublish();
        assertThat(stan.log.last().getLinkEpoch()).isEqualTo(7);
        assertThat(stan.answers).isEmpty();

        stan.log.answer(OK);

        assertThat(lastError()).isEqualTo(StanErrors.of(Refusals.of(Refusal.Code.NO_LEADER)));
    }

    @Test
    void shouldNotLetAConfirmationCountForALaterRequest() {
        refusePublish();
        refusePublish();
        refusePublish();
        stan.log.answer(OK);
        assertThat(stan.answers).hasSize(1);

        stan.log.refuse(Refusal.Code.LINK_REASSIGNED);

        assertThat(stan.answers).hasSize(1);
        assertThat(stan.log.commands).hasSize(2);
    }

    @Test
    void shouldDropTheRefusalsOfANodeThatIsCutOff() {
        stan.ask(DISCOVER, CONNECT, hub);
        stan.log.refuse(Refusal.Code.NO_LEADER);
        stan.log.refuse(Refusal.Code.NO_LEADER);

        assertThat(stan.answers).isEmpty();
    }

    @Test
    void shouldBoundTheRefusalsThatWaitForAConfirmation() {
        int fitting =
                (int) (MemoryPlan.ofWholeHeap().bytes(MemoryPool.FENCED_REFUSALS) / LinkRequestAdmission.REQUEST_BYTES);
        for (int i = 0; i < fitting; i++) {
            refusePublish();
        }
        stan.log.answer(OK);
        stan.log.answer(OK);
        assertThat(stan.answers.size()).isBetween(fitting / 2, fitting - 1);
        assertThat(hub.refusalBytes).isZero();

        stan.answers.clear();
        refusePublish();
        stan.log.answer(OK);

        assertThat(stan.answers).hasSize(1);
    }

    @Test
    void shouldRefusePublishesBeyondTheAllowanceOnlyWhileTheLogIsSaturated() throws Exception {
        StubLink leaf = new StubLink(0, 1);
        PubMsg large = PUBLISH.toBuilder()
                .setData(ByteString.copyFrom(new byte[LinkRequestAdmission.BYTES_MAX]))
                .build();
        stan.ask(PUB, large, leaf);
        stan.ask(PUB, large, leaf);
        stan.log.isSaturated = true;
        stan.ask(PUB, PUBLISH, leaf);
        assertThat(stan.log.publications).hasSize(2);
        assertThat(lastError()).contains("overloaded");

        stan.ask(PUB, PUBLISH, hub);
        assertThat(stan.log.publications).as("a link with little traffic").hasSize(3);

        stan.log.publications.forEach(ChannelPublication::onStored);
        stan.ask(PUB, PUBLISH, leaf);
        assertThat(stan.log.publications).hasSize(4);
    }

    @Test
    void shouldRefuseAChannelThatDiffersFromTheSubjectOnlyBehindALink() throws Exception {
        stan.ask("_STAN.pub.test-cluster.public", PUBLISH, hub);
        assertThat(stan.log.publications).isEmpty();
        assertThat(lastError()).isEqualTo(StanErrors.INVALID_PUBLISH);

        stan.ask("_STAN.pub.test-cluster.public", PUBLISH);
        assertThat(stan.log.publications).hasSize(1);
    }

    @Test
    void shouldLetOnlyLinksToTheSameServerFenceEachOther() {
        stan.ask(PUB, PUBLISH, new StubLink(0, 1));
        stan.ask(PUB, PUBLISH, new StubLink(0, 1));
        stan.ask(PUB, PUBLISH, new StubLink(0, 0));
        stan.ask(PUB, PUBLISH);
        List<Integer> instances =
                stan.log.publications.stream().map(ChannelPublication::instance).toList();

        assertThat(instances.get(0)).isEqualTo(instances.get(1));
        assertThat(instances.subList(1, 4)).doesNotHaveDuplicates();
    }

    @Test
    void shouldStartADeliveryOnlyAfterTheClientHasAnsweredAHeartbeatBehindTheResponse() {
        List<String> replySubjects = listenToHeartbeats();
        subscribeThroughHub();
        assertThat(hub.roundTrips).isEmpty();
        assertThat(stan.log.commands).hasSize(1);

        stan.tell(replySubjects.get(0), new byte[0], hub);

        assertThat(stan.log.last().hasStartDelivery()).isTrue();
    }

    @Test
    void shouldStartADeliveryToAClientThatAnswersNoHeartbeat() {
        listenToHeartbeats();
        subscribeThroughHub();

        stan.runTimers();
        hub.roundTrips.forEach(Runnable::run);

        assertThat(stan.log.last().hasStartDelivery()).isTrue();
    }

    /** Returns the reply subjects of the heartbeats that arrive after the response. */
    private List<String> listenToHeartbeats() {
        List<String> replySubjects = new ArrayList<>();
        stan.heartbeatInboxes.put("me", CONNECT.getHeartbeatInbox());
        stan.router.subscribe(
                Subject.of(CONNECT.getHeartbeatInbox()),
                null,
                SubscriptionScope.CLUSTER,
                heartbeat -> !stan.answers.isEmpty() && replySubjects.add(String.valueOf(heartbeat.reply())));
        return replySubjects;
    }

    private void subscribeThroughHub() {
        stan.ask(SUB, SUBSCRIBE, hub);
        stan.log.answer(ReplyProto.newBuilder()
                .setSubscribe(SubscribeReply.newBuilder().setSubscription(1))
                .build());
    }

    @Test
    void shouldStartADeliveryAfterARoundTripOnTheLinkIfTheSessionIsNotKnownHereYet() {
        subscribeThroughHub();
        assertThat(stan.answers).hasSize(1);
        assertThat(stan.log.commands).hasSize(1);
        assertThat(stan.leader.answered).isEmpty();

        hub.roundTrips.forEach(Runnable::run);

        assertThat(stan.log.last().hasStartDelivery()).isTrue();
        assertThat(stan.log.last().getLinkEpoch())
                .as("any node may finish an applied request")
                .isZero();
        assertThat(stan.leader.answered).hasSize(1);
    }

    @Test
    void shouldRecordThatASessionIsBehindALink() {
        stan.ask(DISCOVER, CONNECT, hub);
        stan.ask(DISCOVER, CONNECT);

        assertThat(stan.log.commands)
                .extracting(command -> command.getOpenSession().getBehindLink())
                .containsExactly(true, false);
    }

    @Test
    void shouldWaitForAClientBehindALinkBeforeReplacingItsSession() {
        stan.ask(DISCOVER, CONNECT);
        stan.log.answer(ReplyProto.newBuilder()
                .setOpenSession(OpenSessionReply.newBuilder()
                        .setRegisteredSession(1)
                        .setRegisteredHeartbeatInbox("_INBOX.far")
                        .setRegisteredBehindLink(true))
                .build());

        assertThat(stan.delaysMillis).last().isEqualTo(StanService.DUPLICATE_CHECK_MILLIS);
    }

    /** The response to the first subscribe was lost with the node that served the link, and the client tries again. */
    @Test
    void shouldResumeADurableWhoseInboxStaysWithoutInterestAlthoughANodeIsDown() {
        stan.allNodesInTouch = false;
        refuseDurableInUse();
        assertThat(stan.delaysMillis).last().isEqualTo(StanService.DUPLICATE_CHECK_MILLIS);

        stan.runTimers();

        assertThat(stan.log.last().getSubscribe().getReplaces()).isEqualTo("_INBOX.acks");
    }

    @Test
    void shouldNotTakeADurableFromAnInboxWhoseInterestIsLate() {
        refuseDurableInUse();
        var unused = stan.router.subscribe(Subject.of("_INBOX.far"), null, SubscriptionScope.CLUSTER, message -> true);

        stan.runTimers();

        assertThat(stan.log.commands).hasSize(1);
        assertThat(stan.answers).hasSize(1);
    }

    private void refuseDurableInUse() {
        stan.ask(SUB, SUBSCRIBE.toBuilder().setDurableName("d").build(), new StubLink(0, 1));
        stan.log.answer(ReplyProto.newBuilder()
                .setRefusal(Refusals.of(Refusal.Code.DUPLICATE_DURABLE))
                .setSubscribe(SubscribeReply.newBuilder()
                        .setRegisteredInbox("_INBOX.far")
                        .setRegisteredAckInbox("_INBOX.acks"))
                .build());
    }

    private void refusePublish() {
        stan.ask(PUB, PUBLISH, hub);
        lastPublication().onRefused(Refusals.of(Refusal.Code.NO_LEADER));
    }

    private ChannelPublication lastPublication() {
        return stan.log.publications.get(stan.log.publications.size() - 1);
    }

    private String lastError() throws InvalidProtocolBufferException {
        return PubAck.parseFrom(stan.answer()).getError();
    }

    /** A link that may do everything. The test ends its round trips. */
    private static final class StubLink implements LinkAsSender {
        final List<Runnable> roundTrips = new ArrayList<>();
        final int serverKey;
        long epoch;
        long pendingBytes;
        long refusalBytes;

        StubLink(long epoch, int serverKey) {
            this.epoch = epoch;
            this.serverKey = serverKey;
        }

        @Override
        public Login subscriberLogin() {
            return login();
        }

        @Override
        public long epoch() {
            return epoch;
        }

        @Override
        public boolean mayBeReplaced() {
            return false;
        }

        @Override
        public int serverKey() {
            return serverKey;
        }

        @Override
        public long addPendingBytes(long bytes) {
            pendingBytes += bytes;
            return pendingBytes;
        }

        @Override
        public long addRefusalBytes(long bytes) {
            refusalBytes += bytes;
            return refusalBytes;
        }

        @Override
        public void afterRoundTrip(Runnable task) {
            roundTrips.add(task);
        }

        @Override
        public String user() {
            return "";
        }

        @Override
        public Login login() {
            return Login.ANONYMOUS;
        }

        @Override
        public long source() {
            return 0;
        }

        @Override
        public Permissions permissions() {
            return Permissions.ALL;
        }

        @Override
        public void reserve(Subject inbox) {}

        @Override
        public String describe(boolean detailed) {
            return "{}";
        }

        @Override
        public PublishOrderBarrier publishOrder() {
            return PublishOrderBarrier.UNKNOWN;
        }
    }
}
