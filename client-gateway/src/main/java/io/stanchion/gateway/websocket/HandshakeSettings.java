package io.stanchion.gateway.websocket;

import java.util.List;
import java.util.Map;

/**
 * The settings for the WebSocket handshake.
 *
 * @param sameOrigin whether a web page may only connect to its own site
 * @param origins the sites whose pages may connect; empty for all. Clients other than browsers send no origin, and may always connect.
 * @param compression whether clients may request compressed messages
 * @param timeoutMillis the timeout for the whole request
 * @param cookies the cookies that hold credentials
 * @param headers the headers to add to the response
 */
public record HandshakeSettings(
        boolean sameOrigin,
        List<WebOrigin> origins,
        boolean compression,
        long timeoutMillis,
        Cookies cookies,
        Map<String, String> headers) {
    public static final HandshakeSettings DEFAULTS =
            new HandshakeSettings(false, List.of(), false, 2_000, Cookies.NONE, Map.of());

    /** Names of the cookies that supply credentials missing from CONNECT; empty for none. */
    public record Cookies(String user, String password, String token, String jwt) {
        public static final Cookies NONE = new Cookies("", "", "", "");
    }
}
