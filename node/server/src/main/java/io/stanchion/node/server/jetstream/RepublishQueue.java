package io.stanchion.node.server.jetstream;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.gateway.core.memory.MemoryLedger;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.FairShare;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.raftsm.model.ReplicaEvent.MessagesToRepublish;
import io.stanchion.raftsm.model.ReplicaEvent.MessagesToRepublish.Message;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one stream that wait to be republished. The stream may delete a message before its turn, so the queue has its own copy: in memory
 * if there is room, and otherwise in a {@link Spool}. That is rare, because the publishers are usually {@link #pauseNanos paused} before.
 *
 * <p>Invariant: the messages in memory are older than those in the spool. Thread-safe; one thread adds, and one removes.
 */
final class RepublishQueue {
    /** The heap that a kept message takes besides its record. */
    private static final int ENTRY_BYTES = 192;

    /** Below the request timeouts of clients. */
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** The data of a large message follows its head in the spool, in records of this size. */
    private static final int CHUNK_BYTES = 256 << 10;

    private static final int HEAD_FIELDS_BYTES = 4 * Long.BYTES + 2 * Integer.BYTES;

    private final Memory memory;
    private final Owner owner;
    private final Deque<Kept> kept = new ArrayDeque<>(2);
    private final Spool spool;
    private long keptBytes;
    private long spooledMessages;

    /** The backlog that a slow path has caused. It falls by half of each removed message, so publishers get half of the speed while the reader catches up. */
    private long toleratedBytes;

    /** When the backlog was last seen within {@link #toleratedBytes}. */
    private long toleratedNanos;

    /** Of the newest message. Only the first message with a new configuration is charged for it, or has it in the spool. */
    private StreamConfig lastConfig = StreamConfig.getDefaultInstance();

    // Of the first message in the spool, or of the message before it.
    private volatile StreamConfig firstSpooledConfig = StreamConfig.getDefaultInstance();
    private volatile long firstSpooledNanos;

    /** The memory of all queues of a node. Thread-safe. */
    static final class Memory {
        /** With a heap of 2 GB, one account can take an atomic batch of 15 MB from each of three nodes. */
        private static final FairShare SHARE = new FairShare(8);

        private final long poolBytes;
        private final long maxBytes;
        private final LimitCounters limitCounters;
        private final MemoryLedger taken = new MemoryLedger();

        Memory(MemoryPlan plan) {
            limitCounters = plan.limitCounters();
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

        Message message();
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

    /** @param dataBytes of a large message; 0 for other messages, and if the data must be read from the store */
    record Spooled(StreamConfig config, Message message, int headBytes, int dataBytes) implements Entry {
        private int records() {
            return 1 + (dataBytes + CHUNK_BYTES - 1) / CHUNK_BYTES;
        }
    }

    /** Provides the data of a large message that was just stored. */
    interface LargeData {
        /** Returns null if the data is not at hand. */
        @Nullable
        ByteString tryRead(LargeMessageReference large);
    }

    RepublishQueue(Memory memory, SpoolDirectory spools, Owner owner) {
        this.memory = memory;
        this.spool = new Spool(spools, owner);
        this.owner = owner;
    }

    /** Drops and counts the messages that fit neither into the memory nor into the spool. */
    synchronized void add(MessagesToRepublish stored, LargeData largeData, long now) {
        StreamConfig config = stored.config();
        List<Message> added = stored.messages();
        if (messages() == 0) {
            lastConfig = config;
            toleratedBytes = 0;
        }
        int count = 0;
        while (count < added.size() && spooledMessages == 0 && tryKeep(config, added.get(count), largeData, now)) {
            count++;
        }
        if (count < added.size()) {
            addToSpool(config, added.subList(count, added.size()), largeData, now);
        }
    }

    private boolean tryKeep(StreamConfig config, Message message, LargeData largeData, long now) {
        long size = sizeOf(config, message) + (config.equals(lastConfig) ? 0 : config.getSerializedSize());
        if (!memory.tryTake(owner, size)) {
            return false;
        }
        kept.add(new Kept(config, now, copyOf(message), dataOf(config, message, largeData), size));
        keptBytes += size;
        lastConfig = config;
        return true;
    }

    private void addToSpool(StreamConfig config, List<Message> added, LargeData largeData, long now) {
        if (spooledMessages == 0) {
            firstSpooledConfig = lastConfig;
            firstSpooledNanos = now;
        }
        ByteString newConfig = config.equals(lastConfig) ? ByteString.EMPTY : config.toByteString();
        // Lazy, so that the data of only one large message is in memory at a time.
        Stream<ByteString> records = IntStream.range(0, added.size())
                .mapToObj(i -> encode(
                        i == 0 ? newConfig : ByteString.EMPTY,
                        added.get(i),
                        dataOf(config, added.get(i), largeData),
                        now))
                .flatMap(List::stream);
        long size = added.stream().mapToLong(message -> sizeOf(config, message)).sum();
        try {
            spool.append(records.iterator(), size);
            spooledMessages += added.size();
            lastConfig = config;
        } catch (IOException e) {
            onDropped(added.size(), "they cannot wait on the disk: " + e.getMessage());
        }
    }

    private static List<ByteString> encode(ByteString newConfig, Message message, @Nullable ByteString data, long now) {
        ByteBuffer fields = ByteBuffer.allocate(HEAD_FIELDS_BYTES)
                .putLong(now)
                .putInt(newConfig.size())
                .putLong(message.sequence())
                .putLong(message.timeNanos())
                .putLong(message.previous())
                .putInt(data == null ? 0 : data.size());
        List<ByteString> records = new ArrayList<>(1);
        records.add(ByteString.copyFrom(fields.flip()).concat(newConfig).concat(message.run()));
        for (int start = 0; data != null && start < data.size(); start += CHUNK_BYTES) {
            records.add(data.substring(start, Math.min(data.size(), start + CHUNK_BYTES)));
        }
        return records;
    }

    private Spooled readFirstSpooled() throws IOException {
        ByteString head = spool.peek(1).get(0);
        ByteBuffer fields = head.asReadOnlyByteBuffer();
        firstSpooledNanos = fields.getLong();
        int configEnd = HEAD_FIELDS_BYTES + fields.getInt();
        if (configEnd > HEAD_FIELDS_BYTES) {
            firstSpooledConfig = StreamConfig.parseFrom(head.substring(HEAD_FIELDS_BYTES, configEnd));
        }
        Message message = new Message(fields.getLong(), fields.getLong(), fields.getLong(), head.substring(configEnd));
        return new Spooled(firstSpooledConfig, message, head.size(), fields.getInt());
    }

    private static long sizeOf(StreamConfig config, Message message) {
        LargeMessageReference large = largeOf(config, message);
        return (large == null ? 0L : large.dataBytes())
                + ENTRY_BYTES
                + message.run().size();
    }

    private static @Nullable ByteString dataOf(StreamConfig config, Message message, LargeData largeData) {
        LargeMessageReference large = largeOf(config, message);
        return large == null ? null : largeData.tryRead(large);
    }

    /** Null unless the message is large, and its data is needed. */
    private static @Nullable LargeMessageReference largeOf(StreamConfig config, Message message) {
        return config.getRepublish().getHeadersOnly() ? null : LargeMessageReference.tryParseRun(message.run());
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
     * While the backlog is large, the time that its oldest message has waited. So the pauses grow until the backlog shrinks. If a node or a link is too
     * slow for that, it must not stop the stream. The publishers then continue until the spool has half of the space that it can get.
     *
     * @param isBlocked whether the reader is waiting for such a path
     */
    synchronized long pauseNanos(long now, boolean isBlocked) {
        if (messages() == 0 || !memory.isBehind(owner, bytes())) {
            return 0;
        }
        long ageNanos = now - (kept.isEmpty() ? firstSpooledNanos : kept.element().queuedNanos);
        if (isBlocked && ageNanos > PAUSE_NANOS_MAX && spool.hasRoom(bytes())) {
            toleratedBytes = bytes();
        }
        if (bytes() <= toleratedBytes) {
            toleratedNanos = now;
        }
        return Math.min(PAUSE_NANOS_MAX, toleratedBytes > 0 ? now - toleratedNanos : ageNanos);
    }

    synchronized long bytes() {
        return keptBytes + spool.bytes();
    }

    synchronized long messages() {
        return kept.size() + spooledMessages;
    }

    /** Returns null if no message waits. Reads the spool without the lock, for which apply would wait. */
    @Nullable
    Entry peek() throws IOException {
        synchronized (this) {
            if (!kept.isEmpty() || spooledMessages == 0) {
                return kept.peek();
            }
        }
        return readFirstSpooled();
    }

    /** For a spool that is damaged. Without the length of a record, the later ones cannot be found. */
    synchronized void dropSpooled(IOException cause) {
        onDropped(spooledMessages, "their file cannot be read: " + cause);
        spool.clear();
        spooledMessages = 0;
    }

    /** Reads the data of the first entry, which is this one. */
    ByteString readData(Spooled first) throws IOException {
        return ByteString.copyFrom(spool.peek(first.records()).subList(1, first.records()));
    }

    /** Removes the first entry, which is this one. */
    synchronized void remove(Entry first) {
        long before = bytes();
        if (first instanceof Spooled spooled) {
            spool.remove(spooled.records(), (long) spooled.headBytes + spooled.dataBytes);
            spooledMessages--;
        } else {
            keptBytes -= kept.remove().bytes;
        }
        toleratedBytes = Math.max(0, toleratedBytes - (before - bytes()) / 2);
    }

    /** The subscribers no longer need the memory of a message. */
    void release(Entry published) {
        if (published instanceof Kept inMemory) {
            memory.add(owner, -inMemory.bytes);
        }
    }

    void onDropped(long count, String reason) {
        memory.limitCounters.record(
                Limit.REPUBLISH_BACKLOG,
                count,
                "messages of stream {} in account {} are not republished, because {}; check the disk, look for slow subscribers and links, or read the stream with a consumer",
                owner.user(),
                owner.account(),
                reason);
    }
}
