package io.stanchion.chaos.isolation;

import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Operations of the NATS protocol as ASCII text. */
final class Frames {
    /** The reply subject of all requests. */
    static final String INBOX = "out.reply";

    private Frames() {}

    static String request(String subject, String payload) {
        return "PUB " + subject + " " + INBOX + " " + payload.length() + "\r\n" + payload + "\r\n";
    }

    static String withHeaders(String subject, String... lines) {
        String headers = "NATS/1.0\r\n" + String.join("\r\n", lines) + "\r\n\r\n";
        return "HPUB " + subject + " " + INBOX + " " + headers.length() + " " + headers.length() + "\r\n" + headers
                + "\r\n";
    }

    static String api(String operation, String body) {
        return request("$JS.API." + operation, json(body));
    }

    /** This package writes JSON with single quotes, which need no escapes. */
    static String json(String singleQuoted) {
        return singleQuoted.replace('\'', '"');
    }

    static String array(int length, IntFunction<String> element) {
        return IntStream.range(0, length).mapToObj(element).collect(Collectors.joining(",", "[", "]"));
    }
}
