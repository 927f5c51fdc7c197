package io.stanchion.gateway.jetstream;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.stanchion.gateway.core.JetStreamDelivery;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.proto.StreamSources;
import io.stanchion.proto.jetstream.StoredMessage;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Receives the response to one request for a consumer, and the deliveries of that consumer. It keeps the messages until the log has them.
 * Thread-safe.
 *
 * <p>Invariant: the accepted deliveries have the consumer sequences 1, 2, 3 and so on, so none is missing. After a gap it accepts nothing.
 */
final class OriginSession implements Subscriber {
    private static final int MESSAGE_OVERHEAD_BYTES = 256;
    private static final int RESPONSE_BYTES_MAX = 256 << 10;

    /** Of the subject and the headers, which must fit into one command also if the data does not. */
    private static final int HEAD_BYTES_MAX = 256 << 10;

    private static final int FLOW_SUBJECT_BYTES_MAX = 1024;

    /** An ack subject has this many tokens, or two more before the stream and any number at its end. */
    private static final int ACK_TOKENS = 9;

    private final String stream;
    private final MemoryCharge charge;
    private final Runnable onChanged;

    // Guarded by this
    private final ArrayDeque<StoredMessage> messages = new ArrayDeque<>();
    private @Nullable Reply reply;
    private boolean isAnswered;
    private @Nullable FlowRequest flowRequest;
    private long consumerSequence;
    private long sequence;
    private long pending;
    private boolean isHeard;
    private boolean isEnded;
    private String problem = "";

    record Reply(String identity, ByteString json) {}

    /** The answer to this request acknowledges the deliveries up to these sequences. */
    record FlowRequest(String subject, long consumerSequence, long sequence) {}

    /** @param onChanged called on any thread; must not block */
    OriginSession(String stream, MemoryCharge charge, Runnable onChanged) {
        this.stream = stream;
        this.charge = charge;
        this.onChanged = onChanged;
    }

    boolean onReply(Message response) {
        int bytes = response.content().readableBytes();
        synchronized (this) {
            if (isAnswered || response.isPrivate() || bytes > RESPONSE_BYTES_MAX || !tryReserve(bytes)) {
                return false;
            }
            isAnswered = true;
            reply = new Reply(
                    response.headers().text(OriginApi.IDENTITY),
                    copy(response.content(), response.headerBytes(), bytes));
            charge.tryResize(charge.bytes() - response.headerBytes());
        }
        onChanged.run();
        return true;
    }

    @Override
    public boolean deliver(Message routed) {
        Message message = JetStreamDelivery.forClient(routed);
        Subject replyTo = message.reply();
        boolean isNews;
        synchronized (this) {
            if (isEnded || message.isPrivate()) {
                return false;
            }
            boolean wasEmpty = messages.isEmpty(); // otherwise the reader comes back anyway
            if (replyTo != null && JetStreamDelivery.isAckSubject(replyTo)) {
                onDelivery(message, replyTo.toString().split("\\.", -1));
            } else if (message.headerBytes() > 0
                    && message.headerBytes() == message.content().readableBytes()) {
                onStatus(message, replyTo);
            }
            isNews = wasEmpty && (!messages.isEmpty() || flowRequest != null || isEnded);
        }
        if (isNews) {
            onChanged.run();
        }
        return true;
    }

    private void onDelivery(Message message, String[] ack) {
        int at = ack.length == ACK_TOKENS ? 2 : 4;
        if (ack.length < at + 7 || !ack[at].equals(stream)) {
            return;
        }
        long stored = RequestFields.parseNumber(ack[at + 3]);
        long timeNanos = RequestFields.parseNumber(ack[at + 5]);
        Subject subject = message.subject();
        int bytes = message.content().readableBytes();
        if (RequestFields.parseNumber(ack[at + 4]) != consumerSequence + 1 || stored <= sequence) {
            isEnded = consumerSequence > 0; // before the first delivery, those from before a reset may still arrive
        } else if (stored > StreamSources.REMOTE_SEQUENCE_MAX
                || timeNanos < 0
                || subject.length() + message.headerBytes() > HEAD_BYTES_MAX) {
            isEnded = true;
            problem = "message " + stored
                    + " has an invalid sequence or time, or too large headers; delete it in the origin";
        } else if (tryReserve((long) MESSAGE_OVERHEAD_BYTES + subject.length() + bytes)) {
            messages.add(StoredMessage.newBuilder()
                    .setSequence(stored)
                    .setTimeNanos(timeNanos)
                    .setSubject(UnsafeByteOperations.unsafeWrap(subject.array()))
                    .setHeaders(copy(message.content(), 0, message.headerBytes()))
                    .setData(copy(message.content(), message.headerBytes(), bytes))
                    .build());
            consumerSequence++;
            sequence = stored;
            pending = Math.max(0, RequestFields.parseNumber(ack[at + 6]));
            isHeard = true;
        }
    }

    /** The origin cannot be paused, so a session without memory ends. The next consumer begins with a small flow control window. */
    private boolean tryReserve(long bytes) {
        if (charge.tryResize(charge.bytes() + bytes)) {
            return true;
        }
        isEnded = true;
        problem = consumerSequence > 0 ? "" : "no memory for a message of " + bytes + " bytes; raise STANCHION_HEAP";
        return false;
    }

    private static ByteString copy(ByteBuf content, int from, int to) {
        ByteString all = ByteString.EMPTY;
        for (int at = from; at < to; at += ChunkedBuffer.CHUNK_BYTES) {
            all = all.concat(UnsafeByteOperations.unsafeWrap(ByteBufUtil.getBytes(
                    content, content.readerIndex() + at, Math.min(ChunkedBuffer.CHUNK_BYTES, to - at))));
        }
        return all;
    }

    /** A heartbeat shows whether the last deliveries are missing, and repeats an open flow control request. */
    private void onStatus(Message status, @Nullable Subject replyTo) {
        long delivered = RequestFields.parseNumber(status.headers().text("Nats-Last-Consumer"));
        isHeard |= delivered == consumerSequence;
        isEnded = delivered >= 0 && delivered != consumerSequence;
        String subject = replyTo == null ? status.headers().text("Nats-Consumer-Stalled") : replyTo.toString();
        if (subject.startsWith(JetStreamAckHandler.FLOW_CONTROL)
                && subject.length() <= FLOW_SUBJECT_BYTES_MAX
                && JetStreamFieldRules.isPattern(subject)) {
            flowRequest = new FlowRequest(subject, consumerSequence, consumerSequence == 0 ? 0 : sequence);
        }
    }

    /** Returns the response once; null while there is none. */
    synchronized @Nullable Reply takeReply() {
        Reply taken = reply;
        reply = null;
        charge.tryResize(charge.bytes() - (taken == null ? 0 : taken.json.size()));
        return taken;
    }

    /** Takes the state of the consumer from the response, unless deliveries have overtaken it. */
    synchronized void begin(long delivered, long waiting) {
        if (consumerSequence == 0) {
            sequence = Math.max(0, delivered);
            pending = Math.max(0, waiting);
        }
    }

    /** Drops the messages that the log has. Returns a flow control request that may now be answered, or null. */
    synchronized @Nullable FlowRequest settle(long copied) {
        long bytes = 0;
        while (!messages.isEmpty() && messages.getFirst().getSequence() <= copied) {
            bytes += costOf(messages.removeFirst());
        }
        charge.tryResize(charge.bytes() - bytes);
        FlowRequest request = flowRequest;
        if (request == null || request.sequence > copied) {
            return null;
        }
        flowRequest = null;
        return request;
    }

    /** Ends the session if it holds more than this, and drops the newest messages except for one. */
    synchronized void shrinkTo(long bytesMax) {
        while (messages.size() > 1 && charge.bytes() > bytesMax) {
            charge.tryResize(charge.bytes() - costOf(messages.removeLast()));
            pending++;
            isEnded = true;
        }
    }

    private static long costOf(StoredMessage message) {
        return (long) MESSAGE_OVERHEAD_BYTES
                + message.getSubject().size()
                + message.getHeaders().size()
                + message.getData().size();
    }

    synchronized List<StoredMessage> oldest(long copied, int count) {
        return messages.stream()
                .filter(message -> message.getSequence() > copied)
                .limit(count)
                .toList();
    }

    synchronized boolean hasMessagesAfter(long copied) {
        return !messages.isEmpty() && messages.getLast().getSequence() > copied;
    }

    synchronized boolean isCaughtUp() {
        return pending == 0;
    }

    synchronized long lag() {
        return pending + messages.size();
    }

    /** Whether a delivery or a heartbeat has arrived since the last call. */
    synchronized boolean takeHeard() {
        boolean was = isHeard;
        isHeard = false;
        return was;
    }

    synchronized void end() {
        isEnded = true;
    }

    synchronized boolean isEnded() {
        return isEnded;
    }

    /** Why the next session may end in the same way; empty after an ordinary gap. */
    synchronized String problem() {
        return problem;
    }

    synchronized void close() {
        isEnded = true;
        isAnswered = true;
        reply = null;
        messages.clear();
        charge.release();
    }
}
