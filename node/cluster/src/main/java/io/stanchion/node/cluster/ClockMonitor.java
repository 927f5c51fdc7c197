package io.stanchion.node.cluster;

import io.stanchion.node.raft.RaftNode;
import io.stanchion.raftsm.ratis.LogClock;
import io.stanchion.raftsm.ratis.WallClocks;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs wrong clocks, and ends the term of a leader whose {@link LogClock} must step. One thread calls {@link #poll}, once a second. */
public final class ClockMonitor {
    private static final Logger log = LoggerFactory.getLogger(ClockMonitor.class);
    private static final long WAIT_MILLIS_MAX = 2_000;
    private static final long POLL_MILLIS = 10;

    private final LogClock clock;
    private final LeadershipTransfer leadership;
    private final AtomicBoolean isEndingTerm = new AtomicBoolean();

    /** The last warning without its numbers, which change all the time. */
    private String logged = "";

    public ClockMonitor(LogClock clock, RaftNode node) {
        this.clock = clock;
        this.leadership = new LeadershipTransfer(node);
    }

    /**
     * Gives the nodes a moment to exchange their times before this node takes part in elections. A leader that knows no majority of the clocks
     * cannot count the downtime, and would store its first messages with old timestamps.
     */
    public static void awaitMajority(Supplier<WallClocks> clocks) throws InterruptedException {
        for (long waited = 0; waited < WAIT_MILLIS_MAX && !clocks.get().isMajorityKnown(); waited += POLL_MILLIS) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    public void poll() {
        String warning = clock.status().warning();
        String kind = warning.replaceAll("\\d", "");
        if (!kind.isEmpty() && !kind.equals(logged)) {
            log.warn("{}", warning);
        }
        logged = kind;
        if (clock.isStepDue() && isEndingTerm.compareAndSet(false, true)) {
            Threads.startDaemon("clock-leader-transfer", this::endTerm);
        }
    }

    private void endTerm() {
        try {
            log.info("this leader ends its term, so that the next term sets the log's clock");
            leadership.endTerm();
        } catch (IOException e) {
            log.warn("could not end the term, trying again: {}", e.getMessage());
        } finally {
            isEndingTerm.set(false);
        }
    }
}
