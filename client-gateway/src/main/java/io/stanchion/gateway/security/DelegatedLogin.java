package io.stanchion.gateway.security;

import io.stanchion.gateway.wire.Credentials;
import java.util.List;

/**
 * A login that an auth callout service must decide.
 *
 * @param credentials those of the client, completed with the default sentinel, the {@code no_auth_user} or the user of its certificate
 * @param requiresProxy of the sentinel, or of the configured user that the client claims to be
 */
public record DelegatedLogin(
        CalloutService service,
        Credentials credentials,
        Sentinel sentinel,
        List<String> serverTags,
        boolean requiresProxy) {
    /** The verified user JWT that has selected the service in operator mode. */
    public record Sentinel(String key, String name, List<String> tags) {
        static final Sentinel NONE = new Sentinel("", "", List.of());
    }
}
