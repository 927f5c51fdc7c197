package io.stanchion.node.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.limit.LimitCounters;
import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LoginThrottleTest {
    private long nanos = -5;
    private final LoginThrottle wrong = new LoginThrottle(() -> nanos, new LimitCounters());

    private void add(String address, int times) throws Exception {
        for (int i = 0; i < times; i++) {
            wrong.add(InetAddress.getByName(address));
        }
    }

    private boolean areTooMany(String address) throws Exception {
        return wrong.areTooMany(InetAddress.getByName(address));
    }

    @Test
    void shouldLetAnAddressGuessOnceASecond() throws Exception {
        add("10.0.0.9", LoginThrottle.COUNTED_MAX - 1);
        assertThat(areTooMany("10.0.0.9")).isFalse();
        add("10.0.0.9", 100);
        assertThat(areTooMany("10.0.0.9")).isTrue();
        assertThat(areTooMany("10.0.0.8")).isFalse();

        nanos += TimeUnit.SECONDS.toNanos(1);
        assertThat(areTooMany("10.0.0.9")).isFalse();
        add("10.0.0.9", 1);
        assertThat(areTooMany("10.0.0.9")).isTrue();
    }

    @Test
    void shouldCountAProgramWithAnOldPasswordForAMomentOnly() throws Exception {
        for (int i = 0; i < 1_000; i++) {
            add("10.0.0.9", 1);
            nanos += TimeUnit.SECONDS.toNanos(2);
        }
        assertThat(areTooMany("10.0.0.9")).isFalse();
    }

    @Test
    void shouldCountANetworkOfIpv6AsOneAddress() throws Exception {
        add("2001:db8:1:2::1", LoginThrottle.COUNTED_MAX);

        assertThat(areTooMany("2001:db8:1:2:ffff::7")).isTrue();
        assertThat(areTooMany("2001:db8:1:3::1")).isFalse();
    }
}
