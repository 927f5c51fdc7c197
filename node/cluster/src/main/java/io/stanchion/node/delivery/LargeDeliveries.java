package io.stanchion.node.delivery;

import io.netty.buffer.ByteBuf;
import io.stanchion.fair.FairExecutor;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.gateway.core.memory.LargeMessageMemory;
import io.stanchion.gateway.service.RateLimitedLogger;
import io.stanchion.raftsm.store.MessageReader;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Delivers large messages in three steps: it waits for memory, reads the data on another thread, and sends the message. The subscription is
 * {@link #isBusy busy} until its connection, or the link to its node, has taken the last byte. So later messages cannot pass the large one, and a
 * subscription holds at most one. Owned by the thread {@code leader-term}.
 */
final class LargeDeliveries {
    private static final RateLimitedLogger errors =
            new RateLimitedLogger(LoggerFactory.getLogger(LargeDeliveries.class)::error);

    private final MessageReader reader;
    private final FairExecutor loaders;
    private final Executor leader;
    private final LongConsumer onIdle;
    private final LargeMessageMemory memory;
    private final Map<Long, Transfer> bySubscription = new HashMap<>();

    /** The subscription that waits for a message. */
    interface Receiver {
        /** Whether the message is still the next one, and can be sent now. If not, the caller starts again later. */
        boolean isReady();

        /** @param content the whole message; only lent */
        void send(ByteBuf content);

        /** The message was deleted, or cannot be sent by this node. */
        void skip();
    }

    /**
     * @param loaders for reads from the disk
     * @param leader runs a task on the thread that owns this object
     * @param onIdle receives a subscription that is no longer busy
     */
    LargeDeliveries(
            MessageReader reader,
            LargeMessageMemory memory,
            FairExecutor loaders,
            Executor leader,
            LongConsumer onIdle) {
        this.memory = memory;
        this.reader = reader;
        this.loaders = loaders;
        this.leader = leader;
        this.onIdle = onIdle;
    }

    LargeMessageMemory memory() {
        return memory;
    }

    /** Whether nothing else may be sent to this subscription at present. */
    boolean isBusy(long subscription) {
        return !bySubscription.isEmpty() && bySubscription.containsKey(subscription);
    }

    /** Starts a delivery to a subscription that is not busy. */
    void start(long subscription, Owner owner, LargeMessage message, Receiver receiver) {
        int bytes = message.record().dataBytes();
        String problem = memory.problem(bytes);
        if (!problem.isEmpty()) {
            errors.write(
                    "STREAM: Message {} of channel \"{}\" stays pending: {}",
                    message.sequence(),
                    message.channel(),
                    problem);
            receiver.skip();
            return;
        }
        Transfer transfer = new Transfer(subscription, owner, message, receiver);
        bySubscription.put(subscription, transfer);
        transfer.waiting = memory.reserve(owner, bytes, granted -> leader.execute(() -> transfer.load(granted)));
    }

    /** Drops a delivery that still waits for memory. */
    void cancel(long subscription) {
        Transfer transfer = bySubscription.get(subscription);
        if (transfer != null && transfer.waiting != null) {
            bySubscription.remove(subscription);
            transfer.waiting.release();
        }
    }

    private final class Transfer {
        private final long subscription;
        private final Owner owner;
        private final LargeMessage message;
        private final Receiver receiver;
        private LargeMessageMemory.@Nullable Reservation waiting;

        Transfer(long subscription, Owner owner, LargeMessage message, Receiver receiver) {
            this.subscription = subscription;
            this.owner = owner;
            this.message = message;
            this.receiver = receiver;
        }

        void load(LargeMessageMemory.Reservation granted) {
            waiting = null;
            ChunkedBuffer content = new ChunkedBuffer(() -> {
                granted.release();
                leader.execute(this::end);
            });
            if (bySubscription.get(subscription) == this && receiver.isReady()) {
                loaders.execute(owner.account(), owner, () -> read(content));
            } else {
                content.release();
            }
        }

        /** Runs on a loader thread. The leader's thread reports a failure, as it does for any message that cannot be read. */
        private void read(ChunkedBuffer content) {
            try {
                boolean isStored = message.tryWrite(reader, content);
                leader.execute(() -> send(isStored, content));
            } catch (RuntimeException e) {
                leader.execute(() -> {
                    throw e;
                });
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
            } finally {
                content.release();
            }
        }

        private void end() {
            if (bySubscription.remove(subscription, this)) {
                onIdle.accept(subscription);
            }
        }
    }
}
