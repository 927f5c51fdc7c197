package io.stanchion.gateway.wire;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The fields of INFO that are the same for all clients.
 *
 * @param port the bound port, also if the configuration asks for any free port
 * @param cluster empty if there is none
 * @param connectUrls {@code host:port}, this server's own first; empty while no other node is known
 * @param lameDuck whether this server is about to stop, and asks its clients to connect to another
 * @param requirements what clients must do before they are served
 * @param jetStreamDomain null if JetStream is off; empty if it has no domain
 */
public record ServerInfo(
        String serverId,
        String serverName,
        String version,
        String host,
        int port,
        int payloadMaxBytes,
        String cluster,
        List<String> connectUrls,
        boolean lameDuck,
        Requirements requirements,
        @Nullable String jetStreamDomain) {

    /**
     * @param login whether clients must send credentials in CONNECT
     * @param tls whether clients must start TLS after INFO
     * @param tlsPossible whether TLS is optional
     * @param certificate whether TLS clients must present a certificate
     */
    public record Requirements(
            boolean login, boolean tls, boolean tlsPossible, boolean certificate, boolean noHeaders) {
        public static final Requirements NONE = new Requirements(false, false, false, false, false);
    }

    /**
     * The account of a client that has logged in.
     *
     * @param system whether it is the system account
     */
    public record BoundAccount(String account, boolean system) {}

    public ServerInfo withConnectUrls(List<String> urls) {
        return with(List.copyOf(urls), lameDuck);
    }

    /** A copy for a server that is about to stop. */
    public ServerInfo asLameDuck() {
        return with(connectUrls, true);
    }

    private ServerInfo with(List<String> urls, boolean isLameDuck) {
        return new ServerInfo(
                serverId,
                serverName,
                version,
                host,
                port,
                payloadMaxBytes,
                cluster,
                urls,
                isLameDuck,
                requirements,
                jetStreamDomain);
    }

    /**
     * Encodes the INFO line for one client. Clients replace the whole previous INFO, so the line is always complete.
     *
     * @param nonce for the client to sign; empty in every INFO but the first, and if no user has a key
     * @param payloadLimit the limit of the client's account; the smaller limit applies
     * @param boundAccount the account of the client, in the INFO that follows the first PONG; null in every other INFO
     */
    public byte[] encode(
            long clientId, String clientIp, String nonce, int payloadLimit, @Nullable BoundAccount boundAccount) {
        ByteArrayOutputStream line = new ByteArrayOutputStream(512);
        line.writeBytes("INFO ".getBytes(StandardCharsets.US_ASCII));
        try (JsonGenerator json = Json.FACTORY.createGenerator(line)) {
            json.writeStartObject();
            writeServer(json);
            json.writeNumberField("max_payload", Math.min(payloadMaxBytes, payloadLimit));
            json.writeNumberField("client_id", clientId);
            Json.writeIfSet(json, "client_ip", clientIp);
            writeRequirements(json, nonce);
            writeCluster(json);
            Json.writeIfSet(json, "ldm", lameDuck);
            if (boundAccount != null) {
                json.writeBooleanField("connect_info", true);
                json.writeStringField("remote_account", boundAccount.account);
                Json.writeIfSet(json, "acc_is_sys", boundAccount.system);
            }
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory cannot fail", e);
        }
        line.writeBytes(" \r\n".getBytes(StandardCharsets.US_ASCII));
        return line.toByteArray();
    }

    private void writeServer(JsonGenerator json) throws IOException {
        json.writeStringField("server_id", serverId);
        json.writeStringField("server_name", serverName);
        json.writeStringField("version", version);
        json.writeNumberField("proto", 1);
        json.writeStringField("go", "java");
        json.writeStringField("host", host);
        json.writeNumberField("port", port);
        json.writeBooleanField("headers", !requirements.noHeaders);
        json.writeNumberField("api_lvl", ApiLevel.NUMBER);
        if (jetStreamDomain != null) {
            json.writeBooleanField("jetstream", true);
            Json.writeIfSet(json, "domain", jetStreamDomain);
        }
    }

    private void writeRequirements(JsonGenerator json, String nonce) throws IOException {
        Json.writeIfSet(json, "auth_required", requirements.login);
        Json.writeIfSet(json, "tls_required", requirements.tls);
        Json.writeIfSet(json, "tls_available", requirements.tlsPossible);
        Json.writeIfSet(json, "tls_verify", requirements.certificate);
        Json.writeIfSet(json, "nonce", nonce);
    }

    private void writeCluster(JsonGenerator json) throws IOException {
        Json.writeIfSet(json, "cluster", cluster);
        if (!connectUrls.isEmpty()) {
            json.writeArrayFieldStart("connect_urls");
            for (String url : connectUrls) {
                json.writeString(url);
            }
            json.writeEndArray();
        }
    }
}
