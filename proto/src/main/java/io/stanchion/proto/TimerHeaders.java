package io.stanchion.proto;

import com.google.protobuf.ByteString;
import io.stanchion.proto.jetstream.StreamConfig;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * The headers of a message that are about its TTL or a schedule. As in nats-server, names are case-sensitive, and the first header of a name
 * counts. Apply decides by this class, so its results are part of the data format. Immutable.
 */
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

    /** The TTL of a message that also outlives {@code max_age}. */
    public static final long NEVER = -1;

    public static final long INVALID = -2;

    private static final String LINE_END = "\r\n";

    /** Bounds the time to parse a duration. */
    private static final int DURATION_LENGTH_MAX = 64;

    private static final Pattern SECONDS = Pattern.compile("[0-9]{1,18}");
    private static final Instant LATEST = Instant.ofEpochSecond(0, Long.MAX_VALUE);

    /** One character for each byte. */
    private final String block;

    /** @param block any bytes, because a publisher can send any */
    public TimerHeaders(ByteString block) {
        this.block = block.toString(StandardCharsets.ISO_8859_1);
    }

    /** The header block of a subject delete marker. */
    public static ByteString ofMarker(long ttlSeconds) {
        return new TimerHeaders(ByteString.EMPTY)
                .replace(
                        List.of(),
                        List.of(
                                line(MARKER_REASON, "MaxAge"),
                                line(TTL, GoDuration.print(Duration.ofSeconds(ttlSeconds))),
                                line(ROLLUP, ROLLUP_SUBJECT)));
    }

    public static ByteString line(String name, String value) {
        return ByteString.copyFromUtf8(name + ": " + value);
    }

    public boolean has(String name) {
        return block.contains(LINE_END + name + ":");
    }

    /** Empty if there is no such header. */
    public ByteString value(String name) {
        String head = LINE_END + name + ":";
        int start = block.indexOf(head);
        if (start < 0) {
            return ByteString.EMPTY;
        }
        start += head.length();
        while (start < block.length() && block.charAt(start) == ' ') {
            start++;
        }
        int end = block.indexOf(LINE_END, start);
        return ByteString.copyFrom(block.substring(start, end < 0 ? block.length() : end), StandardCharsets.ISO_8859_1);
    }

    public String text(String name) {
        return value(name).toStringUtf8();
    }

    /** The value of a header as a TTL: 0 for none, {@link #NEVER} or {@link #INVALID}. */
    public long ttlSeconds(String name) {
        String text = text(name);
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
    public long ttlSecondsIn(StreamConfig stream) {
        long seconds = ttlSeconds(TTL);
        return seconds <= 0 || stream.getMaxMsgsPerSubject() == 1
                ? seconds
                : Math.max(seconds, TimeUnit.NANOSECONDS.toSeconds(stream.getSubjectDeleteMarkerTtlNanos()));
    }

    /** Whether the message says that its subject was deleted. */
    public boolean isMarker() {
        return !value(MARKER_REASON).isEmpty() || text("KV-Operation").equals("PURGE");
    }

    /** Returns a header block without the lines that have one of these prefixes, and with further lines. */
    public ByteString replace(List<String> prefixes, List<ByteString> added) {
        StringBuilder result = new StringBuilder("NATS/1.0").append(LINE_END);
        Arrays.stream(block.split(LINE_END, -1))
                .skip(1)
                .filter(line -> !line.isEmpty() && prefixes.stream().noneMatch(line::startsWith))
                .forEach(line -> result.append(line).append(LINE_END));
        added.forEach(line ->
                result.append(line.toString(StandardCharsets.ISO_8859_1)).append(LINE_END));
        return ByteString.copyFrom(result.append(LINE_END).toString(), StandardCharsets.ISO_8859_1);
    }

    /** Returns nanoseconds; {@link #INVALID} unless the text is a duration of at least a second. */
    public static long parseDuration(String text) {
        long nanos = text.length() > DURATION_LENGTH_MAX
                ? 0
                : GoDuration.parseNanos(text).orElse(0);
        return nanos < TimeUnit.SECONDS.toNanos(1) ? INVALID : nanos;
    }

    /** Returns Unix nanoseconds as {@link #nanosOf} does; {@link #INVALID} unless the text is in RFC 3339 format. */
    public static long parseTime(String text) {
        try {
            return nanosOf(OffsetDateTime.parse(text).toInstant());
        } catch (DateTimeException e) {
            return INVALID;
        }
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
