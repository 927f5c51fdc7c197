package io.stanchion.raftsm.tier;

import io.stanchion.raftsm.command.ReleaseObjects;
import io.stanchion.raftsm.model.Tiers;
import io.stanchion.raftsm.model.row.ObjectId;
import io.stanchion.raftsm.remote.RemoteStorage;
import io.stanchion.raftsm.store.TierReader;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One garbage collection of the object store. It releases orphans and objects without stored messages, deletes them after the grace period,
 * and finds missing objects. Each step is also safe on a node that has lost its leadership. Owned by one thread.
 */
public final class ObjectCollector {
    private static final Logger log = LoggerFactory.getLogger(ObjectCollector.class);

    private static final int MISSING_MAX = 100;
    private static final int FAILED_DELETES_MAX = 10;

    /** Each may cost a read of the disk while apply waits. */
    private static final int OBJECTS_PER_QUERY = 8;

    private final TierContext context;
    private final TierReader store;
    private final long graceNanos;
    private final long owner;
    private final Tiers.Summary atStart;
    private final Set<Long> owners = new TreeSet<>();
    private final List<ObjectId> toRelease = new ArrayList<>();

    /** By hash, the needed objects minus the listed ones. A set of all IDs could exceed the heap. */
    private final int[] unlisted = new int[1 << 16];

    private long objects;
    private long bytes;
    private long inherited;
    private long missing;
    private int failedDeletes;

    @FunctionalInterface
    private interface Visitor {
        void visit(Tiers.RecordedObject object) throws IOException;
    }

    private ObjectCollector(TierContext context, TierReader store) throws IOException {
        this.context = context;
        this.store = store;
        graceNanos = context.policy().graceNanos();
        owner = TierContext.ownerOf(store);
        atStart = store.query(Tiers::summary);
        owners.add(owner);
    }

    /** Blocks until the collection has ended. */
    public static TierMetrics.Inventory collect(TierContext context, TierReader store) throws IOException {
        return new ObjectCollector(context, store).run();
    }

    private TierMetrics.Inventory run() throws IOException {
        scanCatalog(this::onRecorded);
        proposeReleases();
        for (long each : owners) {
            context.storage().list(ObjectId.prefixOf(each), entry -> onListed(entry, each == owner));
        }
        proposeReleases();
        if (Arrays.stream(unlisted).anyMatch(count -> count > 0)) {
            scanCatalog(this::checkPresence);
        }
        return new TierMetrics.Inventory(objects, bytes, inherited, missing);
    }

    private void scanCatalog(Visitor visitor) throws IOException {
        List<Tiers.RecordedObject> page = objectsAfter(ObjectId.NONE);
        while (!page.isEmpty()) {
            for (Tiers.RecordedObject object : page) {
                visitor.visit(object);
            }
            page = objectsAfter(page.get(page.size() - 1).id());
        }
    }

    private List<Tiers.RecordedObject> objectsAfter(ObjectId id) {
        return store.query(tiers -> tiers.objectsAfter(id, OBJECTS_PER_QUERY));
    }

    private void onRecorded(Tiers.RecordedObject object) throws IOException {
        ObjectId id = object.id();
        long now = context.clockNanos().getAsLong();
        boolean isReleased = object.releasedNanos() != 0 && object.releasedNanos() <= now;
        boolean isExpired = isReleased && now - object.releasedNanos() >= graceNanos;
        if (isExpired && (id.owner() != owner || tryDelete(id.key()))) {
            context.metrics().deletedObjects.addAndGet(id.owner() == owner ? 1 : 0);
            release(id);
            return;
        }
        owners.add(id.owner());
        objects++;
        bytes += object.bytes();
        inherited += id.owner() == owner ? 0 : 1;
        if (isExpected(object)) {
            unlisted[slotOf(id)]++;
        } else if (!object.isNeeded() && !isReleased) {
            release(id);
        }
    }

    private boolean isExpected(Tiers.RecordedObject object) {
        return object.isNeeded() && !object.id().isAfter(atStart.newest());
    }

    private int slotOf(ObjectId id) {
        return Math.floorMod(id.hashCode(), unlisted.length);
    }

    private void onListed(RemoteStorage.Entry entry, boolean isOwn) throws IOException {
        ObjectId id = ObjectId.tryParse(entry.key());
        if (id == null) {
            if (isOwn && LocationProbe.isProbeBefore(entry.key(), atStart.confirmedTerm())) {
                tryDelete(entry.key());
            }
            return;
        }
        Tiers.RecordedObject object = store.query(tiers -> tiers.object(id)).orElse(null);
        if (object == null && isOwn && store.query(tiers -> tiers.isOrphan(id))) {
            release(id);
        } else if (object != null && isExpected(object)) {
            unlisted[slotOf(id)]--;
            if (entry.size() < object.bytes()) {
                onMissing(id, "truncated");
            }
        }
    }

    private void checkPresence(Tiers.RecordedObject object) throws IOException {
        if (missing < MISSING_MAX && isExpected(object) && unlisted[slotOf(object.id())] > 0) {
            try {
                context.storage().get(object.id().key(), 0, 1);
            } catch (NoSuchFileException e) {
                onMissing(object.id(), "missing");
            }
        }
    }

    private void onMissing(ObjectId id, String problem) {
        if (missing < MISSING_MAX) {
            missing++;
            String messages = store.query(tiers -> tiers.messagesOf(id));
            log.error(
                    "the object {} with {} is {} in {}; check tiered_storage.url, restore the object, or purge these messages",
                    id.key(),
                    messages,
                    problem,
                    context.storage());
        }
    }

    /** A failure does not end the collection, which must still find missing objects. */
    private boolean tryDelete(String key) {
        if (failedDeletes == FAILED_DELETES_MAX) {
            return false;
        }
        try {
            context.storage().delete(key);
            return true;
        } catch (IOException e) {
            if (failedDeletes++ == 0) {
                context.metrics().collectionFailures.incrementAndGet();
                log.warn(
                        "cannot delete {} in {}, the next collection tries again: {}",
                        key,
                        context.storage(),
                        e.toString());
            }
            return false;
        }
    }

    private void release(ObjectId id) throws IOException {
        toRelease.add(id);
        if (toRelease.size() == ReleaseObjects.OBJECTS_MAX) {
            proposeReleases();
        }
    }

    private void proposeReleases() throws IOException {
        if (toRelease.isEmpty()) {
            return;
        }
        try {
            TierContext.await(context.log().apply(new ReleaseObjects(toRelease, graceNanos).toProto()));
            toRelease.clear();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the collection was interrupted", e);
        }
    }
}
