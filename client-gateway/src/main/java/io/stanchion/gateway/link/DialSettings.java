package io.stanchion.gateway.link;

import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.websocket.WebSocketOffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link LinkDialler} dials, and how.
 *
 * @param name the other side, for the log
 * @param urls alternatives, of which one is connected at a time
 * @param isRandomized whether the URLs are tried in a random order
 * @param tls null if the configuration has none; if the link then starts TLS, it trusts the authorities of the JVM
 * @param isTlsFirst whether TLS starts at the first byte, and not with {@link Link#startTls}
 * @param firstInfoTimeoutMillis 0 if only the login timeout limits the wait for the first INFO
 * @param webSocket for URLs with {@code ws://} or {@code wss://}
 */
public record DialSettings(
        LinkProtocol protocol,
        String name,
        List<LinkUrl> urls,
        boolean isRandomized,
        @Nullable DialTls tls,
        boolean isTlsFirst,
        LinkTimeouts timeouts,
        long connectTimeoutMillis,
        long firstInfoTimeoutMillis,
        RetryPolicy retries,
        WebSocketOffer webSocket,
        @Nullable DialProxy proxy) {
    public DialSettings {
        urls = List.copyOf(urls);
    }
}
