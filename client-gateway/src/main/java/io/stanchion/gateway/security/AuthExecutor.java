package io.stanchion.gateway.security;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs bcrypt comparisons, which take about 100 ms each, and JWT checks, which take about 1 ms. Client addresses are served round-robin. So
 * an attacker who guesses passwords on thousands of connections delays each login from another address by only one comparison. Thread-safe.
 *
 * <p>The queue needs no limit: each connection has at most one entry, which is removed when the connection closes.
 */
public final class AuthExecutor {
    private static final int THREADS = 2;

    private final Executor threads;
    private final int threadsMax;
    private final Object changing = new Object();

    // Guarded by the lock
    /** No set is empty. The address to be served next comes first. */
    private final Map<String, Set<Runnable>> waiting = new LinkedHashMap<>();

    private int working;

    AuthExecutor(Executor threads, int threadsMax) {
        this.threads = threads;
        this.threadsMax = threadsMax;
    }

    /** Uses two threads, so that a burst of logins leaves CPUs for other work. Idle threads exit. */
    public static AuthExecutor start(String threadName) {
        return start(threadName, THREADS);
    }

    /** For steps of a login that wait for the network instead of the CPU. */
    public static AuthExecutor start(String threadName, int threadsMax) {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                threadsMax,
                threadsMax,
                1,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DefaultThreadFactory(threadName, true));
        threads.allowCoreThreadTimeOut(true);
        return new AuthExecutor(threads, threadsMax);
    }

    /** @param comparison must not throw */
    public void add(String address, Runnable comparison) {
        synchronized (changing) {
            waiting.computeIfAbsent(address, first -> new LinkedHashSet<>()).add(comparison);
            if (working == threadsMax) {
                return;
            }
            working++;
        }
        threads.execute(this::work);
    }

    /**
     * Cancels a queued comparison whose client has disconnected. Otherwise an attacker who repeatedly connects, sends a password and
     * disconnects would fill the heap.
     *
     * @return false if the comparison has already started
     */
    public boolean remove(String address, Runnable comparison) {
        synchronized (changing) {
            Set<Runnable> ofAddress = waiting.get(address);
            if (ofAddress == null || !ofAddress.remove(comparison)) {
                return false;
            }
            if (ofAddress.isEmpty()) {
                waiting.remove(address);
            }
            return true;
        }
    }

    /** Runs one comparison, then resubmits itself to the executor. */
    private void work() {
        Runnable next = next();
        if (next != null) {
            try {
                next.run();
            } finally {
                threads.execute(this::work);
            }
        }
    }

    /** Null if the queue is empty; the calling worker then stops. */
    private @Nullable Runnable next() {
        synchronized (changing) {
            Iterator<Map.Entry<String, Set<Runnable>>> addresses =
                    waiting.entrySet().iterator();
            if (!addresses.hasNext()) {
                working--;
                return null;
            }
            Map.Entry<String, Set<Runnable>> first = addresses.next();
            addresses.remove();
            Iterator<Runnable> ofAddress = first.getValue().iterator();
            Runnable next = ofAddress.next();
            ofAddress.remove();
            if (ofAddress.hasNext()) {
                waiting.put(first.getKey(), first.getValue()); // moves the address to the end
            }
            return next;
        }
    }
}
