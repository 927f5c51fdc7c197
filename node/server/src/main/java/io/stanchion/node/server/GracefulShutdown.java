package io.stanchion.node.server;

import io.stanchion.gateway.net.NatsServer;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The planned stop of a node, before its components are closed. First it transfers leadership. Then it asks its clients to move to other
 * nodes and disconnects them one by one. Then it waits until everything that they have sent is answered. No data depends on these steps,
 * and each has a time limit.
 */
final class GracefulShutdown {
    private static final Logger log = LoggerFactory.getLogger(GracefulShutdown.class);

    /** Limit for clients that keep writing, and for answers to clients that do not reconnect. */
    private static final long DRAIN_MILLIS_MAX = 3_000;

    /** Then paused clients may exceed their send windows: a queue is still written when the node closes, but waiting input is discarded. */
    private static final long BACKPRESSURE_MILLIS_MAX = 500;

    /**
     * For clients that do not close their connection, if there is no other node to which they could move. What such a client had sent is read
     * within milliseconds, so this is only for clients that are a little slow.
     */
    private static final long SILENT_MILLIS_MAX = 100;

    /** A new leader is elected within this many election timeouts, even after a split vote. */
    private static final int ELECTION_TIMEOUTS = 2;

    private static final long POLL_MILLIS = 2;

    private final Resignation resignation;
    private final NatsServer gateway;
    private final LongSupplier bufferedBytes;
    private final BooleanSupplier canStore;
    private final BooleanSupplier answeredAll;
    private final long leaderlessMillisMax;

    /** Tells the other nodes to send no clients here, and transfers leadership. */
    @FunctionalInterface
    interface Resignation {
        void run() throws InterruptedException;
    }

    /**
     * @param bufferedBytes the size of the proposals that are queued or in flight, and of the messages that wait to be republished
     * @param canStore whether there is a leader that can answer. If other nodes are stopped too, there may be none any more
     * @param answeredAll whether no answer waits for a client that is just changing its connection
     * @param electionTimeoutMillis the longest time that a follower without a leader waits before it starts an election
     */
    GracefulShutdown(
            Resignation resignation,
            NatsServer gateway,
            LongSupplier bufferedBytes,
            BooleanSupplier canStore,
            BooleanSupplier answeredAll,
            long electionTimeoutMillis) {
        this.resignation = resignation;
        this.gateway = gateway;
        this.bufferedBytes = bufferedBytes;
        this.canStore = canStore;
        this.answeredAll = answeredAll;
        this.leaderlessMillisMax = ELECTION_TIMEOUTS * electionTimeoutMillis;
    }

    void run(DrainDeadline drainDeadline) throws InterruptedException {
        resignation.run();
        gateway.becomeLameDuck();
        boolean anyElsewhere = !gateway.peerAddresses().nats().isEmpty();
        long clients = gateway.metrics().connections();
        if (clients > 0) {
            log.info("Entering lame duck mode, stop accepting new clients");
            if (anyElsewhere) {
                drainDeadline.awaitGrace();
            }
            log.info("Closing existing clients");
            gateway.drainClients(left -> {
                if (anyElsewhere) {
                    drainDeadline.awaitNext(left);
                }
            });
        }
        // Also without connections: clients may use an external NATS server, or may have just disconnected.
        awaitDrained(drainDeadline, anyElsewhere);
    }

    private void awaitDrained(DrainDeadline drainDeadline, boolean anyElsewhere) throws InterruptedException {
        long begin = drainDeadline.nowNanos();
        long led = begin;
        long busy = begin;
        boolean hasBackpressure = true;
        while (!isDrained(anyElsewhere)) {
            long now = drainDeadline.nowNanos();
            led = canStore.getAsBoolean() ? now : led;
            busy = bufferedBytes.getAsLong() > 0 || gateway.connections().hasWaitingInput() ? now : busy;
            if (hasBackpressure && isOver(now - begin, BACKPRESSURE_MILLIS_MAX)) {
                hasBackpressure = false;
                gateway.connections().disableBackpressure();
            }
            if (!anyElsewhere && isOver(now - busy, SILENT_MILLIS_MAX)) {
                return; // the gateway still writes what slow clients have not read yet when it is closed
            }
            if (isOver(now - begin, DRAIN_MILLIS_MAX) || isOver(now - led, leaderlessMillisMax)) {
                log.info(
                        "not everything could be answered: connections={} unanswered={} bytes",
                        gateway.metrics().connections(),
                        bufferedBytes.getAsLong());
                return;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private static boolean isOver(long nanos, long millisMax) {
        return nanos > TimeUnit.MILLISECONDS.toNanos(millisMax);
    }

    /** Without another node, no client can reconnect to receive an answer. */
    private boolean isDrained(boolean anyElsewhere) {
        return gateway.metrics().connections() == 0
                && bufferedBytes.getAsLong() == 0
                && (!anyElsewhere || answeredAll.getAsBoolean());
    }
}
