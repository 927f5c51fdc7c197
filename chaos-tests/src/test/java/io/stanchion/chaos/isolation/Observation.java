package io.stanchion.chaos.isolation;

import io.stanchion.chaos.checker.input.Stalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * What the bystander has seen since {@code fromNanos}.
 *
 * @param errors failed operations, lost messages and lost connections
 * @param elections how much the highest term of the nodes has grown
 */
record Observation(long fromNanos, List<Wait> waits, List<String> errors, long elections) {
    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(5);

    /** One round trip, in wall time. */
    record Wait(String operation, long fromNanos, long toNanos) {
        long nanos() {
            return toNanos - fromNanos;
        }

        @Override
        public String toString() {
            return TimeUnit.NANOSECONDS.toMillis(nanos()) + " ms for " + operation;
        }
    }

    Wait longestWait() {
        return waits.stream().max(Comparator.comparingLong(Wait::nanos)).orElseThrow();
    }

    /** A standstill of the machine excuses its own duration, and an election. CPU starvation excuses nothing, because the attack causes it. */
    List<String> violations(Stalls stalls) {
        List<String> violations = new ArrayList<>(errors);
        for (Wait wait : waits) {
            if (wait.nanos() - stalls.lostByMachineNanos(wait.fromNanos, wait.toNanos) >= CLIENT_TIMEOUT.toNanos()) {
                violations.add("timeout: waited " + wait);
            }
        }
        if (elections > 0
                && stalls.machineStandstills().stream()
                        .noneMatch(stall -> stall.toNanos() + Stalls.RECOVERY_NANOS >= fromNanos)) {
            violations.add("elections: " + elections);
        }
        return violations;
    }
}
