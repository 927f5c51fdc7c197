package io.stanchion.chaos.checker.input;

import io.stanchion.chaos.history.History;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.workload.Limits;
import java.time.Duration;
import java.util.List;

/**
 * The input of the checkers.
 *
 * @param stores of each node, after the cluster has become idle
 * @param replicas the status that each node reported before it was stopped
 * @param stopTimes when the nodes were stopped
 * @param pauseMax the longest allowed time without a publish acknowledgement while a majority is available
 */
public record CheckerInput(
        History history,
        List<NodeStore> stores,
        List<ReplicaStatus> replicas,
        StopTimes stopTimes,
        Guarantee guarantee,
        Limits limits,
        Duration pauseMax,
        Publishes publishes,
        Subscriptions subscriptions,
        Stalls stalls) {
    public static CheckerInput of(
            History history,
            List<NodeStore> stores,
            List<ReplicaStatus> replicas,
            StopTimes stopTimes,
            Guarantee guarantee,
            Limits limits,
            Duration pauseMax) {
        return new CheckerInput(
                history,
                List.copyOf(stores),
                List.copyOf(replicas),
                stopTimes,
                guarantee,
                limits,
                pauseMax,
                Publishes.of(history),
                Subscriptions.of(history),
                Stalls.of(history));
    }
}
