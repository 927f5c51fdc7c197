package io.stanchion.chaos.checker;

import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.checker.input.Stalls;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.history.Stall;
import io.stanchion.chaos.nemesis.model.FaultLog;
import io.stanchion.chaos.nemesis.model.Guarantee;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * When requests of clients behind a link may be lost: those that are in flight when an outage begins, and those that are sent until a node answers
 * again. Empty for other clients. A standstill of the machine is an outage too, because the nodes may then replace the serving node.
 */
final class LinkOutages {
    /** Clients record a request before they send it, so the requests of different clients may reach the link in another order. */
    private static final long REORDERING_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final List<Outage> outages = new ArrayList<>();

    /** @param connectsFromNanos earlier, because a connect that replaces a session passes the log twice, and probes the old client in between */
    private record Outage(long connectsFromNanos, long fromNanos, long toNanos) {
        static Outage of(long beginNanos, long endNanos, CheckerInput input) {
            long fromNanos = inFlightSince(beginNanos, input);
            return new Outage(inFlightSince(fromNanos, input), fromNanos, endNanos);
        }

        boolean covers(Event request) {
            return request.nanos() >= (request.action() == Action.CONNECT ? connectsFromNanos : fromNanos)
                    && request.nanos() <= toNanos;
        }
    }

    private LinkOutages() {}

    static LinkOutages in(CheckerInput input) {
        LinkOutages found = new LinkOutages();
        if (input.guarantee() != Guarantee.BEHIND_LINK) {
            return found;
        }
        Event begin = null;
        for (Event fault : input.history().select(Action.FAULT, Phase.INFO).toList()) {
            if (begin == null && fault.note().startsWith(FaultLog.OUTAGE)) {
                begin = fault;
            } else if (begin != null && fault.note().equals(FaultLog.LINKS_SERVED)) {
                found.outages.add(Outage.of(begin.nanos(), fault.nanos(), input));
                begin = null;
            }
        }
        if (begin != null) {
            found.outages.add(Outage.of(begin.nanos(), Long.MAX_VALUE, input));
        }
        for (Stall stall : input.stalls().machineStandstills()) {
            found.outages.add(Outage.of(stall.fromNanos(), stall.toNanos() + Stalls.RECOVERY_NANOS, input));
        }
        return found;
    }

    /** A link keeps the order. So a request is no longer in flight if a later one was acknowledged, however slow the machine is. */
    private static long inFlightSince(long nanos, CheckerInput input) {
        long lastAnswered = input.publishes()
                .acknowledged()
                .filter(publish -> publish.isOfStreaming() && publish.acknowledgedNanos() < nanos)
                .mapToLong(publish -> publish.invoked().nanos())
                .max()
                .orElse(input.history().beginNanos());
        return lastAnswered - REORDERING_NANOS;
    }

    boolean cover(Event request) {
        return outages.stream().anyMatch(outage -> outage.covers(request));
    }
}
