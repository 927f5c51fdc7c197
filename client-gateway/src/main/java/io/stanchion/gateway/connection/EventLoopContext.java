package io.stanchion.gateway.connection;

import io.netty.channel.EventLoop;
import io.netty.util.internal.PlatformDependent;
import io.stanchion.gateway.connection.status.TrafficCounters;
import io.stanchion.gateway.core.EventLoopIteration;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.flow.AccountTimeShares;
import io.stanchion.gateway.core.flow.ResumableJob;
import io.stanchion.gateway.core.router.MatchCache;
import io.stanchion.gateway.wire.MessageLine;
import io.stanchion.limit.LimitCounters;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jctools.queues.MpscUnboundedArrayQueue;

/**
 * The state that all connections and links of one event loop share. Owned by that loop; other threads only wake its connections.
 *
 * <p>Each connection is flushed once at the end of a loop iteration, however many messages were written to it.
 */
public final class EventLoopContext {
    private static final int ROUTES = 4096;
    private static final int QUEUE_CHUNK = 1024;

    /** Clients can fill small network buffers faster than a timer checks them. So they are also checked after this much traffic. */
    private static final long CHECKED_BYTES = PlatformDependent.maxDirectMemory() / 32;

    private final EventLoop loop;
    private final MatchCache matchCache;
    private final MessageLine line = new MessageLine();
    private final TrafficCounters traffic = new TrafficCounters();
    private final LongSupplier nanoTime;
    private final LimitCounters limitCounters;
    private final Map<String, AccountTimeShares> accounts = new ConcurrentHashMap<>();
    private final Queue<OutboundBuffer> touched = new MpscUnboundedArrayQueue<>(QUEUE_CHUNK);
    private final AtomicBoolean flushScheduled = new AtomicBoolean();
    private final Runnable wakeUp = this::scheduleFlush;
    private final Runnable guardMemory;
    private long uncheckedBytes;
    private boolean isBeforeInput;
    /** In the order in which they began to wait, so that each gets its turn. */
    private final Set<Connection> waitingForService = new LinkedHashSet<>();

    EventLoopContext(EventLoop loop, GatewayContext gateway) {
        this.loop = loop;
        this.matchCache = new MatchCache(ROUTES);
        gateway.metrics().add(traffic);
        this.nanoTime = gateway::nanoTime;
        this.limitCounters = gateway.limitCounters();
        this.guardMemory = gateway::evictForMemory;
        EventLoopIteration.begin(loop);
    }

    /** Like {@link #onBuffered}, before the input is parsed. No operation is in progress then, so connections can be closed at once. */
    void beforeInput(int bytes) {
        isBeforeInput = true;
        try {
            onBuffered(bytes);
        } finally {
            isBeforeInput = false;
        }
    }

    /** Any thread. */
    boolean mayCloseAtOnce() {
        return inEventLoop() && isBeforeInput;
    }

    /** Counts input or output that may stay in network buffers. */
    void onBuffered(int bytes) {
        uncheckedBytes += bytes;
        if (uncheckedBytes > CHECKED_BYTES) {
            uncheckedBytes = 0;
            guardMemory.run();
        }
    }

    public AccountTimeShares account(String name) {
        return accounts.computeIfAbsent(name, added -> new AccountTimeShares(loop, nanoTime));
    }

    /** All connections that have not logged in count as one account. */
    public AccountTimeShares beforeLogin() {
        return account("");
    }

    LimitCounters limitCounters() {
        return limitCounters;
    }

    public EventLoop loop() {
        return loop;
    }

    /** Any thread. */
    public boolean inEventLoop() {
        return loop.inEventLoop();
    }

    public MatchCache matchCache() {
        return matchCache;
    }

    TrafficCounters traffic() {
        return traffic;
    }

    /** Any thread. */
    int queuedDeliveries() {
        return accounts.values().stream()
                .mapToInt(AccountTimeShares::queuedDeliveries)
                .sum();
    }

    /** The protocol line of a message, encoded on first use. */
    MessageLine lineOf(Message message) {
        line.encode(message);
        return line;
    }

    /** Any thread. */
    void markForFlush(OutboundBuffer outbound) {
        touched.add(outbound);
        if (loop.inEventLoop()) {
            scheduleFlush();
        } else {
            ResumableJob.wakeAtEnd(wakeUp);
        }
    }

    private void scheduleFlush() {
        if (!flushScheduled.get() && flushScheduled.compareAndSet(false, true)) {
            tryExecute(this::flushTouched);
        }
    }

    void waitForService(Connection connection) {
        waitingForService.add(connection);
    }

    void stopWaitingForService(Connection connection) {
        waitingForService.remove(connection);
    }

    /** Any thread. */
    void resumePublishers() {
        tryExecute(() -> List.copyOf(waitingForService).forEach(Connection::continueParsing));
    }

    /** Any thread. Returns false, and drops the task, if the event loop has shut down. */
    public boolean tryExecute(Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    void dispose() {
        for (OutboundBuffer outbound = touched.poll(); outbound != null; outbound = touched.poll()) {
            outbound.dispose();
        }
    }

    private void flushTouched() {
        flushScheduled.set(false);
        for (OutboundBuffer outbound = touched.poll(); outbound != null; outbound = touched.poll()) {
            outbound.flush();
        }
    }
}
