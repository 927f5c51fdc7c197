package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.record.GatewayRecord;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.row.DirtyRows;
import io.stanchion.raftsm.model.row.StoredRow;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Deduplicates the batches of one gateway. A gateway that missed a reply resends the batch, and gets the same reply.
 */
public final class ProducerState extends StoredRow {
    /** More than a gateway ever has in flight. */
    static final int REPLIES_KEPT = 8;

    private final String gateway;
    private final Deque<ByteString> replies = new ArrayDeque<>();
    private long incarnation;
    private long lastNumber;

    public ProducerState(DirtyRows changeLog, String gateway) {
        super(changeLog);
        this.gateway = gateway;
    }

    public ProducerState(DirtyRows changeLog, String gateway, GatewayRecord stored) {
        this(changeLog, gateway);
        incarnation = stored.getIncarnation();
        lastNumber = stored.getLastNumber();
        replies.addAll(stored.getRepliesList());
    }

    /** The latest known incarnation of the gateway. */
    public long incarnation() {
        return incarnation;
    }

    /** Whether the gateway has restarted since this incarnation, whose batches are then ignored. */
    public boolean isSuperseded(long sentIncarnation) {
        return sentIncarnation < incarnation;
    }

    public long expectedNumber(long sentIncarnation) {
        return sentIncarnation == incarnation ? lastNumber + 1 : 1;
    }

    /** The reply that an applied batch got; null if it is too old to be remembered. */
    public @Nullable ByteString replyTo(long number) {
        Iterator<ByteString> newestFirst = replies.descendingIterator();
        for (long n = lastNumber; newestFirst.hasNext(); n--) {
            ByteString reply = newestFirst.next();
            if (n == number) {
                return reply;
            }
        }
        return null;
    }

    public void applied(long appliedIncarnation, long number, ByteString reply) {
        if (appliedIncarnation != incarnation) {
            incarnation = appliedIncarnation;
            replies.clear();
        }
        lastNumber = number;
        if (replies.size() == REPLIES_KEPT) {
            replies.removeFirst();
        }
        replies.addLast(reply);
        changed();
    }

    @Override
    protected ChangeSet.Table table() {
        return ChangeSet.Table.GATEWAYS;
    }

    @Override
    protected ByteString key() {
        return ByteString.copyFromUtf8(gateway);
    }

    @Override
    protected ByteString value() {
        return record().addAllReplies(replies).build().toByteString();
    }

    /** Without the replies: two versions may word the same answer differently, and a quiet gateway's last replies stay for long. */
    @Override
    protected ChangeSet.Row comparable(ChangeSet.Row row) {
        return new ChangeSet.Row(row.table(), row.key(), record().build().toByteString());
    }

    private GatewayRecord.Builder record() {
        return GatewayRecord.newBuilder().setIncarnation(incarnation).setLastNumber(lastNumber);
    }
}
