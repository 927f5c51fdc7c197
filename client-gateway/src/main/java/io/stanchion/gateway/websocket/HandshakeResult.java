package io.stanchion.gateway.websocket;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.cookie.Cookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import io.netty.util.NetUtil;
import io.stanchion.gateway.wire.Credentials;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The negotiated parameters of a WebSocket (RFC 6455, 4.2).
 *
 * @param key proves to the client that its request was understood
 * @param isCompressed whether both sides may compress messages
 * @param isUnmasked whether the client may omit frame masking, which only protects old proxies
 */
record HandshakeResult(String key, boolean isCompressed, boolean isUnmasked, UpgradeClientInfo upgradeRequest) {
    static final String NO_MASKING = "Nats-No-Masking";

    static final String COMPRESSION = "permessage-deflate; server_no_context_takeover; client_no_context_takeover";
    static final String LEAF_NODE_PATH = "/leafnode";
    static final String VERSION = "13";
    static final int KEY_BYTES = 16;
    private static final String KEY_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"; // RFC 6455, 1.3

    /**
     * @param isSecure whether the request came over TLS
     * @throws HandshakeException if the client must not be served
     */
    static HandshakeResult on(HttpRequest request, HandshakeSettings rules, boolean isSecure)
            throws HandshakeException {
        HttpHeaders headers = request.headers();
        if (!request.method().equals(HttpMethod.GET)) {
            throw new HandshakeException(HttpResponseStatus.METHOD_NOT_ALLOWED, "request method must be GET");
        }
        String host = headers.get(HttpHeaderNames.HOST, "");
        require(!host.isEmpty(), "'Host' missing in request");
        require(
                headers.containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true),
                "invalid value for header 'Upgrade'");
        require(
                headers.containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true),
                "invalid value for header 'Connection'");
        String key = headers.get(HttpHeaderNames.SEC_WEBSOCKET_KEY, "");
        require(isKey(key), "invalid websocket key");
        require(headers.containsValue(HttpHeaderNames.SEC_WEBSOCKET_VERSION, VERSION, true), "invalid version");
        checkOrigin(headers, host, rules, isSecure);
        String path = new QueryStringDecoder(request.uri()).rawPath();
        return new HandshakeResult(
                accepted(key),
                rules.compression() && offersCompression(headers),
                "true".equals(headers.get(NO_MASKING)),
                new UpgradeClientInfo(credentials(headers, rules.cookies()), forwardedFor(headers), protocolOf(path)));
    }

    private static void require(boolean isMet, String otherwise) throws HandshakeException {
        if (!isMet) {
            throw new HandshakeException(HttpResponseStatus.BAD_REQUEST, otherwise);
        }
    }

    private static boolean isKey(String text) {
        try {
            return Base64.getDecoder().decode(text).length == KEY_BYTES;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    static String accepted(String key) {
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-1").digest((key + KEY_SUFFIX).getBytes(StandardCharsets.US_ASCII));
            return Base64.getEncoder().encodeToString(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-1", e);
        }
    }

    private static void checkOrigin(HttpHeaders headers, String host, HandshakeSettings rules, boolean isSecure)
            throws HandshakeException {
        String text = headers.get(HttpHeaderNames.ORIGIN, "");
        if (text.isEmpty() || (!rules.sameOrigin() && rules.origins().isEmpty())) {
            return; // a client other than a browser could claim any origin
        }
        Optional<WebOrigin> origin = WebOrigin.parse(text);
        if (origin.isEmpty()) {
            throw new HandshakeException(HttpResponseStatus.FORBIDDEN, "origin not allowed: not a web site");
        } else if (rules.sameOrigin() && !origin.get().isSameAs(host, isSecure)) {
            throw new HandshakeException(HttpResponseStatus.FORBIDDEN, "origin not allowed: not same origin");
        } else if (!rules.origins().isEmpty() && !rules.origins().contains(origin.get())) {
            throw new HandshakeException(HttpResponseStatus.FORBIDDEN, "origin not allowed: not in the allowed list");
        }
    }

    /** In nats-server, the path suffix selects other protocols. Any other path is accepted. */
    private static UpgradeClientInfo.Protocol protocolOf(String path) {
        if (path.endsWith(LEAF_NODE_PATH)) {
            return UpgradeClientInfo.Protocol.LEAF_NODE;
        }
        return path.endsWith("/mqtt") ? UpgradeClientInfo.Protocol.MQTT : UpgradeClientInfo.Protocol.NATS;
    }

    private static boolean offersCompression(HttpHeaders headers) {
        return headers.getAll(HttpHeaderNames.SEC_WEBSOCKET_EXTENSIONS).stream()
                .flatMap(line -> Stream.of(
                        line.toLowerCase(Locale.ROOT).replaceAll("[\\s\"]", "").split(",", -1)))
                .anyMatch(HandshakeResult::canAccept);
    }

    /** False if the client requires a smaller compression window than Java's. */
    private static boolean canAccept(String offer) {
        List<String> parts = List.of(offer.split(";", -1));
        return parts.get(0).equals("permessage-deflate")
                && parts.stream()
                        .noneMatch(part -> part.startsWith("server_max_window_bits=")
                                && !part.equals("server_max_window_bits=15"));
    }

    private static Credentials credentials(HttpHeaders headers, HandshakeSettings.Cookies names) {
        String user = "";
        String password = "";
        String token = "";
        String jwt = "";
        for (String line : headers.getAll(HttpHeaderNames.COOKIE)) {
            for (Cookie cookie : ServerCookieDecoder.LAX.decodeAll(line)) {
                // Browsers send the cookie with the most specific path first. A cookie name is never empty, so it never
                // matches an unset setting.
                String name = cookie.name();
                user = user.isEmpty() && name.equals(names.user()) ? cookie.value() : user;
                password = password.isEmpty() && name.equals(names.password()) ? cookie.value() : password;
                token = token.isEmpty() && name.equals(names.token()) ? cookie.value() : token;
                jwt = jwt.isEmpty() && name.equals(names.jwt()) ? cookie.value() : jwt;
            }
        }
        return new Credentials(user, password, token, "", "", jwt);
    }

    private static String forwardedFor(HttpHeaders headers) {
        String first =
                headers.get("X-Forwarded-For", "").replaceFirst(",.*", "").strip();
        return NetUtil.isValidIpV4Address(first) || NetUtil.isValidIpV6Address(first) ? first : "";
    }
}
