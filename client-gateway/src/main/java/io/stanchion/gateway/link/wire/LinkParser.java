package io.stanchion.gateway.link.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.ReferenceCountUtil;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.RequestInfoHeader;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.link.wire.LinkSink.Violation;
import io.stanchion.gateway.wire.DecimalCodec;
import io.stanchion.gateway.wire.IncrementalParser;
import io.stanchion.gateway.wire.LargePayloadCollector;
import io.stanchion.gateway.wire.NatsLineEncoder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Parses the bytes of another server and calls a {@link LinkSink}. Owned by one event loop.
 *
 * <pre>
 * leaf                                 super-cluster and route                      route, for the leaf nodes of a server
 * LS+ subject [queue weight]           RS+ account subject [queue weight]           LS+ cluster account subject [queue weight]
 * LS- subject [queue]                  RS- account subject [queue]                  LS- [cluster] account subject [queue]
 * LMSG subject TARGET size             RMSG account subject TARGET size             LMSG cluster account subject TARGET headerSize size
 * HMSG subject TARGET headerSize size  HMSG account subject TARGET headerSize size
 * </pre>
 */
public final class LinkParser extends IncrementalParser<LinkSink> {
    /** A greater weight counts as this one, so that sums of weights do not overflow. */
    public static final int WEIGHT_MAX = 1 << 16;

    /** As in nats-server, the lines of servers may be this many times {@code max_control_line}. */
    private static final int LINE_FACTOR = 16;

    private static final Subject UNNAMED_CLUSTER = Subject.of("");
    private static final int CRLF_BYTES = 2;
    private static final int SNIPPET_LENGTH_MAX = 128;

    private final LinkProtocol protocol;
    private final int lineMaxBytes;
    private final LargePayloadCollector largePayloads;
    private final LinkLine line = new LinkLine();
    private final MessageFrame frame = new MessageFrame();

    private State state = State.CONTROL_LINE;
    private boolean acceptsTraffic;
    private boolean unsubscribeHasCluster;
    private int unskippedBytes;

    private enum State {
        CONTROL_LINE, // LMSG foo 5\r\n <here> hello\r\n
        PAYLOAD, // hello\r\n <here>
        /** Waits for the headers, which name the sender. They stay in the input. */
        HEADERS,
        LARGE_PAYLOAD,
        SKIPPED_PAYLOAD
    }

    /** @param lineMaxBytes includes the verb and the line end */
    public LinkParser(
            ByteBufAllocator allocator, LinkProtocol protocol, int lineMaxBytes, LargePayloadCollector largePayloads) {
        super(allocator);
        this.protocol = protocol;
        this.lineMaxBytes = lineMaxBytes;
        this.largePayloads = largePayloads;
    }

    /** The limit for the lines of a link, given that for the lines of a client. */
    public static int lineMaxBytes(int controlLineMaxBytes) {
        return (int) Math.min((long) LINE_FACTOR * controlLineMaxBytes, Integer.MAX_VALUE);
    }

    /** The heap that the parser keeps of the latest message line. */
    public long lineHeapBytes() {
        return frame.heapBytes();
    }

    /** Discards the content of the current message. No byte of it may have been read yet. */
    public void skipPayload() {
        state = State.SKIPPED_PAYLOAD;
        unskippedBytes = frame.contentLength() + CRLF_BYTES;
    }

    /** Accepts interest and messages from here on. So nobody can make this node buffer a payload before a login. */
    public void acceptTraffic() {
        acceptsTraffic = true;
    }

    /** From here on, {@code LS-} on a route names the spoke cluster, as {@code LS+} always does. */
    public void expectSpokeClusterInUnsubscribe() {
        unsubscribeHasCluster = true;
    }

    @Override
    protected boolean step(ByteBuf in, LinkSink sink) {
        return switch (state) {
            case CONTROL_LINE -> readControlLine(in, sink);
            case HEADERS -> peekAtHeaders(in, sink);
            case PAYLOAD -> readPayload(in, sink);
            case LARGE_PAYLOAD -> readLargePayload(in, sink);
            case SKIPPED_PAYLOAD -> readSkippedPayload(in);
        };
    }

    @Override
    protected int awaitedBytes() {
        return switch (state) {
            case HEADERS -> frame.headerBytes();
            case PAYLOAD -> frame.contentLength() + CRLF_BYTES;
            case CONTROL_LINE, LARGE_PAYLOAD, SKIPPED_PAYLOAD -> UP_TO_LINE_END;
        };
    }

    @Override
    protected void releaseLongLine() {
        line.shrink();
    }

    private boolean readControlLine(ByteBuf in, LinkSink sink) {
        int available = in.readableBytes();
        boolean isComplete = line.tryRead(in);
        if (!isComplete && available < LinkVerb.DECISIVE_BYTES) {
            return false;
        }
        LinkVerb verb = line.verb();
        if (verb == null) {
            fail(Violation.UNKNOWN_OPERATION, "a line does not begin with an operation between servers", sink);
        } else if (!verb.isPartOf(protocol)) {
            fail(Violation.UNKNOWN_OPERATION, verb + " belongs to another kind of link", sink);
        } else if (!acceptsTraffic && verb.needsLogin()) {
            fail(Violation.NOT_LOGGED_IN, verb + " before the end of the handshake", sink);
        } else if ((isComplete ? available - in.readableBytes() : available) > lineMaxBytes) {
            fail(
                    Violation.LINE_TOO_LONG,
                    verb + " has more than " + lineMaxBytes + " bytes; see max_control_line",
                    sink);
        } else if (isComplete) {
            readOperation(verb, sink);
        }
        return isComplete;
    }

    private void readOperation(LinkVerb verb, LinkSink sink) {
        switch (verb) {
            case LMSG, RMSG, HMSG -> beginMessage(verb, sink);
            case LEAF_SUB, LEAF_UNSUB, ROUTE_SUB, ROUTE_UNSUB -> readInterest(verb, sink);
            case PING -> sink.onPing();
            case PONG -> sink.onPong();
            case INFO -> readJson(verb, sink::onInfo, sink);
            case CONNECT -> readJson(verb, sink::onConnect, sink);
            case ERR -> sink.onError(unquoted(line.text(verb)));
            case OK, ACCOUNT_SUB, ACCOUNT_UNSUB -> {} // A+ and A- mean nothing to an interest-only gateway
        }
    }

    private void readJson(LinkVerb verb, Consumer<LinkJson> receiver, LinkSink sink) {
        LinkJson json;
        try {
            json = LinkJson.parse(line.text(verb));
        } catch (IOException e) {
            fail(Violation.BAD_ARGUMENTS, verb + " has " + e.getMessage(), sink);
            return;
        }
        receiver.accept(json);
    }

    private static String unquoted(String text) {
        boolean isQuoted = text.length() >= 2 && text.startsWith("'") && text.endsWith("'");
        return isQuoted ? text.substring(1, text.length() - 1) : text;
    }

    private void readInterest(LinkVerb verb, LinkSink sink) {
        line.split(verb);
        boolean isPlus = verb == LinkVerb.LEAF_SUB || verb == LinkVerb.ROUTE_SUB;
        boolean isOfSpoke =
                protocol == LinkProtocol.ROUTE && (verb == LinkVerb.LEAF_SUB || verb == LinkVerb.LEAF_UNSUB);
        boolean namesCluster = isOfSpoke && (isPlus || unsubscribeHasCluster);
        int patternAt = (namesCluster ? 1 : 0) + (protocol.namesAccount() ? 1 : 0);
        boolean hasQueue = line.count() == patternAt + (isPlus ? 3 : 2);
        int weight = !isPlus ? 0 : hasQueue ? line.number(patternAt + 2) : 1;
        if ((!hasQueue && line.count() != patternAt + 1) || weight == DecimalCodec.NO_NUMBER) {
            failArguments(verb, sink);
            return;
        }
        Subject pattern = line.subject(patternAt);
        if (pattern.isPattern() && pattern.tokenCount() <= Subject.PATTERN_TOKENS_MAX) {
            // Anything else is dropped. It comes from one client of the other server, and must not end the link for
            // all.
            Subject cluster = namesCluster ? line.subject(0) : UNNAMED_CLUSTER;
            sink.onInterest(new InterestLine(
                    isOfSpoke ? cluster : null,
                    protocol.namesAccount() ? line.subject(patternAt - 1) : null,
                    pattern,
                    hasQueue ? line.subject(patternAt + 1) : null,
                    Math.min(weight, WEIGHT_MAX)));
        }
    }

    private void beginMessage(LinkVerb verb, LinkSink sink) {
        line.split(verb);
        boolean isOfSpoke = protocol == LinkProtocol.ROUTE && verb == LinkVerb.LMSG;
        int prefixCount = (isOfSpoke ? 1 : 0) + (protocol.namesAccount() ? 1 : 0);
        int sizeCount = isOfSpoke || verb == LinkVerb.HMSG ? 2 : 1;
        if (!frame.readAccountAndSizes(line, prefixCount, sizeCount)) {
            failArguments(verb, sink);
            return;
        }
        Subject account = frame.account();
        if (account != null && frame.headerBytes() == 0 && !sink.admits(account, account)) {
            skipPayload();
        } else if (!frame.readSubjects(line, prefixCount, sizeCount)) {
            failArguments(verb, sink);
        } else if (frame.contentLength() > sink.payloadMaxBytes()) {
            skipPayload();
            sink.onOversized(frame);
        } else if (account == null || frame.headerBytes() == 0) {
            beginPayload();
        } else if (frame.headerBytes() > ChunkedBuffer.SMALL_BYTES_MAX) {
            admitOrSkip(RequestInfoHeader.UNKNOWN_ACCOUNT, sink);
        } else {
            state = State.HEADERS;
        }
    }

    private boolean peekAtHeaders(ByteBuf in, LinkSink sink) {
        if (in.readableBytes() < frame.headerBytes()) {
            return false;
        }
        admitOrSkip(
                RequestInfoHeader.importerIn(
                        in.toString(in.readerIndex(), frame.headerBytes(), StandardCharsets.ISO_8859_1)),
                sink);
        return true;
    }

    private void admitOrSkip(@Nullable Subject importer, LinkSink sink) {
        Subject account = Objects.requireNonNull(frame.account());
        if (sink.admits(account, importer == null ? account : importer)) {
            beginPayload();
        } else {
            skipPayload();
        }
    }

    private void beginPayload() {
        state = frame.contentLength() > ChunkedBuffer.SMALL_BYTES_MAX ? State.LARGE_PAYLOAD : State.PAYLOAD;
    }

    private boolean readPayload(ByteBuf in, LinkSink sink) {
        if (in.readableBytes() < frame.contentLength() + CRLF_BYTES) {
            return false;
        }
        int start = in.readerIndex();
        int trailer = start + frame.contentLength();
        if (in.getByte(trailer) != '\r' || in.getByte(trailer + 1) != '\n') {
            fail(Violation.BAD_ARGUMENTS, "a message does not end after the size in its line", sink);
            return false;
        }
        in.readerIndex(trailer + CRLF_BYTES);
        state = State.CONTROL_LINE;
        frame.setContent(in, start);
        sink.onMessage(frame);
        frame.clear();
        return true;
    }

    private boolean readLargePayload(ByteBuf in, LinkSink sink) {
        @Nullable ByteBuf whole = largePayloads.collect(in, frame.contentLength() + CRLF_BYTES, frame.contentLength());
        try {
            return whole != null && readPayload(whole, sink);
        } finally {
            ReferenceCountUtil.release(whole);
        }
    }

    private boolean readSkippedPayload(ByteBuf in) {
        int count = Math.min(unskippedBytes, in.readableBytes());
        in.skipBytes(count);
        unskippedBytes -= count;
        if (unskippedBytes == 0) {
            state = State.CONTROL_LINE;
        }
        return true;
    }

    private void failArguments(LinkVerb verb, LinkSink sink) {
        String text = line.text(verb);
        String snippet = text.substring(0, Math.min(text.length(), SNIPPET_LENGTH_MAX));
        fail(Violation.BAD_ARGUMENTS, verb + " has invalid arguments: " + NatsLineEncoder.quoted(snippet), sink);
    }

    private void fail(Violation violation, String details, LinkSink sink) {
        stop();
        sink.onViolation(violation, details);
    }
}
