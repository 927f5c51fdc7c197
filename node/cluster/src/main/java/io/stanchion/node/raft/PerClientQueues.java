package io.stanchion.node.raft;

import io.stanchion.gateway.service.StreamPublication;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The queued work of one share of the {@link ProposalQueue}. Owned by the thread that builds the batches.
 *
 * <p>Publishers are served round-robin. A client that sends few messages does not wait behind the thousands of another client. The messages
 * of each client stay in their order, with the start and end of its session among them. All other commands have their own flow, which has
 * priority: clients that wait for an answer give up after two seconds.
 *
 * <p>A round of publishers with large messages can take seconds. So a flow whose next item is {@link ProposalItem#isLarge large} waits in a
 * second lane. After each large message, the first lane may send as many bytes.
 */
final class PerClientQueues {
    /** Small enough for several publishers in each batch, and large enough that their messages need few names there. */
    private static final int QUANTUM_ITEMS = 64;

    private static final int QUANTUM_BYTES = 32 << 10;

    /** Clients with the same hash share a flow. With more flows, fewer clients do; a client ID on a message may be false, so their number is fixed. */
    private static final int FLOW_BITS = 14;

    private final int hashFactor;

    private final Flow commands = new Flow(0, Integer.MAX_VALUE);
    private final Map<Integer, Flow> publishers = new HashMap<>();

    /** The flows whose next item is small, in round-robin order. */
    private final Deque<Flow> smallLane = new ArrayDeque<>();

    /** The flows whose next item is large, in round-robin order. */
    private final Deque<Flow> largeLane = new ArrayDeque<>();

    /** The flows whose next item is for a paused stream. */
    private final Deque<Flow> paused = new ArrayDeque<>(0);

    /** The earliest end of their pauses. */
    private long resumeNanos;

    /** The bytes that may be sent before the next large item. As in deficit round-robin, a lane that becomes empty loses the rest. */
    private long smallLaneCredit;

    /** The lane of the item that {@link #peek} has returned. */
    private Deque<Flow> peekedLane = smallLane;

    /** Items that stay in their order. */
    private static final class Flow {
        private final Deque<ProposalItem> items = new ArrayDeque<>();
        private final int index;
        private final int quantumBytesMax;
        private int quantumItems;
        private int quantumBytes;

        Flow(int index, int quantumBytes) {
            this.index = index;
            this.quantumBytesMax = quantumBytes;
        }

        ProposalItem first() {
            return items.element();
        }

        ProposalItem take() {
            ProposalItem item = items.remove();
            quantumItems++;
            quantumBytes += item.bytes();
            return item;
        }

        /**
         * Whether this flow has used its quantum. The quantum is larger if the items have waited for seconds. So a client with much more in
         * the queue than others waits longer than they do, but not until its messages are refused.
         */
        boolean isQuantumUsed(long now) {
            long share = 1 + Math.max(0, TimeUnit.NANOSECONDS.toSeconds(now - first().queuedNanos()));
            return quantumItems >= share * QUANTUM_ITEMS || quantumBytes >= share * quantumBytesMax;
        }

        void resetQuantum() {
            quantumItems = 0;
            quantumBytes = 0;
        }
    }

    /** @param hashFactor an odd number; it decides which clients share a flow */
    PerClientQueues(int hashFactor) {
        this.hashFactor = hashFactor;
    }

    boolean isEmpty() {
        return smallLane.isEmpty() && largeLane.isEmpty() && paused.isEmpty();
    }

    /** Whether items of this client are queued, or of a client that shares its flow. */
    boolean hasItemsOf(String publisher) {
        return publishers.containsKey(indexOf(publisher));
    }

    /** The next item, without removing it; null if there is none. */
    @Nullable
    ProposalItem peek() {
        boolean isLargeNext = !largeLane.isEmpty() && (smallLane.isEmpty() || smallLaneCredit <= 0);
        return peek(isLargeNext ? largeLane : smallLane);
    }

    /** As {@link #peek()}, but passes over the flows whose next item is large. */
    @Nullable
    ProposalItem peekSmall() {
        return peek(smallLane);
    }

    private @Nullable ProposalItem peek(Deque<Flow> lane) {
        peekedLane = lane;
        Flow next = lane.peek();
        if (next == null) {
            return null;
        }
        if (next != commands && isBehindCommands(next.first())) {
            smallLane.remove(commands);
            smallLane.addFirst(commands);
            next = commands;
        }
        return next.first();
    }

    /** The last acks of a session must come before its end. */
    private boolean isBehindCommands(ProposalItem item) {
        return item instanceof ProposalItem.Command
                && !commands.items.isEmpty()
                && commands.first().queuedNanos() - item.queuedNanos() <= 0;
    }

    /** Passes over the flow of the item that {@link #peek} has returned, until this time at the latest. */
    void pausePeeked(long endNanos) {
        resumeNanos = paused.isEmpty() || endNanos - resumeNanos < 0 ? endNanos : resumeNanos;
        paused.add(peekedLane.remove());
    }

    /** At the end of one pause, all paused flows return to their lanes. */
    void resumeDue(long now) {
        while (!paused.isEmpty() && now - resumeNanos >= 0) {
            Flow flow = paused.remove();
            laneOf(flow.first()).addLast(flow);
        }
    }

    /** Takes the item that {@link #peek} has returned. */
    ProposalItem remove(long now) {
        Flow flow = peekedLane.remove();
        ProposalItem item = flow.take();
        if (flow.items.isEmpty()) {
            end(flow);
        } else if (laneOf(flow.first()) != peekedLane || flow.isQuantumUsed(now)) {
            flow.resetQuantum();
            laneOf(flow.first()).addLast(flow);
        } else {
            peekedLane.addFirst(flow);
        }
        if (item.isLarge()) {
            smallLaneCredit = item.bytes();
        } else {
            smallLaneCredit = smallLane.isEmpty() ? 0 : smallLaneCredit - item.bytes();
        }
        return item;
    }

    private Deque<Flow> laneOf(ProposalItem next) {
        return next.isLarge() ? largeLane : smallLane;
    }

    /** Removes an empty flow. A publisher's flow is discarded, because its queue would retain its peak capacity. */
    private void end(Flow flow) {
        flow.resetQuantum();
        if (flow != commands) {
            publishers.remove(flow.index);
        }
    }

    void add(ProposalItem item) {
        Flow flow = flowOf(item.publisher());
        if (flow.items.isEmpty()) {
            if (flow == commands) {
                smallLane.addFirst(flow);
            } else {
                laneOf(item).addLast(flow);
            }
        }
        flow.items.add(item);
    }

    private Flow flowOf(@Nullable String publisher) {
        return publisher == null
                ? commands
                : publishers.computeIfAbsent(indexOf(publisher), index -> new Flow(index, QUANTUM_BYTES));
    }

    /** A publisher that is never paused must not share the flow of a paused one. */
    private int indexOf(String publisher) {
        int index = (publisher.hashCode() * hashFactor) >>> (Integer.SIZE - FLOW_BITS);
        return publisher.startsWith(StreamPublication.UNPAUSED_PREFIX) ? ~index : index;
    }

    /** Takes an item that has waited this long; null if there is none. */
    @Nullable
    ProposalItem takeOlderThan(long nanos, long now) {
        ProposalItem item = takeOlderThan(smallLane, nanos, now);
        item = item != null ? item : takeOlderThan(largeLane, nanos, now);
        return item != null ? item : takeOlderThan(paused, nanos, now);
    }

    private @Nullable ProposalItem takeOlderThan(Deque<Flow> lane, long nanos, long now) {
        Flow overdue = flowOlderThan(lane, nanos, now);
        if (overdue == null) {
            return null;
        }
        ProposalItem item = overdue.take();
        if (overdue.items.isEmpty()) {
            lane.remove(overdue);
            end(overdue);
        } else if (laneOf(overdue.first()) != lane) {
            lane.remove(overdue);
            laneOf(overdue.first()).addLast(overdue);
        }
        return item;
    }

    private static @Nullable Flow flowOlderThan(Deque<Flow> lane, long nanos, long now) {
        for (Flow flow : lane) {
            if (now - flow.first().queuedNanos() >= nanos) {
                return flow;
            }
        }
        return null;
    }
}
