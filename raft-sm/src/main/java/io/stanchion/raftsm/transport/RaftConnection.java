package io.stanchion.raftsm.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to another Raft server. It opens with the first call, and again with the next call after it was closed. All pending calls
 * fail when it closes. Owned by one event loop.
 */
final class RaftConnection {
    private static final Logger log = LoggerFactory.getLogger(RaftConnection.class);

    private final Bootstrap bootstrap;
    private final Supplier<InetSocketAddress> address;
    private final EventLoop loop;
    private final Consumer<RaftConnection> onOpening;
    private final Map<Long, Pending<?>> pending = new LinkedHashMap<>();

    /** Frames that wait for the connection to open. */
    private final Deque<ByteBuf> unsent = new ArrayDeque<>();

    private @Nullable Channel channel;
    private @Nullable InetSocketAddress connectedTo;
    private long lastCallId;
    private long receivedNanos;

    /** Whether the handshakes of TCP and TLS are complete. They have their own timeouts. */
    private boolean isEstablished;

    /**
     * Receives the outcome of {@link #call}, on the event loop: the reply, or null and the reason.
     *
     * @param <A> the type of the reply
     */
    interface Listener<A> extends BiConsumer<@Nullable A, @Nullable IOException> {}

    private record Pending<A extends MessageLite>(RaftCallType<?, A> call, long sentNanos, Listener<A> listener) {
        void complete(int kind, ByteBuf body) {
            if (kind != call.kind()) {
                fail(new IOException(body.toString(StandardCharsets.UTF_8)));
                return;
            }
            A reply;
            try {
                reply = call.readReply(body);
            } catch (IOException e) {
                fail(e);
                return;
            }
            listener.accept(reply, null);
        }

        void fail(IOException reason) {
            listener.accept(null, reason);
        }
    }

    /**
     * @param bootstrap opens connections without the handler for replies
     * @param onOpening makes the first call each time that the connection is opened
     */
    RaftConnection(
            Bootstrap bootstrap,
            EventLoop loop,
            Supplier<InetSocketAddress> address,
            Consumer<RaftConnection> onOpening) {
        this.bootstrap = bootstrap.clone(loop);
        this.loop = loop;
        this.address = address;
        this.onOpening = onOpening;
    }

    /** The owner. */
    EventLoop loop() {
        return loop;
    }

    <Q extends MessageLite, A extends MessageLite> void call(RaftCallType<Q, A> call, Q request, Listener<A> listener) {
        assert loop.inEventLoop();
        Channel open = channel;
        if (open == null) {
            open = connect();
            onOpening.accept(this);
        }
        long callId = ++lastCallId;
        ByteBuf frame = RaftCallType.frame(open.alloc(), call.kind(), callId, request);
        long now = System.nanoTime();
        if (pending.isEmpty()) {
            receivedNanos = now;
        }
        pending.put(callId, new Pending<>(call, now, listener));
        if (open.isActive()) {
            open.writeAndFlush(frame, open.voidPromise());
        } else {
            unsent.add(frame);
        }
    }

    /** How long the other side has owed a reply without sending anything, in nanoseconds. */
    long silentNanos() {
        assert loop.inEventLoop();
        if (pending.isEmpty() || !isEstablished) {
            return 0;
        }
        long oldest = pending.values().iterator().next().sentNanos();
        return System.nanoTime() - Math.max(oldest, receivedNanos);
    }

    boolean isOpen() {
        return channel != null;
    }

    /** Whether the other server has moved since this connection was opened. */
    boolean hasOldAddress() {
        return isOpen() && !address.get().equals(connectedTo);
    }

    void close() {
        assert loop.inEventLoop();
        if (channel != null) {
            channel.close();
        }
    }

    private Channel connect() {
        connectedTo = address.get();
        ChannelFuture connecting = bootstrap.connect(connectedTo);
        Channel opening = connecting.channel();
        channel = opening;
        isEstablished = false;
        connecting.addListener(done -> {
            if (done.isSuccess()) {
                opening.pipeline().addLast(new Replies());
                SslHandler tls = opening.pipeline().get(SslHandler.class);
                if (tls == null) {
                    onEstablished();
                } else {
                    tls.handshakeFuture().addListener(handshake -> onEstablished());
                }
                unsent.forEach(frame -> opening.write(frame, opening.voidPromise()));
                unsent.clear();
                opening.flush();
            }
        });
        // Never within call(): a listener may make the next call at once.
        opening.closeFuture().addListener(closed -> loop.execute(() -> onClosed(connecting)));
        return opening;
    }

    private void onEstablished() {
        isEstablished = true;
        receivedNanos = System.nanoTime();
    }

    private void onClosed(ChannelFuture connecting) {
        channel = null;
        unsent.forEach(ByteBuf::release);
        unsent.clear();
        String reason = connecting.isSuccess() ? "the connection was closed" : String.valueOf(connecting.cause());
        List<Pending<?>> lost = new ArrayList<>(pending.values());
        pending.clear();
        lost.forEach(call -> call.fail(new IOException(reason)));
    }

    private final class Replies extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        protected void channelRead0(ChannelHandlerContext connection, ByteBuf frame) {
            receivedNanos = System.nanoTime();
            int kind = frame.readUnsignedByte();
            Pending<?> call = pending.remove(frame.readLong());
            if (call != null) {
                call.complete(kind, frame);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext connection, Throwable failure) {
            if (failure instanceof IOException) {
                log.debug("lost the connection to {}", address, failure);
            } else {
                log.warn("closing the connection to {}", address, failure);
            }
            connection.close();
        }
    }
}
