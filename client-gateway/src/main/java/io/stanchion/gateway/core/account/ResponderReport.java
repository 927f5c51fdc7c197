package io.stanchion.gateway.core.account;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.RoutedReplyPrefix;
import io.stanchion.gateway.wire.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * What only the server of a responder knows about a measured request. It sends that to the requester's server through the system account, in
 * the format of nats-server.
 *
 * @param reply identifies the request
 * @param responder see {@link PublishingClient#describe}
 * @param serviceNanos from the delivery to the answer, without the responder's round trip
 */
record ResponderReport(String account, Subject reply, String responder, long serviceNanos) {
    private static final int MAX_BYTES = 64 << 10;

    static ResponderReport of(String account, Subject reply, PublishingClient responder, long elapsedNanos) {
        String described = responder.describe(true);
        return new ResponderReport(account, reply, described, Math.max(0, elapsedNanos - roundTripNanos(described)));
    }

    /** @param tracker the token before the {@code .T} of a reply subject */
    static Subject subjectOf(String tracker) {
        return Subject.of("$SYS.LATENCY.M2." + tracker);
    }

    /** Null if the message is malformed. */
    static @Nullable ResponderReport decode(Message message) {
        ByteBuf content = message.content();
        int length = content.readableBytes() - message.headerBytes();
        if (length > MAX_BYTES) {
            return null;
        }
        JsonNode json =
                parse(content.toString(content.readerIndex() + message.headerBytes(), length, StandardCharsets.UTF_8));
        return json.path("m2").path("responder") instanceof ObjectNode client
                ? new ResponderReport(
                        json.path("account").asText(),
                        RoutedReplyPrefix.strip(Subject.of(json.path("req_id").asText())),
                        Json.encode(client),
                        Math.max(0, json.path("m2").path("service").asLong()))
                : null;
    }

    String encode() {
        return Json.compact(json -> {
            json.writeStringField("account", account);
            json.writeStringField("req_id", reply.toString());
            json.writeObjectFieldStart("m2");
            json.writeNumberField("status", LatencyMeasurement.Status.OK.code);
            json.writeFieldName("responder");
            json.writeRawValue(responder);
            json.writeNumberField("service", serviceNanos);
            json.writeEndObject();
        });
    }

    /** 0 if the description of a client has none. */
    static long roundTripNanos(String client) {
        return parse(client).path("rtt").asLong();
    }

    private static JsonNode parse(String text) {
        try (JsonParser parser = Json.FACTORY.createParser(text)) {
            return parser.nextToken() == JsonToken.START_OBJECT ? Json.readObject(parser) : MissingNode.getInstance();
        } catch (IOException e) {
            return MissingNode.getInstance();
        }
    }
}
