package io.stanchion.raftsm.tier;

import io.stanchion.raftsm.command.ReleaseObjects;
import io.stanchion.raftsm.model.Tiers;
import io.stanchion.raftsm.model.row.ObjectId;
import io.stanchion.raftsm.store.TierReader;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * One garbage collection of the object store. It releases the objects without stored messages, and deletes the orphans of this cluster.
 * Each step is also safe on a node that has lost its leadership. Owned by one thread.
 */
public final class ObjectCollector {
    private final TierContext context;
    private final TierReader store;
    private final long graceNanos;
    private final Tiers.Summary atStart;
    private final Set<Long> owners = new TreeSet<>();
    private long objects;
    private long bytes;
    private long inherited;
    private long needed;
    private long listed;

    private ObjectCollector(TierContext context, TierReader store) {
        this.context = context;
        this.store = store;
        graceNanos = context.policy().gracePeriod().toNanos();
        atStart = store.query(Tiers::summary);
        owners.add(atStart.owner());
    }

    /** Blocks until the collection has ended. */
    public static TierMetrics.Inventory collect(TierContext context, TierReader store) throws IOException, InterruptedException {
        return new ObjectCollector(context, store).run();
    }

    private TierMetrics.Inventory run() throws IOException, InterruptedException {
        scanCatalog();
        if (objects != atStart.objects()) { // an object whose row this node has lost would look like an orphan
            throw new IOException("this node has found " + objects + " of " + atStart.objects()
                    + " recorded objects; if that happens again, rebuild the node");
        }
        for (long owner : owners) {
            context.storage().list(ObjectId.prefixOf(owner), object -> onListed(object.key()));
        }
        if (needed > listed) {
            scanCatalog(); // objects may have lost their last message during the listing
        }
        return new TierMetrics.Inventory(objects, bytes, inherited, Math.max(0, needed - listed));
    }

    private void scanCatalog() throws IOException, InterruptedException {
        objects = 0;
        bytes = 0;
        inherited = 0;
        needed = 0;
        List<Tiers.RecordedObject> page = objectsAfter(ObjectId.NONE);
        while (!page.isEmpty()) {
            page.forEach(this::count);
            List<ObjectId> due = page.stream().filter(this::isReleaseDue).map(Tiers.RecordedObject::id).toList();
            if (!due.isEmpty()) {
                TierContext.await(context.log().apply(new ReleaseObjects(due, graceNanos).toProto()));
            }
            page = objectsAfter(page.get(page.size() - 1).id());
        }
    }

    private List<Tiers.RecordedObject> objectsAfter(ObjectId id) {
        return store.query(tiers -> tiers.objectsAfter(id, ReleaseObjects.OBJECTS_MAX)).stream()
                .filter(object -> !object.id().isAfter(atStart.newest()))
                .toList();
    }

    private void count(Tiers.RecordedObject object) {
        owners.add(object.id().owner());
        objects++;
        bytes += object.bytes();
        inherited += object.id().owner() == atStart.owner() ? 0 : 1;
        needed += object.hasMessages() ? 1 : 0;
    }

    private boolean isReleaseDue(Tiers.RecordedObject object) {
        return !object.hasMessages() && (object.releasedNanos() == 0 || hasGraceEnded(object.releasedNanos()));
    }

    private boolean hasGraceEnded(long sinceNanos) {
        return context.clockNanos().getAsLong() - sinceNanos >= graceNanos;
    }

    /** An orphan has a grace period from its upload, because a cluster that was recovered from an outdated node has lost records. */
    private void onListed(String key) throws IOException {
        ObjectId id = ObjectId.tryParse(key);
        if (id == null) {
            return;
        }
        if (store.query(tiers -> tiers.isNeeded(id))) {
            listed += id.isAfter(atStart.newest()) ? 0 : 1;
        } else if (id.owner() == atStart.owner() && hasGraceEnded(id.number()) && store.query(tiers -> tiers.isOrphan(id))) {
            context.storage().delete(key);
            context.metrics().deletedObjects.incrementAndGet();
        }
    }
}
