package io.stanchion.node.monitor;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.stanchion.node.monitor.QueryParameters.BadQueryException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What the first line of an HTTP request asks for. The parser is as lenient as Go's HTTP server, because the tools of NATS rely
 * on that: some join a base URL that ends in a slash with {@code /varz}, others put channel names into a URL without escaping them.
 *
 * @param path without escapes, repeated slashes and dots
 */
record RequestTarget(String path, QueryParameters query) {
    /** A parameter of two bytes takes more than a hundred while its request waits. No page has more than twenty. */
    private static final int PARAMETERS_MAX = 100;

    private static final Pattern STREAMING_PAGE =
            Pattern.compile("/streaming(/(serverz|storez|clientsz|channelsz|isFTActive)?)?");

    /**
     * @param text as Netty's decoder has it: one character for each byte
     * @throws BadQueryException if the path has a broken escape, or there are too many parameters
     */
    static RequestTarget parse(String text) throws BadQueryException {
        String target = new String(text.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
        int question = target.indexOf('?');
        String path = question < 0 ? target : target.substring(0, question);
        String query = question < 0 ? "" : target.substring(question + 1);
        if (query.chars().filter(character -> character == '&').count() >= PARAMETERS_MAX) {
            throw new BadQueryException("400 Bad Request: the query has more than " + PARAMETERS_MAX + " parameters");
        }
        return new RequestTarget(clean(decode(pathOf(path))), new QueryParameters(query));
    }

    /**
     * This target without the base path; null if it is outside. nats-streaming-server does not apply the base path to its own pages, so
     * these are also found without it.
     *
     * @param basePath such as {@code /nats}; empty for none
     */
    @Nullable
    RequestTarget tryBelow(String basePath) {
        if (STREAMING_PAGE.matcher(path).matches()) {
            return this;
        } else if (path.equals(basePath)) {
            return new RequestTarget("/", query);
        }
        return path.startsWith(basePath + "/") ? new RequestTarget(path.substring(basePath.length()), query) : null;
    }

    /** Whether the page can become large, because it lists subscriptions or streams or has no usual limit, or whether it waits for the leader. */
    boolean isLong() {
        return path.equals("/jsz")
                || !query.text("consumer").isEmpty()
                || !query.text("subs").isEmpty()
                || query.lenientNumber("limit") > QueryParameters.LIMIT;
    }

    /** Requests that were meant for a proxy have the whole URL, {@code http://host:port/varz}. */
    private static String pathOf(String text) {
        int authority = text.startsWith("/") ? -1 : text.indexOf("://");
        if (authority < 0) {
            return text;
        }
        int path = text.indexOf('/', authority + 3);
        return path < 0 ? "/" : text.substring(path);
    }

    private static String decode(String path) throws BadQueryException {
        try {
            return QueryStringDecoder.decodeComponent(path.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new BadQueryException("400 Bad Request: the path has a broken escape");
        }
    }

    /** {@code //a/./b/../c} becomes {@code /a/c}. A slash at the end stays, because {@code /a/} is another page than {@code /a}. */
    private static String clean(String path) {
        Deque<String> parts = new ArrayDeque<>();
        for (String part : path.split("/", -1)) {
            if (part.equals("..")) {
                parts.pollLast();
            } else if (!part.isEmpty() && !part.equals(".")) {
                parts.addLast(part);
            }
        }
        String cleaned = "/" + String.join("/", parts);
        return path.endsWith("/") && !parts.isEmpty() ? cleaned + "/" : cleaned;
    }
}
