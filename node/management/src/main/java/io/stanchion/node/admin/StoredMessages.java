package io.stanchion.node.admin;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.proto.LargeRecord;
import io.stanchion.proto.Upload;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.PeekRequest;
import io.stanchion.proto.admin.Refused;
import io.stanchion.proto.admin.StoredMessage;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.model.view.ChannelStatus;
import io.stanchion.raftsm.model.view.ReplicaView;
import io.stanchion.raftsm.store.codec.MessageReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Reads stored messages for operators, from this node's replica. Changes no position of any consumer. */
public final class StoredMessages {
    private static final int COUNT = 10;
    private static final int COUNT_MAX = 1_000;
    private static final int RANGE_MESSAGES_MAX = 256;
    private static final int BYTES_MAX = 4 << 20;
    private static final int PART_BYTES_MAX = LargeRecord.INLINE_BYTES_MAX;
    private static final long WAIT_MILLIS_MAX = 5_000;
    private static final long POLL_MILLIS = 50;

    private final ReplicaView replica;
    private final MessageReader reader;

    public StoredMessages(ReplicaView replica, MessageReader reader) {
        this.replica = replica;
        this.reader = reader;
    }

    /** Adds the messages that are asked for to a reply. Waits for the first one if the request says so. */
    void read(PeekRequest request, AdminReply.Builder reply) throws AdminException, InterruptedException {
        long end =
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(request.getWaitMillis(), WAIT_MILLIS_MAX));
        ChannelStatus channel = replica.channel(request.getChannel());
        while ((channel == null || channel.last() < channel.deleted().nextAbsent(request.getFrom()))
                && System.nanoTime() - end < 0) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            channel = replica.channel(request.getChannel());
        }
        if (channel != null && !channel.viewedStream().isEmpty()) {
            throw new AdminException(
                    Refused.INVALID,
                    "channel " + channel.name() + " is a view of the JetStream stream " + channel.viewedStream()
                            + "; read its messages through that stream");
        } else if (channel != null) {
            reply.setLastSequence(channel.last()).setChannelId(channel.id());
            read(channel, request, reply);
        }
    }

    private void read(ChannelStatus channel, PeekRequest request, AdminReply.Builder reply) {
        int count = request.hasCount() ? Math.min(request.getCount(), COUNT_MAX) : COUNT;
        long from =
                request.getFrom() == 0 ? channel.deleted().firstOfLastAbsent(channel.last(), count) : request.getFrom();
        long next = Math.max(from, channel.first());
        Page page = new Page(request, reply);
        // A seek for each message would be slow. The ranges grow, so that little is read needlessly if the messages are
        // large.
        for (int range = 1;
                next <= channel.last() && reply.getMessagesCount() < count && !page.isFull();
                range = Math.min(2 * range, RANGE_MESSAGES_MAX)) {
            long last = Math.min(channel.last(), next + Math.min(range, count - reply.getMessagesCount()) - 1);
            reader.read(channel.id(), next, last, page);
            next = channel.deleted().nextAbsent(last + 1);
        }
    }

    /** Adds messages to a reply until it is full. Of a large message it reads only the chunks that the request asks for. */
    private final class Page implements MessageReader.ReferenceSink {
        private final AdminReply.Builder reply;
        private final long start;
        private final long end;
        private long bytes;

        Page(PeekRequest request, AdminReply.Builder reply) {
            long wanted = Integer.toUnsignedLong(request.getBytes());
            this.reply = reply;
            this.start = Integer.toUnsignedLong(request.getOffset());
            this.end = start + (wanted == 0 ? PART_BYTES_MAX : Math.min(wanted, PART_BYTES_MAX));
        }

        boolean isFull() {
            return bytes >= BYTES_MAX;
        }

        @Override
        public void onMessage(long sequence, long timestampNanos, ByteString record) {
            if (!isFull()) {
                MsgProto stored = parse(record);
                add(header(sequence, timestampNanos, stored)
                        .setSize(stored.getData().size())
                        .setData(part(stored.getData(), 0)));
            }
        }

        @Override
        public void onLargeMessage(long sequence, long timestampNanos, LargeRecord record) {
            if (isFull()) {
                return;
            }
            List<ByteString> parts = new ArrayList<>();
            reader.read(
                    record.dataId(),
                    start / Upload.CHUNK_BYTES + 1,
                    (end - 1) / Upload.CHUNK_BYTES + 1,
                    (number, nanos, chunk) -> parts.add(part(chunk, (number - 1) * Upload.CHUNK_BYTES)));
            ByteString data = ByteString.copyFrom(parts);
            boolean isDeleted = data.size() < Math.min(end, record.dataBytes()) - start;
            if (!isDeleted) {
                add(header(sequence, timestampNanos, parse(record.reply()))
                        .setSize(record.dataBytes())
                        .setData(data));
            }
        }

        /** The bytes that were asked for, of those that begin at {@code offset} in the data. */
        private ByteString part(ByteString data, long offset) {
            int to = (int) Math.min(end - offset, data.size());
            return data.substring((int) Math.min(Math.max(0, start - offset), to), to);
        }

        private void add(StoredMessage.Builder message) {
            bytes += message.getData().size();
            reply.addMessages(message);
        }
    }

    private static StoredMessage.Builder header(long sequence, long timestampNanos, MsgProto stored) {
        return StoredMessage.newBuilder()
                .setSequence(sequence)
                .setTimeMillis(TimeUnit.NANOSECONDS.toMillis(timestampNanos))
                .setTimeNanos(timestampNanos)
                .setReply(stored.getReply());
    }

    private static MsgProto parse(ByteString record) {
        try {
            return MsgProto.parseFrom(record);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }
}
