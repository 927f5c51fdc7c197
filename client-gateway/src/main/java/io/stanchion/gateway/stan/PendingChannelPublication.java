package io.stanchion.gateway.stan;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.PublishOrderBarrier;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.service.ChannelPublication;
import io.stanchion.gateway.service.ReplySender;
import io.stanchion.proto.Login;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.Varints;
import io.stanchion.proto.command.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * A publish that waits for its PubAck. Tens of thousands may wait, so it is small: the PubAck is already encoded, names are shared, and the data
 * is released as soon as the record is written. Owned by the log, one thread at a time.
 */
final class PendingChannelPublication implements ChannelPublication {
    private static final byte[] NOTHING = {};

    /** A PubMsg is kept without a copy if it is at most this fraction (a quarter) longer than its stored part. */
    private static final int SPARE_SHARE = 4;

    private static final byte REPLY_TAG = 3 << 3 | 2;
    private static final byte DATA_TAG = 4 << 3 | 2;

    private final ReplySender replies;
    private final StanCounters counters;
    private final RefusalLogger refusals;
    private final PublishOrderBarrier order;
    private final long arrivedNanos = System.nanoTime();
    private final @Nullable Subject ackTo;
    private final Login login;
    private final byte[] ack;
    private final StanPublishHandler.Channel channel;
    private final ByteString connId;
    private final StanPublishHandler.Client client;
    private final int recordBytes;
    private final int replyStart;
    private final int replyLength;
    private final int dataStart;
    private final int dataLength;

    /** Holds the reply subject and the data. Empty once the record is written, because the publication then still waits for its ack. */
    private byte[] content;

    /** A request of more than a megabyte, which keeps its memory reserved. */
    private @Nullable ByteBuf largeRequest;

    private @Nullable ByteBuf largeData;

    PendingChannelPublication(
            ReplySender replies,
            StanCounters counters,
            RefusalLogger refusals,
            PublishOrderBarrier order,
            @Nullable Subject ackTo,
            Login login,
            byte[] payload,
            StanPublishHandler.PubFields fields,
            StanPublishHandler.Channel channel,
            ByteString connId,
            StanPublishHandler.Client client) {
        this.replies = replies;
        this.counters = counters;
        this.refusals = refusals;
        this.order = order;
        this.ackTo = ackTo;
        this.login = login;
        this.ack = StanPubAckEncoder.stored(payload, fields.guidStart, fields.guidLength);
        this.channel = channel;
        this.connId = connId;
        this.client = client;
        this.recordBytes = fieldBytes(fields.replyLength) + fieldBytes(fields.dataLength);
        this.replyLength = fields.replyLength;
        this.dataLength = fields.dataLength;
        boolean isMostlyContent = payload.length - recordBytes <= recordBytes / SPARE_SHARE;
        this.replyStart = isMostlyContent ? fields.replyStart : 0;
        this.dataStart = isMostlyContent ? fields.dataStart : replyLength;
        this.content = isMostlyContent ? payload : contentOf(payload, fields);
    }

    private static byte[] contentOf(byte[] payload, StanPublishHandler.PubFields fields) {
        byte[] content = new byte[fields.replyLength + fields.dataLength];
        System.arraycopy(payload, fields.replyStart, content, 0, fields.replyLength);
        System.arraycopy(payload, fields.dataStart, content, fields.replyLength, fields.dataLength);
        return content;
    }

    /**
     * Retains a large request until the record is written, even if its data was copied. Nothing else slows down the publishers of such requests.
     *
     * @param data a slice of the request; null if the data is not large
     */
    void retain(ByteBuf request, @Nullable ByteBuf data) {
        largeRequest = request.retain();
        largeData = data;
    }

    @Override
    public @Nullable ByteBuf largeData() {
        return largeData;
    }

    void releaseContent() {
        content = NOTHING;
        if (largeRequest != null) {
            largeRequest.release();
            largeRequest = null;
            largeData = null;
        }
    }

    @Override
    public String channel() {
        return channel.fullName();
    }

    @Override
    public ByteString connId() {
        return connId;
    }

    @Override
    public String clientId() {
        return connId.isEmpty() ? client.fullName() : "";
    }

    @Override
    public String publisher() {
        return client.fullName();
    }

    @Override
    public String restrictedUser() {
        return login.restrictedUser();
    }

    @Override
    public long connectedNanos() {
        return order.connectedNanos();
    }

    /** The client libraries have one inbox for the PubAcks of a session. */
    @Override
    public int instance() {
        return connId.isEmpty() ? String.valueOf(ackTo).hashCode() << 1 | 1 : 0;
    }

    @Override
    public long linkEpoch() {
        return 0;
    }

    @Override
    public int recordBytes() {
        return recordBytes;
    }

    @Override
    public int answerBytes() {
        return ack.length;
    }

    /** An empty field is not written at all. */
    private static int fieldBytes(int length) {
        return length == 0 ? 0 : 1 + Varints.size(length) + length;
    }

    @Override
    public void writeRecord(byte[] target, int offset) {
        int data = writeField(REPLY_TAG, replyStart, replyLength, target, offset);
        writeField(DATA_TAG, dataStart, dataLength, target, data);
        releaseContent();
    }

    private int writeField(byte tag, int start, int length, byte[] target, int offset) {
        if (length == 0) {
            return offset;
        }
        target[offset] = tag;
        int position = Varints.write(length, target, offset + 1);
        System.arraycopy(content, start, target, position, length);
        return position + length;
    }

    @Override
    public void onStored() {
        counters.onStored(System.nanoTime() - arrivedNanos);
        RequestTrace.stored(refusals, client.name(), channel.name(), ack);
        if (ackTo != null) {
            replies.send(ackTo, login, ack);
        }
        order.onAnswered();
    }

    @Override
    public void onDropped() {
        releaseContent();
        order.onAnswered();
    }

    @Override
    public void onRefused(Refusal reason) {
        releaseContent();
        String error = StanErrors.of(reason);
        refusals.publish(client.name(), StanPubAckEncoder.guid(ack), channel.name(), error);
        if (ackTo != null) {
            replies.send(ackTo, login, StanPubAckEncoder.refused(ack, error));
        }
        if (reason.getCode() == Refusal.Code.OVERTAKEN) {
            order.onOvertaken();
        }
        order.onAnswered();
    }
}
