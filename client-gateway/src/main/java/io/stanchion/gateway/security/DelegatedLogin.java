package io.stanchion.gateway.security;

import io.stanchion.gateway.wire.Credentials;
import java.util.List;

/**
 * A login that an auth callout service must decide.
 *
 * @param credentials those of the client, completed with the default sentinel, the {@code no_auth_user} or the user of its certificate
 */
public record DelegatedLogin(
        CalloutService service, Credentials credentials, Sentinel sentinel, List<String> serverTags) {
    /** The verified user JWT that has selected the service in operator mode. */
    public record Sentinel(String key, String name, List<String> tags) {
        static final Sentinel NONE = new Sentinel("", "", List.of());
    }
}
