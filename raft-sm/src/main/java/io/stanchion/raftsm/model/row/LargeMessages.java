package io.stanchion.raftsm.model.row;

import com.google.protobuf.ByteString;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.record.ChunkedDataRecord;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ChunkedData} of all channels, and of the uploads that have not ended. Data is deleted with the last message that refers to it.
 * Owned by the apply thread.
 */
public final class LargeMessages {
    /** An upload without a chunk for this time was abandoned: each proposer gives up much earlier. */
    private static final long ABANDONED_NANOS = 300_000_000_000L;

    private final DirtyRows changeLog;
    private final TreeMap<Long, ChunkedData> byId = new TreeMap<>();
    private final TreeMap<Long, ChunkedData> byUpload = new TreeMap<>();
    private final TreeMap<Place, ChunkedData> byMessage = new TreeMap<>();

    /** Where a message is stored. */
    record Place(long channelId, long sequence) implements Comparable<Place> {
        @Override
        public int compareTo(Place other) {
            int order = Long.compare(channelId, other.channelId);
            return order != 0 ? order : Long.compare(sequence, other.sequence);
        }
    }

    LargeMessages(DirtyRows changeLog) {
        this.changeLog = changeLog;
    }

    /** Adds a row for which {@link ChunkedData#isKey} holds. */
    public void restore(ByteString key, ChunkedDataRecord stored) {
        add(new ChunkedData(changeLog, ChunkedData.idOf(key), stored));
    }

    private ChunkedData add(ChunkedData data) {
        byId.put(data.id(), data);
        if (data.messages().isEmpty()) {
            byUpload.put(data.upload(), data);
        }
        data.messages().forEach(message -> byMessage.put(message, data));
        return data;
    }

    public Collection<ChunkedData> all() {
        return byId.values();
    }

    /** The data that a record refers to; null if it was deleted. */
    public @Nullable ChunkedData dataOf(LargeMessageReference record) {
        return byId.get(record.dataId());
    }

    public @Nullable ChunkedData byId(long id) {
        return byId.get(id);
    }

    /** Whether a large message of this block has chunks that are not in object storage. */
    public boolean hasLocalChunks(ObjectBlock block) {
        return byMessage
                .subMap(new Place(block.channelId(), block.first()), new Place(block.channelId(), block.last() + 1))
                .values()
                .stream()
                .anyMatch(data -> data.offloadedLast() < data.chunks());
    }

    // Uploads

    /**
     * Begins an upload, and deletes the abandoned ones.
     *
     * @param id was never used for a channel or for other data
     */
    public ChunkedData beginUpload(long number, long id, long nowNanos) {
        for (ChunkedData other : List.copyOf(byUpload.values())) {
            if (other.upload() == number || Math.abs(nowNanos - other.writtenNanos()) > ABANDONED_NANOS) {
                endUpload(other.upload());
            }
        }
        ChunkedDataRecord empty =
                ChunkedDataRecord.newBuilder().setUpload(number).build();
        return add(new ChunkedData(changeLog, LargeMessageReference.DATA_ID_MIN + id, empty));
    }

    /** The data of an upload so far; null if the upload has not begun, or has ended. */
    public @Nullable ChunkedData upload(long number) {
        return byUpload.get(number);
    }

    /** Deletes the data of an upload, unless a message was stored with it. */
    public void endUpload(long number) {
        ChunkedData data = byUpload.get(number);
        if (data != null) {
            delete(data);
        }
    }

    private void delete(ChunkedData data) {
        byUpload.remove(data.upload(), data);
        byId.remove(data.id());
        data.delete();
    }

    // Messages

    /** Called for each new run of one message. Returns the size of the data that it refers to; 0 for an ordinary message. */
    int onStored(long channelId, long sequence, ByteString records) {
        LargeMessageReference record = byId.isEmpty() ? null : LargeMessageReference.tryParseRun(records);
        ChunkedData data = record == null ? null : dataOf(record);
        if (data == null) {
            return 0;
        }
        Place message = new Place(channelId, sequence);
        byUpload.remove(data.upload(), data);
        byMessage.put(message, data);
        data.add(message);
        return data.bytes();
    }

    /** The size of the data that a message refers to; 0 for an ordinary message. */
    int bytesAt(long channelId, long sequence) {
        ChunkedData data = byMessage.isEmpty() ? null : byMessage.get(new Place(channelId, sequence));
        return data == null ? 0 : data.bytes();
    }

    /** A channel has deleted its messages from {@code start} to before {@code end}. */
    void onRemoved(long channelId, long start, long end) {
        if (byMessage.isEmpty()) {
            return;
        }
        Map<Place, ChunkedData> trimmed = byMessage.subMap(new Place(channelId, start), new Place(channelId, end));
        trimmed.forEach((message, data) -> {
            data.remove(message);
            if (data.messages().isEmpty()) {
                delete(data);
            }
        });
        trimmed.clear();
    }
}
