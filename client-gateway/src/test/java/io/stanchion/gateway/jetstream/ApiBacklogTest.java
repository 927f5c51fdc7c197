package io.stanchion.gateway.jetstream;

import static io.stanchion.gateway.core.flow.Backpressure.Policy.CLIENT;
import static io.stanchion.gateway.jetstream.JetStreamFixture.INBOX;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.ResumableTaskQueue;
import io.stanchion.gateway.core.flow.TimeSliceScheduler;
import io.stanchion.limit.Limit;
import io.stanchion.proto.jetstream.LeaderReply;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApiBacklogTest {
    /** A client may add 64 requests to a congested backlog, and is paused after the next one. */
    private static final int READ_OF_A_FLOOD = ApiBacklog.CONGESTED_TASKS + 64;

    private final JetStreamFixture js = new JetStreamFixture();
    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final TimeSliceScheduler share = new TimeSliceScheduler(loop.eventLoop(), () -> 0);

    /** Uses a new connection. */
    private void send(String user, Backpressure.Policy policy, int count) {
        PublishingClient sender = JetStreamFixture.user(user, ">", ">");
        ResumableTaskQueue input =
                new ResumableTaskQueue(share, policy).reportingPauses(js.router.limitCounters(), "tasks");
        for (int i = 0; i < count; i++) {
            input.execute(() -> js.send(sender, "$JS.API.STREAM.DELETE.S", INBOX, "", ""));
        }
    }

    /** An account has one thread at a time. */
    private void whileTheThreadIsBusy(Runnable action) {
        js.resources.execute("A", this, action);
    }

    @Test
    void shouldPauseAFloodUntilItIsParsedAlthoughTheLogDoesNotAnswer() {
        whileTheThreadIsBusy(() -> send("eve", CLIENT, 1_000));
        assertThat(js.service.requests()).isEqualTo(READ_OF_A_FLOOD);

        loop.advanceTimeBy(1, TimeUnit.SECONDS);
        loop.runPendingTasks();

        assertThat(js.service.requests()).isEqualTo(1_000);
        assertThat(js.answers).isEmpty();
        assertThat(js.router.limitCounters().count(Limit.API_BACKLOG)).isOne();
    }

    @ParameterizedTest
    @CsvSource({"eve, CLIENT, 50", "ann, CLIENT, 200", "eve, SERVER, 500", "eve, SHARED_LINK, 500"})
    void shouldPauseNoLightClientNoOtherUserAndNoLink(String user, Backpressure.Policy policy, int count) {
        whileTheThreadIsBusy(() -> {
            send("eve", CLIENT, 1_000);
            send(user, policy, count);
        });

        assertThat(js.service.requests()).isEqualTo(READ_OF_A_FLOOD + count);
    }

    @Test
    void shouldPauseAFloodOfNaksUntilTheLeaderAnswers() {
        js.onStream("S", "s.*");
        ResumableTaskQueue input = new ResumableTaskQueue(share, CLIENT);
        for (int i = 0; i < 20_000; i++) {
            input.execute(
                    () -> js.send(JetStreamFixture.ROOT, "$JS.ACK.S.C.1.7.7.1755000000000000000.0", null, "", "-NAK"));
        }
        assertThat(js.calls.size()).isBetween(16_384, 19_000);

        while (!js.awaitingLeader.isEmpty()) {
            js.replied(LeaderReply.newBuilder());
        }
        loop.advanceTimeBy(1, TimeUnit.SECONDS);
        loop.runPendingTasks();

        assertThat(js.calls.size()).isEqualTo(20_000);
    }
}
