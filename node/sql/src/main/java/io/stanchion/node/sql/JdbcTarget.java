package io.stanchion.node.sql;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a JDBC driver needs to connect.
 *
 * @param properties include the password
 */
record JdbcTarget(String url, Map<String, String> properties) {
    /** Without an answer for this long, an attempt to connect fails, unless the source says otherwise. */
    static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    private static final Pattern DURATION_PART = Pattern.compile("\\G(\\d{1,9}(?:\\.\\d+)?)(ns|us|µs|ms|s|m|h)");
    private static final Map<String, Double> UNIT_NANOS =
            Map.of("ns", 1.0, "us", 1e3, "µs", 1e3, "ms", 1e6, "s", 1e9, "m", 60e9, "h", 3600e9);

    JdbcTarget {
        properties = Map.copyOf(properties);
    }

    /** Returns a copy with one property set. */
    JdbcTarget with(String name, String value) {
        Map<String, String> changed = new HashMap<>(properties);
        changed.put(name, value);
        return new JdbcTarget(url, changed);
    }

    /** Reads a duration in Go's notation, such as {@code 1m30s}, and rounds it up to whole units. */
    static long duration(String option, String text, TimeUnit unit) {
        Matcher part = DURATION_PART.matcher(text);
        double nanos = 0;
        int end = 0;
        while (part.find()) {
            nanos += Double.parseDouble(part.group(1)) * UNIT_NANOS.getOrDefault(part.group(2), 0.0);
            end = part.end();
        }
        if (end < text.length() && !text.equals("0")) {
            throw new IllegalArgumentException(option + " in the SQL source is no duration; write, for example, 30s");
        }
        return (long) Math.ceil(nanos / (double) unit.toNanos(1));
    }

    /** Returns host and port as in a URL. The error does not quote them: in a malformed source, they may be part of the password. */
    static String address(String host, String port) {
        if (!host.matches("[\\w.:%-]+") || !port.matches("\\d{1,5}")) {
            throw new IllegalArgumentException("the SQL source has no valid host and port; name one host, and in a URL"
                    + " write special characters of the password with %");
        }
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    /** Decodes the percent escapes of a part of a URL. */
    static String unescape(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException quotingTheText) {
            throw new IllegalArgumentException("the SQL source has a % that is no escape; write %25 for it");
        }
    }

    /** Reads {@code name=value&name=value}. */
    static Map<String, String> query(String text) {
        Map<String, String> options = new LinkedHashMap<>();
        for (String option : text.split("&", -1)) {
            int equals = option.indexOf('=');
            if (equals > 0) {
                options.put(unescape(option.substring(0, equals)), unescape(option.substring(equals + 1)));
            }
        }
        return options;
    }

    @Override
    public String toString() {
        return "JdbcTarget"; // the password must not show up anywhere
    }
}
