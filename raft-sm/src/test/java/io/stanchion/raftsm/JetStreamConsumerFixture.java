package io.stanchion.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.jetstream.ConsumerAck;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerConfig.AckPolicy;
import io.stanchion.proto.jetstream.ConsumerInfo;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.ForwardedReport;
import io.stanchion.proto.jetstream.PullRequest;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.delivery.jetstream.StatusMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** One stream and its consumer {@code C}, with a manual clock. */
abstract class JetStreamConsumerFixture {
    static final long MILLIS = 1_000_000L;

    final StreamLog log = new StreamLog(new SplittableRandom(1));
    final List<String> received = new ArrayList<>();
    final List<JetStreamLeader.Sent> forwarded = new ArrayList<>();
    JetStreamLeader leader = new JetStreamLeader(log, this::receive);
    String flowSubject = "";

    /** A message is shown as inbox, stream sequence, deliveries, consumer sequence and pending messages. */
    private void receive(JetStreamLeader.Sent sent) {
        StatusMessage status = sent.status();
        if (status == null) {
            forwarded.add(sent);
        }
        flowSubject = status == null || status.reply().isEmpty() ? flowSubject : status.reply();
        received.add(sent.inbox() + " "
                + (status != null
                        ? (status.line() + " " + status.headers().replace("\r\n", " ")).strip()
                        : sent.sequence() + " x" + sent.deliveries() + " #" + sent.consumerSequence() + " +"
                                + sent.pending()));
    }

    static ConsumerConfig.Builder explicit() {
        return ConsumerConfig.newBuilder()
                .setDurableName("C")
                .setAckPolicy(AckPolicy.ACK_EXPLICIT)
                .setAckWaitNanos(1_000 * MILLIS);
    }

    void createStream(StreamConfig.Retention retention) {
        leader.apply(StreamLog.command(
                StreamCommand.newBuilder().setCreate(StreamLog.streamConfig().setRetention(retention))));
    }

    /** The stream has five messages: s.a at 1, 3 and 5, and s.b at 2 and 4. */
    void create(ConsumerConfig.Builder config) {
        createStream(StreamConfig.Retention.LIMITS);
        publish("s.a", "s.b", "s.a", "s.b", "s.a");
        put(config);
    }

    void put(ConsumerConfig.Builder config) {
        assertThat(leader.apply(StreamLog.put("C", config)).getConsumer().hasError())
                .isFalse();
    }

    void publish(String... subjects) {
        leader.follow(log.publish(List.of(subjects)));
    }

    void pull(String inbox, PullRequest.Builder pull) {
        leader.request(
                "C", ConsumerRequest.newBuilder().setPull(pull.setInbox(ByteString.copyFromUtf8(inbox))), reply -> {});
    }

    static PullRequest.Builder batch(int messages) {
        return PullRequest.newBuilder().setBatch(messages);
    }

    void ack(long sequence) {
        leader.request("C", ConsumerRequest.newBuilder().addAcked(sequence).addAcked(0), reply -> {});
    }

    void ack(ConsumerAck.Kind kind, long sequence, long delayMillis) {
        leader.request(
                "C",
                ConsumerRequest.newBuilder()
                        .addAcks(ConsumerAck.newBuilder()
                                .setKind(kind)
                                .setStreamSeq(sequence)
                                .setDelayNanos(delayMillis * MILLIS)),
                reply -> {});
    }

    /** Answers one certain delivery. */
    void answer(ConsumerAck.Kind kind, long sequence, long deliveries, long consumerSequence) {
        ConsumerAck.Builder ack = ConsumerAck.newBuilder()
                .setKind(kind)
                .setStreamSeq(sequence)
                .setDeliveries(deliveries)
                .setConsumerSeq(consumerSequence);
        leader.request("C", ConsumerRequest.newBuilder().addAcks(ack), reply -> {});
    }

    /** Returns what has arrived since the last call. */
    List<String> after(long millis) {
        leader.runUntilIdle();
        log.nowNanos += millis * MILLIS;
        leader.runUntilIdle();
        List<String> all = List.copyOf(received);
        received.clear();
        return all;
    }

    void commit() {
        leader.beginReport().accept(true);
        leader.runUntilIdle();
    }

    void failOver() {
        log.term++;
        leader = new JetStreamLeader(log, this::receive);
    }

    /** The node of the clients survives, and tells the next leader what it has passed on. */
    void failOverWithForwarded() {
        failOver(Map.of("b", JetStreamLeader.reportOf(forwarded, Long.MAX_VALUE)));
    }

    void failOver(Map<String, ForwardedReport> answers) {
        log.term++;
        leader = new JetStreamLeader(log, this::receive, answers);
    }

    static String counters(ConsumerInfo info) {
        return "delivered %d/%d floor %d/%d unacknowledged %d pending %d"
                .formatted(
                        info.getDelivered().getConsumerSeq(),
                        info.getDelivered().getStreamSeq(),
                        info.getAckFloor().getConsumerSeq(),
                        info.getAckFloor().getStreamSeq(),
                        info.getNumAckPending(),
                        info.getNumPending());
    }
}
