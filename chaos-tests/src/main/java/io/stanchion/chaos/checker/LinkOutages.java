package io.stanchion.chaos.checker;

import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.nemesis.model.FaultLog;
import io.stanchion.chaos.nemesis.model.Guarantee;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * When requests of clients behind a link may be lost: those that are in flight when an outage begins, and those that are sent until a node answers
 * again. Empty for other clients.
 */
final class LinkOutages {
    /** Clients record a request before they send it, so the requests of different clients may reach the link in another order. */
    private static final long REORDERING_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final List<Outage> outages = new ArrayList<>();

    private record Outage(long fromNanos, long toNanos) {}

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
                found.outages.add(new Outage(inFlightSince(begin, input), fault.nanos()));
                begin = null;
            }
        }
        if (begin != null) {
            found.outages.add(new Outage(inFlightSince(begin, input), Long.MAX_VALUE));
        }
        return found;
    }

    /** A link keeps the order. So a request is no longer in flight if a later one was acknowledged, however slow the machine is. */
    private static long inFlightSince(Event fault, CheckerInput input) {
        long lastAnswered = input.publishes()
                .acknowledged()
                .filter(publish -> publish.acknowledgedNanos() < fault.nanos())
                .mapToLong(publish -> publish.invoked().nanos())
                .max()
                .orElse(input.history().beginNanos());
        return lastAnswered - REORDERING_NANOS;
    }

    boolean cover(Event event) {
        return outages.stream()
                .anyMatch(outage -> event.nanos() >= outage.fromNanos && event.nanos() <= outage.toNanos);
    }
}
