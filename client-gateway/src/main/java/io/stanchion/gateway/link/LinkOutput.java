package io.stanchion.gateway.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.stanchion.gateway.connection.EventLoopContext;
import io.stanchion.gateway.connection.OutboundBuffer;
import io.stanchion.gateway.connection.QueuedDelivery;
import io.stanchion.gateway.connection.limits.ConnectionLimits;
import io.stanchion.gateway.connection.status.SingleWriterCounter;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.link.wire.InterestLine;
import io.stanchion.gateway.link.wire.LinkJson;
import io.stanchion.gateway.link.wire.LinkParser;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.link.wire.LinkWriter;
import io.stanchion.gateway.service.RateLimitedLog;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes to one link. Any thread may send; the link's event loop owns the writer and the buffer.
 *
 * <p>Other threads use the queue of that loop, and reserve their bytes in the buffer first. The loop itself writes directly only if nothing is
 * queued for this link. So if one send happens before another, on whichever threads, the lines have that order: the interest in a reply precedes
 * its request. A send never runs other work, so it is safe under the lock of a router.
 */
final class LinkOutput {
    private static final Logger log = LoggerFactory.getLogger(LinkOutput.class);

    private static final RateLimitedLog longLines = new RateLimitedLog(log::warn);

    final SingleWriterCounter messages = new SingleWriterCounter();
    final SingleWriterCounter bytes = new SingleWriterCounter();
    final AtomicLong oversized = new AtomicLong();

    private final Link link;
    private final EventLoopContext loopContext;
    private final OutboundBuffer outbound;
    private final LinkWriter writer;
    private final int lineMaxBytes;
    private final AtomicBoolean hasLoggedOversized = new AtomicBoolean();
    private volatile boolean withHeaders;
    private volatile long payloadMaxBytes = Long.MAX_VALUE;

    LinkOutput(Link link, Channel socket, ConnectionLimits limits) {
        this.link = link;
        this.loopContext = link.loopContext();
        this.outbound = new OutboundBuffer(socket, loopContext, limits, link::abort);
        this.writer = new LinkWriter(link.protocol());
        this.lineMaxBytes = LinkParser.lineMaxBytes(limits.controlLineMaxBytes());
    }

    OutboundBuffer buffer() {
        return outbound;
    }

    LinkWriter writer() {
        return writer;
    }

    /** A leaf node ends its link at a message above its limit, and does not tell that limit in CONNECT. Most likely it is this node's. */
    void acceptPeerLimits(LinkJson json, int ownPayloadMaxBytes) {
        withHeaders = json.flag("headers");
        long told = json.number("max_payload");
        if (told > 0 && link.protocol() != LinkProtocol.ROUTE) {
            payloadMaxBytes = told;
        } else if (link.protocol() == LinkProtocol.LEAF) {
            payloadMaxBytes = ownPayloadMaxBytes;
        }
    }

    /** Returns false, and counts the message, if it is too large for the other server. */
    boolean checkSize(Message message) {
        int contentBytes = LinkWriter.contentBytes(message, withHeaders);
        if (contentBytes <= payloadMaxBytes) {
            return true;
        }
        oversized.incrementAndGet();
        if (!hasLoggedOversized.getAndSet(true)) {
            log.warn(
                    "{} - skipped a message of {} bytes to the other server, because max_payload is {} there;"
                            + " further ones are only counted",
                    link,
                    contentBytes,
                    payloadMaxBytes);
        }
        return false;
    }

    void send(byte[] line) {
        sendLine(line.length, () -> outbound.append(line));
    }

    void send(InterestLine line) {
        int lineBytes = length(line.spokeCluster())
                + length(line.account())
                + line.pattern().length()
                + length(line.queue());
        sendLine(lineBytes, () -> {
            writer.encode(line);
            if (checkLine("a subscription")) {
                outbound.append(writer.array(), writer.length());
            }
            writer.shrink();
        });
    }

    private void sendLine(int lineBytes, Runnable write) {
        int budgetBytes = lineBytes + 2 * OutboundBuffer.OVERHEAD_BYTES;
        if (link.isClosed()) {
            return;
        }
        if (mayWriteNow()) {
            write.run();
        } else if (outbound.tryReserve(budgetBytes)) {
            loopContext.enqueue(new QueuedLine(outbound, budgetBytes, write));
        }
    }

    void send(@Nullable Subject spokeCluster, @Nullable Subject account, Message message, List<Subject> queues) {
        if (link.isClosed() || !checkSize(message)) {
            return;
        }
        if (mayWriteNow()) {
            write(spokeCluster, account, message, queues);
            return;
        }
        int budgetBytes = QueuedDelivery.budgetBytes(message) + queues.size() * Long.BYTES;
        if (outbound.tryReserve(budgetBytes)) {
            message.content().retain();
            loopContext.enqueue(
                    new QueuedMessage(this, budgetBytes, spokeCluster, account, message, List.copyOf(queues)));
        }
    }

    private boolean mayWriteNow() {
        return loopContext.loop().inEventLoop() && !outbound.hasReserved();
    }

    private void write(
            @Nullable Subject spokeCluster, @Nullable Subject account, Message message, List<Subject> queues) {
        boolean headers = withHeaders;
        int contentBytes = LinkWriter.contentBytes(message, headers);
        writer.encode(spokeCluster, account, message, queues, headers);
        if (checkLine("a message")) {
            append(message.content(), contentBytes);
        } else {
            oversized.incrementAndGet();
        }
        writer.shrink();
    }

    private void append(ByteBuf content, int contentBytes) {
        if (writer.tryAppend(content, contentBytes)) {
            outbound.append(writer.array(), writer.length());
        } else {
            outbound.append(writer.array(), writer.length(), content, contentBytes);
        }
        messages.add(1);
        bytes.add(contentBytes);
    }

    /**
     * The other server would end the link at a line above its limit, which most likely is this node's. A line that a leaf node was allowed to send
     * gets longer on a route, and so does a line with the queue groups of many clients.
     */
    private boolean checkLine(String what) {
        boolean fits = writer.length() <= lineMaxBytes;
        if (!fits) {
            longLines.write(
                    "{} - skipped {} whose line has {} bytes; use shorter names, or raise max_control_line on both sides",
                    link,
                    what,
                    writer.length());
        }
        return fits;
    }

    private static int length(@Nullable Subject name) {
        return name == null ? 0 : name.length();
    }

    private record QueuedLine(OutboundBuffer outbound, int budgetBytes, Runnable append) implements QueuedDelivery {
        @Override
        public int write() {
            append.run();
            return 1;
        }
    }

    /** Retains the content. */
    private record QueuedMessage(
            LinkOutput output,
            int budgetBytes,
            @Nullable Subject spokeCluster,
            @Nullable Subject account,
            Message message,
            List<Subject> queues)
            implements QueuedDelivery {
        @Override
        public OutboundBuffer outbound() {
            return output.outbound;
        }

        @Override
        public int write() {
            output.write(spokeCluster, account, message, queues);
            message.content().release();
            return 1;
        }
    }
}
