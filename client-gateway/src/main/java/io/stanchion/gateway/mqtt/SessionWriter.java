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
    private final String clientId;
    private final boolean isClean;
    private final Supplier<SessionRecord> snapshot;
    private List<ApplicationMessage> messages = new ArrayList<>();

    /** The sequence of the latest version. */
    private CompletableFuture<Long> latest;

    /** Whether the snapshot for {@link #latest} is yet to be taken. */
    private boolean isCollecting;
    /** Of the last snapshot. */
    private long filterBytes;

    SessionWriter(SessionContext context, StoredSession opened, Supplier<SessionRecord> snapshot) {
        this.context = context;
        this.clientId = opened.clientId();
        this.isClean = opened.record().getClean();
        this.snapshot = snapshot;
        this.filterBytes = MqttSession.filterBytes(opened.record());
        this.latest = completedFuture(opened.sequence());
    }

    CompletableFuture<Long> latest() {
        return latest;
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
        long before = filterBytes;
        filterBytes = MqttSession.filterBytes(record);
        return context.store.writeSession(clientId, expected, record, batch, filterBytes <= before);
    }
}
