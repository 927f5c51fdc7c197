package io.stanchion.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerConfig.AckPolicy;
import io.stanchion.proto.jetstream.ConsumerConfig.DeliverPolicy;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.PullRequest;
import io.stanchion.proto.jetstream.StreamConfig.Retention;
import io.stanchion.proto.stream.MoveConsumerProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.proto.stream.StreamReply;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** An administrator moves the consumer C in a stream of five messages. */
final class MoveConsumerTest {
    private final StreamLog log = new StreamLog(new SplittableRandom(1));
    private final List<String> received = new ArrayList<>();
    private final List<Long> consumerSequences = new ArrayList<>();
    private JetStreamLeader leader = new JetStreamLeader(log, this::receive);

    private void receive(JetStreamLeader.Sent sent) {
        if (sent.status() != null) {
            received.add(sent.status().line());
        } else {
            received.add(sent.sequence() + " x" + sent.deliveries());
            consumerSequences.add(sent.consumerSequence());
        }
    }

    private void create(Retention retention, ConsumerConfig.Builder config) {
        leader.apply(StreamLog.command(
                StreamCommand.newBuilder().setCreate(StreamLog.streamConfig().setRetention(retention))));
        leader.apply(StreamLog.put("C", config.setDurableName("C").setAckWaitNanos(1_000_000_000)));
        leader.follow(log.publish(List.of("s.a", "s.b", "s.a", "s.b", "s.a")));
    }

    private static ConsumerConfig.Builder explicit() {
        return ConsumerConfig.newBuilder().setAckPolicy(AckPolicy.ACK_EXPLICIT);
    }

    private StreamReply move(String name, long sequence) {
        MoveConsumerProto.Builder move =
                MoveConsumerProto.newBuilder().setName(name).setSequence(sequence);
        return leader.apply(StreamLog.command(StreamCommand.newBuilder().setMoveConsumer(move)))
                .getStream();
    }

    /** Returns all that has arrived since the last call. */
    private List<String> pull() {
        PullRequest.Builder pull = PullRequest.newBuilder().setBatch(10).setInbox(ByteString.copyFromUtf8("in"));
        leader.request("C", ConsumerRequest.newBuilder().setPull(pull), reply -> {});
        leader.runUntilIdle();
        List<String> all = List.copyOf(received);
        received.clear();
        return all;
    }

    @ParameterizedTest
    @EnumSource(names = {"ACK_NONE", "ACK_EXPLICIT"})
    void shouldDeliverAgainWithNewConsumerSequencesAndLetClientsPullAgain(AckPolicy policy) {
        create(Retention.LIMITS, ConsumerConfig.newBuilder().setAckPolicy(policy));
        assertThat(pull()).hasSize(5);

        assertThat(move("C", 4).getMovedTo()).isEqualTo(4);

        assertThat(pull()).containsExactly("409 Leadership Change", "4 x1", "5 x1");
        assertThat(consumerSequences).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void shouldKeepThePositionUnderTheNextLeaderWhateverTheDeliverPolicy() {
        create(Retention.LIMITS, explicit());
        leader.apply(StreamLog.delete("C"));
        leader.apply(StreamLog.put(
                "C",
                explicit()
                        .setDurableName("C")
                        .setAckWaitNanos(1_000_000_000)
                        .setDeliverPolicy(DeliverPolicy.DELIVER_LAST_PER_SUBJECT)));

        move("C", 2);
        log.term++;
        leader = new JetStreamLeader(log, this::receive);

        assertThat(pull()).containsExactly("2 x1", "3 x1", "4 x1", "5 x1");
    }

    @ParameterizedTest
    @CsvSource({"LIMITS, 1", "INTEREST, 3", "WORKQUEUE, 3"})
    void shouldTreatOnlyEarlierMessagesAsAcknowledged(Retention retention, long first) {
        create(retention, explicit());

        move("C", 3);

        assertThat(log.content().first()).isEqualTo(first);
        assertThat(pull()).containsExactly("3 x1", "4 x1", "5 x1");
    }

    @Test
    void shouldStayWithinTheStreamAndRefuseAnUnknownConsumer() {
        create(Retention.LIMITS, explicit());

        assertThat(move("C", -1).getMovedTo()).isEqualTo(6);
        assertThat(move("C", 0))
                .extracting(StreamReply::getMovedFrom, StreamReply::getMovedTo)
                .containsExactly(6L, 1L);
        assertThat(move("D", 1).hasError()).isTrue();
    }
}
