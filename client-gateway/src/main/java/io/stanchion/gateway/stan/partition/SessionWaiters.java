package io.stanchion.gateway.stan.partition;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Timers;
import io.stanchion.proto.stan.ConnectRequest;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/** Waits for sessions that this partition does not have yet. Their connects are in progress, or must be fetched from another partition. Thread-safe. */
final class SessionWaiters {
    /** As in nats-streaming-server. The time in which a connect is in progress here does not count. */
    static final long WAIT_MILLIS = 1_000;

    private static final long POLL_MILLIS_MAX = 32;

    /** Each wait has a timer and a request. Further clients are treated as if their wait had failed. */
    private static final int WAITS_MAX = 4_096;

    private final PartitionSessionSync lookup;
    private final Timers timers;
    private final Semaphore waits = new Semaphore(WAITS_MAX);

    /** Separate, so that the pings of many unknown clients do not displace a client that is waiting. */
    private final Semaphore prefetches = new Semaphore(WAITS_MAX);

    /** The number of connects in progress, by client ID. */
    private final Map<String, Integer> connecting = new ConcurrentHashMap<>();

    SessionWaiters(PartitionSessionSync lookup, Timers timers) {
        this.lookup = lookup;
        this.timers = timers;
    }

    void onConnectBegun(String clientId) {
        connecting.merge(clientId, 1, Integer::sum);
    }

    void onConnectEnded(String clientId) {
        connecting.computeIfPresent(clientId, (same, count) -> count == 1 ? null : count - 1);
    }

    /** Fetches a session for which no request is waiting. */
    void prefetch(ByteString connId) {
        if (prefetches.tryAcquire()) {
            lookup.ask(ConnectRequest.newBuilder().setConnId(connId).build(), WAIT_MILLIS, prefetches::release);
        }
    }

    /**
     * @param question see {@link PartitionSessionSync}
     * @param then runs on any thread when the session is registered, or the time is over
     */
    void await(ConnectRequest question, BooleanSupplier isRegistered, Runnable then) {
        if (waits.tryAcquire()) {
            new Wait(question, isRegistered, then).poll();
        } else {
            then.run();
        }
    }

    /** Used by one thread at a time. */
    private final class Wait {
        private final ConnectRequest question;
        private final BooleanSupplier isRegistered;
        private final Runnable then;
        private long pollMillis = 1;
        private long waitedMillis;

        Wait(ConnectRequest question, BooleanSupplier isRegistered, Runnable then) {
            this.question = question;
            this.isRegistered = isRegistered;
            this.then = then;
        }

        void poll() {
            boolean isConnecting =
                    connecting.containsKey(question.getClientId()); // first: a connect ends after it is applied
            if (isRegistered.getAsBoolean() || (!isConnecting && waitedMillis >= WAIT_MILLIS)) {
                waits.release();
                then.run();
                return;
            }
            pollMillis = Math.min(POLL_MILLIS_MAX, 2 * pollMillis);
            if (!isConnecting) {
                if (waitedMillis == 0) {
                    lookup.ask(question, WAIT_MILLIS, () -> {});
                }
                waitedMillis += pollMillis;
            }
            timers.schedule(pollMillis, this::poll);
        }
    }
}
