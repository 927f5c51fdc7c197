package io.stanchion.raftsm.model.row;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.record.ChunkedDataRecord;
import io.stanchion.raftsm.budget.BudgetCharge;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.budget.MemoryCost;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/** The data of a large message. The store has its chunks as runs under {@link #id}, and deletes them with this row. */
public final class ChunkedData extends StoredRow {
    private static final ByteString KEY_PREFIX = ByteString.copyFromUtf8("chunks.");

    private final DirtyRows changeLog;
    private final long id;
    private final long upload;
    private final BudgetCharge charge;

    /** The message and its dead letters. Empty until the upload has ended. */
    private final TreeSet<LargeMessages.Place> messages = new TreeSet<>();

    private int chunks;
    private int bytes;
    private long chain;
    private long writtenNanos;
    private long offloadedLast;

    ChunkedData(DirtyRows changeLog, long id, ChunkedDataRecord stored) {
        super(changeLog);
        this.changeLog = changeLog;
        this.id = id;
        upload = stored.getUpload();
        chunks = stored.getChunks();
        bytes = stored.getBytes();
        chain = stored.getChain();
        offloadedLast = stored.getOffloadedLast();
        writtenNanos = stored.getWrittenNanos();
        charge = budget().newCharge(new BudgetOwner(stored.getAccount(), stored.getUser(), stored.getSource()));
        for (int i = 0; i + 1 < stored.getMessagesCount(); i += 2) {
            messages.add(new LargeMessages.Place(stored.getMessages(i), stored.getMessages(i + 1)));
        }
        updateCharge();
    }

    /** Whether this key of the table {@link ChangeSet.Table#META} belongs to such a row. */
    public static boolean isKey(ByteString key) {
        return key.startsWith(KEY_PREFIX);
    }

    static long idOf(ByteString key) {
        return key.substring(KEY_PREFIX.size()).asReadOnlyByteBuffer().getLong();
    }

    public long id() {
        return id;
    }

    public int chunks() {
        return chunks;
    }

    /** The size of all chunks together. */
    public int bytes() {
        return bytes;
    }

    /** The chunks up to this one are in object storage. */
    public long offloadedLast() {
        return offloadedLast;
    }

    /** Returns false unless the block has the next chunks of a stored message. An upload stays local, for {@link #read}. */
    public boolean tryOffload(ObjectBlock block) {
        if (messages.isEmpty() || block.first() != offloadedLast + 1 || block.last() > chunks) {
            return false;
        }
        offloadedLast = block.last();
        changed();
        return true;
    }

    long upload() {
        return upload;
    }

    long writtenNanos() {
        return writtenNanos;
    }

    /** Who is charged for each message that has this data. */
    public BudgetOwner owner() {
        return charge.owner();
    }

    public void chargeTo(BudgetOwner owner) {
        charge.transfer(owner);
        changed();
    }

    /** Stores the next chunk. */
    public void append(ByteString chunk, long nowNanos) {
        chunks++;
        bytes += chunk.size();
        chain = fingerprint().next(chain, chunks, 1, nowNanos, chunk);
        writtenNanos = nowNanos;
        changeLog.list(new ChangeSet.PutRun(id, chunks, 1, nowNanos, RunRecordCursor.of(chunk)));
        changed();
    }

    /** Joins the chunks of an upload that has not ended. */
    public ByteString read(RunIndex store) {
        ByteBuffer joined = ByteBuffer.allocate(bytes);
        store.readUpload(id, chunk -> chunk.copyTo(joined));
        changeLog.readUndrained(id, chunk -> chunk.copyTo(joined));
        if (joined.hasRemaining()) {
            throw new IllegalStateException("upload " + upload + " lacks " + joined.remaining() + " bytes");
        }
        return UnsafeByteOperations.unsafeWrap(joined.array());
    }

    /** Passes on the channel ID and the sequence of each message that has this data. */
    public void forEachMessage(BiConsumer<Long, Long> visitor) {
        messages.forEach(message -> visitor.accept(message.channelId(), message.sequence()));
    }

    Collection<LargeMessages.Place> messages() {
        return messages;
    }

    void add(LargeMessages.Place message) {
        messages.add(message);
        updateCharge();
        changed();
    }

    void remove(LargeMessages.Place message) {
        messages.remove(message);
        updateCharge();
        changed();
    }

    private void updateCharge() {
        charge.set(messages.size() * MemoryCost.ofLargeMessage(owner().user()));
    }

    @Override
    protected void closeCharges() {
        charge.close();
    }

    @Override
    protected void drainTrims(List<ChangeSet.Trim> trims) {
        if (isDeleted()) {
            trims.add(new ChangeSet.Trim(id, Long.MAX_VALUE));
        }
    }

    @Override
    protected ChangeSet.Table table() {
        return ChangeSet.Table.META;
    }

    @Override
    protected ByteString key() {
        return KEY_PREFIX.concat(RowKeys.of(id));
    }

    @Override
    protected ByteString value() {
        ChunkedDataRecord.Builder row = ChunkedDataRecord.newBuilder()
                .setChunks(chunks)
                .setBytes(bytes)
                .setChain(chain)
                .setOffloadedLast(offloadedLast)
                .setUpload(upload)
                .setWrittenNanos(writtenNanos)
                .setAccount(owner().account())
                .setUser(owner().user())
                .setSource(owner().source());
        messages.forEach(message -> row.addMessages(message.channelId()).addMessages(message.sequence()));
        return row.build().toByteString();
    }
}
