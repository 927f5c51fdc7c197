package io.stanchion.chaos.profile;

import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.History;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.nemesis.model.FaultLog;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The longest pause in publish acknowledgements during each fault. */
final class Pauses {
    private Pauses() {}

    /**
     * Returns for each fault the longest time without an acknowledgement, in ms, from its first event until the cluster
     * had recovered.
     */
    static List<Long> of(History history) {
        List<Long> acks =
                history.select(Action.PUBLISH, Phase.OK).map(Event::nanos).toList();
        List<Long> pauses = new ArrayList<>();
        Event begin = null;
        for (Event fault : history.select(Action.FAULT, Phase.INFO).toList()) {
            if (begin == null && !fault.note().equals(FaultLog.HEALED)) {
                begin = fault;
            } else if (begin != null && fault.note().equals(FaultLog.HEALED)) {
                pauses.add(TimeUnit.NANOSECONDS.toMillis(longest(acks, begin.nanos(), fault.nanos())));
                begin = null;
            }
        }
        return pauses;
    }

    /** A pause that continues beyond the interval counts in full. */
    private static long longest(List<Long> acks, long from, long to) {
        long last = from;
        long longest = 0;
        for (long ack : acks) {
            if (ack < from) {
                continue;
            }
            longest = Math.max(longest, ack - last);
            last = ack;
            if (ack > to) {
                return longest;
            }
        }
        return Math.max(longest, to - last);
    }
}
