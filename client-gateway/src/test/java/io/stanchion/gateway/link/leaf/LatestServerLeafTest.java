package io.stanchion.gateway.link.leaf;

import io.stanchion.testkit.ReferenceServer.Version;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@link ReferenceTrafficTest} has the other versions and features. */
class LatestServerLeafTest extends ReferenceLeafFixture {
    @ParameterizedTest
    @EnumSource
    void shouldExchangeMessagesWithTheLatestNatsServer(Role role) throws Exception {
        link(Version.LATEST, role, "");

        assertCarried(near, far, "up");
        assertCarried(far, near, "down");
    }
}
