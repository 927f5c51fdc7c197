package io.stanchion.gateway.stan;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.RequestClient;
import io.stanchion.gateway.core.RequestClient.Outcome;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Timers;
import io.stanchion.proto.Login;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Checks whether the client of an existing session is alive. While all nodes are connected, a heartbeat inbox without a subscriber proves
 * that it is not. The check is made twice, a moment apart, because the interest from another node may still be in flight. While a node is
 * unreachable, the client gets a heartbeat request and some time to reply, because it may be connected there. The same holds
 * for a client behind a link, because the link may be reconnecting.
 */
final class LivenessProbe implements AutoCloseable {
    /** Time within which new interest reaches all connected nodes. */
    static final long INTEREST_MILLIS = 100;

    private final RequestClient requests;
    private final Timers timers;
    private final BooleanSupplier allNodesInTouch;
    private final long waitMillis;
    private volatile boolean closed;

    LivenessProbe(RequestClient requests, Timers timers, BooleanSupplier allNodesInTouch, long waitMillis) {
        this.requests = requests;
        this.timers = timers;
        this.allNodesInTouch = allNodesInTouch;
        this.waitMillis = waitMillis;
    }

    /** Called once, on any thread; not at all after {@link #close}. */
    @FunctionalInterface
    interface ResultHandler {
        void onResult(boolean alive);
    }

    void probe(Subject heartbeatInbox, Login owner, boolean isBehindLink, ResultHandler resultHandler) {
        send(heartbeatInbox, owner, outcome -> {
            if (outcome != Outcome.NO_RESPONDERS) {
                report(outcome, resultHandler);
            } else if (!isBehindLink && allNodesInTouch.getAsBoolean()) {
                timers.schedule(INTEREST_MILLIS, () -> askAgain(heartbeatInbox, owner, resultHandler));
            } else {
                askLater(heartbeatInbox, owner, resultHandler);
            }
        });
    }

    private void askAgain(Subject heartbeatInbox, Login owner, ResultHandler resultHandler) {
        send(heartbeatInbox, owner, outcome -> {
            if (outcome == Outcome.NO_RESPONDERS && !allNodesInTouch.getAsBoolean()) {
                askLater(heartbeatInbox, owner, resultHandler); // a node has become unreachable since the first check
            } else {
                report(outcome, resultHandler);
            }
        });
    }

    private void askLater(Subject heartbeatInbox, Login owner, ResultHandler resultHandler) {
        timers.schedule(waitMillis, () -> send(heartbeatInbox, owner, last -> report(last, resultHandler)));
    }

    @Override
    public void close() {
        closed = true;
    }

    private void send(Subject heartbeatInbox, Login owner, OutcomeHandler handler) {
        AtomicBoolean asked = new AtomicBoolean();
        requests.request(heartbeatInbox, owner, Unpooled.EMPTY_BUFFER, waitMillis, (outcome, reply) -> {
            // A timeout before the call has returned means that the request was never sent, because too many are open.
            boolean unsent = outcome == Outcome.TIMED_OUT && !asked.get();
            handler.onOutcome(unsent ? Outcome.REPLIED : outcome);
        });
        asked.set(true);
    }

    private void report(Outcome outcome, ResultHandler resultHandler) {
        if (!closed) {
            resultHandler.onResult(outcome == Outcome.REPLIED);
        }
    }

    @FunctionalInterface
    private interface OutcomeHandler {
        void onOutcome(Outcome outcome);
    }
}
