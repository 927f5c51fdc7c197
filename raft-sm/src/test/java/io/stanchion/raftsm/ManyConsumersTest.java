package io.stanchion.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.StreamCommand;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What keeps streams and consumers cheap when there are many. */
final class ManyConsumersTest extends JetStreamConsumerFixture {
    @Test
    void shouldFindAStreamByItsPresentSubjectsOnly() {
        createStream(StreamConfig.Retention.LIMITS);
        leader.apply(StreamLog.command(StreamCommand.newBuilder().setUpdate(StreamLog.streamConfig().setSubjects(0, "t.a.*"))));

        assertThat(log.state().streams().candidatesFor(StreamLog.ACCOUNT, List.of("s.a"))).isEmpty();
        assertThat(log.state().streams().candidatesFor(StreamLog.ACCOUNT, List.of("t.>"))).hasSize(1);
        log.restart();
        assertThat(log.state().streams().candidatesFor(StreamLog.ACCOUNT, List.of("t.a.b"))).hasSize(1);
    }

    private void assertNoPolling() {
        after(1_000);
        int reaches = leader.reaches;
        after(100_000);
        assertThat(leader.reaches).isEqualTo(reaches);
    }

    @Test
    void shouldNoticeTheSubscriberOfAPushConsumerWithoutPolling() {
        leader.absent.add("d");
        create(explicit().setDeliverSubject("d").setAckWaitNanos(1_000_000 * MILLIS).setInactiveThresholdNanos(200_000 * MILLIS));
        assertNoPolling();

        leader.absent.clear();
        assertThat(after(0)).hasSize(5);
        assertNoPolling();

        leader.absent.add("d");
        after(199_999);
        assertThat(log.state().streams().usage(StreamLog.ACCOUNT).getConsumers()).isEqualTo(1);
        after(1);
        assertThat(log.state().streams().usage(StreamLog.ACCOUNT).getConsumers()).isZero();
    }

    @Test
    void shouldNoticeThatTheClientOfAPullHasLeftWithoutPolling() {
        create(explicit().setFilterSubject("s.c").setInactiveThresholdNanos(5_000 * MILLIS));
        pull("i", batch(1));
        assertNoPolling();

        leader.absent.add("i");
        after(5_000);

        assertThat(log.state().streams().usage(StreamLog.ACCOUNT).getConsumers()).isZero();
    }
}
