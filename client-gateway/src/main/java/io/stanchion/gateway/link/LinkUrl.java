package io.stanchion.gateway.link;

import io.netty.util.NetUtil;
import io.stanchion.gateway.net.ClientUrls;
import io.stanchion.gateway.wire.Credentials;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The URL of another server's port for links.
 *
 * @param scheme in lower case, without {@code ://}; empty if there is none
 * @param user the user, or a token if there is no password; empty for no login
 * @param host an IPv6 address has no brackets
 * @param path only for a WebSocket: escaped, and without a slash at its end
 */
public record LinkUrl(String scheme, String user, String password, String host, int port, String path) {
    private static final int PORT_MAX = 65_535;

    /** The last {@code @} ends the login, so that a password may contain one. */
    private static final Pattern FORM = Pattern.compile(
            "(?:(?<scheme>nats|nats-leaf|nats-route|nats-gateway|leaf|route|tls|wss?)://)?"
                    + "(?:(?<user>[^:/]*)(?::(?!//)(?<password>.*))?@)?"
                    + "(?:\\[(?<ipv6>[0-9a-f:.]{2,45})]|(?<host>[\\w.-]{1,253}))"
                    + "(?::(?<port>[0-9]{1,5}))?" + "(?<path>/[\\w.~%!$&'()*+;=:/-]{0,1024})?",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern NO_ESCAPE = Pattern.compile("%(?![0-9a-fA-F]{2})");

    public LinkUrl(String scheme, String user, String password, String host, int port) {
        this(scheme, user, password, host, port, "");
    }

    /** Reads {@code [scheme://][user[:password]@]host[:port][/path]}. Empty if the text has another form. */
    public static Optional<LinkUrl> parse(String text, int defaultPort) {
        Matcher url = FORM.matcher(text.strip());
        if (!url.matches()) {
            return Optional.empty();
        }
        int port = url.group("port") == null ? defaultPort : Integer.parseInt(url.group("port"));
        if (port < 1 || port > PORT_MAX) {
            return Optional.empty();
        }
        return Optional.of(new LinkUrl(
                        part(url, "scheme").toLowerCase(Locale.ROOT),
                        unescaped(part(url, "user")),
                        unescaped(part(url, "password")),
                        part(url, "ipv6") + part(url, "host"),
                        port,
                        part(url, "path").replaceFirst("/+$", "")))
                .filter(read -> read.path.isEmpty() || read.isWebSocket());
    }

    private static String part(Matcher url, String name) {
        return Objects.requireNonNullElse(url.group(name), "");
    }

    /** A plus sign, and a percent sign that begins no escape, stand for themselves. */
    private static String unescaped(String text) {
        return URLDecoder.decode(NO_ESCAPE.matcher(text).replaceAll("%25").replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    /** {@code host:port}, IPv6 in brackets. */
    public String address() {
        return ClientUrls.url(host, port);
    }

    public boolean isTls() {
        return scheme.equals("tls") || scheme.equals("wss");
    }

    public boolean isWebSocket() {
        return scheme.equals("ws") || scheme.equals("wss");
    }

    /** Identifies a server. Behind a reverse proxy, several can have one address. */
    public String addressAndPath() {
        return address() + path;
    }

    boolean hasHostName() {
        return NetUtil.createByteArrayFromIpAddressString(host) == null;
    }

    /** A user without a password is also sent as a token, as nats-server does. */
    public Credentials credentials() {
        return new Credentials(user, password, password.isEmpty() ? user : "", "", "");
    }

    public LinkUrl withSchemeAndLoginOf(LinkUrl other) {
        return new LinkUrl(other.scheme, other.user, other.password, host, port);
    }

    /** Without the login. */
    @Override
    public String toString() {
        return scheme.isEmpty() ? address() : scheme + "://" + addressAndPath();
    }
}
