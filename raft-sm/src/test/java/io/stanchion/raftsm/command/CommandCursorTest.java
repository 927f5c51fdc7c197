package io.stanchion.raftsm.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.CreateChannelProto;
import io.stanchion.proto.command.DeleteChannelProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.mark.RefusalMark;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.MachineState;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CommandCursorTest {
    private static final long TERM = 3;

    private final MachineState state = new MemoryStore().restore();
    private long number;

    @Test
    void shouldRefuseOnlyTheMarkedCommandOfAMergedEntry() throws IOException {
        Batch first = batch(create("a"), create("b"));
        Batch second = batch(create("c"), create("d"));

        apply(7, Batch.newBuilder().addMerged(first).addMerged(second).build(), mark(7, 3));
        apply(8, batch(create("e"), create("f"), create("g")), mark(7, 3));

        assertThat(state.channels()).extracting(Channel::name).containsExactly("a", "b", "d", "e", "f", "g");
        assertThat(apply(9, second, mark(7, 3))).as("the reply to a retry").containsExactly(true, false);
    }

    @Test
    void shouldIgnoreTheMarkOfAnotherTerm() throws IOException {
        assertThat(apply(7, batch(create("a")), mark(7, 1).setTerm(TERM - 1))).containsExactly(false);
    }

    @Test
    void shouldRefuseAllCommandsOfAnEntryThatHasFailedOutsideThem() throws IOException {
        MachineState broken = new MemoryStore().restore();
        CommandCursor cursor = new CommandCursor(TERM, 7, List.of(), broken);
        Batch entry = batch(create("SHOP/a\n"), create("b"));
        BatchApplier.apply(TERM, 7, entry, broken, cursor, BatchApplier.UNTIMED);

        ApplyException failure = cursor.failure(new IllegalStateException());

        assertThat(failure)
                .hasMessageStartingWith(
                        "entry 7 of term 3 (outside its commands; create_channel, account \"SHOP\", channel \"a?\";");
        assertThat(apply(7, entry, failure.mark().toBuilder())).containsExactly(true, true);
    }

    @Test
    void shouldRefuseRepeatsFromTheMarkUntilTheirTimeEnds() throws IOException {
        RefusalMark.Builder mark = markWithRepeats(create("a"));

        assertThat(apply(6, batch(create("a")), mark)).containsExactly(false);
        assertThat(apply(7, batch(create("a"), create("b"), create("a")), mark)).containsExactly(true, false, true);
        assertThat(apply(99, batch(create("SHOP/a"), create("a")), mark)).containsExactly(false, true);
        assertThat(apply(100, batch(create("a")), mark)).containsExactly(false);
    }

    @Test
    void shouldRefuseNoRepeatsAfterTheirChannelIsDeleted() throws IOException {
        apply(6, batch(create("a")), mark(7, 1));
        CommandProto delete = CommandProto.newBuilder()
                .setDeleteChannel(DeleteChannelProto.newBuilder().setChannel("a"))
                .build();

        assertThat(apply(8, batch(create("a"), delete, create("a")), markWithRepeats(create("a"))))
                .containsExactly(true, false, false);
    }

    private RefusalMark.Builder markWithRepeats(CommandProto command) {
        CommandCursor cursor = new CommandCursor(TERM, 7, List.of(), state);
        assertThat(cursor.tryBegin(command)).isTrue();
        return cursor.failure(new IllegalStateException()).mark().toBuilder().setRepeatsUntilNanos(100);
    }

    /** The time of an entry is its index. Returns for each command whether the mark has refused it. */
    private List<Boolean> apply(long index, Batch entry, RefusalMark.Builder mark) throws IOException {
        CommandCursor cursor = new CommandCursor(TERM, index, List.of(mark.build()), state);
        Batch timed = entry.toBuilder().setTimeNanos(index).build();
        return BatchReply.parseFrom(BatchApplier.apply(TERM, index, timed, state, cursor, BatchApplier.UNTIMED)
                        .reply())
                .getRepliesList()
                .stream()
                .map(reply -> reply.getRefusal().getCode() == Refusal.Code.MARKED_BY_OPERATOR)
                .toList();
    }

    private static RefusalMark.Builder mark(long index, int command) {
        return RefusalMark.newBuilder().setTerm(TERM).setIndex(index).setCommand(command);
    }

    private Batch batch(CommandProto... commands) {
        return Batch.newBuilder()
                .setGateway("g")
                .setIncarnation(1)
                .setNumber(++number)
                .addAllCommands(List.of(commands))
                .build();
    }

    private static CommandProto create(String channel) {
        return CommandProto.newBuilder()
                .setCreateChannel(CreateChannelProto.newBuilder().setChannel(channel))
                .build();
    }
}
