package io.stanchion.raftsm.command;

import com.google.protobuf.TextFormat;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.raftsm.DeadLetterSimulation;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.RecordedLog;
import io.stanchion.raftsm.StreamCommands;
import io.stanchion.raftsm.StreamCommands.Message;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.row.Digest;
import io.stanchion.raftsm.store.StreamWorkload;
import io.stanchion.testkit.Documents;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * The logs from which {@link ApplyFuzzTest} starts: those of the generators, the simulations and some scenarios. The files in
 * {@code src/test/resources/apply-seeds} have the remaining commands, one on each line, in the text format of protobuf.
 */
final class ApplySeeds {
    private static final int GENERATED_COMMANDS = 25;

    private static final List<String> SCENARIOS = List.of(
            "3.2-failed-heartbeats-hold-redelivery",
            "3.3-ping",
            "6.7-takeover-by-group",
            "6.9-dead-letters-are-sent-back",
            "7.4-idle-channels-are-deleted",
            "8.1-messages-of-another-store",
            "8.7-no-session-before-the-import-has-ended",
            "9.3-an-operator-deletes-a-durable",
            "9.6-an-operator-creates-a-channel",
            "9.8-an-operator-limits-a-pattern",
            "11.1-a-former-serving-node-stores-nothing",
            "12.6-a-queue-group-of-both-protocols",
            "12.8-a-view-of-a-stream",
            "12.9-dead-letters-of-both-protocols",
            "12.14-a-publish-creates-its-channel",
            "12.16-a-conversion-keeps-resent-letters",
            "15.2-an-object-outlives-its-messages-by-the-grace-period");

    /** In a file, this stands for the record of a stream's message: a subject and at most one header, as in {@code <s.a Nats-TTL: 2s>}. */
    private static final Pattern RECORD = Pattern.compile("<([\\w.]+)(?: ([^>]+))?>");

    static final List<byte[]> ALL = logs().stream().map(RecordedLog::toBytes).toList();

    private ApplySeeds() {}

    private static List<RecordedLog> logs() {
        List<RecordedLog> logs = new ArrayList<>();
        LongStream.range(0, 12).forEach(seed -> logs.add(oneEachSecond(generated(seed))));
        LongStream.of(0, 2, 3, 6).forEach(seed -> logs.add(oneEachSecond(StreamWorkload.history(seed))));
        for (int seed = 0; seed < 2; seed++) {
            logs.add(new JetStreamSimulation(seed).run());
            logs.add(new BatchSimulation(seed).run());
            logs.add(new DeadLetterSimulation(seed).run());
            logs.add(new RemoteCopySimulation(seed).run());
        }
        logs.add(new BridgeSimulation(0).run());
        logs.add(new KeyOrderSimulation(0).run());
        SCENARIOS.forEach(name -> logs.add(played(name)));
        Documents.files("raft-sm/src/test/resources/apply-seeds/.*").stream()
                .sorted()
                .forEach(file -> logs.add(oneEachSecond(commandsIn(file))));
        return logs;
    }

    private static List<CommandProto> generated(long seed) {
        CommandGenerator generator = new CommandGenerator(new SplittableRandom(seed));
        MemoryStore store = new MemoryStore();
        MachineState state = store.restore();
        List<CommandProto> commands = new ArrayList<>();
        for (int index = 1; index <= GENERATED_COMMANDS; index++) {
            CommandProto command = Commands.encode(generator.next(state));
            BatchApplier.apply(1, index, StreamCommands.entry(index, TimeUnit.SECONDS.toNanos(index), command), state);
            store.write(state.drainChanges());
            commands.add(command);
        }
        return commands;
    }

    private static RecordedLog played(String name) {
        Scenario scenario = new Scenario(false);
        scenario.play(Documents.text(ScenarioTest.SCENARIOS.resolve(name + ".txt")));
        return scenario.recorded;
    }

    private static List<CommandProto> commandsIn(Path file) {
        return Documents.text(file)
                .replace("DIGEST_VERSION", Integer.toString(Digest.VERSION))
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(ApplySeeds::parse)
                .toList();
    }

    private static CommandProto parse(String line) {
        try {
            return TextFormat.parse(RECORD.matcher(line).replaceAll(ApplySeeds::quotedRecord), CommandProto.class);
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(line, e);
        }
    }

    private static String quotedRecord(MatchResult found) {
        String headers = found.group(2) == null ? "" : "NATS/1.0\r\n" + found.group(2) + "\r\n\r\n";
        CommandProto publish = StreamCommands.publish(
                List.of(new Message(found.group(1), headers, "", PublishConditions.getDefaultInstance())));
        return Matcher.quoteReplacement(
                '"' + TextFormat.escapeBytes(publish.getStream().getPublish().getRecords()) + '"');
    }

    private static RecordedLog oneEachSecond(List<CommandProto> commands) {
        RecordedLog log = new RecordedLog();
        for (int i = 0; i < commands.size(); i++) {
            log.add(1, TimeUnit.SECONDS.toNanos(i + 1L), commands.get(i));
        }
        return log;
    }
}
