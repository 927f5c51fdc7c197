package io.stanchion.gateway.jetstream;

import static io.stanchion.gateway.jetstream.ApiException.refuseIf;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.TimerHeaders;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** When and what a message with the header {@code Nats-Schedule} produces. Times are Unix nanoseconds. Immutable. */
public final class MessageSchedule {
    static final String TARGET = "Nats-Schedule-Target";
    static final String SOURCE = "Nats-Schedule-Source";

    private static final String TIME_ZONE = "Nats-Schedule-Time-Zone";
    private static final String TTL = "Nats-Schedule-TTL";
    private static final String EVERY = "@every ";
    private static final Set<String> ZONES = ZoneId.getAvailableZoneIds();

    /** The prefixes of the header lines that a produced message does not inherit. */
    private static final String[] NOT_INHERITED = {
        "Nats-Schedule", "Nats-Expected-", "Nats-Msg-Id:", "Nats-TTL:", "Nats-Rollup:"
    };

    private final ByteString subject;
    private final ByteString target;
    private final ByteString source;
    private final String ttl;
    private final boolean rollsUp;
    private final boolean repeats;

    /** Gives the time that follows a time; 0 if there is none. */
    private final LongUnaryOperator times;

    /** @param subject under which the schedule is stored */
    MessageSchedule(ByteString subject, HeaderBlock headers) throws ApiException {
        this.subject = subject;
        times = parseTimes(headers);
        repeats = !headers.text(TimerHeaders.SCHEDULE).startsWith(TimerHeaders.AT);
        ttl = headers.text(TTL);
        refuseIf(TimerHeaders.ttlSeconds(headers, TTL) == TimerHeaders.INVALID, JetStreamError.SCHEDULE_TTL_INVALID);
        String rollup = headers.text("Nats-Schedule-Rollup");
        rollsUp = rollup.equals(TimerHeaders.ROLLUP_SUBJECT);
        refuseIf(!rollsUp && !rollup.isEmpty(), JetStreamError.SCHEDULE_ROLLUP_INVALID);
        target = headers.value(TARGET);
        refuseIf(!isStorable(target) || target.equals(subject), JetStreamError.SCHEDULE_TARGET_INVALID);
        source = headers.value(SOURCE);
        refuseIf(
                !source.isEmpty() && (!isStorable(source) || source.equals(subject) || source.equals(target)),
                JetStreamError.SCHEDULE_SOURCE_INVALID);
    }

    /** Returns null if the headers of a stored message are no valid schedule on this node. */
    public static @Nullable MessageSchedule tryParse(ByteString subject, ByteString headers) {
        try {
            return new MessageSchedule(subject, HeaderBlock.of(headers));
        } catch (ApiException e) {
            return null;
        }
    }

    /** Whether a stream can have a message with this subject. */
    static boolean isStorable(ByteString subject) {
        String text = subject.toStringUtf8();
        return !text.isEmpty()
                && JetStreamFieldRules.isPattern(text)
                && SubjectFilter.isLiteral(subject)
                && !SubjectAuthorizer.isReserved(Subject.of(text));
    }

    private static LongUnaryOperator parseTimes(HeaderBlock headers) throws ApiException {
        boolean hasZone = headers.has(TIME_ZONE);
        ZoneId zone = hasZone ? zoneOf(headers.text(TIME_ZONE)) : ZoneOffset.UTC;
        String pattern = headers.text(TimerHeaders.SCHEDULE);
        if (pattern.startsWith(TimerHeaders.AT)) {
            long time = TimerHeaders.parseAt(pattern);
            refuseIf(hasZone || time == TimerHeaders.INVALID, JetStreamError.SCHEDULE_PATTERN_INVALID);
            return after -> time;
        } else if (pattern.startsWith(EVERY)) {
            long interval = TimerHeaders.parseDuration(pattern.substring(EVERY.length()));
            refuseIf(hasZone || interval == TimerHeaders.INVALID, JetStreamError.SCHEDULE_PATTERN_INVALID);
            return after -> TimerHeaders.nanosOf(nearestSecond(after).plusNanos(interval));
        }
        CronExpression cron = CronExpression.parse(pattern);
        return after -> {
            Instant next = cron.next(Instant.ofEpochSecond(0, after), zone);
            return next == null ? 0 : TimerHeaders.nanosOf(next);
        };
    }

    /** Only the leader computes the times, so {@code Local} is its zone, as in nats-server. */
    private static ZoneId zoneOf(String name) throws ApiException {
        if (name.equals("Local")) {
            return ZoneId.systemDefault();
        }
        refuseIf(!ZONES.contains(name), JetStreamError.SCHEDULE_TIME_ZONE_INVALID);
        return ZoneId.of(name);
    }

    private static Instant nearestSecond(long nanos) {
        return Instant.ofEpochSecond(0, nanos).plusMillis(500).truncatedTo(ChronoUnit.SECONDS);
    }

    /** When the schedule fires first, which may be before it was stored; 0 for never. */
    public long firstNanos(long storedNanos) {
        return times.applyAsLong(storedNanos);
    }

    /** As {@link #firstNanos}, for a schedule from another server. That server has fired its past times, and those messages may be deleted. */
    public long resumedNanos(long storedNanos, long nowNanos) {
        return repeats ? nextNanos(storedNanos, nowNanos) : firstNanos(storedNanos);
    }

    /** When the schedule fires again; 0 for never. The times that have passed meanwhile are skipped. */
    public long nextNanos(long dueNanos, long nowNanos) {
        long next = repeats ? times.applyAsLong(dueNanos) : 0;
        return next == 0 || next > nowNanos ? next : times.applyAsLong(nowNanos);
    }

    public ByteString target() {
        return target;
    }

    /** The subject whose last message is copied; empty for none. */
    public ByteString source() {
        return source;
    }

    public boolean rollsUp() {
        return rollsUp;
    }

    boolean hasTtl() {
        return !ttl.isEmpty();
    }

    /**
     * The headers of a produced message.
     *
     * @param inherited those of the schedule, or of the last message of its source
     * @param nextNanos the result of {@link #nextNanos}
     */
    public ByteString headersOfMessage(ByteString inherited, long nextNanos) {
        List<String> added = new ArrayList<>();
        added.add(HeaderBlock.line(TimerHeaders.SCHEDULER, subject));
        added.add(HeaderBlock.line(
                TimerHeaders.SCHEDULE_NEXT, nextNanos == 0 ? TimerHeaders.PURGE : JsonTimes.format(nextNanos)));
        if (hasTtl()) {
            added.add(HeaderBlock.line(TimerHeaders.TTL, ttl));
        }
        if (rollsUp) {
            added.add(HeaderBlock.line(TimerHeaders.ROLLUP, TimerHeaders.ROLLUP_SUBJECT));
        }
        return HeaderBlock.of(inherited).without(NOT_INHERITED).with(added).toByteString();
    }
}
