package io.stanchion.gateway.wire;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.ReferenceCountUtil;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Parses the bytes of one client and calls a {@link NatsSink}. An operation may be split over several reads. Owned by one event loop.
 *
 * <p>The line of an operation is copied into an array, and a payload is not copied. Code that reads single bytes from a buffer of Netty is
 * many times slower until the JIT has fully optimized it, which takes minutes on a lightly loaded node.
 */
public final class NatsParser extends IncrementalParser<NatsSink> {
    private static final byte LF = '\n';
    private static final byte CR = '\r';
    private static final int ARGUMENTS_MAX = 5;
    /** A line with more blanks than this before its arguments is too long. */
    private static final int BLANKS_MAX = 1024;
    /** How much of an unknown operation is logged. */
    private static final int SNIPPET_MAX = 32;

    private static final int LINE_SNIPPET_MAX = 128;
    /** A longer line, such as CONNECT, gets a temporary array. */
    private static final int LINE_BYTES = 256;

    private int controlLineMax;
    private int payloadMax;
    /** The current line. Unless it is long, it remains here until its payload is complete. */
    private byte[] line = new byte[LINE_BYTES];
    /** Start and end of each argument in the line. */
    private final int[] arguments = new int[2 * ARGUMENTS_MAX];

    private final PublishFrame frame = new PublishFrame();

    private State state = State.CONTROL_LINE;
    private boolean headersAllowed;
    private boolean postponed;
    /** Bytes of the control line which are known to hold no LF. */
    private int scanned;

    private @Nullable LargePayloadCollector largePayloads;
    private int argumentCount;
    /** Length of the PUB or HPUB line whose payload is incomplete. */
    private int lineLength;

    private int contentLength;
    private int headerLength;
    private int sizeCount;

    private enum State {
        CONTROL_LINE, // PUB foo 5\r\n <here> hello\r\n
        PAYLOAD, // hello\r\n <here>
        LARGE_PAYLOAD
    }

    public NatsParser(ByteBufAllocator allocator, int controlLineMax, int payloadMax) {
        super(allocator);
        this.controlLineMax = controlLineMax;
        this.payloadMax = payloadMax;
    }

    /** Changes the limits for subsequent input. */
    public void limit(int newControlLineMax, int newPayloadMax) {
        controlLineMax = newControlLineMax;
        payloadMax = newPayloadMax;
    }

    /** Without a collector, large payloads are read like small ones. */
    public void collectWith(LargePayloadCollector collector) {
        largePayloads = collector;
    }

    /** Whether HPUB is acceptable from here on. */
    public void allowHeaders(boolean allowed) {
        headersAllowed = allowed;
    }

    /** Pauses before the publish that the sink is handling, so that the sink gets it again after {@link #resume}. To be called by the sink. */
    public void postponePublish() {
        pause();
        postponed = true;
    }

    @Override
    protected int awaitedBytes() {
        return state == State.PAYLOAD ? lineLength + contentLength + 2 : UP_TO_LINE_END;
    }

    @Override
    protected void releaseLongLine() {
        if (line.length > LINE_BYTES) {
            line = Arrays.copyOf(line, LINE_BYTES);
        }
    }

    @Override
    protected boolean step(ByteBuf in, NatsSink sink) {
        return switch (state) {
            case CONTROL_LINE -> readControlLine(in, sink);
            case PAYLOAD -> readPayload(in, sink);
            case LARGE_PAYLOAD -> readLargePayload(in, sink);
        };
    }

    private boolean readControlLine(ByteBuf in, NatsSink sink) {
        int start = in.readerIndex();
        int end = findLineEnd(in, start);
        if (end < 0) {
            return awaitControlLine(in, sink);
        }
        scanned = 0;
        Verb verb = Verb.of(line, end);
        if (verb == null || (verb.needsBlank() && !isBlank(line[verb.length()]))) {
            return violation(ProtocolViolation.UNKNOWN_OPERATION, unknown(in, start), sink);
        }
        int argumentsStart = skipBlanks(verb.length(), end);
        int argumentsEnd = end > argumentsStart && line[end - 1] == CR ? end - 1 : end;
        if (isTooLong(verb, argumentsStart, argumentsEnd) && !verb.ignoresRest()) {
            return violation(ProtocolViolation.CONTROL_LINE_TOO_LONG, tooLong(verb, in, start + argumentsStart), sink);
        }
        lineLength = end + 1;
        return switch (verb) {
            case PUB -> beginPayload(argumentsStart, argumentsEnd, 1, sink);
            case HPUB ->
                headersAllowed
                        ? beginPayload(argumentsStart, argumentsEnd, 2, sink)
                        : violation(ProtocolViolation.BAD_ARGUMENTS, "message headers not supported", sink);
            default -> {
                in.readerIndex(start + end + 1);
                yield readSimple(verb, argumentsStart, argumentsEnd, sink);
            }
        };
    }

    /** Copies the line, and returns the length before its LF; -1 if there is none yet. Most lines are short, and are copied first and searched then. */
    private int findLineEnd(ByteBuf in, int start) {
        int readable = in.readableBytes();
        int copied = Math.min(readable, LINE_BYTES);
        byte[] bytes = line; // the C1 compiler would reload the field for each byte
        in.getBytes(start, bytes, 0, copied);
        for (int i = scanned; i < copied; i++) {
            if (bytes[i] == LF) {
                return i;
            }
        }
        int lineFeed = in.indexOf(start + Math.max(scanned, copied), in.writerIndex(), LF);
        if (lineFeed < 0) {
            return -1;
        }
        copyLine(in, start, lineFeed - start + 1);
        return lineFeed - start;
    }

    private void copyLine(ByteBuf in, int start, int length) {
        if (length > line.length) {
            line = new byte[length];
        }
        in.getBytes(start, line, 0, length);
    }

    private boolean readSimple(Verb verb, int from, int to, NatsSink sink) {
        switch (verb) {
            case SUB -> readSub(from, to, sink);
            case UNSUB -> readUnsub(from, to, sink);
            case PING -> sink.onPing();
            case PONG -> sink.onPong();
            case CONNECT -> sink.onConnect(Arrays.copyOfRange(line, from, to));
            case INFO -> sink.onInfo(Arrays.copyOfRange(line, from, to));
            case ERR -> violation(ProtocolViolation.REMOTE_ERROR, "Client Error " + text(from, to), sink);
            default -> {} // +OK says nothing
        }
        return true;
    }

    /** Checks an incomplete line, so that an invalid one is refused before its end arrives. */
    private boolean awaitControlLine(ByteBuf in, NatsSink sink) {
        int start = in.readerIndex();
        int available = in.readableBytes();
        copyLine(in, start, available);
        Verb verb = Verb.of(line, available);
        if (verb == null) {
            return !Verb.mayBegin(line, available)
                    && violation(ProtocolViolation.UNKNOWN_OPERATION, unknown(in, start), sink);
        }
        if (verb.ignoresRest()) {
            in.writerIndex(start + verb.length()); // drop the rest, which has no meaning and no limit
            return false;
        }
        scanned = available;
        int next = verb.length();
        if (verb.needsBlank() && available > next && !isBlank(line[next])) {
            return violation(ProtocolViolation.UNKNOWN_OPERATION, unknown(in, start), sink);
        }
        int argumentsStart = skipBlanks(next, available);
        int argumentsEnd = line[available - 1] == CR ? available - 1 : available;
        return isTooLong(verb, argumentsStart, argumentsEnd)
                && violation(ProtocolViolation.CONTROL_LINE_TOO_LONG, tooLong(verb, in, start + argumentsStart), sink);
    }

    private boolean isTooLong(Verb verb, int argumentsStart, int argumentsEnd) {
        return argumentsEnd - argumentsStart > controlLineMax || argumentsStart - verb.length() > BLANKS_MAX;
    }

    private boolean beginPayload(int from, int to, int sizes, NatsSink sink) {
        splitArguments(from, to);
        String verb = sizes == 1 ? "processPub" : "processHeaderPub";
        if (argumentCount != sizes + 1 && argumentCount != sizes + 2) {
            return badArguments(verb + " Parse Error", from, to, sink);
        }
        int total = readSize(argumentCount - 1);
        int headers = sizes == 1 ? 0 : readSize(argumentCount - 2);
        if (total == DecimalCodec.NO_NUMBER || headers == DecimalCodec.NO_NUMBER || headers > total) {
            return badArguments(verb + " Bad or Missing Size", from, to, sink);
        }
        if (total > payloadMax) {
            return violation(
                    ProtocolViolation.PAYLOAD_TOO_BIG,
                    "maximum payload exceeded: " + total + " vs " + payloadMax,
                    sink);
        }
        contentLength = total;
        headerLength = headers;
        sizeCount = sizes;
        state = total > ChunkedBuffer.SMALL_BYTES_MAX && largePayloads != null ? State.LARGE_PAYLOAD : State.PAYLOAD;
        return true;
    }

    /** The sink must not postpone such a publish. */
    private boolean readLargePayload(ByteBuf in, NatsSink sink) {
        ByteBuf whole = requireNonNull(largePayloads).collect(in, lineLength + contentLength + 2, contentLength);
        try {
            return whole != null && readPayload(whole, sink);
        } finally {
            ReferenceCountUtil.release(whole);
        }
    }

    private boolean readPayload(ByteBuf in, NatsSink sink) {
        int start = in.readerIndex();
        int contentStart = start + lineLength;
        int trailer = contentStart + contentLength;
        int present = in.writerIndex() - trailer;
        boolean bad = (present > 0 && in.getByte(trailer) != CR) || (present > 1 && in.getByte(trailer + 1) != LF);
        if (bad) {
            return violation(ProtocolViolation.UNKNOWN_OPERATION, unknown(in, trailer), sink);
        }
        if (present < 2) {
            return false;
        }
        if (lineLength > line.length) {
            copyLine(in, start, lineLength);
        }
        frame.setControlLine(line, arguments, argumentCount, sizeCount);
        frame.fill(in, contentStart, contentLength, headerLength);
        in.readerIndex(trailer + 2);
        state = State.CONTROL_LINE;
        sink.onPublish(frame);
        frame.clear();
        frame.setPostponed(postponed);
        if (postponed) {
            postponed = false;
            in.readerIndex(start);
            state = State.PAYLOAD;
        }
        return true;
    }

    private void readSub(int from, int to, NatsSink sink) {
        splitArguments(from, to);
        switch (argumentCount) {
            case 2 -> sink.onSub(argument(0), null, argument(1));
            case 3 -> sink.onSub(argument(0), argument(1), argument(2));
            default -> badArguments("processSub Parse Error", from, to, sink);
        }
    }

    private void readUnsub(int from, int to, NatsSink sink) {
        splitArguments(from, to);
        switch (argumentCount) {
            case 1 -> sink.onUnsub(argument(0), 0);
            case 2 -> sink.onUnsub(argument(0), Math.max(0, readSize(1)));
            default -> badArguments("processUnsub Parse Error", from, to, sink);
        }
    }

    private boolean badArguments(String what, int from, int to, NatsSink sink) {
        return violation(ProtocolViolation.BAD_ARGUMENTS, what + ": " + NatsLineEncoder.quoted(text(from, to)), sink);
    }

    private boolean violation(ProtocolViolation violation, String details, NatsSink sink) {
        stop();
        sink.onViolation(violation, details);
        return true;
    }

    private String unknown(ByteBuf in, int at) {
        return "Client parser ERROR, state=" + state + ", i=" + at + ": proto='" + snippet(in, at, SNIPPET_MAX)
                + "...'";
    }

    /** Nothing of a CONNECT is shown, because it may contain a password. */
    private String tooLong(Verb verb, ByteBuf in, int at) {
        String shown = verb == Verb.CONNECT ? "CONNECT" : snippet(in, at, LINE_SNIPPET_MAX);
        return "maximum control line exceeded: max_control_line " + controlLineMax + ", Buffer len "
                + in.readableBytes() + " (snip: " + shown + "...)";
    }

    private static String snippet(ByteBuf in, int at, int max) {
        int length = Math.min(max, in.writerIndex() - at);
        return NatsLineEncoder.quoted(in.toString(at, length, StandardCharsets.UTF_8));
    }

    private String text(int from, int to) {
        return new String(line, from, to - from, StandardCharsets.UTF_8);
    }

    /** Keeps the positions of five arguments at most, and counts one more, which shows that there are too many. */
    private void splitArguments(int from, int to) {
        byte[] bytes = line; // the C1 compiler would reload the field for each byte
        argumentCount = 0;
        int i = from;
        while (i < to && argumentCount <= ARGUMENTS_MAX) {
            int start = i;
            while (i < to && !isSeparator(bytes[i])) {
                i++;
            }
            if (i > start) {
                if (argumentCount < ARGUMENTS_MAX) {
                    arguments[2 * argumentCount] = start;
                    arguments[2 * argumentCount + 1] = i;
                }
                argumentCount++;
            }
            i++;
        }
    }

    private int readSize(int index) {
        return DecimalCodec.parse(line, arguments[2 * index], arguments[2 * index + 1]);
    }

    private byte[] argument(int index) {
        return Arrays.copyOfRange(line, arguments[2 * index], arguments[2 * index + 1]);
    }

    private int skipBlanks(int from, int to) {
        int i = from;
        while (i < to && isBlank(line[i])) {
            i++;
        }
        return i;
    }

    private static boolean isBlank(byte b) {
        return b == ' ' || b == '\t';
    }

    private static boolean isSeparator(byte b) {
        return b == ' ' || b == '\t' || b == CR;
    }
}
