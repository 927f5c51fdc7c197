package io.stanchion.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RateLimitedLoggerTest {
    private final List<String> lines = new ArrayList<>();
    private final List<Runnable> windowEnds = new ArrayList<>();
    private final RateLimitedLogger log = new RateLimitedLogger(lines::add, windowEnds::add);

    @Test
    void shouldLogTheFirstOfAStormAtOnceAndTheRestAsANumber() {
        for (int i = 1; i <= 1000; i++) {
            log.write("client {} was refused", i);
        }
        assertThat(lines).containsExactly("client 1 was refused");

        endWindow();
        assertThat(lines).containsExactly("client 1 was refused", "client 1000 was refused (the last of 999 in 10 s)");

        log.write("client {} was refused", 1001);
        assertThat(lines).last().isEqualTo("client 1001 was refused");
    }

    @Test
    void shouldAccountForEachEventWhileWindowsEndOnOtherThreads() {
        LongAdder events = new LongAdder();
        RateLimitedLogger shared = new RateLimitedLogger(
                line -> events.add(Long.parseLong(line.replaceFirst(".* of (\\d+) in .*", "$1"))), Runnable::run);

        IntStream.range(0, 20_000).parallel().forEach(i -> shared.write("1"));

        assertThat(events.sum()).isEqualTo(20_000);
    }

    @Test
    void shouldLogTwoEventsInFullAndEachKindForItself() {
        log.write("client {} was refused", "a");
        log.write("client {} was refused", "b");
        log.write("client {} was lost", "c");
        assertThat(lines).containsExactly("client a was refused", "client c was lost");

        endWindow();
        assertThat(lines).containsExactly("client a was refused", "client c was lost", "client b was refused");
    }

    @Test
    void shouldNotLetANameBeginALineOfItsOwnOrFillTheLog() {
        log.write("{}", "a\r\n[ERR] forged");
        log.write("long {}", "x".repeat(1_000_000));

        assertThat(lines.get(0)).isEqualTo("a??[ERR] forged");
        assertThat(lines.get(1)).hasSize(2_000);
    }

    private void endWindow() {
        List<Runnable> due = List.copyOf(windowEnds);
        windowEnds.clear();
        due.forEach(Runnable::run);
    }
}
