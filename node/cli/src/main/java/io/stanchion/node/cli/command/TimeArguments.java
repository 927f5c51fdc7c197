package io.stanchion.node.cli.command;

import io.stanchion.proto.admin.MoveDurableRequest;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.Optional;
import picocli.CommandLine;

/** Reads the arguments of a command that are a time or an age. A wrong one is a usage error. */
record TimeArguments(CommandLine commandLine) {
    long millis(String duration) {
        try {
            long millis = DurationConverter.millis(duration);
            if (millis > 0) {
                return millis;
            }
            throw new IllegalArgumentException("the duration must be longer than 0");
        } catch (IllegalArgumentException e) {
            throw UsageErrors.error(commandLine, String.valueOf(e.getMessage()));
        }
    }

    void setTime(MoveDurableRequest.Builder move, String time) {
        Optional<OffsetDateTime> moment = moment(time);
        if (moment.isPresent()) {
            move.setToTimeMillis(moment.get().toInstant().toEpochMilli());
        } else if (time.contains("-")) {
            throw UsageErrors.error(commandLine, "\"" + time + "\" is no time; write it like 2026-03-01T12:00:00Z");
        } else {
            move.setToAgeMillis(millis(time));
        }
    }

    private static Optional<OffsetDateTime> moment(String time) {
        try {
            return Optional.of(OffsetDateTime.parse(time));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }
}
