package io.stanchion.gateway.core.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.memory.EvictionPolicy.Held;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EvictionPolicyTest {
    @Test
    void shouldChooseTheLargestAccountThenItsLargestUserThenItsLargestItem() {
        EvictionPolicy<String> holders = new EvictionPolicy<>(
                List.of(held("A", "ann", 50), held("B", "bob", 30), held("B", "eve", 20), held("B", "eve", 15)));
        assertThat(holders.bytes()).isEqualTo(115);

        assertThat(Stream.generate(holders::removeLargest).limit(4).map(Held::item))
                .containsExactly("eve 20", "ann 50", "bob 30", "eve 15");
        assertThat(holders.bytes()).isZero();
    }

    private static Held<String> held(String account, String user, long bytes) {
        return new Held<>(ClientMemoryQuota.Owner.of(account, user, 0), user + " " + bytes, bytes);
    }
}
