package io.stanchion.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.CreateChannelProto;
import io.stanchion.proto.jetstream.ConsumerCommandReply;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.model.ConsumerConfigRules;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A new pattern differs from many stored ones only in the last of 244 tokens. */
@InSuite(Suite.JETSTREAM)
final class OverlapLimitTest extends JetStreamConsumerFixture {
    private static final String MIDDLE = ".*" + ".a".repeat(240);

    private enum Check {
        QUICK,
        FULL
    }

    private static List<String> deepPatterns(int owner) {
        return IntStream.range(0, 120)
                .mapToObj(i -> "s." + owner + "-" + i + MIDDLE + ".stored")
                .toList();
    }

    private static StreamConfig.Builder stream(String name, List<String> subjects) {
        return StreamLog.streamConfig().setName(name).clearSubjects().addAllSubjects(subjects);
    }

    private String errorOf(StreamCommand.Builder command) {
        return leader.apply(CommandProto.newBuilder()
                        .setStream(command.setAccount(StreamLog.ACCOUNT))
                        .build())
                .getStream()
                .getError()
                .toString();
    }

    private String errorOfNewStream(String name, List<String> subjects) {
        return errorOf(StreamCommand.newBuilder().setName(name).setCreate(stream(name, subjects)));
    }

    private String errorOfUpdate(StreamConfig.Builder config) {
        return errorOf(StreamCommand.newBuilder().setName(config.getName()).setUpdate(config));
    }

    private static ConsumerConfig.Builder consumer(String name, List<String> filters) {
        return explicit().setDurableName(name).addAllFilterSubjects(filters);
    }

    private ConsumerCommandReply replyTo(ConsumerConfig.Builder config, Check check) {
        CommandProto.Builder command = StreamLog.put(config.getDurableName(), config).toBuilder();
        command.getPutConsumerBuilder().setFullOverlapCheck(check == Check.FULL);
        return leader.apply(command.build()).getConsumer();
    }

    private void createWorkQueue(int consumers) {
        createStream(StreamConfig.Retention.WORKQUEUE);
        assertThat(replyTo(consumer("OLD", endingIn("old")), Check.QUICK).getCreated())
                .isTrue();
        for (int i = 0; i < consumers; i++) {
            assertThat(replyTo(consumer("C" + i, deepPatterns(i)), Check.FULL).getCreated())
                    .isTrue();
        }
    }

    private static List<String> endingIn(String token) {
        return List.of("s.*" + MIDDLE + "." + token);
    }

    @Test
    void shouldRefuseOnlyNewSubjectsWhoseCheckReadsTooManyTokens() {
        assertThat(errorOfNewStream("OLD", endingIn("old"))).isEmpty();
        for (int i = 0; i < 10; i++) {
            assertThat(errorOfNewStream("S" + i, deepPatterns(i))).isEmpty();
        }

        assertThat(errorOfNewStream("NEW", endingIn("new"))).contains("too many subjects to compare");
        assertThat(errorOfUpdate(stream("OLD", endingIn("new")))).contains("too many subjects to compare");
        assertThat(errorOfUpdate(stream("OLD", endingIn("old")).setMaxMsgs(1))).isEmpty();
        assertThat(errorOfNewStream("SHORT", List.of("s.*.short"))).isEmpty();
    }

    @Test
    void shouldRefuseOnlyNewFiltersWhoseCheckReadsTooManyTokens() {
        createWorkQueue(10);

        ConsumerCommandReply refusal = replyTo(consumer("NEW", endingIn("new")), Check.FULL);
        assertThat(refusal.getError()).isEqualTo(ConsumerConfigRules.TOO_MANY_FILTERS);
        assertThat(refusal.getNeedsFullOverlapCheck()).isFalse();
        assertThat(replyTo(consumer("OLD", endingIn("old")).setMaxDeliver(7), Check.QUICK)
                        .hasError())
                .isFalse();
        assertThat(replyTo(consumer("SHORT", List.of("s.*.short")), Check.FULL).getCreated())
                .isTrue();
    }

    @Test
    void shouldCompareWithAllChannelsOrRefuse() {
        for (int i = 0; i < 100; i++) {
            leader.apply(CommandProto.newBuilder()
                    .setCreateChannel(
                            CreateChannelProto.newBuilder().setChannel(StreamLog.ACCOUNT + "/" + "a.".repeat(100) + i))
                    .build());
        }
        List<String> branching = IntStream.range(0, 20)
                .mapToObj(i -> "a.".repeat(i) + "*." + "a.".repeat(99 - i) + "x" + i)
                .toList();

        assertThat(errorOfNewStream("LAST", List.of("*.".repeat(100) + 99)))
                .isEqualTo(JetStreamError.CHANNEL_OVERLAPS.toProto().toString());
        assertThat(errorOfNewStream("BRANCHING", branching)).contains("too many channels to compare");
        assertThat(errorOfNewStream("OTHER", List.of("b.>"))).isEmpty();
    }

    @Test
    void shouldAskForAFullCheckIfTheQuickOneCannotDecide() {
        createWorkQueue(1);

        assertThat(replyTo(consumer("NEW", endingIn("new")), Check.QUICK).getNeedsFullOverlapCheck())
                .isTrue();
        assertThat(replyTo(consumer("NEW", endingIn("new")), Check.FULL).getCreated())
                .isTrue();
    }

    /** Each half takes about 100 000 lookups. */
    @Test
    void shouldCountTheLookupsForStreamsAndChannelsTogether() {
        for (int i = 0; i < 3; i++) {
            assertThat(errorOfNewStream("S" + i, deepPatterns(i))).isEmpty();
        }
        assertThat(errorOfNewStream("FIRST", endingIn("first"))).isEmpty();
        for (int i = 0; i < 400; i++) {
            String channel = StreamLog.ACCOUNT + "/s.c" + ".a".repeat(241) + "." + i;
            leader.apply(CommandProto.newBuilder()
                    .setCreateChannel(CreateChannelProto.newBuilder().setChannel(channel))
                    .build());
        }

        assertThat(errorOfNewStream("SECOND", endingIn("second"))).contains("too many channels to compare");
    }
}
