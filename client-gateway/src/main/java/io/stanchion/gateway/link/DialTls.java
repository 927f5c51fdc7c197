package io.stanchion.gateway.link;

import io.stanchion.gateway.connection.socket.TlsHandler;
import io.stanchion.gateway.security.tls.ClientTlsFiles;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.security.tls.TlsSettings;
import java.io.IOException;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.BiFunction;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** TLS for dialled links. The certificate of the other server must name the dialled host. Immutable. */
public final class DialTls {
    /** Presents no certificate, and trusts the authorities of the JVM. */
    static final DialTls DEFAULT = new DialTls(DialTls::newDefaultEngine, TlsSettings.OFF.timeoutMillis(), null);

    private final BiFunction<String, Integer, SSLEngine> engines;
    private final long timeoutMillis;
    private final @Nullable ServerTls listener;

    private DialTls(BiFunction<String, Integer, SSLEngine> engines, long timeoutMillis, @Nullable ServerTls listener) {
        this.engines = engines;
        this.timeoutMillis = timeoutMillis;
        this.listener = listener;
    }

    /** @throws IOException if a file is unusable, with one line that names the setting */
    public static DialTls of(ClientTlsFiles files, long timeoutMillis) throws IOException {
        SSLContext context = files.newContext();
        return new DialTls(context::createSSLEngine, timeoutMillis, null);
    }

    /** Mutual TLS with the certificate, the authorities and the pinned certificates of a listener. */
    public static DialTls of(ServerTls listener) {
        return new DialTls(listener::newClientEngine, listener.settings().timeoutMillis(), listener);
    }

    private static SSLEngine newDefaultEngine(String host, int port) {
        try {
            return SSLContext.getDefault().createSSLEngine(host, port);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("the JVM's default TLS context is unusable", e);
        }
    }

    long timeoutMillis() {
        return timeoutMillis;
    }

    TlsHandler newHandler(String host, int port) {
        SSLEngine engine = engines.apply(host, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        TlsHandler handler = new TlsHandler(engine, false);
        handler.setHandshakeTimeoutMillis(timeoutMillis);
        return handler;
    }

    void checkServer(X509Certificate[] chain) throws CertificateException {
        if (listener != null) {
            listener.checkPinned(chain);
        }
    }
}
