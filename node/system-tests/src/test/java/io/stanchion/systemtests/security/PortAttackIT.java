package io.stanchion.systemtests.security;

import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.SeededTest;
import io.stanchion.testkit.Suite;

/** Clients notice nothing of an attack on the ports for nodes. */
@InSuite(Suite.SECURITY)
class PortAttackIT extends PortAttackTestBase {
    @SeededTest
    void shouldServeClientsWhileUnauthenticatedPeersAttackThePortsForNodes(long seed) throws Exception {
        serveUnderAttack(seed);
    }
}
