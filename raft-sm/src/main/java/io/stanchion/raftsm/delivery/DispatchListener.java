package io.stanchion.raftsm.delivery;

import io.stanchion.proto.command.ConsumerProgress;

/** Keeps further state of a consumer, which follows its dispatcher and goes into its reports. */
public interface DispatchListener {
    /** The stream, the position or the reservation may have changed. */
    void onChanged();

    void addTo(ConsumerProgress.Builder report);

    void onReported(ConsumerProgress report);

    void onReportLost(ConsumerProgress report);

    /** Whether another report should shrink a reservation once the clients are idle. */
    boolean isOverReserved();
}
