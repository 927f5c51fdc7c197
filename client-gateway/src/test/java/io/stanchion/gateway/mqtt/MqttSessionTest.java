package io.stanchion.gateway.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.limit.IsolatedFaults.Unit;
import io.stanchion.limit.Limit;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.mqtt.InFlightRecord;
import io.stanchion.proto.mqtt.SessionRecord;
import io.stanchion.proto.mqtt.WillRecord;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The orders of commits, commands and deliveries that a running cluster rarely produces. */
class MqttSessionTest {
    private static final SessionClaim.Request PERSISTENT = new SessionClaim.Request("device", false, null);

    private final SessionFixture mqtt = new SessionFixture();

    private void resumeUntilReset() {
        mqtt.claim(PERSISTENT);
        mqtt.apply(0);
    }

    private void receiveMessage10() {
        resumeUntilReset();
        mqtt.apply(10);
        mqtt.deliver(1, 10, 1);
        mqtt.commit();
    }

    @Test
    void shouldCountThePauseOfAPublisherWithTooManyUnstoredBytes() {
        resumeUntilReset();

        assertThat(mqtt.session.inbound().tryAdmit(2, 1 << 20)).isTrue();
        assertThat(mqtt.session.inbound().tryAdmit(1, 0)).isFalse();

        assertThat(mqtt.router.limitCounters().count(Limit.MQTT_BUFFER)).isOne();
    }

    @ParameterizedTest
    @CsvSource({"0, 0, false", "1, 100000000, false", "1, 1000, true"})
    void shouldTakeTheSessionOfAnotherUserOnlyIfItsSubscriptionsAreWithinTheLimits(
            long limit, long bytes, boolean isTaken) {
        mqtt.user = "successor";
        mqtt.subscriptionsMax = limit;
        mqtt.subscriptionBytes = bytes;

        assertThat(mqtt.claim(PERSISTENT).getId().equals(mqtt.stored.getId())).isEqualTo(isTaken);
    }

    @Test
    void shouldRefuseAnotherUserInsteadOfSeparatingItWhileTheNodeIsShortOfMemory() {
        mqtt.user = "successor";
        mqtt.subscriptionBytes = 1 << 20;
        mqtt.memory.setAside(ClientMemoryQuota.forQueuedItems(60 << 20));

        mqtt.open(PERSISTENT);

        assertThat(mqtt.closedAs).isEqualTo(SessionException.Kind.UNAVAILABLE);
        assertThat(mqtt.log.streamPublications).isEmpty();
    }

    @Test
    void shouldCommitBeforeQos2ButNotBeforeQos1() {
        receiveMessage10();
        mqtt.deliver(2, 11, 1);
        assertThat(mqtt.log.streamPublications).isEmpty();

        mqtt.deliver(3, 12, 2);
        mqtt.deliver(4, 13, 1);
        assertThat(mqtt.received).containsExactly("10", "11");

        mqtt.commit();
        assertThat(mqtt.received).containsExactly("10", "11", "12", "13");
        assertThat(mqtt.acknowledged).isEmpty();
    }

    @Test
    void shouldStoreThePacketIdsOfQos1WhenTheConnectionEnds() {
        receiveMessage10();
        mqtt.deliver(2, 11, 1);
        mqtt.claim.close();

        assertThat(mqtt.commit().getInFlightList())
                .extracting(InFlightRecord::getPacketId)
                .containsExactly(1, 2);
    }

    @Test
    void shouldIgnoreALatePubAckForAnIdOfACrashedNode() {
        mqtt.stored = mqtt.stored.toBuilder().setConnection("crashed").build();
        receiveMessage10();

        mqtt.session.outbound().onAck(1);
        assertThat(mqtt.acknowledged).isEmpty();
        mqtt.session.outbound().onAck(mqtt.lastPacketId);
        assertThat(mqtt.acknowledged).containsExactly(10L);
    }

    @Test
    void shouldEndWhenASuccessorHasResetTheConsumer() {
        receiveMessage10();
        mqtt.deliver(1, 11, 1);
        mqtt.conflict();

        assertThat(mqtt.received).containsExactly("10");
        assertThat(mqtt.closedAs).isEqualTo(SessionException.Kind.REPLACED);
        assertThat(mqtt.log.commands).as("the successor keeps the consumer").isEmpty();
    }

    @Test
    void shouldNotAcknowledgeWhatIsInFlightToASuccessor() {
        receiveMessage10();
        mqtt.deliver(2, 12, 1); // only the successor has got its delivery 1, with message 11
        mqtt.deliver(3, 11, 2);
        mqtt.conflict();

        assertThat(mqtt.acknowledged).isEmpty();
    }

    @Test
    void shouldNotContinueTheNumbersFromBeforeAReset() {
        resumeUntilReset();
        mqtt.deliver(1, 10, 1);
        mqtt.commit();
        mqtt.session.outbound().onAck(mqtt.lastPacketId);
        mqtt.apply(11);

        mqtt.deliver(2, 12, 1); // delivery 1 is lost
        assertThat(mqtt.received).containsExactly("10");

        mqtt.passTime();
        mqtt.apply(11);
        mqtt.deliver(1, 11, 1);
        mqtt.commit();
        assertThat(mqtt.received).containsExactly("10", "11");
    }

    @Test
    void shouldNotRepeatAResetThatStillWaits() {
        resumeUntilReset();
        mqtt.deliver(7, 10, 1);
        mqtt.passTime();

        assertThat(mqtt.log.commands).hasSize(1);
    }

    @Test
    void shouldChargeAClosedConnectionUntilItsCommandsAreAnswered() {
        mqtt.claim(PERSISTENT);
        assertThat(mqtt.claim.isGranted()).isTrue();
        mqtt.claim.close();
        mqtt.commit();
        assertThat(mqtt.memory.takenBytes()).isPositive();

        mqtt.apply(0);
        assertThat(mqtt.memory.takenBytes()).isZero();
    }

    @Test
    void shouldDeleteAConsumerThatIsCreatedAfterItsSessionHasEnded() {
        mqtt.claim(PERSISTENT);
        mqtt.stored = mqtt.stored.toBuilder().setId("successor").build();
        mqtt.claim.close();
        mqtt.conflict();

        assertThat(mqtt.log.commands)
                .extracting(CommandProto::getCommandCase)
                .containsExactly(CommandProto.CommandCase.PUT_CONSUMER, CommandProto.CommandCase.DELETE_CONSUMER);
    }

    @Test
    void shouldAcceptAClientWhoseFormerWillCannotBeStored() {
        WillRecord.Builder will = WillRecord.newBuilder()
                .setSubject(ByteString.copyFromUtf8("gone"))
                .setQos(1);
        mqtt.stored =
                mqtt.stored.toBuilder().setConnection("crashed").setWill(will).build();
        List<Subject> routed = new ArrayList<>();
        mqtt.router()
                .subscribe(
                        Subject.of("gone"), null, SubscriptionScope.CLUSTER, message -> routed.add(message.subject()));
        mqtt.claim(PERSISTENT);

        mqtt.log.streamPublications.remove(0).onError(JetStreamError.INSUFFICIENT_RESOURCES.toProto());
        mqtt.apply(0);

        assertThat(mqtt.session).isNotNull();
        assertThat(mqtt.closedAs).isNull();
        assertThat(routed).hasSize(1);
    }

    @Test
    void shouldNotUseTheReserveForAFilterWhoseConnectionEndsBeforeTheCommit() {
        receiveMessage10();
        mqtt.session.subscriptions().onSubscribe(1, List.of(new SessionSubscriptions.Request("b", 0)), 10);
        mqtt.execute(mqtt.claim::close);
        mqtt.runTasks();

        assertThat(mqtt.log
                        .streamPublications
                        .get(0)
                        .atomicBatch()
                        .getConditions(0)
                        .getMayUseReserve())
                .isFalse();
        SessionRecord released = mqtt.commit();
        assertThat(released.getConnection()).isEmpty();
        assertThat(released.getFiltersList()).hasSize(2);
    }

    @Test
    void shouldRemoveADiscardedWillBeforeItDeletesACleanSession() {
        ApplicationMessage will = new ApplicationMessage(Subject.of("gone"), ByteString.EMPTY, 0, false);
        mqtt.claim(new SessionClaim.Request("device", true, will));
        mqtt.session.discardWill();
        mqtt.claim.close();

        assertThat(mqtt.commit().hasWill()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"true, false, 1", "false, false, 0", "true, true, 0"})
    void shouldRemoveOnlyItsOwnDiscardedWillIfTheStoreRefusesTheRelease(
            boolean isDiscarded, boolean isTaken, int writes) {
        ApplicationMessage will = new ApplicationMessage(Subject.of("gone"), ByteString.EMPTY, 0, false);
        SessionRecord held = mqtt.claim(new SessionClaim.Request("device", false, will));
        mqtt.apply(0);
        mqtt.stored = isTaken ? held.toBuilder().setConnection("successor").build() : held;
        if (isDiscarded) {
            mqtt.session.discardWill();
        }
        mqtt.claim.close();
        mqtt.runTasks();

        mqtt.log.streamPublications.remove(0).onError(JetStreamError.INSUFFICIENT_RESOURCES.toProto());
        mqtt.runTasks();

        assertThat(mqtt.log.streamPublications)
                .hasSize(writes)
                .allMatch(write -> write.atomicBatch().getConditions(0).getMayUseReserve());
        if (writes > 0) {
            assertThat(mqtt.commit()).isEqualTo(held.toBuilder().clearWill().build());
        }
    }

    @Test
    void shouldRefuseAStoredSessionWhoseWillHasALineEndInItsSubject() {
        List<Subject> routed = new ArrayList<>();
        mqtt.router.subscribe(
                Subject.of("a.>"), null, SubscriptionScope.CLUSTER, message -> routed.add(message.subject()));
        mqtt.stored = mqtt.stored.toBuilder()
                .setWill(WillRecord.newBuilder().setSubject(ByteString.copyFromUtf8("a.b 0\r\n\r\nRMSG OTHER c")))
                .build();

        mqtt.open(PERSISTENT);

        assertThat(mqtt.closedAs).isEqualTo(SessionException.Kind.UNAVAILABLE);
        assertThat(routed).isEmpty();
        assertThat(mqtt.router.limitCounters().faults().count(Unit.RECORD)).isOne();
    }

    @Test
    void shouldEndTheConnectionAndAcknowledgeNothingWhenAStoredMessageIsInvalid() {
        receiveMessage10();

        mqtt.deliver(2, 11, 3);

        assertThat(mqtt.closedAs).isEqualTo(SessionException.Kind.UNAVAILABLE);
        assertThat(mqtt.acknowledged).isEmpty();
        assertThat(mqtt.router.limitCounters().faults().count(Unit.SUBSCRIBER)).isOne();
    }
}
