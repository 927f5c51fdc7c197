package io.stanchion.node.monitor;

import java.time.Duration;

/** Prints durations in the format of nats-server: {@code 1y2d3h4m5s}, without leading zero parts. */
final class UptimeFormat {
    private static final long DAYS_PER_YEAR = 365;

    private UptimeFormat() {}

    static String print(Duration time) {
        long days = time.toDays();
        StringBuilder text = new StringBuilder();
        append(text, days / DAYS_PER_YEAR, 'y');
        append(text, days % DAYS_PER_YEAR, 'd');
        append(text, time.toHoursPart(), 'h');
        append(text, time.toMinutesPart(), 'm');
        return text.append(time.toSecondsPart()).append('s').toString();
    }

    private static void append(StringBuilder text, long count, char unit) {
        if (count > 0 || !text.isEmpty()) {
            text.append(count).append(unit);
        }
    }
}
