package io.stanchion.gateway.security.ocsp;

import java.time.Duration;

/**
 * The setting {@code ocsp_peer} of a TLS block.
 *
 * @param timeout for each responder
 * @param clockSkew extends the validity period of a response at both ends
 * @param defaultLifetime of a response without the time of the next update
 */
public record OcspPeerSettings(
        boolean isOn,
        Duration timeout,
        Duration clockSkew,
        Duration defaultLifetime,
        boolean warnsOnly,
        boolean allowsUnknown,
        boolean allowsUnreachable) {
    public static final OcspPeerSettings OFF = withDefaults(false);
    public static final OcspPeerSettings ON = withDefaults(true);

    private static OcspPeerSettings withDefaults(boolean isOn) {
        return new OcspPeerSettings(
                isOn, Duration.ofSeconds(2), Duration.ofSeconds(30), Duration.ofHours(1), false, false, false);
    }
}
