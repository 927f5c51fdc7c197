package io.stanchion.gateway.jetstream;

import static io.stanchion.gateway.jetstream.ApiException.refuseIf;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.AccountLimits;
import io.stanchion.proto.GoDuration;
import io.stanchion.proto.GoQuote;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.Wildcards;
import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.jetstream.ClusterInfo;
import io.stanchion.proto.jetstream.ConsumerLimits;
import io.stanchion.proto.jetstream.Placement;
import io.stanchion.proto.jetstream.StreamConfig;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Validates the configuration of a stream and fills in its defaults, with the texts of nats-server. */
final class StreamConfigValidator {
    private static final int REPLICAS_MAX = 5;
    private static final long DURATION_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);
    static final long DUPLICATE_WINDOW_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** Sequences must not overflow. */
    private static final long FIRST_SEQUENCE_MAX = 1L << 62;

    private static final Subject EVERYTHING = Subject.of(">");
    private static final List<String> JETSTREAM_API = List.of("$JS.>", "$JSC.>", "$NRG.>");
    private static final Subject JETSTREAM_EVENTS = Subject.of("$JS.EVENT.>");
    private static final String SYSTEM_API = "$SYS.>";
    private static final Subject SYSTEM_EVENTS = Subject.of("$SYS.ACCOUNT.>");

    private final JetStreamSettings settings;
    private final ClusterInfo cluster;
    private final Permissions user;

    /** @param user the permissions of the user who asks for the configuration */
    StreamConfigValidator(JetStreamSettings settings, ClusterInfo cluster, Permissions user) {
        this.settings = settings;
        this.cluster = cluster;
        this.user = user;
    }

    /** @param name in the subject of the request */
    StreamConfig forCreate(String name, StreamConfig.Builder config) throws ApiException {
        checkName(name, config);
        invalidIf(config.getSealed(), "stream configuration for create can not be sealed");
        invalidIf(config.getMirrorDirect() && !config.hasMirror(), "stream has no mirror but does have mirror direct");
        StreamConfig valid = complete(config);
        if (valid.getStorage() == StreamConfig.Storage.MEMORY) {
            refuseIf(settings.getMaxMemoryBytes() == AccountLimits.NO_ROOM, JetStreamError.INSUFFICIENT_MEMORY);
        } else {
            refuseIf(settings.getMaxStorageBytes() == AccountLimits.NO_ROOM, JetStreamError.INSUFFICIENT_STORAGE);
        }
        return valid;
    }

    /** @param name in the subject of the request */
    StreamConfig forUpdate(String name, StreamConfig.Builder config) throws ApiException {
        checkName(name, config);
        StreamConfig valid = complete(config);
        return valid.getSealed() ? sealed(valid) : valid;
    }

    /** For a configuration that was validated without the permissions of the user. */
    void checkPermissions(StreamConfig valid) throws ApiException {
        completeSubjects(valid.toBuilder());
        StreamSourceValidator.check(valid, user);
    }

    private static StreamConfig sealed(StreamConfig config) {
        return config.toBuilder()
                .setMaxAgeNanos(0)
                .setDiscard(StreamConfig.Discard.NEW)
                .setDenyDelete(true)
                .setDenyPurge(true)
                .setAllowRollup(false)
                .build();
    }

    private static void checkName(String name, StreamConfig.Builder config) throws ApiException {
        refuseIf(!name.equals(config.getName()), JetStreamError.STREAM_NAME_MISMATCH);
        refuseIf(JetStreamFieldRules.hasPathSeparator(name), JetStreamError.STREAM_NAME_HAS_PATH_SEPARATORS);
        invalidIf(
                !JetStreamFieldRules.isName(name),
                "stream name is required and can not contain '.', '*', '>', '\\', '/'");
        invalidIf(
                JetStreamFieldRules.bytes(name) > JetStreamFieldRules.NAME_BYTES_MAX,
                "stream name is too long, maximum allowed is " + JetStreamFieldRules.NAME_BYTES_MAX);
    }

    private StreamConfig complete(StreamConfig.Builder config) throws ApiException {
        invalidIf(
                JetStreamFieldRules.bytes(config.getDescription()) > JetStreamFieldRules.DESCRIPTION_BYTES_MAX,
                "stream description is too long, maximum allowed is " + JetStreamFieldRules.DESCRIPTION_BYTES_MAX);
        invalidIf(
                JetStreamFieldRules.bytes(config.getMetadataList()) > JetStreamFieldRules.METADATA_BYTES_MAX,
                "stream metadata exceeds maximum size of " + JetStreamFieldRules.METADATA_BYTES_MAX + " bytes");
        completeLimits(config);
        checkPublishModes(config);
        completeDurations(config);
        checkPolicies(config);
        StreamTimerRules.complete(config);
        completeSubjects(config);
        if (republishesTransformed(config)) {
            String stored = config.getSubjectTransform().getDest();
            config.getRepublishBuilder().setSrc(stored).setDest(stored);
        }
        StreamSourceValidator.check(config.build(), user);
        checkReplicas(config.getNumReplicas());
        return config.build();
    }

    /** If the only subject of a stream is transformed, a republish from {@code >} to {@code >} stands for the transformed subjects. */
    static boolean republishesTransformed(StreamConfig.Builder config) {
        return config.getRepublish().getSrc().equals(">")
                && config.getRepublish().getDest().equals(">")
                && config.getSubjectsList()
                        .equals(List.of(config.getSubjectTransform().getSrc()));
    }

    private void checkReplicas(int replicas) throws ApiException {
        refuseIf(replicas > 1 && cluster.getReplicasCount() == 0, JetStreamError.REPLICAS_NOT_SUPPORTED);
        refuseIf(replicas > 1 + cluster.getReplicasCount(), JetStreamError.NO_PEERS);
    }

    /**
     * Tags select nothing, because every node stores every stream. As a single nats-server does, a single node accepts any cluster.
     *
     * @param presentCluster in the placement that the stream has now; after an import or a restore, it can be the former cluster
     */
    void checkPlacement(Placement placement, String presentCluster) throws ApiException {
        refuseIf(
                cluster.getReplicasCount() > 0
                        && !List.of("", cluster.getName(), presentCluster).contains(placement.getCluster()),
                JetStreamError.PLACEMENT_NOT_MATCHED,
                "the name of this cluster is " + GoQuote.quote(cluster.getName()));
    }

    private static void completeLimits(StreamConfig.Builder config) throws ApiException {
        invalidIf(config.getNumReplicas() > REPLICAS_MAX, "maximum replicas is " + REPLICAS_MAX);
        invalidIf(
                config.getFirstSeq() > FIRST_SEQUENCE_MAX,
                "first sequence is too large, maximum allowed is " + FIRST_SEQUENCE_MAX);
        config.setNumReplicas(Math.max(1, config.getNumReplicas()))
                .setMaxConsumers(limit(config.getMaxConsumers()))
                .setMaxMsgs(limit(config.getMaxMsgs()))
                .setMaxBytes(limit(config.getMaxBytes()))
                .setMaxMsgsPerSubject(limit(config.getMaxMsgsPerSubject()))
                .setMaxMsgSize((int) limit(config.getMaxMsgSize()));
        ConsumerLimits consumers = config.getConsumerLimits();
        config.setConsumerLimits(ConsumerLimits.newBuilder()
                .setInactiveThresholdNanos(JetStreamFieldRules.duration(consumers.getInactiveThresholdNanos()))
                .setMaxAckPending(Math.max(0, consumers.getMaxAckPending())));
    }

    private static long limit(long value) {
        return value > 0 ? value : -1;
    }

    private void completeDurations(StreamConfig.Builder config) throws ApiException {
        long maxAge = config.getMaxAgeNanos();
        invalidIf(maxAge < 0, "max age can not be negative");
        invalidIf(maxAge > 0 && maxAge < DURATION_NANOS_MIN, "max age needs to be >= 100ms");
        long windowMax = settings.getMaxDuplicateWindowNanos();
        if (config.getDuplicateWindowNanos() == 0 && !config.hasMirror() && config.getSourcesCount() == 0) {
            config.setDuplicateWindowNanos(atMost(atMost(DUPLICATE_WINDOW_NANOS, windowMax), maxAge));
        }
        long window = config.getDuplicateWindowNanos();
        invalidIf(window < 0, "duplicates window can not be negative");
        invalidIf(maxAge > 0 && window > maxAge, "duplicates window can not be larger then max age");
        invalidIf(
                windowMax > 0 && window > windowMax,
                "duplicates window can not be larger then server limit of "
                        + GoDuration.print(Duration.ofNanos(windowMax)));
        invalidIf(window > 0 && window < DURATION_NANOS_MIN, "duplicates window needs to be >= 100ms");
        config.setMaxAgeNanos(JetStreamFieldRules.duration(maxAge))
                .setDuplicateWindowNanos(JetStreamFieldRules.duration(window));
    }

    /** @param limit 0 for none */
    private static long atMost(long value, long limit) {
        return limit > 0 ? Math.min(value, limit) : value;
    }

    /** The rules for the asynchronous mode keep a configuration valid for nats-server. */
    private static void checkPublishModes(StreamConfig.Builder config) throws ApiException {
        if (config.getAllowMsgCounter()) {
            invalidIf(config.getDiscard() == StreamConfig.Discard.NEW, "counter stream cannot use discard new");
            invalidIf(
                    config.getAllowMsgTtl() || config.getSubjectDeleteMarkerTtlNanos() > 0,
                    "counter stream cannot use message TTLs");
            invalidIf(config.getAllowMsgSchedules(), "counter stream cannot use message schedules");
            invalidIf(
                    config.getRetention() != StreamConfig.Retention.LIMITS,
                    "counter stream can only use limits retention");
        }
        if (config.getPersistMode() == StreamConfig.PersistMode.ASYNC) {
            invalidIf(
                    config.getStorage() != StreamConfig.Storage.FILE,
                    "async persist mode is only supported on file storage");
            invalidIf(config.getNumReplicas() > 1, "async persist mode is not supported on replicated streams");
            invalidIf(config.getAllowAtomic(), "async persist mode is not supported with atomic batch publish");
        }
        if (config.hasMirror()) {
            refuseIf(config.getAllowMsgCounter(), JetStreamError.MIRROR_WITH_COUNTERS);
            refuseIf(config.getAllowAtomic(), JetStreamError.MIRROR_WITH_ATOMIC);
            refuseIf(config.getAllowBatched(), JetStreamError.MIRROR_WITH_FAST);
        }
    }

    private static void checkPolicies(StreamConfig.Builder config) throws ApiException {
        invalidIf(config.getDenyPurge() && config.getAllowRollup(), "roll-ups require the purge permission");
        if (config.getDiscardNewPerSubject()) {
            invalidIf(
                    config.getDiscard() != StreamConfig.Discard.NEW,
                    "discard new per subject requires discard new policy to be set");
            invalidIf(config.getMaxMsgsPerSubject() < 0, "discard new per subject requires max msgs per subject > 0");
        }
    }

    private void completeSubjects(StreamConfig.Builder config) throws ApiException {
        if (config.getSubjectsCount() == 0 && !config.hasMirror() && config.getSourcesCount() == 0) {
            config.addSubjects(config.getName());
        }
        invalidIf(
                JetStreamFieldRules.areTooMany(config.getSubjectsList()),
                "stream has too many subjects, " + JetStreamFieldRules.SUBJECTS_LIMIT);
        for (String subject : config.getSubjectsList()) {
            invalidIf(!JetStreamFieldRules.isPattern(subject), "invalid subject");
            checkSubject(subject, config);
        }
        List<String> overlap = JetStreamFieldRules.findOverlap(config.getSubjectsList());
        if (!overlap.isEmpty()) {
            throw new ApiException(
                    JetStreamError.INVALID_CONFIG,
                    "subject " + GoQuote.quote(overlap.get(0)) + " overlaps with " + GoQuote.quote(overlap.get(1)));
        }
    }

    private void checkSubject(String text, StreamConfig.Builder config) throws ApiException {
        Subject subject = Subject.of(text);
        if (subject.equals(EVERYTHING)) {
            invalidIf(!config.getNoAck(), "capturing all subjects requires no-ack to be true");
            invalidIf(config.getNumReplicas() != 1, "capturing all subjects requires replicas of 1");
        }
        if (!config.getNoAck()) {
            invalidIf(
                    JETSTREAM_API.stream().anyMatch(api -> Wildcards.overlap(api, text))
                            && !JETSTREAM_EVENTS.covers(subject),
                    "subjects that overlap with jetstream api require no-ack to be true");
            invalidIf(
                    Wildcards.overlap(SYSTEM_API, text) && !SYSTEM_EVENTS.covers(subject),
                    "subjects that overlap with system api require no-ack to be true");
        }
        if (SubjectAuthorizer.isReserved(subject)) {
            throw new ApiException(
                    JetStreamError.INVALID_CONFIG,
                    "subject " + GoQuote.quote(text)
                            + " is reserved for NATS Streaming or other servers; choose another subject");
        }
        if (!SubjectAuthorizer.mayCapture(user, subject)) {
            throw new ApiException(
                    JetStreamError.INVALID_CONFIG,
                    "permissions violation for stream subject " + GoQuote.quote(text)
                            + "; the user needs the permission to subscribe to it");
        }
    }

    private static void invalidIf(boolean condition, String reason) throws ApiException {
        refuseIf(condition, JetStreamError.INVALID_CONFIG, reason);
    }
}
