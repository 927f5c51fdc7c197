package io.stanchion.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.limit.Limit;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReportProgressProto;
import io.stanchion.proto.jetstream.ConsumerAck;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.raftsm.delivery.DirtyConsumers;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.model.JetStreamMembers;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.util.Collections;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer with a deadline for each of its many pending messages. */
@InSuite(Suite.SIMULATION)
final class ManyDeadlinesTest extends JetStreamConsumerFixture {
    private static final long HOUR_MILLIS = 3_600_000;
    private static final int BATCH = 1_000;

    private StreamConfig.Retention retention = StreamConfig.Retention.INTEREST;

    private static long delayOf(long sequence) {
        return HOUR_MILLIS + sequence * 7_919 % 6_000 * 10;
    }

    private void fill(int messages, int maxAckPending) {
        createStream(retention);
        put(explicit().setAckWaitNanos(HOUR_MILLIS * MILLIS).setMaxAckPending(maxAckPending));
        for (int i = 0; i < messages; i += BATCH) {
            leader.follow(log.publish(Collections.nCopies(BATCH, "s.a")));
        }
    }

    private List<Long> sequencesAfter(long millis) {
        after(millis);
        List<Long> sequences =
                forwarded.stream().map(JetStreamLeader.Sent::sequence).sorted().toList();
        forwarded.clear();
        return sequences;
    }

    private static List<Long> sequences(int messages, LongPredicate which) {
        return LongStream.rangeClosed(1, messages).filter(which).boxed().toList();
    }

    private void nak(List<Long> sequences) {
        ConsumerRequest.Builder request = ConsumerRequest.newBuilder();
        sequences.forEach(sequence -> request.addAcks(ConsumerAck.newBuilder()
                .setKind(ConsumerAck.Kind.NAK)
                .setStreamSeq(sequence)
                .setDelayNanos(delayOf(sequence) * MILLIS)));
        leader.request("C", request, reply -> {});
    }

    private void delayAll(int messages) {
        fill(messages, -1);
        for (int i = 0; i < messages; i += BATCH) {
            pull("in", batch(BATCH));
            nak(sequencesAfter(0));
        }
        commit();
    }

    private PendingMessages stored() {
        return JetStreamMembers.of(log.state(), log.state().streams().get(StreamLog.ACCOUNT, StreamLog.STREAM))
                .get("C")
                .pending();
    }

    private DirtyConsumers reports() {
        return leader.dispatchers().dirtyConsumers();
    }

    /** Commits one report, and returns its size. */
    private int report() {
        ReportProgressProto report = reports().next();
        leader.apply(CommandProto.newBuilder().setProgress(report).build());
        leader.dispatchers().onReported(report);
        return report.getSerializedSize();
    }

    @Test
    void shouldDeliverEachMessageAtItsOwnDeadlineAfterRestarts() {
        int messages = 40_000;
        delayAll(messages);
        for (long deliveries = 2; deliveries <= 3; deliveries++) {
            log.restart();
            failOver();
            pull("in", batch(messages));
            assertThat(sequencesAfter(HOUR_MILLIS - 1)).isEmpty();
            for (long part = 0; part < 6; part++) {
                long present = part;
                after(10_000);
                assertThat(forwarded.stream()
                                .map(JetStreamLeader.Sent::deliveries)
                                .distinct())
                        .containsExactly(deliveries);
                assertThat(sequencesAfter(0))
                        .isEqualTo(sequences(messages, each -> (delayOf(each) - HOUR_MILLIS) / 10_000 == present));
            }
            after(1);
            nak(sequences(messages, each -> true));
            commit();
        }
        assertThat(leader.stops).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {2_000, 40_000})
    void shouldReportOnlyWhatHasChangedSinceAFailover(int messages) {
        delayAll(messages);
        failOver();

        ack(1_234);

        assertThat(report()).isLessThan(200);
        assertThat(stored().size()).isEqualTo(messages - 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {20_000, 80_000})
    void shouldSpreadScatteredAcksOverSmallReportsAndConfirmThemWithTheLast(int messages) {
        delayAll(messages);
        sequences(messages, each -> each % 2 == 0).forEach(this::ack);
        long change = reports().lastChange();
        report();
        leader.beginReport().accept(false);

        int more = 0;
        while (reports().reportedUntil(StreamLog.ACCOUNT) < change) {
            ack(1 + 2L * more++); // further changes must not postpone the confirmation
            assertThat(report()).isLessThan(64 << 10);
            assertThat(more).isLessThanOrEqualTo(messages / 8_000);
        }

        assertThat(sequences(messages, each -> each % 2 == 0 && stored().hasAny(each, each)))
                .isEmpty();
        leader.runUntilIdle();
        assertThat(log.content().messages()).isEqualTo(messages / 2 - more);
    }

    @Test
    void shouldLoseNothingIfTheLeaderDiesBetweenTheReportsOfOnePass() {
        int messages = 20_000;
        delayAll(messages);
        sequences(messages, each -> each % 2 == 0).forEach(this::ack);
        report();

        failOver();
        pull("in", batch(messages));
        List<Long> repeated = sequencesAfter(2 * HOUR_MILLIS);

        assertThat(repeated.stream().filter(each -> each % 2 == 1).count()).isEqualTo(messages / 2);
        assertThat(repeated.size()).isStrictlyBetween(messages / 2, messages);
        assertThat(log.content().messages()).isEqualTo(repeated.size());
    }

    /** Commits the first report of a pass, after one that was lost. It does not reach the last message. */
    private void reportFirstPart(int messages) {
        sequences(messages - 1, each -> each % 2 == 0).forEach(this::ack);
        leader.beginReport().accept(false);
        report();
        assertThat(stored().hasAny(messages - 2, messages - 2)).isTrue();
    }

    @Test
    void shouldKeepTheAckWaitOfARedeliveryThatAPartialReportLeftOut() {
        int messages = 20_000;
        delayAll(messages);
        pull("in", batch(2));
        commit();
        ack(ConsumerAck.Kind.NAK, 1, 1_000);
        ack(ConsumerAck.Kind.NAK, messages, 1_000);
        commit();
        after(1_010);
        assertThat(forwarded).hasSize(2);
        ack(ConsumerAck.Kind.NAK, 1, 5_000);
        reportFirstPart(messages);

        failOverWithForwarded();
        forwarded.clear();
        pull("in", batch(messages));

        assertThat(sequencesAfter(10_000)).as("only the reported NAK is due").containsExactly(1L);
        after(HOUR_MILLIS);
        assertThat(forwarded)
                .filteredOn(sent -> sent.sequence() == messages)
                .extracting(JetStreamLeader.Sent::deliveries)
                .containsExactly(3L);
    }

    @ParameterizedTest
    @EnumSource(names = {"WORKQUEUE", "INTEREST"})
    void shouldReleaseAnExhaustedMessageWhoseLateAckMeetsAPartialReport(StreamConfig.Retention kind) {
        int messages = 20_000;
        retention = kind;
        delayAll(messages);
        put(explicit()
                .setAckWaitNanos(HOUR_MILLIS * MILLIS)
                .setMaxAckPending(-1)
                .setMaxDeliver(1));
        ack(ConsumerAck.Kind.NAK, messages, 0);
        commit();
        assertThat(stored().hasAny(messages, messages)).isFalse();
        ack(messages);
        reportFirstPart(messages);

        failOver();
        sequences(messages, each -> each % 2 == 0).forEach(this::ack);
        commit();

        assertThat(log.content().messages()).isEqualTo(messages / 2);
    }

    @Test
    void shouldSayThatTheMemoryIsFullAndContinueWhenThereIsMore() {
        leader.limitMemory(1 << 20);
        delayAll(8_000);
        assertThat(leader.stops).containsExactly(Limit.PENDING_MEMORY);
        assertThat(leader.info("C").getActivity().getPendingMemoryFull()).isTrue();

        leader.limitMemory(0);

        assertThat(sequencesAfter(1_000)).contains(8_000L);
        assertThat(leader.info("C").getActivity().getPendingMemoryFull()).isFalse();
    }

    @Test
    void shouldSayOnceAfterTheAckWaitThatDelayedMessagesFillTheWindow() {
        fill(BATCH, 10);
        pull("in", batch(BATCH));
        nak(sequencesAfter(HOUR_MILLIS - 1_000));
        assertThat(leader.stops).isEmpty();

        after(1_000);
        after(60_000);

        assertThat(leader.stops).containsExactly(Limit.MAX_ACK_PENDING);
    }
}
