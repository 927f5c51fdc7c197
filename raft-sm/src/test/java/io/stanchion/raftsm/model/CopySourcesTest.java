package io.stanchion.raftsm.model;

import static io.stanchion.raftsm.StreamCommands.ACCOUNT;
import static io.stanchion.raftsm.StreamCommands.NAME;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamSource;
import io.stanchion.proto.jetstream.SubjectTransform;
import io.stanchion.proto.stream.CopyProto;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.StreamCommands;
import io.stanchion.raftsm.StreamCommands.Message;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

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
}
