package io.stanchion.proto;

import com.google.protobuf.ByteString;
import io.stanchion.proto.jetstream.StreamConfig;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** The headers of a message that are about its TTL or a schedule. Apply decides by this class, so its results are part of the data format. */
public final class TimerHeaders {
    public static final String TTL = "Nats-TTL";
    public static final String MARKER_REASON = "Nats-Marker-Reason";
    public static final String ROLLUP = "Nats-Rollup";
    public static final String SCHEDULE = "Nats-Schedule";
    public static final String SCHEDULER = "Nats-Scheduler";
    public static final String SCHEDULE_NEXT = "Nats-Schedule-Next";

    /** The value of {@link #ROLLUP} that replaces the messages of one subject. */
    public static final String ROLLUP_SUBJECT = "sub";

    /** The value of {@link #SCHEDULE_NEXT} that deletes the schedule. */
    public static final String PURGE = "purge";

    /** Begins the value of {@link #SCHEDULE} for a schedule that fires once. */
    public static final String AT = "@at ";

    /** The TTL of a message that also outlives {@code max_age}. */
    public static final long NEVER = -1;

    public static final long INVALID = -2;

    /** Bounds the time to parse a duration. */
    private static final int DURATION_LENGTH_MAX = 64;

    /** Each schedule is parsed three times, and the general parser is slow. A zero stands for any digit. */
    private static final String USUAL_TIME_LAYOUT = "0000-00-00T00:00:00Z";

    private static final Pattern SECONDS = Pattern.compile("[0-9]{1,18}");
    private static final Instant LATEST = Instant.ofEpochSecond(0, Long.MAX_VALUE);

    private TimerHeaders() {}

    /** The header block of a subject delete marker. */
    public static ByteString ofMarker(long ttlSeconds) {
        return HeaderBlock.EMPTY
                .with(List.of(
                        HeaderBlock.line(MARKER_REASON, "MaxAge"),
                        HeaderBlock.line(TTL, GoDuration.print(Duration.ofSeconds(ttlSeconds))),
                        HeaderBlock.line(ROLLUP, ROLLUP_SUBJECT)))
                .toByteString();
    }

    /** The value of a header as a TTL: 0 for none, {@link #NEVER} or {@link #INVALID}. */
    public static long ttlSeconds(HeaderBlock headers, String name) {
        String text = headers.text(name);
        if (text.isEmpty()) {
            return 0;
        } else if (text.equalsIgnoreCase("never")) {
            return NEVER;
        } else if (SECONDS.matcher(text).matches() && !text.equals("0")) { // nats-server reads "0" as a duration
            return Long.parseLong(text);
        }
        long nanos = parseDuration(text);
        return nanos == INVALID ? INVALID : TimeUnit.NANOSECONDS.toSeconds(nanos);
    }

    /** The TTL of the message in a stream. A message must not expire before an older marker of its subject, or it would leave no marker. */
    public static long ttlSecondsIn(HeaderBlock headers, StreamConfig stream) {
        long seconds = ttlSeconds(headers, TTL);
        return seconds <= 0 || stream.getMaxMsgsPerSubject() == 1
                ? seconds
                : Math.max(seconds, TimeUnit.NANOSECONDS.toSeconds(stream.getSubjectDeleteMarkerTtlNanos()));
    }

    /** Whether the message says that its subject was deleted. */
    public static boolean isMarker(HeaderBlock headers) {
        return !headers.value(MARKER_REASON).isEmpty()
                || headers.text("KV-Operation").equals("PURGE");
    }

    /** Returns nanoseconds; {@link #INVALID} unless the text is a duration of at least a second. */
    public static long parseDuration(String text) {
        long nanos = text.length() > DURATION_LENGTH_MAX
                ? 0
                : GoDuration.parseNanos(text).orElse(0);
        return nanos < TimeUnit.SECONDS.toNanos(1) ? INVALID : nanos;
    }

    /** The time of a schedule that fires once, in Unix nanoseconds; {@link #INVALID} for any other value of {@link #SCHEDULE}. */
    public static long parseAt(String pattern) {
        return pattern.startsWith(AT) ? parseTime(pattern.substring(AT.length())) : INVALID;
    }

    /** Returns Unix nanoseconds as {@link #nanosOf} does; {@link #INVALID} unless the text is in RFC 3339 format. */
    public static long parseTime(String text) {
        try {
            return nanosOf(
                    hasUsualLayout(text)
                            ? parseUsual(text)
                            : OffsetDateTime.parse(text).toInstant());
        } catch (DateTimeException e) {
            return INVALID;
        }
    }

    private static boolean hasUsualLayout(String text) {
        boolean fits = text.length() == USUAL_TIME_LAYOUT.length();
        for (int i = 0; fits && i < text.length(); i++) {
            char c = text.charAt(i);
            fits = USUAL_TIME_LAYOUT.charAt(i) == (c >= '0' && c <= '9' ? '0' : c);
        }
        return fits;
    }

    private static Instant parseUsual(String text) {
        int year = 100 * twoDigits(text, 0) + twoDigits(text, 2);
        return LocalDateTime.of(
                        year,
                        twoDigits(text, 5),
                        twoDigits(text, 8),
                        twoDigits(text, 11),
                        twoDigits(text, 14),
                        twoDigits(text, 17))
                .toInstant(ZoneOffset.UTC);
    }

    private static int twoDigits(String text, int at) {
        return 10 * (text.charAt(at) - '0') + text.charAt(at + 1) - '0';
    }

    /** Unix nanoseconds, clamped to the positive values of a {@code long}. */
    public static long nanosOf(Instant time) {
        if (!time.isAfter(Instant.EPOCH)) {
            return 1;
        }
        return time.isAfter(LATEST)
                ? Long.MAX_VALUE
                : Duration.between(Instant.EPOCH, time).toNanos();
    }
}
