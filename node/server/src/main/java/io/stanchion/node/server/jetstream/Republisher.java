package io.stanchion.node.server.jetstream;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.fair.ConcurrencyLimits;
import io.stanchion.fair.FairExecutor;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.jetstream.JetStreamService;
import io.stanchion.gateway.jetstream.RepublishSender;
import io.stanchion.limit.IsolatedFaults.Unit;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.node.storage.CorruptDataException;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.raftsm.model.ReplicaEvent.MessagesToRepublish;
import io.stanchion.raftsm.store.MessageReader;
import io.stanchion.raftsm.store.WaitingReader;
import io.stanchion.thread.Threads;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Republishes the messages that are stored in the {@link OwnTerm}. Apply never waits for them. They wait in memory, because their stream may delete
 * them at once, and an account with a backlog is {@link #pauseMicros paused}. Thread-safe; the messages of an account are published in order, on the
 * threads {@code jetstream-republish}.
 */
final class Republisher implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Republisher.class);

    /** The heap that a waiting message takes besides its record. */
    private static final int OVERHEAD_BYTES = 128;

    /** An account is paused while its backlog exceeds this part of the pool. */
    private static final int BACKLOG_DIVISOR = 8;

    /** A pause cannot stop the atomic batches and large messages that all nodes have in flight. So a burst may take this multiple of the pool. */
    private static final int BURST_FACTOR = 8;

    /** Below the request timeouts of clients. */
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final JetStreamParts parts;
    private final LimitCounters limitCounters;
    private final StreamCatalog catalog;
    private final ClientMemoryQuota memory;
    private final FairExecutor threads =
            new FairExecutor(Threads.numberedDaemons("jetstream-republish"), new ConcurrencyLimits(2, 1, 1));

    private final long backlogBytesMax;

    /** Only the accounts with messages that wait. Guarded by itself. */
    private final Map<String, Backlog> backlogs = new HashMap<>();

    private volatile boolean isLeading;

    private static final class Backlog {
        private final Queue<Long> queuedNanos = new ArrayDeque<>();
        private long bytes;
    }

    /** The messages of one command. Their memory stays charged until they are published, and the subscribers have read the large ones. */
    private static final class Waiting {
        private final MessagesToRepublish stored;
        private final MemoryCharge charge;
        private final AtomicInteger holders = new AtomicInteger(1);

        /** The data of large messages, by sequence. */
        private final Map<Long, @Nullable ByteString> data = new HashMap<>();

        Waiting(MessagesToRepublish stored, MemoryCharge charge) {
            this.stored = stored;
            this.charge = charge;
        }

        Runnable hold() {
            holders.incrementAndGet();
            return this::release;
        }

        void release() {
            if (holders.decrementAndGet() == 0) {
                charge.release();
            }
        }
    }

    Republisher(JetStreamParts parts, StreamCatalog catalog, MemoryPlan plan) {
        this.parts = parts;
        this.catalog = catalog;
        this.limitCounters = plan.limitCounters();
        this.memory = ClientMemoryQuota.forQueuedItems(BURST_FACTOR * plan.bytes(MemoryPool.REPUBLISHING));
        this.backlogBytesMax = plan.bytes(MemoryPool.REPUBLISHING) / BACKLOG_DIVISOR;
    }

    void setLeading(boolean leads) {
        isLeading = leads;
    }

    boolean isIdle() {
        synchronized (backlogs) {
            return backlogs.isEmpty();
        }
    }

    /** For an account with a large backlog, the time that its oldest message has waited. So the pauses grow until the backlog shrinks. */
    int pauseMicros(String account) {
        synchronized (backlogs) {
            Backlog backlog = backlogs.get(account);
            long nanos = backlog == null || backlog.bytes <= backlogBytesMax
                    ? 0
                    : Math.min(PAUSE_NANOS_MAX, System.nanoTime() - backlog.queuedNanos.element());
            return (int) TimeUnit.NANOSECONDS.toMicros(nanos);
        }
    }

    /** Called on the apply thread, while the store still has the data of the large messages. */
    void onStored(MessagesToRepublish stored) {
        JetStreamService service = catalog.services().get(stored.account());
        if (service == null) {
            return;
        }
        long overheadBytes = (long) OVERHEAD_BYTES * stored.messages().size();
        long bytes = overheadBytes;
        Map<Long, LargeMessageReference> large = new HashMap<>();
        for (MessagesToRepublish.Message message : stored.messages()) {
            bytes += message.run().size();
            LargeMessageReference reference = LargeMessageReference.tryParseRun(message.run());
            if (reference != null && !stored.config().getRepublish().getHeadersOnly()) {
                large.put(message.sequence(), reference);
                bytes += reference.dataBytes();
            }
        }
        MemoryCharge charge = new MemoryCharge(
                memory,
                ClientMemoryQuota.Owner.of(stored.account(), stored.config().getName(), 0));
        boolean keepsRecords = charge.tryResize(bytes);
        if (!keepsRecords && !charge.tryResize(overheadBytes)) {
            onDropped(stored, stored.messages().size());
            return;
        }
        // A slice would keep its whole log entry in memory. A record that is not kept is read from the store.
        List<MessagesToRepublish.Message> copies = stored.messages().stream()
                .map(message -> new MessagesToRepublish.Message(
                        message.sequence(),
                        message.timeNanos(),
                        message.previous(),
                        keepsRecords
                                ? UnsafeByteOperations.unsafeWrap(message.run().toByteArray())
                                : ByteString.EMPTY))
                .toList();
        Waiting waiting = new Waiting(
                new MessagesToRepublish(stored.account(), stored.streamId(), stored.config(), copies), charge);
        if (keepsRecords) {
            large.forEach((sequence, reference) -> keepData(waiting, sequence, reference));
        }
        enqueue(waiting, bytes, service);
    }

    /** The chunks were just stored, so they are usually in the cache, and are not copied. */
    private void keepData(Waiting waiting, long sequence, LargeMessageReference large) {
        try {
            waiting.data.put(sequence, dataOf(large, parts.machine().messages()));
        } catch (RuntimeException e) {
            // Apply must neither wait for object storage nor fail. The later read waits, or reports the fault.
            log.debug("the data of a large message is read later sequence={}", sequence, e);
        }
    }

    private void enqueue(Waiting waiting, long bytes, JetStreamService service) {
        String account = waiting.stored.account();
        synchronized (backlogs) {
            Backlog backlog = backlogs.computeIfAbsent(account, first -> new Backlog());
            backlog.queuedNanos.add(System.nanoTime());
            backlog.bytes += bytes;
        }
        threads.execute(account, () -> {
            try {
                publish(waiting, service);
            } finally {
                waiting.data.clear();
                waiting.release();
                dequeue(account, bytes);
            }
        });
    }

    private void dequeue(String account, long bytes) {
        synchronized (backlogs) {
            backlogs.computeIfPresent(account, (same, backlog) -> {
                backlog.queuedNanos.remove();
                backlog.bytes -= bytes;
                return backlog.queuedNanos.isEmpty() ? null : backlog;
            });
        }
    }

    private void publish(Waiting waiting, JetStreamService service) {
        MessagesToRepublish stored = waiting.stored;
        RepublishSender republication = null;
        for (MessagesToRepublish.Message message : stored.messages()) {
            try {
                republication = republication == null ? service.newRepublication(stored.config()) : republication;
                ByteString record = message.run().isEmpty()
                        ? readRecord(stored.streamId(), message.sequence())
                        : RunRecordCursor.first(message.run());
                if (record.isEmpty() || !tryPublish(waiting, message, record, republication)) {
                    onDropped(stored, 1);
                }
            } catch (RuntimeException e) {
                if (!CorruptDataException.reasonIn(e).isEmpty()) {
                    parts.onLeaderFault().accept("a message cannot be republished", e);
                    return;
                } else if (isLeading) {
                    String stream = stored.account() + "/" + stored.config().getName();
                    limitCounters
                            .faults()
                            .record(
                                    Unit.COPY,
                                    "message " + message.sequence() + " of stream " + stream + " is not republished",
                                    e);
                }
            }
        }
    }

    /** Empty if the message was deleted meanwhile. */
    private ByteString readRecord(long streamId, long sequence) {
        List<ByteString> found = new ArrayList<>(1);
        newReader().read(streamId, sequence, sequence, new MessageReader.ReferenceSink() {
            @Override
            public void onMessage(long same, long timestampNanos, ByteString record) {
                found.add(record);
            }

            @Override
            public void onLargeMessage(long same, long timestampNanos, LargeMessageReference record) {
                found.add(RunRecordCursor.first(record.toRun()));
            }
        });
        return ByteString.copyFrom(found);
    }

    private MessageReader newReader() {
        return new WaitingReader(parts.machine().messages(), miss -> miss.await("", this));
    }

    private boolean tryPublish(
            Waiting waiting, MessagesToRepublish.Message message, ByteString record, RepublishSender republication) {
        LargeMessageReference large = LargeMessageReference.tryParse(record);
        StreamRecordCursor.Fields fields = StreamRecordCursor.parse(large == null ? record : large.reply());
        StoredMessage head = StoredMessage.newBuilder()
                .setSequence(message.sequence())
                .setTimeNanos(message.timeNanos())
                .setSubject(fields.subject())
                .setHeaders(fields.headers())
                .build();
        if (large == null) {
            return republication.tryPublish(
                    head, message.previous(), fields.data().size(), fields::data, waiting::hold);
        }
        Supplier<@Nullable ByteString> data = () -> {
            ByteString kept = waiting.data.remove(message.sequence());
            boolean isCharged = !message.run().isEmpty();
            if (kept == null && (isCharged || waiting.charge.tryResize(waiting.charge.bytes() + large.dataBytes()))) {
                return dataOf(large, newReader());
            }
            return kept;
        };
        return republication.tryPublish(head, message.previous(), large.dataBytes(), data, waiting::hold);
    }

    private static @Nullable ByteString dataOf(LargeMessageReference large, MessageReader reader) {
        List<ByteString> chunks = new ArrayList<>();
        return reader.readData(large, chunks::add) ? ByteString.copyFrom(chunks) : null;
    }

    private void onDropped(MessagesToRepublish stored, int count) {
        limitCounters.record(
                Limit.REPUBLISH_MEMORY,
                count,
                "messages of stream {} in account {} are stored, but not republished: memory is short; look for slow subscribers, raise the heap, or read them with a consumer",
                stored.config().getName(),
                stored.account());
    }

    @Override
    public void close() {
        isLeading = false;
        threads.close();
    }
}
