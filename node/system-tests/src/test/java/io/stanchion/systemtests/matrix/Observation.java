package io.stanchion.systemtests.matrix;

import com.fasterxml.jackson.databind.JsonNode;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JsonReply;
import io.stanchion.testkit.RawMqttClient;
import io.stanchion.testkit.RawMqttClient.Packet;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;

/**
 * Something that a client has seen, without times and random IDs.
 *
 * @param kind such as {@code received} or {@code stored in S}
 * @param label that of the message
 * @param details the subject, the headers and so on
 */
record Observation(String kind, String label, List<String> details) {

    static Observation of(String kind, JetStreamFrame frame) {
        List<String> details = new ArrayList<>(List.of("subject " + frame.subject()));
        if (frame.reply().startsWith("$JS.ACK.")) {
            String[] tokens = frame.reply().split("\\.", -1);
            int count = tokens.length == 9 ? 4 : 6;
            details.add("delivery " + tokens[count]);
            details.add("sequence " + tokens[count + 1]);
        } else if (!frame.reply().isEmpty()) {
            details.add("reply subject");
        }
        frame.headerBlock()
                .lines()
                .skip(1)
                .filter(line -> !line.isEmpty())
                .map(Observation::header)
                .sorted()
                .forEach(details::add);
        return new Observation(kind, frame.status() + label(frame.body()), details);
    }

    static Observation of(Packet packet) {
        return new Observation(
                (packet.type() & RawMqttClient.RETAIN) == 0 ? "received" : "retained",
                label(packet.body()),
                List.of("topic " + packet.topic(), "QoS " + packet.qos()));
    }

    static Observation ofStored(String stream, JsonNode message) {
        Observation stored = of(
                "stored in " + stream,
                new JetStreamFrame(
                        message.path("subject").asText(),
                        "",
                        decode(message.path("hdrs")),
                        decode(message.path("data"))));
        stored.details.add("sequence " + message.path("seq"));
        return stored;
    }

    static Observation ofAnswer(String label, JetStreamFrame answer) {
        List<String> details = new ArrayList<>();
        JsonReply.parse(answer.body()).json().properties().forEach(field -> details.add(field.toString()));
        Collections.sort(details);
        return new Observation(("answer " + answer.status()).strip(), label, details);
    }

    private static String decode(JsonNode base64) {
        return new String(Base64.getDecoder().decode(base64.asText()), StandardCharsets.UTF_8);
    }

    /** An advisory has the label as the name of its consumer, and a system event as the name of its client. */
    private static String label(String body) {
        if (!body.startsWith("{")) {
            return body;
        }
        JsonNode event = JsonReply.parse(body).json();
        return event.path("consumer").asText() + event.at("/client/name").asText();
    }

    private static String header(String line) {
        String[] parts = line.split(": ?", 2);
        return parts[0] + ": "
                + switch (parts[0]) {
                    case "Nats-Time-Stamp" -> "a time";
                    case "Nats-Request-Info" ->
                        JsonReply.parse(parts[1]).json().path("acc").asText();
                    case "Nats-Stream-Source" -> parts[1].split(" ", -1)[1];
                    default -> parts[1];
                };
    }

    boolean isOfSameMessage(Observation other) {
        return kind.equals(other.kind) && label.equals(other.label);
    }
}
