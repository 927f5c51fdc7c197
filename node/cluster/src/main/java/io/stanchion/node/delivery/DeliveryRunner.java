package io.stanchion.node.delivery;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.gateway.core.memory.LargeMessageMemory;
import io.stanchion.gateway.stan.StanCounters;
import io.stanchion.gateway.stan.StanSubjects;
import io.stanchion.memory.MemoryPool;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.raftsm.delivery.Delivery;
import io.stanchion.raftsm.store.MessageReader;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Delivers messages: in order within a subscription, and page by page in {@link TimeSlicedQueue}, so that one long backlog delays neither
 * other subscriptions nor timers. Owned by the thread {@code leader-term}.
 *
 * <p>The leader does not learn whether a message arrived. If it did not, its ack is missing, and the message is redelivered.
 */
final class DeliveryRunner {
    /** A page is about this big, once the size of the messages is known. */
    static final int PAGE_BYTES = 128 * 1024;

    /** Messages of up to this size on average are sent together. Larger ones are sent one by one, which saves copies of them. */
    private static final int SMALL_BYTES_MAX = 4 * 1024;

    private final Term term;
    private final AccountBuses clients;
    private final StanCounters counters;

    private final MessageReader reader;
    private final PageLoader loader;
    private final DeliveryPage page;
    private final LargeDeliveries large;
    private final Prefetcher prefetcher;
    private final Map<Long, SubscriptionBacklog> backlogs = new HashMap<>();

    /** The subscriptions in {@link #backlogs}, and some that have left it since. */
    private final TimeSlicedQueue<Long> turns;

    /** Backlogs of subscriptions whose client is not connected at the moment, whose next page is being loaded, or that wait for a large message. */
    private final Map<Long, SubscriptionBacklog> suspended = new LinkedHashMap<>();

    /** Backlogs of subscriptions whose connection or node is congested. */
    private final Map<Long, SubscriptionBacklog> backpressured = new LinkedHashMap<>();

    private final SubscriberReconnectMonitor inboxes;
    private final DeliveryTrace trace;
    private final BooleanSupplier mayDeliver;

    /** @param mayDeliver asked before a page is sent, because another node may have been elected while it was read from disk */
    DeliveryRunner(
            Term term,
            LeaderContext context,
            Mailbox mailbox,
            Prefetcher prefetcher,
            SubscriberReconnectMonitor inboxes,
            DeliveryTrace trace,
            BooleanSupplier mayDeliver) {
        this.term = term;
        this.clients = context.clients();
        this.inboxes = inboxes;
        this.trace = trace;
        this.mayDeliver = mayDeliver;
        this.counters = context.counters();
        this.turns = new TimeSlicedQueue<>(context.clocks(), mayDeliver, this::takeTurn);
        this.reader = context.reader();
        this.loader = new PageLoader(reader, mailbox, this::resume);
        this.page = new DeliveryPage(reader);
        LargeMessageMemory largeMemory = new LargeMessageMemory(context.memory(), MemoryPool.LARGE_FROM_DISK);
        this.large = new LargeDeliveries(reader, largeMemory, loader.threads(), mailbox::post, this::resume);
        this.prefetcher = prefetcher;
        counters.onTermBegun(large.memory());
    }

    LargeMessageMemory largeMemory() {
        return large.memory();
    }

    Prefetcher prefetcher() {
        return prefetcher;
    }

    /** Delivers some pages. Returns whether there is more to send now. */
    boolean runSlice() {
        return turns.runSlice();
    }

    private void schedule(SubscriptionBacklog backlog) {
        Delivery next = backlog.first();
        backlogs.put(next.subscription(), backlog);
        turns.add(next.account(), userOf(next), next.subscription());
    }

    /**
     * Queues a delivery, and returns the backlog that has it. If a durable has resumed with another inbox, everything queued for the old
     * inbox is dropped, because all of it is delivered again.
     */
    SubscriptionBacklog add(Delivery delivery) {
        long subscription = delivery.subscription();
        SubscriptionBacklog backlog = backlogOf(subscription);
        if (backlog == null || !backlog.goesTo(delivery.inbox())) {
            suspended.remove(subscription);
            backpressured.remove(subscription);
            backlog = new SubscriptionBacklog(delivery.inbox());
            backlog.add(delivery);
            schedule(backlog);
        } else {
            backlog.add(delivery);
        }
        return backlog;
    }

    /** A subscription has one at most. */
    private @Nullable SubscriptionBacklog backlogOf(long subscription) {
        SubscriptionBacklog backlog = backlogs.get(subscription);
        if (backlog == null) {
            backlog = suspended.get(subscription);
        }
        return backlog != null ? backlog : backpressured.get(subscription);
    }

    /** Delivers a page, or the part that flow control allows. */
    private void takeTurn(long subscription) {
        SubscriptionBacklog backlog = backlogs.remove(subscription);
        if (backlog == null) {
            return;
        }
        MessageBus bus = clients.to(backlog.first().channel()).bus();
        if (large.isBusy(subscription) || !inboxes.isPresent(backlog.first(), bus)) {
            suspended.put(subscription, backlog);
            return;
        }
        if (!inboxes.hasCredit(subscription)) {
            backpressured.put(subscription, backlog);
            return;
        }
        deliverPage(backlog, bus);
        if (backlog.isPageRequested() || large.isBusy(subscription)) {
            suspended.put(subscription, backlog);
        } else if (!backlog.isEmpty()) {
            schedule(backlog);
        }
    }

    /** Whether a message to this subscription could be sent now, and would not overtake another one. */
    boolean maySendAtOnce(long subscription) {
        return backlogOf(subscription) == null
                && !large.isBusy(subscription)
                && inboxes.isUnchanged(subscription)
                && inboxes.hasCredit(subscription)
                && mayDeliver.getAsBoolean();
    }

    /** Returns how much of {@code first..last} is in memory, {@code first - 1} if nothing is, and requests the rest from the disk. */
    long loadAhead(Delivery to, long first, long last) {
        long inMemory = reader.lastInMemory(to.channelId(), first, last);
        if (inMemory < last) {
            loader.load(to.account(), to.subscription(), to.channelId(), inMemory + 1, last);
        }
        return inMemory;
    }

    /** Resumes subscriptions whose connection is writable again. */
    void retryBackpressured() {
        for (var all = backpressured.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<Long, SubscriptionBacklog> entry = all.next();
            if (inboxes.hasCredit(entry.getKey())) {
                all.remove();
                schedule(entry.getValue());
            }
        }
    }

    boolean isAnyBackpressured() {
        return !backpressured.isEmpty();
    }

    /** Resumes a subscription whose client has connected again, or whose page is loaded. */
    void resume(long subscription) {
        SubscriptionBacklog waiting = suspended.remove(subscription);
        if (waiting != null) {
            schedule(waiting);
        }
    }

    /** Whether a delivery of this message waits: for the client's connection, for the connection to become writable, for the disk, or for its turn. */
    boolean isWaiting(long subscription, long sequence) {
        SubscriptionBacklog backlog = backlogOf(subscription);
        return backlog != null && backlog.contains(sequence);
    }

    /** A message up to which {@link #isWaiting} has the same answer as for this one. */
    long lastAlike(long subscription, long sequence) {
        SubscriptionBacklog backlog = backlogOf(subscription);
        return backlog == null ? Long.MAX_VALUE : backlog.lastAlike(sequence);
    }

    /**
     * Closes the prefetch buffer of a subscription, and drops the queued first deliveries of its messages: the gateway may have delivered
     * them, and only the buffer prevented duplicates. Unacknowledged messages stay pending, and are redelivered with the flag set.
     *
     * @return the last sequence that was sent to the buffer; 0 if there is none
     */
    long endPrefetch(long subscription) {
        long last = prefetcher.close(subscription);
        dropFirstDeliveries(suspended, subscription, last);
        dropFirstDeliveries(backpressured, subscription, last);
        dropFirstDeliveries(backlogs, subscription, last);
        return last;
    }

    private static void dropFirstDeliveries(Map<Long, SubscriptionBacklog> waiting, long subscription, long last) {
        SubscriptionBacklog backlog = waiting.get(subscription);
        if (backlog == null) {
            return;
        }
        backlog.dropFirstDeliveriesUpTo(last);
        if (backlog.isEmpty()) {
            waiting.remove(subscription);
        }
    }

    /** Drops all that waits for a subscription that is gone or has nothing pending, although its client may still listen. */
    void withdraw(long subscription) {
        suspended.remove(subscription);
        backpressured.remove(subscription);
        loader.cancel(subscription);
        large.cancel(subscription);
        endPrefetch(subscription);
        backlogs.remove(subscription);
    }

    /** Discards all queued deliveries. */
    void close() {
        backlogs.clear();
        suspended.clear();
        backpressured.clear();
        loader.close();
        page.clear();
        counters.onTermEnded(large.memory());
    }

    private void deliverPage(SubscriptionBacklog backlog, MessageBus bus) {
        Delivery delivery = backlog.first();
        long first = delivery.first();
        boolean wasRequested = backlog.isPageRequested();
        backlog.setPageRequested(false);
        LongBinaryOperator readable = (from, until) -> lastReadable(backlog, from, until, wasRequested);
        Prefetcher.Sent supplied = prefetcher.send(delivery, first, page, readable);
        if (backlog.isPageRequested()) {
            return;
        }
        if (supplied != null) {
            trace.sent(delivery, first, supplied.last(), (int) (supplied.last() - first + 1));
            counters.onDelivered(supplied.messages(), supplied.bytes());
            backlog.advance(supplied.last(), supplied.messages(), supplied.bytes());
            return;
        }
        long last = readable.applyAsLong(first, Math.min(delivery.last(), first + backlog.pageMessages() - 1));
        if (last < first) {
            return;
        }
        page.load(delivery, first, last);
        LargeMessage next = page.largeAt(first);
        if (next != null) {
            large.start(delivery.subscription(), ownerOf(delivery), next, new LargeReceiver(backlog, delivery, bus));
            return;
        }
        int sent = publish(Subject.of(delivery.inbox()), delivery.recipient(), bus);
        long done = sent == page.count() ? page.end(last) : page.sequence(sent) - 1;
        trace.sent(delivery, first, done, sent);
        if (delivery.redeliveryCount() > 0) {
            counters.onRedelivered(sent);
        }
        backlog.advance(done, sent, page.bytes(sent));
    }

    private static Owner ownerOf(Delivery delivery) {
        return Owner.of(delivery.account(), userOf(delivery), delivery.subscription());
    }

    private static String userOf(Delivery delivery) {
        AuthorizedRecipient recipient = delivery.recipient();
        return recipient == null ? "" : recipient.login().user();
    }

    /** A backlog whose first message is large. Anything may happen to it while that message is loaded. */
    private final class LargeReceiver implements LargeDeliveries.Receiver {
        private final SubscriptionBacklog backlog;
        private final Delivery delivery;
        private final MessageBus bus;

        LargeReceiver(SubscriptionBacklog backlog, Delivery delivery, MessageBus bus) {
            this.backlog = backlog;
            this.delivery = delivery;
            this.bus = bus;
        }

        @Override
        public boolean isReady() {
            long subscription = delivery.subscription();
            return backlogOf(subscription) == backlog
                    && backlog.first().first() == delivery.first()
                    && backlog.first().redeliveryCount() == delivery.redeliveryCount()
                    && inboxes.isUnchanged(subscription)
                    && inboxes.hasCredit(subscription)
                    && mayDeliver.getAsBoolean();
        }

        @Override
        public void send(ByteBuf content) {
            Subject inbox = Subject.of(delivery.inbox());
            if (StanSubjects.isInbox(inbox)) {
                bus.publish(new Message(inbox, null, 0, content, term, null, delivery.recipient()));
            }
            trace.sent(delivery, delivery.first(), delivery.first(), 1);
            counters.onDelivered(1, content.readableBytes());
            if (delivery.redeliveryCount() > 0) {
                counters.onRedelivered(1);
            }
            skip();
        }

        @Override
        public void skip() {
            backlog.advance(delivery.first(), 0, 0);
            if (backlog.isEmpty()) {
                suspended.remove(delivery.subscription());
                backlogs.remove(delivery.subscription());
            }
        }
    }

    /**
     * How much of {@code first..last} to read now. If none of it is in memory, requests it from the disk and returns {@code first - 1}. A
     * page that is still missing after its request is read on this thread, so that a subscription always makes progress.
     */
    private long lastReadable(SubscriptionBacklog backlog, long first, long last, boolean wasRequested) {
        Delivery delivery = backlog.first();
        long inMemory = reader.lastInMemory(delivery.channelId(), first, last);
        if (inMemory >= first) {
            return inMemory;
        }
        if (wasRequested) {
            return last;
        }
        backlog.setPageRequested(true);
        loader.load(delivery.account(), delivery.subscription(), delivery.channelId(), first, last);
        return first - 1;
    }

    /** Returns how many messages of the page are done. */
    private int publish(Subject inbox, @Nullable AuthorizedRecipient recipient, MessageBus bus) {
        if (!StanSubjects.isInbox(inbox)) {
            return page.count();
        }
        int sent = 0;
        // If messages suddenly grow, a page is larger than planned. A client with a small max_pending could not take it
        // as a whole.
        boolean isTogether = page.count() > 1
                && page.bytes(page.count()) <= Math.min(page.count() * SMALL_BYTES_MAX, 2 * PAGE_BYTES);
        if (isTogether && mayDeliver.getAsBoolean()) {
            sent = page.count();
            bus.publish(page.to(inbox, term, recipient));
        }
        while (sent < page.count() && mayDeliver.getAsBoolean()) {
            bus.publish(new Message(inbox, null, 0, page.message(sent++), term, null, recipient));
        }
        counters.onDelivered(sent, page.bytes(sent));
        return sent;
    }
}
