package io.stanchion.gateway.mqtt;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.limit.IsolatedFaults.Unit;
import io.stanchion.limit.RateLimitedLogger;
import io.stanchion.proto.InternalStreams;
import io.stanchion.proto.jetstream.BatchQuery;
import io.stanchion.proto.jetstream.MessageBatch;
import io.stanchion.proto.jetstream.MessageQuery;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.mqtt.SessionRecord;
import io.stanchion.proto.mqtt.SubscriptionConsumer;
import io.stanchion.proto.mqtt.WillRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The two streams of an account, as one client uses them. They are {@link LocalStore in this cluster} or {@link RemoteStore in another domain}.
 * Thread-safe; no call blocks. The futures complete on any thread, and fail with a {@link SessionException}.
 */
abstract sealed class MqttStore permits LocalStore, RemoteStore {
    private static final Logger log = LoggerFactory.getLogger(MqttStore.class);
    private static final RateLimitedLogger warnings = new RateLimitedLogger(log::warn);

    /** Session records and QoS 1 and 2 messages. They share a stream, so that one atomic batch can store both. */
    static final String SESSIONS = InternalStreams.MQTT_SESSIONS;

    static final String RETAINED = InternalStreams.MQTT_RETAINED;

    private static final int PAGE_MESSAGES = 256;
    private static final int PAGE_BYTES = 128 << 10;

    private final String account;
    private final Router router;

    /** Unanswered commands, plus one until {@link #drain}. */
    private final AtomicInteger outstanding = new AtomicInteger(1);

    private final CompletableFuture<Boolean> drained = new CompletableFuture<>();

    MqttStore(String account, Router router) {
        this.account = account;
        this.router = router;
    }

    final String account() {
        return account;
    }

    final Router router() {
        return router;
    }

    /**
     * Creates the streams unless they exist. Precedes the other calls of a connection.
     *
     * @param replicas 0 for the default
     */
    abstract CompletableFuture<?> prepare(int replicas);

    /** If so, neither the log nor the leader limits the memory of the messages in transit, so the session must. */
    abstract boolean isRemote();

    abstract RoutedCopies copies();

    /** For messages that wait in a session. */
    abstract MemoryCharge newCharge();

    // Messages

    final CompletableFuture<Long> store(ApplicationMessage message) {
        return store(message, "");
    }

    /** @param messageId lets the stream drop a repeat; empty for none */
    abstract CompletableFuture<Long> store(ApplicationMessage message, String messageId);

    /** An empty message replaces the retained one in the order of the publishes, and is then deleted. */
    abstract CompletableFuture<Long> retain(ApplicationMessage message);

    /** The next messages that match a pattern; none at the end. */
    final CompletableFuture<MessageBatch> readPage(String stream, String pattern, PageCursor cursor) {
        BatchQuery.Builder page = BatchQuery.newBuilder()
                .setMaxMessages(PAGE_MESSAGES)
                .setMaxBytes(PAGE_BYTES)
                .setStreamId(cursor.streamId)
                .setUpToSeq(cursor.last);
        return read(
                stream,
                MessageQuery.newBuilder()
                        .setNextBySubject(pattern)
                        .setSeq(cursor.next)
                        .setBatch(page));
    }

    /** The first page fixes the last sequence, so that reading ends however fast messages are added. */
    record PageCursor(long streamId, long next, long last) {
        static final PageCursor START = new PageCursor(0, 1, 0);

        static PageCursor after(MessageBatch page) {
            return new PageCursor(
                    page.getStreamId(),
                    page.getMessages(page.getMessagesCount() - 1).getSequence() + 1,
                    page.getUpToSeq());
        }
    }

    abstract CompletableFuture<MessageBatch> read(String stream, MessageQuery.Builder selection);

    /** Returns null, and raises the alarm, if the message is invalid. */
    final <T> @Nullable T tryDecode(String stream, StoredMessage message, Function<StoredMessage, T> decoder) {
        try {
            return decoder.apply(message);
        } catch (IllegalArgumentException e) {
            String outcome = "message " + message.getSequence() + " of stream " + account() + "/" + stream
                    + " is invalid and is not used; remove it with \"stanchion purge-stream --subject\" subject="
                    + message.getSubject().toStringUtf8();
            router().limitCounters().faults().record(Unit.RECORD, outcome, e);
            return null;
        }
    }

    // Sessions

    final CompletableFuture<StoredSession> readSession(String key) {
        return read(SESSIONS, MessageQuery.newBuilder().setLastBySubject(StoredSession.PREFIX + key))
                .thenApply(found -> found.getMessagesCount() == 0
                        ? new StoredSession(key, 0, SessionRecord.getDefaultInstance())
                        : requireSession(found.getMessages(0)));
    }

    private StoredSession requireSession(StoredMessage message) {
        StoredSession session = tryDecode(SESSIONS, message, StoredSession::of);
        if (session == null) {
            throw new SessionException(SessionException.Kind.UNAVAILABLE, "its stored session is invalid");
        }
        return session;
    }

    /**
     * The version of a session record that a write replaces.
     *
     * @param mayUseReserve whether its successor may exceed the storage limits
     */
    record Replaced(long sequence, int bytes, boolean mayUseReserve) {}

    /** Replaces the record and stores the messages, or does neither. The result is the sequence of the new record. */
    abstract CompletableFuture<Long> writeSession(
            String key, Replaced former, SessionRecord record, List<ApplicationMessage> messages);

    /** The first write of a connection. It publishes the will that the former holder has left in the record. */
    CompletableFuture<Long> takeOver(StoredSession found, Replaced former, SessionRecord record) {
        return writeSession(found.key(), former, record, List.of())
                .thenCompose(
                        sequence -> publishWill(found.key(), found.record()).thenApply(done -> sequence));
    }

    /** The result says whether this call has deleted the record. */
    abstract CompletableFuture<Boolean> deleteSession(long sequence);

    /** Marks a session as offline, or deletes a clean one. Only one caller can succeed, and that one publishes the will. */
    CompletableFuture<Void> release(String key, Replaced former, SessionRecord record) {
        CompletableFuture<Boolean> released = record.getClean()
                ? deleteConsumers(record).thenCompose(done -> deleteSession(former.sequence))
                : writeSession(
                                key,
                                former,
                                record.toBuilder().clearConnection().clearWill().build(),
                                List.of())
                        .thenApply(sequence -> true);
        return released.thenCompose(isFirst -> isFirst ? publishWill(key, record) : completedFuture(null));
    }

    /** Only logs a refusal, because ending a connection would not save the will. Fails if the outcome is unknown. */
    CompletableFuture<Void> publishWill(String key, SessionRecord record) {
        if (!record.hasWill()) {
            return completedFuture(null);
        }
        WillRecord will = record.getWill();
        ApplicationMessage message = new ApplicationMessage(
                Subject.ofBytes(will.getSubject().toByteArray()), will.getPayload(), will.getQos(), will.getRetain());
        copies().route(
                        message,
                        "",
                        PublishingClient.remote(will.getUser(), will.getRestricted()),
                        router()::publishOrQueue);
        return CompletableFuture.allOf(
                        message.retain() ? retain(message) : OrderedActions.NOW,
                        message.qos() > 0 ? store(message) : OrderedActions.NOW)
                .exceptionally(failure -> {
                    if (SessionException.of(failure).isOutcomeUnknown()) {
                        throw SessionException.of(failure);
                    }
                    warnings.write(
                            "the will of an MQTT client was not stored, so QoS 1 and 2 subscribers or later ones miss it; check the storage limits: {} account={} client={}",
                            String.valueOf(SessionException.of(failure).getMessage()),
                            account(),
                            key);
                    return null;
                });
    }

    /** Asks a connection to release its session. The result says whether that connection can be reached. */
    abstract CompletableFuture<Boolean> askToRelease(String connection);

    /** Subscribes to what the cluster sends to a session: the request to release it, or the deliveries of a consumer. */
    abstract SubscriptionHandle listen(Subject subject, PrivateSubscriber subscriber);

    // Consumers

    static String deliverSubject(String consumer) {
        return Topics.INTERNAL + "sub." + consumer;
    }

    /** The result says whether the consumer is new. */
    abstract CompletableFuture<Boolean> putConsumer(SubscriptionConsumer consumer);

    /** Completes when the leader knows the earlier subscriptions of this thread, and the log has its earlier acks. */
    abstract CompletableFuture<?> awaitLeader();

    /** The consumer starts again at its first unacknowledged message, and numbers its deliveries from 1. The result is where it starts. */
    abstract CompletableFuture<Long> resetConsumer(String name);

    abstract void acknowledge(String consumer, long sequence);

    abstract CompletableFuture<?> deleteConsumer(String name);

    final CompletableFuture<Void> deleteConsumers(SessionRecord record) {
        return CompletableFuture.allOf(record.getFiltersList().stream()
                .filter(filter -> filter.getConsumer() != 0)
                .map(filter -> deleteConsumer(StoredSession.consumerName(record.getId(), filter.getConsumer())))
                .toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Follows a release that has failed. A successor that has ended the session has deleted its consumers, but a slow command may have created one
     * afterwards. Without a successor, the stored record may still have a discarded will. Removing only that will needs no room in a full store.
     * A will that is due waits for the {@link SessionReaper} while the store is full.
     */
    CompletableFuture<Void> cleanUp(String key, SessionRecord last) {
        return readSession(key).thenCompose(found -> {
            SessionRecord stored = found.record();
            if (!stored.getId().equals(last.getId())) {
                return deleteConsumers(last);
            } else if (last.hasWill()
                    || !stored.hasWill()
                    || !stored.getConnection().equals(last.getConnection())) {
                return completedFuture(null);
            }
            // The record stays held, which tells a successor that it lacks the latest packet IDs.
            Replaced former = new Replaced(found.sequence(), stored.getSerializedSize(), true);
            return writeSession(key, former, stored.toBuilder().clearWill().build(), List.of())
                    .thenAccept(sequence -> {});
        });
    }

    /** Completes when no command of this client waits any more. To be called once. */
    CompletableFuture<?> drain() {
        onAnswered();
        return drained;
    }

    final void onSubmitted() {
        outstanding.incrementAndGet();
    }

    final void onAnswered() {
        if (outstanding.decrementAndGet() == 0) {
            drained.complete(true);
        }
    }
}
