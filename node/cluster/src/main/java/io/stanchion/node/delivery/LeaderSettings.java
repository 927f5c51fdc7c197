package io.stanchion.node.delivery;

import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.command.SettingsProto;
import java.util.concurrent.TimeUnit;

/**
 * The settings that a node uses while it is leader.
 *
 * @param machine proposed at the start of each term, in force for all nodes from then on
 * @param graceMillis how long a new leader waits at most for the acks that the gateways keep, before it begins its term
 * @param tickMillis how often the log's clock is moved if messages have an age limit
 * @param electionMillisMin the shortest time without a leader after which a node starts an election; longer for a standalone node
 * @param deadLetters which messages this node dead-letters when it leads
 * @param effectsMax entries whose effects may wait; beyond that apply waits
 * @param queueGroupPrefetch whether messages are prefetched for members of queue groups
 */
public record LeaderSettings(
        SettingsProto machine,
        long graceMillis,
        long tickMillis,
        long heartbeatIntervalMillis,
        long heartbeatTimeoutMillis,
        long electionMillisMin,
        int effectsMax,
        DeadLetterRules deadLetters,
        boolean queueGroupPrefetch) {
    static final long GRACE_MILLIS = 500;
    static final long TICK_MILLIS = 1_000;
    static final int EFFECTS_MAX = 4_096;

    public static LeaderSettings of(
            SettingsProto machine, long heartbeatIntervalMillis, long heartbeatTimeoutMillis, long electionMillisMin) {
        return new LeaderSettings(
                machine,
                GRACE_MILLIS,
                TICK_MILLIS,
                heartbeatIntervalMillis,
                heartbeatTimeoutMillis,
                electionMillisMin,
                EFFECTS_MAX,
                DeadLetterRules.NONE,
                true);
    }

    public LeaderSettings with(DeadLetterRules rules) {
        return new LeaderSettings(
                machine,
                graceMillis,
                tickMillis,
                heartbeatIntervalMillis,
                heartbeatTimeoutMillis,
                electionMillisMin,
                effectsMax,
                rules,
                queueGroupPrefetch);
    }

    public LeaderSettings withQueueGroupPrefetch(boolean isEnabled) {
        return new LeaderSettings(
                machine,
                graceMillis,
                tickMillis,
                heartbeatIntervalMillis,
                heartbeatTimeoutMillis,
                electionMillisMin,
                effectsMax,
                deadLetters,
                isEnabled);
    }

    /** With a memory budget of at most this size. */
    LeaderSettings withMemoryCap(long bytes) {
        return machine.getMaxMemoryBytes() <= bytes
                ? this
                : with(machine.toBuilder().setMaxMemoryBytes(bytes).build());
    }

    LeaderSettings withJetStream(JetStreamSettings jetStream) {
        return jetStream.getEnabled()
                ? with(machine.toBuilder().setJetstream(jetStream).build())
                : this;
    }

    private LeaderSettings with(SettingsProto changed) {
        return new LeaderSettings(
                changed,
                graceMillis,
                tickMillis,
                heartbeatIntervalMillis,
                heartbeatTimeoutMillis,
                electionMillisMin,
                effectsMax,
                deadLetters,
                queueGroupPrefetch);
    }

    long electionNanosMin() {
        return TimeUnit.MILLISECONDS.toNanos(electionMillisMin);
    }

    /** After a pause of this length another node may have been elected. */
    long pauseThresholdNanos() {
        return electionNanosMin() * 5 / 6;
    }
}
