package io.stanchion.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.TickProto;
import io.stanchion.proto.jetstream.ConsumerConfig.DeliverPolicy;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.StreamCommand;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a consumer skips and what it repeats, when its filter changes or its leader fails. */
final class JetStreamFilterTest extends JetStreamConsumerFixture {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRedeliverAMessageOfTheFormerFilter(boolean isFailingOver) {
        createStream(StreamConfig.Retention.WORKQUEUE);
        publish("s.a", "s.a");
        put(explicit().setFilterSubject("s.a"));
        pull("i", batch(1));
        after(0);
        put(explicit().setFilterSubject("s.b"));
        after(0);
        if (isFailingOver) {
            failOver();
        }

        pull("i", batch(9));

        assertThat(after(1_000)).singleElement().asString().startsWith("i 1 x2 ");
        ack(1);
        commit();
        assertThat(log.content().first()).isEqualTo(2);
    }

    @Test
    void shouldNotInferThatOlderMessagesOfASubjectWereDelivered() {
        createStream(StreamConfig.Retention.LIMITS);
        publish("s.a", "s.b", "s.b", "s.c", "s.c");
        put(explicit().setDeliverPolicy(DeliverPolicy.DELIVER_LAST_PER_SUBJECT).setFilterSubject("s.*"));
        pull("i", batch(3));
        assertThat(after(0)).hasSize(3);

        failOver();
        ack(5);
        pull("i", batch(9));

        assertThat(after(0)).map(line -> line.substring(0, 6)).containsExactly("i 1 x2", "i 3 x2");
    }

    @Test
    void shouldRemoveAMessageOfInterestThatTheLeaderHasPassedBeforeTheFilterChanged() {
        createStream(StreamConfig.Retention.INTEREST);
        put(explicit().setFilterSubject("s.a"));
        leader.apply(StreamLog.put("other", explicit().setDurableName("other").setFilterSubject("s.b")));
        publish("s.b", "s.a", "s.b");
        pull("i", batch(1));
        after(0);
        put(explicit().setFilterSubject("s.b"));
        leader.apply(StreamLog.delete("other"));
        after(0);

        commit();

        assertThat(log.content().first()).isEqualTo(3);
        assertThat(log.content().messages()).isEqualTo(1);
    }

    @Test
    void shouldKeepExactlyTheMessagesOfInterestWhenAnEntryCannotMatchThemAll() {
        createStream(StreamConfig.Retention.INTEREST);
        List<String> filters =
                IntStream.range(0, 200).mapToObj(i -> "s." + 2 * i + ".*").toList();
        put(explicit().addAllFilterSubjects(filters));
        String tail = "." + "x".repeat(2_000);

        publish(IntStream.range(0, 400).mapToObj(i -> "s." + i + tail).toArray(String[]::new));
        leader.apply(CommandProto.newBuilder()
                .setTick(TickProto.getDefaultInstance())
                .build());
        assertThat(log.content().messages()).as("after two entries").isBetween(330L, 390L);
        after(0);

        assertThat(log.content().messages()).isEqualTo(200);
        assertThat(IntStream.range(0, 200)).allMatch(i -> log.content().contains(2L * i + 1));
    }

    @Test
    void shouldRemoveAcknowledgedMessagesOfAChangedFilterFromAWorkQueueInSeveralEntries() {
        createStream(StreamConfig.Retention.WORKQUEUE);
        publish(IntStream.range(0, 4_000).mapToObj(i -> "s." + i).toArray(String[]::new));
        put(explicit().setFilterSubject("s.other").setMaxAckPending(-1));
        put(explicit().setFilterSubject("s.*").setMaxAckPending(-1));
        pull("i", batch(4_000));
        after(0);

        leader.request("C", ConsumerRequest.newBuilder().addAcked(1).addAcked(3_999), reply -> {});
        commit();

        assertThat(log.content().messages()).isZero();
    }

    @Test
    void shouldPassAMessageOnlyToTheConsumersThatItMayMatch() {
        create(explicit().setFilterSubject("s.c"));
        for (int i = 0; i < 100; i++) {
            leader.apply(
                    StreamLog.put("c" + i, explicit().setDurableName("c" + i).setFilterSubject("s." + i + ".*")));
        }
        pull("i", batch(9));
        after(0);
        int scans = leader.scans;

        publish("s.7.x");
        publish("s.none");
        publish("s.c");

        assertThat(after(0)).containsExactly("i 8 x1 #1 +0");
        assertThat(leader.info("c7").getNumPending()).isEqualTo(1);
        assertThat(leader.followedChanges).isEqualTo(2);
        assertThat(leader.scans).isEqualTo(scans);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDropADeletedMessageOfTheFormerFilter(boolean isFailingOver) {
        create(explicit().setFilterSubject("s.b"));
        pull("i", batch(1));
        after(0);
        put(explicit().setFilterSubject("s.c"));
        after(0);
        if (isFailingOver) {
            failOver();
        }
        assertThat(leader.info("C").getNumAckPending()).isEqualTo(1);

        leader.apply(StreamLog.command(StreamCommand.newBuilder().setDeleteMessage(2)));

        assertThat(leader.info("C").getNumAckPending()).isZero();
    }

    @Test
    void shouldDropADeletedMessageOfTheFormerFilterAfterARestore() {
        create(explicit().setFilterSubject("s.b"));
        pull("i", batch(1));
        after(0);
        put(explicit().setFilterSubject("s.c"));
        after(0);
        commit();
        StreamImage image = StreamImage.of(log);
        leader.apply(StreamCommands.delete());
        long id = leader.apply(image.begin(0)).getStream().getStreamId();
        image.steps().forEach(step -> leader.apply(StreamImage.command(step.setStreamId(id))));
        after(0);
        assertThat(leader.info("C").getNumAckPending()).isEqualTo(1);

        leader.apply(StreamLog.command(StreamCommand.newBuilder().setDeleteMessage(2)));

        assertThat(leader.info("C").getNumAckPending()).isZero();
    }

    @Test
    void shouldCountAgainWhenAPurgeDropsWholeZones() {
        createStream(StreamConfig.Retention.LIMITS);
        publish(IntStream.range(0, 8_200)
                .mapToObj(i -> i % 2 == 0 ? "s.a" : "s.b")
                .toArray(String[]::new));
        put(explicit().setFilterSubject("s.a"));
        pull("i", batch(1));
        assertThat(after(0)).containsExactly("i 1 x1 #1 +4099");
        publish(IntStream.range(0, 20_000)
                .mapToObj(i -> i % 2 == 0 ? "s.a" : "s.b")
                .toArray(String[]::new));
        leader.apply(StreamCommands.purge(PurgeProto.newBuilder().setSequence(8_195)));
        pull("i", batch(1));
        assertThat(after(0)).containsExactly("i 8195 x1 #2 +10002");
    }

    @Test
    void shouldNotReadTheMessagesBetweenDistantMatches() {
        createStream(StreamConfig.Retention.LIMITS);
        publish(IntStream.range(0, 1_001)
                .mapToObj(i -> i % 500 == 0 ? "s.a" : "s.b")
                .toArray(String[]::new));
        put(explicit().setFilterSubject("s.a"));
        pull("i", batch(3));
        assertThat(after(0)).hasSize(3);
        assertThat(leader.sequencesRead).isEqualTo(3);
    }
}
