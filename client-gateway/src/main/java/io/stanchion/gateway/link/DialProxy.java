package io.stanchion.gateway.link;

import io.netty.channel.ChannelPipeline;
import io.netty.handler.proxy.HttpProxyHandler;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP proxy that tunnels dialled links with CONNECT. The proxy resolves the name of the other server.
 *
 * @param url with the scheme {@code http} or {@code https}, and the login
 * @param timeoutMillis for the TCP connection, and again for the response
 * @param tls null to trust the authorities of the JVM
 */
public record DialProxy(
        LinkUrl url, long timeoutMillis, @Nullable DialTls tls) {
    HttpProxyHandler newHandler(InetSocketAddress address) {
        HttpProxyHandler handler = url.user().isEmpty()
                ? new HttpProxyHandler(address)
                : new HttpProxyHandler(address, url.user(), url.password());
        handler.setConnectTimeoutMillis(
                2 * timeoutMillis + (isSecure() ? effectiveTls().timeoutMillis() : 0));
        return handler;
    }

    /** A link recognizes its own TLS handler by a subclass, so it does not take this one for it. */
    void addTls(ChannelPipeline pipeline) {
        if (isSecure()) {
            SslHandler handler = new SslHandler(effectiveTls().newEngine(url.host(), url.port()));
            handler.setHandshakeTimeoutMillis(effectiveTls().timeoutMillis());
            pipeline.addFirst(handler);
        }
    }

    private boolean isSecure() {
        return url.scheme().equals("https");
    }

    private DialTls effectiveTls() {
        return Objects.requireNonNullElse(tls, DialTls.DEFAULT);
    }
}
