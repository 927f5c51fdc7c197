package io.stanchion.chaos.profile;

import io.stanchion.chaos.checker.input.Stalls;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.History;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.nemesis.model.FaultLog;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The longest pause in publish acknowledgements during each fault, without the time in which the clients stalled. */
final class Pauses {
    private Pauses() {}

    /**
     * Returns for each fault the longest time without an acknowledgement, in ms, from its first event until the cluster
     * had recovered.
     */
    static List<Long> of(History history) {
        List<Event> acks = history.select(Action.PUBLISH, Phase.OK).toList();
        Stalls stalls = Stalls.of(history);
        List<Long> pauses = new ArrayList<>();
        Event begin = null;
        for (Event fault : history.select(Action.FAULT, Phase.INFO).toList()) {
            if (begin == null && !fault.note().equals(FaultLog.HEALED)) {
                begin = fault;
            } else if (begin != null && fault.note().equals(FaultLog.HEALED)) {
                pauses.add(TimeUnit.NANOSECONDS.toMillis(longest(acks, begin.nanos(), fault.nanos(), stalls)));
                begin = null;
            }
        }
        return pauses;
    }

    /** A pause that continues beyond the interval counts in full. */
    private static long longest(List<Event> acks, long from, long to, Stalls stalls) {
        long last = from;
        long longest = 0;
        for (Event ack : acks) {
            if (ack.nanos() < from) {
                continue;
            }
            longest = Math.max(longest, stalls.runningNanos(ack.process(), last, ack.nanos()));
            last = ack.nanos();
            if (ack.nanos() > to) {
                return longest;
            }
        }
        return Math.max(longest, to - last);
    }
}
