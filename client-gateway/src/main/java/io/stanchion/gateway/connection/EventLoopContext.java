package io.stanchion.gateway.connection;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.FastThreadLocal;
import io.stanchion.gateway.connection.status.TrafficCounters;
import io.stanchion.gateway.core.EventLoopIteration;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.router.MatchCache;
import io.stanchion.gateway.wire.MessageLine;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jctools.queues.MpscUnboundedArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * The state that all connections and links of one event loop share. Owned by that loop; other threads only add deliveries to its queue.
 *
 * <p>Each connection is flushed once at the end of a loop iteration, however many messages were written to it. Deliveries from other
 * threads wait in one queue, in order. Each delivery reserves space in its receiver's outbound buffer, so the limits of the receivers bound
 * the queue.
 */
public final class EventLoopContext {
    private static final int ROUTES = 4096;
    private static final int QUEUE_CHUNK = 1024;
    /** Maximum number of messages taken from the queue before the loop serves its sockets again. */
    private static final int DRAIN_MAX = 4096;

    private static final FastThreadLocal<EventLoopContext> CURRENT = new FastThreadLocal<>();

    private final EventLoop loop;
    private final MatchCache matchCache;
    private final MessageLine line = new MessageLine();
    private final TrafficCounters traffic = new TrafficCounters();
    private final Queue<QueuedDelivery> handedOver = new MpscUnboundedArrayQueue<>(QUEUE_CHUNK);
    private final AtomicBoolean drainScheduled = new AtomicBoolean();
    private final ArrayDeque<OutboundBuffer> touched = new ArrayDeque<>();
    /** In the order in which they began to wait, so that each gets its turn. */
    private final Set<Connection> waitingForService = new LinkedHashSet<>();

    private boolean flushScheduled;
    private boolean congested;

    EventLoopContext(EventLoop loop, GatewayState gateway) {
        this.loop = loop;
        this.matchCache = new MatchCache(ROUTES);
        gateway.metrics().add(traffic);
        CURRENT.set(this);
        EventLoopIteration.begin(loop);
    }

    /** Called when a receiver's queue is long. If the publisher is a client of this thread, its socket is paused for a moment. */
    static void reportCongestion() {
        EventLoopContext publishing = CURRENT.getIfExists();
        if (publishing != null) {
            publishing.congested = true;
        }
    }

    public EventLoop loop() {
        return loop;
    }

    public MatchCache matchCache() {
        return matchCache;
    }

    TrafficCounters traffic() {
        return traffic;
    }

    /** Any thread. */
    int queuedDeliveries() {
        return handedOver.size();
    }

    /** The protocol line of a message, encoded on first use. */
    MessageLine lineOf(Message message) {
        line.encode(message);
        return line;
    }

    /** Returns and clears the flag that a receiver was congested since the last call. */
    public boolean takeCongestion() {
        boolean was = congested;
        congested = false;
        return was;
    }

    /** Writes directly on the event loop; enqueues the delivery on other threads. */
    void deliver(ClientSubscription subscription, Message message) {
        if (loop.inEventLoop()) {
            drainBefore();
            subscription.write(message);
        } else {
            enqueue(subscription, message);
        }
    }

    /** Writes directly on the event loop; enqueues the delivery on other threads. */
    void deliver(ClientSubscription subscription, MessagePage page) {
        if (loop.inEventLoop()) {
            drainBefore();
            subscription.write(page);
        } else {
            int budgetBytes = page.length() + page.count() * OutboundBuffer.OVERHEAD_BYTES;
            if (subscription.outbound().tryReserve(budgetBytes)) {
                enqueue(new QueuedDelivery.OfPage(subscription, page, budgetBytes));
            }
        }
    }

    /** Writes the deliveries that are in the queue now. They come first, because their publisher may have caused what is written next. */
    public void drainBefore() {
        if (!handedOver.isEmpty()) {
            drain(handedOver.size());
        }
    }

    void markForFlush(OutboundBuffer outbound) {
        touched.add(outbound);
        if (!flushScheduled) {
            flushScheduled = true;
            loop.execute(this::flushTouched);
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
        drain(Integer.MAX_VALUE);
    }

    private void enqueue(ClientSubscription subscription, Message message) {
        int budgetBytes = QueuedDelivery.budgetBytes(message);
        if (!subscription.outbound().tryReserve(budgetBytes)) {
            return; // the receiver is too slow and is being closed
        }
        message.content().retain();
        enqueue(new QueuedDelivery.OfMessage(subscription, message, budgetBytes));
    }

    /** Any thread. The delivery must have reserved its space. */
    public void enqueue(QueuedDelivery delivery) {
        handedOver.add(delivery);
        if (!drainScheduled.get() && drainScheduled.compareAndSet(false, true) && !tryExecute(this::drainInIteration)) {
            drainScheduled.set(false);
        }
    }

    private void drainInIteration() {
        drainScheduled.set(false);
        int written = 0;
        for (int more = writeNext(); more > 0 && written < DRAIN_MAX; more = writeNext()) {
            written += more;
        }
        if (!handedOver.isEmpty() && drainScheduled.compareAndSet(false, true)) {
            loop.execute(this::drainInIteration);
        }
    }

    private void drain(int countMax) {
        int left = countMax;
        while (left > 0 && writeNext() > 0) {
            left--;
        }
    }

    /** Returns the number of messages written; 0 if the queue is empty. */
    private int writeNext() {
        @Nullable QueuedDelivery delivery = handedOver.poll();
        if (delivery == null) {
            return 0;
        }
        delivery.outbound().returnReserved(delivery.budgetBytes());
        return delivery.write();
    }

    private void flushTouched() {
        flushScheduled = false;
        for (OutboundBuffer outbound = touched.poll(); outbound != null; outbound = touched.poll()) {
            outbound.flush();
        }
    }
}
