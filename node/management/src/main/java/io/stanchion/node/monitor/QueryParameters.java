package io.stanchion.node.monitor;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The query parameters of a request. If a name occurs twice, the first value counts. */
final class QueryParameters {
    /** Default number of items in a list. */
    static final int LIMIT = 1024;

    private static final Set<String> TRUE = Set.of("1", "t", "T", "true", "TRUE", "True");
    private static final Set<String> FALSE = Set.of("0", "f", "F", "false", "FALSE", "False");

    private final Map<String, String> values;

    /** An invalid request. The message is for the client. */
    static final class BadQueryException extends Exception {
        private static final long serialVersionUID = 1;

        private final String reason;

        BadQueryException(String reason) {
            super(reason);
            this.reason = reason;
        }

        String reason() {
            return reason;
        }
    }

    QueryParameters(Map<String, String> values) {
        this.values = Map.copyOf(values);
    }

    QueryParameters(String raw) {
        this.values = new HashMap<>();
        for (String pair : raw.split("&", -1)) {
            if (pair.indexOf(';') >= 0) {
                continue; // Go's server ignores such a pair, because a semicolon once was a separator too
            }
            int equals = pair.indexOf('=');
            String name = equals < 0 ? pair : pair.substring(0, equals);
            String value = equals < 0 ? "" : pair.substring(equals + 1);
            try {
                values.putIfAbsent(QueryStringDecoder.decodeComponent(name), QueryStringDecoder.decodeComponent(value));
            } catch (IllegalArgumentException e) {
                // Go's server ignores a pair with a broken escape too
            }
        }
    }

    /** Each parameter with its value. */
    Map<String, List<String>> all() {
        Map<String, List<String>> all = new TreeMap<>();
        values.forEach((name, value) -> all.put(name, List.of(value)));
        all.remove("", List.of("")); // there is no parameter at all
        return all;
    }

    /** Empty if the parameter is missing. */
    String text(String name) {
        return values.getOrDefault(name, "");
    }

    /** 0 if the value is not a number, as on the streaming pages of nats-streaming-server. Clamped to the range of an int. */
    int lenientNumber(String name) {
        String text = text(name);
        if (!text.matches("[+-]?[0-9]+")) {
            return 0;
        }
        try {
            return (int) Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, Long.parseLong(text)));
        } catch (NumberFormatException e) {
            return text.startsWith("-") ? Integer.MIN_VALUE : Integer.MAX_VALUE;
        }
    }

    /** 0 if the parameter is missing. */
    long number(String name) throws BadQueryException {
        String text = text(name);
        try {
            return text.isEmpty() ? 0 : Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new BadQueryException(
                    "Error decoding int for '" + name + "': strconv.Atoi: parsing \"" + text + "\": invalid syntax");
        }
    }

    /** False if the parameter is missing. */
    boolean flag(String name) throws BadQueryException {
        String text = text(name);
        if (!text.isEmpty() && !TRUE.contains(text) && !FALSE.contains(text)) {
            throw new BadQueryException("Error decoding boolean for '" + name + "': strconv.ParseBool: parsing \""
                    + text + "\": invalid syntax");
        }
        return TRUE.contains(text);
    }

    int offset() throws BadQueryException {
        return (int) Math.max(0, Math.min(Integer.MAX_VALUE, number("offset")));
    }

    int limit() throws BadQueryException {
        long limit = number("limit");
        return limit <= 0 ? LIMIT : (int) Math.min(Integer.MAX_VALUE, limit);
    }

    int lenientOffset() {
        return Math.max(0, lenientNumber("offset"));
    }

    int lenientLimit() {
        int limit = lenientNumber("limit");
        return limit <= 0 ? LIMIT : limit;
    }
}
