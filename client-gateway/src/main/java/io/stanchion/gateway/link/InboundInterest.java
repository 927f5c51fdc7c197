package io.stanchion.gateway.link;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.ShrinkingMap;
import io.stanchion.gateway.core.router.RouterLink;
import io.stanchion.gateway.core.router.SubscriptionHeapCost;
import io.stanchion.proto.Login;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the time and the memory for the interest that a route or gateway announces in one account. Owned by the link's event loop.
 *
 * <p>Changes of the router may take a quarter of the time (a token bucket). Further changes wait in a backlog, where a subscription and its end
 * cancel each other. Plain subscriptions beyond the account's memory are replaced by one subscription to all subjects.
 */
final class InboundInterest {
    private static final RouterLink.Key ALL_SUBJECTS = new RouterLink.Key(Subject.of(">"), null, "");

    /** A change is paid off after this many times its duration. */
    private static final int TIME_FACTOR = 4;

    /** Changes wait at this debt, which a burst reaches after 100 ms. */
    private static final long DEBT_NANOS_LIMIT = TimeUnit.MILLISECONDS.toNanos(300);

    /** The measured time may include a pause of the process. */
    private static final long DEBT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(400);

    private static final long TURN_INTERVAL_MILLIS = 10;

    private final Target target;
    private final ClientMemoryQuota memory;
    private final ClientMemoryQuota.Owner owner;
    private final LongSupplier nanoTime;

    /** The weights that differ from those in the router, oldest first. */
    private final Map<RouterLink.Key, Integer> backlog = new ShrinkingMap<>();

    private long paidOffNanos;
    private boolean isScheduled;

    /** For each key that is in the router, in the backlog, or in both. */
    private long chargedBytes;

    private boolean peerWantsAllSubjects;

    // The plain subscriptions that got no memory. With the checksum, the end of another subscription cannot pass for
    // theirs.
    private long overflowCount;
    private long overflowChecksum;

    /** The link in the router of the account. */
    interface Target {
        int weightOf(RouterLink.Key key);

        void setWeight(RouterLink.Key key, int weight);

        /** The account has used up its time, and the task continues later. */
        void schedule(Runnable task, long delayMillis);

        /** False if no other account would gain from a delay of this one. */
        boolean hasSeveralTenants();

        void onMemoryExceeded();
    }

    InboundInterest(Target target, ClientMemoryQuota memory, String account, LongSupplier nanoTime) {
        this.target = target;
        this.memory = memory;
        this.owner = new ClientMemoryQuota.Owner(account, "", 0);
        this.nanoTime = nanoTime;
        this.paidOffNanos = nanoTime.getAsLong();
    }

    /** @param weight 0 withdraws the interest */
    void onInterest(RouterLink.Key key, int weight) {
        if (key.equals(ALL_SUBJECTS)) {
            peerWantsAllSubjects = weight > 0;
            updateAllSubjects();
        } else if (!tryEnqueue(key, weight)) {
            onUnrecorded(key, weight);
        }
        if (!isScheduled) {
            takeTurn();
        }
    }

    /** Returns false for a new key that gets no memory, and for the end of an unknown key. */
    private boolean tryEnqueue(RouterLink.Key key, int weight) {
        int applied = target.weightOf(key);
        if (applied == 0 && !backlog.containsKey(key) && (weight == 0 || !tryCharge(key))) {
            return false;
        }
        if (weight == applied) {
            removeFromBacklog(key, weight);
        } else {
            backlog.put(key, weight);
        }
        return true;
    }

    private void onUnrecorded(RouterLink.Key key, int weight) {
        if (weight > 0) {
            target.onMemoryExceeded();
        }
        if (key.queueGroup() == null && (weight > 0 || hasOverflow())) {
            long sign = weight > 0 ? 1 : -1;
            overflowCount += sign;
            overflowChecksum += sign * key.hashCode();
            updateAllSubjects();
        }
    }

    private boolean hasOverflow() {
        return overflowCount != 0 || overflowChecksum != 0;
    }

    private void updateAllSubjects() {
        tryEnqueue(ALL_SUBJECTS, peerWantsAllSubjects || hasOverflow() ? 1 : 0);
    }

    /** Whether the account has used up its time, so that changes wait. */
    boolean isThrottled() {
        return isScheduled;
    }

    private void takeTurn() {
        while (!backlog.isEmpty() && paidOffNanos - nanoTime.getAsLong() < DEBT_NANOS_LIMIT) {
            applyOldest();
        }
        if (!backlog.isEmpty() && !target.hasSeveralTenants()) {
            flush();
            paidOffNanos = nanoTime.getAsLong();
        }
        isScheduled = !backlog.isEmpty();
        if (isScheduled) {
            target.schedule(this::takeTurn, TURN_INTERVAL_MILLIS);
        }
    }

    /** Applies the whole backlog now. */
    void flush() {
        while (!backlog.isEmpty()) {
            applyOldest();
        }
    }

    private void applyOldest() {
        long beganNanos = nanoTime.getAsLong();
        Map.Entry<RouterLink.Key, Integer> oldest =
                backlog.entrySet().iterator().next();
        RouterLink.Key key = oldest.getKey();
        int weight = oldest.getValue();
        removeFromBacklog(key, weight);
        target.setWeight(key, weight);
        long debtNanos = Math.max(0, paidOffNanos - beganNanos) + TIME_FACTOR * (nanoTime.getAsLong() - beganNanos);
        paidOffNanos = beganNanos + Math.min(debtNanos, DEBT_NANOS_MAX);
    }

    private void removeFromBacklog(RouterLink.Key key, int finalWeight) {
        backlog.remove(key);
        if (finalWeight == 0) {
            release(Math.min(heapBytes(key), chargedBytes));
        }
    }

    private boolean tryCharge(RouterLink.Key key) {
        long bytes = heapBytes(key);
        boolean isGranted = key.queueGroup() == null
                ? (bytes == 0 || memory.tryTakeForSharedLink(owner, bytes))
                : memory.tryTakeForSharedLinkQueueGroup(owner, bytes);
        if (isGranted) {
            chargedBytes += bytes;
        }
        return isGranted;
    }

    /** The link pays for the subscription to all subjects in advance. */
    private static long heapBytes(RouterLink.Key key) {
        return key.equals(ALL_SUBJECTS)
                ? 0
                : SubscriptionHeapCost.link(key.pattern(), key.queueGroup(), key.spokeCluster(), Login.ANONYMOUS);
    }

    private void release(long bytes) {
        chargedBytes -= bytes;
        memory.release(owner, bytes);
    }

    /** To be called when the router has forgotten the interest. Idempotent. */
    void close() {
        backlog.clear();
        release(chargedBytes);
    }
}
