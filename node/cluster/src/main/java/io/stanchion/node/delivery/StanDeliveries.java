package io.stanchion.node.delivery;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.gateway.stan.StanCounters;
import io.stanchion.gateway.stan.StanSubjects;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.record.LetterReference;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.delivery.ConsumerIsolation;
import io.stanchion.raftsm.delivery.Delivery;
import io.stanchion.raftsm.delivery.Dispatchers;
import io.stanchion.raftsm.store.MessageReader;
import io.stanchion.raftsm.store.NotFetchedException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The part of NATS Streaming in the {@link SendLoop}. It queues what the dispatchers have assigned to each subscription, and sends it in order,
 * encoded by {@link DeliveryPage}. Owned by the thread {@code leader-term}.
 *
 * <p>The leader does not learn whether a message arrived. If it did not, its ack is missing, and the message is redelivered.
 */
final class StanDeliveries implements SendLoop.Sender {
    /** A page is about this big, once the size of the messages is known. */
    static final int PAGE_BYTES = 128 * 1024;

    private final SendLoop loop;
    private final ConsumerIsolation isolation;
    private final AccountBuses clients;
    private final StanCounters counters;
    private final MessageReader reader;
    private final DeliveryPage page;
    private final StanPrefetch prefetch;
    private final SubscriberReconnectMonitor inboxes;
    private final DeliveryTrace trace;
    private final BacklogSampler sampler;

    /** Receives the subscription, and the dead letter that a delivery has not found. */
    private final BiConsumer<Long, LetterReference> onLetterDeleted;

    /** None is empty. Each waits for its turn, its client, the disk or a large message, or is {@link #backpressured}. */
    private final Map<Long, SubscriptionBacklog> backlogs = new HashMap<>();

    /** The subscriptions whose connection or node is congested. */
    private final Set<Long> backpressured = new LinkedHashSet<>();

    StanDeliveries(
            SendLoop loop,
            LeaderContext context,
            Prefetcher prefetcher,
            SubscriberReconnectMonitor inboxes,
            Dispatchers dispatchers,
            TimeSlicedQueue<Runnable> tasks,
            BiConsumer<Long, LetterReference> onLetterDeleted) {
        this.onLetterDeleted = onLetterDeleted;
        this.loop = loop;
        this.isolation = dispatchers.isolation();
        this.clients = context.clients();
        this.counters = context.counters();
        this.reader = context.reader();
        this.page = new DeliveryPage(reader);
        this.prefetch = new StanPrefetch(this, prefetcher, dispatchers.prefetchReports(), loop, context.clocks(), page);
        this.inboxes = inboxes;
        this.trace = new DeliveryTrace(context.clientOf());
        this.sampler = new BacklogSampler(dispatchers, context.clocks(), tasks, backlogs::get);
    }

    BacklogSampler sampler() {
        return sampler;
    }

    StanPrefetch prefetch() {
        return prefetch;
    }

    /**
     * Queues a delivery, and returns the backlog that has it. If a durable has resumed with another inbox, everything queued for the old
     * inbox is dropped, because all of it is delivered again.
     */
    SubscriptionBacklog add(Delivery delivery) {
        long subscription = delivery.subscription();
        SubscriptionBacklog backlog = backlogs.get(subscription);
        if (backlog == null || !backlog.goesTo(delivery.inbox())) {
            backpressured.remove(subscription);
            backlog = new SubscriptionBacklog(delivery.inbox());
            backlog.add(delivery);
            backlogs.put(subscription, backlog);
            schedule(subscription);
        } else {
            backlog.add(delivery);
        }
        return backlog;
    }

    /** Gives a subscription a turn if it has a backlog. The turn finds out whether it can send. */
    void schedule(long subscription) {
        loop.schedule(this, subscription);
    }

    @Override
    public @Nullable BudgetOwner ownerOf(long subscription) {
        SubscriptionBacklog backlog = backlogs.get(subscription);
        return backlog == null ? null : BudgetOwner.of(backlog.first().channel(), userOf(backlog.first()), 0);
    }

    @Override
    public void sendPage(long subscription) {
        SubscriptionBacklog backlog = backlogs.get(subscription);
        if (backlog == null) {
            return;
        }
        if (!loop.large().isBusy(subscription)
                && !isolation.run(subscription, () -> sendIfReady(subscription, backlog))) {
            withdraw(subscription);
        } else if (!backlog.isEmpty()) {
            sampler.watch(subscription);
        }
    }

    private void sendIfReady(long subscription, SubscriptionBacklog backlog) {
        MessageBus bus = clients.to(backlog.first().channel()).bus();
        if (!inboxes.isPresent(backlog.first(), bus)) {
            return;
        }
        if (inboxes.hasCredit(subscription)) {
            try {
                deliverPage(backlog, bus);
            } catch (NotFetchedException miss) {
                loop.fetch(this, backlog.first().account(), subscription, miss); // nothing was sent
            }
            removeIfEmpty(subscription, backlog);
            schedule(subscription);
        } else {
            backpressured.add(subscription);
        }
    }

    private void removeIfEmpty(long subscription, SubscriptionBacklog backlog) {
        if (backlog.isEmpty()) {
            backlogs.remove(subscription);
            backpressured.remove(subscription);
        }
    }

    /** Whether a message to this subscription could be sent now, and would not overtake another one. */
    boolean maySendAtOnce(long subscription) {
        return !backlogs.containsKey(subscription)
                && !loop.large().isBusy(subscription)
                && inboxes.isUnchanged(subscription)
                && inboxes.hasCredit(subscription)
                && loop.mayDeliver();
    }

    /** Returns how much of {@code first..last} is in memory, {@code first - 1} if nothing is, and requests the rest from the disk. */
    long loadAhead(Delivery to, long first, long last) {
        long inMemory = reader.lastInMemory(to.channelId(), first, last);
        if (inMemory < last) {
            loop.loadAhead(this, pageOf(to, inMemory + 1, last));
        }
        return inMemory;
    }

    /** Resumes subscriptions whose connection is writable again. */
    void retryBackpressured() {
        for (var all = backpressured.iterator(); all.hasNext(); ) {
            long subscription = all.next();
            if (inboxes.hasCredit(subscription)) {
                all.remove();
                schedule(subscription);
            }
        }
    }

    boolean isAnyBackpressured() {
        return !backpressured.isEmpty();
    }

    /** Whether a delivery of this message waits: for the client's connection, for the connection to become writable, for the disk, or for its turn. */
    boolean isWaiting(long subscription, long sequence) {
        SubscriptionBacklog backlog = backlogs.get(subscription);
        return backlog != null && backlog.contains(sequence);
    }

    /** A message up to which {@link #isWaiting} has the same answer as for this one. */
    long lastAlike(long subscription, long sequence) {
        SubscriptionBacklog backlog = backlogs.get(subscription);
        return backlog == null ? Long.MAX_VALUE : backlog.lastAlike(sequence);
    }

    /**
     * Closes the prefetch buffer of a subscription, and drops the queued first deliveries of its messages: the gateway may have delivered
     * them, and only the buffer prevented duplicates. Unacknowledged messages stay pending, and are redelivered with the flag set.
     *
     * @return the last sequence that was sent to the buffer; 0 if there is none
     */
    long endPrefetch(long subscription) {
        long last = prefetch.close(subscription);
        SubscriptionBacklog backlog = backlogs.get(subscription);
        if (backlog != null) {
            backlog.dropFirstDeliveriesUpTo(last);
            removeIfEmpty(subscription, backlog);
        }
        return last;
    }

    /** Drops all that waits for a subscription that is gone or has nothing pending, although its client may still listen. */
    void withdraw(long subscription) {
        backlogs.remove(subscription);
        backpressured.remove(subscription);
        loop.cancelLoad(subscription);
        loop.large().cancel(subscription);
        prefetch.close(subscription);
    }

    /** Discards all queued deliveries. */
    void close() {
        backlogs.clear();
        backpressured.clear();
        page.clear();
    }

    private void deliverPage(SubscriptionBacklog backlog, MessageBus bus) {
        Delivery delivery = backlog.first();
        long first = delivery.first();
        boolean wasRequested = backlog.isPageRequested();
        backlog.setPageRequested(false);
        LongBinaryOperator readable = (from, until) -> lastReadable(backlog, from, until, wasRequested);
        StanPrefetch.Sent supplied = prefetch.send(delivery, readable);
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
            Owner owner = Owner.of(delivery.account(), userOf(delivery), delivery.subscription());
            loop.large().start(delivery.subscription(), owner, next, new LargeReceiver(backlog, delivery, bus));
            return;
        }
        LetterReference letter = delivery.letter();
        if (letter != null && page.count() == 0) {
            onLetterDeleted.accept(delivery.subscription(), letter);
        }
        Subject inbox = Subject.of(delivery.inbox());
        if (!StanSubjects.isInbox(inbox)) {
            backlog.advance(page.end(last), page.count(), page.bytes(page.count()));
            return;
        }
        int sent = publish(inbox, delivery.recipient(), bus);
        long done = sent == page.count() ? page.end(last) : page.sequence(sent) - 1;
        onSent(delivery, first, done, sent, page.bytes(sent));
        backlog.advance(done, sent, page.bytes(sent));
    }

    /** Traces and counts messages. */
    void onSent(Delivery delivery, long first, long last, int messages, int bytes) {
        trace.sent(delivery, first, last, messages);
        counters.onDelivered(messages, bytes);
        if (delivery.redeliveryCount() > 0) {
            counters.onRedelivered(messages);
        }
    }

    private static PageLoader.Page pageOf(Delivery to, long first, long last) {
        LetterReference letter = to.letter();
        return letter == null
                ? new PageLoader.Page(to.account(), to.subscription(), to.channelId(), first, last)
                : new PageLoader.Page(
                        to.account(),
                        to.subscription(),
                        letter.getLettersId(),
                        letter.getLetterSequence(),
                        letter.getLetterSequence());
    }

    private long lastInMemory(Delivery delivery, long first, long last) {
        LetterReference letter = delivery.letter();
        if (letter == null) {
            return reader.lastInMemory(delivery.channelId(), first, last);
        }
        long stored = letter.getLetterSequence();
        return reader.lastInMemory(letter.getLettersId(), stored, stored) < stored ? first - 1 : last;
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
            return backlogs.get(subscription) == backlog
                    && backlog.first().first() == delivery.first()
                    && backlog.first().redeliveryCount() == delivery.redeliveryCount()
                    && inboxes.isUnchanged(subscription)
                    && inboxes.hasCredit(subscription)
                    && loop.mayDeliver();
        }

        @Override
        public void send(ByteBuf content) {
            Subject inbox = Subject.of(delivery.inbox());
            if (StanSubjects.isInbox(inbox)) {
                bus.publish(new Message(inbox, null, 0, content, loop.term(), null, delivery.recipient()));
            }
            onSent(delivery, delivery.first(), delivery.first(), 1, content.readableBytes());
            skip();
        }

        @Override
        public void skip() {
            backlog.advance(delivery.first(), 0, 0);
            removeIfEmpty(delivery.subscription(), backlog);
        }

        @Override
        public void onFault(RuntimeException cause) {
            isolation.suspend(delivery.subscription(), cause);
            withdraw(delivery.subscription());
        }

        @Override
        public void onIdle() {
            schedule(delivery.subscription());
        }
    }

    /**
     * How much of {@code first..last} to read now. If none of it is in memory, requests it from the disk and returns {@code first - 1}. A
     * page that is still missing after its request is read on this thread, so that a subscription always makes progress.
     */
    private long lastReadable(SubscriptionBacklog backlog, long first, long last, boolean wasRequested) {
        Delivery delivery = backlog.first();
        long inMemory = lastInMemory(delivery, first, last);
        if (inMemory >= first) {
            return inMemory;
        }
        if (wasRequested) {
            return last;
        }
        backlog.setPageRequested(true);
        loop.load(this, pageOf(delivery, first, last));
        return first - 1;
    }

    /** Returns how many messages of the page were sent. */
    private int publish(Subject inbox, @Nullable AuthorizedRecipient recipient, MessageBus bus) {
        int sent = 0;
        // If messages suddenly grow, a page is larger than planned. A client with a small max_pending could not take it
        // as a whole.
        boolean isTogether = page.count() > 1
                && page.bytes(page.count()) <= Math.min(page.count() * SendLoop.SMALL_BYTES_MAX, 2 * PAGE_BYTES);
        if (isTogether && loop.mayDeliver()) {
            sent = page.count();
            bus.publish(page.to(inbox, loop.term(), recipient));
        }
        while (sent < page.count() && loop.mayDeliver()) {
            bus.publish(new Message(inbox, null, 0, page.message(sent++), loop.term(), null, recipient));
        }
        return sent;
    }
}
