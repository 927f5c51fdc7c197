package io.stanchion.node.cli.command;

import io.stanchion.proto.GoDuration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Durations on the command line: as in the configuration, and days. */
final class DurationConverter {
    private static final long HOURS_OF_A_DAY = 24;

    private DurationConverter() {}

    /** @throws IllegalArgumentException with a sentence, if it is not a duration, or is between 0 and a millisecond */
    static long millis(String text) {
        boolean isDays = text.matches("[0-9]{1,5}d");
        OptionalLong nanos = GoDuration.parseNanos(isDays ? text.replace('d', 'h') : text);
        if (nanos.isEmpty() || (nanos.getAsLong() != 0 && nanos.getAsLong() < TimeUnit.MILLISECONDS.toNanos(1))) {
            throw new IllegalArgumentException("\"" + text + "\" is no duration; write 90s, 15m, 12h or 7d");
        }
        return TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong()) * (isDays ? HOURS_OF_A_DAY : 1);
    }
}
