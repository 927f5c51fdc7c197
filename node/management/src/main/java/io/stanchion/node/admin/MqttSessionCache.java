package io.stanchion.node.admin;

import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.MqttSessionsRequest;
import io.stanchion.proto.admin.Refused;
import java.lang.ref.SoftReference;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Shares one listing of the MQTT sessions between all browsers, with the pauses of a {@link SurveyCache}. Thread-safe. */
final class MqttSessionCache {
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final StreamInventory inventory;
    private final LongSupplier nanos;
    private final ReentrantLock reading = new ReentrantLock();

    /** Soft, because a listing can take tens of megabytes, and there may be no further request. */
    private volatile @Nullable SoftReference<MqttSessionLister.Listing> latest;

    /** Guarded by {@link #reading}. */
    private long dueNanos;

    MqttSessionCache(StreamInventory inventory, LongSupplier nanos) {
        this.inventory = inventory;
        this.nanos = nanos;
    }

    void list(MqttSessionsRequest request, AdminReply.Builder reply) throws AdminException, InterruptedException {
        MqttSessionLister.Listing listing = renewed();
        if (listing == null) {
            throw new AdminException(
                    Refused.UNAVAILABLE, "the leader is still reading the sessions; try again in a moment");
        }
        reply.addAllMqttSessions(ListSelection.of(request).page(listing.sessions(), reply));
        if (!listing.isComplete()) {
            reply.addParagraphs("Only " + listing.sessions().size() + " sessions were read; there may be more.");
        }
    }

    /** A slow listing holds only one thread. The other threads return the previous listing. */
    private MqttSessionLister.@Nullable Listing renewed() throws InterruptedException {
        if (!reading.tryLock(KEPT_NANOS, TimeUnit.NANOSECONDS)) {
            return kept();
        }
        try {
            MqttSessionLister.Listing listing = kept();
            long began = nanos.getAsLong();
            if (listing == null || began - dueNanos >= 0) {
                listing = new MqttSessionLister(inventory).list();
                latest = new SoftReference<>(listing);
                dueNanos = began + Math.max(KEPT_NANOS, SurveyCache.intervalAfter(nanos.getAsLong() - began));
            }
            return listing;
        } finally {
            reading.unlock();
        }
    }

    private MqttSessionLister.@Nullable Listing kept() {
        SoftReference<MqttSessionLister.Listing> known = latest;
        return known == null ? null : known.get();
    }
}
