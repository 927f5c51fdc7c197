package io.stanchion.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.SeededTest;
import io.stanchion.testkit.Suite;

/** An attack on the ports for nodes costs little memory. */
@InSuite(Suite.RESOURCES)
class PortAttackMemoryIT extends PortAttackTestBase {
    private static final long MEMORY_BYTES_MAX = 64 << 20;

    @SeededTest
    void shouldAllocateLittleMemoryForTheAttackers(long seed) throws Exception {
        assertThat(serveUnderAttack(seed)).isLessThan(MEMORY_BYTES_MAX);
    }
}
