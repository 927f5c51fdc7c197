package io.stanchion.gateway.connection;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import io.stanchion.gateway.security.ocsp.OcspPeerCheck;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Netty's handler for TLS, with the size of its input buffer for the {@link io.stanchion.gateway.connection.BufferMemoryEvictor}. */
public final class MeteredSslHandler extends SslHandler {
    private final boolean startTls;

    /** Null without an OCSP check. */
    private final @Nullable OcspPeerHandler ocsp;

    /**
     * @param startTls whether the first write is not encrypted
     * @param peerCheck must accept the peer before later handlers learn that the handshake is complete; null for none
     */
    public MeteredSslHandler(SSLEngine engine, boolean startTls, @Nullable OcspPeerCheck peerCheck) {
        super(engine, startTls);
        this.startTls = startTls;
        this.ocsp = peerCheck == null ? null : new OcspPeerHandler(peerCheck, engine);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) throws Exception {
        if (ocsp != null) {
            context.pipeline().addAfter(context.name(), null, ocsp);
        }
        super.handlerAdded(context);
    }

    /** The session that identifies the peer. A TLS 1.2 renegotiation must not replace the certificate that OCSP has checked. */
    public SSLSession session() {
        return ocsp == null ? engine().getSession() : ocsp.session();
    }

    /** Whether the handshake follows an INFO in plain text. */
    public boolean isAfterInfo() {
        return startTls;
    }

    /** One byte of an incomplete record keeps the whole buffer in which it has arrived. */
    public int bufferBytes() {
        return internalBuffer().capacity() + (ocsp == null ? 0 : ocsp.bufferBytes());
    }
}
