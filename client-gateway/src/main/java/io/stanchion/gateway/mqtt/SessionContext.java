package io.stanchion.gateway.mqtt;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.limit.Limit;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/** What the parts of one session share: the connection, the store and the memory. Owned by the connection's event loop. */
final class SessionContext {
    /** How long to wait for memory, or for the client to read. */
    static final long RETRY_MILLIS = 50;

    private static final int BUFFERED_BYTES_MAX = 16 << 20;
    private static final int MODEST_PARTS = 16;

    final MqttTransport client;
    final MqttStore store;
    final MqttOptions options;

    private final MemoryCharge state;

    /** Guarded by this object. */
    private final MemoryCharge buffers;

    /** The releases of the memory for large messages. They call listeners, so they run without a lock. */
    private final Queue<Runnable> held = new ConcurrentLinkedQueue<>();

    private volatile boolean isClosed;

    SessionContext(MqttTransport client, MqttStore store, MqttOptions options) {
        this.client = client;
        this.store = store;
        this.options = options;
        this.state = client.newCharge();
        this.buffers = store.newCharge();
    }

    boolean isClosed() {
        return isClosed;
    }

    /** From now on, no task runs and no memory is reserved. */
    void close() {
        isClosed = true;
        held.forEach(this::release);
    }

    /** Any thread. */
    void execute(Runnable task) {
        client.execute(() -> runIfOpen(task));
    }

    Timers.Timer schedule(long delayMillis, Runnable task) {
        return client.schedule(delayMillis, () -> runIfOpen(task));
    }

    private void runIfOpen(Runnable task) {
        if (!isClosed) {
            task.run();
        }
    }

    /** Continues on the event loop. A failure ends the connection. */
    <T> void after(CompletableFuture<T> step, Consumer<T> next) {
        var unused = step.whenComplete((result, failure) -> execute(() -> {
            if (failure == null) {
                next.accept(result);
            } else {
                client.close(SessionException.of(failure));
            }
        }));
    }

    /**
     * Subscribes to what the cluster sends to this session.
     *
     * @param onMessage called on any thread, with a borrowed message
     * @param onLoss see {@link PrivateSubscriber.Listener#onLoss}; called on the event loop
     */
    SubscriptionHandle listen(Subject subject, String user, Consumer<Message> onMessage, IntConsumer onLoss) {
        return store.listen(subject, new PrivateSubscriber(user, new PrivateSubscriber.Listener() {
            @Override
            public void onMessage(Message message) {
                onMessage.accept(message);
            }

            @Override
            public void onLoss(int bytes) {
                execute(() -> onLoss.accept(bytes));
            }

            @Override
            public void onFailure(SessionException reason) {
                client.execute(() -> client.close(reason));
            }

            @Override
            public boolean isWritable() {
                return client.isWritable();
            }
        }));
    }

    /** Reserves memory for subscriptions and packet IDs. */
    boolean tryGrow(long bytes) {
        return !isClosed && state.tryResize(state.bytes() + bytes);
    }

    /** Whether a session of this size lacks memory only while the whole node does. */
    boolean isModest(long bytes) {
        return bytes <= state.poolBytes() / MODEST_PARTS;
    }

    void shrink(long bytes) {
        state.tryResize(Math.max(0, state.bytes() - bytes));
    }

    /** Any thread. Reserves memory for messages that wait. */
    synchronized boolean tryBuffer(long bytes) {
        if (buffers.bytes() >= BUFFERED_BYTES_MAX) {
            record(Limit.MQTT_BUFFER, "the buffer of an MQTT session is full account={} user={}");
            return false;
        }
        return !isClosed && buffers.tryResize(buffers.bytes() + bytes);
    }

    /** Any thread. The arguments of the format are the account and the user. */
    void record(Limit limit, String format) {
        store.router()
                .limitCounters()
                .record(limit, format, state.owner().account(), state.owner().user());
    }

    synchronized void unbuffer(long bytes) {
        buffers.tryResize(Math.max(0, buffers.bytes() - bytes));
    }

    /** Any thread. Runs a release once: when the result runs, or when the connection ends. */
    Runnable hold(Runnable release) {
        held.add(release);
        if (isClosed) {
            release(release);
        }
        return () -> release(release);
    }

    private void release(Runnable release) {
        if (held.remove(release)) {
            release.run();
        }
    }

    synchronized void releaseMemory() {
        state.release();
        buffers.release();
    }
}
