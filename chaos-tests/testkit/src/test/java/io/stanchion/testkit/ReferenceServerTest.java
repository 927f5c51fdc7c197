package io.stanchion.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.stanchion.testkit.ReferenceServer.Version;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@InSuite(Suite.REFERENCE)
class ReferenceServerTest {
    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldRestartOnTheSamePortsWithANewConfigurationEvenIfItIsFrozen(Version version) throws Exception {
        try (ReferenceServer server = ReferenceServer.start(version, "reference", "max_payload: 1234")) {
            assertThat(server.page("/varz")).containsPattern("\"max_payload\": ?1234");
            server.configure("max_payload: 4321");
            server.freeze();
            server.restart();
            assertThat(server.page("/varz")).containsPattern("\"max_payload\": ?4321");
        }
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldShowWhyAServerDoesNotStart(Version version) {
        assertThatIOException()
                .isThrownBy(() -> ReferenceServer.start(version, "reference", "include missing.conf"))
                .withMessageContaining("missing.conf");
    }
}
