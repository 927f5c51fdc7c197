package io.stanchion.raftsm.store;

import com.google.protobuf.ByteString;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.jetstream.ExportPage;
import io.stanchion.proto.jetstream.ExportQuery;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.FilterMatches;
import io.stanchion.raftsm.model.WorkBudget;
import org.jspecify.annotations.Nullable;

/** Reads one page of messages for a backup, while apply continues. A large message takes a page for each of its chunks. For one thread. */
final class MessagePageExporter implements MessageReader.ReferenceSink {
    /** A page ends with the message that reaches this size. */
    private static final int BYTES_MAX = 256 << 10;

    private static final int MESSAGES_MAX = 2_048;

    private final StreamReader streams;
    private final MessageReader messages;
    private final ExportQuery query;
    private final ByteString defaultSubject;
    private final ExportPage.Builder page = ExportPage.newBuilder();
    private int bytes;
    private boolean isFull;

    /** The next message that the index has listed. */
    private long expected;

    private record Listed(FilterMatches matches, long last) {}

    /** @param defaultSubject for the messages that NATS Streaming has stored */
    MessagePageExporter(
            StreamReader streams,
            MessageReader messages,
            WaitingReader.Policy fetching,
            ExportQuery query,
            ByteString defaultSubject) {
        this.streams = streams;
        this.messages = new WaitingReader(messages, miss -> page.getMessagesCount() == 0 && fetching.tryAwait(miss));
        this.query = query;
        this.defaultSubject = defaultSubject;
    }

    /** Null if there is no such stream. */
    @Nullable
    ExportPage read() {
        Listed listed = streams.read(
                query.getStreamId(),
                content -> new Listed(
                        content.matches(
                                SubjectFilter.ALL,
                                query.getMessagesFrom(),
                                content.last(),
                                MESSAGES_MAX,
                                WorkBudget.step()),
                        content.last()));
        if (listed == null) {
            return null;
        }
        page.setNextSequence(listed.matches.scannedUntil() + 1);
        SequenceRanges ranges = listed.matches.ranges();
        try {
            for (int i = 0; i < ranges.ranges() && !isFull; i++) {
                read(ranges.first(i), ranges.last(i));
            }
        } catch (NotFetchedException miss) {
            if (page.getMessagesCount() == 0) {
                throw miss;
            } else if (!isFull) {
                endBefore(expected); // a page that waited for many objects would time out
            }
        }
        return (page.getNextSequence() > listed.last ? page.clearNextSequence() : page).build();
    }

    /** Reads the disk in small steps, so it reads little more than the page can take. */
    private void read(long first, long last) {
        long id = query.getStreamId();
        expected = first;
        while (expected <= last && !isFull) {
            if (messages.lastInMemory(id, expected, expected) < expected) {
                messages.preload(id, expected, last);
            }
            long end = Math.max(expected, messages.lastInMemory(id, expected, last));
            messages.read(id, expected, end, this);
            skipTo(end + 1);
        }
    }

    /** A message that the disk has lost must not look like a deleted one. */
    private void skipTo(long sequence) {
        if (expected < sequence && !isFull) {
            streams.requireDeleted(query.getStreamId(), expected, sequence - 1);
        }
        expected = sequence;
    }

    @Override
    public void onMessage(long sequence, long timestampNanos, ByteString record) {
        if (isFull) {
            return;
        }
        add(sequence, timestampNanos, record);
        bytes += record.size();
        if (bytes >= BYTES_MAX) {
            endBefore(sequence + 1);
        }
    }

    @Override
    public void onLargeMessage(long sequence, long timestampNanos, LargeMessageReference record) {
        if (isFull) {
            return;
        } else if (sequence != query.getMessagesFrom()) {
            skipTo(sequence);
            endBefore(sequence);
            return;
        }
        long number = query.getDataOffset() / LargeMessageUpload.CHUNK_BYTES + 1L;
        messages.read(record.dataId(), number, number, (index, writtenNanos, chunk) -> {
            int end = query.getDataOffset() + chunk.size();
            add(sequence, timestampNanos, record.reply()).setData(chunk);
            page.setLargeBytes(record.dataBytes()).setNextOffset(end < record.dataBytes() ? end : 0);
            endBefore(end < record.dataBytes() ? sequence : sequence + 1);
        });
    }

    private StoredMessage.Builder add(long sequence, long timestampNanos, ByteString record) {
        skipTo(sequence);
        expected++;
        StreamRecordCursor.Fields fields = StreamRecordCursor.parse(record);
        return page.addMessagesBuilder()
                .setSequence(sequence)
                .setTimeNanos(timestampNanos)
                .setSubject(fields.subject().isEmpty() ? defaultSubject : fields.subject())
                .setHeaders(fields.headers())
                .setData(fields.data());
    }

    private void endBefore(long sequence) {
        page.setNextSequence(sequence);
        isFull = true;
    }
}
