package io.stanchion.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.AccountUsage;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.stream.LoadProto;
import io.stanchion.proto.stream.StreamReply;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The rules of a staged stream. {@code JetStreamSimulation} checks what its consumers deliver afterwards. */
class StreamLoadTest {
    private static final long HOUR_NANOS = 3_600_000_000_000L;

    private final StreamLog log = new StreamLog(new SplittableRandom(1));

    private StreamImage takeAway(int messages) {
        log.apply(StreamCommands.create(StreamLog.streamConfig().setMaxAgeNanos(HOUR_NANOS)));
        log.apply(StreamLog.put("C", ConsumerConfig.newBuilder().setDurableName("C")));
        log.publish(IntStream.range(0, messages).mapToObj(i -> "s." + i).toList());
        StreamImage image = StreamImage.of(log);
        log.apply(StreamCommands.delete());
        return image;
    }

    private StreamReply apply(CommandProto command) {
        return log.apply(command).reply().getStream();
    }

    private StreamReply step(long id, LoadProto.Builder step) {
        return apply(StreamImage.command(step.setStreamId(id)));
    }

    /** Applies all steps but the last. */
    private long stage(StreamImage image, long createdNanos) {
        long id = apply(image.begin(createdNanos)).getStreamId();
        image.steps()
                .subList(0, image.steps().size() - 1)
                .forEach(step -> assertThat(step(id, step).hasError()).isFalse());
        return id;
    }

    @Test
    void shouldFreeEverythingOfAnAbandonedRestore() {
        StreamImage image = takeAway(3);
        long memoryBytes = log.state().budget().bytes();
        long id = stage(image, 0);

        log.nowNanos += HOUR_NANOS;
        log.apply(StreamCommands.TICK);

        assertThat(log.state().budget().bytes()).isEqualTo(memoryBytes);
        assertThat(log.state().streams().usage(StreamLog.ACCOUNT)).isEqualTo(AccountUsage.getDefaultInstance());
        assertThat(JetStreamError.of(step(id, image.steps().get(0)).getError()))
                .isEqualTo(JetStreamError.RESTORE_FAILED);
    }

    @Test
    void shouldKeepAnImportWithoutApplyingItsLimitsUntilItEnds() {
        StreamImage image = takeAway(3);
        long id = stage(image, 7);

        log.nowNanos += 2 * HOUR_NANOS;
        log.apply(StreamCommands.TICK);
        log.restart();

        assertThat(JetStreamError.of(apply(image.begin(0)).getError())).isEqualTo(JetStreamError.STREAM_BEING_IMPORTED);
        assertThat(apply(image.begin(7)).getState().getMessages()).isEqualTo(3);
        step(id, image.steps().get(image.steps().size() - 1));
        log.apply(StreamCommands.TICK);
        assertThat(log.content().messages()).isZero();
    }

    @Test
    void shouldRefuseMessagesAfterAMissingStep() {
        StreamImage image = takeAway(200);
        long id = apply(image.begin(0)).getStreamId();

        assertThat(JetStreamError.of(step(id, image.steps().get(3)).getError()))
                .isEqualTo(JetStreamError.WRONG_LAST_SEQUENCE);
    }

    @Test
    void shouldKeepTheStorageLimitEvenIfTheStreamHasReservedItsSpace() {
        StreamImage image = takeAway(100);
        CommandProto.Builder configure = CommandProto.newBuilder();
        configure
                .getConfigureBuilder()
                .setTerm(log.term)
                .getSettingsBuilder()
                .getJetstreamBuilder()
                .setEnabled(true)
                .setMaxStorageBytes(1_000);
        log.apply(configure.build());
        long id = apply(new StreamImage(
                                image.config().toBuilder().setMaxBytes(100).build(), List.of())
                        .begin(0))
                .getStreamId();

        assertThat(JetStreamError.of(step(id, image.steps().get(1)).getError()))
                .isEqualTo(JetStreamError.INSUFFICIENT_RESOURCES);
    }

    @Test
    void shouldSpreadALargeRemovalOverEntries() {
        long id = stage(takeAway(3_000), 7);
        LoadProto.Builder removal = LoadProto.newBuilder()
                .setRemove(LoadProto.Removal.newBuilder().addBounds(2).addBounds(3_000));

        assertThat(step(id, removal).getRemovedRanges()).isZero();
        StreamReply second = step(id, removal);

        assertThat(second.getRemovedRanges()).isOne();
        assertThat(second.getState().getMessages()).isOne();
    }
}
