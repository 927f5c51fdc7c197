package io.stanchion.node.calls;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.stanchion.gateway.core.memory.ClientMemory;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs queries that may read the disk, on the threads {@code leader-read}. Users take turns, and each can occupy only half of the threads.
 * The queries of a gateway wait while it does not take its replies. Threads start on demand, and end when idle. Thread-safe.
 */
final class ReadQueue implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ReadQueue.class);
    private static final int THREADS_MAX = 4;
    private static final int THREADS_PER_USER_MAX = THREADS_MAX / 2;
    private static final long IDLE_SECONDS = 30;
    private static final long BACKPRESSURE_POLL_MILLIS = 2;

    private final CallContext context;
    private final Consumer<ReceivedCall> reader;
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS_MAX,
            THREADS_MAX,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory("leader-read", true),
            new ThreadPoolExecutor.DiscardPolicy());

    // Guarded by this. The map is in the order of the turns. Each gateway bounds its requests, and expired ones are
    // dropped.
    private final Map<Turn, Deque<ReceivedCall>> waiting = new LinkedHashMap<>();
    private final Map<ClientMemory.Owner, Integer> running = new HashMap<>();
    private int workers;
    private boolean isPolling;

    private record Turn(String gateway, ClientMemory.Owner user) {}

    /** @param reader answers a query; may block */
    ReadQueue(CallContext context, Consumer<ReceivedCall> reader) {
        this.context = context;
        this.reader = reader;
        threads.allowCoreThreadTimeOut(true);
    }

    private static ClientMemory.Owner userOf(ReceivedCall call) {
        return ClientMemory.Owner.of(call.request().getAccount(), call.request().getUser(), 0);
    }

    synchronized void add(ReceivedCall call) {
        Deque<ReceivedCall> calls =
                waiting.computeIfAbsent(new Turn(call.gateway(), userOf(call)), turn -> new ArrayDeque<>());
        dropExpired(calls, call.sinceNanos());
        calls.add(call);
        if (running.getOrDefault(userOf(call), 0) < THREADS_PER_USER_MAX) {
            addWorker();
        }
    }

    /** These calls have timed out at their gateway. */
    private static void dropExpired(Deque<ReceivedCall> calls, long nowNanos) {
        while (!calls.isEmpty() && nowNanos - calls.element().sinceNanos() > PendingCall.WAIT_NANOS) {
            calls.remove();
        }
    }

    private void addWorker() {
        if (workers < THREADS_MAX) {
            workers++;
            threads.execute(this::work);
        }
    }

    private void work() {
        for (ReceivedCall call = next(null); call != null; call = next(call)) {
            try {
                reader.accept(call);
            } catch (RuntimeException e) {
                log.warn("a JetStream query has failed", e);
                call.reply(CallForwarder.UNAVAILABLE);
            }
        }
    }

    /** Returns null if the calling worker has ended. */
    private synchronized @Nullable ReceivedCall next(@Nullable ReceivedCall done) {
        if (done != null) {
            running.computeIfPresent(userOf(done), (user, count) -> count == 1 ? null : count - 1);
        }
        long now = context.nanos();
        for (var turns = waiting.entrySet().iterator(); turns.hasNext(); ) {
            Map.Entry<Turn, Deque<ReceivedCall>> turn = turns.next();
            Deque<ReceivedCall> calls = turn.getValue();
            dropExpired(calls, now);
            if (calls.isEmpty()) {
                turns.remove();
            } else if (mayRun(turn.getKey().user, calls.element())) {
                return take(turn.getKey(), calls);
            }
        }
        workers--;
        return null;
    }

    private boolean mayRun(ClientMemory.Owner user, ReceivedCall call) {
        if (running.getOrDefault(user, 0) >= THREADS_PER_USER_MAX) {
            return false;
        }
        boolean hasRoom = call.replies().hasRoom().getAsBoolean();
        if (!hasRoom && !isPolling) {
            isPolling = true;
            context.timers().schedule(BACKPRESSURE_POLL_MILLIS, this::poll);
        }
        return hasRoom;
    }

    private ReceivedCall take(Turn turn, Deque<ReceivedCall> calls) {
        ReceivedCall call = calls.remove();
        waiting.remove(turn);
        if (!calls.isEmpty()) {
            waiting.put(turn, calls);
        }
        running.merge(turn.user, 1, Integer::sum);
        return call;
    }

    private synchronized void poll() {
        isPolling = false;
        addWorker();
    }

    @Override
    public synchronized void close() {
        waiting.clear();
        threads.shutdown();
    }
}
