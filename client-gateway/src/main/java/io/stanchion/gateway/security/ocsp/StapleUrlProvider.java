package io.stanchion.gateway.security.ocsp;

import java.net.URLStreamHandler;
import java.net.spi.URLStreamHandlerProvider;
import org.jspecify.annotations.Nullable;

/** Registers the URL scheme of {@link JsseStapling}. The JVM finds this class through {@code META-INF/services}. */
public final class StapleUrlProvider extends URLStreamHandlerProvider {
    @Override
    public @Nullable URLStreamHandler createURLStreamHandler(String protocol) {
        return protocol.equals(JsseStapling.SCHEME) ? JsseStapling.newUrlHandler() : null;
    }
}
