package io.stanchion.chaos.history;

import java.util.Locale;

/**
 * An interval in which a process stood still, or got only a small share of a CPU.
 *
 * @param lostNanos how much of the interval the process could not use
 */
public record Stall(long fromNanos, long toNanos, long lostNanos) {
    /** Reads an event with the action {@link Action#STALL}. */
    public static Stall of(Event event) {
        return new Stall(event.nanos() - event.value(), event.nanos(), event.sequence());
    }

    public Event toEvent(String process) {
        return Event.now(process, Phase.INFO, Action.STALL, 0).at(toNanos).stored(lostNanos, lengthNanos(), false);
    }

    /** Whether the process did not run at all. */
    public boolean isStandstill() {
        return lostNanos == lengthNanos();
    }

    /** The part of the lost time that falls into another interval. */
    public long lostNanosBetween(long from, long to) {
        long overlapNanos = Math.min(to, toNanos) - Math.max(from, fromNanos);
        return overlapNanos <= 0 ? 0 : Math.round((double) overlapNanos / lengthNanos() * lostNanos);
    }

    private long lengthNanos() {
        return toNanos - fromNanos;
    }

    String describe() {
        return isStandstill()
                ? String.format(Locale.ROOT, "stood still for %.1f s", lostNanos / 1e9)
                : String.format(
                        Locale.ROOT, "waited for a CPU for %.1f of %.1f s", lostNanos / 1e9, lengthNanos() / 1e9);
    }
}
