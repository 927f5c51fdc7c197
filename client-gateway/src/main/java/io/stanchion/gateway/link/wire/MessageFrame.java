package io.stanchion.gateway.link.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.wire.DecimalCodec;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An {@code LMSG}, {@code RMSG} or {@code HMSG}. The parser reuses the frame for the next message. A name that equals the name in the previous
 * message is the same object, so a run of similar messages allocates no subjects.
 */
public final class MessageFrame {
    private static final Subject NO_SUBJECT = Subject.of("");

    private @Nullable Subject spokeCluster;
    private @Nullable Subject account;
    private Subject subject = NO_SUBJECT;
    private @Nullable Subject reply;
    private List<Subject> queues = List.of();
    private int headerBytes;
    private int contentLength;
    private ByteBuf source = Unpooled.EMPTY_BUFFER;
    private int contentStart;

    /** On a route, the cluster of the leaf node that has sent the message; otherwise null. */
    public @Nullable Subject spokeCluster() {
        return spokeCluster;
    }

    /** Null on a leaf link. */
    public @Nullable Subject account() {
        return account;
    }

    public Subject subject() {
        return subject;
    }

    public @Nullable Subject reply() {
        return reply;
    }

    /** The queue groups of which one member gets the message; without duplicates. */
    public List<Subject> queues() {
        return queues;
    }

    /** Length of the header block at the start of the content; 0 if there is none. */
    public int headerBytes() {
        return headerBytes;
    }

    public int contentLength() {
        return contentLength;
    }

    /** Header block and payload, not copied. A caller that keeps the slice must retain it. */
    public ByteBuf content() {
        return contentLength == 0 ? Unpooled.EMPTY_BUFFER : source.slice(contentStart, contentLength);
    }

    /** Whether the content is in a {@link ChunkedBuffer}. */
    public boolean isLarge() {
        return source instanceof ChunkedBuffer;
    }

    /**
     * Begins to read {@code [[spokeCluster] account] subject TARGET [headerSize] size}. Returns false if the line has another form.
     *
     * @param prefixCount the number of arguments before the subject
     * @param sizeCount the number of sizes at the end
     */
    boolean readAccountAndSizes(LinkLine line, int prefixCount, int sizeCount) {
        int sizesAt = line.count() - sizeCount;
        if (sizesAt <= prefixCount) {
            return false;
        }
        contentLength = line.number(line.count() - 1);
        headerBytes = sizeCount == 1 ? 0 : line.number(sizesAt);
        if (headerBytes == DecimalCodec.NO_NUMBER || contentLength < headerBytes) {
            return false;
        }
        account = prefixCount > 0 ? line.subject(prefixCount - 1, account) : null;
        return true;
    }

    /** Reads the rest of the line, after {@link #readAccountAndSizes} with the same arguments. */
    boolean readSubjects(LinkLine line, int prefixCount, int sizeCount) {
        spokeCluster = prefixCount == 2 ? line.subject(0, spokeCluster) : null;
        subject = line.subject(prefixCount, subject);
        return readTarget(line, prefixCount + 1, line.count() - sizeCount);
    }

    /** TARGET is nothing, {@code reply}, {@code | queue...} or {@code + reply queue...}. */
    private boolean readTarget(LinkLine line, int from, int to) {
        if (to - from <= 1) {
            reply = from == to ? null : line.subject(from, reply);
            queues = List.of();
        } else if (line.is(from, '|')) {
            reply = null;
            readQueues(line, from + 1, to);
        } else if (line.is(from, '+')) {
            reply = line.subject(from + 1, reply);
            readQueues(line, from + 2, to);
        } else {
            return false;
        }
        return true;
    }

    private void readQueues(LinkLine line, int from, int to) {
        boolean isSame = queues.size() == to - from;
        for (int i = from; isSame && i < to; i++) {
            isSame = line.is(i, queues.get(i - from));
        }
        if (!isSame) {
            Set<Subject> distinct = new LinkedHashSet<>();
            for (int i = from; i < to; i++) {
                distinct.add(line.subject(i));
            }
            queues = List.copyOf(distinct);
        }
    }

    /** The heap of the names, which stay until the next message. */
    long heapBytes() {
        long bytes = heapBytes(spokeCluster) + heapBytes(account) + heapBytes(subject) + heapBytes(reply);
        for (int i = 0; i < queues.size(); i++) {
            bytes += Long.BYTES + queues.get(i).heapBytes();
        }
        return bytes;
    }

    private static long heapBytes(@Nullable Subject name) {
        return name == null ? 0 : name.heapBytes();
    }

    void setContent(ByteBuf buffer, int start) {
        source = buffer;
        contentStart = start;
    }

    void clear() {
        source = Unpooled.EMPTY_BUFFER;
    }
}
