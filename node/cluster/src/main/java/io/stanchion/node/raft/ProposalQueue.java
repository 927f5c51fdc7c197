package io.stanchion.node.raft;

import io.stanchion.gateway.service.StreamPublication;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jctools.queues.MpscUnboundedArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * Work that is not in a batch yet. Any thread may add; only the thread that builds the batches removes.
 *
 * <p>Each account has two shares: one for the commands of JetStream, and one for its messages and the commands of NATS Streaming. So a long
 * purge does not hold up the publishers of its own account. The shares take turns by bytes (deficit round-robin), and a share is passed over while
 * its {@link ApplyTimeLimiter} is full. Within a share, the clients take turns, see {@link PerClientQueues}. The server's own commands precede all
 * shares: they are few, and deliveries depend on them.
 *
 * <p>A share also waits while its next message would pass an earlier command for the same stream. Otherwise a purge could delete a message that was
 * published after it.
 */
final class ProposalQueue {
    /** Items that can wait are sent after this time at the latest. Most of them travel earlier, with the next publish. */
    static final long DELAY_NANOS = 10_000_000L;

    private static final int QUANTUM_BYTES = 32 << 10;

    private final MpscUnboundedArrayQueue<ProposalItem> arrived = new MpscUnboundedArrayQueue<>(1024);

    /** Number of queued items that cannot wait. May be off for a moment while an item is being added. */
    private final AtomicLong urgent = new AtomicLong();

    /** How many items that can wait were ever added, and how many of them before the last {@link #flush}. */
    private final AtomicLong delayableAdded = new AtomicLong();

    private final AtomicLong delayableFlushed = new AtomicLong();

    private final AtomicLong bytes = new AtomicLong();
    private final int hashFactor;
    private final LimitCounters limitCounters;

    // Owned by the consuming thread
    private long delayableTaken;

    /** The time of the last {@link #isDue}. */
    private long checkedNanos;

    private final Share ofServer;
    private final Map<String, Share> messageShares = new HashMap<>();
    private final Map<String, Share> jetStreamShares = new HashMap<>();

    /** The shares of accounts that have items, in round-robin order. */
    private final Deque<Share> turns = new ArrayDeque<>();

    /** The share of the item that {@link #peek} has returned. */
    private Share peeked;

    private final class Share {
        private final String account;
        private final ApplyTimeLimiter window = new ApplyTimeLimiter();
        private PerClientQueues flows = new PerClientQueues(hashFactor);
        private long creditBytes = QUANTUM_BYTES;
        private long memoryBytes;
        private boolean isPaused;

        /** The queued commands by their {@link ProposalItem.Command#orderedStream stream}, oldest first. */
        private final Map<String, Deque<ProposalItem>> commandsByStream = new HashMap<>();

        Share(String account) {
            this.account = account;
        }

        /** Whether the queued work must wait for the window. Records the start of a pause. */
        boolean checkPaused() {
            boolean wasPaused = isPaused;
            isPaused = window.isFull();
            if (isPaused && !wasPaused) {
                limitCounters.record(
                        Limit.APPLY_TIME, "requests wait until earlier ones are applied account={}", account);
            }
            return isPaused;
        }

        /** Passes over the clients whose next message is for a paused stream. A paused command holds up the commands behind it. */
        @Nullable
        ProposalItem peek(Function<PerClientQueues, @Nullable ProposalItem> next) {
            flows.resumeDue(checkedNanos);
            for (ProposalItem item = next.apply(flows); item != null; item = next.apply(flows)) {
                long pauseNanos = window.pauseNanosOf(item, checkedNanos);
                if (pauseNanos == 0) {
                    return item;
                }
                flows.pausePeeked(checkedNanos + pauseNanos);
                limitCounters.record(
                        Limit.APPLY_TIME,
                        "messages for a stream wait until its earlier ones are republished account={}",
                        account);
            }
            return null;
        }
    }

    ProposalQueue(LimitCounters limitCounters) {
        // A client cannot choose which clients share its flow.
        this(ThreadLocalRandom.current().nextInt() | 1, limitCounters);
    }

    /** @param hashFactor an odd number; it decides which clients share a flow */
    ProposalQueue(int hashFactor, LimitCounters limitCounters) {
        this.hashFactor = hashFactor;
        this.limitCounters = limitCounters;
        ofServer = new Share("");
        peeked = ofServer;
    }

    /** Any thread. */
    void add(ProposalItem item) {
        if (item.canWait()) {
            delayableAdded.incrementAndGet(); // first, so that no more items are taken than added
        }
        arrived.offer(item);
        bytes.addAndGet(item.bytes());
        if (!item.canWait()) {
            urgent.incrementAndGet();
        }
    }

    /** Any thread. Ends the delay of the items that are queued now. */
    void flush() {
        delayableFlushed.accumulateAndGet(delayableAdded.get(), Math::max);
    }

    /** Any thread. The size of the queued items. */
    long bytes() {
        return bytes.get();
    }

    /** Any thread. How many of the queued items cannot wait. */
    long urgent() {
        return urgent.get();
    }

    boolean isEmpty() {
        return turns.isEmpty() && ofServer.flows.isEmpty() && arrived.isEmpty();
    }

    /** Whether items of this client are queued, or of a client that shares its flow. */
    boolean hasItemsOf(String publisher) {
        sort();
        for (Share share : turns) {
            if (share.flows.hasItemsOf(publisher)) {
                return true;
            }
        }
        return false;
    }

    /** The accounts with a share whose items take more memory than this. */
    Set<String> accountsAbove(long memoryBytes) {
        sort();
        return turns.stream()
                .filter(share -> share.memoryBytes > memoryBytes)
                .map(share -> share.account)
                .collect(Collectors.toSet());
    }

    /** Whether to make a batch now, because an item is urgent, was flushed, or has waited for {@link #DELAY_NANOS}. */
    boolean isDue(long now) {
        checkedNanos = now;
        if (urgent.get() > 0 || delayableTaken < delayableFlushed.get()) {
            return true;
        }
        ProposalItem next = peek();
        return next != null && now - next.queuedNanos() >= DELAY_NANOS;
    }

    /** The next item, without removing it; null if none may be sent now. */
    @Nullable
    ProposalItem peek() {
        return peek(PerClientQueues::peek);
    }

    private @Nullable ProposalItem peek(Function<PerClientQueues, @Nullable ProposalItem> next) {
        sort();
        if (!ofServer.flows.isEmpty()) {
            peeked = ofServer;
            return ofServer.flows.peek();
        }
        int passed = 0;
        while (passed < turns.size()) {
            peeked = turns.element();
            ProposalItem item = peeked.checkPaused() ? null : peeked.peek(next);
            if (item == null || isBehindCommand(peeked.account, item)) {
                passed++;
            } else if (peeked.creditBytes > 0) {
                return item;
            } else {
                peeked.creditBytes += QUANTUM_BYTES;
                passed = 0;
            }
            turns.add(turns.remove());
        }
        return null;
    }

    private boolean isBehindCommand(String account, ProposalItem item) {
        Share share = jetStreamShares.get(account);
        if (share != null
                && !share.commandsByStream.isEmpty()
                && item instanceof ProposalItem.Publish publish
                && publish.publication() instanceof StreamPublication message) {
            Deque<ProposalItem> commands =
                    share.commandsByStream.get(message.command().getName());
            return commands != null && commands.element().queuedNanos() - item.queuedNanos() <= 0;
        }
        return false;
    }

    /** As {@link #peek()}, but passes over the clients whose next item is large. */
    @Nullable
    ProposalItem peekSmall() {
        return peek(PerClientQueues::peekSmall);
    }

    /** Takes the item that {@link #peek} has returned. Returns the window that it must be charged to. */
    ApplyTimeLimiter remove(long now) {
        ProposalItem item = peeked.flows.remove(now);
        peeked.creditBytes -= item.bytes();
        onTaken(peeked, item);
        return peeked.window;
    }

    /** Takes an item that has waited this long; null if there is none. */
    @Nullable
    ProposalItem takeOlderThan(long nanos, long now) {
        sort();
        ProposalItem item = takeOlderThan(ofServer, nanos, now);
        for (Iterator<Share> shares = turns.iterator(); item == null && shares.hasNext(); ) {
            item = takeOlderThan(shares.next(), nanos, now);
        }
        return item;
    }

    private @Nullable ProposalItem takeOlderThan(Share share, long nanos, long now) {
        ProposalItem item = share.flows.takeOlderThan(nanos, now);
        if (item != null) {
            onTaken(share, item);
        }
        return item;
    }

    private void onTaken(Share share, ProposalItem item) {
        bytes.addAndGet(-item.bytes());
        if (item.canWait()) {
            delayableTaken++;
        } else {
            urgent.decrementAndGet();
        }
        if (item instanceof ProposalItem.Command command) {
            share.commandsByStream.computeIfPresent(command.orderedStream(), (stream, commands) -> {
                commands.remove();
                return commands.isEmpty() ? null : commands;
            });
        }
        share.memoryBytes -= item.bufferedBytes() + BatchSettings.ITEM_BYTES;
        if (share.flows.isEmpty()) {
            turns.remove(share);
            share.creditBytes = QUANTUM_BYTES;
            share.flows = new PerClientQueues(hashFactor); // its collections would retain their peak capacity
        }
    }

    private void sort() {
        for (ProposalItem item = arrived.poll(); item != null; item = arrived.poll()) {
            Share share = shareOf(item);
            if (share != ofServer && share.flows.isEmpty()) {
                turns.add(share);
            }
            share.flows.add(item);
            if (item instanceof ProposalItem.Command command
                    && !command.orderedStream().isEmpty()) {
                share.commandsByStream
                        .computeIfAbsent(command.orderedStream(), first -> new ArrayDeque<>())
                        .add(item);
            }
            share.memoryBytes += item.bufferedBytes() + BatchSettings.ITEM_BYTES;
        }
    }

    private Share shareOf(ProposalItem item) {
        String account = item.account();
        if (account == null) {
            return ofServer;
        }
        boolean isOfJetStream = item instanceof ProposalItem.Command command && command.isOfJetStream();
        return (isOfJetStream ? jetStreamShares : messageShares).computeIfAbsent(account, Share::new);
    }
}
