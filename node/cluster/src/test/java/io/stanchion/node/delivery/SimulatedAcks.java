package io.stanchion.node.delivery;

import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.peer.ForwardedDeliveries;
import io.stanchion.proto.peer.PrefetchFrame;
import java.util.function.LongSupplier;

/**
 * The uncommitted acks and the prefetch buffers of one gateway, joined as in {@link AckForwarder}, but on the thread and the clock of a
 * simulation.
 */
public final class SimulatedAcks {
    private final Router router;
    private final PrefetchBuffers prefetchBuffers;
    private final UncommittedAcks book;

    public SimulatedAcks(Router router, UncommittedAcks.LeaderPath path, LongSupplier nanoTime) {
        this.router = router;
        this.prefetchBuffers = new PrefetchBuffers(account -> router, new ForwardedDeliveries("a", () -> 0), nanoTime);
        this.book = new UncommittedAcks(path, prefetchBuffers, MemoryPlan.ofWholeHeap(), () -> {});
    }

    public UncommittedAcks book() {
        return book;
    }

    public void take(PrefetchFrame frame) {
        PrefetchBuffers.Delivered last = prefetchBuffers.onFrame(frame);
        if (last != null) {
            book.reportDelivered(frame.getAckInbox(), last);
        }
    }

    /** Deliveries of earlier terms reach no client any more. */
    public void fence(long term) {
        router.onNewTerm(Term.of(term));
        prefetchBuffers.onNewTerm(term);
    }
}
