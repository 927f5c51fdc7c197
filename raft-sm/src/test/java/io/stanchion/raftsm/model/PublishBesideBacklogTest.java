package io.stanchion.raftsm.model;

import static io.stanchion.raftsm.StreamCommands.ACCOUNT;
import static io.stanchion.raftsm.StreamCommands.NAME;
import static io.stanchion.raftsm.StreamCommands.TICK;
import static io.stanchion.raftsm.StreamCommands.config;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.ScheduleAdvance;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.StreamCommands;
import io.stanchion.raftsm.StreamCommands.Message;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.effect.Effect;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a publish costs and decides while its stream has messages that ticks have yet to remove. Each entry begins with an empty cache. */
class PublishBesideBacklogTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int LARGE = 6_000;

    /** A tenth of what an account may read in one batch. */
    private static final int ROWS_MAX = 200;

    private final MemoryStore store = new MemoryStore();
    private MachineState state = store.restore();
    private long index;
    private long nowNanos = SECOND;
    private List<Effect> effects = List.of();
    private int rowsRead;

    enum Expiry {
        MAX_AGE,
        TTL;

        StreamConfig.Builder config() {
            return this == TTL
                    ? StreamCommands.config().setAllowMsgTtl(true)
                    : StreamCommands.config().setMaxAgeNanos(SECOND);
        }
    }

    enum Total {
        MAX_MSGS,
        MAX_BYTES
    }

    @ParameterizedTest
    @EnumSource
    void shouldLeaveExpiredMessagesToTicks(Expiry expiry) {
        fillAndExpire(expiry.config(), LARGE);

        apply(publish(1, i -> message("s.new")));

        assertThat(rowsRead).isLessThan(ROWS_MAX);
        long before = content().messages();
        apply(publish(3, i -> message("s.new")));
        assertThat(content().messages()).as("each later message removes one").isEqualTo(before);
        tickUntilFinished();
        assertThat(content().messages()).isEqualTo(4);

        nowNanos += SECOND;
        apply(publish(1, i -> message("s.new")));
        assertThat(content().messages())
                .as("a small backlog is removed whole again")
                .isOne();
    }

    @ParameterizedTest
    @EnumSource
    void shouldExpireLittleMoreForEachFurtherCommandOfABatch(Expiry expiry) {
        fillAndExpire(expiry.config(), LARGE);

        apply(Collections.nCopies(20, publish(1, i -> message("s.new"))));

        assertThat(rowsRead).isLessThan(ROWS_MAX + 20 * 20);
        assertThat(content().messages()).isBetween(LARGE - 125L, (long) LARGE);
    }

    @ParameterizedTest
    @EnumSource
    void shouldExpireAMessageForEachOneThatIsPublishedToAFullStream(Expiry expiry) {
        fillAndExpire(expiry.config().setMaxMsgs(LARGE).setDiscard(StreamConfig.Discard.NEW), LARGE);

        StreamReply reply = apply(publish(LARGE / 2, i -> message("s.new." + i)));

        assertThat(reply.getExceptionsList()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void shouldExpireAsManyBytesAsALargeMessageNeedsInAFullStream(Expiry expiry) {
        fillAndExpire(expiry.config(), LARGE);
        nowNanos -= SECOND;
        apply(StreamCommands.update(
                expiry.config().setMaxBytes(content().bytes()).setDiscard(StreamConfig.Discard.NEW)));
        nowNanos += SECOND;

        StreamReply reply = apply(publish(1, i -> Message.of("s.new", "x".repeat(25_000))));

        assertThat(reply.getExceptionsList()).isEmpty();
        assertThat(content().messages()).isGreaterThan(LARGE - 600);
    }

    @ParameterizedTest
    @EnumSource
    void shouldCreateAKeyAgainThatHasExpiredWithAFewOthersBeforeTheTick(Expiry expiry) {
        fillAndExpire(expiry.config(), 40);

        StreamReply reply = apply(publish(
                1, i -> message("s.39").with(PublishConditions.newBuilder().setExpectedLastSubjectSequence(0))));

        assertThat(reply.getExceptionsList()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheWorkOfTheAccountForASearch(Expiry expiry) {
        fillAndExpire(expiry.config(), LARGE);
        PublishConditions.Builder none =
                PublishConditions.newBuilder().setExpectedSubject("s.new.*").setExpectedLastSubjectSequence(0);

        StreamReply reply = apply(publish(1, i -> message("s.new.1").with(none)));

        assertThat(reply.getExceptionsList()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void shouldReplaceOnlyAsMuchAsItStoresAfterALimitWasLowered(Total limit) {
        fill(config(), LARGE);
        apply(StreamCommands.update(limit == Total.MAX_MSGS ? config().setMaxMsgs(1) : config().setMaxBytes(100)));
        long before = content().messages();

        apply(publish(10, i -> message("s.900" + i)));

        assertThat(rowsRead).isLessThan(ROWS_MAX);
        assertThat(content().messages()).isEqualTo(before);
        tickUntilFinished();
        assertThat(content().messages()).isOne();
    }

    @Test
    void shouldFireAScheduleWithoutEnforcingALoweredLimit() {
        fill(config().setAllowMsgSchedules(true), LARGE);
        apply(publish(1, i -> withHeader("s.plan", "Nats-Schedule: @hourly")));
        apply(StreamCommands.update(config().setAllowMsgSchedules(true).setMaxMsgs(2)));
        ScheduleAdvance advance = ScheduleAdvance.newBuilder()
                .setSequence(LARGE + 1)
                .setDueNanos(nowNanos)
                .setNextNanos(2 * nowNanos)
                .setFires(true)
                .build();

        apply(StreamCommands.advance(stream().channel().id(), List.of(advance), List.of(message("s.fired"))));

        assertThat(content().last()).isEqualTo(LARGE + 2);
        assertThat(rowsRead).isLessThan(ROWS_MAX);
    }

    @Test
    void shouldLeaveALoweredLimitPerSubjectToTicks() {
        fillOneSubject();
        apply(StreamCommands.update(config().setMaxMsgsPerSubject(2)));

        apply(publish(1, i -> message("s.a")));

        assertThat(rowsRead).isLessThan(ROWS_MAX);
        tickUntilFinished();
        assertThat(content().messages()).isEqualTo(2);
    }

    @Test
    void shouldLeaveTheRestOfAnEarlierRollupToTicks() {
        fillOneSubject();
        CommandProto rollup = publish(
                1,
                i -> message("s.a").with(PublishConditions.newBuilder().setRollup(PublishConditions.Rollup.SUBJECT)));
        apply(rollup);

        apply(rollup);

        assertThat(rowsRead).isLessThan(ROWS_MAX);
        tickUntilFinished();
        assertThat(content().messages()).isOne();
    }

    private void fillOneSubject() {
        apply(StreamCommands.create(config()));
        apply(Collections.nCopies(LARGE, publish(1, i -> message("s.a"))));
    }

    private void fill(StreamConfig.Builder config, int messages) {
        apply(StreamCommands.create(config));
        apply(publish(messages, i -> message("s." + i)));
    }

    private void fillAndExpire(StreamConfig.Builder config, int messages) {
        fill(config, messages);
        nowNanos += SECOND;
    }

    private static Message message(String subject) {
        return withHeader(subject, "Nats-TTL: 1");
    }

    private static Message withHeader(String subject, String header) {
        return new Message(subject, "NATS/1.0\r\n" + header + "\r\n\r\n", "", PublishConditions.getDefaultInstance());
    }

    private static CommandProto publish(int count, IntFunction<Message> messages) {
        return StreamCommands.publish(
                IntStream.range(0, count).mapToObj(messages).toList());
    }

    private Stream stream() {
        return requireNonNull(state.streams().get(ACCOUNT, NAME));
    }

    private StreamContent content() {
        return stream().content();
    }

    private void tickUntilFinished() {
        while (effects.contains(new Effect.TrimUnfinished())) {
            apply(TICK);
        }
    }

    private StreamReply apply(CommandProto command) {
        return apply(List.of(command));
    }

    private StreamReply apply(List<CommandProto> commands) {
        Batch entry = StreamCommands.entry(++index, nowNanos, TICK).toBuilder()
                .clearCommands()
                .addAllCommands(commands)
                .build();
        int before = store.rowsRead();
        BatchApplier.Result result = BatchApplier.apply(1, index, entry, state);
        rowsRead = store.rowsRead() - before;
        effects = result.effects();
        store.write(state.drainChanges());
        state = store.restore();
        return StreamCommands.replyOf(result).getStream();
    }
}
