package io.stanchion.chaos.bench;

import java.util.EnumSet;
import java.util.Locale;

/** The workloads, with the defaults of their count and their payload size. */
enum Workload {
    FILL("one publisher fills %d channels", 200, 4096),
    LARGE("%d publishers with a window of 64", 2, 65_536),
    SYNC("%d publishers that wait for each ack, on their own channels", 32, 1024),
    QUEUE("a queue group of %d members with MaxInFlight 1", 8, 64),
    HOLES("one subscriber acknowledges every second one of %d messages", 400_000, 16),
    BURST("latency at 500 messages a second, before and after a burst of %d publishers", 10, 128),
    OVERLOAD("new clients connect beside %d publishers that wait for each ack", 300, 1_000_000),
    CORE("plain NATS from %d publishers to as many subscribers on another node", 2, 128),
    REQ("%d clients send requests to another node, one at a time", 1, 128),
    MQTT("%d MQTT publishers with QoS 1, each to a persistent session on another node", 1, 128),
    JOBS("%d workers of a work queue fetch one message and wait for the ack", 8, 512),
    SUB1("%d push consumers with max_ack_pending 1", 1, 128),
    PULL("%d workers share a pull consumer", 4, 512),
    KEYS("%d workers need 10 ms for each message, with order per key on 1 000 keys", 16, 128),
    KVPUT("%d clients put keys, one at a time", 16, 256),
    KVGET("%d clients get keys, one at a time", 16, 256),
    E2E("publish to delivery at %d messages a second", 500, 128),
    SUBJECTS("one publisher with message IDs and %d subjects", 10_000, 512),
    CONSUMERS("%d consumers with one filter each, ten on each stream", 5000, 128);

    private final String description;
    private final int count;
    private final int payloadBytes;

    Workload(String description, int count, int payloadBytes) {
        this.description = description;
        this.count = count;
        this.payloadBytes = payloadBytes;
    }

    String describe(int actualCount) {
        return String.format(Locale.ROOT, description, actualCount);
    }

    /** What the workload needs in the configuration of each node. */
    String nodeSettings() {
        if (this == MQTT) {
            return "jetstream {}\nmqtt { listen: \"127.0.0.1:-1\" }\n";
        }
        return EnumSet.range(JOBS, CONSUMERS).contains(this) ? "jetstream {}\n" : "";
    }

    int count() {
        return count;
    }

    int payloadBytes() {
        return payloadBytes;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
