package io.stanchion.raftsm.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.JavaUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the requests of one connection. The server takes them on the event loop of the connection, in their order, and may answer later
 * and in another order. While the server blocks, the connection is not read: that slows the leader down.
 */
final class InboundCallHandler extends SimpleChannelInboundHandler<ByteBuf> {
    private static final Logger log = LoggerFactory.getLogger(InboundCallHandler.class);

    private final RaftRequestHandler raftRequestHandler;

    InboundCallHandler(RaftRequestHandler raftRequestHandler) {
        this.raftRequestHandler = raftRequestHandler;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext connection, ByteBuf frame) {
        int kind = frame.readUnsignedByte();
        long callId = frame.readLong();
        CompletableFuture<? extends MessageLite> answer;
        try {
            answer = RaftCallType.of(kind).answer(raftRequestHandler, frame);
        } catch (IOException | RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        var unused = answer.whenComplete((reply, failure) -> {
            try {
                ByteBuf response = reply != null
                        ? RaftCallType.frame(connection.alloc(), kind, callId, reply)
                        : RaftCallType.failure(connection.alloc(), callId, reasonOf(failure));
                connection.writeAndFlush(response, connection.voidPromise());
            } catch (RuntimeException | OutOfMemoryError e) { // there may be no memory for the frame
                log.warn("closing a connection, because an answer could not be sent", e);
                connection.close(); // so the other server learns at once that it gets no answer
            }
        });
    }

    private static byte[] reasonOf(Throwable failure) {
        return String.valueOf(JavaUtils.unwrapCompletionException(failure)).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext connection, Throwable failure) {
        log.debug("closing the connection of {}", connection.channel().remoteAddress(), failure);
        connection.close();
    }
}
