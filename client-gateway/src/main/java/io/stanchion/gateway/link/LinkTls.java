package io.stanchion.gateway.link;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.proxy.HttpProxyHandler;
import io.stanchion.gateway.connection.MeteredSslHandler;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.security.tls.TlsErrors;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The TLS of one link, which starts at the first byte or after the first INFO. Owned by the link's event loop. */
final class LinkTls {
    private final Link link;
    private final Channel socket;
    private final LinkEndpoint endpoint;
    private Runnable onSecured = () -> {};

    /** Null until the handshake is complete and the certificate is accepted. Any thread reads it. */
    private volatile @Nullable SSLSession session;

    LinkTls(Link link, Channel socket, LinkEndpoint endpoint) {
        this.link = link;
        this.socket = socket;
        this.endpoint = endpoint;
    }

    private @Nullable MeteredSslHandler handler() {
        return socket.pipeline().get(MeteredSslHandler.class);
    }

    /** Runs {@code next} when the handshake at the first byte is complete; at once if there is none. */
    void afterFirstHandshake(Runnable next) {
        MeteredSslHandler handler = handler();
        if (endpoint instanceof LinkEndpoint.Dialled dialled
                && dialled.settings().isTlsFirst()) {
            start(next);
        } else if (handler != null && !handler.isAfterInfo()) {
            onSecured = next;
        } else {
            next.run();
        }
    }

    /** The listener has added the handler to an accepted socket, so such a link never reads plain text. */
    void start(Runnable next) {
        if (session != null) {
            next.run();
            return;
        }
        onSecured = next;
        if (endpoint instanceof LinkEndpoint.Dialled dialled && handler() == null) {
            link.input().discard(); // anybody on the path could have added plain text after INFO
            MeteredSslHandler handler = dialled.tls()
                    .newHandler(dialled.certifiedHost(), dialled.url().port());
            ChannelHandlerContext tunnel = socket.pipeline().context(HttpProxyHandler.class);
            if (tunnel == null) {
                socket.pipeline().addFirst(handler);
            } else {
                socket.pipeline().addAfter(tunnel.name(), null, handler);
            }
        }
    }

    /** Returns false, and closes the link, if its login must not be sent in plain text. */
    boolean checkBeforeLogin() {
        if (session != null || !(endpoint instanceof LinkEndpoint.Dialled dialled)) {
            return true;
        }
        if (dialled.url().isTls()) {
            link.fail(
                    "the URL has tls://, but the link has no TLS; add tls on both sides",
                    "",
                    CloseReason.TLS_HANDSHAKE_FAILURE);
        } else if (dialled.hadTls()) {
            link.fail(
                    "the other server offers no TLS, but an earlier link had it; if that is intended, restart this node",
                    "",
                    CloseReason.TLS_HANDSHAKE_FAILURE);
        }
        return !link.isClosed();
    }

    /** @param failure null if the handshake has succeeded */
    void onHandshakeEnded(@Nullable Throwable failure) {
        if (failure != null) {
            onError(failure);
            return;
        }
        if (session != null || link.isClosed()) {
            return;
        }
        SSLSession agreed = Objects.requireNonNull(handler()).session();
        try {
            check(chainOf(agreed));
        } catch (CertificateException e) {
            onError(e);
            return;
        }
        session = agreed;
        onSecured.run();
    }

    private void check(X509Certificate[] chain) throws CertificateException {
        if (endpoint instanceof LinkEndpoint.Dialled dialled) {
            dialled.tls().checkServer(chain, dialled.certifiedHost());
        } else if (endpoint instanceof LinkEndpoint.Accepted accepted) {
            ServerTls tls = Objects.requireNonNull(accepted.tls());
            tls.checkClient(chain);
        }
    }

    /** With TLS 1.3, a dialler learns only after its handshake that its certificate was refused. */
    void onError(Throwable cause) {
        link.fail(
                "TLS handshake error: " + TlsErrors.ofHandshake(cause) + (mayLackStaple(cause) ? stapleAdvice() : ""),
                "",
                link.wasEstablished() ? CloseReason.READ_ERROR : CloseReason.TLS_HANDSHAKE_FAILURE);
    }

    /** A nats-server that staples for routes or gateways demands a staple of the dialler too, but its alert does not say so. */
    private boolean mayLackStaple(Throwable cause) {
        MeteredSslHandler handler = handler();
        return endpoint instanceof LinkEndpoint.Dialled
                && link.protocol() != LinkProtocol.LEAF
                && String.valueOf(cause.getMessage()).contains("bad_certificate")
                && handler != null
                && handler.session() instanceof ExtendedSSLSession agreed
                && !agreed.getStatusResponses().isEmpty();
    }

    private String stapleAdvice() {
        return "; the other server uses OCSP stapling. A nats-server then demands a staple, which this node cannot send when it dials. "
                + (link.protocol() == LinkProtocol.ROUTE
                        ? "List this node in cluster.routes of that server, so that it dials"
                        : "Give gateway.tls of that server a certificate without Must-Staple, and do not use the ocsp mode always there");
    }

    private static X509Certificate[] chainOf(SSLSession session) {
        try {
            return Stream.of(session.getPeerCertificates()).toArray(X509Certificate[]::new);
        } catch (SSLPeerUnverifiedException e) {
            return new X509Certificate[0]; // the other server was not asked for one
        }
    }

    /** Any thread. */
    boolean isSecure() {
        return session != null;
    }

    @Nullable
    X509Certificate peerCertificate() {
        SSLSession agreed = session;
        return agreed == null ? null : Stream.of(chainOf(agreed)).findFirst().orElse(null);
    }

    @Nullable
    SSLSession session() {
        return session;
    }

    /** Any thread: such as 1.3; empty without TLS. */
    String version() {
        SSLSession agreed = session;
        return agreed == null ? "" : agreed.getProtocol().replace("TLSv", "");
    }

    /** Any thread. */
    String cipherSuite() {
        SSLSession agreed = session;
        return agreed == null ? "" : agreed.getCipherSuite();
    }

    int bufferBytes() {
        MeteredSslHandler handler = handler();
        return handler == null ? 0 : handler.bufferBytes();
    }
}
