package io.stanchion.gateway.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.UsedHeap;
import java.io.IOException;
import org.junit.jupiter.api.Test;

@InSuite(Suite.RESOURCES)
class ConnectOptionsHeapTest {
    @Test
    void shouldNotKeepTheNamesOfUnknownFields() throws IOException {
        new ConnectOptions().merge("{\"verbose\":false,\"user\":\"ann\",\"x\":[1,{}]}".getBytes(UTF_8));
        long before = UsedHeap.bytes();
        for (int i = 0; i < 5_000; i++) {
            new ConnectOptions().merge(("{\"" + i + "x".repeat(4_000) + "\":1}").getBytes(UTF_8));
        }

        assertThat(UsedHeap.bytes() - before).isLessThan(2 << 20);
    }
}
