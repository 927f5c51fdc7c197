package io.stanchion.gateway.security.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.BiConsumer;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A TLS identity that can be replaced while connections are open. Open connections are unaffected; the next handshake uses the new
 * identity. Thread-safe.
 */
public final class ReloadableTlsIdentity {
    /** In TLS 1.3, a certificate need not allow a particular key exchange type. */
    private static final String ANY_TYPE = "UNKNOWN";

    private final BiConsumer<String, CertificateException> refusals;
    private volatile TlsIdentity current;

    /** A handshake that started with the previous identity may still request its key. */
    private volatile TlsIdentity previous;

    /**
     * @param refusals called for each rejected certificate with "host:port" of a server, or an empty string for a client, and the reason
     */
    public ReloadableTlsIdentity(TlsIdentity first, BiConsumer<String, CertificateException> refusals) {
        this.refusals = refusals;
        this.current = first;
        this.previous = first;
    }

    public void reload(TlsIdentity next) {
        previous = current;
        current = next;
    }

    public TlsIdentity current() {
        return current;
    }

    public X509ExtendedKeyManager keyManager() {
        return new Keys();
    }

    /** @param mayWait whether handshakes run on threads that may wait for an OCSP responder */
    public X509ExtendedTrustManager trustManager(boolean mayWait) {
        return new Trust(mayWait);
    }

    private final class Keys extends X509ExtendedKeyManager {
        @Override
        public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
            return current.keys().getClientAliases(keyType, issuers);
        }

        @Override
        public @Nullable String chooseClientAlias(
                String[] keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
            return current.keys().chooseClientAlias(keyType, issuers, socket);
        }

        @Override
        public @Nullable String chooseEngineClientAlias(
                String[] keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
            return current.keys().chooseEngineClientAlias(keyType, issuers, engine);
        }

        @Override
        public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
            return current.keys().getServerAliases(keyType, issuers);
        }

        @Override
        public @Nullable String chooseServerAlias(
                String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
            return current.keys().chooseServerAlias(keyType, issuers, socket);
        }

        @Override
        public @Nullable String chooseEngineServerAlias(
                String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
            return current.keys().chooseEngineServerAlias(keyType, issuers, engine);
        }

        @Override
        public X509Certificate @Nullable [] getCertificateChain(String alias) {
            X509Certificate[] chain = current.keys().getCertificateChain(alias);
            return chain == null ? previous.keys().getCertificateChain(alias) : chain;
        }

        @Override
        public @Nullable PrivateKey getPrivateKey(String alias) {
            PrivateKey key = current.keys().getPrivateKey(alias);
            return key == null ? previous.keys().getPrivateKey(alias) : key;
        }
    }

    /** Does not compare the name in a certificate with the address of the connection: addresses of nodes change, and the authority decides. */
    private final class Trust extends X509ExtendedTrustManager {
        private final boolean mayWait;

        Trust(boolean mayWait) {
            this.mayWait = mayWait;
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            try {
                TlsIdentity own = current;
                own.trust().checkClientTrusted(chain, authType);
                // Every node is a server as well. A certificate that is only for clients does not belong to a node.
                own.trust().checkServerTrusted(chain, ANY_TYPE);
                own.checkStatus(chain, List.of(), mayWait);
            } catch (CertificateException e) {
                refusals.accept("", e);
                throw e;
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
                throws CertificateException {
            checkClientTrusted(chain, authType);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
                throws CertificateException {
            checkClientTrusted(chain, authType);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            checkServer("", chain, authType, List.of());
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
                throws CertificateException {
            checkServer("", chain, authType, List.of());
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
                throws CertificateException {
            List<byte[]> staples = engine != null && engine.getHandshakeSession() instanceof ExtendedSSLSession session
                    ? session.getStatusResponses()
                    : List.of();
            checkServer(
                    engine == null ? "" : engine.getPeerHost() + ":" + engine.getPeerPort(), chain, authType, staples);
        }

        private void checkServer(String address, X509Certificate[] chain, String authType, List<byte[]> staples)
                throws CertificateException {
            try {
                TlsIdentity own = current;
                own.trust().checkServerTrusted(chain, authType);
                own.checkStatus(chain, staples, mayWait);
            } catch (CertificateException e) {
                refusals.accept(address, e);
                throw e;
            }
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return current.trust().getAcceptedIssuers();
        }
    }
}
