package io.stanchion.chaos.workload;

import java.time.Instant;
import java.util.Optional;

/**
 * Checks the numbered messages of one MQTT publisher as they arrive at one subscriber. With QoS 2 each must arrive once and in order. With QoS 1 the
 * first arrivals must be in order. Thread-safe.
 */
final class MqttLedger {
    private final int qos;
    private long acknowledged;
    private long received;
    private String violation = "";

    MqttLedger(int qos) {
        this.qos = qos;
    }

    synchronized void onAcknowledged(long number) {
        acknowledged = number;
    }

    synchronized void onReceived(long number) {
        if (number > received + 1 || (qos == 2 && number <= received)) {
            report("message " + number + " arrived after message " + received);
        }
        received = Math.max(received, number);
    }

    /** Keeps the first violation. */
    synchronized void report(String what) {
        if (violation.isEmpty()) {
            violation = what + ", at " + Instant.now();
        }
    }

    synchronized long acknowledged() {
        return acknowledged;
    }

    synchronized boolean hasReceivedAfter(long number) {
        return received > number;
    }

    synchronized Optional<String> violation() {
        return violation.isEmpty() ? Optional.empty() : Optional.of("MQTT with QoS " + qos + ": " + violation);
    }
}
