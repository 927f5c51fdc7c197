package io.stanchion.gateway.mqtt;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.stanchion.proto.mqtt.SessionRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Writes the record of a session with compare-and-set, one version at a time. Changes collect meanwhile (group commit). After a failed write, all
 * later ones fail. Owned by the connection's event loop.
 */
final class SessionWriter {
    private final SessionContext context;
    private final String key;
    private final boolean isClean;
    private final Supplier<SessionRecord> snapshot;
    private List<ApplicationMessage> messages = new ArrayList<>();

    /** The sequence of the latest version. */
    private CompletableFuture<Long> latest;

    /** Whether the snapshot for {@link #latest} is yet to be taken. */
    private boolean isCollecting;

    // Of the last snapshot
    private int recordBytes;
    private long filterBytes;

    SessionWriter(SessionContext context, StoredSession opened, Supplier<SessionRecord> snapshot) {
        this.context = context;
        this.key = opened.key();
        this.isClean = opened.record().getClean();
        this.snapshot = snapshot;
        this.recordBytes = opened.record().getSerializedSize();
        this.filterBytes = MqttSession.filterBytes(opened.record());
        this.latest = completedFuture(opened.sequence());
    }

    /** Completes when the present state is committed. */
    CompletableFuture<?> commit() {
        if (!isCollecting) {
            isCollecting = true;
            latest = latest.thenComposeAsync(this::write, context.client::execute);
        }
        return latest;
    }

    /** For packet IDs, which matter only if another connection can continue the session. */
    CompletableFuture<?> commitIfPersistent() {
        return isClean ? OrderedActions.NOW : commit();
    }

    /** Stores a message atomically with its packet ID. */
    CompletableFuture<?> commitWith(ApplicationMessage message) {
        if (isClean) {
            return context.store.store(message);
        }
        messages.add(message);
        return commit();
    }

    private CompletableFuture<Long> write(long expected) {
        List<ApplicationMessage> batch = messages;
        messages = new ArrayList<>();
        isCollecting = false;
        SessionRecord record = snapshot.get();
        return context.store.writeSession(key, advanceTo(record, expected), record, batch);
    }

    /** Writes the last version. */
    CompletableFuture<Void> release() {
        return latest.thenComposeAsync(
                expected -> {
                    SessionRecord record = snapshot.get();
                    return context.store.release(key, advanceTo(record, expected), record);
                },
                context.client::execute);
    }

    /** New filters must not use the reserve, because a client does not need them to receive its backlog. */
    private MqttStore.Replaced advanceTo(SessionRecord record, long expected) {
        long newFilterBytes = MqttSession.filterBytes(record);
        var former = new MqttStore.Replaced(expected, recordBytes, newFilterBytes <= filterBytes);
        recordBytes = record.getSerializedSize();
        filterBytes = newFilterBytes;
        return former;
    }
}
