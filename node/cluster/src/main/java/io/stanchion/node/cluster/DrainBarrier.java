package io.stanchion.node.cluster;

import io.stanchion.gateway.connection.ReconnectCoordinator;
import io.stanchion.gateway.core.Timers;
import io.stanchion.node.peer.MeshFrameSender;
import io.stanchion.proto.peer.Drain;
import io.stanchion.proto.peer.MeshFrame;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Makes a publisher that reconnects from a stopping node wait until that node has answered its earlier publishes. Otherwise the log would
 * reject those publishes as out of order. Implements both sides: it queries stopping nodes, and answers when this node stops. Thread-safe.
 */
public final class DrainBarrier implements ReconnectCoordinator {
    /** A stopping node waits two seconds for a client to close its connection, and three for the log. */
    static final long WAIT_MILLIS_MAX = 5_000;

    /** A node that has exited does not answer, so a request checks at this interval whether the node is still connected. */
    static final long CHECK_MILLIS = 20;

    private final MeshFrameSender peers;
    private final Predicate<String> isStopping;
    private final Supplier<CompletableFuture<Void>> drained;
    private final InstantSource clock;
    private final LongSupplier appliedNanos;
    private final Timers timers;
    private final AtomicLong nextNumber;
    private final Map<Long, CompletableFuture<Void>> requests = new ConcurrentHashMap<>();

    /**
     * @param isStopping whether a node has announced its stop
     * @param drained completes when this node has answered the publishes of the clients that have left it so far
     * @param clock of the group
     * @param appliedNanos the log's time of the last entry that this node has applied
     * @param firstNumber greater than any number that this node has used before, in an earlier process too
     */
    public DrainBarrier(
            MeshFrameSender peers,
            Predicate<String> isStopping,
            Supplier<CompletableFuture<Void>> drained,
            InstantSource clock,
            LongSupplier appliedNanos,
            Timers timers,
            long firstNumber) {
        this.peers = peers;
        this.isStopping = isStopping;
        this.drained = drained;
        this.clock = clock;
        this.appliedNanos = appliedNanos;
        this.timers = timers;
        this.nextNumber = new AtomicLong(firstNumber);
    }

    /** The group's clock may go back, and within a term the log's does not. So a new connection does not look older than those that have published. */
    @Override
    public long nowNanos() {
        return Math.max(ChronoUnit.NANOS.between(Instant.EPOCH, clock.instant()), appliedNanos.getAsLong());
    }

    @Override
    public CompletableFuture<Void> othersDrained() {
        return CompletableFuture.allOf(
                peers.connected().stream().filter(isStopping).map(this::ask).toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Void> ask(String nodeId) {
        long number = nextNumber.getAndIncrement();
        CompletableFuture<Void> answered = new CompletableFuture<>();
        requests.put(number, answered);
        Drain request = Drain.newBuilder().setNumber(number).build();
        peers.send(nodeId, MeshFrame.newBuilder().setDrainRequest(request).build());
        check(nodeId, number, WAIT_MILLIS_MAX);
        return answered;
    }

    private void check(String nodeId, long number, long leftMillis) {
        if (leftMillis <= 0 || !peers.connected().contains(nodeId)) {
            complete(number);
        } else if (requests.containsKey(number)) {
            timers.schedule(CHECK_MILLIS, () -> check(nodeId, number, leftMillis - CHECK_MILLIS));
        }
    }

    private void complete(long number) {
        CompletableFuture<Void> answered = requests.remove(number);
        if (answered != null) {
            answered.complete(null);
        }
    }

    /** A peer has sent a request or an answer. */
    public void onFrame(String nodeId, MeshFrame frame) {
        if (frame.hasDrained()) {
            complete(frame.getDrained().getNumber());
            return;
        }
        MeshFrame answer =
                MeshFrame.newBuilder().setDrained(frame.getDrainRequest()).build();
        var unused = drained.get().thenRun(() -> peers.send(nodeId, answer));
    }
}
