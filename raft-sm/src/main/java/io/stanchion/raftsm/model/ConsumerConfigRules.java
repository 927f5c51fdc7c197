package io.stanchion.raftsm.model;

import io.stanchion.proto.AccountLimits;
import io.stanchion.proto.DeadLetterSubject;
import io.stanchion.proto.GoDuration;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.PatternOverlapIndex;
import io.stanchion.proto.StreamSources;
import io.stanchion.proto.command.JetStreamAccountLimits;
import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerLimits;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.model.limits.JetStreamLimits;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The rules for the configuration of a consumer that depend on its stream, its account and the other consumers. The gateway checks all others. */
public final class ConsumerConfigRules {
    /** Comparing the filters of a work queue has reached its limit of lookups. */
    public static final ApiError TOO_MANY_FILTERS = JetStreamError.CONSUMER_WORK_EXCEEDED.with(
            "too many subject filters to compare in this work queue, use fewer");

    private static final long MAX_ACK_PENDING = 1_000;
    private static final long EPHEMERAL_NANOS = 5_000_000_000L;

    /** Replies are kept in the replicated state, so an error names only this many consumers. */
    private static final int NAMES_MAX = 8;

    /** The leader matches each new subject with all filters of its stream. The first filter of a consumer does not count. */
    private static final int FURTHER_FILTERS_MAX = 16_384;

    /** What an update must not change, as the error names it. */
    private static final List<Map.Entry<String, Function<ConsumerConfig, Object>>> FIXED = List.of(
            Map.entry("deliver policy", ConsumerConfig::getDeliverPolicyValue),
            Map.entry("start sequence", ConsumerConfig::getOptStartSeq),
            Map.entry("start time", ConsumerConfig::getOptStartTimeNanos),
            Map.entry("direct", ConsumerConfig::getDirect),
            Map.entry("sourcing", ConsumerConfig::getSourcing),
            Map.entry("ack policy", ConsumerConfig::getAckPolicyValue),
            Map.entry("replay policy", ConsumerConfig::getReplayPolicyValue),
            Map.entry("heart beats", ConsumerConfig::getIdleHeartbeatNanos),
            Map.entry("flow control", ConsumerConfig::getFlowControl),
            Map.entry("max waiting", config -> config.getDeliverSubject().isEmpty() ? config.getMaxWaiting() : 0L),
            Map.entry("stanchion.order_key", ConsumerConfig::getOrderKeyList),
            Map.entry(
                    "the filter of a consumer with stanchion.order_key",
                    config -> config.getOrderKeyCount() == 0
                            ? List.of()
                            : JetStreamMemberState.filtersOf(config).stream()
                                    .sorted()
                                    .toList()),
            Map.entry("storage type", ConsumerConfig::getMemStorage));

    private final StreamConfig stream;
    private final boolean isChannel;
    private final JetStreamSettings settings;
    private final JetStreamAccountLimits account;
    private final Collection<JetStreamMember> consumers;
    private final int lookupsMax;

    /** @param lookupsMax for comparing the filters of a work queue; see {@link PatternOverlapIndex} */
    public ConsumerConfigRules(
            MachineState state, Stream stream, Collection<JetStreamMember> consumers, int lookupsMax) {
        JetStreamLimits limits = state.settings().jetStream();
        this.stream = stream.config();
        this.isChannel = stream instanceof ChannelBackedStream;
        this.settings = limits.settings();
        this.account = AccountLimits.forReplicas(
                limits.of(stream.account()), stream.config().getNumReplicas());
        this.consumers = consumers;
        this.lookupsMax = lookupsMax;
    }

    /** The lowest limit of {@code max_ack_pending}; {@code Long.MAX_VALUE} if there is none. */
    private long ackPendingLimit() {
        return LongStream.of(
                        stream.getConsumerLimits().getMaxAckPending(),
                        account.getMaxAckPending(),
                        settings.getMaxAckPending())
                .filter(limit -> limit > 0)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Fills in the defaults that the gateway cannot know. */
    public ConsumerConfig withDefaults(ConsumerConfig config) {
        ConsumerConfig.Builder filled = config.toBuilder();
        ConsumerLimits limits = stream.getConsumerLimits();
        if (config.getMaxAckPending() == 0 && config.getAckPolicy() != ConsumerConfig.AckPolicy.ACK_NONE) {
            filled.setMaxAckPending(Math.min(
                    ackPendingLimit(), limits.getMaxAckPending() > 0 ? limits.getMaxAckPending() : MAX_ACK_PENDING));
        } else if (evadesOperatorLimit(config)) {
            filled.setMaxAckPending(ackPendingLimit());
        } else if (inheritsAckPending(config)) {
            filled.setMaxAckPending(Math.min(ackPendingLimit(), limits.getMaxAckPending()));
        }
        if (config.getInactiveThresholdNanos() == 0) {
            long unlimited = config.getDurableName().isEmpty() ? EPHEMERAL_NANOS : 0;
            filled.setInactiveThresholdNanos(
                    limits.getInactiveThresholdNanos() > 0 ? limits.getInactiveThresholdNanos() : unlimited);
        }
        if (config.getMaxBatch() == 0 && config.getDeliverSubject().isEmpty()) {
            filled.setMaxBatch(settings.getMaxRequestBatch());
        }
        return filled.build();
    }

    /** Why a pedantic request is refused: {@link #withDefaults} would take a value from a limit. Empty if it would not. */
    public String adjustmentOf(ConsumerConfig config) {
        ConsumerLimits limits = stream.getConsumerLimits();
        if (inheritsAckPending(config)) {
            return "max_ack_pending must be set if it's configured in stream limits";
        } else if (config.getInactiveThresholdNanos() == 0 && limits.getInactiveThresholdNanos() > 0) {
            return "inactive_threshold must be set if it's configured in stream limits";
        }
        return evadesOperatorLimit(config) ? "max_ack_pending must be set to at most " + ackPendingLimit() : "";
    }

    /** As in nats-server, an unlimited window overrides the limit of the stream, which the same application has set. */
    private boolean evadesOperatorLimit(ConsumerConfig config) {
        return config.getMaxAckPending() < 0
                && config.getAckPolicy() != ConsumerConfig.AckPolicy.ACK_NONE
                && (account.getMaxAckPending() > 0 || settings.getMaxAckPending() > 0);
    }

    /** A push consumer without acks cannot have a {@code max_ack_pending}. */
    private boolean inheritsAckPending(ConsumerConfig config) {
        return config.getMaxAckPending() == 0
                && stream.getConsumerLimits().getMaxAckPending() > 0
                && (config.getAckPolicy() != ConsumerConfig.AckPolicy.ACK_NONE
                        || config.getDeliverSubject().isEmpty());
    }

    /** Why the stream cannot have a consumer with this configuration; null if it can. */
    public @Nullable ApiError check(String name, ConsumerConfig config) {
        long threshold = stream.getConsumerLimits().getInactiveThresholdNanos();
        String deliverSubject = config.getDeliverSubject();
        if (config.getNumReplicas() > stream.getNumReplicas()) {
            return JetStreamError.CONSUMER_REPLICAS_EXCEED_STREAM.toProto();
        } else if (stream.getRetention() != StreamConfig.Retention.LIMITS
                && config.getNumReplicas() != 0
                && config.getNumReplicas() != stream.getNumReplicas()) {
            return JetStreamError.CONSUMER_REPLICAS_MUST_MATCH.toProto();
        } else if (!deliverSubject.isEmpty()
                && PatternOverlapIndex.of(List.of(deliverSubject)).overlapsAny(stream.getSubjectsList())) {
            return JetStreamError.DELIVER_SUBJECT_CYCLE.toProto();
        } else if (!config.getDeadLetterSubject().isEmpty()
                && PatternOverlapIndex.of(
                                List.of(DeadLetterSubject.of(config.getDeadLetterSubject(), stream.getName(), name)))
                        .overlapsAny(stream.getSubjectsList())) {
            return JetStreamError.CONSUMER_CREATE_FAILED.with(
                    "metadata " + DeadLetterSubject.METADATA_KEY + " forms a cycle; name a subject of another stream");
        } else if (settings.getMaxRequestBatch() > 0 && config.getMaxBatch() > settings.getMaxRequestBatch()) {
            return JetStreamError.MAX_BATCH_EXCEEDED.with(settings.getMaxRequestBatch());
        } else if (config.getMaxAckPending() > ackPendingLimit()) {
            return JetStreamError.MAX_ACK_PENDING_EXCEEDED.with(ackPendingLimit());
        } else if (threshold > 0 && config.getInactiveThresholdNanos() > threshold) {
            return JetStreamError.INACTIVE_THRESHOLD_EXCEEDED.with(GoDuration.print(threshold));
        } else if (config.getFilterSubjectsCount() > 1 && furtherFilters(name, config) > FURTHER_FILTERS_MAX) {
            return JetStreamError.CONSUMER_WORK_EXCEEDED.with(
                    "the consumers of this stream have too many subject filters, use wildcards");
        } else if (isChannel && config.getOrderKeyCount() > 0) {
            return JetStreamError.CONSUMER_CREATE_FAILED.with(
                    "this stream is a channel with one subject, so use max_ack_pending 1 instead of stanchion.order_key");
        }
        return stream.getRetention() == StreamConfig.Retention.WORKQUEUE && !StreamSources.isForCopy(config)
                ? checkWorkQueue(name, config)
                : null;
    }

    private int furtherFilters(String name, ConsumerConfig config) {
        return config.getFilterSubjectsCount()
                - 1
                + consumers.stream()
                        .filter(other -> !other.name().equals(name))
                        .mapToInt(other -> other.filter().patterns().size() - 1)
                        .sum();
    }

    /** {@link #checkUpdate} refuses other policies for a consumer that exists. */
    private @Nullable ApiError checkWorkQueue(String name, ConsumerConfig config) {
        boolean isNew = consumers.stream().noneMatch(known -> known.name().equals(name));
        if (config.getDeliverSubject().isEmpty() && config.getAckPolicy() == ConsumerConfig.AckPolicy.ACK_NONE) {
            return JetStreamError.WORKQUEUE_PULL_REQUIRES_ACK.toProto();
        } else if (isNew
                && config.getAckPolicy() != ConsumerConfig.AckPolicy.ACK_EXPLICIT
                && config.getAckPolicy() != ConsumerConfig.AckPolicy.ACK_FLOW_CONTROL) {
            return JetStreamError.WORKQUEUE_REQUIRES_EXPLICIT_ACK.toProto();
        } else if (isNew && config.getDeliverPolicy() != ConsumerConfig.DeliverPolicy.DELIVER_ALL) {
            return JetStreamError.WORKQUEUE_REQUIRES_DELIVER_ALL.toProto();
        }
        return checkOverlap(name, JetStreamMemberState.filtersOf(config));
    }

    private @Nullable ApiError checkOverlap(String name, List<String> filters) {
        if (isUnchanged(name, filters)) {
            return null; // so the consumers of a work queue beyond the limit can still be changed
        }
        PatternOverlapIndex wanted = PatternOverlapIndex.of(filters).limitLookups(lookupsMax);
        for (JetStreamMember other : consumers) {
            if (other.name().equals(name) || StreamSources.isForCopy(other.config())) {
                continue;
            }
            List<String> taken = JetStreamMemberState.filtersOf(other.config());
            if (filters.isEmpty()) {
                return JetStreamError.WORKQUEUE_MULTIPLE_UNFILTERED.toProto();
            } else if (taken.isEmpty() || wanted.overlapsAny(taken)) {
                return JetStreamError.WORKQUEUE_FILTER_NOT_UNIQUE.toProto();
            } else if (wanted.isExhausted()) {
                return TOO_MANY_FILTERS;
            }
        }
        return null;
    }

    private boolean isUnchanged(String name, List<String> filters) {
        return consumers.stream()
                .anyMatch(known -> known.name().equals(name)
                        && JetStreamMemberState.filtersOf(known.config()).equals(filters));
    }

    /** Whether one more consumer would exceed a limit. The consumers of mirrors and sources do not count. */
    public boolean isFull() {
        return isAtLimit(consumers.size())
                && isAtLimit(consumers.stream()
                        .filter(other -> !StreamSources.isForCopy(other.config()))
                        .count());
    }

    private boolean isAtLimit(long count) {
        if (stream.getMaxConsumers() <= 0 && account.getMaxConsumers() < 0) {
            return settings.getDefaultMaxConsumers() > 0 && count >= settings.getDefaultMaxConsumers();
        }
        return (stream.getMaxConsumers() > 0 && count >= stream.getMaxConsumers())
                || (account.getMaxConsumers() >= 0 && count >= account.getMaxConsumers());
    }

    /** Why a consumer cannot get another configuration; null if it can. */
    public static @Nullable ApiError checkUpdate(ConsumerConfig present, ConsumerConfig wanted) {
        if (present.getDeliverSubject().isEmpty() != wanted.getDeliverSubject().isEmpty()) {
            return (present.getDeliverSubject().isEmpty() ? JetStreamError.PULL_TO_PUSH : JetStreamError.PUSH_TO_PULL)
                    .toProto();
        }
        if (present.getOrderKeyCount() == 0 && wanted.getOrderKeyCount() > 0) {
            return JetStreamError.CONSUMER_CREATE_FAILED.with(
                    "this consumer was created without stanchion.order_key; delete it and create it again");
        }
        if (!present.getDurableName().isEmpty() && wanted.getDurableName().isEmpty()) {
            return JetStreamError.CONSUMER_FIELD_NOT_UPDATABLE.with("durable name");
        }
        return FIXED.stream()
                .filter(field ->
                        !field.getValue().apply(present).equals(field.getValue().apply(wanted)))
                .map(field -> JetStreamError.CONSUMER_FIELD_NOT_UPDATABLE.with(field.getKey()))
                .findFirst()
                .orElse(null);
    }

    /** Why a stream with these consumers cannot get another configuration; null if it can. */
    static @Nullable ApiError checkStreamUpdate(StreamConfig wanted, Collection<JetStreamMember> consumers) {
        long threshold = wanted.getConsumerLimits().getInactiveThresholdNanos();
        long ackPending = wanted.getConsumerLimits().getMaxAckPending();
        String violating = consumers.stream()
                .filter(consumer -> (threshold > 0 && consumer.config().getInactiveThresholdNanos() > threshold)
                        || (ackPending > 0 && consumer.config().getMaxAckPending() > ackPending))
                .limit(NAMES_MAX)
                .map(JetStreamMember::name)
                .collect(Collectors.joining(", "));
        return violating.isEmpty() ? null : JetStreamError.LIMITS_VIOLATE_CONSUMERS.with(violating);
    }
}
