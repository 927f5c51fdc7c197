package io.stanchion.raftsm.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Moves an incoming connection for the log to the event loop that has all connections for the log. On the leader, the
 * thread that reads what a follower's clients want to append then also sends the entry to the followers. Otherwise
 * another thread would be woken for each entry.
 *
 * <p>The first call shows what a connection is for. Connections for heartbeats and votes stay where they are. Calls can
 * be lost if the other server closes the connection while it is being moved; that server treats them as unanswered.
 */
final class LogConnectionMigrator extends ChannelInboundHandlerAdapter {
    private final EventLoop logLoop;
    private final int idleSecondsMax;

    /** Calls that have arrived before the connection was moved. */
    private final Queue<Object> waiting = new ArrayDeque<>();

    /** @param idleSecondsMax after which a connection on which nothing arrives is closed */
    LogConnectionMigrator(EventLoop logLoop, int idleSecondsMax) {
        this.logLoop = logLoop;
        this.idleSecondsMax = idleSecondsMax;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object frame) {
        boolean isMoving = !waiting.isEmpty();
        if (!isMoving && kindOf((ByteBuf) frame) != RaftCallType.OPEN_LOG_CONNECTION.kind()) {
            context.pipeline().remove(this);
            context.fireChannelRead(frame);
            return;
        }
        waiting.add(frame);
        if (!isMoving) {
            Channel connection = context.channel();
            connection
                    .deregister()
                    .addListener(left -> logLoop.register(connection).addListener(moved -> onMoved(context)));
        }
    }

    private static int kindOf(ByteBuf frame) {
        return frame.getUnsignedByte(frame.readerIndex());
    }

    /** On the new loop, or after the connection was closed. */
    private void onMoved(ChannelHandlerContext context) {
        if (!context.channel().isRegistered()) {
            releaseWaiting();
            return;
        }
        // a new one, because the timer of the old one runs on the former loop
        context.pipeline().replace(ReadTimeoutHandler.class, null, new ReadTimeoutHandler(idleSecondsMax));
        while (!waiting.isEmpty()) {
            context.fireChannelRead(waiting.remove());
        }
        context.pipeline().remove(this);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        releaseWaiting();
    }

    private void releaseWaiting() {
        waiting.forEach(ReferenceCountUtil::release);
        waiting.clear();
    }
}
