package io.stanchion.node.monitor;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.FailedLoginLogger;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.wire.Credentials;
import io.stanchion.gateway.wire.NatsLineEncoder;
import io.stanchion.node.config.AdminConfig;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authorizes requests to the admin API. Thread-safe.
 *
 * <p>Any client that reaches the port may read names and statistics, as on the other monitoring pages. Reading messages and making changes
 * require a user in {@code http_admins}; the logins of NATS clients do not count. Only if the configuration has no logins of any kind do
 * local requests need none.
 *
 * <p>A browser sends requests on behalf of any web page that its user visits, so cross-origin requests are refused.
 */
final class AdminApiAuthorizer {
    private static final Logger log = LoggerFactory.getLogger(AdminApiAuthorizer.class);
    private static final String BASIC = "basic ";

    /** The loopback host names. Any other name may be a DNS rebinding attack. */
    private static final Pattern LOOPBACK =
            Pattern.compile("(?i)(localhost|127(\\.[0-9]{1,3}){3}|\\[::1])\\.?(:[0-9]+)?");

    /** Prefixes of the headers with which a proxy marks a forwarded request. */
    private static final List<String> FORWARDED = List.of("forwarded", "x-forwarded", "x-real-ip", "x-envoy", "via");

    private final Supplier<AdminConfig> admin;
    private final LoginThrottle loginThrottle;
    private final FailedLoginLogger failedLogins = new FailedLoginLogger(log::error);

    /** A request that this client may not make, with a sentence that says what to do. */
    static final class DeniedException extends Exception {
        private static final long serialVersionUID = 1;

        private final int status;

        DeniedException(int status, String reason) {
            super(reason);
            this.status = status;
        }

        int status() {
            return status;
        }
    }

    /** @param admin read for each request, because a reload can change it */
    AdminApiAuthorizer(Supplier<AdminConfig> admin, LoginThrottle loginThrottle) {
        this.admin = admin;
        this.loginThrottle = loginThrottle;
    }

    /** Refuses cross-origin requests. */
    void checkOrigin(ApiRequest request) throws DeniedException {
        if (isForeign(request)) {
            throw new DeniedException(
                    MonitorResponse.FORBIDDEN,
                    "the pages of other servers may not use this API; a proxy in between must pass on the header Host");
        }
    }

    static boolean isForeign(ApiRequest request) {
        String site = request.header("sec-fetch-site");
        String origin = request.header(HttpHeaderNames.ORIGIN);
        return site.isEmpty()
                ? !origin.isEmpty() && !isAt(origin, request.header(HttpHeaderNames.HOST))
                : !site.equals("same-origin") && !site.equals("none");
    }

    private static boolean isAt(String origin, String host) {
        try {
            return host.equalsIgnoreCase(URI.create(origin).getRawAuthority());
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Whether anybody can log in. */
    boolean hasAdmins() {
        return admin.get().httpAdmins().hasUsers();
    }

    /**
     * Whether {@link #adminOf} may take a tenth of a second of CPU time, because a password has a slow hash. An address with too many wrong
     * logins is always refused quickly, so the timing does not reveal whether its guess was right.
     */
    boolean isSlow(ApiRequest request) {
        return !loginThrottle.areTooMany(request.client())
                && admin.get().httpAdmins().isSlow(credentials(request));
    }

    boolean isLoggedIn(ApiRequest request) {
        return !loginThrottle.areTooMany(request.client())
                && admin.get().httpAdmins().find(credentials(request), "") != null;
    }

    /** Returns the name of the operator who makes this request. */
    String adminOf(ApiRequest request) throws DeniedException {
        AdminConfig present = admin.get();
        if (!present.needsLogin()) {
            checkLocal(request);
            return "HTTP";
        }
        if (!present.httpAdmins().hasUsers()) {
            throw new DeniedException(
                    MonitorResponse.FORBIDDEN,
                    "this node has logins, so messages and changes are only for the users in http_admins, and there"
                            + " are none; add one to the configuration, or use the command stanchion");
        }
        return logIn(request, present.httpAdmins()).name() + " over HTTP";
    }

    private User logIn(ApiRequest request, Authenticator admins) throws DeniedException {
        Credentials shown = credentials(request);
        if (shown.isEmpty()) {
            throw new DeniedException(MonitorResponse.UNAUTHORIZED, "log in as a user from http_admins (HTTP Basic)");
        }
        if (loginThrottle.areTooMany(request.client())) {
            loginThrottle.onRefused(request.client());
            throw new DeniedException(
                    MonitorResponse.TOO_MANY_REQUESTS,
                    "too many wrong logins from " + request.client().getHostAddress() + "; try again in a few seconds");
        }
        User user = admins.find(shown, "");
        if (user == null) {
            countFailedLogin(request);
            throw new DeniedException(
                    MonitorResponse.UNAUTHORIZED, "wrong user or password; only the users in http_admins count");
        }
        return user;
    }

    /**
     * Also counts a login whose client has not waited for the slow check: a known password is accepted at once, so the delay has revealed
     * the result.
     */
    void countFailedLogin(ApiRequest request) {
        loginThrottle.add(request.client());
        String address = request.client().getHostAddress();
        String user = NatsLineEncoder.quoted(credentials(request).user());
        failedLogins.write(address, address + " - monitoring - authentication error - User " + user);
    }

    private static void checkLocal(ApiRequest request) throws DeniedException {
        if (!request.client().isLoopbackAddress() || request.isOldHttp() || isForwarded(request)) {
            throw new DeniedException(
                    MonitorResponse.FORBIDDEN,
                    "without logins, a node shows messages and takes changes only from its own machine; add a user to"
                            + " http_admins in the configuration");
        }
        if (!LOOPBACK.matcher(request.header(HttpHeaderNames.HOST)).matches()) {
            throw new DeniedException(
                    MonitorResponse.FORBIDDEN,
                    "without logins, this works only under the address 127.0.0.1 or localhost");
        }
    }

    private static boolean isForwarded(ApiRequest request) {
        return request.headers().names().stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .anyMatch(name -> FORWARDED.stream().anyMatch(name::startsWith));
    }

    /** Parses HTTP Basic credentials. */
    private static Credentials credentials(ApiRequest request) {
        String shown = request.header(HttpHeaderNames.AUTHORIZATION);
        if (!shown.toLowerCase(Locale.ROOT).startsWith(BASIC)) {
            return Credentials.NONE;
        }
        try {
            byte[] decoded =
                    Base64.getDecoder().decode(shown.substring(BASIC.length()).strip());
            String text = new String(decoded, StandardCharsets.UTF_8);
            int colon = text.indexOf(':');
            return colon < 0
                    ? Credentials.NONE
                    : new Credentials(text.substring(0, colon), text.substring(colon + 1), "", "", "");
        } catch (IllegalArgumentException e) {
            return Credentials.NONE;
        }
    }
}
