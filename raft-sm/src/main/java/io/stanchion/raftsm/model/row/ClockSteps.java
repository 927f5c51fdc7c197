package io.stanchion.raftsm.model.row;

import io.stanchion.proto.record.ClockStepRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The sequences of one channel after which its timestamps go back, because a clock was set back. Between two steps, timestamps are sorted.
 *
 * <p>Messages keep their timestamps. But a message from next year must neither stop {@code max_age} for a year, nor be the result of each
 * search by time. So it counts as stored at the time of the step. The step itself may be the mistake, for example to 1970. When the clock
 * steps forward again, the timestamps count as before.
 *
 * @param steps in the order of their sequences; nearly always empty
 */
public record ClockSteps(List<ClockStepRecord> steps) {
    public static final ClockSteps NONE = new ClockSteps(List.of());

    /** Clocks that differ by up to this much agree. A larger difference means that a clock is wrong. */
    public static final long SKEW_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** Beyond this number, the oldest step is forgotten. A search among the messages before the next step is approximate then. */
    private static final int STEPS_MAX = 8;

    /** A search among sorted timestamps. */
    @FunctionalInterface
    public interface Search {
        /** The first sequence in {@code from..to} with this timestamp or a later one; greater than {@code to} if there is none. */
        long firstSince(long from, long to, long timestampNanos);
    }

    /** The last sequence before the newest step; 0 if there is no step. */
    long last() {
        return steps.isEmpty() ? 0 : steps.get(steps.size() - 1).getLast();
    }

    /** Adds a step after this sequence, unless there is one. */
    ClockSteps with(long sequence, long toNanos, long nowNanos) {
        if (sequence <= last()) {
            return this;
        }
        List<ClockStepRecord> more = new ArrayList<>(steps.subList(steps.size() < STEPS_MAX ? 0 : 1, steps.size()));
        more.add(ClockStepRecord.newBuilder()
                .setLast(sequence)
                .setToNanos(toNanos)
                .setReachedNanos(nowNanos)
                .setAgingSinceNanos(nowNanos)
                .build());
        return new ClockSteps(List.copyOf(more));
    }

    /** The steps that matter when only the messages {@code first..last} are left. */
    ClockSteps within(long first, long last) {
        if (steps.isEmpty() || (steps.get(0).getLast() >= first && last() <= last)) {
            return this;
        }
        return new ClockSteps(steps.stream()
                .map(step ->
                        step.toBuilder().setLast(Math.min(step.getLast(), last)).build())
                .filter(step -> step.getLast() >= first)
                .toList());
    }

    /** A new term has moved the log's clock. That may be a correction instead of downtime, so it does not add to the time since a step. */
    ClockSteps afterClockSet(long byNanos, long nowNanos) {
        return new ClockSteps(steps.stream()
                .map(step -> step.toBuilder()
                        .setToNanos(Math.min(step.getToNanos(), nowNanos))
                        .setReachedNanos(nowNanos)
                        .setAgingSinceNanos(Math.max(0, step.getAgingSinceNanos() + byNanos))
                        .build())
                .toList());
    }

    /** The time from which the age of a message counts. */
    public long agingSinceNanos(long sequence, long timestampNanos) {
        return sequence > last() || steps.isEmpty()
                ? timestampNanos
                : Math.min(timestampNanos, stepAfter(sequence).getAgingSinceNanos());
    }

    /** The time of a message in a comparison with other times. */
    public long storedNanos(long sequence, long timestampNanos) {
        if (sequence > last() || steps.isEmpty()) {
            return timestampNanos;
        }
        ClockStepRecord step = stepAfter(sequence);
        return timestampNanos <= step.getReachedNanos() ? timestampNanos : Math.min(timestampNanos, step.getToNanos());
    }

    private ClockStepRecord stepAfter(long sequence) {
        int i = 0;
        while (steps.get(i).getLast() < sequence) {
            i++;
        }
        return steps.get(i);
    }

    /** The first sequence in {@code first..last} whose {@link #storedNanos} is this time or later; last + 1 if there is none. */
    public long firstSince(long first, long last, long nanos, Search search) {
        long from = first;
        for (ClockStepRecord step : steps) {
            long to = step.getLast();
            if (from <= to && nanos <= Math.max(step.getToNanos(), step.getReachedNanos())) {
                long found = search.firstSince(from, to, nanos);
                if (found <= to
                        && (nanos <= step.getToNanos()
                                || search.firstSince(found, found, step.getReachedNanos() + 1) > found)) {
                    return found;
                }
            }
            from = Math.max(from, to + 1);
        }
        return from > last ? last + 1 : search.firstSince(from, last, nanos);
    }
}
