package io.stanchion.gateway.mqtt;

import com.google.protobuf.ByteString;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.mqtt.TunnelFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * One end of an ordered channel between two nodes that links join. It carries packets of any size in small NATS messages, with a sliding window. A
 * link loses messages when it breaks. Nothing is repeated: a gap closes the tunnel, as does silence.
 *
 * <p>Owned by the thread of {@link Router#executeLater}, unless a method says otherwise.
 */
final class Tunnel {
    /** A frame fits into a small {@code max_payload}. */
    static final int FRAME_DATA_BYTES_MAX = 3_900;

    private static final int FRAME_BYTES_MAX = 2 * FRAME_DATA_BYTES_MAX;

    /** An urgent packet waits behind a full window, which takes a second at 1 Mbit/s. */
    static final int WINDOW_BYTES = 128 << 10;

    /** An idle end sends an empty frame in each tick. */
    static final long TICK_MILLIS = 1_000;

    static final int SILENT_TICKS_MAX = 10;

    /** The heap that a waiting frame or packet takes besides its data. */
    static final int OVERHEAD_BYTES = 256;

    private final Router router;
    private final Timers timers;
    private final Address peer;
    private final Endpoint endpoint;

    private final Queue<Packet> urgent = new ArrayDeque<>();
    private final Queue<Packet> bulk = new ArrayDeque<>();

    /** The packets whose place in the stream is fixed: those of the next frame. */
    private final Queue<Packet> unsent = new ArrayDeque<>();

    private long unsentBytes;
    private long sentBytes;

    /** Of the first unsent packet. */
    private int sentOfFirst;

    private long consumedByPeer;

    /** What has been received, and is not yet passed to the endpoint. */
    private ByteString inbound = ByteString.EMPTY;

    private long receivedBytes;
    private long consumedBytes;
    private boolean isFrameDue;
    private boolean isFlushScheduled;
    private boolean isResumeScheduled;
    private int silentTicks;
    private boolean isClosed;

    /** Where the frames go, and the fields that identify the tunnel in them. */
    record Address(Subject subject, String inbox, long number) {
        /** Returns false if nobody listens. Any thread. */
        boolean publish(Router router, TunnelFrame.Builder frame) {
            byte[] content = frame.setInbox(inbox).setTunnel(number).build().toByteArray();
            return router.publish(
                    new Message(subject, null, 0, Unpooled.wrappedBuffer(content), null, MqttLinkSubjects.SENDER));
        }
    }

    /** What uses one end of the tunnel. */
    interface Endpoint {
        /** Reserves memory for what has arrived. Any thread. */
        boolean tryReserve(long bytes);

        /** Any thread. */
        void release(long bytes);

        /** While this is false, packets wait, and the window stops the peer. {@link Tunnel#resume} ends the wait. */
        boolean isReady();

        /** @param release to be run once, on any thread, when the packet no longer takes memory */
        void onPacket(ByteString packet, Runnable release) throws IOException;

        /** Nobody listens on the subject of the peer. Unless the endpoint closes the tunnel, the next tick tries again. */
        void onUnreachable();

        void onClosed(String reason);
    }

    /** Packets of one priority keep their order. */
    enum Priority {
        /** For what a connecting client waits for. It passes the bulk packets that have not begun. */
        URGENT,
        BULK
    }

    private record Packet(ByteString bytes, Runnable onSent) {}

    Tunnel(Router router, Timers timers, Address peer, Endpoint endpoint) {
        this.router = router;
        this.timers = timers;
        this.peer = peer;
        this.endpoint = endpoint;
    }

    /** Starts the ticks. Any thread. */
    void start() {
        timers.schedule(TICK_MILLIS, () -> router.executeLater(this::tick));
    }

    /** Returns null unless a server has sent the borrowed message as a frame. */
    static @Nullable TunnelFrame tryParse(Message message) {
        if (message.sender() == null
                || message.recipient() != null
                || message.content().readableBytes() > FRAME_BYTES_MAX) {
            return null;
        }
        try {
            return DiscardUnknownFieldsParser.wrap(TunnelFrame.parser())
                    .parseFrom(ByteBufUtil.getBytes(ApplicationMessage.payloadOf(message)));
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }

    /** A view of the readable bytes, without a copy. */
    static ByteString wrap(ByteBuf content) {
        return ByteString.copyFrom(Arrays.stream(content.nioBuffers())
                .map(UnsafeByteOperations::unsafeWrap)
                .toList());
    }

    /** A copy as the content of a message, in the form that a large message needs. The caller releases the result. */
    static ChunkedBuffer toContent(ByteString bytes) {
        ChunkedBuffer buffer = new ChunkedBuffer(() -> {});
        for (int start = 0; start < bytes.size(); start += ChunkedBuffer.CHUNK_BYTES) {
            buffer.append(bytes.substring(start, Math.min(bytes.size(), start + ChunkedBuffer.CHUNK_BYTES))
                    .toByteArray());
        }
        return buffer;
    }

    /**
     * Queues a packet. The caller limits the memory of the queue.
     *
     * @param onSent runs when the packet has left the queue, also because the tunnel has closed
     */
    void send(ByteString packet, Priority priority, Runnable onSent) {
        if (isClosed) {
            onSent.run();
            return;
        }
        byte[] length = ByteBuffer.allocate(Integer.BYTES).putInt(packet.size()).array();
        (priority == Priority.URGENT ? urgent : bulk)
                .add(new Packet(UnsafeByteOperations.unsafeWrap(length).concat(packet), onSent));
        flushSoon();
    }

    /** Any thread. A frame without memory is dropped, and the resulting gap closes the tunnel. */
    void offer(TunnelFrame frame) {
        if (endpoint.tryReserve((long) OVERHEAD_BYTES + frame.getSerializedSize())) {
            router.executeLater(() -> receive(frame));
        }
    }

    private void receive(TunnelFrame frame) {
        ByteString data = frame.getData();
        if (!frame.getCloseReason().isEmpty()) {
            end("the other side has closed the tunnel: " + frame.getCloseReason());
        } else if (frame.getOffset() != receivedBytes) {
            close("frames were lost, on a broken link or for lack of memory");
        } else if (receivedBytes + data.size() - consumedBytes > WINDOW_BYTES || frame.getConsumed() > sentBytes) {
            close("a frame has violated the window");
        }
        endpoint.release((long) OVERHEAD_BYTES + frame.getSerializedSize() - (isClosed ? 0 : data.size()));
        if (!isClosed) {
            silentTicks = 0;
            consumedByPeer = Math.max(consumedByPeer, frame.getConsumed());
            receivedBytes += data.size();
            inbound = inbound.concat(data);
            resume();
        }
    }

    /** Passes complete packets to the endpoint while it is ready. Each takes a task of its own, so that the account's turn can end between two. */
    void resume() {
        long consumed = consumedBytes;
        for (boolean isFirst = true; !isClosed && !isResumeScheduled && endpoint.isReady(); isFirst = false) {
            long size = inbound.size() < Integer.BYTES ? Long.MAX_VALUE : Integer.BYTES + lengthOfFirstPacket();
            if (size > inbound.size()) {
                consumed = receivedBytes; // a packet may be larger than the window
                break;
            } else if (!isFirst) {
                resumeSoon();
                break;
            }
            ByteString packet = inbound.substring(Integer.BYTES, (int) size);
            inbound = inbound.substring((int) size);
            consumed = Math.max(consumed, receivedBytes - inbound.size());
            try {
                endpoint.onPacket(packet, () -> endpoint.release(size));
            } catch (IOException e) {
                endpoint.release(size);
                close("a packet is malformed: " + e.getMessage());
            }
        }
        // Small packets need no frame of their own for that: their answer or the next tick reports it.
        isFrameDue |= consumed / (WINDOW_BYTES / 4) != consumedBytes / (WINDOW_BYTES / 4);
        consumedBytes = consumed;
        flushSoon();
    }

    private void resumeSoon() {
        isResumeScheduled = true;
        router.executeLater(() -> {
            isResumeScheduled = false;
            resume();
        });
    }

    private long lengthOfFirstPacket() {
        return Integer.toUnsignedLong(
                inbound.substring(0, Integer.BYTES).asReadOnlyByteBuffer().getInt());
    }

    /** The packets of the tasks that already wait share their frames. */
    private void flushSoon() {
        if (!isFlushScheduled && (isFrameDue || unsentBytes > 0 || !urgent.isEmpty() || !bulk.isEmpty())) {
            isFlushScheduled = true;
            router.executeLater(this::flush);
        }
    }

    private void flush() {
        isFlushScheduled = false;
        while (!isClosed) {
            ByteString data = peek((int) Math.min(FRAME_DATA_BYTES_MAX, consumedByPeer + WINDOW_BYTES - sentBytes));
            if (data.isEmpty() && !isFrameDue) {
                return;
            } else if (!peer.publish(
                    router,
                    TunnelFrame.newBuilder().setOffset(sentBytes).setData(data).setConsumed(consumedBytes))) {
                endpoint.onUnreachable();
                return;
            }
            isFrameDue = false;
            sentBytes += data.size();
            unsentBytes -= data.size();
            sentOfFirst += data.size();
            while (!unsent.isEmpty() && sentOfFirst >= unsent.element().bytes.size()) {
                Packet sent = unsent.remove();
                sentOfFirst -= sent.bytes.size();
                sent.onSent.run();
            }
        }
    }

    private ByteString peek(int bytesMax) {
        while (unsentBytes < bytesMax && !(urgent.isEmpty() && bulk.isEmpty())) {
            Packet next = (urgent.isEmpty() ? bulk : urgent).remove();
            unsent.add(next);
            unsentBytes += next.bytes.size();
        }
        ByteString data = ByteString.EMPTY;
        int start = sentOfFirst;
        for (Packet next : unsent) {
            if (data.size() == bytesMax) {
                break;
            }
            data = data.concat(
                    next.bytes.substring(start, Math.min(next.bytes.size(), start + bytesMax - data.size())));
            start = 0;
        }
        return data;
    }

    /** Counts ticks and not time, so that a pause of this process is not taken for silence. */
    private void tick() {
        if (++silentTicks > SILENT_TICKS_MAX) {
            close("the other side has been silent for " + SILENT_TICKS_MAX * TICK_MILLIS / 1000 + " s");
        } else if (!isClosed) {
            isFrameDue = true;
            start();
            resume();
        }
    }

    void close(String reason) {
        if (!isClosed) {
            peer.publish(router, TunnelFrame.newBuilder().setCloseReason(reason));
            end(reason);
        }
    }

    private void end(String reason) {
        if (!isClosed) {
            isClosed = true;
            endpoint.release(inbound.size());
            inbound = ByteString.EMPTY;
            for (Queue<Packet> packets : List.of(unsent, urgent, bulk)) {
                packets.forEach(packet -> packet.onSent.run());
                packets.clear();
            }
            endpoint.onClosed(reason);
        }
    }
}
