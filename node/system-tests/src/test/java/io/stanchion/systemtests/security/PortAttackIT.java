package io.stanchion.systemtests.security;

import io.stanchion.testkit.SeededTest;

/** Clients notice nothing of an attack on the ports for nodes. */
class PortAttackIT extends PortAttackTestBase {
    @SeededTest
    void shouldServeClientsWhileUnauthenticatedPeersAttackThePortsForNodes(long seed) throws Exception {
        serveUnderAttack(seed);
    }
}
