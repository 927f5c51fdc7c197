package io.stanchion.node.cli.command;

import io.stanchion.proto.admin.MoveDurableRequest;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The options that say where a durable or a consumer continues. */
final class PositionOptions {
    @Option(names = "--to", paramLabel = "SEQUENCE", description = "This message is the next.")
    private long sequence;

    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            description = "The first message since 2026-03-01T12:00:00Z, or of the last 90s, 15m, 12h, 7d.")
    private @Nullable String time;

    @Option(names = "--to-start", description = "The oldest message that is stored is the next.")
    private boolean isToStart;

    @Option(names = "--to-end", description = "Only messages that are published from now on.")
    private boolean isToEnd;

    /**
     * A request that has only the position.
     *
     * @throws CommandLine.ParameterException unless exactly one position is given
     */
    MoveDurableRequest.Builder toRequest(CommandLine command) {
        if (Stream.of(sequence > 0, time != null, isToStart, isToEnd)
                        .filter(isSet -> isSet)
                        .count()
                != 1) {
            throw UsageErrors.error(
                    command, "specify where it continues: --to SEQUENCE, --to-time TIME, --to-start or --to-end");
        }
        MoveDurableRequest.Builder move = MoveDurableRequest.newBuilder()
                .setToSequence(sequence)
                .setToStart(isToStart)
                .setToEnd(isToEnd);
        if (time != null) {
            new TimeArguments(command).setTime(move, time);
        }
        return move;
    }
}
