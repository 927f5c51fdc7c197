package io.stanchion.raftsm.model;

import java.util.Comparator;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The header {@code Nats-Counter-Sources}: the last value of each counter that contributes to a sum, as in
 * <code>{"EU":{"hits.eu":"5"},"US":{"hits.us":"2"}}</code>. All replicas must write the same bytes in every version, so no JSON library does it.
 */
final class CounterSources {
    /** The names stay escaped. */
    private final TreeMap<Origin, String> values =
            new TreeMap<>(Comparator.comparing(Origin::stream).thenComparing(Origin::subject));

    private record Origin(String stream, String subject) {}

    /** Never fails. The character after a string tells whether it is a stream, a subject or a value. */
    CounterSources(String json) {
        String stream = "";
        String subject = "";
        for (int start = json.indexOf('"'); start >= 0; ) {
            int end = start + 1;
            while (end < json.length() && json.charAt(end) != '"') {
                end += json.charAt(end) == '\\' ? 2 : 1;
            }
            String text = json.substring(start + 1, Math.min(end, json.length()));
            if (json.startsWith("\":{", end)) {
                stream = text;
            } else if (json.startsWith("\":", end)) {
                subject = text;
            } else {
                values.put(new Origin(stream, subject), text);
            }
            start = json.indexOf('"', end + 1);
        }
    }

    /** Returns the previous value, which is 0 for a new origin. */
    String put(String stream, String subject, String value) {
        return Objects.requireNonNullElse(values.put(new Origin(escape(stream), escape(subject)), value), "0");
    }

    /** As nats-server does, so that the names in imported messages are recognized. */
    private static String escape(String name) {
        StringBuilder escaped = new StringBuilder();
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c < ' ' || c == '<' || c == '>' || c == '&') {
                escaped.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                escaped.append(c == '"' || c == '\\' ? "\\" : "").append(c);
            }
        }
        return escaped.toString();
    }

    /** There must be an origin. */
    String toJson() {
        StringBuilder json = new StringBuilder();
        String stream = null;
        for (Map.Entry<Origin, String> entry : values.entrySet()) {
            Origin origin = entry.getKey();
            json.append(
                    origin.stream.equals(stream) ? "," : (stream == null ? "{\"" : "},\"") + origin.stream + "\":{");
            json.append('"')
                    .append(origin.subject)
                    .append("\":\"")
                    .append(entry.getValue())
                    .append('"');
            stream = origin.stream;
        }
        return json + "}}";
    }
}
