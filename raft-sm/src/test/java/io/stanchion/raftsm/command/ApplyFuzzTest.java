package io.stanchion.raftsm.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.version.FeatureLevel;
import io.stanchion.testkit.FuzzTarget;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * Whatever passes the check before the log applies without an exception. A replica that is restored from its rows after each entry gives the same
 * results as a replica that keeps running. The input is a {@link Batch}, and each of its commands becomes an entry.
 */
class ApplyFuzzTest extends FuzzTarget {
    private static final int SEEDS = 12;
    private static final int SEED_COMMANDS = 25;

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

    @Override
    protected List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            seeds.add(generated(new CommandGenerator(new SplittableRandom(seed))));
        }
        seeds.add(ofTheLeader());
        return seeds;
    }

    private static byte[] generated(CommandGenerator generator) {
        MemoryStore store = new MemoryStore();
        MachineState state = store.restore();
        Batch.Builder seed = Batch.newBuilder();
        for (int index = 1; index <= SEED_COMMANDS; index++) {
            CommandProto command = Commands.encode(generator.next(state));
            BatchApplier.apply(1, index, entry(index, command), state);
            store.write(state.drainChanges());
            seed.addCommands(command);
        }
        return seed.build().toByteArray();
    }

    /** The commands that the generator does not draw. */
    private static byte[] ofTheLeader() {
        try {
            return TextFormat.parse("""
                    commands { open_session { client_id: "a" heartbeat_inbox: "h" } }
                    commands { subscribe { client_id: "a" channel: "c" durable_name: "d" inbox: "i" ack_inbox: "k" max_in_flight: 5 ack_wait_secs: 1 } }
                    commands { start_delivery { subscription: 1 ack_inbox: "k" } }
                    commands { append { channel: "c" publishers { client_id: "a" count: 3 } records: "\\3\\42\\1x\\3\\42\\1y\\3\\42\\1z" } }
                    commands { progress { term: 1 consumers { consumer: 1 last_sent: 3 reserved_sequence: 3 members { subscription: 1 pending: [1, 2, 1, 1, 1] } } } }
                    commands { ack { ack_inbox: "k" ranges: [1, 1] prefetch: 1 delivered_until: 1 } }
                    commands { dead_letters { term: 1 letters { consumer: 1 sequence: 2 channel: "dead" record: "\\42\\1y" } } }
                    commands { import_durable { channel: "c" client_id: "b" durable_name: "e" last_sent: 2 pending: [1, 1] max_in_flight: 1 ack_wait_secs: 1 } }
                    commands { close_session { client_id: "a" } }
                    commands { pause_durable { channel: "c" client_id: "a" durable_name: "d" paused: true } }
                    commands { move_durable { channel: "c" client_id: "a" durable_name: "d" position: 3 sequence: 2 time_nanos: 1 } }
                    commands { raise_feature_level { level: 1 version: "1" } }
                    commands { compare_digests { version: 1 members: "a" begin: true } }
                    commands { report_digest { round: 12 node_id: "a" digest { version: 1 since: 1 tables: 1 } } }
                    """, Batch.class).toByteArray();
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    protected void check(byte[] input, Path scratch) {
        MemoryStore runningStore = new MemoryStore();
        MemoryStore restoredStore = new MemoryStore();
        MachineState running = runningStore.restore();
        MachineState restored = restoredStore.restore();
        int index = 0;
        for (CommandProto command : commandsIn(input)) {
            Batch entry = entry(index + 1, (CommandProto) withExtremes(command));
            if (!BatchApplier.check(entry).isEmpty() || isOfALaterVersion(entry.getCommands(0))) {
                continue;
            }
            index++;
            BatchApplier.Result result = BatchApplier.apply(1, index, entry, running);
            assertThat(BatchApplier.apply(1, index, entry, restored))
                    .as("result of %s", entry)
                    .isEqualTo(result);

            runningStore.write(running.drainChanges());
            restoredStore.write(restored.drainChanges());
            restored = restoredStore.restore();
            assertThat(restored.digest()).as("digest after %s", entry).isEqualTo(running.digest());
        }
        assertThat(running.comparison().digest()).as("the rolling digest").isEqualTo(running.digest());
        assertThat(MemoryStore.byKey(restored.rows())).isEqualTo(MemoryStore.byKey(running.rows()));
    }

    /** A node stops at such a command on purpose. */
    private static boolean isOfALaterVersion(CommandProto command) {
        return command.getRaiseFeatureLevel().getLevel() > FeatureLevel.known();
    }

    private static List<CommandProto> commandsIn(byte[] input) {
        try {
            return Batch.parseFrom(input).getCommandsList();
        } catch (InvalidProtocolBufferException e) {
            return e.getUnfinishedMessage() instanceof Batch begun ? begun.getCommandsList() : List.of();
        }
    }

    private static Batch entry(int index, CommandProto command) {
        return Batch.newBuilder()
                .setGateway("a")
                .setIncarnation(1)
                .setNumber(index)
                .setTimeNanos(TimeUnit.SECONDS.toNanos(1_000 + index))
                .addCommands(command)
                .build();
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
