package io.stanchion.node.delivery;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReportProgressProto;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the planned end of a term, so that the next leader has no doubt about any delivery. Deliveries are paused meanwhile. If a step does not
 * finish, the next leader continues as after a crash. Owned by the thread {@code leader-term}.
 */
final class Handover {
    private static final Logger log = LoggerFactory.getLogger(Handover.class);

    /** The time of a delivery follows from its deadline, which is rounded up by less than this. */
    private static final long ROUNDING_NANOS = 12_000_000L;

    /** For what is in flight to arrive, and again for the nodes to confirm that. */
    private static final long WAIT_NANOS_MAX = 500_000_000L;

    private final long term;
    private final LeaderContext context;
    private final Deliveries deliveries;
    private final Proposer proposer;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final Set<String> awaitedNodes = new HashSet<>();

    private Step step = Step.NEW;
    private long stepNanos;
    private long awaitedChange;

    /** On the log's clock; 0 if deliveries may still be in flight. It also identifies the barrier. */
    private long arrivedUntilNanos;

    private enum Step {
        NEW,
        /** A report gives up the reservations. */
        RELEASING,
        /** Queued messages leave this node, and prefetch buffers answer their recall. */
        DRAINING,
        /** Each node confirms that it has passed on all deliveries. */
        CONFIRMING,
        REPORTING,
        FINISHED
    }

    Handover(long term, LeaderContext context, Deliveries deliveries, Proposer proposer) {
        this.term = term;
        this.context = context;
        this.deliveries = deliveries;
        this.proposer = proposer;
    }

    /** Completes when the log has everything. Any thread. */
    CompletableFuture<Void> done() {
        return done;
    }

    boolean isRunning() {
        return step != Step.FINISHED;
    }

    void onBarrierAnswered(String nodeId, long barrier) {
        if (barrier == arrivedUntilNanos) {
            awaitedNodes.remove(nodeId);
        }
    }

    /** Takes the next step if the present one is over. */
    void proceed() {
        long waited = context.clocks().monotonicNanos() - stepNanos;
        switch (step) {
            case NEW -> report(deliveries.hasConsumers() ? Step.RELEASING : Step.REPORTING);
            case RELEASING -> {
                if (isReported()) {
                    enter(Step.DRAINING);
                }
            }
            case DRAINING -> {
                if (waited >= ROUNDING_NANOS && deliveries.isDrained()) {
                    arrivedUntilNanos = deliveries.markArrived();
                    awaitedNodes.addAll(context.acks().sendBarrier(arrivedUntilNanos));
                    enter(Step.CONFIRMING);
                } else if (waited >= WAIT_NANOS_MAX) {
                    giveUp("they are still being sent");
                }
            }
            case CONFIRMING -> {
                if (awaitedNodes.isEmpty()) {
                    report(Step.REPORTING);
                } else if (waited >= WAIT_NANOS_MAX) {
                    giveUp("the nodes " + awaitedNodes + " have not confirmed them");
                }
            }
            case REPORTING -> {
                if (isReported()) {
                    finish();
                }
            }
            case FINISHED -> {}
        }
    }

    private void enter(Step next) {
        step = next;
        stepNanos = context.clocks().monotonicNanos();
    }

    private void report(Step next) {
        deliveries.finishTasks();
        awaitedChange = deliveries.reports().now();
        enter(next);
    }

    private boolean isReported() {
        if (deliveries.reports().hasRecorded(awaitedChange)) {
            return true;
        }
        deliveries.reports().expedite();
        return false;
    }

    private void giveUp(String reason) {
        log.info("STREAM: the next leader may repeat the last deliveries, because {}", reason);
        arrivedUntilNanos = 0;
        report(Step.REPORTING);
    }

    private void finish() {
        enter(Step.FINISHED);
        if (arrivedUntilNanos == 0) {
            done.complete(null);
            return;
        }
        ReportProgressProto.Builder arrival =
                ReportProgressProto.newBuilder().setTerm(term).setArrivedUntilNanos(arrivedUntilNanos);
        proposer.propose(CommandProto.newBuilder().setProgress(arrival).build(), reply -> done.complete(null));
    }
}
