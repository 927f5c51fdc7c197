package io.stanchion.raftsm.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamSource;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.StreamCommands;
import io.stanchion.raftsm.StreamCommands.Message;
import io.stanchion.raftsm.command.BatchApplier;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What one account can make an entry do. */
class WorkSharesTest {
    private static final String EVE = "EVE";
    private static final String ANN = "ANN";

    private final MachineState state = new MemoryStore().restore();
    private long index;

    @BeforeEach
    void createStreams() throws IOException {
        apply(
                in(EVE, StreamCommands.create(StreamCommands.config())),
                in(ANN, StreamCommands.create(StreamCommands.config())));
    }

    /** Applies one entry, and returns the reply to its last command. */
    private StreamReply apply(CommandProto... commands) throws IOException {
        Batch entry = Batch.newBuilder()
                .setGateway("a")
                .setNumber(++index)
                .setTimeNanos(index)
                .addAllCommands(List.of(commands))
                .build();
        return BatchReply.parseFrom(BatchApplier.apply(1, index, entry, state).reply())
                .getReplies(commands.length - 1)
                .getStream();
    }

    private static CommandProto in(String account, CommandProto command) {
        return command.toBuilder()
                .setStream(command.getStream().toBuilder().setAccount(account))
                .build();
    }

    private void publish(String account, int count, IntFunction<String> subjects, String data) throws IOException {
        apply(in(
                account,
                StreamCommands.publish(IntStream.range(0, count)
                        .mapToObj(i -> Message.of(subjects.apply(i), data))
                        .toList())));
    }

    private static CommandProto expectNoneOf(String pattern) {
        return StreamCommands.publish(List.of(Message.of("s.x", "")
                .with(PublishConditions.newBuilder().setExpectedSubject(pattern).setExpectedLastSubjectSequence(0))));
    }

    private static CommandProto purge(String filter) {
        return StreamCommands.purge(PurgeProto.newBuilder().setFilter(filter));
    }

    private long messagesOf(String account) {
        return Objects.requireNonNull(state.streams().get(account, StreamCommands.NAME))
                .content()
                .messages();
    }

    @Test
    void shouldSearchForAnAccountAfterAnotherOneHasUsedUpItsWork() throws IOException {
        publish(EVE, 3_000, i -> i == 0 ? "s.b" : "s.a." + i, "");
        publish(ANN, 500, i -> "s.a." + i, "");

        assertThat(apply(in(EVE, purge("s.a.*")), in(ANN, expectNoneOf("s.b.*")))
                        .getExceptionsList())
                .isEmpty();
        assertThat(messagesOf(EVE)).isGreaterThan(1);
    }

    @Test
    void shouldDivideATickBetweenTheAccounts() throws IOException {
        for (String account : List.of(EVE, ANN)) {
            publish(account, 4_000, i -> "s.a." + i, "");
            apply(in(account, StreamCommands.update(StreamCommands.config().setMaxMsgs(1))));
        }
        long before = messagesOf(ANN);

        apply(StreamCommands.TICK);

        assertThat(messagesOf(ANN)).isEqualTo(messagesOf(EVE)).isLessThan(before);
    }

    @Test
    void shouldCountTheBytesOfTheSubjectsThatASearchReads() throws IOException {
        publish(EVE, 2_000, i -> "s." + i + "." + "x".repeat(4_000), "");

        assertThat(apply(in(EVE, expectNoneOf("s.*.none"))).getExceptionsList())
                .extracting(unstored -> JetStreamError.of(unstored.getError()))
                .containsExactly(JetStreamError.STORE_WORK_EXCEEDED);
    }

    @Test
    void shouldCountTheBytesThatAPurgeMakesTheStoreRewrite() throws IOException {
        for (int run = 0; run < 100; run++) {
            publish(EVE, 2, i -> i == 0 ? "s.k.b" : "s.a.b", "x".repeat(100_000));
        }

        assertThat(apply(in(EVE, purge("s.a.*"))).getPurged()).isBetween(70L, 90L);
    }

    @Test
    void shouldCountTheSubjectsThatAPurgePassesInEitherDirection() throws IOException {
        for (int batch = 0; batch < 10; batch++) {
            int first = 1_000 * batch;
            publish(EVE, 1_000, i -> "s." + (first + i) + "." + i, "");
        }
        CommandProto forwards = in(EVE, purge("s.*.none"));
        CommandProto backwards = in(
                EVE,
                StreamCommands.purge(
                        PurgeProto.newBuilder().setFilter("s.*.none").setKeep(1)));

        assertThat(List.of(apply(forwards), apply(backwards))).allMatch(StreamReply::hasResume);
    }

    @Test
    void shouldNotCountTheBytesOfRunsThatAreRemovedWhole() throws IOException {
        publish(EVE, 1, i -> "s.keep", "");
        for (int run = 0; run < 20; run++) {
            publish(EVE, 5, i -> "s.a.b", "x".repeat(100_000));
        }

        assertThat(apply(in(EVE, purge("s.a.*")), in(EVE, expectNoneOf("s.b.*")))
                        .getExceptionsList())
                .isEmpty();
        assertThat(messagesOf(EVE)).isEqualTo(2);
    }

    @Test
    void shouldLimitTheSearchesOfAnEntryAmongManyWildcardSubjects() throws IOException {
        apply(in(
                EVE,
                StreamCommands.update(StreamCommands.config()
                        .addAllSubjects(IntStream.range(0, 1_000)
                                .mapToObj(i -> "t.*." + i)
                                .toList()))));

        assertThat(allowedSearchesOf(EVE)).isBetween(100L, 300L);
        assertThat(allowedSearchesOf(ANN)).isEqualTo(1_000);
    }

    private long allowedSearchesOf(String account) {
        return IntStream.range(0, 1_000)
                .filter(i -> state.streams().trySpendOnSearch(account, StreamCommands.utf8("orders")))
                .count();
    }

    private StreamReply createCopy(String name, String origin, int times) throws IOException {
        StreamConfig.Builder config = StreamConfig.newBuilder().setName(name);
        IntStream.range(0, times)
                .forEach(i -> config.addSources(
                        StreamSource.newBuilder().setName(origin).setFilterSubject("s." + i)));
        return apply(in(EVE, StreamCommands.create(config)));
    }

    @Test
    void shouldRefuseTheStreamThatJoinsTwoChainsIntoTooManyCopies() throws IOException {
        assertThat(createCopy("A", "S", 100).hasError()).isFalse();
        assertThat(createCopy("C", "B", 100).hasError()).isFalse();

        assertThat(JetStreamError.describe(createCopy("B", "A", 10).getError()))
                .contains("stream S could be copied more than 100000 times");
        assertThat(createCopy("B", "A", 9).hasError()).isFalse();
    }
}
