package io.stanchion.gateway.connection;

import io.stanchion.gateway.connection.status.ConnectionStatus;
import io.stanchion.gateway.wire.Json;
import io.stanchion.gateway.wire.ServerInfo;
import org.jspecify.annotations.Nullable;

/** Describes a client to a service, in the JSON format of nats-server. */
final class ClientInfoJson {
    private ClientInfoJson() {}

    /** @param server the server to which the client is connected; null to include only the client's account */
    static String of(ConnectionStatus client, @Nullable ServerInfo server) {
        return Json.compact(json -> {
            if (server != null) {
                json.writeStringField("start", client.start().toString());
                json.writeStringField("host", client.ip());
                json.writeNumberField("id", client.id());
            }
            json.writeStringField("acc", client.account());
            if (server != null) {
                Json.writeIfSet(json, "user", client.user());
                Json.writeIfSet(json, "name", client.name());
                Json.writeIfSet(json, "lang", client.lang());
                Json.writeIfSet(json, "ver", client.version());
            }
            Json.writeIfSet(json, "rtt", client.roundTripNanos());
            if (server != null) {
                json.writeStringField("server", server.serverName());
                Json.writeIfSet(json, "cluster", server.cluster());
                json.writeStringField("kind", "Client");
                json.writeStringField("client_type", client.type().clientType());
                Json.writeIfSet(json, "client_id", client.mqttClient());
            }
        });
    }
}
