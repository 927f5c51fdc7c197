package io.stanchion.raftsm.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.CommandProto.CommandCase;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.RecordedLog;
import io.stanchion.raftsm.StreamCommands;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.version.FeatureLevel;
import io.stanchion.testkit.FuzzTarget;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Whatever passes the check before the log applies without an exception. A replica that is restored from its rows after each entry gives the same
 * results as a replica that keeps running. The input is a {@link RecordedLog}.
 */
class ApplyFuzzTest extends FuzzTarget {
    /** Numbers from here on stand for the extremes. A fuzzer seldom finds long varints, because the lengths around them must change too. */
    private static final int FIRST_EXTREME = 120;

    private static final long[] EXTREMES = {
        Long.MAX_VALUE,
        Long.MAX_VALUE - 1,
        Long.MIN_VALUE,
        -1,
        Integer.MAX_VALUE,
        Integer.MIN_VALUE,
        1L << 62,
        5_000_000_000L
    };

    /** These fields choose other code in apply, as the cases of a oneof do. */
    private static final List<String> VARIANTS = List.of(
            "CommandProto.upload",
            "ConsumerProgress.jet_stream",
            "CopyProto.origin_id",
            "CopyProto.origin_identity",
            "PublishProto.atomic",
            "PublishProto.schedules",
            "ResendProto.channel",
            "ResendProto.stream_id",
            "StreamCommand.create_channel");

    /** A ping only asks, a digest is only passed on, and there is no second feature level yet. */
    private static final Set<CommandCase> CHANGE_NO_ROW =
            Set.of(CommandCase.PING_SESSION, CommandCase.REPORT_DIGEST, CommandCase.RAISE_FEATURE_LEVEL);

    private record Entry(long term, Batch batch) {
        BatchApplier.Result applyTo(MachineState state) {
            return BatchApplier.apply(term, batch.getNumber(), batch, state);
        }
    }

    @Override
    protected List<byte[]> seeds() {
        return ApplySeeds.ALL;
    }

    @Override
    protected void check(byte[] input, Path scratch) {
        MemoryStore runningStore = new MemoryStore();
        MemoryStore restoredStore = new MemoryStore();
        MachineState running = runningStore.restore();
        MachineState restored = restoredStore.restore();
        for (Entry entry : validEntriesIn(input)) {
            BatchApplier.Result result = entry.applyTo(running);
            assertThat(entry.applyTo(restored)).as("result of %s", entry).isEqualTo(result);

            runningStore.write(running.drainChanges());
            restoredStore.write(restored.drainChanges());
            restored = restoredStore.restore();
            assertThat(restored.digest()).as("digest after %s", entry).isEqualTo(running.digest());
        }
        assertThat(running.comparison().digest()).as("the rolling digest").isEqualTo(running.digest());
        assertThat(MemoryStore.byKey(restored.rows())).isEqualTo(MemoryStore.byKey(running.rows()));
    }

    /** A fuzzer hardly ever builds the state that a command needs. So a seed in which the command is refused or ignored does not count. */
    @Test
    void shouldHaveASeedInWhichEachCommandTakesEffect() {
        Set<String> missing = new TreeSet<>(VARIANTS);
        casesOf(CommandProto.getDescriptor(), new HashSet<>()).forEach(missing::add);
        assertThat(missing).contains("CommandProto.offload", "StreamCommand.purge", "LoadProto.discard");
        missing.remove("CommandProto.invalid"); // never takes effect

        for (byte[] seed : seeds()) {
            MemoryStore store = new MemoryStore();
            MachineState state = store.restore();
            for (Entry entry : validEntriesIn(seed)) {
                List<String> cases =
                        fieldsIn(entry.batch).filter(missing::contains).toList();
                if (!cases.isEmpty() && takesEffect(entry, store)) {
                    cases.forEach(missing::remove);
                }
                entry.applyTo(state);
                store.write(state.drainChanges());
            }
        }
        assertThat(missing).as("commands that need a seed in ApplySeeds").isEmpty();
    }

    /** Whether the command is accepted, and leaves other rows than an empty entry. The store stays as it is. */
    private static boolean takesEffect(Entry entry, MemoryStore store) {
        MachineState with = store.restore();
        MachineState without = store.restore();
        ReplyProto reply = StreamCommands.replyOf(entry.applyTo(with));
        new Entry(entry.term, entry.batch.toBuilder().clearCommands().build()).applyTo(without);
        return fieldsIn(reply).noneMatch(field -> field.endsWith(".refusal") || field.endsWith(".error"))
                && (CHANGE_NO_ROW.contains(entry.batch.getCommands(0).getCommandCase())
                        || !rowsOf(with).equals(rowsOf(without)));
    }

    /** Leaves out the recorded replies, which any command changes. */
    private static Map<String, ByteString> rowsOf(MachineState state) {
        Map<String, ByteString> rows = MemoryStore.byKey(state.rows());
        rows.keySet().removeIf(key -> key.startsWith(ChangeSet.Table.GATEWAYS.name()));
        return rows;
    }

    /** The cases of all oneofs, at any depth. */
    private static Stream<String> casesOf(Descriptor type, Set<Descriptor> visited) {
        if (!visited.add(type)) {
            return Stream.empty();
        }
        return Stream.concat(
                type.getRealOneofs().stream()
                        .flatMap(oneof -> oneof.getFields().stream())
                        .map(ApplyFuzzTest::nameOf),
                type.getFields().stream()
                        .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
                        .flatMap(field -> casesOf(field.getMessageType(), visited)));
    }

    /** The fields that are set, at any depth. */
    private static Stream<String> fieldsIn(Object value) {
        if (value instanceof Message message) {
            return message.getAllFields().entrySet().stream()
                    .flatMap(field -> Stream.concat(Stream.of(nameOf(field.getKey())), fieldsIn(field.getValue())));
        }
        return value instanceof List<?> values ? values.stream().flatMap(ApplyFuzzTest::fieldsIn) : Stream.empty();
    }

    private static String nameOf(FieldDescriptor field) {
        return field.getContainingType().getName() + "." + field.getName();
    }

    private static List<Entry> validEntriesIn(byte[] input) {
        List<Entry> entries = new ArrayList<>();
        for (RecordedLog.Entry recorded : RecordedLog.read(input)) {
            Batch.Builder builder = Batch.newBuilder()
                    .setGateway("a")
                    .setIncarnation(1)
                    .setNumber(entries.size() + 1L)
                    .setTimeNanos(recorded.timeNanos());
            recorded.commands().forEach(command -> builder.addCommands((CommandProto) withExtremes(command)));
            Batch batch = builder.build();
            if (BatchApplier.check(batch).isEmpty()
                    && batch.getCommandsList().stream().noneMatch(ApplyFuzzTest::isOfALaterVersion)) {
                entries.add(new Entry(recorded.term(), batch));
            }
        }
        return entries;
    }

    /** A node stops at such a command on purpose. */
    private static boolean isOfALaterVersion(CommandProto command) {
        return command.getRaiseFeatureLevel().getLevel() > FeatureLevel.known();
    }

    private static Object withExtremes(Object value) {
        if (value instanceof Message message) {
            Message.Builder changed = message.toBuilder();
            message.getAllFields().forEach((field, present) -> changed.setField(field, withExtremes(present)));
            return changed.build();
        }
        if (value instanceof List<?> values) {
            return values.stream().map(ApplyFuzzTest::withExtremes).toList();
        }
        if (value instanceof Integer number) {
            return (int) Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, extreme(number)));
        }
        return value instanceof Long number ? (Object) extreme(number) : value;
    }

    private static long extreme(long number) {
        return number >= FIRST_EXTREME && number < FIRST_EXTREME + EXTREMES.length
                ? EXTREMES[(int) number - FIRST_EXTREME]
                : number;
    }
}
