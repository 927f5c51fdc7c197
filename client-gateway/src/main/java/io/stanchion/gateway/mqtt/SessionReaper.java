package io.stanchion.gateway.mqtt;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.stanchion.gateway.core.Timers;
import io.stanchion.proto.jetstream.StoredMessage;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Releases the sessions of one account whose node has died: publishes their wills, and deletes the clean ones. A session must be without its
 * connection in two scans. Runs on the leader, one step at a time.
 */
final class SessionReaper {
    private static final long PAGE_PAUSE_MILLIS = 20;

    /** Further sessions wait for a later scan. */
    private static final int SUSPECTS_MAX = 16_384;

    private final LocalStore store;
    private final Executor paced;

    /** The sequences of the records that had no connection in the previous scan. */
    private Set<Long> suspects = Set.of();

    private Set<Long> nextSuspects = Set.of();
    private volatile long sessions;

    SessionReaper(LocalStore store, Timers timers) {
        this.store = store;
        this.paced = task -> timers.schedule(PAGE_PAUSE_MILLIS, task);
    }

    /** Any thread: the number of sessions in the last scan. */
    long sessions() {
        return sessions;
    }

    CompletableFuture<?> scan() {
        suspects = nextSuspects;
        nextSuspects = new HashSet<>();
        return scanFrom(MqttStore.PageCursor.START);
    }

    private CompletableFuture<Void> scanFrom(MqttStore.PageCursor cursor) {
        return store.readPage(MqttStore.SESSIONS, StoredSession.PREFIX + "*", cursor)
                .thenComposeAsync(
                        page -> {
                            if (cursor.equals(MqttStore.PageCursor.START)) {
                                sessions = page.getSelected();
                            }
                            if (page.getMessagesCount() == 0) {
                                return completedFuture(null);
                            }
                            MqttStore.PageCursor next = MqttStore.PageCursor.after(page);
                            return CompletableFuture.allOf(page.getMessagesList().stream()
                                            .map(this::check)
                                            .toArray(CompletableFuture<?>[]::new))
                                    .handle((done, failure) -> next) // a release fails if the client has come back
                                    .thenCompose(this::scanFrom);
                        },
                        paced);
    }

    private CompletableFuture<?> check(StoredMessage message) {
        StoredSession session = store.tryDecode(MqttStore.SESSIONS, message, StoredSession::of);
        if (session != null
                && session.isHeld()
                && !store.isReachable(session.record().getConnection())) {
            if (suspects.contains(session.sequence())) {
                var former = new MqttStore.Replaced(
                        session.sequence(), session.record().getSerializedSize(), true);
                return store.release(session.key(), former, session.record());
            } else if (nextSuspects.size() < SUSPECTS_MAX) {
                nextSuspects.add(session.sequence());
            }
        }
        return OrderedActions.NOW;
    }
}
