package io.stanchion.systemtests.history;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stanchion.systemtests.fixture.JsonReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * One action of a client on the stream {@code S}. Its text is {@code verb target body | header | header}, with single quotes in JSON.
 * Each step is possible in any state, so a history stays valid when steps are removed.
 */
record Step(Verb verb, String target, String body, List<String> headers) {
    /** As a target, the stream. The consumers are {@code A}, {@code B} and {@code C}. */
    static final String STREAM = "S";
    /** A second stream, which mirrors or sources the first. */
    static final String COPY = "M";
    /** The consumer without a durable name. */
    static final String EPHEMERAL = "C";

    enum Verb {
        /** Sends the body to the target under {@code $JS.API}. */
        API,
        PUBLISH,
        /** Publishes an atomic batch to subjects such as {@code s.a,s.b!}. The messages with {@code !} get the headers. */
        BATCH,
        /** Creates the target with the settings in the body. A consumer that exists gets these settings. */
        CREATE,
        /** Reads the configuration of the target, changes the settings in the body, and sends it back. */
        UPDATE,
        /** Shortens a timeout of the target with an update, lets it elapse, and restores it. */
        EXPIRE,
        PULL,
        /** The target {@code A.0} is the last delivery of the consumer {@code A}, and {@code A.1} the one before. */
        ACK,
        /** Subscribes to the deliver subject of the target. */
        JOIN,
        /** Unsubscribes from the deliver subject of the target, and from the inboxes of its pulls. */
        LEAVE
    }

    static Step parse(String line) {
        List<String> parts = List.of(line.split(" \\| ", -1));
        String[] words = parts.get(0).split(" ", 3);
        return new Step(
                Verb.valueOf(words[0].toUpperCase(Locale.ROOT)),
                words[1],
                words.length > 2 ? words[2] : "",
                parts.subList(1, parts.size()));
    }

    static boolean isStream(String name) {
        return name.equals(STREAM) || name.equals(COPY);
    }

    /** Steps of one kind probably fail for the same reason. */
    String kind() {
        return verb
                + switch (verb) {
                    case API -> " " + target.replaceFirst("\\.S\\b.*", "");
                    case CREATE, UPDATE, EXPIRE -> isStream(target) ? " stream" : " consumer";
                    case ACK -> " " + body.replaceFirst(" .*", "");
                    default -> "";
                };
    }

    /** The variants of this step that lack one header or one JSON field. */
    List<Step> simplifications() {
        List<Step> simpler = new ArrayList<>();
        for (String header : headers) {
            simpler.add(new Step(
                    verb,
                    target,
                    body,
                    headers.stream().filter(other -> !other.equals(header)).toList()));
        }
        if (body.startsWith("{")) {
            fields().fieldNames()
                    .forEachRemaining(name -> simpler.add(new Step(
                            verb, target, fields().without(name).toString().replace('"', '\''), headers)));
        }
        return simpler;
    }

    ObjectNode fields() {
        return (ObjectNode) JsonReply.parse(JsonReply.quoted(body)).json();
    }

    @Override
    public String toString() {
        return (verb.name().toLowerCase(Locale.ROOT) + " " + target + " " + body).strip()
                + headers.stream().map(header -> " | " + header).collect(Collectors.joining());
    }
}
