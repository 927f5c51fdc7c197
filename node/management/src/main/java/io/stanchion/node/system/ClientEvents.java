package io.stanchion.node.system;

import com.fasterxml.jackson.core.JsonGenerator;
import io.stanchion.gateway.connection.status.ConnectionListener;
import io.stanchion.gateway.connection.status.ConnectionStatus;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.wire.Json;
import io.stanchion.node.monitor.GoStyleJsonPrinter;
import java.io.IOException;
import java.time.Instant;

/** Events about clients that connect, disconnect, or are refused. */
final class ClientEvents implements ConnectionListener {
    private static final String DISCONNECT = "client_disconnect";

    private final ServerEnvelopeWriter envelope;
    private final EventPublisher events;
    private final String serverId;
    private final ConnectionCountEvents accounts;
    private final Accounts allAccounts;

    ClientEvents(
            ServerEnvelopeWriter envelope,
            EventPublisher events,
            String serverId,
            ConnectionCountEvents accounts,
            Accounts allAccounts) {
        this.allAccounts = allAccounts;
        this.envelope = envelope;
        this.events = events;
        this.serverId = serverId;
        this.accounts = accounts;
    }

    @Override
    public void onConnected(ConnectionStatus client) {
        accounts.onChanged(client.account());
        events.publish(
                "$SYS.ACCOUNT." + client.account() + ".CONNECT",
                () -> envelope.event(
                        "client_connect", json -> writeClient(json, client, client.user(), client.account())));
    }

    @Override
    public void onDisconnected(ConnectionStatus client) {
        accounts.onChanged(client.account());
        events.publish("$SYS.ACCOUNT." + client.account() + ".DISCONNECT", () -> end(client, client.user()));
    }

    @Override
    public void onRefused(ConnectionStatus client, String user) {
        events.publish("$SYS.SERVER." + serverId + ".CLIENT.AUTH.ERR", () -> end(client, user));
    }

    @Override
    public void onCalloutRefused(ConnectionStatus client, String user, String account, String reason) {
        new EventPublisher(allAccounts.named(account).router())
                .publish("$SYS.ACCOUNT.CLIENT.AUTH.ERR", () -> end(client, user, account, reason));
    }

    private String end(ConnectionStatus client, String user) {
        return end(client, user, client.account(), client.reason());
    }

    private String end(ConnectionStatus client, String user, String account, String reason) {
        return envelope.event(DISCONNECT, json -> {
            writeClient(json, client, user, account);
            GoStyleJsonPrinter.traffic(json, "sent", client.inMessages(), client.inBytes()); // by the client
            GoStyleJsonPrinter.traffic(json, "received", client.outMessages(), client.outBytes());
            json.writeStringField("reason", reason);
        });
    }

    private static void writeClient(JsonGenerator json, ConnectionStatus client, String user, String account)
            throws IOException {
        json.writeObjectFieldStart("client");
        json.writeStringField("start", client.start().toString());
        json.writeStringField("host", client.ip());
        json.writeNumberField("id", client.id());
        json.writeStringField("acc", account.isEmpty() ? "N/A" : account);
        Json.writeIfSet(json, "user", user);
        Json.writeIfSet(json, "name", client.name());
        Json.writeIfSet(json, "lang", client.lang());
        Json.writeIfSet(json, "ver", client.version());
        Json.writeIfSet(json, "rtt", client.roundTripNanos());
        Instant stop = client.stop();
        if (stop != null) {
            json.writeStringField("stop", stop.toString());
        }
        json.writeStringField("kind", "Client");
        json.writeStringField("client_type", client.type().clientType());
        Json.writeIfSet(json, "client_id", client.mqttClient());
        json.writeEndObject();
    }
}
