package io.stanchion.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReportProgressProto;
import io.stanchion.proto.jetstream.ConsumerAck.Kind;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerConfig.AckPolicy;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A delivery stays with its worker for the ack wait, whatever happens to the leader. */
final class AckLeaseTest extends JetStreamConsumerFixture {
    private static final long WAIT = 60_000;

    /** Matches the messages 2 and 4. */
    private static ConsumerConfig.Builder jobs() {
        return explicit().setAckWaitNanos(WAIT * MILLIS).setFilterSubject("s.b");
    }

    private List<String> deliveredAfter(long millis) {
        return after(millis).stream()
                .map(line -> line.replaceAll("^i | #.*", ""))
                .toList();
    }

    private List<String> fetch(int messages) {
        pull("i", batch(messages));
        return deliveredAfter(0);
    }

    private void handOver() {
        leader.setHandingOver(true);
        commit();
        log.nowNanos += 20 * MILLIS;
        leader.apply(CommandProto.newBuilder()
                .setProgress(ReportProgressProto.newBuilder().setTerm(log.term).setArrivedUntilNanos(log.nowNanos))
                .build());
        failOver();
    }

    @Test
    void shouldNotUseUpAnAttemptForAMessageThatACrashedLeaderMayHaveSent() {
        create(jobs().setMaxDeliver(2));
        fetch(9);
        ack(2);
        ack(4);
        commit();
        failOver();
        fetch(9);
        commit();
        log.publish(List.of("s.b"));
        failOver();

        assertThat(fetch(9)).containsExactly("6 x2");
        assertThat(deliveredAfter(WAIT)).containsExactly("6 x3");
        assertThat(deliveredAfter(WAIT)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "s.b"})
    void shouldGiveUpTheReservationOfACrashedLeaderAtAHandover(String filter) {
        create(jobs().setFilterSubject(filter));
        fetch(9);
        commit();
        failOver();
        publish("s.b");
        after(0);

        handOver();

        assertThat(fetch(9)).containsExactly("6 x1");
    }

    @Test
    void shouldKeepTheDeadlineThroughCrashesAndNotUseUpADeliveryInDoubt() {
        create(jobs().setMaxDeliver(1));
        fetch(2);
        commit();
        failOver();
        after(10_000);
        commit();
        failOver();

        assertThat(fetch(9)).isEmpty();
        assertThat(deliveredAfter(WAIT - 10_001)).isEmpty();
        assertThat(deliveredAfter(1)).containsExactly("2 x2", "4 x2");
        assertThat(deliveredAfter(WAIT)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCountADeliveryThatIsKnownToHaveArrived(boolean isPlanned) {
        create(jobs().setMaxDeliver(1));
        fetch(2);
        commit();
        if (isPlanned) {
            handOver();
        } else {
            failOverWithForwarded();
        }

        assertThat(fetch(9)).isEmpty();
        assertThat(deliveredAfter(WAIT)).isEmpty();
        assertThat(leader.info("C").getNumAckPending()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"ACK_EXPLICIT", "ACK_NONE"})
    void shouldNotTakeTheDeliveriesOfADeletedConsumerAsProofForItsSuccessor(AckPolicy former) {
        create(jobs().setAckPolicy(former).clearDurableName().setMemStorage(true));
        fetch(2);
        leader.apply(StreamLog.delete("C"));
        put(jobs().setMaxDeliver(1));
        loseTwoDeliveriesWithTheLeader();

        assertThat(fetch(9)).isEmpty();
        assertThat(deliveredAfter(WAIT)).containsExactly("2 x2", "4 x2");
    }

    @Test
    void shouldNotTakeTheDeliveriesBeforeAResetAsProof() {
        create(jobs().setAckPolicy(AckPolicy.ACK_ALL));
        fetch(2);
        leader.apply(StreamLog.reset("C", 1));
        loseTwoDeliveriesWithTheLeader();
        publish("s.b");

        assertThat(fetch(9)).startsWith("2 x2", "4 x2");
    }

    @Test
    void shouldKeepTheLeasesOfAConsumerThatWasCreatedAgain() {
        create(jobs());
        fetch(2);
        leader.apply(StreamLog.delete("C"));
        put(jobs());
        fetch(2);
        failOverWithForwarded();

        assertThat(fetch(9)).isEmpty();
    }

    @Test
    void shouldRepeatAtOnceAndInOrderWhatTheNodeOfTheWorkerHasNeverGot() {
        create(jobs().setMaxDeliver(1));
        leader.route = List.of("b");
        loseTwoDeliveriesWithTheLeader();
        publish("s.b");

        assertThat(fetch(9)).containsExactly("2 x2", "4 x2", "6 x1");
    }

    @Test
    void shouldRepeatALostRedeliveryAlthoughTheNodeRemembersTheFirstDelivery() {
        create(jobs());
        leader.route = List.of("b");
        fetch(9);
        answer(Kind.NAK, 2, 1, 1);
        assertThat(deliveredAfter(0)).containsExactly("2 x2");
        commit();
        failOver(Map.of("b", JetStreamLeader.reportOf(forwarded.subList(0, 2), 0)));

        assertThat(fetch(9)).containsExactly("2 x3");
    }

    @Test
    void shouldLeaveTheirMessagesToTheWorkersOfTheLeaderAndOfASilentNode() {
        create(jobs().clearFilterSubject());
        for (List<String> route :
                List.<List<String>>of(List.of("b"), List.of(), List.of("b"), List.of("c"), List.of("b", "c"))) {
            leader.route = route;
            fetch(1);
        }
        commit();
        forwarded.clear();
        failOverWithForwarded();

        assertThat(fetch(9)).containsExactly("1 x2", "3 x2");
    }

    /** The node has restarted, or has needed the memory. A progress ack makes message 1 look recent. */
    @ParameterizedTest
    @CsvSource({"2, ''", "3, '4 x2 5 x2'"})
    void shouldNotTakeAForgottenDeliveryForLost(int rememberedUntil, String repeated) {
        create(jobs().clearFilterSubject());
        leader.route = List.of("b");
        fetch(5);
        after(3_000);
        ack(Kind.PROGRESS, 1, 0);
        commit();
        failOver(Map.of("b", JetStreamLeader.reportOf(forwarded.subList(2, rememberedUntil), 2_000 * MILLIS)));

        assertThat(String.join(" ", fetch(9))).isEqualTo(repeated);
    }

    private void loseTwoDeliveriesWithTheLeader() {
        int arrived = forwarded.size();
        assertThat(fetch(2)).containsExactly("2 x1", "4 x1");
        commit();
        forwarded.subList(arrived, forwarded.size()).clear();
        failOverWithForwarded();
    }

    @Test
    void shouldLearnUnreportedDeliveriesFromTheNodeOfTheWorker() {
        create(jobs());
        fetch(2);
        forwarded.remove(0); // lost with the leader
        failOverWithForwarded();

        assertThat(fetch(1)).containsExactly("2 x2");
        ack(2);
        assertThat(fetch(9)).isEmpty();
        assertThat(deliveredAfter(WAIT)).containsExactly("4 x2");
    }

    @Test
    void shouldKeepAnUnreportedRedeliveryForItsBackoffWhenItsNakIsRepeated() {
        create(jobs().addBackoffNanos(WAIT * MILLIS).addBackoffNanos(2 * WAIT * MILLIS));
        fetch(9);
        ack(4);
        commit();
        answer(Kind.NAK, 2, 1, 1);
        assertThat(deliveredAfter(0)).containsExactly("2 x2");
        failOverWithForwarded();
        answer(Kind.NAK, 2, 1, 1);

        assertThat(fetch(9)).isEmpty();
        assertThat(deliveredAfter(2 * WAIT - 1)).isEmpty();
        assertThat(deliveredAfter(1)).containsExactly("2 x3");
    }

    @Test
    void shouldWaitForAProgressAckThatWasSentDuringTheElection() {
        create(jobs());
        fetch(2);
        commit();
        log.nowNanos += (WAIT + 100) * MILLIS;
        failOver();

        assertThat(fetch(9)).isEmpty();
        ack(Kind.PROGRESS, 2, 0);
        assertThat(deliveredAfter(1_000)).containsExactly("4 x2");
    }

    @Test
    void shouldSendAtOnceWhatHasNeverLeftTheOldLeader() {
        create(jobs().setMaxDeliver(1));
        fetch(2);
        leader.unsent = 4;
        handOver();

        assertThat(fetch(9)).containsExactly("4 x2");
    }

    @Test
    void shouldRepeatADeliveryInDoubtBeforeACumulativeAckCanCoverIt() {
        create(jobs().setAckPolicy(AckPolicy.ACK_ALL));
        fetch(2);
        commit();
        failOver();

        assertThat(fetch(9)).isEmpty();
        publish("s.b");
        assertThat(deliveredAfter(0)).containsExactly("2 x2", "4 x2", "6 x1");
    }

    @Test
    void shouldNotLetASourceWaitForADeliveryInDoubt() {
        create(jobs().setAckPolicy(AckPolicy.ACK_FLOW_CONTROL).setDeliverSubject("i"));
        after(0);
        commit();
        failOver();

        assertThat(deliveredAfter(0)).containsSubsequence("2 x2", "4 x2");
    }

    @ParameterizedTest
    @EnumSource(names = {"ACK_EXPLICIT", "ACK_ALL", "ACK_NONE"})
    void shouldContinueWithoutARepeatOrAGapAfterAHandover(AckPolicy policy) {
        create(jobs().setAckPolicy(policy).setDeliverSubject("i"));
        assertThat(after(0)).hasSize(2);
        leader.setHandingOver(true);
        publish("s.b");
        assertThat(after(0)).isEmpty();
        handOver();

        assertThat(after(0)).containsExactly("i 6 x1 #3 +0");
    }

    @Test
    void shouldDeliverAgainWhenAHandoverHasFailed() {
        create(jobs());
        leader.setHandingOver(true);
        assertThat(fetch(9)).isEmpty();
        commit();
        leader.setHandingOver(false);

        assertThat(deliveredAfter(0)).containsExactly("2 x1", "4 x1");
    }
}
