package io.stanchion.gateway.jetstream;

import static io.stanchion.gateway.jetstream.ApiException.refuseIf;

import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.DeadLetterSubject;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerConfig.AckPolicy;
import io.stanchion.proto.jetstream.ConsumerConfig.DeliverPolicy;
import io.stanchion.proto.jetstream.ConsumerConfig.PriorityPolicy;
import io.stanchion.proto.jetstream.MetadataEntry;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Validates the configuration of a consumer and fills in its defaults, with the texts of nats-server. The state machine does what depends
 * on the stream or the account.
 */
final class ConsumerConfigValidator {
    static final long ACK_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long HEARTBEAT_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long EXPIRES_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int MAX_WAITING = 512;
    private static final int BACKOFFS_MAX = 1024;
    private static final long PRIORITY_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** The leader searches the groups for each pull. */
    private static final int GROUPS_MAX = 64;

    private static final Pattern GROUP_NAME = Pattern.compile("[A-Za-z0-9/_=-]{1,16}");
    private static final Pattern PERCENTAGE = Pattern.compile("\\d{1,9}%?");

    static final String ORDER_KEY = "stanchion.order_key";
    private static final Pattern TOKEN_POSITIONS = Pattern.compile("[1-9]\\d?(,[1-9]\\d?){0,15}");

    private ConsumerConfigValidator() {}

    static ConsumerConfig complete(ConsumerConfig.Builder config, JetStreamSettings settings) throws ApiException {
        checkName(config.getName());
        checkName(config.getDurableName());
        refuseIf(
                JetStreamFieldRules.bytes(config.getDescription()) > JetStreamFieldRules.DESCRIPTION_BYTES_MAX,
                JetStreamError.CONSUMER_DESCRIPTION_TOO_LONG,
                Integer.toString(JetStreamFieldRules.DESCRIPTION_BYTES_MAX));
        refuseIf(
                JetStreamFieldRules.bytes(config.getMetadataList()) > JetStreamFieldRules.METADATA_BYTES_MAX,
                JetStreamError.CONSUMER_METADATA_TOO_LARGE,
                (JetStreamFieldRules.METADATA_BYTES_MAX >> 10) + "KB");
        refuseIf(config.getDirect() && config.getDeliverSubject().isEmpty(), JetStreamError.DIRECT_REQUIRES_PUSH);
        refuseIf(config.getDirect() && !config.getDurableName().isEmpty(), JetStreamError.DIRECT_REQUIRES_EPHEMERAL);
        if (config.getAckPolicy() == AckPolicy.ACK_FLOW_CONTROL) {
            completeFlowControlAcks(config);
        } else {
            completeRedelivery(config);
        }
        config.setMaxAckPending(Math.max(-1, config.getMaxAckPending()))
                .setMaxBytes(Math.max(0, config.getMaxBytes()))
                .setMaxWaiting(Math.max(0, config.getMaxWaiting()))
                .setMaxBatch(Math.max(0, config.getMaxBatch()))
                .setMaxExpiresNanos(Math.max(0, config.getMaxExpiresNanos()))
                .setIdleHeartbeatNanos(JetStreamFieldRules.duration(config.getIdleHeartbeatNanos()))
                .setInactiveThresholdNanos(JetStreamFieldRules.duration(config.getInactiveThresholdNanos()));
        if (config.getDeliverSubject().isEmpty()) {
            completePull(config, settings.getMaxRequestBatch());
        } else {
            checkPush(config);
        }
        checkFilters(config);
        checkStart(config);
        completeDeadLetters(config);
        completePriority(config);
        for (MetadataEntry entry : config.getMetadataList()) {
            if (entry.getKey().equals(ORDER_KEY)) {
                completeOrderKey(config, entry.getValue());
            }
        }
        refuseIf(
                !config.getSampleFreq().isEmpty()
                        && !PERCENTAGE.matcher(config.getSampleFreq()).matches(),
                JetStreamError.INVALID_SAMPLING,
                "expected a percentage");
        return config.build();
    }

    private static void completeDeadLetters(ConsumerConfig.Builder config) throws ApiException {
        for (MetadataEntry entry : config.getMetadataList()) {
            if (entry.getKey().equals(DeadLetterSubject.METADATA_KEY)
                    && !entry.getValue().isEmpty()) {
                String what = "metadata " + DeadLetterSubject.METADATA_KEY;
                refuseIf(
                        !DeadLetterSubject.isValid(entry.getValue()),
                        JetStreamError.CONSUMER_CREATE_FAILED,
                        what + " must be " + DeadLetterSubject.SYNTAX);
                Subject subject = Subject.of(entry.getValue());
                refuseIf(
                        SubjectAuthorizer.isInternal(subject)
                                || entry.getValue().startsWith("$"),
                        JetStreamError.CONSUMER_CREATE_FAILED,
                        what + " names a reserved subject; choose another one");
                refuseIf(
                        config.getAckPolicy() != AckPolicy.ACK_EXPLICIT,
                        JetStreamError.CONSUMER_CREATE_FAILED,
                        what + " requires the ack policy explicit");
                config.setDeadLetterSubject(entry.getValue());
            }
        }
    }

    private static void checkName(String name) throws ApiException {
        refuseIf(JetStreamFieldRules.hasPathSeparator(name), JetStreamError.CONSUMER_NAME_HAS_PATH_SEPARATORS);
        refuseIf(
                !name.isEmpty() && !JetStreamFieldRules.isName(name),
                JetStreamError.INVALID_CONFIG,
                "consumer name can not contain '.', '*', '>', '\\', '/'");
        refuseIf(
                JetStreamFieldRules.bytes(name) > JetStreamFieldRules.NAME_BYTES_MAX,
                JetStreamError.CONSUMER_NAME_TOO_LONG,
                Integer.toString(JetStreamFieldRules.NAME_BYTES_MAX));
    }

    private static void completeFlowControlAcks(ConsumerConfig.Builder config) throws ApiException {
        refuseIf(config.getDeliverSubject().isEmpty(), JetStreamError.FLOW_ACKS_REQUIRE_PUSH);
        refuseIf(config.getMaxAckPending() < 0, JetStreamError.FLOW_ACKS_REQUIRE_WINDOW);
        refuseIf(
                config.getAckWaitNanos() != 0 || config.getBackoffNanosCount() > 0,
                JetStreamError.FLOW_ACKS_WITH_ACK_WAIT);
        refuseIf(config.getMaxDeliver() > 0, JetStreamError.FLOW_ACKS_WITH_MAX_DELIVER);
        config.setMaxDeliver(-1).setFlowControl(true).setIdleHeartbeatNanos(OriginApi.HEARTBEAT_NANOS);
    }

    private static void completeRedelivery(ConsumerConfig.Builder config) throws ApiException {
        refuseIf(config.getAckWaitNanos() < 0, JetStreamError.NEGATIVE_ACK_WAIT);
        if (config.getMaxDeliver() <= 0) {
            config.setMaxDeliver(-1);
        }
        int backoffs = config.getBackoffNanosCount();
        refuseIf(
                config.getMaxDeliver() > 0 && backoffs > config.getMaxDeliver(),
                JetStreamError.BACKOFF_EXCEEDS_MAX_DELIVER);
        refuseIf(
                backoffs > BACKOFFS_MAX,
                JetStreamError.CONSUMER_CREATE_FAILED,
                "consumer has too many backoff values, maximum allowed is " + BACKOFFS_MAX);
        for (int i = 0; i < backoffs; i++) {
            refuseIf(config.getBackoffNanos(i) < 0, JetStreamError.NEGATIVE_BACKOFF);
            config.setBackoffNanos(i, JetStreamFieldRules.duration(config.getBackoffNanos(i)));
        }
        long ackWait =
                backoffs > 0 ? config.getBackoffNanos(0) : JetStreamFieldRules.duration(config.getAckWaitNanos());
        config.setAckWaitNanos(ackWait == 0 && config.getAckPolicy() != AckPolicy.ACK_NONE ? ACK_WAIT_NANOS : ackWait);
    }

    /** @param batchMax the limit of the server; 0 for none */
    private static void completePull(ConsumerConfig.Builder config, long batchMax) throws ApiException {
        refuseIf(config.getRateLimitBps() > 0, JetStreamError.PULL_WITH_RATE_LIMIT);
        refuseIf(config.getIdleHeartbeatNanos() > 0, JetStreamError.PULL_WITH_HEARTBEAT);
        refuseIf(config.getFlowControl(), JetStreamError.PULL_WITH_FLOW_CONTROL);
        refuseIf(
                config.getMaxExpiresNanos() != 0 && config.getMaxExpiresNanos() < EXPIRES_NANOS_MIN,
                JetStreamError.MAX_EXPIRES_TOO_SHORT);
        refuseIf(
                batchMax > 0 && config.getMaxBatch() > batchMax,
                JetStreamError.MAX_BATCH_EXCEEDED,
                Long.toString(batchMax));
        if (config.getMaxWaiting() == 0) {
            config.setMaxWaiting(MAX_WAITING);
        }
        if (config.getMaxBatch() == 0) {
            config.setMaxBatch(batchMax);
        }
    }

    private static void checkPush(ConsumerConfig.Builder config) throws ApiException {
        Subject subject = Subject.of(config.getDeliverSubject());
        refuseIf(!JetStreamFieldRules.isPattern(config.getDeliverSubject()), JetStreamError.INVALID_DELIVER_SUBJECT);
        refuseIf(!subject.isLiteral(), JetStreamError.DELIVER_SUBJECT_HAS_WILDCARDS);
        refuseIf(
                !SubjectAuthorizer.isDeliverable(subject) && !OriginApi.isDeliverSubject(subject),
                JetStreamError.INVALID_DELIVER_SUBJECT);
        refuseIf(config.getMaxWaiting() != 0, JetStreamError.PUSH_WITH_MAX_WAITING);
        refuseIf(
                config.getMaxAckPending() > 0 && config.getAckPolicy() == AckPolicy.ACK_NONE,
                JetStreamError.MAX_ACK_PENDING_WITHOUT_ACKS);
        long heartbeat = config.getIdleHeartbeatNanos();
        refuseIf(heartbeat > 0 && heartbeat < HEARTBEAT_NANOS_MIN, JetStreamError.HEARTBEAT_TOO_SHORT);
        refuseIf(config.getFlowControl() && heartbeat == 0, JetStreamError.FLOW_CONTROL_WITHOUT_HEARTBEAT);
    }

    private static void completePriority(ConsumerConfig.Builder config) throws ApiException {
        long timeout = JetStreamFieldRules.duration(config.getPriorityTimeoutNanos());
        boolean isPinning = config.getPriorityPolicy() == PriorityPolicy.PRIORITY_PINNED_CLIENT;
        config.setPriorityTimeoutNanos(timeout == 0 && isPinning ? PRIORITY_TIMEOUT_NANOS : timeout);
        if (config.getPriorityPolicy() == PriorityPolicy.PRIORITY_NONE) {
            refuseIf(config.getPriorityGroupsCount() > 0, JetStreamError.PRIORITY_GROUP_WITHOUT_POLICY);
            refuseIf(timeout > 0, JetStreamError.PRIORITY_TIMEOUT_WITHOUT_POLICY);
            return;
        }
        refuseIf(!config.getDeliverSubject().isEmpty(), JetStreamError.PUSH_WITH_PRIORITY_GROUP);
        refuseIf(config.getPriorityGroupsCount() == 0, JetStreamError.PRIORITY_POLICY_WITHOUT_GROUP);
        refuseIf(
                config.getPriorityGroupsCount() > GROUPS_MAX,
                JetStreamError.CONSUMER_CREATE_FAILED,
                "consumer has too many priority groups, maximum allowed is " + GROUPS_MAX);
        for (String group : config.getPriorityGroupsList()) {
            checkGroupName(group);
        }
    }

    private static void completeOrderKey(ConsumerConfig.Builder config, String value) throws ApiException {
        boolean isSubject = value.equals("subject");
        refuseIf(
                !isSubject && !TOKEN_POSITIONS.matcher(value).matches(),
                JetStreamError.CONSUMER_CREATE_FAILED,
                "the metadata " + ORDER_KEY
                        + " must be \"subject\", or up to 16 token positions from 1 to 99, such as \"2,3\"");
        refuseIf(
                config.getAckPolicy() != AckPolicy.ACK_EXPLICIT
                        || config.getReplayPolicy() != ConsumerConfig.ReplayPolicy.REPLAY_INSTANT,
                JetStreamError.CONSUMER_CREATE_FAILED,
                "the metadata " + ORDER_KEY + " needs ack_policy explicit and replay_policy instant");
        config.addAllOrderKey(
                isSubject
                        ? List.of(0)
                        : Arrays.stream(value.split(",", -1))
                                .map(Integer::valueOf)
                                .sorted()
                                .distinct()
                                .toList());
    }

    static void checkGroupName(String group) throws ApiException {
        refuseIf(group.isEmpty(), JetStreamError.EMPTY_GROUP_NAME);
        refuseIf(!GROUP_NAME.matcher(group).matches(), JetStreamError.INVALID_GROUP_NAME);
    }

    private static void checkFilters(ConsumerConfig.Builder config) throws ApiException {
        boolean hasSingle = !config.getFilterSubject().isEmpty();
        refuseIf(hasSingle && config.getFilterSubjectsCount() > 0, JetStreamError.BOTH_FILTER_FIELDS);
        List<String> filters = hasSingle ? List.of(config.getFilterSubject()) : config.getFilterSubjectsList();
        refuseIf(
                JetStreamFieldRules.areTooMany(filters),
                JetStreamError.CONSUMER_CREATE_FAILED,
                "consumer has too many subject filters, " + JetStreamFieldRules.SUBJECTS_LIMIT);
        refuseIf(filters.contains(""), JetStreamError.EMPTY_FILTER);
        refuseIf(
                !filters.stream().allMatch(JetStreamFieldRules::isPattern),
                JetStreamError.INVALID_CONFIG,
                "invalid subject");
        refuseIf(JetStreamFieldRules.isAnyCovered(filters), JetStreamError.FILTERS_OVERLAP);
    }

    private static void checkStart(ConsumerConfig.Builder config) throws ApiException {
        DeliverPolicy policy = config.getDeliverPolicy();
        boolean hasSequence = config.getOptStartSeq() > 0;
        boolean hasTime = config.hasOptStartTimeNanos();
        boolean hasFilter = !config.getFilterSubject().isEmpty() || config.getFilterSubjectsCount() > 0;
        mismatchIf(
                policy == DeliverPolicy.DELIVER_BY_START_SEQUENCE && !hasSequence, policy, "start sequence is not set");
        mismatchIf(policy == DeliverPolicy.DELIVER_BY_START_TIME && !hasTime, policy, "start time is not set");
        mismatchIf(
                policy != DeliverPolicy.DELIVER_BY_START_SEQUENCE && hasSequence, policy, "start sequence is also set");
        mismatchIf(policy != DeliverPolicy.DELIVER_BY_START_TIME && hasTime, policy, "start time is also set");
        mismatchIf(policy == DeliverPolicy.DELIVER_LAST_PER_SUBJECT && !hasFilter, policy, "filter subject is not set");
    }

    private static void mismatchIf(boolean condition, DeliverPolicy policy, String problem) throws ApiException {
        if (condition) {
            String words = policy.name().toLowerCase(Locale.ROOT).replace('_', ' ');
            throw new ApiException(
                    JetStreamError.INVALID_DELIVER_POLICY,
                    "consumer delivery policy is " + words + ", but optional " + problem);
        }
    }
}
