package io.stanchion.gateway.connection;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.stanchion.gateway.connection.status.ConnectionStatus;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.wire.ServerInfo;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Describes a client to a service, in the JSON format of nats-server. */
final class ClientDescription {
    private static final JsonFactory JSON = new JsonFactory();

    private ClientDescription() {}

    /** @param server the server to which the client is connected; null to include only the client's account */
    static String of(ConnectionStatus client, @Nullable ServerInfo server) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(text)) {
            json.writeStartObject();
            if (server != null) {
                json.writeStringField("start", client.start().toString());
                json.writeStringField("host", client.ip());
                json.writeNumberField("id", client.id());
            }
            json.writeStringField("acc", client.account());
            if (server != null) {
                writeText(json, "user", client.user());
                writeText(json, "name", client.name());
                writeText(json, "lang", client.lang());
                writeText(json, "ver", client.version());
            }
            if (client.roundTripNanos() > 0) {
                json.writeNumberField("rtt", client.roundTripNanos());
            }
            if (server != null) {
                json.writeStringField("server", server.serverName());
                writeText(json, "cluster", server.cluster());
                json.writeStringField("kind", "Client");
                json.writeStringField("client_type", client.type() == ConnectionType.WEBSOCKET ? "websocket" : "nats");
            }
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory cannot fail", e);
        }
        return text.toString();
    }

    private static void writeText(JsonGenerator json, String name, String value) throws IOException {
        if (!value.isEmpty()) {
            json.writeStringField(name, value);
        }
    }
}
