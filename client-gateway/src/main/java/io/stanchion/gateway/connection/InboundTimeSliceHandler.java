package io.stanchion.gateway.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.ResumableJob;
import io.stanchion.gateway.core.flow.TimeSliceScheduler;
import io.stanchion.gateway.websocket.FrameReader;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The first handler of a socket with TLS or WebSocket. It passes the input to the decoders in the turn of the account: 64 KB can hold 10 000
 * WebSocket pings or 2400 TLS key updates, and the parser sees none of them. The socket is not read while input waits, which bounds
 * the queue. Owned by the event loop.
 */
public final class InboundTimeSliceHandler extends ChannelInboundHandlerAdapter implements FrameReader.Turns {
    /** The TLS handler cannot stop within its input. */
    private static final int PIECE_BYTES = 16 << 10;

    private final ArrayDeque<Runnable> events = new ArrayDeque<>(2);
    private final AtomicLong queuedBytes = new AtomicLong();
    private final Channel socket;
    private final ResumableJob job;
    private Runnable onWaitingChanged;
    private volatile boolean isWaiting;
    private boolean isRunning;
    private boolean isClosed;

    private InboundTimeSliceHandler(Channel socket, TimeSliceScheduler share) {
        this.socket = socket;
        this.job = new ResumableJob(share, Backpressure.Policy.NEVER, this::runEvents);
        this.onWaitingChanged = () -> socket.config().setAutoRead(!isWaiting);
    }

    /** To be called after the decoders were added. */
    public static void addTo(Channel socket, TimeSliceScheduler share) {
        socket.pipeline().addFirst(new InboundTimeSliceHandler(socket, share));
    }

    /**
     * Returns the queue of a socket, or null if it has none. From now on the caller pauses the socket, because it has further reasons to.
     *
     * @param onWaitingChanged must stop or resume reading, see {@link #isWaiting}
     */
    public static @Nullable InboundTimeSliceHandler takeOver(Channel socket, Runnable onWaitingChanged) {
        InboundTimeSliceHandler queue = socket.pipeline().get(InboundTimeSliceHandler.class);
        if (queue != null) {
            queue.onWaitingChanged = onWaitingChanged;
            FrameReader frames = socket.pipeline().get(FrameReader.class);
            if (frames != null) {
                frames.decodeIn(queue);
            }
        }
        return queue;
    }

    /** See {@link ResumableJob#moveTo}. */
    public void moveTo(TimeSliceScheduler share) {
        job.moveTo(share);
    }

    /** Any thread. */
    public boolean isWaiting() {
        return isWaiting;
    }

    /** Any thread. */
    public long queuedBytes() {
        return queuedBytes.get();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            while (bytes.readableBytes() > PIECE_BYTES) {
                addInput(context, bytes.readBytes(PIECE_BYTES));
            }
            addInput(context, bytes.retain());
        } finally {
            bytes.release();
        }
        run();
    }

    private void addInput(ChannelHandlerContext context, ByteBuf piece) {
        queuedBytes.addAndGet(piece.capacity());
        events.add(() -> {
            queuedBytes.addAndGet(-piece.capacity());
            if (isClosed) {
                piece.release();
            } else {
                context.fireChannelRead(piece);
            }
        });
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        execute(context::fireChannelReadComplete);
    }

    /** The end of the input must follow the input, and so must a read error. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        execute(() -> context.fireUserEventTriggered(event));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        execute(() -> context.fireExceptionCaught(cause));
    }

    /**
     * A client that publishes and exits may reset its connection. Netty removes the decoders after this call, so the waiting input is decoded now.
     * If the account has borrowed all the time that it may, the rest is lost, like the input that the kernel still had.
     */
    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (!isRunning) {
            job.finish();
        }
        isClosed = true;
        isWaiting = false;
        job.stopWaiting();
        run();
        context.fireChannelInactive();
    }

    @Override
    public boolean mayContinue() {
        return !isRunning || isClosed || job.mayContinue();
    }

    @Override
    public void executeLater(Runnable decode) {
        events.addFirst(decode); // its input has arrived before all that is queued
        socket.eventLoop().execute(this::run);
    }

    private void execute(Runnable event) {
        events.add(event);
        run();
    }

    private void run() {
        if (isRunning || events.isEmpty()) {
            return;
        }
        if (isClosed) {
            runEvents();
        } else {
            job.run();
            reportWaiting();
        }
    }

    private void runEvents() {
        isRunning = true;
        try {
            reportWaiting(); // the WebSocket decoder holds its input while the socket is not read
            while (!events.isEmpty() && mayContinue()) {
                events.remove().run();
            }
        } finally {
            isRunning = false;
        }
        reportWaiting();
    }

    private void reportWaiting() {
        if (isWaiting != job.isWaiting() && !isClosed) {
            isWaiting = job.isWaiting();
            onWaitingChanged.run();
        }
    }
}
