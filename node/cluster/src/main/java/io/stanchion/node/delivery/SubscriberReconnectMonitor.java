package io.stanchion.node.delivery;

import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.raftsm.delivery.Delivery;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Notices when a subscriber reconnects. Messages that were in flight on its old connection are lost, and would only be redelivered at their
 * ack deadline, half a minute later. So the leader redelivers them at once. Messages that were sent well before the break keep their
 * deadline. Owned by the thread {@code leader-term}.
 *
 * <p>The monitor polls. Each subscription and each connection between two nodes is a destination of its own, so it also notices a subscriber
 * that has left and returned between two polls.
 */
final class SubscriberReconnectMonitor {
    private static final long POLL_NANOS = 100_000_000L;

    private final LeaderClocks clocks;
    private final LongPredicate isAwaited;
    private final Prefetcher prefetcher;
    private final TimeSlicedQueue<Runnable> turns;
    private final Map<Long, InboxState> inboxes = new HashMap<>();
    private long nextPoll;

    private static final class InboxState {
        private final String account;
        private final MessageBus bus;
        private final Subject inbox;
        private final @Nullable AuthorizedRecipient recipient;
        /** Null while the inbox has no subscriber. */
        private @Nullable Object destination;
        /** Whether anything was sent that may be lost. */
        private boolean sent;
        /** When the inbox was last seen to have a subscriber, on the log's clock. */
        private long presentNanos;

        private boolean isPollQueued;

        InboxState(String account, MessageBus bus, Subject inbox, @Nullable AuthorizedRecipient recipient) {
            this.account = account;
            this.bus = bus;
            this.inbox = inbox;
            this.recipient = recipient;
        }

        boolean isOfSameUser(@Nullable AuthorizedRecipient other) {
            return recipient == null
                    ? other == null
                    : other != null && recipient.login().equals(other.login());
        }

        @Nullable
        Object poll() {
            return bus.destination(inbox, recipient);
        }
    }

    /** Receives changes of the monitored subscribers. */
    interface Listener {
        /** The inbox has a listener again, and messages to the old one may be lost. {@link #onPresent} follows. */
        void onReturned(long subscription, long presentUntilNanos);

        /** The inbox has a listener: what waits can be sent. */
        void onPresent(long subscription);

        /** Nothing is pending at this subscription any more, so its queued deliveries are obsolete. */
        void onNothingPending(long subscription);
    }

    /** @param isAwaited whether anything is pending at a subscription; others are not watched any longer */
    SubscriberReconnectMonitor(
            LeaderClocks clocks, TimeSlicedQueue<Runnable> turns, Prefetcher prefetcher, LongPredicate isAwaited) {
        this.prefetcher = prefetcher;
        this.turns = turns;
        this.clocks = clocks;
        this.isAwaited = isAwaited;
        this.nextPoll = clocks.monotonicNanos() + POLL_NANOS;
    }

    /**
     * Whether the inbox has a subscriber now. Records the destination.
     *
     * @param bus the bus that delivers to this subscription
     */
    boolean isPresent(Delivery next, MessageBus bus) {
        long subscription = next.subscription();
        Subject inbox = Subject.of(next.inbox());
        AuthorizedRecipient recipient = next.recipient();
        InboxState inboxState = inboxes.get(subscription);
        if (inboxState == null || !inboxState.inbox.equals(inbox) || !inboxState.isOfSameUser(recipient)) {
            inboxState = new InboxState(next.account(), bus, inbox, recipient);
            inboxes.put(subscription, inboxState);
        }
        if (!inboxState.sent) {
            inboxState.destination = inboxState.poll();
            inboxState.sent = inboxState.destination != null;
            inboxState.presentNanos = clocks.logNanos();
        } else if (inboxState.destination != null && hasMoved(subscription, inboxState)) {
            // The subscriber has moved since the last poll. New messages wait for the next poll, which queues the lost
            // messages first.
            inboxState.destination = null;
        }
        return inboxState.destination != null;
    }

    /** Whether the inbox is monitored, and its subscriber is still where the last messages were sent. */
    boolean isUnchanged(long subscription) {
        InboxState inboxState = inboxes.get(subscription);
        return inboxState != null
                && inboxState.sent
                && inboxState.destination != null
                && !hasMoved(subscription, inboxState);
    }

    /**
     * A half-open connection stays the destination after its client has reconnected to another node. The leader's messages go to both nodes, but those
     * of a prefetch buffer do not. So with a buffer, a second node counts as a move, which ends the buffer.
     */
    private boolean hasMoved(long subscription, InboxState inboxState) {
        return inboxState.poll() != inboxState.destination
                || (prefetcher.isOpen(subscription)
                        && inboxState.bus instanceof Router router
                        && router.isOnSeveralNodes(inboxState.inbox, inboxState.recipient));
    }

    /** Whether the subscriber is a client of one of the nodes, and not of another NATS server. */
    boolean isInCluster(long subscription) {
        InboxState inboxState = inboxes.get(subscription);
        return inboxState != null
                && inboxState.bus instanceof Router router
                && router.nodeOf(inboxState.inbox, inboxState.recipient, "") != null;
    }

    /** Whether the connection to a {@link #isPresent present} subscriber can accept more messages. */
    boolean hasCredit(long subscription) {
        InboxState inboxState = inboxes.get(subscription);
        Object target = inboxState == null ? null : inboxState.destination;
        return inboxState == null || target == null || inboxState.bus.isWritable(inboxState.inbox, target);
    }

    /** Queues a check of each inbox if the poll interval has elapsed. Its cost depends on the wildcard subscriptions of the account. */
    void poll(Listener listener) {
        long now = clocks.monotonicNanos();
        if (now - nextPoll < 0) {
            return;
        }
        nextPoll = now + POLL_NANOS;
        inboxes.forEach((subscription, inboxState) -> {
            if (!inboxState.isPollQueued) {
                inboxState.isPollQueued = true;
                // The monitor is a user of its own, so that acks and pulls do not wait behind thousands of checks.
                turns.add(inboxState.account, this, () -> poll(subscription, inboxState, listener));
            }
        });
    }

    private void poll(long subscription, InboxState inboxState, Listener listener) {
        inboxState.isPollQueued = false;
        if (inboxes.get(subscription) != inboxState) {
            return;
        } else if (!isAwaited.test(subscription)) {
            listener.onNothingPending(subscription);
            inboxes.remove(subscription);
            return;
        }
        if (!hasMoved(subscription, inboxState)) {
            inboxState.presentNanos = inboxState.destination == null ? inboxState.presentNanos : clocks.logNanos();
            return;
        }
        inboxState.isPollQueued = true;
        turns.add(inboxState.account, () -> onMoved(subscription, inboxState, listener));
    }

    /** Runs after the acks that were received before, so that their messages are not redelivered. */
    private void onMoved(long subscription, InboxState inboxState, Listener listener) {
        inboxState.isPollQueued = false;
        if (inboxes.get(subscription) != inboxState) {
            return;
        }
        Object present = inboxState.poll();
        inboxState.destination = present;
        if (present != null) {
            if (inboxState.sent) {
                listener.onReturned(subscription, inboxState.presentNanos);
                inboxState.presentNanos = clocks.logNanos();
            }
            listener.onPresent(subscription);
        }
    }

    /** Monotonic nanoseconds. */
    long next() {
        return inboxes.isEmpty() ? DeadlineQueue.NONE : nextPoll;
    }
}
