package io.stanchion.gateway.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.util.NetUtil;
import io.netty.util.ReferenceCountUtil;
import io.stanchion.gateway.wire.NatsLineEncoder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads the header of the PROXY protocol, version 1 or 2, with which a load balancer reports the address of its client. The header precedes
 * TLS. As in nats-server it is optional, so INFO does not wait for it. No handler stays in the pipeline afterwards. Owned by the event loop.
 */
public final class ProxyHeaderDetector extends ByteToMessageDecoder {
    /** Netty's own detection waits for 12 bytes, but a health check may send only the 6 of a PING. */
    private static final int PREFIX_BYTES = 6;

    private static final List<String> PREFIXES = List.of("PROXY ", "\r\n\r\n\0\r");

    /** The extensions of version 2 are buffered before any login. Load balancers send about 100 bytes. */
    private static final int EXTENSION_BYTES_MAX = 4096;

    private static final long TIMEOUT_SECONDS = 5;

    private final NatsSocketHandler client;

    private ProxyHeaderDetector(NatsSocketHandler client) {
        this.client = client;
    }

    /** To be called after all other handlers were added. */
    public static void addTo(ChannelPipeline pipeline, NatsSocketHandler client) {
        client.expectProxyHeader();
        pipeline.addFirst(new ProxyHeaderDetector(client));
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        String start =
                in.toString(in.readerIndex(), Math.min(PREFIX_BYTES, in.readableBytes()), StandardCharsets.ISO_8859_1);
        if (PREFIXES.contains(start)) {
            context.pipeline()
                    .addAfter(context.name(), null, new HeaderReceiver())
                    .addAfter(context.name(), null, new HAProxyMessageDecoder(EXTENSION_BYTES_MAX))
                    .remove(this);
        } else if (PREFIXES.stream().noneMatch(prefix -> prefix.startsWith(start))) {
            context.pipeline().remove(this);
        }
    }

    /** Follows the decoder. After an invalid header it stays, and discards the remaining input. */
    private final class HeaderReceiver extends ChannelInboundHandlerAdapter {
        private @Nullable Future<?> timeout;

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            timeout = context.executor()
                    .schedule(
                            () -> refuse(context, "incomplete after " + TIMEOUT_SECONDS + "s"),
                            TIMEOUT_SECONDS,
                            TimeUnit.SECONDS);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            try {
                if (message instanceof HAProxyMessage header
                        && context.channel().isActive()) {
                    switch (header.proxiedProtocol()) {
                        case TCP4, TCP6 -> accept(context, header);
                        case UNKNOWN -> context.pipeline().remove(this); // a health check of the proxy itself
                        default -> refuse(context, "only TCP is supported");
                    }
                }
            } finally {
                ReferenceCountUtil.release(message);
            }
        }

        private void accept(ChannelHandlerContext context, HAProxyMessage header) {
            InetAddress source = NetUtil.createInetAddressFromIpAddressString(header.sourceAddress());
            if (source == null) {
                refuse(context, "invalid address");
            } else {
                client.onProxied(new InetSocketAddress(source, header.sourcePort()));
                context.pipeline().remove(this);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (cause instanceof DecoderException) {
                refuse(context, NatsLineEncoder.quoted(String.valueOf(cause.getMessage())));
            } else {
                context.fireExceptionCaught(cause);
            }
        }

        private void refuse(ChannelHandlerContext context, String reason) {
            client.onInvalidProxyHeader(context.channel(), reason);
            var unused = context.close();
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            if (timeout != null) {
                timeout.cancel(false);
            }
        }
    }
}
