package io.stanchion.gateway.connection;

import io.stanchion.gateway.security.tls.ServerTls;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * What an auth callout service is told about a client or a leaf node, besides its credentials.
 *
 * @param nonce the nonce that it was sent in INFO
 * @param session null without TLS
 * @param tls the settings of its port
 */
public record CalloutClient(
        long id,
        String ip,
        String nonce,
        Options options,
        @Nullable SSLSession session,
        @Nullable ServerTls tls) {
    /**
     * The fields of CONNECT.
     *
     * @param name for MQTT, the client ID
     */
    public record Options(String name, String lang, String version, long protocol) {}
}
