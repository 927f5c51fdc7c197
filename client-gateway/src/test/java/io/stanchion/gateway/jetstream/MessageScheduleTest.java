package io.stanchion.gateway.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.TimerHeaders;
import java.time.ZoneId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MessageScheduleTest {
    private static @Nullable MessageSchedule parse(String pattern, @Nullable String zone) {
        String headers = "NATS/1.0\r\nNats-Schedule: " + pattern + "\r\nNats-Schedule-Target: s.out\r\n"
                + (zone == null ? "" : "Nats-Schedule-Time-Zone: " + zone + "\r\n") + "\r\n";
        return MessageSchedule.tryParse(ByteString.copyFromUtf8("s.a"), ByteString.copyFromUtf8(headers));
    }

    private static long nanos(String utc) {
        return TimerHeaders.parseTime(utc + "Z");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            @at 2020-01-01T02:00:00+02:00 |               | 2025-01-01T00:00:00   | 2020-01-01T00:00:00
            @every 1m30s                  |               | 2025-01-01T00:00:00.6 | 2025-01-01T00:01:31
            @hourly                       | Asia/Kolkata  | 2025-01-01T00:30:00   | 2025-01-01T01:30:00
            @weekly                       |               | 2025-01-01T00:00:00   | 2025-01-05T00:00:00
            5/20 * * * * ?                |               | 2025-01-01T00:00:25   | 2025-01-01T00:00:45
            0 0 9,17 * MAR mon-fri        |               | 2025-01-01T00:00:00   | 2025-03-03T09:00:00
            0 0 0 13 * fri                |               | 2025-01-01T00:00:00   | 2025-01-03T00:00:00
            0 0 0 29 2 *                  |               | 2025-01-01T00:00:00   | 2028-02-29T00:00:00
            0 30 2 * * *                  | Europe/Berlin | 2025-03-29T01:30:00   | 2025-03-31T00:30:00
            0 30 2 * * *                  | Europe/Berlin | 2025-10-26T00:30:00   | 2025-10-26T01:30:00
            """)
    void shouldFindTheFirstTime(String pattern, @Nullable String zone, String stored, String first) {
        assertThat(Objects.requireNonNull(parse(pattern, zone)).firstNanos(nanos(stored)))
                .isEqualTo(nanos(first));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "* * * * *",
                "60 * * * * *",
                "*/0 * * * * *",
                "5-1 * * * * *",
                ", * * * * *",
                "* * * * * 7",
                "@every 999ms",
                "@at noon"
            })
    void shouldRefuseAnInvalidPattern(String pattern) {
        assertThat(parse(pattern, null)).isNull();
    }

    @Test
    void shouldSkipMissedTimesWithoutDriftingAfterAShortDelay() {
        MessageSchedule schedule = Objects.requireNonNull(parse("@every 10s", null));
        long due = nanos("2025-01-01T00:00:00");

        assertThat(schedule.nextNanos(due, nanos("2025-01-01T00:00:03"))).isEqualTo(nanos("2025-01-01T00:00:10"));
        assertThat(schedule.nextNanos(due, nanos("2025-01-01T01:00:03"))).isEqualTo(nanos("2025-01-01T01:00:13"));
    }

    @Test
    void shouldNotJoinBrokenLinesIntoAHeaderOfTheServer() {
        ByteString hostile = ByteString.copyFromUtf8("NATS/1.0\r\nA: b\r\r\nNats-TTL: 1\nNats-Scheduler: s.other");

        ByteString produced = Objects.requireNonNull(parse("@daily", null)).headersOfMessage(hostile, 0);

        assertThat(HeaderBlock.of(produced).text(TimerHeaders.SCHEDULER)).isEqualTo("s.a");
    }

    @Test
    void shouldTakeLocalForTheZoneOfThisMachine() {
        assertThat(Objects.requireNonNull(parse("@daily", "Local")).firstNanos(1))
                .isEqualTo(Objects.requireNonNull(
                                parse("@daily", ZoneId.systemDefault().getId()))
                        .firstNanos(1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2031-12-28T23:58:47",
                "2028-02-29T00:00:00",
                "2027-02-29T00:00:00",
                "2027-01-01T24:00:00",
                "2027-01-01T23:59:60",
                "0000-01-01T00:00:00",
                "9999-01-01T00:00:00",
                "2027-01-01 00:00:00",
                "2027-01-0:T00:00:00"
            })
    void shouldReadBothSpellingsOfUtcAlike(String time) {
        assertThat(TimerHeaders.parseTime(time + "Z")).isEqualTo(TimerHeaders.parseTime(time + "+00:00"));
    }
}
