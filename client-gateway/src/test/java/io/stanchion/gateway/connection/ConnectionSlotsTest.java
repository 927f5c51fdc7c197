package io.stanchion.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionSlotsTest {
    private final ConnectionSlots slots = new ConnectionSlots(1, 100);
    private final List<String> lost = new ArrayList<>();

    @Test
    void shouldNotEvictAClientThatHasCompletedConnect() {
        ConnectionSlots.Slot known = slots.tryAcquire(0, 1, () -> lost.add("known"));
        assertThat(known.confirm()).isTrue();

        assertThat(slots.tryAcquire(0, 1, () -> lost.add("second"))).isNull();
        assertThat(lost).isEmpty();
    }

    @Test
    void shouldRefuseTheConnectOfAnEvictedClient() {
        ConnectionSlots.Slot slow = slots.tryAcquire(0, 1, () -> lost.add("slow"));
        ConnectionSlots.Slot next = slots.tryAcquire(0, 1, () -> lost.add("next"));
        assertThat(lost).containsExactly("slow");
        assertThat(slow.confirm()).isFalse();

        slow.release(); // its connection closes a moment later
        assertThat(next.confirm()).isTrue();
        assertThat(slots.tryAcquire(0, 1, () -> lost.add("third"))).isNull();
    }

    @Test
    void shouldEvictWhenAClientGrowsBeforeItsLogin() {
        slots.limit(1000);
        slots.tryAcquire(0, 10, () -> lost.add("oldest"));
        ConnectionSlots.Slot growing = slots.tryAcquire(0, 10, () -> lost.add("growing"));

        growing.grow(80);
        assertThat(lost).isEmpty();
        growing.grow(1);
        assertThat(lost).containsExactly("oldest");
        growing.grow(10);
        assertThat(lost).containsExactly("oldest", "growing");
    }

    @Test
    void shouldCountAClientOnceThatIsHandedToAnotherPart() {
        ConnectionSlots.Slot slot = slots.tryAcquire(0, 1, () -> lost.add("handshake"));
        slot.withEvictionHandler(() -> lost.add("connection"));
        ConnectionSlots.Slot next = slots.tryAcquire(0, 1, () -> lost.add("next"));
        assertThat(lost).containsExactly("connection");

        next.release();
        next.release();
        assertThat(slots.tryAcquire(0, 1, () -> {}).confirm()).isTrue();
        assertThat(slots.tryAcquire(0, 1, () -> {})).isNull();
    }

    @Test
    void shouldEvictTheOldestClientsThatHaveNotLoggedInWhenTheyTakeTooMuchMemory() {
        slots.limit(1000);
        slots.tryAcquire(0, 90, () -> lost.add("logged in")).confirm();
        slots.tryAcquire(0, 90, () -> lost.add("gone")).release();
        slots.tryAcquire(0, 40, () -> lost.add("first"));
        slots.tryAcquire(0, 30, () -> lost.add("second"));
        slots.tryAcquire(0, 30, () -> lost.add("third"));
        assertThat(lost).isEmpty();

        slots.tryAcquire(0, 70, () -> lost.add("large"));
        assertThat(lost).containsExactly("first", "second");
    }

    @Test
    void shouldEvictFromTheNetworkWithMostClientsThatHaveNotLoggedIn() {
        slots.limit(1000);
        ConnectionSlots.Slot slow = slots.tryAcquire(1, 10, () -> lost.add("slow"));
        for (int i = 0; i < 100; i++) {
            slots.tryAcquire(2, 10, () -> lost.add("flood"));
        }

        assertThat(lost).hasSize(91).containsOnly("flood");
        assertThat(slow.confirm()).isTrue();
    }

    @Test
    void shouldEvictTheOldestClientAmongEqualNetworks() {
        slots.limit(2);
        for (long network : List.of(7L, 3L, 5L, 1L)) {
            slots.tryAcquire(network, 1, () -> lost.add("network " + network));
        }

        assertThat(lost).containsExactly("network 7", "network 3");
    }
}
