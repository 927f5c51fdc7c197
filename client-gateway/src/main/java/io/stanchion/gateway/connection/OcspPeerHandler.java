package io.stanchion.gateway.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.stanchion.gateway.security.ocsp.OcspPeerCheck;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Follows the TLS handler, and holds back the end of the handshake and all input until OCSP has accepted the peer. The later handlers see a
 * refusal as a failed handshake, so they need not know of OCSP. It removes itself once the peer is accepted. Owned by the event loop.
 */
final class OcspPeerHandler extends ChannelDuplexHandler {
    private final OcspPeerCheck check;
    private final SSLEngine engine;

    /** The socket is paused at the first byte, so this holds only the input that had been read by then. */
    private ByteBuf input = Unpooled.buffer(0);

    /** The end of the input, which must follow the input. */
    private final List<Object> laterEvents = new ArrayList<>();

    private @Nullable CompletableFuture<Optional<String>> pending;
    private @Nullable SSLSession checked;
    private boolean isRefused;

    OcspPeerHandler(OcspPeerCheck check, SSLEngine engine) {
        this.check = check;
        this.engine = engine;
    }

    /** The session whose certificates the verdict is about. */
    SSLSession session() {
        return checked == null ? engine.getSession() : checked;
    }

    int bufferBytes() {
        return input.capacity();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (pending != null) {
            laterEvents.add(event);
        } else if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
            checked = engine.getSession();
            pending = checkPeer().exceptionally(failure -> Optional.of("the OCSP check has failed: " + failure));
            var unused = pending.thenAcceptAsync(refusal -> onChecked(context, refusal), context.executor());
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    private CompletableFuture<Optional<String>> checkPeer() {
        try {
            return check.check(Stream.of(session().getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList());
        } catch (SSLPeerUnverifiedException e) {
            return CompletableFuture.completedFuture(Optional.of("ocsp_peer needs a certificate"));
        }
    }

    private void onChecked(ChannelHandlerContext context, Optional<String> refusal) {
        if (context.isRemoved() || !context.channel().isActive()) {
            return;
        }
        if (refusal.isPresent()) {
            isRefused = true;
            context.fireUserEventTriggered(new SslHandshakeCompletionEvent(new SSLHandshakeException(refusal.get())));
            var unused = context.close();
            return;
        }
        ByteBuf held = input.retain();
        // Later handlers may replace themselves, and only a context that is in the pipeline follows that.
        ChannelHandlerContext tls = context.pipeline().context(MeteredSslHandler.class);
        context.pipeline().remove(this);
        if (held.isReadable()) {
            // First, because the input may cause another pause. Input that waits for its turn resumes the socket
            // itself.
            InboundTimeSliceHandler turns = context.pipeline().get(InboundTimeSliceHandler.class);
            context.channel().config().setAutoRead(turns == null || !turns.isWaiting());
        }
        tls.fireUserEventTriggered(SslHandshakeCompletionEvent.SUCCESS);
        if (held.isReadable()) {
            tls.fireChannelRead(held);
        } else {
            held.release();
        }
        tls.fireChannelReadComplete();
        laterEvents.forEach(tls::fireUserEventTriggered);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            if (!isRefused && bytes.isReadable()) {
                input.writeBytes(bytes);
                context.channel().config().setAutoRead(false);
            }
        } finally {
            bytes.release();
        }
    }

    /** Other handlers resume the socket when their own reason for a pause has ended. */
    @Override
    public void read(ChannelHandlerContext context) {
        if (input.isReadable() && !isRefused) {
            context.channel().config().setAutoRead(false);
        } else {
            context.read();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        input.release();
        input = Unpooled.EMPTY_BUFFER;
        if (pending != null) {
            pending.cancel(false); // so that a slow request does not keep a closed connection in memory
        }
    }
}
