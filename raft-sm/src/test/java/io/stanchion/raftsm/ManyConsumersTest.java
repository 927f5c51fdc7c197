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
}
