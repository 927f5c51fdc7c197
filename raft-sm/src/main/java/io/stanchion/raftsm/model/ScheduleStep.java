package io.stanchion.raftsm.model;

import io.stanchion.proto.jetstream.StreamConfig;
import java.util.List;

/**
 * The schedules of a stream that the leader should evaluate next. Immutable.
 *
 * @param nowNanos the time of the log
 * @param loadedUntil the last sequence that a restore or an import has stored
 * @param schedules the earliest first; may be empty
 */
public record ScheduleStep(
        String account, long streamId, StreamConfig config, long nowNanos, long loadedUntil, List<Due> schedules) {
    /** @param isPlanned false for a new schedule, whose {@code dueNanos} is the time of its message */
    public record Due(long sequence, long dueNanos, boolean isPlanned) {}
}
