package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.record.MachineRecord;
import io.stanchion.raftsm.model.limits.PatternLimits;
import io.stanchion.raftsm.model.limits.ReplicatedSettings;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.row.DirtyRows;
import io.stanchion.raftsm.model.row.StoredRow;
import io.stanchion.raftsm.model.version.FeatureLevel;
import io.stanchion.raftsm.model.version.NewerVersionException;

/** The scalar part of the replicated state: clock, ID counters and settings. */
final class MachineHeader extends StoredRow {
    /** The greatest time of the log's clock. Leaves headroom to add durations without an overflow. */
    static final long CLOCK_MAX = 1L << 62;

    static final ByteString KEY = ByteString.copyFromUtf8("machine");

    long clockNanos;
    LogOrigin origin = LogOrigin.NONE;
    long nextChannel = 1;
    long nextSubscription = 1;
    long nextSession = 1;
    long deliveringTerm;
    ReplicatedSettings settings = ReplicatedSettings.NONE;
    PatternLimits patternLimits = PatternLimits.NONE;
    final ServingNodeAssignments linkAssignments = new ServingNodeAssignments(this::changed);
    final ObjectCatalog objects;

    /** Term of the last entry. */
    long lastTerm;

    /**
     * The time of the last entry of the last term in which messages were delivered. Deliveries shortly before it may have been lost. A planned
     * handover moves it ahead, so that they count as arrived.
     */
    long deliveredUntilNanos;

    /** The total time without a leader, between terms. A step back counts as negative. */
    long leaderlessNanos;

    /** Log index at which the chains of all channels began, on all replicas; 0 if no entry has started them yet. */
    long digestsSince;

    /** All charges to the memory budget at the last drain. */
    long memoryBytes;

    /** The last term in which a follower has seen the object store of the leader. */
    long locationConfirmedTerm;

    boolean isImportAwaited;
    boolean hasImportEnded;

    private int featureLevel = FeatureLevel.FIRST;

    /** The first version that knows this level; empty for the first level. */
    private String featureVersion = "";

    MachineHeader(DirtyRows changeLog) {
        super(changeLog);
        objects = new ObjectCatalog(changeLog.index(), this::newChannelId, this::changed);
    }

    void restore(MachineRecord stored) {
        clockNanos = stored.getClockNanos();
        origin = new LogOrigin(stored.getOriginNanos(), stored.getRestoredNanos());
        nextChannel = stored.getNextChannel();
        nextSubscription = stored.getNextSubscription();
        nextSession = stored.getNextSession();
        deliveringTerm = stored.getDeliveringTerm();
        configure(ReplicatedSettings.from(stored.getSettings()));
        memoryBytes = stored.getMemoryBytes();
        patternLimits = PatternLimits.from(stored.getPatternLimitsList());
        linkAssignments.restore(stored.getLinkAssignmentsList());
        objects.restore(stored.getObjects());
        locationConfirmedTerm = stored.getLocationConfirmedTerm();
        lastTerm = stored.getLastTerm();
        leaderlessNanos = stored.getLeaderlessNanos();
        deliveredUntilNanos = stored.getDeliveredUntilNanos();
        digestsSince = stored.getDigestsSince();
        isImportAwaited = stored.getImportAwaited();
        hasImportEnded = stored.getImportEnded();
        raise(stored.getFeatureLevel(), stored.getFeatureVersion());
    }

    /** See {@link MachineState#advanceClock}. */
    long advanceClock(long term, long nanos) {
        boolean mayGoBack = term != lastTerm && nanos > 0;
        long now = Math.max(mayGoBack ? 0 : clockNanos, Math.min(nanos, CLOCK_MAX));
        if (term != lastTerm) {
            if (lastTerm == deliveringTerm) {
                deliveredUntilNanos = Math.max(deliveredUntilNanos, clockNanos);
            }
            deliveredUntilNanos += Math.min(0, now - clockNanos);
            leaderlessNanos += lastTerm == 0 ? 0 : now - clockNanos;
            lastTerm = term;
            changed();
        }
        setClock(now);
        return now;
    }

    /** An ID for a channel, for the chunks of a large message, or for a space of the index. */
    long newChannelId() {
        changed();
        return nextChannel++;
    }

    private void setClock(long nowNanos) {
        if (nowNanos != clockNanos) {
            origin = clockNanos == 0 ? new LogOrigin(nowNanos, origin.restoredNanos()) : origin;
            clockNanos = nowNanos;
            changed();
        }
    }

    void markRestored(long nowNanos) {
        origin = new LogOrigin(origin.firstEntryNanos(), nowNanos);
        changed();
    }

    void configure(ReplicatedSettings newSettings) {
        settings = newSettings;
        budget().limit(settings.maxMemoryBytes());
    }

    /** The log's clock without the time between terms. */
    long activeNanos() {
        return clockNanos - leaderlessNanos;
    }

    ImportPhase importPhase() {
        if (isImportAwaited) {
            return ImportPhase.AWAITED;
        } else if (hasImportEnded) {
            return ImportPhase.ENDED;
        }
        return nextSession == 1 ? ImportPhase.UNDECIDED : ImportPhase.SKIPPED;
    }

    int featureLevel() {
        return featureLevel;
    }

    /** @throws NewerVersionException if this program does not know the level */
    void raise(int level, String version) {
        if (level > FeatureLevel.known()) {
            throw new NewerVersionException(version);
        }
        if (level > featureLevel) {
            featureLevel = level;
            featureVersion = version;
        }
    }

    @Override
    protected ChangeSet.Table table() {
        return ChangeSet.Table.META;
    }

    @Override
    protected ByteString key() {
        return KEY;
    }

    @Override
    protected ByteString value() {
        return record().setMemoryBytes(memoryBytes)
                .setOriginNanos(origin.firstEntryNanos())
                .setRestoredNanos(origin.restoredNanos())
                .build()
                .toByteString();
    }

    /** Without the charges, because replicas drain at different entries; and without the origin, on which apply never depends. */
    @Override
    protected ChangeSet.Row comparable(ChangeSet.Row row) {
        return new ChangeSet.Row(row.table(), row.key(), record().build().toByteString());
    }

    private MachineRecord.Builder record() {
        return objects.addTo(MachineRecord.newBuilder())
                .setClockNanos(clockNanos)
                .setNextChannel(nextChannel)
                .setNextSubscription(nextSubscription)
                .setNextSession(nextSession)
                .setDeliveringTerm(deliveringTerm)
                .setSettings(settings.toProto())
                .addAllPatternLimits(patternLimits.toProto())
                .addAllLinkAssignments(linkAssignments.toRecords())
                .setLocationConfirmedTerm(locationConfirmedTerm)
                .setLastTerm(lastTerm)
                .setLeaderlessNanos(leaderlessNanos)
                .setDeliveredUntilNanos(deliveredUntilNanos)
                .setDigestsSince(digestsSince)
                .setImportAwaited(isImportAwaited)
                .setImportEnded(hasImportEnded)
                .setFeatureLevel(featureLevel == FeatureLevel.FIRST ? 0 : featureLevel)
                .setFeatureVersion(featureVersion);
    }
}
