package io.stanchion.gateway.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PacketIdShareTest {
    @Test
    void shouldGiveEachListedClusterItsOwnShare() {
        List<String> names = IntStream.range(0, 31).mapToObj(i -> "c" + i).toList();

        assertThat(names).map(name -> PacketIdShare.of(name, names)).doesNotHaveDuplicates();
    }
}
