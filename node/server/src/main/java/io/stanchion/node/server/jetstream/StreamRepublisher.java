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
import io.stanchion.node.server.jetstream.RepublishQueue.Range;
import io.stanchion.node.storage.CorruptDataException;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.FilterMatches;
import io.stanchion.raftsm.model.ReplicaEvent.MessagesToRepublish.Message;
import io.stanchion.raftsm.model.StreamContent;
import io.stanchion.raftsm.model.WorkBudget;
import io.stanchion.raftsm.store.MessageReader;
import io.stanchion.raftsm.store.NotFetchedException;
import io.stanchion.raftsm.store.StreamReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the {@link RepublishQueue} of one stream in order. Like a client, it waits for the queues that it fills. Owned by the thread
 * {@code jetstream-republish}.
 */
final class StreamRepublisher {
    /** How many messages of a range are looked up in the index at a time. */
    private static final int PAGE_MESSAGES = 64;

    private final Context context;
    private final long streamId;
    private final Owner owner;
    private final RepublishQueue queue;
    private final RepublishSender sender;
    private final ResumableJob job;

    /** The next messages of the first range. */
    private final Queue<Position> page = new ArrayDeque<>(0);

    /** For the next message, if it is large and must be read. */
    private @Nullable Reservation reservation;

    /** Whether the next message waits for memory or for object storage. */
    private boolean isSuspended;

    /** What the streams of a node share. */
    record Context(
            JetStreamParts parts, Executor thread, LargeMessageMemory largeMessages, BooleanSupplier isLeading) {}

    /** @param previous the sequence of the message before it with the same subject */
    private record Position(long sequence, long previous) {}

    StreamRepublisher(
            Context context,
            long streamId,
            Owner owner,
            RepublishQueue queue,
            RepublishSender sender,
            TimeSliceScheduler share) {
        this.context = context;
        this.streamId = streamId;
        this.owner = owner;
        this.queue = queue;
        this.sender = sender;
        this.job = new ResumableJob(share, Backpressure.Policy.CLIENT, this::publishQueued);
        job.reportPausesTo(limit -> limitCounters()
                .record(
                        limit,
                        "republishing waits for its receivers account={} stream={}",
                        owner.account(),
                        owner.user()));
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
        return queue.peek() == null && sender.isIdle();
    }

    void run() {
        job.run();
    }

    private LimitCounters limitCounters() {
        return context.largeMessages.limitCounters();
    }

    private void publishQueued() {
        try {
            for (Entry next = queue.peek(); next != null && !isSuspended && job.mayContinue(); next = queue.peek()) {
                step(next);
            }
        } catch (Error e) { // the executor would hide it
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), e);
        }
    }

    private void step(Entry next) {
        try {
            if (next instanceof Kept kept) {
                publishKept(kept);
            } else if (page.isEmpty()) {
                searchIndex((Range) next);
            } else {
                publishStored(next.config(), page.element());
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
        if (failed instanceof Kept kept) {
            queue.remove(kept);
            queue.release(kept);
        } else {
            onDeleted(queue.removeThrough(page.isEmpty() ? ((Range) failed).last() : page.remove().sequence, null));
        }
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

    private void publishKept(Kept kept) {
        if (tryPublish(kept.config(), kept.message(), kept.data(), () -> queue.release(kept))) {
            queue.remove(kept);
        }
    }

    /** A read view has no cache of the index, and is much slower. So it is used only if a short step has found nothing. */
    private void searchIndex(Range range) {
        StreamReader streams = context.parts.machine().streams();
        Long scannedUntil = streams.read(streamId, content -> fillPage(content, range, WorkBudget.step()));
        if (page.isEmpty() && scannedUntil != null && scannedUntil == WorkBudget.UNFINISHED) {
            scannedUntil = streams.readSnapshot(streamId, content -> fillPage(content, range, WorkBudget.unlimited()));
        }
        if (page.isEmpty()) {
            onDeleted(queue.removeThrough(scannedUntil == null ? range.last() : scannedUntil, null));
        }
    }

    /** Returns the last sequence that was examined, or {@link WorkBudget#UNFINISHED}. */
    private long fillPage(StreamContent content, Range range, WorkBudget work) {
        FilterMatches found = content.matches(SubjectFilter.ALL, range.first(), range.last(), PAGE_MESSAGES, work);
        SequenceRanges stored = found.ranges();
        for (int i = 0; i < stored.ranges(); i++) {
            for (long sequence = stored.first(i); sequence <= stored.last(i); sequence++) {
                long previous = work.isLeft() ? content.previousOfSubject(sequence, work) : WorkBudget.UNFINISHED;
                if (previous == WorkBudget.UNFINISHED) {
                    return previous;
                }
                page.add(new Position(sequence, previous));
            }
        }
        return found.scannedUntil() < range.first() ? range.last() : found.scannedUntil();
    }

    private void publishStored(StreamConfig config, Position next) {
        Message message = read(next);
        if (message == null || tryPublish(config, message, null, () -> {})) {
            releaseReservation();
            page.remove();
            onDeleted(queue.removeThrough(next.sequence, message));
        }
    }

    /** Null if the message was deleted meanwhile. */
    private @Nullable Message read(Position at) {
        List<Message> found = new ArrayList<>(1);
        context.parts.machine().messages().read(streamId, at.sequence, at.sequence, new MessageReader.ReferenceSink() {
            @Override
            public void onMessage(long sequence, long timestampNanos, ByteString record) {
                found.add(new Message(sequence, timestampNanos, at.previous, RunRecordCursor.of(record)));
            }

            @Override
            public void onLargeMessage(long sequence, long timestampNanos, LargeMessageReference record) {
                found.add(new Message(sequence, timestampNanos, at.previous, record.toRun()));
            }
        });
        return found.isEmpty() ? null : found.get(0);
    }

    /**
     * Returns false if the message must wait for memory.
     *
     * @param keptData of a large message, if it is in memory
     * @param release runs when the message no longer takes memory; not after false or an exception
     */
    private boolean tryPublish(StreamConfig config, Message message, @Nullable ByteString keptData, Runnable release) {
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
            publishFromStore(copy, large);
            release.run();
        }
        return true;
    }

    private void publishFromStore(RepublishSender.Copy copy, LargeMessageReference large) {
        ByteString data = dataOf(large, context.parts.machine().messages());
        if (data == null) {
            releaseReservation();
            onDeleted(1);
        } else {
            sender.publish(copy, data, Objects.requireNonNull(reservation)::release);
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

    private void onDeleted(long count) {
        if (count > 0) {
            limitCounters()
                    .record(
                            Limit.REPUBLISH_MEMORY,
                            count,
                            "messages of stream {} in account {} are not republished, because they were deleted while they waited, and memory was short; look for slow subscribers and links, or read them with a consumer",
                            owner.user(),
                            owner.account());
        }
    }
}
