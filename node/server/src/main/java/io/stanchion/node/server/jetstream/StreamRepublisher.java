package io.stanchion.node.server.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.ResumableJob;
import io.stanchion.gateway.core.flow.TimeSliceScheduler;
import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.gateway.core.memory.LargeMessageMemory;
import io.stanchion.gateway.core.memory.LargeMessageMemory.Reservation;
import io.stanchion.gateway.jetstream.RepublishSender;
import io.stanchion.limit.IsolatedFaults.Unit;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.node.server.jetstream.RepublishQueue.Entry;
import io.stanchion.node.server.jetstream.RepublishQueue.Kept;
import io.stanchion.node.server.jetstream.RepublishQueue.Spooled;
import io.stanchion.node.storage.CorruptDataException;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.raftsm.model.ReplicaEvent.MessagesToRepublish.Message;
import io.stanchion.raftsm.store.MessageReader;
import io.stanchion.raftsm.store.NotFetchedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the {@link RepublishQueue} of one stream in order. Like a client, it waits for the queues that it fills. Owned by the thread
 * {@code jetstream-republish}.
 */
final class StreamRepublisher {
    private static final long RETRY_SECONDS = 5;

    private final Context context;
    private final Owner owner;
    private final RepublishQueue queue;
    private final RepublishSender sender;
    private final ResumableJob job;

    /** For the next message, if it is large and must be read. */
    private @Nullable Reservation reservation;

    /** Whether the next message waits for memory, a file or object storage. */
    private volatile boolean isSuspended;

    /** Whether the next message waits for the window of a node, a link or other streams. */
    private volatile boolean isWindowFull;

    /** What the streams of a node share. */
    record Context(
            JetStreamParts parts,
            ScheduledExecutorService thread,
            LargeMessageMemory largeMessages,
            BooleanSupplier isLeading) {}

    StreamRepublisher(
            Context context, Owner owner, RepublishQueue queue, RepublishSender sender, TimeSliceScheduler share) {
        this.context = context;
        this.owner = owner;
        this.queue = queue;
        this.sender = sender;
        this.job = new ResumableJob(share, Backpressure.Policy.CLIENT, this::publishQueued);
        job.reportPausesTo(this::onPaused);
    }

    private void onPaused(Limit limit) {
        limitCounters()
                .record(
                        limit,
                        "republishing waits for its receivers account={} stream={}",
                        owner.account(),
                        owner.user());
        isWindowFull = limit == Limit.SEND_WINDOW;
    }

    /** Any thread. Large messages pass the window, so a slow link shows in the memory that they hold. */
    long pauseNanos(long now) {
        return queue.pauseNanos(now, isSuspended || (isWindowFull && !sender.waitsForStreams()));
    }

    /** Any thread. */
    RepublishQueue queue() {
        return queue;
    }

    String fullName() {
        return owner.account() + "/" + owner.user();
    }

    /** The {@link #fullName} of each stream that has lately got copies. Any thread. */
    Set<String> targets() {
        return sender.targets();
    }

    /** Whether no message waits here, or for another stream. Any thread. */
    boolean isIdle() {
        return queue.messages() == 0 && sender.isIdle();
    }

    void run() {
        job.run();
    }

    private LimitCounters limitCounters() {
        return context.largeMessages.limitCounters();
    }

    private void publishQueued() {
        isWindowFull = false;
        try {
            while (queue.messages() > 0 && !isSuspended && job.mayContinue()) {
                try {
                    step(Objects.requireNonNull(queue.peek()));
                } catch (IOException e) {
                    onSpoolFailure(e);
                }
            }
        } catch (Error e) { // the executor would hide it
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), e);
        }
    }

    /** A file that cannot be opened is probably intact, for example if connections have used up the file descriptors. An interrupt means that the node stops. */
    private void onSpoolFailure(IOException failure) {
        releaseReservation();
        if (failure instanceof ClosedByInterruptException) {
            isSuspended = true;
        } else if (failure instanceof FileSystemException && !(failure instanceof NoSuchFileException)) {
            limitCounters()
                    .faults()
                    .record(
                            Unit.COPY,
                            "republishing of stream " + fullName() + " waits for a file",
                            new UncheckedIOException(failure));
            isSuspended = true;
            var unused = context.thread.schedule(this::resumeLater, RETRY_SECONDS, TimeUnit.SECONDS);
        } else {
            queue.dropSpooled(failure);
        }
    }

    private void step(Entry next) throws IOException {
        try {
            if (tryPublish(next)) {
                queue.remove(next);
            }
        } catch (NotFetchedException miss) {
            isSuspended = true;
            miss.fetch(owner.account(), owner, this::resumeLater);
        } catch (RuntimeException e) {
            skip(next);
            onFault(e);
        }
    }

    /** Any thread. */
    private void resumeLater() {
        context.thread.execute(() -> {
            isSuspended = false;
            job.run();
        });
    }

    private void skip(Entry failed) {
        releaseReservation();
        queue.remove(failed);
        queue.release(failed);
    }

    private void onFault(RuntimeException fault) {
        if (!CorruptDataException.reasonIn(fault).isEmpty()) {
            context.parts.onLeaderFault().accept("a message cannot be republished", fault);
        } else if (context.isLeading.getAsBoolean()) {
            limitCounters()
                    .faults()
                    .record(Unit.COPY, "a message of stream " + fullName() + " is not republished", fault);
        }
    }

    /** Returns false if the message must wait for memory. After false or an exception, its own memory is not released. */
    private boolean tryPublish(Entry entry) throws IOException {
        StreamConfig config = entry.config();
        Message message = entry.message();
        Runnable release = () -> queue.release(entry);
        ByteString keptData = entry instanceof Kept kept ? kept.data() : null;
        ByteString record = RunRecordCursor.first(message.run());
        LargeMessageReference large = LargeMessageReference.tryParse(record);
        StreamRecordCursor.Fields fields = StreamRecordCursor.parse(large == null ? record : large.reply());
        StoredMessage head = StoredMessage.newBuilder()
                .setSequence(message.sequence())
                .setTimeNanos(message.timeNanos())
                .setSubject(fields.subject())
                .setHeaders(fields.headers())
                .build();
        int dataBytes = large == null ? fields.data().size() : large.dataBytes();
        RepublishSender.Copy copy = sender.tryPrepare(config, head, message.previous(), dataBytes);
        if (copy == null) {
            releaseReservation();
            release.run();
        } else if (config.getRepublish().getHeadersOnly()) {
            sender.publish(copy, ByteString.EMPTY, release);
        } else if (large == null) {
            sender.publish(copy, fields.data(), release);
        } else if (keptData != null) {
            sender.publish(copy, keptData, release);
        } else if (reservation == null) {
            isSuspended = true;
            reservation = context.largeMessages.reserve(owner, dataBytes, granted -> resumeLater());
            return false;
        } else {
            publishReserved(copy, readData(entry, large));
            release.run();
        }
        return true;
    }

    private @Nullable ByteString readData(Entry entry, LargeMessageReference large) throws IOException {
        return entry instanceof Spooled spooled && spooled.dataBytes() > 0
                ? queue.readData(spooled)
                : dataOf(large, context.parts.machine().messages());
    }

    private void publishReserved(RepublishSender.Copy copy, @Nullable ByteString data) {
        if (data == null) {
            releaseReservation();
            queue.onDropped(1, "their data was deleted before it could be read");
        } else {
            sender.publish(copy, data, Objects.requireNonNull(reservation));
            reservation = null;
        }
    }

    private void releaseReservation() {
        if (reservation != null) {
            reservation.release();
            reservation = null;
        }
    }

    /** Null if the message was deleted. */
    static @Nullable ByteString dataOf(LargeMessageReference large, MessageReader reader) {
        List<ByteString> chunks = new ArrayList<>();
        return reader.readData(large, chunks::add) ? ByteString.copyFrom(chunks) : null;
    }
}
