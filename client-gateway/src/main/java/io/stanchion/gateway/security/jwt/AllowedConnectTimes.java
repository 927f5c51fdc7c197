package io.stanchion.gateway.security.jwt;

import io.stanchion.gateway.security.JwtException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The times of day at which a user may be connected.
 *
 * @param ranges empty for all day
 * @param zone null for the server's time zone
 */
record AllowedConnectTimes(List<Range> ranges, @Nullable ZoneId zone) {
    static final AllowedConnectTimes ALWAYS = new AllowedConnectTimes(List.of(), null);

    /** @param end before the start if the range goes past midnight */
    record Range(LocalTime start, LocalTime end) {
        /** The end of this range, if the moment is in it. */
        private @Nullable Instant endAround(ZonedDateTime now) {
            // A range that goes past midnight may have begun yesterday.
            for (int day = -1; day <= 0; day++) {
                ZonedDateTime begin = now.plusDays(day).with(start);
                ZonedDateTime finish =
                        now.plusDays(start.isAfter(end) ? day + 1 : day).with(end);
                if (begin.isBefore(now) && now.isBefore(finish)) {
                    return finish.toInstant();
                }
            }
            return null;
        }
    }

    static AllowedConnectTimes read(ClaimFields fields) throws JwtException {
        List<Range> ranges = new ArrayList<>();
        String zone = fields.text("times_location");
        try {
            for (ClaimFields range : fields.objects("times")) {
                ranges.add(new Range(LocalTime.parse(range.text("start")), LocalTime.parse(range.text("end"))));
            }
            return ranges.isEmpty() && zone.isEmpty()
                    ? ALWAYS
                    : new AllowedConnectTimes(List.copyOf(ranges), zone.isEmpty() ? null : ZoneId.of(zone));
        } catch (DateTimeException e) {
            throw new JwtException("has times that are not like 08:00:00, or an unknown time zone");
        }
    }

    /**
     * Until when the user may be connected.
     *
     * @return {@link Instant#MAX} without a limit; null if the time is outside all ranges
     */
    @Nullable
    Instant end(Instant now) {
        if (ranges.isEmpty()) {
            return Instant.MAX;
        }
        ZonedDateTime here = now.atZone(zone == null ? ZoneId.systemDefault() : zone);
        Instant latest = null;
        for (Range range : ranges) {
            Instant end = range.endAround(here);
            if (end != null && (latest == null || end.isAfter(latest))) {
                latest = end;
            }
        }
        return latest;
    }
}
