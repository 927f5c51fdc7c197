package io.stanchion.gateway.websocket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.zip.DataFormatException;
import org.jspecify.annotations.Nullable;

/**
 * Decodes WebSocket frames (RFC 6455, 5.2), and forwards their payload as it arrives. Frames may have any length, because they are not
 * buffered. Netty's decoder buffers each frame until it is complete, so it would need a limit, but clients send everything that they
 * published while disconnected in one frame.
 *
 * <p>While reading is paused, received frames wait here. Otherwise a small compressed input could inflate to a large one.
 */
public final class FrameReader extends ByteToMessageDecoder {
    private static final int CONTINUATION = 0;
    private static final int TEXT = 1;
    private static final int BINARY = 2;
    private static final int CLOSE = 8;
    private static final int PING = 9;
    private static final int PONG = 10;
    private static final int CONTROL_MAX_BYTES = 125;

    /** After this many inflated bytes, the event loop serves other clients. */
    private static final int BURST_BYTES = 512 << 10;

    /** Empty deflate blocks take time, but never fill a piece of output. */
    private static final int COMPRESSED_STEP_BYTES = 16 << 10;

    private final FrameWriter writer;
    private final boolean mayCompress;
    private final boolean mayOmitMask;
    private @Nullable MessageInflater messageInflater;
    private @Nullable Turns turns;

    // The message that is being read
    private boolean isMessageOpen;
    private boolean isCompressed;

    // Its present frame
    private boolean isLast;
    private long leftBytes;
    private int mask;

    /** The number of next bytes that are already unmasked but not yet inflated. */
    private int clearBytes;

    private int burst;
    private boolean isHeld;
    private boolean isResuming;
    private boolean inputEnded;
    private boolean isOver;

    /** The time that an account has for decoding. */
    public interface Turns {
        /** After false, the socket is not read until the next turn. */
        boolean mayContinue();

        void executeLater(Runnable decode);
    }

    FrameReader(FrameWriter writer, boolean mayCompress, boolean mayOmitMask) {
        this.writer = writer;
        this.mayCompress = mayCompress;
        this.mayOmitMask = mayOmitMask;
    }

    public void decodeIn(Turns ofAccount) {
        turns = ofAccount;
    }

    /** One byte of an incomplete header keeps the whole buffer in which it has arrived. */
    public int bufferBytes() {
        return internalBuffer().capacity();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        writer.onRead(() -> onRead(context));
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        // A lost connection cannot resume later. Only compressed messages are dropped then, because they could be huge.
        isHeld = !isOver
                && (!context.channel().config().isAutoRead() || (turns != null && !turns.mayContinue()))
                && (isCompressed || context.channel().isActive());
        if (isHeld) {
            return;
        }
        try {
            if (isOver) {
                in.skipBytes(in.readableBytes());
            } else if (leftBytes > 0) {
                readPayload(context, in, out);
            } else {
                readHeader(context, in);
            }
        } catch (ViolationException e) {
            isOver = true;
            writer.answer(FrameWriter.PROTOCOL_ERROR, String.valueOf(e.getMessage()));
            context.fireUserEventTriggered(new FrameViolation(String.valueOf(e.getMessage())));
        }
    }

    /** The client has violated the framing protocol. */
    private static final class ViolationException extends Exception {
        private static final long serialVersionUID = 1L;

        ViolationException(String message) {
            super(message);
        }
    }

    private static void require(boolean isMet, String otherwise) throws ViolationException {
        if (!isMet) {
            throw new ViolationException(otherwise);
        }
    }

    /** Reads nothing if the header is incomplete. A control frame is read as a whole. */
    private void readHeader(ChannelHandlerContext context, ByteBuf in) throws ViolationException {
        if (in.readableBytes() < 2) {
            return;
        }
        int start = in.readerIndex();
        int first = in.getUnsignedByte(start);
        int second = in.getUnsignedByte(start + 1);
        int opcode = first & 0x0F;
        boolean isMasked = (second & 0x80) != 0;
        int length = second & 0x7F;
        require(isMasked || mayOmitMask, "mask bit missing");
        require((first & 0x30) == 0 && ((first & 0x40) == 0 || mayCompress), "unknown extension bit");
        boolean isControl = opcode >= CLOSE;
        if (isControl) {
            require(length <= CONTROL_MAX_BYTES, "control frame length bigger than maximum allowed of 125 bytes");
            require((first & 0x80) != 0, "control frame does not have final bit set");
        }
        int lengthBytes = length == 126 ? 2 : length == 127 ? 8 : 0;
        int needed = 2 + lengthBytes + (isMasked ? 4 : 0) + (isControl ? length : 0);
        if (in.readableBytes() < needed) {
            return;
        }
        in.skipBytes(2);
        long size = lengthBytes == 0 ? length : lengthBytes == 2 ? in.readUnsignedShort() : in.readLong();
        require(size >= 0, "invalid length");
        mask = isMasked ? in.readInt() : 0;
        if (isControl) {
            readControl(context, opcode, in.readSlice(length));
        } else {
            beginFrame(opcode, (first & 0x80) != 0, (first & 0x40) != 0);
            leftBytes = size;
            endFrameIfRead();
        }
    }

    private void beginFrame(int opcode, boolean last, boolean compressed) throws ViolationException {
        if (opcode == CONTINUATION) {
            require(isMessageOpen && !compressed, "invalid continuation frame");
        } else {
            require(opcode == TEXT || opcode == BINARY, "unknown opcode " + opcode);
            require(!isMessageOpen, "new message started before final frame for previous message was received");
            isCompressed = compressed;
        }
        isMessageOpen = true;
        isLast = last;
    }

    private void endFrameIfRead() {
        if (leftBytes == 0 && isLast) {
            isMessageOpen = false;
            if (isCompressed && messageInflater != null) {
                messageInflater.endMessage();
            }
            isCompressed = false;
        }
    }

    private void readPayload(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws ViolationException {
        int length = (int) Math.min(leftBytes, in.readableBytes());
        unmask(in, clearBytes, length);
        if (isCompressed) {
            int start = in.readerIndex();
            ByteBuf inflated = inflate(in, Math.min(length, COMPRESSED_STEP_BYTES));
            out.add(inflated);
            burst += inflated.readableBytes();
            int used = in.readerIndex() - start;
            leftBytes -= used;
            clearBytes = length - used;
        } else {
            out.add(in.readRetainedSlice(length));
            leftBytes -= length;
        }
        endFrameIfRead();
        if (burst > BURST_BYTES) {
            burst = 0;
            context.fireUserEventTriggered(InflationBurstEvent.INSTANCE);
        }
    }

    /** Inflates at most one piece from the next bytes. */
    private ByteBuf inflate(ByteBuf in, int length) throws ViolationException {
        if (messageInflater == null) {
            messageInflater = new MessageInflater();
        }
        ByteBuf compressed = in.slice(in.readerIndex(), length);
        try {
            ByteBuf inflated = messageInflater.inflate(compressed);
            in.skipBytes(compressed.readerIndex());
            return inflated;
        } catch (DataFormatException e) {
            throw new ViolationException("invalid compressed data");
        }
    }

    /** Unmasks the bytes between these offsets in place. Afterwards {@link #mask} is aligned with the following byte. */
    private void unmask(ByteBuf bytes, int from, int to) {
        if (mask == 0) {
            return;
        }
        long wide = ((long) mask << 32) | (mask & 0xFFFF_FFFFL);
        int at = bytes.readerIndex() + from;
        int end = bytes.readerIndex() + to;
        for (; at + Long.BYTES <= end; at += Long.BYTES) {
            bytes.setLong(at, bytes.getLong(at) ^ wide);
        }
        for (; at < end; at++) {
            bytes.setByte(at, bytes.getByte(at) ^ (mask >>> 24));
            mask = Integer.rotateLeft(mask, Byte.SIZE);
        }
    }

    private void readControl(ChannelHandlerContext context, int opcode, ByteBuf payload) throws ViolationException {
        unmask(payload, 0, payload.readableBytes());
        switch (opcode) {
            case PING -> writer.pong(payload);
            case PONG -> {} // this server sends only NATS PINGs, never WebSocket pings
            case CLOSE -> {
                isOver = true;
                writer.answerClose(payload);
                context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
            }
            default -> throw new ViolationException("unknown opcode " + opcode);
        }
    }

    /** Netty's decoder would read on after a read without output, although reading is paused. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
        if (isHeld) {
            context.fireChannelReadComplete();
        } else {
            super.channelReadComplete(context);
        }
    }

    /** Called when reading starts or resumes. */
    private void onRead(ChannelHandlerContext context) {
        if (isHeld && !isResuming) {
            isResuming = true;
            // Deferred, because the client's handler may still be in the middle of resuming.
            Executor later = turns == null ? context.executor() : turns::executeLater;
            later.execute(() -> resume(context));
        }
    }

    private void resume(ChannelHandlerContext context) {
        isResuming = false;
        isHeld = false;
        try {
            channelRead(context, Unpooled.EMPTY_BUFFER);
            context.fireChannelReadComplete();
            if (inputEnded && !isHeld) {
                inputEnded = false;
                super.userEventTriggered(context, ChannelInputShutdownEvent.INSTANCE);
            }
        } catch (Exception e) {
            context.fireExceptionCaught(e);
        }
    }

    /** The end of the input is reported after the buffered frames. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event == ChannelInputShutdownEvent.INSTANCE && isHeld) {
            inputEnded = true;
        } else {
            super.userEventTriggered(context, event);
        }
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
        if (messageInflater != null) {
            messageInflater.close();
            messageInflater = null;
        }
    }
}
