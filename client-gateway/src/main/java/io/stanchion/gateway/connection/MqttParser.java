package io.stanchion.gateway.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.FastThreadLocal;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.wire.IncrementalParser;
import io.stanchion.gateway.wire.LargePayloadCollector;
import io.stanchion.proto.Varints;
import org.jspecify.annotations.Nullable;

/**
 * Splits the input of an MQTT client into packets, and lets Netty's codec decode each. The size of a packet is checked before its body is buffered.
 * Owned by one event loop.
 *
 * <p>The codec is not in the socket's pipeline, because there it could not pause between two packets.
 */
final class MqttParser extends IncrementalParser<MqttParser.Sink> {
    /** For a packet other than PUBLISH, and for what a PUBLISH has besides its payload. */
    static final int CONTROL_BYTES_MAX = 80 << 10;

    private static final int HEADER_BYTES_MAX = 5;
    private static final int QOS_BITS = 6;
    private static final int CLIENT_ID_LENGTH_MAX = 0xffff;
    private static final ByteBuf PROTOCOL = Unpooled.wrappedBuffer("\0\4MQTT\4".getBytes(UTF_8));

    /** A decoder gets whole packets, so the connections of a thread can share it. */
    private static final FastThreadLocal<EmbeddedChannel> DECODER = new FastThreadLocal<>() {
        @Override
        protected EmbeddedChannel initialValue() {
            return new EmbeddedChannel(new MqttDecoder(Integer.MAX_VALUE, CLIENT_ID_LENGTH_MAX, true));
        }
    };

    private int payloadBytesMax;
    private int awaited = HEADER_BYTES_MAX;
    private boolean hasConnect;
    private @Nullable LargePayloadCollector largePayloads;

    /** The size of the fixed header of the large packet that is being read; otherwise 0. */
    private int largeHeaderBytes;

    /** A large packet that the sink has postponed. Its last byte stays in the input, so that the parser resumes with a step. */
    private @Nullable ByteBuf postponed;

    /** Receives the packets in order. The first is the only CONNECT. */
    interface Sink {
        /** Borrows a packet. Returns false to pause the parser, and to get the packet again when it resumes. */
        boolean tryExecute(MqttMessage packet, int packetBytes);

        /** The last call. */
        void onViolation(String details, CloseReason reason);
    }

    MqttParser(ByteBufAllocator allocator) {
        super(allocator);
    }

    /** Without a collector, large packets are read like small ones. */
    void collectWith(LargePayloadCollector collector) {
        largePayloads = collector;
    }

    void limit(int payloadMax) {
        payloadBytesMax = payloadMax;
    }

    void releasePostponed() {
        ReferenceCountUtil.release(postponed);
        postponed = null;
    }

    int payloadBytesMax() {
        return payloadBytesMax;
    }

    @Override
    protected int awaitedBytes() {
        return awaited;
    }

    @Override
    protected void releaseLongLine() {}

    @Override
    protected boolean step(ByteBuf in, Sink sink) {
        if (largeHeaderBytes > 0) {
            return readLarge(in, sink);
        }
        int start = in.readerIndex();
        int type = in.getUnsignedByte(start) >> 4;
        if (hasConnect == (type == MqttMessageType.CONNECT.value())) {
            return violation(
                    hasConnect ? "a second CONNECT" : "the first packet is no CONNECT; this port is for MQTT",
                    CloseReason.PROTOCOL_VIOLATION,
                    sink);
        }
        int headerBytes = 1;
        int bodyBytes = 0;
        for (boolean hasMore = true; hasMore; headerBytes++) {
            if (headerBytes == HEADER_BYTES_MAX) {
                return violation(
                        "the length of a packet has more than four bytes", CloseReason.PROTOCOL_VIOLATION, sink);
            } else if (headerBytes == in.readableBytes()) {
                awaited = headerBytes + 1;
                return false;
            }
            byte digit = in.getByte(start + headerBytes);
            bodyBytes |= (digit & 0x7f) << (7 * (headerBytes - 1));
            hasMore = digit < 0;
        }
        if (bodyBytes > CONTROL_BYTES_MAX + (type == MqttMessageType.PUBLISH.value() ? payloadBytesMax : 0)) {
            return violation(
                    "maximum payload exceeded: a packet of " + bodyBytes + " bytes",
                    CloseReason.PAYLOAD_EXCEEDED,
                    sink);
        }
        awaited = headerBytes + bodyBytes;
        if (largePayloads != null && Math.min(bodyBytes, payloadBytesMax) > ChunkedBuffer.SMALL_BYTES_MAX) {
            largeHeaderBytes = headerBytes;
            return true;
        } else if (in.readableBytes() < awaited) {
            return false;
        } else if (!hasConnect
                && !PROTOCOL.equals(in.slice(start + headerBytes, Math.min(bodyBytes, PROTOCOL.capacity())))) {
            return violation("unacceptable protocol version; use MQTT 3.1.1", CloseReason.BAD_PROTOCOL_VERSION, sink);
        }
        hasConnect = true;
        if (!tryExecute(in.readSlice(awaited), null, sink)) {
            in.readerIndex(start);
            pause();
        }
        return true;
    }

    private boolean readLarge(ByteBuf in, Sink sink) {
        ByteBuf whole = postponed;
        postponed = null;
        if (whole != null) {
            in.skipBytes(1);
        } else {
            whole = requireNonNull(largePayloads).collect(in, awaited, Math.min(awaited, payloadBytesMax));
        }
        if (whole == null) {
            return false;
        }
        try {
            // The codec would copy the chunks, so it gets the packet without its payload.
            boolean hasPacketId = (whole.getByte(0) & QOS_BITS) != 0;
            int fieldBytes = Short.BYTES + whole.getUnsignedShort(largeHeaderBytes) + (hasPacketId ? Short.BYTES : 0);
            byte[] head = new byte[1 + Varints.size(fieldBytes) + fieldBytes];
            head[0] = whole.getByte(0);
            whole.getBytes(largeHeaderBytes, head, Varints.write(fieldBytes, head, 1), fieldBytes);
            int payloadStart = largeHeaderBytes + fieldBytes;
            if (tryExecute(Unpooled.wrappedBuffer(head), whole.slice(payloadStart, awaited - payloadStart), sink)) {
                largeHeaderBytes = 0;
            } else {
                postponed = whole.retain();
                in.readerIndex(in.readerIndex() - 1);
                pause();
            }
            return true;
        } finally {
            whole.release();
        }
    }

    /** Returns false if the sink has postponed the packet. */
    private boolean tryExecute(ByteBuf whole, @Nullable ByteBuf largePayload, Sink sink) {
        EmbeddedChannel decoder = DECODER.get();
        decoder.writeInbound(whole.retain());
        MqttMessage packet = decoder.readInbound();
        try {
            if (packet == null
                    || packet.decoderResult().isFailure()
                    || whole.isReadable()
                    || !decoder.inboundMessages().isEmpty()) {
                DECODER.remove(); // it is not at the beginning of a packet
                decoder.finishAndReleaseAll();
                return violation(
                        "a malformed packet of type " + (whole.getUnsignedByte(0) >> 4),
                        CloseReason.PROTOCOL_VIOLATION,
                        sink);
            }
            MqttMessage complete = largePayload == null ? packet : ((MqttPublishMessage) packet).replace(largePayload);
            if (complete instanceof MqttPublishMessage publish
                    && publish.payload().readableBytes() > payloadBytesMax) {
                return violation(
                        "maximum payload exceeded: " + publish.payload().readableBytes() + " vs " + payloadBytesMax,
                        CloseReason.PAYLOAD_EXCEEDED,
                        sink);
            }
            return sink.tryExecute(complete, awaited);
        } finally {
            ReferenceCountUtil.release(packet);
        }
    }

    private boolean violation(String details, CloseReason reason, Sink sink) {
        stop();
        sink.onViolation(details, reason);
        return true;
    }
}
