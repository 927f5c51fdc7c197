package io.stanchion.node.admin;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.PeekRequest;
import io.stanchion.proto.admin.Refused;
import io.stanchion.proto.admin.StoredMessage;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.model.view.ChannelStatus;
import io.stanchion.raftsm.model.view.ReplicaView;
import io.stanchion.raftsm.store.MessageReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Reads stored messages for operators, from this node's replica. Changes no position of any consumer. */
public final class StoredMessageReader {
    private static final int COUNT = 10;
    private static final int COUNT_MAX = 1_000;
    private static final int RANGE_MESSAGES_MAX = 256;
    private static final int BYTES_MAX = 4 << 20;
    private static final int PART_BYTES_MAX = LargeMessageReference.INLINE_BYTES_MAX;
    private static final long WAIT_MILLIS_MAX = 5_000;
    private static final long POLL_MILLIS = 50;

    private final ReplicaView replica;
    private final StreamQueries streams;
    private final JetStreamView jetStream;
    private final MessageReader reader;

    public StoredMessageReader(ReplicaView replica, StreamInventory streams, MessageReader reader) {
        this.replica = replica;
        this.streams = new StreamQueries(streams);
        this.jetStream = streams.view();
        this.reader = reader;
    }

    /** Adds the messages that are asked for to a reply. Waits for the first one if the request says so. */
    void read(PeekRequest request, AdminReply.Builder reply) throws AdminException, InterruptedException {
        long end =
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(request.getWaitMillis(), WAIT_MILLIS_MAX));
        while (!tryRead(request, reply) && System.nanoTime() - end < 0) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /** Returns false if the first message may be still to come. A channel hides a stream of the same name. */
    private boolean tryRead(PeekRequest request, AdminReply.Builder reply) throws AdminException {
        int count = request.hasCount() ? Math.min(request.getCount(), COUNT_MAX) : COUNT;
        ChannelStatus channel = replica.channel(request.getChannel());
        if (channel != null && !channel.viewedStream().isEmpty()) {
            throw new AdminException(
                    Refused.INVALID,
                    "channel " + channel.name() + " is a view of the JetStream stream " + channel.viewedStream()
                            + "; peek into that stream instead");
        } else if (channel != null) {
            reply.setLastSequence(channel.last()).setChannelId(channel.id());
            long from = request.getFrom() == 0
                    ? channel.deleted().firstOfLastAbsent(channel.last(), count)
                    : request.getFrom();
            read(channel.id(), Math.max(from, channel.first()), channel.last(), count, new Page(request, reply));
            return channel.last() >= channel.deleted().nextAbsent(request.getFrom());
        } else if (!streams.exists(request.getChannel())) {
            return false;
        }
        StoredStream stream = streams.findOne(request.getChannel());
        reply.setLastSequence(stream.state().getLastSeq()).setChannelId(stream.id());
        List<Long> sequences = jetStream.sequences(stream.id(), request.getFrom(), count);
        Page page = new Page(request, reply);
        // The store may still have deleted messages, so only consecutive sequences are read together.
        for (int start = 0, end = 1; end <= sequences.size(); end++) {
            if (end == sequences.size() || sequences.get(end) > sequences.get(end - 1) + 1) {
                read(stream.id(), sequences.get(start), sequences.get(end - 1), count, page);
                start = end;
            }
        }
        return !sequences.isEmpty() || request.getFrom() == 0;
    }

    /** A seek for each message would be slow. The ranges grow, so that little is read needlessly if the messages are large. */
    private void read(long channelId, long first, long last, int count, Page page) {
        long next = first;
        for (int range = 1;
                next <= last && page.messages() < count && !page.isFull();
                range = Math.min(2 * range, RANGE_MESSAGES_MAX)) {
            long until = Math.min(last, next + Math.min(range, count - page.messages()) - 1);
            reader.read(channelId, next, until, page);
            next = until + 1;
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

        int messages() {
            return reply.getMessagesCount();
        }

        boolean isFull() {
            return bytes >= BYTES_MAX;
        }

        @Override
        public void onMessage(long sequence, long timestampNanos, ByteString record) {
            if (!isFull()) {
                StoredMessage.Builder message = messageOf(sequence, timestampNanos, record);
                add(message.setSize(message.getData().size()).setData(part(message.getData(), 0)));
            }
        }

        @Override
        public void onLargeMessage(long sequence, long timestampNanos, LargeMessageReference record) {
            if (isFull()) {
                return;
            }
            List<ByteString> parts = new ArrayList<>();
            reader.read(
                    record.dataId(),
                    start / LargeMessageUpload.CHUNK_BYTES + 1,
                    (end - 1) / LargeMessageUpload.CHUNK_BYTES + 1,
                    (number, nanos, chunk) -> parts.add(part(chunk, (number - 1) * LargeMessageUpload.CHUNK_BYTES)));
            ByteString data = ByteString.copyFrom(parts);
            boolean isDeleted = data.size() < Math.min(end, record.dataBytes()) - start;
            if (!isDeleted) {
                add(messageOf(sequence, timestampNanos, record.reply())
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
            bytes += message.getData().size()
                    + message.getSubject().length()
                    + message.getHeaders().size();
            reply.addMessages(message);
        }
    }

    private static StoredMessage.Builder messageOf(long sequence, long timestampNanos, ByteString record) {
        ByteString ofChannel = StreamRecordCursor.withoutStreamFields(record);
        MsgProto stored = parse(ofChannel);
        StoredMessage.Builder message = StoredMessage.newBuilder()
                .setSequence(sequence)
                .setTimeMillis(TimeUnit.NANOSECONDS.toMillis(timestampNanos))
                .setTimeNanos(timestampNanos)
                .setReply(stored.getReply())
                .setData(stored.getData());
        if (ofChannel.size() < record.size()) {
            StreamRecordCursor.Fields fields = StreamRecordCursor.parse(record);
            message.setSubject(fields.subject().toStringUtf8()).setHeaders(fields.headers());
        }
        return message;
    }

    private static MsgProto parse(ByteString record) {
        try {
            return MsgProto.parseFrom(record);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }
}
