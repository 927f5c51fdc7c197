package io.stanchion.gateway.link.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import java.util.ArrayList;
import java.util.List;

/** Parses bytes, and keeps each operation as the text that {@link LinkWriter} makes of it. */
final class RecordedOperations implements LinkSink {
    static final int LINE_MAX_BYTES = 600;
    static final int PAYLOAD_MAX_BYTES = 100;

    final List<String> operations = new ArrayList<>();
    int carriedBytesMax;
    String violationDetails = "";

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(false);
    private final LinkParser parser;
    private final LinkWriter writer;

    RecordedOperations(LinkProtocol protocol) {
        this.parser = new LinkParser(allocator, protocol, LINE_MAX_BYTES, (in, operationBytes, payloadBytes) -> {
            throw new AssertionError("no message is large");
        });
        this.writer = new LinkWriter(protocol);
    }

    RecordedOperations loggedIn() {
        parser.acceptTraffic();
        return this;
    }

    RecordedOperations withClusterInUnsubscribe() {
        parser.expectSpokeClusterInUnsubscribe();
        writer.nameSpokeClusterInUnsubscribe();
        return this;
    }

    /** Feeds the input in pieces of a size, and closes the parser. */
    RecordedOperations read(byte[] input, int pieceBytes) {
        for (int at = 0; at < input.length; at += pieceBytes) {
            parser.feed(Unpooled.wrappedBuffer(input, at, Math.min(pieceBytes, input.length - at)), this);
            carriedBytesMax = Math.max(carriedBytesMax, parser.carriedBytes());
        }
        parser.close();
        if (allocator.metric().usedHeapMemory() != 0) {
            throw new AssertionError("the parser has not released its buffers");
        }
        return this;
    }

    @Override
    public int payloadMaxBytes() {
        return PAYLOAD_MAX_BYTES;
    }

    @Override
    public void onInfo(LinkJson info) {
        operations.add(new String(LinkWriter.info(info), ISO_8859_1));
    }

    @Override
    public void onConnect(LinkJson connect) {
        operations.add(new String(LinkWriter.connect(connect), ISO_8859_1));
    }

    @Override
    public void onInterest(InterestLine line) {
        writer.encode(line);
        operations.add(written());
    }

    @Override
    public void onMessage(MessageFrame frame) {
        ByteBuf content = frame.content();
        Message message = new Message(frame.subject(), frame.reply(), frame.headerBytes(), content);
        writer.encode(frame.spokeCluster(), frame.account(), message, frame.queues(), true);
        operations.add(written() + content.toString(ISO_8859_1) + "\r\n");
    }

    private String written() {
        return new String(writer.array(), 0, writer.length(), ISO_8859_1);
    }

    @Override
    public boolean admits(Subject account, Subject sender) {
        return !sender.equals(Subject.of("DROPPED"));
    }

    @Override
    public void onOversized(MessageFrame frame) {
        operations.add("<oversized " + frame.contentLength() + ">");
    }

    @Override
    public void onPing() {
        operations.add("PING\r\n");
    }

    @Override
    public void onPong() {
        operations.add("PONG\r\n");
    }

    @Override
    public void onError(String text) {
        operations.add("<error " + text + ">");
    }

    @Override
    public void onViolation(Violation violation, String details) {
        operations.add("<" + violation + ">");
        violationDetails = details;
    }
}
