package io.stanchion.gateway.security;

/**
 * The unverified response of an auth callout service, with the values of the request that it must repeat. Never printed.
 *
 * @param wasEncrypted whether it was sealed with the xkey of the service, which proves its origin
 * @param userKey a public key that was generated for this request, so that no earlier response can be replayed
 */
public record CalloutResponse(
        CalloutService service, String token, boolean wasEncrypted, String serverId, String userKey) {
    @Override
    public String toString() {
        return "********";
    }
}
