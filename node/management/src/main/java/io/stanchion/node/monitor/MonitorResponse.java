package io.stanchion.node.monitor;

import java.util.Map;

/**
 * An HTTP response.
 *
 * @param headers in addition to those that every response has
 */
public record MonitorResponse(int status, String contentType, String body, Map<String, String> headers) {
    private static final String JSON = "application/json";

    /** CORS: without logins, any origin may read the monitoring pages, as with nats-server. The admin API never allows that. */
    private static final Map<String, String> OPEN = Map.of("access-control-allow-origin", "*");

    private static final Map<String, String> SAME_ORIGIN = Map.of("cross-origin-resource-policy", "same-origin");

    public static final int OK = 200;
    static final int NO_CONTENT = 204;
    static final int MOVED = 308;
    public static final int BAD_REQUEST = 400;
    static final int UNAUTHORIZED = 401;
    public static final int FORBIDDEN = 403;
    public static final int NOT_FOUND = 404;
    public static final int METHOD_NOT_ALLOWED = 405;
    static final int CONFLICT = 409;
    static final int UNSUPPORTED_TYPE = 415;
    static final int TOO_MANY_REQUESTS = 429;
    public static final int FAILED = 500;
    public static final int UNAVAILABLE = 503;

    public MonitorResponse(int status, String contentType, String body) {
        this(status, contentType, body, OPEN);
    }

    public static MonitorResponse json(int status, String body) {
        return new MonitorResponse(status, JSON, body);
    }

    public boolean isJson() {
        return contentType.equals(JSON);
    }

    /** JSONP: wraps the JSON into a call of a JavaScript function, for pages that load it as a script from another origin. */
    MonitorResponse calling(String function) {
        return new MonitorResponse(status, "application/javascript", function + "(" + body + ")");
    }

    public static MonitorResponse text(int status, String contentType, String body) {
        return new MonitorResponse(status, contentType + "; charset=utf-8", body);
    }

    static MonitorResponse notFound() {
        return text(NOT_FOUND, "text/plain", "404 page not found\n");
    }

    /** This page without the CORS header, so that other origins cannot read it. */
    MonitorResponse forSameOrigin() {
        return headers.equals(OPEN) ? with(SAME_ORIGIN) : this;
    }

    /** With these headers only. */
    public MonitorResponse with(Map<String, String> others) {
        return new MonitorResponse(status, contentType, body, others);
    }
}
