package io.stanchion.gateway.jetstream;

import static io.stanchion.gateway.jetstream.ApiException.refuseIf;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.ConsumerConfig;
import java.util.List;
import java.util.Map;

/** The configuration of a consumer. */
record ConsumerConfigJson(
        String durableName,
        String name,
        String description,
        String deliverPolicy,
        long optStartSeq,
        String optStartTime,
        String ackPolicy,
        long ackWait,
        long maxDeliver,
        List<Long> backoff,
        String filterSubject,
        List<String> filterSubjects,
        String replayPolicy,
        long rateLimitBps,
        String sampleFreq,
        long maxWaiting,
        long maxAckPending,
        long idleHeartbeat,
        boolean flowControl,
        boolean headersOnly,
        long maxBatch,
        long maxExpires,
        long maxBytes,
        String deliverSubject,
        String deliverGroup,
        long inactiveThreshold,
        @JsonInclude int numReplicas,
        boolean memStorage,
        Map<String, String> metadata,
        String pauseUntil,
        List<String> priorityGroups,
        String priorityPolicy,
        long priorityTimeout,
        boolean direct,
        boolean sourcing) {
    private static final String DELIVER = "DELIVER_";
    private static final String ACK = "ACK_";
    private static final String REPLAY = "REPLAY_";
    private static final String PRIORITY = "PRIORITY_";

    /** The result is not validated, and has no defaults. */
    public ConsumerConfig.Builder toProto() throws ApiException {
        refuseIf(numReplicas < 0, JetStreamError.NEGATIVE_REPLICAS);
        ConsumerConfig.Builder config = ConsumerConfig.newBuilder()
                .setDurableName(durableName)
                .setName(name)
                .setDescription(description)
                .setDeliverPolicy(ConfigFieldConverter.constant(
                        "deliver_policy",
                        deliverPolicy.equals("undefined") ? "all" : deliverPolicy,
                        ConsumerConfig.DeliverPolicy.values(),
                        DELIVER))
                .setOptStartSeq(ConfigFieldConverter.unsigned("opt_start_seq", optStartSeq))
                .setAckPolicy(
                        ConfigFieldConverter.constant("ack_policy", ackPolicy, ConsumerConfig.AckPolicy.values(), ACK))
                .setAckWaitNanos(ackWait)
                .setMaxDeliver(maxDeliver)
                .addAllBackoffNanos(backoff)
                .setFilterSubject(filterSubject)
                .addAllFilterSubjects(filterSubjects)
                .setReplayPolicy(ConfigFieldConverter.constant(
                        "replay_policy", replayPolicy, ConsumerConfig.ReplayPolicy.values(), REPLAY))
                .setRateLimitBps(ConfigFieldConverter.unsigned("rate_limit_bps", rateLimitBps))
                .setSampleFreq(sampleFreq)
                .setMaxWaiting(maxWaiting)
                .setMaxAckPending(maxAckPending)
                .setIdleHeartbeatNanos(idleHeartbeat)
                .setFlowControl(flowControl)
                .setHeadersOnly(headersOnly)
                .setDirect(direct)
                .setSourcing(sourcing)
                .setMaxBatch(maxBatch)
                .setMaxExpiresNanos(maxExpires)
                .setMaxBytes(maxBytes)
                .setDeliverSubject(deliverSubject)
                .setDeliverGroup(deliverGroup)
                .setInactiveThresholdNanos(inactiveThreshold)
                .setNumReplicas(numReplicas)
                .setPauseUntilNanos(pauseUntil.isEmpty() ? 0 : JsonTimes.parse("pause_until", pauseUntil))
                .addAllPriorityGroups(priorityGroups)
                .setPriorityPolicy(ConfigFieldConverter.constant(
                        "priority_policy", priorityPolicy, ConsumerConfig.PriorityPolicy.values(), PRIORITY))
                .setPriorityTimeoutNanos(priorityTimeout)
                .setMemStorage(memStorage)
                .addAllMetadata(ConfigFieldConverter.entries(metadata));
        return optStartTime.isEmpty()
                ? config
                : config.setOptStartTimeNanos(JsonTimes.parse("opt_start_time", optStartTime));
    }

    static ConsumerConfigJson of(ConsumerConfig config) {
        return new ConsumerConfigJson(
                config.getDurableName(),
                config.getName(),
                config.getDescription(),
                ConfigFieldConverter.word(config.getDeliverPolicy(), DELIVER),
                config.getOptStartSeq(),
                config.hasOptStartTimeNanos() ? JsonTimes.format(config.getOptStartTimeNanos()) : "",
                ConfigFieldConverter.word(config.getAckPolicy(), ACK),
                config.getAckWaitNanos(),
                config.getMaxDeliver(),
                config.getBackoffNanosList(),
                config.getFilterSubject(),
                config.getFilterSubjectsList(),
                ConfigFieldConverter.word(config.getReplayPolicy(), REPLAY),
                config.getRateLimitBps(),
                config.getSampleFreq(),
                config.getMaxWaiting(),
                config.getMaxAckPending(),
                config.getIdleHeartbeatNanos(),
                config.getFlowControl(),
                config.getHeadersOnly(),
                config.getMaxBatch(),
                config.getMaxExpiresNanos(),
                config.getMaxBytes(),
                config.getDeliverSubject(),
                config.getDeliverGroup(),
                config.getInactiveThresholdNanos(),
                config.getNumReplicas(),
                config.getMemStorage(),
                ConfigFieldConverter.metadata(config.getMetadataList()),
                config.getPauseUntilNanos() == 0 ? "" : JsonTimes.format(config.getPauseUntilNanos()),
                config.getPriorityGroupsList(),
                config.getPriorityGroupsCount() == 0
                        ? ""
                        : ConfigFieldConverter.word(config.getPriorityPolicy(), PRIORITY),
                config.getPriorityTimeoutNanos(),
                config.getDirect(),
                config.getSourcing());
    }
}
