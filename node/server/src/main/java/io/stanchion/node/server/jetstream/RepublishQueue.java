package io.stanchion.node.server.jetstream;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.gateway.core.memory.MemoryLedger;
import io.stanchion.memory.FairShare;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.raftsm.model.ReplicaEvent.MessagesToRepublish;
import io.stanchion.raftsm.model.ReplicaEvent.MessagesToRepublish.Message;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one stream that wait to be republished. A message is {@link Kept} in memory if there is room. Otherwise only a {@link Range} of
 * sequences waits, and the stream must still have the message when its turn comes. That is rare, because the publishers are {@link #pauseNanos paused}
 * long before. Thread-safe; one thread adds, and one removes.
 */
final class RepublishQueue {
    /** The heap that a kept message takes besides its record, with the range that may follow it. */
    private static final int ENTRY_BYTES = 192;

    /** Below the request timeouts of clients. */
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final Memory memory;
    private final Owner owner;
    private final Deque<Entry> entries = new ArrayDeque<>(2);
    private long messages;
    private long bytes;

    /** An entry keeps its configuration in memory after an update, so the first entry with a new one is charged for it. */
    private StreamConfig chargedConfig = StreamConfig.getDefaultInstance();

    /** The memory of all queues of a node. Thread-safe. */
    static final class Memory {
        /** One account can take an atomic batch of 15 MB from each of three nodes. */
        private static final FairShare SHARE = new FairShare(8);

        private final long poolBytes;
        private final long maxBytes;
        private final MemoryLedger taken = new MemoryLedger();

        Memory(MemoryPlan plan) {
            poolBytes = plan.bytes(MemoryPool.REPUBLISHING);
            maxBytes = poolBytes + plan.bytes(MemoryPool.UNAPPLIED_OR_REPUBLISHING);
        }

        private synchronized boolean tryTake(Owner owner, long bytes) {
            boolean hasRoom = SHARE.allows(taken.ofAccount(owner) + bytes, maxBytes - taken.total() - bytes);
            if (hasRoom) {
                taken.add(owner, bytes);
            }
            return hasRoom;
        }

        private synchronized void add(Owner owner, long bytes) {
            taken.add(owner, bytes);
        }

        private synchronized boolean isBehind(Owner owner, long backlogBytes) {
            return Math.max(backlogBytes, taken.ofAccount(owner)) > poolBytes / 8;
        }

        synchronized long takenBytes() {
            return taken.total();
        }
    }

    sealed interface Entry {
        StreamConfig config();

        long queuedNanos();
    }

    /**
     * @param data of a large message; null for other messages, and if the data must be read from the store
     * @param bytes stay charged until {@link #release}
     */
    record Kept(
            StreamConfig config,
            long queuedNanos,
            Message message,
            @Nullable ByteString data,
            long bytes) implements Entry {}

    /**
     * The stream may lack some of these sequences.
     *
     * @param messages how many of them were stored, and are not republished yet
     * @param bytes about the size of these messages
     */
    record Range(
            StreamConfig config, long queuedNanos, long first, long last, long messages, long bytes, long chargedBytes)
            implements Entry {
        private Range withRest(long newFirst, long newLast, long newMessages, long newBytes) {
            return new Range(config, queuedNanos, newFirst, newLast, newMessages, newBytes, chargedBytes);
        }
    }

    RepublishQueue(Memory memory, Owner owner) {
        this.memory = memory;
        this.owner = owner;
    }

    /** @param largeData returns null if the data is not at hand */
    synchronized void add(
            MessagesToRepublish stored, Function<LargeMessageReference, @Nullable ByteString> largeData, long now) {
        StreamConfig config = stored.config();
        List<Message> added = stored.messages();
        if (entries.isEmpty()) {
            chargedConfig = config;
        }
        for (int i = 0; i < added.size(); i++) {
            Message message = added.get(i);
            LargeMessageReference large = largeOf(config, message);
            long size = entryBytes(config) + message.run().size() + (large == null ? 0 : large.dataBytes());
            if (memory.tryTake(owner, size)) {
                entries.add(
                        new Kept(config, now, copyOf(message), large == null ? null : largeData.apply(large), size));
                chargedConfig = config;
            } else {
                long before = i == 0 ? message.sequence() - 1 : added.get(i - 1).sequence();
                addToRange(config, before, message.sequence(), size, now);
            }
            messages++;
            bytes += size;
        }
    }

    /** Null unless the message is large, and its data is needed. */
    private static @Nullable LargeMessageReference largeOf(StreamConfig config, Message message) {
        return config.getRepublish().getHeadersOnly() ? null : LargeMessageReference.tryParseRun(message.run());
    }

    private long entryBytes(StreamConfig config) {
        return ENTRY_BYTES + (config.equals(chargedConfig) ? 0L : config.getSerializedSize());
    }

    /** A slice would keep its whole log entry in memory. */
    private static Message copyOf(Message message) {
        return new Message(
                message.sequence(),
                message.timeNanos(),
                message.previous(),
                UnsafeByteOperations.unsafeWrap(message.run().toByteArray()));
    }

    /**
     * A gap between two commands begins a new range, unless there is no memory even for that. The gap may be a dead letter that was sent back, or the
     * term of another leader.
     */
    private void addToRange(StreamConfig config, long before, long sequence, long size, long now) {
        long chargedBytes = 0;
        if (entries.peekLast() instanceof Range range) {
            chargedBytes = entryBytes(config);
            if ((range.last == before && range.config.equals(config)) || !memory.tryTake(owner, chargedBytes)) {
                entries.removeLast();
                entries.add(range.withRest(range.first, sequence, range.messages + 1, range.bytes + size));
                return;
            }
            chargedConfig = config;
        }
        entries.add(new Range(config, now, sequence, sequence, 1, size, chargedBytes));
    }

    /** While the backlog is large, the time that its oldest message has waited. So the pauses grow until the backlog shrinks. */
    synchronized long pauseNanos(long now) {
        Entry first = entries.peek();
        return first != null && memory.isBehind(owner, bytes)
                ? Math.min(PAUSE_NANOS_MAX, now - first.queuedNanos())
                : 0;
    }

    synchronized long bytes() {
        return bytes;
    }

    synchronized @Nullable Entry peek() {
        return entries.peek();
    }

    synchronized long messages() {
        return messages;
    }

    /** Removes the first entry, which is this one. */
    synchronized void remove(Kept first) {
        entries.remove();
        messages--;
        bytes -= first.bytes;
    }

    /** The subscribers no longer need the memory of a message. */
    void release(Kept published) {
        memory.add(owner, -published.bytes);
    }

    /**
     * Removes the sequences up to {@code last} from the first entry, which is a range.
     *
     * @param found the message with that sequence; null if the stream had none of them
     * @return how many messages were deleted before their turn; known at the end of the range
     */
    synchronized long removeThrough(long last, @Nullable Message found) {
        Range range = (Range) entries.remove();
        long taken = found == null ? 0 : Math.min(1, range.messages);
        long missing = last < range.last ? 0 : range.messages - taken;
        long takenBytes = last < range.last ? taken * range.bytes / Math.max(1, range.messages) : range.bytes;
        messages -= taken + missing;
        bytes -= takenBytes;
        if (last < range.last) {
            entries.addFirst(range.withRest(last + 1, range.last, range.messages - taken, range.bytes - takenBytes));
        } else {
            memory.add(owner, -range.chargedBytes);
        }
        return missing;
    }
}
