package io.stanchion.chaos.profile;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * @param perSecond publishes of all clients together
 * @param pauseMax the longest allowed time without a publish acknowledgement while a majority is available; longer
 *     where the machine has other work, too
 * @param readyMax how long a node may take to be ready, and nodes to be equal
 * @param environment further variables for the nodes
 * @param parent the round puts its histories and logs into a directory below this one
 */
public record RoundSettings(
        RoundPlan plan,
        int perSecond,
        Duration pauseMax,
        Duration readyMax,
        Map<String, String> environment,
        Path parent) {
    public static final Duration PAUSE_MAX = Duration.ofSeconds(10);
    static final int PER_SECOND = 300;
    static final Duration READY_MAX = Duration.ofMinutes(2);

    /** For a machine that has no other work. */
    static RoundSettings standard(RoundPlan plan, Path parent) {
        return new RoundSettings(plan, PER_SECOND, PAUSE_MAX, READY_MAX, Map.of(), parent);
    }

    RoundSettings with(RoundPlan other) {
        return new RoundSettings(other, perSecond, pauseMax, readyMax, environment, parent);
    }

    public Path directory() {
        return parent.resolve(plan.names().get(0) + "-" + plan.seed()).toAbsolutePath();
    }

    /** Slightly above the longest allowed pause, because each round waits this long once for lost requests. */
    int clientTimeoutSeconds() {
        return (int) pauseMax.toSeconds() + 5;
    }

    String command() {
        return "deploy/bin/stanchion chaos one " + plan + (perSecond == PER_SECOND ? "" : " --rate " + perSecond);
    }
}
