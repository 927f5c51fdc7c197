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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Republishes the messages that are stored in the {@link OwnTerm}. Like all plain messages, they arrive at most once: apply never waits for
 * them. Thread-safe; those of an account are published in order, on the threads {@code jetstream-republish}.
 */
final class Republisher implements AutoCloseable {

    /** The heap that a waiting message takes besides its record. */
    private static final int OVERHEAD_BYTES = 128;

    private final JetStreamParts parts;
    private final LimitCounters limitCounters;
    private final StreamCatalog catalog;
    private final ClientMemoryQuota memory;
    private final FairExecutor threads =
            new FairExecutor(Threads.numberedDaemons("jetstream-republish"), new ConcurrencyLimits(2, 1, 1));

    /** Lets the messages of one command wait beyond the memory. An atomic batch may never fit, and may have displaced its own messages. */
    private final Semaphore overdraft = new Semaphore(1);

    private volatile boolean isLeading;

    Republisher(JetStreamParts parts, StreamCatalog catalog, MemoryPlan plan) {
        this.parts = parts;
        this.catalog = catalog;
        this.limitCounters = plan.limitCounters();
        this.memory = ClientMemoryQuota.forQueuedItems(plan.bytes(MemoryPool.REPUBLISHING));
    }

    void setLeading(boolean leads) {
        isLeading = leads;
    }

    boolean isIdle() {
        return memory.takenBytes() == 0;
    }

    /** Called on the apply thread. */
    void onStored(MessagesToRepublish stored) {
        JetStreamService service = catalog.services().get(stored.account());
        if (service == null) {
            return;
        }
        int bytes = stored.messages().stream()
                .mapToInt(message -> OVERHEAD_BYTES + message.run().size())
                .sum();
        MemoryCharge charge = new MemoryCharge(
                memory,
                ClientMemoryQuota.Owner.of(stored.account(), stored.config().getName(), 0));
        boolean keepsRecords = charge.tryResize(bytes);
        if (!keepsRecords
                && !charge.tryResize((long) OVERHEAD_BYTES * stored.messages().size())) {
            onDropped(stored, stored.messages().size());
            return;
        }
        if (!keepsRecords && stored.config().getAllowAtomic() && overdraft.tryAcquire()) {
            threads.execute(stored.account(), () -> {
                publish(stored, service);
                overdraft.release();
                charge.release();
            });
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
        MessagesToRepublish waiting =
                new MessagesToRepublish(stored.account(), stored.streamId(), stored.config(), copies);
        threads.execute(stored.account(), () -> {
            publish(waiting, service);
            charge.release();
        });
    }

    private void publish(MessagesToRepublish stored, JetStreamService service) {
        RepublishSender republication = null;
        for (MessagesToRepublish.Message message : stored.messages()) {
            try {
                republication = republication == null ? service.newRepublication(stored.config()) : republication;
                ByteString record = message.run().isEmpty()
                        ? readRecord(stored.streamId(), message.sequence())
                        : RunRecordCursor.first(message.run());
                if (record.isEmpty() || !tryPublish(message, record, republication)) {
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

    private boolean tryPublish(MessagesToRepublish.Message message, ByteString record, RepublishSender republication) {
        LargeMessageReference large = LargeMessageReference.tryParse(record);
        StreamRecordCursor.Fields fields = StreamRecordCursor.parse(large == null ? record : large.reply());
        StoredMessage head = StoredMessage.newBuilder()
                .setSequence(message.sequence())
                .setTimeNanos(message.timeNanos())
                .setSubject(fields.subject())
                .setHeaders(fields.headers())
                .build();
        return large == null
                ? republication.tryPublish(
                        head, message.previous(), fields.data().size(), fields::data)
                : republication.tryPublish(head, message.previous(), large.dataBytes(), () -> dataOf(large));
    }

    private @Nullable ByteString dataOf(LargeMessageReference large) {
        List<ByteString> chunks = new ArrayList<>();
        return newReader().readData(large, chunks::add) ? ByteString.copyFrom(chunks) : null;
    }

    private void onDropped(MessagesToRepublish stored, int count) {
        limitCounters.record(
                Limit.REPUBLISH_MEMORY,
                count,
                "messages of stream {} in account {} are stored, but not republished: memory is short, or the stream deleted them first; raise the heap, or read them with a consumer",
                stored.config().getName(),
                stored.account());
    }

    @Override
    public void close() {
        isLeading = false;
        threads.close();
    }
}
