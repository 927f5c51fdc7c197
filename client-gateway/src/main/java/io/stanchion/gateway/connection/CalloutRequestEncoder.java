package io.stanchion.gateway.connection;

import com.fasterxml.jackson.core.JsonGenerator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.security.CalloutService;
import io.stanchion.gateway.security.DelegatedLogin;
import io.stanchion.gateway.security.EphemeralKey;
import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.NkeyCodec;
import io.stanchion.gateway.security.NkeyPair;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.security.XkeyBox;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.wire.Credentials;
import io.stanchion.gateway.wire.Json;
import io.stanchion.gateway.wire.ServerInfo;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Writes and signs the auth callout requests of this server, with the claims of nats-server. Thread-safe. */
public final class CalloutRequestEncoder {
    private static final String HEADER = "{\"typ\":\"JWT\",\"alg\":\"ed25519-nkey\"}";
    private static final int PEM_LINE_LENGTH = 64;

    private final EphemeralKey serverKey;
    private final Supplier<ServerInfo> info;
    private final byte[] xkeySeed = new byte[NkeyCodec.KEY_BYTES];

    /**
     * @param userKey see {@link io.stanchion.gateway.security.CalloutResponse}
     * @param box null if the request is not encrypted
     */
    record Request(String userKey, @Nullable XkeyBox box, int headerBytes, ByteBuf content) {}

    /** @param serverKey its public key is the server ID */
    public CalloutRequestEncoder(EphemeralKey serverKey, Supplier<ServerInfo> info) {
        this.serverKey = serverKey;
        this.info = info;
        new SecureRandom().nextBytes(xkeySeed);
    }

    String serverId() {
        return serverKey.publicKey();
    }

    /** Takes milliseconds, too long for an event loop. */
    Request encode(DelegatedLogin login, CalloutClient client, ConnectionType type, long timeoutMillis)
            throws JwtException {
        XkeyBox box = boxFor(login.service());
        String xkey = box == null ? "" : new NkeyPair(Nkey.Role.CURVE, xkeySeed).publicKey();
        String userKey = new EphemeralKey(Nkey.Role.USER).publicKey();
        List<String> chain = verifiedChain(client);
        Instant now = Instant.now();
        byte[] token = sign(Json.compact(json -> {
            json.writeStringField("aud", "nats-authorization-request");
            json.writeNumberField("exp", now.plusMillis(timeoutMillis).getEpochSecond());
            json.writeStringField("jti", Nuid.next());
            json.writeNumberField("iat", now.getEpochSecond());
            json.writeStringField("iss", serverId());
            json.writeStringField("sub", login.service().issuer());
            json.writeObjectFieldStart("nats");
            writeServer(json, login.serverTags(), xkey);
            json.writeStringField("user_nkey", userKey);
            writeClient(json, login, client, type);
            writeOptions(json, login.credentials(), client.options());
            writeTls(json, client.session(), chain);
            json.writeStringField("type", "authorization_request");
            json.writeNumberField("version", 2);
            json.writeEndObject();
        }));
        if (box == null) {
            return new Request(userKey, null, 0, Unpooled.wrappedBuffer(token));
        }
        byte[] headers = utf8("NATS/1.0\r\nNats-Server-Xkey: " + xkey + "\r\n\r\n");
        return new Request(userKey, box, headers.length, Unpooled.copiedBuffer(headers, box.seal(token)));
    }

    private @Nullable XkeyBox boxFor(CalloutService service) throws JwtException {
        if (service.xkey().isEmpty()) {
            return null;
        }
        XkeyBox box = XkeyBox.between(new NkeyPair(Nkey.Role.CURVE, xkeySeed), service.xkey());
        if (box == null) {
            throw new JwtException("the xkey of the auth callout service in the account " + service.account()
                    + " is not a public curve key");
        }
        return box;
    }

    private byte[] sign(String claims) {
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        String signed = base64.encodeToString(utf8(HEADER)) + "." + base64.encodeToString(utf8(claims));
        return utf8(signed + "." + base64.encodeToString(serverKey.sign(utf8(signed))));
    }

    private void writeServer(JsonGenerator json, List<String> tags, String xkey) throws IOException {
        ServerInfo server = info.get();
        json.writeObjectFieldStart("server_id");
        json.writeStringField("name", server.serverName());
        json.writeStringField("host", server.host());
        json.writeStringField("id", serverId());
        json.writeStringField("version", server.version());
        Json.writeIfSet(json, "cluster", server.cluster());
        writeTags(json, tags);
        Json.writeIfSet(json, "xkey", xkey);
        json.writeEndObject();
    }

    private static void writeClient(JsonGenerator json, DelegatedLogin login, CalloutClient client, ConnectionType type)
            throws IOException {
        String clientType = switch (type) {
            case STANDARD, IN_PROCESS -> "nats";
            case WEBSOCKET -> "websocket";
            case MQTT, MQTT_WS -> "mqtt";
            case LEAFNODE, LEAFNODE_WS -> "";
        };
        json.writeObjectFieldStart("client_info");
        json.writeStringField("host", client.ip());
        json.writeNumberField("id", client.id());
        Json.writeIfSet(json, "user", claimedUser(login));
        Json.writeIfSet(
                json,
                clientType.equals("mqtt") ? "mqtt_id" : "name",
                client.options().name());
        writeTags(json, login.sentinel().tags());
        Json.writeIfSet(json, "name_tag", login.sentinel().name());
        json.writeStringField("kind", clientType.isEmpty() ? "Leafnode" : "Client");
        Json.writeIfSet(json, "type", clientType);
        Json.writeIfSet(json, "nonce", login.credentials().signature().isEmpty() ? "" : client.nonce());
        json.writeEndObject();
    }

    private static String claimedUser(DelegatedLogin login) {
        Credentials shown = login.credentials();
        if (!shown.nkey().isEmpty()) {
            return shown.nkey();
        } else if (!shown.user().isEmpty()) {
            return shown.user();
        } else if (!shown.jwt().isEmpty()) {
            return login.sentinel().key();
        }
        return shown.token().isEmpty() ? "" : User.TOKEN;
    }

    private static void writeOptions(JsonGenerator json, Credentials shown, CalloutClient.Options options)
            throws IOException {
        json.writeObjectFieldStart("connect_opts");
        Json.writeIfSet(json, "jwt", shown.jwt());
        Json.writeIfSet(json, "nkey", shown.nkey());
        Json.writeIfSet(json, "sig", shown.signature());
        Json.writeIfSet(json, "auth_token", shown.token());
        Json.writeIfSet(json, "user", shown.user());
        Json.writeIfSet(json, "pass", shown.password());
        Json.writeIfSet(json, "name", options.name());
        Json.writeIfSet(json, "lang", options.lang());
        Json.writeIfSet(json, "version", options.version());
        json.writeNumberField("protocol", options.protocol());
        json.writeEndObject();
    }

    private static void writeTls(JsonGenerator json, @Nullable SSLSession session, List<String> chain)
            throws IOException {
        if (session == null) {
            return;
        }
        json.writeObjectFieldStart("client_tls");
        json.writeStringField("version", session.getProtocol().replace("TLSv", ""));
        json.writeStringField("cipher", session.getCipherSuite());
        if (!chain.isEmpty()) {
            json.writeArrayFieldStart("verified_chains");
            json.writeArray(chain.toArray(String[]::new), 0, chain.size());
            json.writeEndArray();
        }
        json.writeEndObject();
    }

    /** In PEM; empty if the client has presented no certificate. */
    private static List<String> verifiedChain(CalloutClient client) throws JwtException {
        SSLSession session = client.session();
        ServerTls tls = client.tls();
        if (session == null || tls == null) {
            return List.of();
        }
        try {
            List<X509Certificate> presented = Stream.of(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
            Base64.Encoder base64 = Base64.getMimeEncoder(PEM_LINE_LENGTH, utf8("\n"));
            List<String> chain = new ArrayList<>();
            for (X509Certificate certificate : tls.verifiedChain(presented)) {
                chain.add("-----BEGIN CERTIFICATE-----\n" + base64.encodeToString(certificate.getEncoded())
                        + "\n-----END CERTIFICATE-----\n");
            }
            return chain;
        } catch (SSLPeerUnverifiedException e) {
            return List.of();
        } catch (GeneralSecurityException e) {
            throw new JwtException("no authority in tls.ca_file has signed the certificate");
        }
    }

    private static void writeTags(JsonGenerator json, List<String> tags) throws IOException {
        if (!tags.isEmpty()) {
            json.writeFieldName("tags");
            json.writeArray(tags.toArray(String[]::new), 0, tags.size());
        }
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
