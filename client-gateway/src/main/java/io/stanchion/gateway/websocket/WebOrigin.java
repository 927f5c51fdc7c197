package io.stanchion.gateway.websocket;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Where a web page comes from, as browsers write it in the header {@code Origin}: {@code https://app.example:8443}. */
public record WebOrigin(String scheme, String host, int port) {
    private static final Pattern FORM =
            Pattern.compile("(https?)://(\\[[0-9a-f:.]+]|[^\\s/:?#@\\[\\]]+)(?::(\\d{1,5}))?/?");
    private static final Pattern PORT = Pattern.compile("(.*?)(?::(\\d{1,5}))?");
    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;

    /** Empty if this is not the address of a web site, for example {@code null}, which browsers send for pages without one. */
    public static Optional<WebOrigin> parse(String text) {
        Matcher parts = FORM.matcher(text.toLowerCase(Locale.ROOT));
        if (!parts.matches()) {
            return Optional.empty();
        }
        String scheme = parts.group(1);
        return Optional.of(new WebOrigin(scheme, parts.group(2), portOr(parts.group(3), scheme.equals("https"))));
    }

    /**
     * Whether a page with this origin has connected to its own site.
     *
     * @param host the header {@code Host} of its request
     * @param isSecure whether the request came over TLS. If not, a proxy may have terminated TLS, so a missing port is that of the page's
     *     scheme.
     */
    boolean isSameAs(String host, boolean isSecure) {
        Matcher parts = PORT.matcher(host.toLowerCase(Locale.ROOT));
        return parts.matches()
                && parts.group(1).equals(this.host)
                && portOr(parts.group(2), isSecure || scheme.equals("https")) == port;
    }

    private static int portOr(@Nullable String text, boolean isSecure) {
        return text != null ? Integer.parseInt(text) : isSecure ? HTTPS_PORT : HTTP_PORT;
    }

    @Override
    public String toString() {
        boolean isUsual = port == portOr(null, scheme.equals("https"));
        return scheme + "://" + host + (isUsual ? "" : ":" + port);
    }
}
