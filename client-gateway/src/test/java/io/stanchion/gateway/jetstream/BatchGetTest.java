package io.stanchion.gateway.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.MessageBatch;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.proto.jetstream.StoredMessage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A direct get of two pages, whose client stops reading after the first. */
class BatchGetTest {
    private final JetStreamFixture js = new JetStreamFixture();
    private final List<String> firstLines = new ArrayList<>();
    private boolean isReading;

    private final class Client implements Subscriber {
        @Override
        public boolean deliver(Message message) {
            return firstLines.add(message.content()
                    .toString(StandardCharsets.UTF_8)
                    .lines()
                    .findFirst()
                    .orElseThrow());
        }

        @Override
        public boolean isWritable() {
            return isReading;
        }
    }

    private void getFirstPage(String queueGroup) {
        js.router.subscribe(
                Subject.of("slow"),
                queueGroup.isEmpty() ? null : Subject.of(queueGroup),
                SubscriptionScope.CLUSTER,
                new Client());
        js.send(JetStreamFixture.ROOT, "$JS.API.DIRECT.GET.S", "slow", "", "{'seq':1,'batch':9}");
        replyWith(1);
    }

    private void replyWith(long sequence) {
        js.replied(QueryReply.newBuilder()
                .setBatch(MessageBatch.newBuilder()
                        .setStreamId(1)
                        .setSelected(2)
                        .addMessages(StoredMessage.newBuilder().setSequence(sequence))));
    }

    private void resume() {
        isReading = true;
        js.timers.remove().run();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "group"})
    void shouldAskForTheNextPageOnlyWhenTheClientReads(String queueGroup) {
        getFirstPage(queueGroup);
        assertThat(js.calls).hasSize(1);

        resume();
        assertThat(js.calls.get(1).getRead().getMessage().getSeq()).isEqualTo(2);
        replyWith(2);

        assertThat(firstLines).containsExactly("NATS/1.0", "NATS/1.0", "NATS/1.0 204 EOB");
        assertThat(js.resources.takenBytes()).isZero();
    }

    @Test
    void shouldGiveUpOnAClientThatNeverReads() {
        getFirstPage("");

        for (int i = 0; i < 100 && !js.timers.isEmpty(); i++) {
            js.timers.remove().run();
        }

        assertThat(js.calls).hasSize(1);
        assertThat(firstLines).containsExactly("NATS/1.0", "NATS/1.0 408 Request Timeout");
        assertThat(js.resources.takenBytes()).isZero();
    }

    @Test
    void shouldNotSeemCompleteIfTheLeaderFailsBetweenPages() {
        getFirstPage("");
        resume();

        js.replied(LeaderReply.newBuilder().setFailure(LeaderReply.Failure.OVERLOADED));

        assertThat(firstLines).hasSize(2).last().asString().startsWith("NATS/1.0 500");
        assertThat(js.resources.takenBytes()).isZero();
    }
}
