package io.stanchion.gateway.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.stanchion.gateway.connection.ConnectionLimits;
import io.stanchion.gateway.connection.OutboundBuffer;
import io.stanchion.gateway.connection.QueuedDelivery;
import io.stanchion.gateway.connection.status.SingleWriterCounter;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.router.SendWindows;
import io.stanchion.gateway.core.router.SendWindows.Window;
import io.stanchion.gateway.link.wire.InterestLine;
import io.stanchion.gateway.link.wire.LinkJson;
import io.stanchion.gateway.link.wire.LinkParser;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.link.wire.LinkWriter;
import io.stanchion.limit.Limit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes to one link. Any thread may send; the link's event loop owns the writer and the buffer.
 *
 * <p>Other threads reserve their bytes in the buffer, and use its queue of deliveries. The loop itself writes directly only if nothing is
 * queued for this link. So if one send happens before another, on whichever threads, the lines have that order: the interest in a reply precedes
 * its request. A send never runs other work, so it is safe under the lock of a router.
 *
 * <p>Publishers wait for the window of their account. If senders that cannot wait fill the buffer, a leaf link is closed as a slow consumer. A
 * link that all accounts share drops the messages of the one account instead.
 */
final class LinkOutput {

    /** Divisors of {@code max_pending}. On a shared link, other accounts wait behind each window. */
    private static final int SHARED_WINDOW_PART = 64;

    private static final int LEAF_WINDOW_PART = 16;

    final SingleWriterCounter messages = new SingleWriterCounter();
    final SingleWriterCounter bytes = new SingleWriterCounter();
    final AtomicLong oversized = new AtomicLong();

    private final Link link;
    private final SendWindows windows;
    private final LinkReceipts receipts;
    private final OutboundBuffer outbound;
    private final LinkWriter writer;
    private final int lineMaxBytes;
    private volatile boolean withHeaders;
    private volatile long payloadMaxBytes = Long.MAX_VALUE;

    private final class ReceiptTarget implements LinkReceipts.Target {
        @Override
        public long writtenPosition() {
            return outbound.writtenPosition();
        }

        @Override
        public long roundTripNanos() {
            return link.roundTripNanos();
        }

        @Override
        public void ping(Runnable onPong) {
            link.pings().pingNow(onPong);
        }

        @Override
        public void schedule(Runnable task, long delayMillis) {
            var unused = link.schedule(task, delayMillis);
        }
    }

    LinkOutput(Link link, Channel socket, ConnectionLimits limits, LongSupplier nanoTime) {
        this.link = link;
        int windowPart = link.protocol().namesAccount() ? SHARED_WINDOW_PART : LEAF_WINDOW_PART;
        long overdueNanos = link.protocol().namesAccount()
                ? Long.MAX_VALUE
                : TimeUnit.MILLISECONDS.toNanos(limits.writeDeadlineMillis());
        this.windows = new SendWindows(
                limits.pendingMaxBytes(), limits.pendingMaxBytes() / windowPart, () -> false, overdueNanos, nanoTime);
        this.outbound = new OutboundBuffer(socket, link.loopContext(), limits, link::abort);
        this.receipts = new LinkReceipts(new ReceiptTarget(), nanoTime);
        outbound.onProgress(receipts::releaseDue);
        this.writer = new LinkWriter(link.protocol());
        this.lineMaxBytes = LinkParser.lineMaxBytes(limits.controlLineMaxBytes());
    }

    OutboundBuffer buffer() {
        return outbound;
    }

    SendWindows.OfAccount windowsOf(Account account) {
        return windows.of(account.name());
    }

    /** For what the link sends by itself. */
    SendWindows.OfAccount ownWindows() {
        return windows.of("");
    }

    private void onAppended(Window window, int itemBytes) {
        long awaited = window.onSent(itemBytes);
        if (awaited > 0) {
            receipts.add(outbound.endPosition(), window, awaited);
        }
    }

    /** Appends what is queued, and lets the waiting publishers go on. */
    void close() {
        outbound.appendQueued();
        windows.close();
    }

    LinkWriter writer() {
        return writer;
    }

    /** A leaf node ends its link at a message above its limit, and does not tell that limit in CONNECT. Most likely it is this node's. */
    void acceptPeerLimits(LinkJson json, int ownPayloadMaxBytes) {
        withHeaders = json.flag("headers");
        if (link.protocol().namesAccount() && json.flag(LinkReceipts.INFO_FLAG)) {
            receipts.awaitPongs();
            windows.adaptToReceipts(receipts::shortestRoundTripNanos);
        }
        long told = json.number("max_payload");
        if (told > 0 && link.protocol() != LinkProtocol.ROUTE) {
            payloadMaxBytes = told;
        } else if (link.protocol() == LinkProtocol.LEAF) {
            payloadMaxBytes = ownPayloadMaxBytes;
        }
        link.webSocket().acceptPeerLimit(payloadMaxBytes);
    }

    /** Returns false, and counts the message, if it is too large for the other server. */
    boolean checkSize(Message message) {
        int contentBytes = LinkWriter.contentBytes(message, withHeaders);
        if (contentBytes <= payloadMaxBytes) {
            return true;
        }
        oversized.incrementAndGet();
        link.limitCounters()
                .record(
                        Limit.LINK_MESSAGE_SIZE,
                        "{} - skipped a message of {} bytes to the other server, because max_payload is {} there",
                        link,
                        contentBytes,
                        payloadMaxBytes);
        return false;
    }

    void send(byte[] line) {
        sendLine(line.length, () -> outbound.append(line));
    }

    void send(Window window, InterestLine line) {
        int lineBytes = length(line.spokeCluster())
                + length(line.account())
                + line.pattern().length()
                + length(line.queue());
        int itemBytes = lineBytes + SendWindows.ITEM_BYTES;
        window.add(itemBytes);
        sendLine(lineBytes, () -> {
            writer.encode(line);
            if (checkLine("a subscription")) {
                outbound.append(writer.array(), writer.length());
            }
            writer.shrink();
            onAppended(window, itemBytes);
        });
    }

    /** Runs {@code write} on the event loop, after everything that was sent before. */
    void sendLine(int lineBytes, Runnable write) {
        int budgetBytes = lineBytes + 2 * OutboundBuffer.OVERHEAD_BYTES;
        if (link.isClosed()) {
            return;
        }
        if (outbound.mayAppend(budgetBytes)) {
            write.run();
        } else if (outbound.tryReserve(budgetBytes)) {
            outbound.enqueue(new QueuedLine(budgetBytes, write));
        }
    }

    void send(
            Window window,
            @Nullable Subject spokeCluster,
            @Nullable Subject account,
            Message message,
            List<Subject> queues) {
        if (link.isClosed() || !checkSize(message)) {
            return;
        }
        if (account != null && !window.hasRoom()) {
            link.limitCounters()
                    .record(
                            Limit.SEND_QUEUE,
                            "{} - dropped a message of account {}, whose share of max_pending is used up; the other server reads too slowly",
                            link,
                            account);
            return;
        }
        int budgetBytes = QueuedDelivery.budgetBytes(message) + namesBytes(queues);
        if (outbound.mayAppend(budgetBytes)) {
            window.add(budgetBytes);
            write(spokeCluster, account, message, queues);
            onAppended(window, budgetBytes);
        } else if (outbound.tryReserve(budgetBytes)) {
            window.add(budgetBytes);
            message.content().retain();
            outbound.enqueue(
                    new QueuedMessage(this, window, budgetBytes, spokeCluster, account, message, List.copyOf(queues)));
        }
    }

    /** A line above the limit is skipped, so the names never take more. */
    private int namesBytes(List<Subject> queues) {
        int sum = 0;
        for (int i = 0; i < queues.size(); i++) {
            sum += queues.get(i).length();
        }
        return Math.min(sum, lineMaxBytes) + queues.size() * Long.BYTES;
    }

    private void write(
            @Nullable Subject spokeCluster, @Nullable Subject account, Message message, List<Subject> queues) {
        boolean headers = withHeaders;
        int contentBytes = LinkWriter.contentBytes(message, headers);
        writer.encode(spokeCluster, account, message, queues, headers);
        if (checkLine("a message")) {
            append(message.content(), contentBytes);
        } else if (writer.isWellFormed()) {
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
        if (!writer.isWellFormed()) {
            link.limitCounters()
                    .record(
                            Limit.MALFORMED_SUBJECT,
                            "{} - skipped {} with a subject or name that is empty or has white space",
                            link,
                            what);
            return false;
        }
        boolean fits = writer.length() <= lineMaxBytes;
        if (!fits) {
            link.limitCounters()
                    .record(
                            Limit.LINK_MESSAGE_SIZE,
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

    private record QueuedLine(int budgetBytes, Runnable append) implements QueuedDelivery {
        @Override
        public void write() {
            append.run();
        }
    }

    /** Retains the content. */
    private record QueuedMessage(
            LinkOutput output,
            Window window,
            int budgetBytes,
            @Nullable Subject spokeCluster,
            @Nullable Subject account,
            Message message,
            List<Subject> queues)
            implements QueuedDelivery {

        @Override
        public void write() {
            output.write(spokeCluster, account, message, queues);
            output.onAppended(window, budgetBytes);
            message.content().release();
        }
    }
}
