package io.stanchion.node.config;

import io.stanchion.gateway.external.ExternalNatsConfig;
import io.stanchion.gateway.stan.partition.PartitionPatterns;
import java.nio.file.Path;
import java.util.List;

/**
 * The streaming settings of a node.
 *
 * @param directory the data directory of this node
 * @param directoryLocation where the directory was configured, for error messages
 * @param servesLinks whether the clients behind links reach the streaming service
 * @param queueGroupPrefetch whether this node, as leader, prefetches messages for members of queue groups
 * @param ackWaitMillis whether a negative ack wait is accepted, and read as milliseconds
 * @param partitioning whether only the {@link Limits#listedChannels} are served
 * @param memoryBytesMax the limit for the replicated state; 0 derives it from the heap size
 */
public record StreamingConfig(
        String clusterId,
        Path directory,
        String directoryLocation,
        String discoverPrefix,
        boolean servesLinks,
        boolean waitsForImport,
        boolean replaceDurable,
        boolean queueGroupPrefetch,
        boolean ackWaitMillis,
        Heartbeats heartbeats,
        boolean partitioning,
        Limits limits,
        long memoryBytesMax,
        List<DeadLetterRule> deadLetters,
        LogBudget log,
        Disk disk,
        EncryptionConfig encryption,
        ExternalNatsConfig external) {

    /**
     * The server's heartbeats to its clients.
     *
     * @param timeoutMillis how long the server waits for the reply to one heartbeat
     * @param failCount how many heartbeats in a row a client may miss; the next miss closes its session
     */
    public record Heartbeats(long intervalMillis, long timeoutMillis, int failCount) {}

    /**
     * 0 means unlimited. All limits but the first are per channel.
     *
     * @param special per-channel overrides, the most specific pattern first
     */
    public record Limits(
            int channelsMax,
            int subscriptionsMax,
            long messagesMax,
            long bytesMax,
            long ageNanosMax,
            long inactivityNanosMax,
            List<ChannelLimits> special) {
        /** The channels that match a pattern of {@code special}. */
        public PartitionPatterns listedChannels() {
            return PartitionPatterns.of(
                    special.stream().map(ChannelLimits::pattern).toList());
        }
    }

    /** The limits of the channels that match a pattern, unless another pattern is more specific. 0 means unlimited. */
    public record ChannelLimits(
            String pattern,
            long subscriptionsMax,
            long messagesMax,
            long bytesMax,
            long ageNanosMax,
            long inactivityNanosMax) {}

    /**
     * Limits how often an unacknowledged message is delivered to the matching consumers. The first matching rule applies.
     *
     * @param channel a channel or a pattern
     * @param durable a name in which {@code *} matches any text; empty for any name
     * @param queue the same for the queue group
     * @param deliveriesMax 0 is unlimited
     * @param target the channel for dead letters; a trailing {@code >} stands for the name of the message's channel. Empty for none
     */
    public record DeadLetterRule(String channel, String durable, String queue, int deliveriesMax, String target) {}

    /**
     * Limits on the proposals of one node, and on the size of the Raft log.
     *
     * @param batchBytesMax maximum size of one entry
     * @param batchCommandsMax maximum number of commands in one entry
     * @param batchesInFlightMax maximum number of batches sent but not answered
     * @param parkedBytesMax maximum bytes waiting to be sent; 0 for a default that follows the heap
     * @param diskBytes size limit of the Raft log, which is purged up to a snapshot to stay below it
     */
    public record LogBudget(
            long batchBytesMax, int batchCommandsMax, int batchesInFlightMax, long parkedBytesMax, long diskBytes) {}

    /**
     * How the node handles a full or failing disk.
     *
     * @param freeBytesMin publishes are refused while a majority of the nodes has less free space; 0 disables the check
     * @param scrub how often all data is read to detect corruption
     * @param truncatesCorruptTail whether a corrupt tail of the log is truncated, instead of refused
     */
    public record Disk(long freeBytesMin, ScrubConfig scrub, boolean truncatesCorruptTail) {}
}
