package io.stanchion.gateway.link;

import io.stanchion.gateway.connection.MeteredSslHandler;
import io.stanchion.gateway.security.ocsp.OcspPeerCheck;
import io.stanchion.gateway.security.tls.HostNames;
import io.stanchion.gateway.security.tls.OutboundTlsSettings;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.security.tls.TlsSettings;
import java.io.IOException;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** TLS for dialled links. The certificate of the other server must name the dialled host. Immutable. */
public final class DialTls {
    /** Presents no certificate, and trusts the authorities of the JVM. */
    static final DialTls DEFAULT =
            new DialTls(DialTls::newDefaultEngine, TlsSettings.OFF.timeoutMillis(), Set.of(), false, "", null);

    private final BiFunction<String, Integer, SSLEngine> engines;
    private final long timeoutMillis;
    private final Set<String> pinnedKeys;
    private final boolean skipsVerification;
    private final String expectedHost;
    private final @Nullable OcspPeerCheck peerCheck;

    private DialTls(
            BiFunction<String, Integer, SSLEngine> engines,
            long timeoutMillis,
            Set<String> pinnedKeys,
            boolean skipsVerification,
            String expectedHost,
            @Nullable OcspPeerCheck peerCheck) {
        this.peerCheck = peerCheck;
        this.expectedHost = expectedHost;
        this.engines = engines;
        this.timeoutMillis = timeoutMillis;
        this.pinnedKeys = pinnedKeys;
        this.skipsVerification = skipsVerification;
    }

    /** @throws IOException if a file is unusable, with one line that names the setting */
    public static DialTls of(OutboundTlsSettings files, long timeoutMillis) throws IOException {
        return new DialTls(files.newEngines(), timeoutMillis, files.pinnedKeys(), files.skipsVerification(), "", null);
    }

    /** Mutual TLS with the certificate, the authorities and the pinned certificates of a listener. */
    public static DialTls of(ServerTls listener) {
        return new DialTls(
                listener::newClientEngine,
                listener.settings().timeoutMillis(),
                listener.settings().pinnedKeys(),
                listener.settings().skipsVerification(),
                "",
                listener.peerCheck());
    }

    private static SSLEngine newDefaultEngine(String host, int port) {
        try {
            return SSLContext.getDefault().createSSLEngine(host, port);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("the JVM's default TLS context is unusable", e);
        }
    }

    /** For a dialler that has only a discovered IP address: it expects the first host name of these URLs in the certificate. */
    public DialTls withNameOf(List<LinkUrl> configured) {
        String host = configured.stream()
                .filter(LinkUrl::hasHostName)
                .map(LinkUrl::host)
                .findFirst()
                .orElse("");
        return new DialTls(engines, timeoutMillis, pinnedKeys, skipsVerification, host, peerCheck);
    }

    /** @param check of the other server's certificate; null for none */
    public DialTls withPeerCheck(@Nullable OcspPeerCheck check) {
        return new DialTls(engines, timeoutMillis, pinnedKeys, skipsVerification, expectedHost, check);
    }

    /** Empty if the URLs of the dialler decide. */
    String expectedHost() {
        return expectedHost;
    }

    long timeoutMillis() {
        return timeoutMillis;
    }

    /** The engine verifies the host name. */
    SSLEngine newEngine(String host, int port) {
        SSLEngine engine = engines.apply(host, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** The caller must pass the certificates to {@link #checkServer} before it sends anything. */
    MeteredSslHandler newHandler(String host, int port) {
        SSLEngine engine = HostNames.isRefusedByJava(host) ? engines.apply(host, port) : newEngine(host, port);
        engine.setUseClientMode(true);
        MeteredSslHandler handler = new MeteredSslHandler(engine, false, peerCheck);
        handler.setHandshakeTimeoutMillis(timeoutMillis);
        return handler;
    }

    void checkServer(X509Certificate[] chain, String host) throws CertificateException {
        if (HostNames.isRefusedByJava(host) && !skipsVerification) {
            HostNames.verify(chain, host);
        }
        ServerTls.checkPinned(pinnedKeys, chain);
    }
}
