package io.stanchion.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.admin.ChannelInfo;
import io.stanchion.proto.admin.ClusterTotals;
import io.stanchion.proto.admin.ConsumerInfo;
import io.stanchion.proto.admin.MemberInfo;
import io.stanchion.proto.admin.Progress;
import io.stanchion.proto.admin.StreamConsumerSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class SurveyTest {
    private static ChannelInfo channel(long lastSequence) {
        return ChannelInfo.newBuilder()
                .setChannelId(1)
                .setLastSequence(lastSequence)
                .setBytes(500)
                .build();
    }

    private static Survey.Consumer durable(String name, Progress progress, long lag) {
        return Survey.Consumer.of(
                1,
                ConsumerInfo.newBuilder()
                        .setDurableName(name)
                        .setProgress(progress)
                        .setLag(lag)
                        .addMembers(MemberInfo.newBuilder().setClientId("shop"))
                        .build());
    }

    @Test
    void shouldKnowARateFromTheSecondSurveyOn() {
        Survey first = new Survey(0, List.of(channel(100)), List.of(), List.of(), null);
        Survey second = new Survey(TimeUnit.SECONDS.toNanos(2), List.of(channel(110)), List.of(), List.of(), first);

        assertThat(first.withActivity(channel(100)).hasMessagesPerMinute()).isFalse();
        assertThat(second.withActivity(channel(110)).getMessagesPerMinute()).isEqualTo(300);
    }

    @Test
    void shouldPutStuckConsumersFirst() {
        Survey survey = new Survey(
                0,
                List.of(channel(100)),
                List.of(),
                List.of(
                        durable("away", Progress.OFFLINE, 90),
                        durable("done", Progress.OFFLINE, 0),
                        durable("busy", Progress.BEHIND, 5),
                        durable("failing", Progress.STUCK, 1)),
                null);

        assertThat(survey.urgent()).extracting(Survey.Consumer::name).containsExactly("shop:failing", "shop:away");
        assertThat(survey.totals().getLag()).isEqualTo(96);
        assertThat(survey.withActivity(channel(100)).getLag()).isEqualTo(90);
    }

    @Test
    void shouldCountAnExposedChannelAndItsDurableOnce() {
        StoredStream stream = new StoredStreams().add("$G", "orders");
        Survey.Consumer pulled = Survey.Consumer.of(
                new StreamConsumerSnapshot(
                        stream, StoredStreams.durable("shop:audit").build()),
                StreamConsumerSummary.newBuilder()
                        .setProgress(Progress.BEHIND)
                        .setLag(3)
                        .build());
        Survey survey = new Survey(
                0, List.of(channel(5)), List.of(stream), List.of(durable("audit", Progress.OFFLINE, 3), pulled), null);

        assertThat(survey.totals())
                .isEqualTo(ClusterTotals.newBuilder()
                        .setChannels(1)
                        .setStreams(1)
                        .setStoredBytes(500)
                        .setConsumers(1)
                        .setLag(3)
                        .build());
    }

    @Test
    void shouldNotLetOneAccountFillTheConsumersThatNeedAttention() {
        List<Survey.Consumer> consumers = new ArrayList<>();
        for (int i = 0; i < 9; i++) {
            consumers.add(durable("noisy" + i, Progress.STUCK, 100));
        }
        consumers.add(Survey.Consumer.of(
                2,
                ConsumerInfo.newBuilder()
                        .setChannel("B/orders")
                        .setProgress(Progress.STUCK)
                        .addMembers(MemberInfo.newBuilder())
                        .build()));

        assertThat(new Survey(0, List.of(), List.of(), consumers, null).urgent())
                .extracting(Survey.Consumer::account)
                .containsExactly("", "B", "", "", "");
    }
}
