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

/** When requests of clients behind a link may be lost: from a fault until the links are served again. Empty for other clients. */
final class LinkOutages {
    /** A request that was sent this long before a fault may still be in flight. */
    private static final long IN_FLIGHT_NANOS = TimeUnit.SECONDS.toNanos(1);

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
            if (begin == null && !fault.note().equals(FaultLog.HEALED)) {
                begin = fault;
            } else if (begin != null && fault.note().equals(FaultLog.LINKS_SERVED)) {
                found.outages.add(new Outage(begin.nanos() - IN_FLIGHT_NANOS, fault.nanos()));
                begin = null;
            }
        }
        if (begin != null) {
            found.outages.add(new Outage(begin.nanos() - IN_FLIGHT_NANOS, Long.MAX_VALUE));
        }
        return found;
    }

    boolean cover(Event event) {
        return outages.stream()
                .anyMatch(outage -> event.nanos() >= outage.fromNanos && event.nanos() <= outage.toNanos);
    }
}
