package io.stanchion.gateway.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Subject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulates the queue of the other server, on a clock in milliseconds. */
class LoadShedderTest {
    private static final Subject SYSTEM = Subject.of("SYS");
    private static final Subject HEAVY = Subject.of("HEAVY");
    private static final Subject OTHER = Subject.of("OTHER");

    private record Input(long queuedMillis, Runnable read) {}

    private final PriorityQueue<Input> queue = new PriorityQueue<>(Comparator.comparingLong(Input::queuedMillis));
    private final Map<Subject, Long> longestWaitMillis = new HashMap<>();
    private final List<Subject> dropped = new ArrayList<>();
    private long nowMillis;
    private long roundTripMillis;
    private long transferMillis;
    private int pings;
    private boolean isAlone;

    private final LoadShedder shedder = new LoadShedder(new Peer(), () -> TimeUnit.MILLISECONDS.toNanos(nowMillis));

    private final class Peer implements LoadShedder.Source {
        @Override
        public boolean mayDrop(Subject account, Subject sender) {
            return !sender.equals(SYSTEM);
        }

        @Override
        public boolean hasActiveTenantBesides(Subject account) {
            return !isAlone;
        }

        @Override
        public long roundTripNanos() {
            return TimeUnit.MILLISECONDS.toNanos(roundTripMillis);
        }

        @Override
        public void ping(Runnable onPong) {
            pings++;
            queue.add(new Input(nowMillis + roundTripMillis, onPong));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {11, 30, 100})
    void shouldDropOnlyTheFloodAndDelayOthersByLessThanTwoSeconds(int costMillis) {
        sendEvery10Millis(HEAVY, 20_000, costMillis);
        sendEvery10Millis(OTHER, 20_000, 3);
        readAll();

        assertThat(dropped).containsOnly(HEAVY);
        assertThat(longestWaitMillis.get(OTHER)).isLessThan(2000);
    }

    @Test
    void shouldDelayTheFirstMessageOfAnotherAccountByLessThanTwoSeconds() {
        sendEvery10Millis(HEAVY, 5000, 30);
        send(OTHER, 4000, 1);
        readAll();

        assertThat(longestWaitMillis.get(OTHER)).isLessThan(2000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"EXPORTER", "SYS"})
    void shouldDropOnlyTheRequestsOfTheImporterThatFloods(String name) {
        isAlone = true;
        Subject exporter = Subject.of(name);
        for (int at = 0; at < 20_000; at += 10) {
            send(exporter, HEAVY, at, 30);
            send(exporter, OTHER, at, 1);
            send(exporter, at, 1);
        }
        readAll();

        assertThat(dropped).containsOnly(HEAVY);
        assertThat(longestWaitMillis.get(OTHER)).isLessThan(2000);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 100, 300})
    void shouldProtectOthersFromAFloodThatKeepsChangingItsSender(int periodMillis) {
        for (int at = 0; at < 20_000; at += 10) {
            send(HEAVY, Subject.of("FORGED" + at / periodMillis), at, 30);
        }
        sendEvery10Millis(OTHER, 20_000, 3);
        readAll();

        assertThat(dropped).doesNotContain(OTHER);
        assertThat(longestWaitMillis.get(OTHER)).isLessThan(2000);
    }

    @Test
    void shouldDeliverAgainAfterTheFlood() {
        sendEvery10Millis(HEAVY, 200, 200);
        send(OTHER, 0, 0);
        readAll();
        assertThat(dropped).isNotEmpty();
        dropped.clear();

        sendEvery10Millis(HEAVY, 1000, 5);
        readAll();
        assertThat(dropped).isEmpty();
    }

    @Test
    void shouldDropEachOfTwoFloods() {
        Subject second = Subject.of("SECOND");
        sendEvery10Millis(HEAVY, 20_000, 30);
        sendEvery10Millis(second, 20_000, 30);
        sendEvery10Millis(OTHER, 20_000, 1);
        readAll();

        assertThat(dropped).containsOnly(HEAVY, second);
        assertThat(longestWaitMillis.get(OTHER)).isLessThan(2000);
    }

    @Test
    void shouldDropNothingIfOnlyTheSystemAccountSharesTheLink() {
        isAlone = true;
        sendEvery10Millis(HEAVY, 5000, 30);
        sendEvery10Millis(SYSTEM, 5000, 1);
        assertNothingIsDropped();
    }

    @Test
    void shouldBlameNoTenantForTheSystemAccountOrForSubscriptions() {
        sendLightTraffic();
        sendEvery10Millis(SYSTEM, 2000, 30);
        for (int at = 2000; at < 5000; at += 10) {
            queue.add(new Input(at, () -> {
                shedder.onInterest();
                nowMillis += 30;
            }));
        }
        assertNothingIsDropped();
    }

    @Test
    void shouldDeliverAShortBurst() {
        sendLightTraffic();
        sendEvery10Millis(HEAVY, 100, 110);
        assertNothingIsDropped();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 900})
    void shouldDropNothingWhileItKeepsUpAtFullLoad(int roundTrip) {
        roundTripMillis = roundTrip;
        sendLightTraffic();
        sendEvery10Millis(HEAVY, 5000, 8);
        assertNothingIsDropped();
    }

    @Test
    void shouldDropNothingBecauseOfASlowNetwork() {
        transferMillis = 20;
        sendLightTraffic();
        for (int at = 0; at < 5000; at += 250) {
            send(HEAVY, at, 200);
        }
        assertNothingIsDropped();
        assertThat(longestWaitMillis.get(OTHER)).isGreaterThan(10_000);
    }

    @Test
    void shouldDropNothingBecauseOfAPauseOfTheProcess() {
        sendLightTraffic();
        send(OTHER, 1000, 2000);
        assertNothingIsDropped();
    }

    @Test
    void shouldSendNoPingsUnderLightLoad() {
        sendLightTraffic();
        readAll();
        assertThat(pings).isZero();
    }

    private void sendLightTraffic() {
        sendEvery10Millis(HEAVY, 5000, 1);
        sendEvery10Millis(OTHER, 5000, 1);
    }

    private void sendEvery10Millis(Subject account, long durationMillis, long costMillis) {
        for (long at = nowMillis; at < nowMillis + durationMillis; at += 10) {
            send(account, at, costMillis);
        }
    }

    private void send(Subject account, long atMillis, long costMillis) {
        send(account, account, atMillis, costMillis);
    }

    private void send(Subject account, Subject sender, long atMillis, long costMillis) {
        queue.add(new Input(atMillis, () -> {
            longestWaitMillis.merge(sender, nowMillis - atMillis, Math::max);
            if (shedder.admits(account, sender)) {
                nowMillis += costMillis;
            } else {
                dropped.add(sender);
            }
        }));
    }

    private void readAll() {
        while (!queue.isEmpty()) {
            Input next = queue.remove();
            nowMillis = Math.max(nowMillis, next.queuedMillis) + transferMillis;
            shedder.onIdleEnded();
            next.read.run();
            shedder.onParsed();
        }
    }

    private void assertNothingIsDropped() {
        readAll();
        assertThat(dropped).isEmpty();
    }
}
