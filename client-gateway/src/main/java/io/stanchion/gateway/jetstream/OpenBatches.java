package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.limit.Limit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The batches of one kind that the clients of one account have begun on this node. A batch belongs to its user, so another user cannot add to it,
 * end it, or take its place. Thread-safe.
 *
 * <p>This object is also the lock for the state of its batches. No message is sent while it is held.
 */
final class OpenBatches<B extends OpenBatches.Batch> {
    static final int ID_BYTES_MAX = 64;

    /** The heap that a batch takes besides its messages. */
    private static final int BATCH_BYTES = 1024;

    /** One timer serves all batches, and fires this many times within the timeout. */
    private static final int TICKS = 10;

    private final JetStreamContext context;
    private final PublishBatchLimits limits;
    private final Map<Key, B> open = new HashMap<>();
    private final Map<ClientMemoryQuota.Owner, Usage> users = new HashMap<>();
    private boolean isTicking;

    /** @param importer the account of a client that publishes through an import; empty for other clients */
    record Key(StreamPublishHandler stream, ClientMemoryQuota.Owner owner, String importer, String id) {
        static Key of(StreamPublishHandler stream, Message message, String id) {
            PublishingClient sender = Objects.requireNonNull(message.sender());
            return new Key(
                    stream,
                    ClientMemoryQuota.Owner.of(stream.context().account(), sender.user(), sender.source()),
                    message.importer(),
                    id);
        }

        // Written out, because the generated methods are slow without C2.
        @Override
        public boolean equals(Object other) {
            return other instanceof Key key
                    && stream.equals(key.stream)
                    && id.equals(key.id)
                    && owner.equals(key.owner)
                    && importer.equals(key.importer);
        }

        @Override
        public int hashCode() {
            // A client chooses the ID, and could make the hashes of strings collide.
            int hash = stream.hashCode() + owner.hashCode();
            for (int i = 0; i < id.length(); i++) {
                hash = Integer.rotateLeft((hash ^ id.charAt(i)) * 0x9e3779b1, 15);
            }
            return hash;
        }
    }

    abstract static class Batch {
        final Key key;
        private long chargedBytes;
        private int idleTicks;

        Batch(Key key) {
            this.key = key;
        }

        /** Whether the client may be silent because it waits for the log. */
        abstract boolean isWaitingForLog();

        /** The batch is closed and released. Called without the lock. */
        abstract void onTimeout();
    }

    /** All batches of a user share one charge, so that many small ones get no more memory than a large one. */
    private static final class Usage {
        private final MemoryCharge charge;
        private final Map<StreamPublishHandler, Integer> openByStream = new HashMap<>();
        private int open;

        private Usage(MemoryCharge charge) {
            this.charge = charge;
        }
    }

    OpenBatches(JetStreamContext context, PublishBatchLimits limits) {
        this.context = context;
        this.limits = limits;
    }

    /** Also restarts the timeout of the batch. */
    synchronized @Nullable B find(Key key) {
        B found = open.get(key);
        if (found != null) {
            ((Batch) found).idleTicks = 0;
        }
        return found;
    }

    /** Returns false if the user has too many batches, or no memory. Otherwise the batch must be closed and released, or time out. */
    synchronized boolean tryOpen(B batch) {
        Key key = batch.key;
        Usage usage = users.computeIfAbsent(
                key.owner, owner -> new Usage(context.resources().newCharge(owner)));
        boolean isFull = usage.open >= limits.openMax()
                || usage.openByStream.getOrDefault(key.stream, 0) >= limits.openPerStreamMax();
        if (isFull) {
            context.router()
                    .limitCounters()
                    .record(
                            Limit.OPEN_BATCHES,
                            "refused a batch account={} user={}",
                            context.account(),
                            key.owner.user());
        }
        if (isFull || !tryCharge(batch, BATCH_BYTES)) {
            release(batch);
            return false;
        }
        usage.open++;
        usage.openByStream.merge(key.stream, 1, Integer::sum);
        open.put(key, batch);
        scheduleTick();
        return true;
    }

    synchronized boolean tryCharge(Batch batch, long moreBytes) {
        MemoryCharge charge = usageOf(batch).charge;
        boolean isCharged = charge.tryResize(charge.bytes() + moreBytes);
        batch.chargedBytes += isCharged ? moreBytes : 0;
        return isCharged;
    }

    /** The batch has dropped its messages. */
    synchronized void resetCharge(Batch batch) {
        tryCharge(batch, BATCH_BYTES - batch.chargedBytes);
    }

    /** The batch takes no more messages, but keeps its memory. */
    synchronized void close(Batch batch) {
        open.remove(batch.key);
        Usage usage = usageOf(batch);
        usage.open--;
        usage.openByStream.computeIfPresent(batch.key.stream, (stream, count) -> count == 1 ? null : count - 1);
    }

    /** Returns the memory of a closed batch. */
    synchronized void release(Batch batch) {
        tryCharge(batch, -batch.chargedBytes);
        if (usageOf(batch).charge.bytes() == 0) {
            users.remove(batch.key.owner);
        }
    }

    synchronized void closeAndRelease(Batch batch) {
        close(batch);
        release(batch);
    }

    private Usage usageOf(Batch batch) {
        return Objects.requireNonNull(users.get(batch.key.owner));
    }

    private void scheduleTick() {
        if (!isTicking && !open.isEmpty()) {
            isTicking = true;
            context.timers()
                    .schedule(
                            Math.max(1, limits.timeoutMillis() / TICKS),
                            () -> takeIdle().forEach(Batch::onTimeout));
        }
    }

    private synchronized List<Batch> takeIdle() {
        List<Batch> idle = new ArrayList<>();
        for (Batch batch : open.values()) {
            batch.idleTicks = batch.isWaitingForLog() ? 0 : batch.idleTicks + 1;
            if (batch.idleTicks > TICKS) {
                idle.add(batch);
            }
        }
        idle.forEach(this::closeAndRelease);
        isTicking = false;
        scheduleTick();
        return idle;
    }
}
