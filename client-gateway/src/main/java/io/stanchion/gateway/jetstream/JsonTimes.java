package io.stanchion.gateway.jetstream;

import io.stanchion.proto.JetStreamError;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;

/** Converts between Unix nanoseconds and RFC 3339. */
final class JsonTimes {
    /** The zero value of Go, which stands for "never". */
    static final String ZERO = "0001-01-01T00:00:00Z";

    private static final Instant LATEST = Instant.ofEpochSecond(0, Long.MAX_VALUE);

    private JsonTimes() {}

    static String format(long nanos) {
        return nanos == 0 ? ZERO : Instant.ofEpochSecond(0, nanos).toString();
    }

    static String now() {
        return Instant.now().toString();
    }

    /** A time before 1970 or after 2262 is clamped to that range, which timestamps of messages have. */
    static long parse(String field, String text) throws ApiException {
        try {
            Instant time = OffsetDateTime.parse(text).toInstant();
            if (time.isBefore(Instant.EPOCH)) {
                return 0;
            }
            return time.isAfter(LATEST)
                    ? Long.MAX_VALUE
                    : Duration.between(Instant.EPOCH, time).toNanos();
        } catch (DateTimeException e) {
            throw new ApiException(JetStreamError.INVALID_JSON, "field " + field + " is not a time in RFC 3339 format");
        }
    }
}
