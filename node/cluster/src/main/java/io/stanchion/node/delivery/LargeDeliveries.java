package io.stanchion.node.delivery;

import io.netty.buffer.ByteBuf;
import io.stanchion.fair.FairExecutor;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.gateway.core.memory.LargeMessageMemory;
import io.stanchion.limit.Limit;
import io.stanchion.raftsm.store.MessageReader;
import io.stanchion.raftsm.store.NotFetchedException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Delivers large messages in three steps: it waits for memory, reads the data on another thread, and sends the message. The target is
 * {@link #isBusy busy} until its connection, or the link to its node, has taken the last byte. So later messages cannot pass the large one, and a
 * target holds at most one. A target is any key for what must stay in order: a subscription, or a connection of a JetStream consumer.
 * Owned by the thread {@code leader-term}.
 */
final class LargeDeliveries {

    /** A transfer keeps its memory while it waits this many times for one offloaded chunk, a second each. */
    private static final int WAITS_WITH_MEMORY_MAX = 3;

    private final MessageReader reader;
    private final FairExecutor loaders;
    private final Executor leader;
    private final LargeMessageMemory memory;
    private final Map<Object, Transfer> byTarget = new HashMap<>();

    /** The target that waits for a message. */
    interface Receiver {
        /** Whether the message is still the next one, and can be sent now. If not, the caller starts again later. */
        boolean isReady();

        /** @param content the whole message; only lent */
        void send(ByteBuf content);

        /** The message was deleted, or cannot be sent by this node. */
        void skip();

        /** Whether to skip the message, because nobody waits for it. Asked while object storage does not return its data. */
        default boolean isAbandoned() {
            return false;
        }

        /** Called about once a second while object storage does not return the data. */
        default void onStalled() {}

        /** The delivery has failed, and must not start again. */
        void onFault(RuntimeException cause);

        /** The target is no longer busy. */
        void onIdle();
    }

    /**
     * @param loaders for reads from the disk
     * @param leader runs a task on the thread that owns this object
     */
    LargeDeliveries(MessageReader reader, LargeMessageMemory memory, FairExecutor loaders, Executor leader) {
        this.memory = memory;
        this.reader = reader;
        this.loaders = loaders;
        this.leader = leader;
    }

    LargeMessageMemory memory() {
        return memory;
    }

    /** Whether nothing else may be sent to this target at present. */
    boolean isBusy(Object target) {
        return !byTarget.isEmpty() && byTarget.containsKey(target);
    }

    boolean isIdle() {
        return byTarget.isEmpty();
    }

    /** Starts a delivery to a target that is not busy. */
    void start(Object target, Owner owner, LargeMessage message, Receiver receiver) {
        int bytes = message.record().dataBytes();
        String problem = memory.problem(bytes);
        if (!problem.isEmpty()) {
            memory.limitCounters()
                    .record(
                            Limit.LARGE_MESSAGE_HEAP,
                            "STREAM: Message {} of channel \"{}\" stays pending: {}",
                            message.sequence(),
                            message.channel(),
                            problem);
            receiver.skip();
            return;
        }
        Transfer transfer = new Transfer(target, owner, message, receiver);
        byTarget.put(target, transfer);
        transfer.waiting = memory.reserve(owner, bytes, granted -> leader.execute(() -> transfer.load(granted)));
    }

    /** Drops a delivery that still waits for memory, or for object storage. */
    void cancel(Object target) {
        Transfer transfer = byTarget.get(target);
        if (transfer != null && transfer.waiting != null) {
            byTarget.remove(target);
            transfer.waiting.release();
        } else if (transfer != null && transfer.isSuspended) {
            byTarget.remove(target);
        }
    }

    private final class Transfer {
        private final Object target;
        private final Owner owner;
        private final LargeMessage message;
        private final Receiver receiver;
        private LargeMessageMemory.@Nullable Reservation waiting;

        /** Whether the transfer has given up its memory, and waits for object storage. The receiver starts again afterwards. */
        private boolean isSuspended;

        Transfer(Object target, Owner owner, LargeMessage message, Receiver receiver) {
            this.target = target;
            this.owner = owner;
            this.message = message;
            this.receiver = receiver;
        }

        void load(LargeMessageMemory.Reservation granted) {
            waiting = null;
            ChunkedBuffer content = new ChunkedBuffer(granted, () -> {
                granted.release();
                leader.execute(this::end);
            });
            if (byTarget.get(target) == this && receiver.isReady()) {
                loaders.execute(owner.account(), owner, () -> read(content, 1, WAITS_WITH_MEMORY_MAX));
            } else {
                content.release();
            }
        }

        /** Runs on a loader thread. The leader's thread reports a failure, as it does for any message that cannot be read. */
        private void read(ChunkedBuffer content, long firstChunk, int waits) {
            try {
                boolean isStored = message.tryWrite(reader, firstChunk, content);
                leader.execute(() -> send(isStored, content));
            } catch (NotFetchedException miss) {
                leader.execute(() -> onMiss(miss, content, miss.sequence() == firstChunk ? waits : 0));
            } catch (RuntimeException e) {
                leader.execute(() -> {
                    content.release();
                    receiver.onFault(e);
                });
            }
        }

        /** Local messages need the same memory, so a transfer keeps it only while chunks arrive. */
        private void onMiss(NotFetchedException miss, ChunkedBuffer content, int waits) {
            if (waits > 0) {
                receiver.onStalled();
            }
            if (waits < WAITS_WITH_MEMORY_MAX) {
                afterFetch(miss, () -> read(content, miss.sequence(), waits + 1));
            } else {
                isSuspended = true;
                content.release();
                awaitChunk(miss);
            }
        }

        private void afterFetch(NotFetchedException miss, Runnable task) {
            miss.fetch(owner.account(), owner, () -> loaders.execute(owner.account(), owner, task));
        }

        private void awaitChunk(NotFetchedException miss) {
            if (byTarget.get(target) != this) {
                return;
            }
            if (receiver.isAbandoned()) {
                receiver.skip();
                resume();
            } else {
                afterFetch(miss, () -> leader.execute(probe(miss.sequence())));
            }
        }

        /** Runs on a loader thread. Returns the next step for the leader's thread. */
        private Runnable probe(long chunk) {
            try {
                reader.preload(message.record().dataId(), chunk, chunk);
                return this::resume;
            } catch (NotFetchedException miss) {
                return () -> {
                    receiver.onStalled();
                    awaitChunk(miss);
                };
            } catch (RuntimeException e) {
                return () -> {
                    receiver.onFault(e);
                    resume();
                };
            }
        }

        private void send(boolean isStored, ChunkedBuffer content) {
            try {
                if (!receiver.isReady()) {
                    return;
                }
                if (isStored) {
                    receiver.send(content);
                } else {
                    receiver.skip();
                }
            } catch (RuntimeException e) {
                receiver.onFault(e);
            } finally {
                content.release();
            }
        }

        private void resume() {
            isSuspended = false;
            end();
        }

        private void end() {
            if (!isSuspended && byTarget.remove(target, this)) {
                receiver.onIdle();
            }
        }
    }
}
