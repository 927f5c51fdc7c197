package io.stanchion.gateway.connection;

import io.netty.handler.ssl.SslHandler;
import javax.net.ssl.SSLEngine;

/** Netty's handler for TLS, with the size of its input buffer for the {@link io.stanchion.gateway.connection.BufferMemoryEvictor}. */
public final class MeteredSslHandler extends SslHandler {
    private final boolean startTls;

    /** @param startTls whether the first write is not encrypted */
    public MeteredSslHandler(SSLEngine engine, boolean startTls) {
        super(engine, startTls);
        this.startTls = startTls;
    }

    /** Whether the handshake follows an INFO in plain text. */
    public boolean isAfterInfo() {
        return startTls;
    }

    /** One byte of an incomplete record keeps the whole buffer in which it has arrived. */
    public int bufferBytes() {
        return internalBuffer().capacity();
    }
}
