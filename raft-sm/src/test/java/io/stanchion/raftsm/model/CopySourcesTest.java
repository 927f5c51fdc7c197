package io.stanchion.raftsm.model;

import static io.stanchion.raftsm.StreamCommands.ACCOUNT;
import static io.stanchion.raftsm.StreamCommands.NAME;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.StreamSources;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.ExternalStream;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamSource;
import io.stanchion.proto.jetstream.SubjectTransform;
import io.stanchion.proto.stream.CopyProto;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.StreamCommands;
import io.stanchion.raftsm.StreamCommands.Message;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.testkit.SeededTest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The steps that copy {@code S} to {@code T}. The machine restarts after each entry, so the positions must be in the rows. */
class CopySourcesTest {
    private static final StreamSource ONLY_A =
            StreamSource.newBuilder().setName(NAME).setFilterSubject("s.a").build();

    private final MemoryStore store = new MemoryStore();
    private MachineState state = store.restore();
    private long index;

    @BeforeEach
    void createOrigin() {
        apply(StreamCommands.create(StreamCommands.config()));
        apply(StreamCommands.publish(List.of("s.b", "s.a", "s.b", "s.a").stream()
                .map(subject -> Message.of(subject, "x"))
                .toList()));
    }

    private StreamReply apply(CommandProto command) {
        Batch entry = StreamCommands.entry(++index, index, command);
        assertThat(BatchApplier.check(entry)).isEmpty();
        BatchApplier.Result result = BatchApplier.apply(1, index, entry, state);
        store.write(state.drainChanges());
        state = store.restore();
        return StreamCommands.replyOf(result).getStream();
    }

    private static StreamConfig.Builder target() {
        return StreamConfig.newBuilder().setName("T");
    }

    private CopySources origins() {
        return Objects.requireNonNull(state.streams().get(ACCOUNT, "T")).origins();
    }

    private StreamContent content() {
        return Objects.requireNonNull(state.streams().get(ACCOUNT, "T")).content();
    }

    /** What a leader would propose now. */
    private CommandProto nextStep() {
        CopyStep step = Objects.requireNonNull(origins().nextStep());
        CopyProto.Builder copy = step.command().toBuilder();
        List<Message> messages = new ArrayList<>();
        SequenceRanges ranges = step.ranges();
        for (int i = 0; i < ranges.ranges(); i++) {
            for (long sequence = ranges.first(i); sequence <= ranges.last(i); sequence++) {
                copy.addSequences(sequence).addTimesNanos(2);
                messages.add(Message.of("s.a", "x"));
            }
        }
        CommandProto.Builder command = StreamCommands.publish(messages).toBuilder();
        command.getStreamBuilder().setName("T").getPublishBuilder().setCopy(copy);
        return command.build();
    }

    @Test
    void shouldApplyOnlyOneOfTheStepsThatTwoLeadersHaveRead() {
        apply(StreamCommands.create(target().addSources(ONLY_A)));
        CommandProto ofFormerLeader = nextStep();
        apply(nextStep());
        apply(ofFormerLeader);

        assertThat(content().messages()).isEqualTo(2);
        assertThat(origins().nextStep()).isNull();
    }

    @Test
    void shouldIgnoreAStepThatWasReadForAnotherFilterOrFromADeletedOrigin() {
        apply(StreamCommands.create(target().addSources(ONLY_A)));
        CommandProto forFormerFilter = nextStep();
        apply(StreamCommands.update(target().addSources(ONLY_A.toBuilder().setFilterSubject("s.b"))));
        apply(forFormerFilter);
        CommandProto fromFormerOrigin = nextStep();
        apply(StreamCommands.delete());
        apply(StreamCommands.create(StreamCommands.config()));
        apply(fromFormerOrigin);

        assertThat(content().last()).isZero();
    }

    @Test
    void shouldContinueAMirrorAtTheMessageThatItHasRefused() {
        apply(StreamCommands.create(target().setMirror(ONLY_A).setMaxMsgs(1).setDiscard(StreamConfig.Discard.NEW)));
        assertThat(JetStreamError.of(apply(nextStep()).getError())).isEqualTo(JetStreamError.MAX_MESSAGES_EXCEEDED);
        assertThat(content().last()).isEqualTo(2);

        apply(StreamCommands.update(target().setMirror(ONLY_A)));
        apply(nextStep());

        assertThat(List.of(content().first(), content().last(), content().holes()))
                .containsExactly(2L, 4L, 1L);
        assertThat(content().contains(3)).isFalse();
        assertThat(origins().nextStep()).isNull();
    }

    @Test
    void shouldExamineFewerMessagesInAStepWithManyWildcardFilters() {
        apply(StreamCommands.publish(IntStream.range(0, 1_000)
                .mapToObj(i -> Message.of("s." + i, ""))
                .toList()));
        StreamSource.Builder source = StreamSource.newBuilder().setName(NAME);
        IntStream.range(0, 60)
                .forEach(i -> source.addSubjectTransforms(
                        SubjectTransform.newBuilder().setSrc("*.".repeat(i) + "x")));
        apply(StreamCommands.create(target().addSources(source)));

        assertThat(nextStep().getStream().getPublish().getCopy().getLast()).isBetween(1L, 600L);
    }

    @ParameterizedTest
    @CsvSource({"true, s.a, 1", "false, s.a, 2", "true, s.out, 2"})
    void shouldDeleteAFiredScheduleFromAMirrorThatAllowsRollups(boolean allowsRollup, String scheduler, long kept) {
        apply(StreamCommands.create(target().setMirror(ONLY_A).setAllowRollup(allowsRollup)));
        String headers = "NATS/1.0\r\nNats-Scheduler: " + scheduler + "\r\nNats-Schedule-Next: purge\r\n\r\n";
        CommandProto.Builder step = StreamCommands.publish(List.of(
                        Message.of("s.a", ""),
                        new Message("s.out", headers, "", PublishConditions.getDefaultInstance())))
                .toBuilder();
        step.getStreamBuilder()
                .setName("T")
                .getPublishBuilder()
                .setCopy(nextStep().getStream().getPublish().getCopy());

        apply(step.build());

        assertThat(content().messages()).isEqualTo(kept);
        assertThat(content().contains(4)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "s.>, '', t.>, '', false",
        "s.>, '', >, '', true",
        "s.*, t.$1, t.>, '', false",
        "s.*, '{{partition(3,1)}}.a', *.b, s.$1, false",
        "s.*, 't.{{split(1,ildcard)}}', t.*.*, s.$1, true",
        "{{random(1)}}.>, {{random(1)}}.>, 0.*.>, $1.$1.>, true",
        "s.*, t.$1, t.*, s.{{wildcard(1)}}, true",
        "*.a, '', t.*, '', true"
    })
    void shouldRefuseOnlyACycleInWhichAMessageCanCirculate(
            String there, String thereAs, String back, String backAs, boolean isRefused) {
        apply(StreamCommands.create(target().addSources(source(NAME, there, thereAs))));
        StreamReply reply = apply(StreamCommands.update(StreamCommands.config().addSources(source("T", back, backAs))));

        assertThat(reply.getError().getArgument()).isEqualTo(isRefused ? "detected cycle" : "");
    }

    @Test
    void shouldRefuseATransformOfTheStreamThatClosesACycle() {
        apply(StreamCommands.create(target().addSources(source(NAME, "s.a", "t.a"))));
        StreamConfig.Builder origin = StreamCommands.config().addSources(source("T", "t.>", ""));
        assertThat(apply(StreamCommands.update(origin)).hasError()).isFalse();
        origin.getSubjectTransformBuilder().setSrc("t.>").setDest("s.>");

        assertThat(apply(StreamCommands.update(origin)).getError()).isEqualTo(CopyPaths.CYCLE);
    }

    private static StreamSource.Builder source(String name, String src, String dest) {
        return StreamSource.newBuilder()
                .setName(name)
                .addSubjectTransforms(SubjectTransform.newBuilder().setSrc(src).setDest(dest));
    }

    /** Steps of several leaders arrive late or twice, while the source is removed, added again, or blocked by a limit. */
    @SeededTest
    void shouldStoreEachMessageOfARemoteOriginOnce(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        StreamSource remote = ONLY_A.toBuilder()
                .setExternal(ExternalStream.newBuilder().setApi("far"))
                .build();
        apply(StreamCommands.create(target().addSources(remote)));
        List<CommandProto> proposed = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            for (RemoteOrigin origin : origins().remote()) {
                assertThat(origin.position().getLast()).isEqualTo(content().last());
                proposed.add(stepOf(origin, random.nextInt(1, 4)));
            }
            apply(proposed.get(Math.max(0, proposed.size() - random.nextInt(1, 4))));
            if (random.nextInt(4) == 0) {
                StreamConfig.Builder config = target().setDiscard(StreamConfig.Discard.NEW)
                        .setMaxMsgs(content().last() + random.nextInt(1, 9));
                apply(StreamCommands.update(random.nextInt(3) == 0 ? config : config.addSources(remote)));
            }
        }
        assertThat(content().last()).isPositive();
        assertThat(origins().nextStep()).as("the local stream of the same name").isNull();
    }

    private static CommandProto stepOf(RemoteOrigin origin, int count) {
        CopyProto.Builder copy = origin.step().command().toBuilder().setOriginIdentity("id");
        for (int i = 1; i <= count; i++) {
            copy.setLast(origin.position().getLast() + i)
                    .addSequences(copy.getLast())
                    .addTimesNanos(2);
        }
        CommandProto.Builder command =
                StreamCommands.publish(Collections.nCopies(count, Message.of("s.a", "x"))).toBuilder();
        command.getStreamBuilder().setName("T").getPublishBuilder().setCopy(copy);
        return command.build();
    }

    @ParameterizedTest
    @CsvSource({"0, 120, true", "30, 30, true", "0, 30, false"})
    void shouldRepeatTheCreateOfAStreamWithTheFormerDefaultWindow(
            long maxAgeSeconds, long windowSeconds, boolean isSame) {
        StreamConfig.Builder config = target().addSources(ONLY_A).setMaxAgeNanos(SECONDS.toNanos(maxAgeSeconds));
        apply(StreamCommands.create(config.clone().setDuplicateWindowNanos(SECONDS.toNanos(windowSeconds))));

        StreamReply reply = apply(StreamCommands.create(config));

        assertThat(reply.getExisted()).isEqualTo(isSame);
        assertThat(reply.getLimits().getDuplicateWindowNanos()).isEqualTo(isSame ? SECONDS.toNanos(windowSeconds) : 0);
    }

    /** Any client can play a remote origin, and choose the sequences and times of a mirror. */
    @SeededTest
    void shouldMirrorHugeGapsAndAnyTimes(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        StreamConfig.Builder config = target().setMaxAgeNanos(random.nextInt(3) * 10L)
                .setMaxMsgs(random.nextInt(9))
                .setRetentionValue(random.nextInt(3))
                .setAllowMsgTtl(true);
        config.getMirrorBuilder().setName(NAME).getExternalBuilder().setApi("far");
        apply(StreamCommands.create(config));
        for (int i = 0; i < 20; i++) {
            CommandProto.Builder step = stepOf(origins().remote().get(0), 2).toBuilder();
            long last = i == 19 ? StreamSources.REMOTE_SEQUENCE_MAX : content().last() + (2L << random.nextInt(56));
            step.getStreamBuilder()
                    .getPublishBuilder()
                    .getCopyBuilder()
                    .setSequences(1, last)
                    .setLast(last)
                    .setTimesNanos(1, random.nextInt(8) == 0 ? Long.MAX_VALUE : random.nextLong(40));
            apply(step.build());
            apply(StreamCommands.TICK);
            assertThat(content().last()).isEqualTo(last);
        }
    }
}
