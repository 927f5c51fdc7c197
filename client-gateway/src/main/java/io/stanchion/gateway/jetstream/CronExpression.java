package io.stanchion.gateway.jetstream;

import io.stanchion.proto.JetStreamError;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A cron expression in the dialect of nats-server: second, minute, hour, day of month, month and day of week. Each field is a bit set. A local
 * time that daylight saving skips never matches, and a repeated local time matches twice.
 */
record CronExpression(long seconds, long minutes, long hours, long days, long months, long weekdays) {
    private static final int LENGTH_MAX = 1_024;

    /** Ends the search for a date that does not exist. */
    private static final int YEARS_MAX = 5;

    /** Marks a field with a wildcard. If neither field for the day has a wildcard, it is enough that one of them matches. */
    private static final long WILDCARD = 1L << 63;

    private static final Pattern RANGE = Pattern.compile("(?:[*?]|(\\w{1,9})(?:-(\\w{1,9}))?)(?:/(\\d{1,9}))?");
    private static final List<String> MONTHS =
            List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec");
    private static final List<String> WEEKDAYS = List.of("sun", "mon", "tue", "wed", "thu", "fri", "sat");
    private static final Map<String, String> ALIASES = Map.of(
            "@yearly", "0 0 0 1 1 *",
            "@annually", "0 0 0 1 1 *",
            "@monthly", "0 0 0 1 * *",
            "@weekly", "0 0 0 * * 0",
            "@daily", "0 0 0 * * *",
            "@midnight", "0 0 0 * * *",
            "@hourly", "0 0 * * * *");

    static CronExpression parse(String text) throws ApiException {
        require(text.length() <= LENGTH_MAX);
        String[] fields = ALIASES.getOrDefault(text, text)
                .strip()
                .toLowerCase(Locale.ROOT)
                .split("\\s+", -1);
        require(fields.length == 6);
        return new CronExpression(
                parseField(fields[0], 0, 59, List.of()),
                parseField(fields[1], 0, 59, List.of()),
                parseField(fields[2], 0, 23, List.of()),
                parseField(fields[3], 1, 31, List.of()),
                parseField(fields[4], 1, 12, MONTHS),
                parseField(fields[5], 0, 6, WEEKDAYS));
    }

    private static long parseField(String text, int min, int max, List<String> names) throws ApiException {
        long bits = 0;
        for (String range : text.split(",", -1)) {
            bits |= range.isEmpty() ? 0 : parseRange(range, min, max, names);
        }
        require(bits != 0);
        return bits;
    }

    private static long parseRange(String text, int min, int max, List<String> names) throws ApiException {
        Matcher range = RANGE.matcher(text);
        require(range.matches());
        String from = range.group(1);
        String to = range.group(2);
        String every = range.group(3);
        long first = from == null ? min : valueOf(from, min, names);
        long impliedLast = from == null || every != null ? max : first;
        long last = to == null ? impliedLast : valueOf(to, min, names);
        long step = every == null ? 1 : Long.parseLong(every);
        require(min <= first && first <= last && last <= max && step > 0);
        long bits = from == null && step == 1 ? WILDCARD : 0;
        for (long value = first; value <= last; value += step) {
            bits |= 1L << value;
        }
        return bits;
    }

    private static long valueOf(String text, long min, List<String> names) {
        return names.contains(text) ? min + names.indexOf(text) : RequestFields.parseNumber(text);
    }

    private static void require(boolean condition) throws ApiException {
        ApiException.refuseIf(!condition, JetStreamError.SCHEDULE_PATTERN_INVALID);
    }

    /** The first matching time after this time; null if the next years have none. */
    @Nullable
    Instant next(Instant after, ZoneId zone) {
        ZonedDateTime time =
                after.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1).atZone(zone);
        int lastYear = time.getYear() + YEARS_MAX;
        while (time.getYear() <= lastYear) {
            long skipped = secondsToSkip(time);
            if (skipped == 0) {
                return time.toInstant();
            }
            time = time.plusSeconds(skipped);
        }
        return null;
    }

    /** Returns 0 if the time matches. */
    private long secondsToSkip(ZonedDateTime time) {
        LocalDate date = time.toLocalDate();
        if (!matches(date)) {
            LocalDate next = has(months, date.getMonthValue())
                    ? date.plusDays(1)
                    : date.withDayOfMonth(1).plusMonths(1);
            return Math.max(1, next.atStartOfDay(time.getZone()).toEpochSecond() - time.toEpochSecond());
        } else if (!has(hours, time.getHour())) {
            return 60L * (60 - time.getMinute()) - time.getSecond();
        } else if (!has(minutes, time.getMinute())) {
            return 60L - time.getSecond();
        }
        return has(seconds, time.getSecond()) ? 0 : 1;
    }

    private boolean matches(LocalDate date) {
        boolean isDay = has(days, date.getDayOfMonth());
        boolean isWeekday = has(weekdays, date.getDayOfWeek().getValue() % 7);
        boolean needsBoth = ((days | weekdays) & WILDCARD) != 0;
        return has(months, date.getMonthValue()) && (needsBoth ? isDay && isWeekday : isDay || isWeekday);
    }

    private static boolean has(long field, int value) {
        return (field & (1L << value)) != 0;
    }
}
