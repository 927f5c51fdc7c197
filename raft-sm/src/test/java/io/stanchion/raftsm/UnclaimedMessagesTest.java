package io.stanchion.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.jetstream.ConsumerConfig.AckPolicy;
import io.stanchion.proto.jetstream.ConsumerConfig.DeliverPolicy;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.StreamCommand;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The messages that an update to {@code interest} has kept wait for their worker. */
final class UnclaimedMessagesTest extends JetStreamConsumerFixture {
    @BeforeEach
    void updateToInterest() {
        createStream(StreamConfig.Retention.LIMITS);
        publish("s.a", "s.b", "s.b", "s.b");
        leader.apply(StreamLog.put("other", explicit().setDurableName("other").setFilterSubject("s.other")));
        setRetention(StreamConfig.Retention.INTEREST);
    }

    private void setRetention(StreamConfig.Retention retention) {
        leader.apply(StreamLog.command(
                StreamCommand.newBuilder().setUpdate(StreamLog.streamConfig().setRetention(retention))));
    }

    private void consumeAll() {
        forwarded.clear();
        pull("i", batch(9));
        after(0);
        forwarded.forEach(sent -> ack(sent.sequence()));
        commit();
    }

    @ParameterizedTest
    @CsvSource({
        "DELIVER_LAST, ACK_NONE, s.b",
        "DELIVER_LAST, ACK_EXPLICIT, s.b",
        "DELIVER_LAST, ACK_ALL, ''",
        "DELIVER_LAST_PER_SUBJECT, ACK_NONE, s.*",
        "DELIVER_NEW, ACK_ALL, ''"
    })
    void shouldLeaveTheBacklogToTheWorkerWhenAWatcherPasses(DeliverPolicy start, AckPolicy acks, String filter) {
        put(explicit().setDeliverPolicy(start).setAckPolicy(acks).setFilterSubject(filter));
        publish("s.b");
        consumeAll();
        leader.apply(StreamLog.reset("other", 5));
        leader.apply(StreamLog.delete("C"));

        put(explicit());
        consumeAll();

        assertThat(forwarded).extracting(JetStreamLeader.Sent::sequence).containsExactly(1L, 2L, 3L, 4L);
        assertThat(log.content().messages()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"s.a", "s.*", "''"})
    void shouldKeepAPassedMessageThatANewFilterMatches(String filter) {
        put(explicit().setFilterSubject("s.b"));
        consumeAll();
        put(explicit().setFilterSubject(filter));
        publish("s.a");
        consumeAll();
        assertThat(log.content().messages()).isOne();

        leader.apply(StreamLog.reset("C", 1));
        consumeAll();

        assertThat(forwarded).extracting(JetStreamLeader.Sent::sequence).containsExactly(1L);
        assertThat(log.content().messages()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void shouldRemoveTheAcknowledgedMessagesOfAConsumerWhoseFilterChangedBeforeTheUpdate(boolean isReported) {
        setRetention(StreamConfig.Retention.LIMITS);
        put(explicit());
        pull("i", batch(4));
        after(0);
        ack(1);
        commit();
        put(explicit().setFilterSubject("s.*"));
        if (isReported) {
            commit();
        }
        setRetention(StreamConfig.Retention.INTEREST);
        forwarded.forEach(sent -> ack(sent.sequence()));
        commit();

        assertThat(log.content().messages()).isZero();
    }

    @Test
    void shouldKeepTheBacklogWhenAWatcherLeavesBeforeItsFirstReport() {
        put(explicit().setDeliverPolicy(DeliverPolicy.DELIVER_LAST).setFilterSubject("s.b"));
        leader.apply(StreamLog.delete("C"));

        assertThat(log.content().messages()).isEqualTo(4);
    }
}
