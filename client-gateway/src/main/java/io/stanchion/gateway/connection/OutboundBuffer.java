package io.stanchion.gateway.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.util.internal.PlatformDependent;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.flow.AccountTimeShares;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.DeliveryQueue;
import io.stanchion.gateway.core.flow.ResumableJob;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.memory.LargeMessageMemory;
import io.stanchion.gateway.wire.MessageLine;
import io.stanchion.limit.IsolatedFaults.Unit;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queue of bytes that wait to be written to one client or link, and the limits on it. Owned by the connection's event loop; other threads
 * reserve space, and queue their deliveries. Writing takes the time of the account, see {@link AccountTimeShares}.
 *
 * <p>Protocol lines and short payloads are copied into chunks; long payloads are queued without a copy. Netty gets one batch at a time. So
 * while a client does not read, its messages accumulate here in a few full chunks, and not in Netty in thousands of small buffers.
 *
 * <p>A large message has reserved its memory, so only its overhead counts against the limit of pending bytes. Others may wait for that memory, so the
 * client must read the message within {@link ConnectionLimits#transferMillis}.
 */
public final class OutboundBuffer {
    private static final Logger log = LoggerFactory.getLogger(OutboundBuffer.class);

    /** An upper estimate of the bytes that a message needs besides its subjects and its content. */
    public static final int OVERHEAD_BYTES = 64;

    private static final int CHUNK_MIN_BYTES = 512;
    private static final int CHUNK_MAX_BYTES = 64 << 10;
    /** A slice keeps the whole buffer alive in which it arrived, so only long payloads are worth sharing. */
    private static final int SHARED_MIN_BYTES = 16 << 10;

    private static final int BATCH_MAX_BYTES = 1 << 20;

    /** A large message is copied to network buffers in pieces of this size, one for each batch. */
    private static final int PIECE_BYTES = 128 << 10;

    /** What a queued large message takes besides its shared content: a slice, a timer, and a chunk for its protocol line. */
    private static final int LARGE_OVERHEAD_BYTES = 1 << 10;

    /** With this many bytes queued, writing starts before the end of the event loop iteration. */
    private static final int EAGER_FLUSH_BYTES = 256 << 10;

    /** Publishers that can wait do so while more than this share (one eighth) of the limit is in the queue. */
    private static final int WRITABLE_SHARE = 8;

    /** The upper bound of that threshold, so that the network buffers have room for at least 64 subscribers that read slowly. */
    private static final long WRITABLE_BYTES_MAX = PlatformDependent.maxDirectMemory() / 256;

    /** Publishers must be slowed down before the {@link BufferMemoryEvictor} disconnects their subscriber. */
    private static final long SLOW_BYTES_MAX = PlatformDependent.maxDirectMemory() / 8;

    private final Channel socket;
    private final EventLoopContext loopContext;
    private final Consumer<CloseReason> drop;
    private final ConnectionLimits limits;
    private final long pendingMaxBytes;
    private final long writableBytesMax;
    private final long writeDeadlineMillis;
    private final ArrayDeque<ByteBuf> chunks = new ArrayDeque<>();
    private final DeliveryQueue<QueuedDelivery> deliveries;
    private final ResumableJob job;
    /** Appended, but not yet written to the socket. */
    private final AtomicLong pendingBytes = new AtomicLong();
    /** Reserved by other threads and not yet appended. */
    private final AtomicLong reservedBytes = new AtomicLong();

    /** The content of large messages that is not in a batch yet. Not part of {@link #pendingBytes}. */
    private final AtomicLong largeBytes = new AtomicLong();

    /** All content of large messages that was put into batches so far. */
    private long takenLargeBytes;

    /** The part of {@link #batchBytes} that is from a large message. */
    private int pieceBytes;

    private @Nullable ByteBuf tail;
    private int nextChunkBytes = CHUNK_MIN_BYTES;
    private boolean touched;
    private boolean writing;
    private long batchBytes;
    private long batchNumber;
    private boolean deadlineArmed;
    private boolean disposed;
    private @Nullable Runnable onDrained;

    /** All that has left {@link #pendingBytes} so far. */
    private long writtenBytes;

    private Runnable onProgress = () -> {};

    /** Null if the other side must read each batch within the write deadline. */
    private final @Nullable WriteProgress slowWrites;

    /** @param drop aborts the connection of a slow consumer; may be called on any thread, and more than once */
    public OutboundBuffer(
            Channel socket, EventLoopContext loopContext, ConnectionLimits limits, Consumer<CloseReason> drop) {
        this.socket = socket;
        this.loopContext = loopContext;
        this.drop = drop;
        this.limits = limits;
        this.pendingMaxBytes = limits.pendingMaxBytes();
        this.writableBytesMax = Math.min(pendingMaxBytes / WRITABLE_SHARE, WRITABLE_BYTES_MAX);
        this.writeDeadlineMillis = limits.writeDeadlineMillis();
        this.slowWrites = limits.retriesWrites() ? new WriteProgress(socket) : null;
        this.deliveries = new DeliveryQueue<>(loopContext.beforeLogin());
        this.job = new ResumableJob(loopContext.beforeLogin().output(), Backpressure.Policy.NEVER, this::writeInTurn);
    }

    /** Whether a retried write waits for the socket, although the network has taken bytes within this time. */
    public boolean isWritingSlowly(long millis) {
        return slowWrites != null && batchBytes > 0 && slowWrites.hasMoved(millis);
    }

    public void moveTo(AccountTimeShares account) {
        deliveries.moveTo(account);
        job.moveTo(account.output());
    }

    /** The position after the bytes that were appended so far. */
    public long endPosition() {
        return writtenBytes + pendingBytes.getPlain();
    }

    /** The position up to which the socket has taken the bytes. */
    public long writtenPosition() {
        return writtenBytes;
    }

    /** Sets a listener for changes of {@link #writtenPosition}. */
    public void onProgress(Runnable listener) {
        onProgress = listener;
    }

    /** Any thread. */
    public long pendingBytes() {
        return bufferBytes() + largeBytes.getOpaque();
    }

    /** Any thread: the pending bytes without those of large messages, which are not in network buffers. */
    public long bufferBytes() {
        return pendingBytes.getOpaque() + reservedBytes.get();
    }

    int pendingChunks() {
        return chunks.size() + (tail == null ? 0 : 1) + (batchBytes == 0 ? 0 : 1);
    }

    /** Any thread: whether a publisher that can wait may send more. */
    public boolean isWritable() {
        return pendingBytes() < writableBytesMax && !deliveries.account().isFull();
    }

    /** Any thread: reserves space for a delivery that is appended later. Returns false, and aborts the connection, for a slow consumer. */
    public boolean tryReserve(int bytes) {
        long after = reservedBytes.addAndGet(bytes) + pendingBytes.getOpaque();
        if (after > pendingMaxBytes) {
            reservedBytes.addAndGet(-bytes);
            drop.accept(CloseReason.SLOW_CONSUMER_PENDING_BYTES);
            return false;
        }
        reportIfSlow(after, bytes);
        return true;
    }

    /** Any thread: whether the caller may append a delivery itself. Otherwise it must reserve space, and {@link #enqueue} the delivery. */
    public boolean mayAppend(int bytes) {
        return loopContext.inEventLoop() && reservedBytes.get() == 0 && ResumableJob.hasTimeToCopy(bytes);
    }

    /** Any thread. The delivery must have reserved its space. */
    public void enqueue(QueuedDelivery delivery) {
        int weight = delivery.weight();
        if (deliveries.add(delivery, weight)) {
            loopContext.markForFlush(this);
        }
        Backpressure.onAdded(deliveries.account(), weight * OVERHEAD_BYTES);
    }

    /** Appends the deliveries that are queued now. They come first, because their publisher may have caused what is written next. */
    public void appendQueued() {
        appendQueuedWhile(bytes -> true);
    }

    private void appendQueuedWhile(IntPredicate mayContinue) {
        if (reservedBytes.get() > 0 && appendBatch(mayContinue)) {
            deliveries.takeBatch();
            appendBatch(mayContinue);
        }
    }

    /** Returns false if it was stopped. */
    private boolean appendBatch(IntPredicate mayContinue) {
        for (QueuedDelivery next = deliveries.poll(); next != null; next = deliveries.poll()) {
            reservedBytes.addAndGet(-next.budgetBytes());
            try {
                next.write();
            } catch (RuntimeException e) { // the loop has other connections to flush
                loopContext
                        .limitCounters()
                        .faults()
                        .record(Unit.CONNECTION, "closing the connection to " + socket.remoteAddress(), e);
                abort(CloseReason.WRITE_ERROR);
            }
            if (!mayContinue.test(next.budgetBytes())) {
                return false;
            }
        }
        return true;
    }

    public void append(byte[] bytes) {
        append(bytes, bytes.length);
    }

    public void append(byte[] bytes, int length) {
        if (checkPendingLimit(length)) {
            writableChunk(length).writeBytes(bytes, 0, length);
            afterAppend(length);
        }
    }

    /** Appends an encoded protocol line, the last {@code contentBytes} of the content, and a line end. */
    public void append(byte[] line, int lineBytes, ByteBuf content, int contentBytes) {
        int total = countedBytes(lineBytes, content, contentBytes);
        if (!checkPendingLimit(total)) {
            return;
        }
        if (contentBytes < SHARED_MIN_BYTES) {
            writableChunk(total)
                    .writeBytes(line, 0, lineBytes)
                    .writeBytes(content, content.writerIndex() - contentBytes, contentBytes)
                    .writeByte('\r')
                    .writeByte('\n');
        } else {
            writableChunk(lineBytes).writeBytes(line, 0, lineBytes);
            share(content, contentBytes);
        }
        afterAppend(total);
    }

    void append(Message message, MessageLine line, boolean withHeaders, byte[] sid) {
        int lineBytes = line.length(withHeaders, sid.length);
        int contentBytes = message.content().readableBytes() - (withHeaders ? 0 : message.headerBytes());
        int total = countedBytes(lineBytes, message.content(), contentBytes);
        if (!checkPendingLimit(total)) {
            return;
        }
        if (contentBytes < SHARED_MIN_BYTES) {
            line.writeWhole(writableChunk(total), message, withHeaders, sid);
        } else {
            line.write(writableChunk(lineBytes), withHeaders, sid);
            share(message.content(), contentBytes);
        }
        afterAppend(total);
    }

    /** Appends the head of an MQTT packet and the last {@code contentBytes} of the content. */
    void appendPacket(byte[] head, ByteBuf content, int contentBytes) {
        int total = countedBytes(head.length, content, contentBytes) - 2; // no line end
        if (!checkPendingLimit(total)) {
            return;
        }
        if (contentBytes < SHARED_MIN_BYTES) {
            writableChunk(total)
                    .writeBytes(head)
                    .writeBytes(content, content.writerIndex() - contentBytes, contentBytes);
        } else {
            writableChunk(head.length).writeBytes(head);
            shareContent(content, contentBytes);
        }
        afterAppend(total);
    }

    /** What a message counts against the limit of pending bytes. */
    private static int countedBytes(int lineBytes, ByteBuf content, int contentBytes) {
        boolean isLarge = contentBytes >= SHARED_MIN_BYTES && ChunkedBuffer.isChunked(content);
        return lineBytes + (isLarge ? LARGE_OVERHEAD_BYTES : contentBytes) + 2;
    }

    /** Queues the end of the content as a chunk of its own, and a line end. */
    private void share(ByteBuf content, int contentBytes) {
        shareContent(content, contentBytes);
        writableChunk(2).writeByte('\r').writeByte('\n');
    }

    private void shareContent(ByteBuf content, int contentBytes) {
        finishChunk();
        int start = content.writerIndex() - contentBytes;
        if (!content.isDirect() && !ChunkedBuffer.isChunked(content)) {
            // In the heap, no limit would count it. Netty would copy it anyway, but only when the client reads.
            chunks.add(socket.alloc().directBuffer(contentBytes).writeBytes(content, start, contentBytes));
            return;
        }
        chunks.add(content.retainedSlice(start, contentBytes));
        if (ChunkedBuffer.isChunked(content)) {
            watchLarge(contentBytes, ChunkedBuffer.reservationOf(content));
        }
    }

    /** Earlier messages extend the deadline only up to the limit of pending bytes. With many subscriptions, it would otherwise be hours away. */
    private void watchLarge(int contentBytes, LargeMessageMemory.@Nullable Reservation reservation) {
        long queuedBytes = largeBytes.addAndGet(contentBytes);
        long dueBytes = Math.min(queuedBytes, Math.max(contentBytes, pendingMaxBytes));
        long millis = limits.transferMillis(dueBytes);
        long extraMillis = slowWrites == null ? 0 : limits.linkTransferMillis(dueBytes + bufferBytes()) - millis;
        checkLarge(takenLargeBytes + queuedBytes, millis, extraMillis, reservation);
    }

    /** @param extraMillis further time, which ends when another account waits for the memory */
    private void checkLarge(
            long end, long millis, long extraMillis, LargeMessageMemory.@Nullable Reservation reservation) {
        Runnable check = () -> {
            if (takenLargeBytes >= end || disposed) {
                return;
            }
            if (extraMillis <= 0 || (reservation != null && reservation.delaysAnotherAccount())) {
                drop.accept(CloseReason.SLOW_CONSUMER_WRITE_DEADLINE);
            } else {
                checkLarge(end, limits.linkCheckMillis(), extraMillis - limits.linkCheckMillis(), reservation);
            }
        };
        var unused = loopContext.loop().schedule(check, millis, TimeUnit.MILLISECONDS);
    }

    void flush() {
        job.run();
    }

    private void writeInTurn() {
        touched = true; // the flush follows at once
        appendQueuedWhile(bytes -> ResumableJob.hasTimeToCopy(bytes) || job.mayContinue());
        touched = false;
        writeOn();
        reportDrained();
    }

    /** Runs the callback once, when everything appended has been written to the socket. */
    public void whenDrained(Runnable callback) {
        onDrained = callback;
        writeOn();
        reportDrained();
    }

    /** Any thread: ends the connection without writing the rest. */
    void abort(CloseReason reason) {
        drop.accept(reason);
    }

    /** Drops what was not handed to the socket. */
    public void dispose() {
        disposed = true;
        onDrained = null;
        if (tail != null) {
            tail.release();
            tail = null;
        }
        chunks.forEach(ByteBuf::release);
        chunks.clear();
        appendQueued(); // only releases them
    }

    private boolean checkPendingLimit(int bytes) {
        if (disposed) {
            return false;
        }
        long after = pendingBytes.getPlain() + bytes + reservedBytes.getPlain();
        if (after > pendingMaxBytes) {
            drop.accept(CloseReason.SLOW_CONSUMER_PENDING_BYTES);
            return false;
        }
        reportIfSlow(after, bytes);
        return true;
    }

    private void reportIfSlow(long queuedBytes, int addedBytes) {
        if (queuedBytes > Math.min(pendingMaxBytes / 4 * 3, SLOW_BYTES_MAX)) {
            Backpressure.onSlowSubscriber(addedBytes);
        }
    }

    private void afterAppend(int bytes) {
        assert loopContext.inEventLoop();
        long pending = pendingBytes.getPlain() + bytes;
        pendingBytes.setOpaque(pending);
        if (batchBytes == 0 && pending >= EAGER_FLUSH_BYTES && ResumableJob.hasTimeToCopy(EAGER_FLUSH_BYTES)) {
            writeOn();
        }
        if (!touched) {
            touched = true;
            loopContext.markForFlush(this);
        }
        loopContext.onBuffered(bytes);
    }

    /** The current chunk, with free space for {@code bytes}. */
    private ByteBuf writableChunk(int bytes) {
        if (tail != null && tail.readableBytes() + bytes > CHUNK_MAX_BYTES) {
            finishChunk();
        }
        if (tail == null) {
            tail = socket.alloc().directBuffer(Math.max(bytes, nextChunkBytes));
        }
        return tail;
    }

    private void finishChunk() {
        if (tail != null) {
            nextChunkBytes = Math.min(CHUNK_MAX_BYTES, Math.max(CHUNK_MIN_BYTES, powerOfTwo(tail.readableBytes())));
            chunks.add(tail);
            tail = null;
        }
    }

    private static int powerOfTwo(int bytes) {
        return Integer.highestOneBit(Math.max(1, bytes - 1)) << 1;
    }

    /** Writes batches until a write does not complete at once; {@link #onBatchWritten} then continues. */
    private void writeOn() {
        assert loopContext.inEventLoop();
        if (writing) {
            return;
        }
        writing = true;
        while (canWrite()) {
            writeBatch();
            if (canWrite() && !ResumableJob.hasTimeToCopy(BATCH_MAX_BYTES)) {
                loopContext.markForFlush(this); // compressing or encrypting a batch can take a whole turn
                break;
            }
        }
        writing = false;
        if (batchBytes > 0) {
            armDeadline();
        }
    }

    private boolean canWrite() {
        return batchBytes == 0 && !disposed && (tail != null || !chunks.isEmpty());
    }

    private void writeBatch() {
        if (chunks.isEmpty()) {
            finishChunk();
        }
        long bytes = 0;
        for (ByteBuf chunk = nextChunk(); chunk != null; chunk = nextChunk()) {
            bytes += chunk.readableBytes();
            if (bytes >= BATCH_MAX_BYTES || pieceBytes > 0 || (chunks.isEmpty() && !finishedMoreChunks())) {
                batchBytes = bytes;
                batchNumber++;
                socket.write(chunk).addListener(future -> onWritten((ChannelFuture) future));
                break;
            }
            var unused = socket.write(chunk, socket.voidPromise());
        }
        socket.flush();
    }

    private @Nullable ByteBuf nextChunk() {
        ByteBuf next = chunks.peek();
        if (next == null || !ChunkedBuffer.isChunked(next)) {
            return chunks.poll();
        }
        int count = Math.min(PIECE_BYTES, next.readableBytes());
        ByteBuf piece = socket.alloc().directBuffer(count).writeBytes(next, count);
        pieceBytes = count;
        takenLargeBytes += count;
        largeBytes.addAndGet(-count);
        if (!next.isReadable()) {
            chunks.remove().release();
            countWritten(LARGE_OVERHEAD_BYTES);
        }
        return piece;
    }

    private boolean finishedMoreChunks() {
        finishChunk();
        return !chunks.isEmpty();
    }

    /** Between the pieces of a large message, the event loop serves its other sockets. */
    private void onWritten(ChannelFuture future) {
        if (pieceBytes > 0 && future.isSuccess()) {
            var unused = loopContext.loop().schedule(() -> onBatchWritten(future), 0, TimeUnit.NANOSECONDS);
        } else {
            onBatchWritten(future);
        }
    }

    private void onBatchWritten(ChannelFuture future) {
        countWritten(batchBytes - pieceBytes);
        pieceBytes = 0;
        batchBytes = 0;
        if (!future.isSuccess()) {
            log.debug("cannot write to {}: {}", socket.remoteAddress(), String.valueOf(future.cause()));
            drop.accept(CloseReason.WRITE_ERROR);
        } else if (writing) {
            reportDrained();
        } else {
            flush();
        }
    }

    private void countWritten(long bytes) {
        pendingBytes.setOpaque(pendingBytes.getPlain() - bytes);
        writtenBytes += bytes;
        onProgress.run();
    }

    private void reportDrained() {
        if (onDrained != null && batchBytes == 0 && tail == null && chunks.isEmpty()) {
            Runnable callback = onDrained;
            onDrained = null;
            callback.run();
        }
    }

    /** At most one timer runs, and only while a batch is in flight. The timer is rearmed if another batch has started meanwhile. */
    private void armDeadline() {
        if (deadlineArmed) {
            return;
        }
        deadlineArmed = true;
        if (slowWrites != null) {
            slowWrites.mark();
        }
        long number = batchNumber;
        var unused = loopContext.loop().schedule(() -> onDeadline(number), writeDeadlineMillis, TimeUnit.MILLISECONDS);
    }

    private void onDeadline(long number) {
        boolean hasMoved = isWritingSlowly(writeDeadlineMillis);
        deadlineArmed = false;
        if (batchBytes == 0 || disposed) {
            return;
        }
        if (batchNumber == number && !hasMoved) {
            drop.accept(CloseReason.SLOW_CONSUMER_WRITE_DEADLINE);
        } else {
            armDeadline();
        }
    }
}
