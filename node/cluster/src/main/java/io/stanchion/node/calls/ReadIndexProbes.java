package io.stanchion.node.calls;

import io.stanchion.proto.jetstream.LeaderFrame;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Proves that no later leader was elected before a query arrived, without any clock: after its arrival, a majority is still in this leader's
 * term. This is the read index protocol of Raft (dissertation, section 6.4). All queries that arrive during one round share the next one.
 * One object serves one term. Thread-safe.
 *
 * <p>The answers beyond a majority only cost CPU time. So a round goes to all peers once in each interval, and the other rounds go to the
 * peers that have answered first.
 */
final class ReadIndexProbes {
    /** All peers are asked at this interval, because a peer may have become slow, and frames are lost with their connection. */
    static final long REPEAT_MILLIS = 20;

    private final LeaderCallContext context;
    private final long term;

    // Guarded by this.
    private final Deque<Waiter> waiters = new ArrayDeque<>();
    private final Map<String, Long> answeredByNode = new HashMap<>();
    private long lastRound;
    private boolean isRepeating;

    /** The peers that have confirmed the last round. */
    private List<String> fastest = List.of();

    /** @param round the first round that has begun after the queries arrived */
    private record Waiter(long round, long sinceNanos, Runnable task) {}

    ReadIndexProbes(LeaderCallContext context, long term) {
        this.context = context;
        this.term = term;
        this.lastRound = term << Integer.SIZE; // so that no answer to a probe of an earlier term counts
    }

    /**
     * Runs the task, on any thread, once leadership is confirmed. Drops it if that does not happen within some seconds.
     *
     * @param gateway the node that has sent the queries. With this node, it is a majority of three, so no round is needed
     * @param gatewayTerm its term after it had received the queries
     */
    void confirm(String gateway, long gatewayTerm, Runnable task) {
        if (isConfirmedBy(gatewayTerm == term ? List.of(gateway) : List.of())) {
            task.run();
            return;
        }
        synchronized (this) {
            waiters.add(new Waiter(lastRound + 1, context.nanos(), task));
            if (waiters.size() == 1) {
                beginRound();
            }
        }
    }

    private boolean isConfirmedBy(List<String> others) {
        Set<String> nodes = new HashSet<>(others);
        nodes.add(context.nodeId());
        return context.isQuorum().test(nodes) && context.term().getAsLong() == term;
    }

    private void beginRound() {
        LeaderFrame probe = LeaderFrame.newBuilder().setProbe(++lastRound).build();
        Collection<String> asked =
                isRepeating && !fastest.isEmpty() ? fastest : context.mesh().connected();
        asked.forEach(peer -> context.mesh().send(peer, probe));
        if (!isRepeating) {
            isRepeating = true;
            context.timers().schedule(REPEAT_MILLIS, this::repeat);
        }
    }

    private synchronized void repeat() {
        isRepeating = false;
        long now = context.nanos();
        waiters.removeIf(waiter -> now - waiter.sinceNanos > PendingCall.WAIT_NANOS);
        if (!waiters.isEmpty()) {
            beginRound();
        }
    }

    void onAnswer(String nodeId, long round, long nodeTerm) {
        if (nodeTerm == term) {
            takeConfirmed(nodeId, round).forEach(Runnable::run);
        }
    }

    private synchronized List<Runnable> takeConfirmed(String nodeId, long round) {
        answeredByNode.merge(nodeId, round, Math::max);
        List<Runnable> confirmed = new ArrayList<>();
        List<String> answered = nodesSince(round);
        if (!waiters.isEmpty() && waiters.element().round <= round && isConfirmedBy(answered)) {
            fastest = answered;
            while (!waiters.isEmpty() && waiters.element().round <= round) {
                confirmed.add(waiters.remove().task);
            }
            if (!waiters.isEmpty() && waiters.element().round > lastRound) {
                beginRound();
            }
        }
        return confirmed;
    }

    private List<String> nodesSince(long round) {
        return answeredByNode.entrySet().stream()
                .filter(answer -> answer.getValue() >= round)
                .map(Map.Entry::getKey)
                .toList();
    }
}
