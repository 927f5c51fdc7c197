package io.stanchion.gateway.mqtt;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.service.StreamAccess;
import io.stanchion.limit.IsolatedFaults.Unit;
import io.stanchion.limit.RateLimitedLogger;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.InternalStreams;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.BatchQuery;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.DeleteConsumerProto;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import io.stanchion.proto.jetstream.MessageBatch;
import io.stanchion.proto.jetstream.MessageQuery;
import io.stanchion.proto.jetstream.ProgressBarrier;
import io.stanchion.proto.jetstream.PutConsumerProto;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.proto.jetstream.ResetConsumerProto;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.mqtt.SessionRecord;
import io.stanchion.proto.mqtt.WillRecord;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.proto.stream.StreamCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The two streams of an account, as one client uses them. Thread-safe; no call blocks. The futures complete on any thread, and fail with a
 * {@link SessionException}.
 */
final class MqttStore {
    private static final Logger log = LoggerFactory.getLogger(MqttStore.class);
    private static final RateLimitedLogger warnings = new RateLimitedLogger(log::warn);

    /** Session records and QoS 1 and 2 messages. They share a stream, so that one atomic batch can store both. */
    static final String SESSIONS = InternalStreams.MQTT_SESSIONS;

    static final String RETAINED = InternalStreams.MQTT_RETAINED;

    private static final int PAGE_MESSAGES = 256;
    private static final int PAGE_BYTES = 128 << 10;

    private final StreamAccess streams;
    private final StorageReserve reserve;
    private final PublishingClient client;
    private final String publisher;
    private final long linkEpoch;
    private final StreamWrite.Target sessions;
    private final StreamWrite.Target retained;
    private final RoutedCopies copies;

    /** Unanswered commands, plus one until {@link #drain}. */
    private final AtomicInteger outstanding = new AtomicInteger(1);

    private final CompletableFuture<Boolean> drained = new CompletableFuture<>();
    private volatile boolean isDraining;

    MqttStore(StreamAccess streams, StorageReserve reserve, String cluster, PublishingClient client) {
        this.streams = streams;
        this.reserve = reserve;
        this.client = client;
        this.publisher = streams.publisherOf(client);
        this.sessions = new StreamWrite.Target(streams.account(), SESSIONS);
        this.retained = new StreamWrite.Target(streams.account(), RETAINED);
        this.copies = new RoutedCopies(streams.router(), cluster, streams.account());
        this.linkEpoch = client instanceof LinkAsSender link ? link.epoch() : 0;
    }

    String account() {
        return streams.account();
    }

    Router router() {
        return streams.router();
    }

    RoutedCopies copies() {
        return copies;
    }

    /** For messages that wait in a session. */
    MemoryCharge newCharge() {
        return streams.newCharge(client);
    }

    /** Keeps streams that exist. */
    CompletableFuture<?> createStreams(int replicas) {
        if (streams.hasStream(MqttStreamFormat.SESSIONS_OF_NATS_SERVER) && !streams.hasStream(SESSIONS)) {
            warnings.write(
                    "the MQTT clients of this cluster start without the sessions and retained messages in the streams of nats-server; only \"stanchion import\" converts them account={}",
                    account());
        }
        return CompletableFuture.allOf(
                create(retained, MqttStreamFormat.retainedStream(replicas)),
                create(sessions, MqttStreamFormat.sessionStream(replicas)),
                putConsumer(
                        MqttStreamFormat.keeper(),
                        PrivateSubscriber.CONNECTIONS,
                        PutConsumerProto.Action.CREATE_OR_UPDATE));
    }

    private CompletableFuture<?> create(StreamWrite.Target stream, StreamConfig config) {
        return append(stream.command().toBuilder().setCreate(config), JetStreamError.STREAM_NAME_IN_USE);
    }

    // Messages

    CompletableFuture<?> store(ApplicationMessage message) {
        return store(message, "");
    }

    CompletableFuture<Long> store(ApplicationMessage message, String messageId) {
        return write(sessions, message, messageId);
    }

    private CompletableFuture<Long> write(StreamWrite.Target stream, ApplicationMessage message, String messageId) {
        StreamWrite.Target target = message.largePayload() == null ? stream : stream.chargedTo(client);
        return new StreamWrite(target, publisher, linkEpoch, message, messageId).submitTo(streams.log());
    }

    /** An empty message replaces the retained one in the order of the publishes, and is then deleted. */
    CompletableFuture<Long> retain(ApplicationMessage message) {
        CompletableFuture<Long> stored = write(retained, message, "");
        return message.payloadBytes() == 0
                ? stored.thenCompose(sequence -> tryDelete(retained, sequence).thenApply(done -> sequence))
                : stored;
    }

    /** The next messages that match a pattern; none at the end. */
    CompletableFuture<MessageBatch> readPage(String stream, String pattern, PageCursor cursor) {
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

    CompletableFuture<MessageBatch> read(String stream, MessageQuery.Builder selection) {
        return query(Query.newBuilder().setStream(stream).setMessage(selection))
                .thenApply(reply -> reply.hasMessage()
                        ? MessageBatch.newBuilder()
                                .addMessages(reply.getMessage())
                                .build()
                        : reply.getBatch());
    }

    /** Returns null, and raises the alarm, if the message is invalid. */
    <T> @Nullable T tryDecode(String stream, StoredMessage message, Function<StoredMessage, T> decoder) {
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

    CompletableFuture<StoredSession> readSession(String key) {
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
    CompletableFuture<Long> writeSession(
            String key, Replaced former, SessionRecord record, List<ApplicationMessage> messages) {
        StorageReserve.Write write = mayUseReserve -> submit(key, former.sequence, record, messages, mayUseReserve);
        if (!former.mayUseReserve || !messages.isEmpty()) {
            return write.submit(false);
        }
        // Beyond its own limit, each account has a reserve of its own.
        return streams.hasClusterStorageLimit()
                ? reserve.write(account(), (long) record.getSerializedSize() - former.bytes, write)
                : write.submit(true);
    }

    private CompletableFuture<Long> submit(
            String key, long expected, SessionRecord record, List<ApplicationMessage> messages, boolean mayUseReserve) {
        List<ByteString> records = new ArrayList<>();
        records.add(RunRecordCursor.of(StreamRecordCursor.of(
                ByteString.copyFromUtf8(StoredSession.PREFIX + key), ByteString.EMPTY, record.toByteString())));
        messages.forEach(message -> records.add(RunRecordCursor.of(message.toRecord())));
        PublishProto batch = PublishProto.newBuilder()
                .setAtomic(true)
                .setRecords(ByteString.copyFrom(records))
                .addConditions(PublishConditions.newBuilder()
                        .setExpectedLastSubjectSequence(expected)
                        .setMayUseReserve(mayUseReserve)
                        .setRollup(PublishConditions.Rollup.SUBJECT))
                .build();
        return new StreamWrite(sessions, publisher, ByteString.EMPTY, batch).submitTo(streams.log());
    }

    /** Marks a session as offline, or deletes a clean one. Only one caller can succeed, and that one publishes the will. */
    CompletableFuture<Void> release(String key, Replaced former, SessionRecord record) {
        CompletableFuture<Boolean> released = record.getClean()
                ? deleteConsumers(record).thenCompose(done -> tryDelete(sessions, former.sequence))
                : writeSession(
                                key,
                                former,
                                record.toBuilder().clearConnection().clearWill().build(),
                                List.of())
                        .thenApply(sequence -> true);
        return released.thenCompose(isFirst -> isFirst ? publishWill(key, record) : completedFuture(null));
    }

    /** Only logs a failure. The will is no longer in the stored record, so refusing a client would not save it. */
    CompletableFuture<Void> publishWill(String key, SessionRecord record) {
        if (!record.hasWill()) {
            return completedFuture(null);
        }
        WillRecord will = record.getWill();
        ApplicationMessage message = new ApplicationMessage(
                Subject.ofBytes(will.getSubject().toByteArray()), will.getPayload(), will.getQos(), will.getRetain());
        copies.route(
                message, "", PublishingClient.remote(will.getUser(), will.getRestricted()), router()::publishOrQueue);
        return CompletableFuture.allOf(
                        message.retain() ? retain(message) : OrderedActions.NOW,
                        message.qos() > 0 ? store(message) : OrderedActions.NOW)
                .exceptionally(failure -> {
                    warnings.write(
                            "the will of an MQTT client was not stored, so QoS 1 and 2 subscribers or later ones miss it; check the storage limits: {} account={} client={}",
                            String.valueOf(SessionException.of(failure).getMessage()),
                            account(),
                            key);
                    return null;
                });
    }

    /** Whether the connection that holds the session is on a node that this node can reach. */
    boolean isHolderReachable(StoredSession session) {
        return router().nodeOf(
                                StoredSession.subjectOf(session.record().getConnection()),
                                PrivateSubscriber.CONNECTIONS,
                                "")
                != null;
    }

    void askToRelease(StoredSession session) {
        router().publish(new Message(
                StoredSession.subjectOf(session.record().getConnection()),
                null,
                0,
                Unpooled.EMPTY_BUFFER,
                null,
                null,
                PrivateSubscriber.CONNECTIONS));
    }

    // Consumers

    static String deliverSubject(String consumer) {
        return Topics.INTERNAL + "sub." + consumer;
    }

    /** The result says whether the consumer is new. */
    CompletableFuture<Boolean> putConsumer(
            ConsumerConfig.Builder config, AuthorizedRecipient recipient, PutConsumerProto.Action action) {
        PutConsumerProto.Builder put = PutConsumerProto.newBuilder()
                .setAccount(account())
                .setStream(SESSIONS)
                .setName(config.getName())
                .setConfig(config)
                .setAction(action)
                .setRequester(recipient.toRequester());
        return append(CommandProto.newBuilder().setPutConsumer(put), null)
                .thenApply(reply -> reply.getConsumer().getCreated());
    }

    /** Completes when the leader knows the earlier subscriptions of this thread, and the log has its earlier acks. */
    CompletableFuture<?> awaitLeader() {
        return query(Query.newBuilder().setStream(SESSIONS).setProgress(ProgressBarrier.getDefaultInstance()));
    }

    /** The consumer starts again at its first unacknowledged message, and numbers its deliveries from 1. The result is where it starts. */
    CompletableFuture<Long> resetConsumer(String name) {
        StreamCommand.Builder reset = sessions.command().toBuilder()
                .setResetConsumer(ResetConsumerProto.newBuilder().setName(name));
        return append(reset, null).thenApply(reply -> reply.getStream().getMovedTo());
    }

    void acknowledge(String consumer, long sequence) {
        streams.acknowledge(SESSIONS, consumer, sequence, client);
    }

    CompletableFuture<?> deleteConsumer(String name) {
        DeleteConsumerProto.Builder delete = DeleteConsumerProto.newBuilder()
                .setAccount(account())
                .setStream(SESSIONS)
                .setName(name);
        return append(CommandProto.newBuilder().setDeleteConsumer(delete), JetStreamError.CONSUMER_NOT_FOUND);
    }

    CompletableFuture<Void> deleteConsumers(SessionRecord record) {
        return CompletableFuture.allOf(record.getFiltersList().stream()
                .filter(filter -> filter.getConsumer() != 0)
                .map(filter -> deleteConsumer(StoredSession.consumerName(record.getId(), filter.getConsumer())))
                .toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Follows a release that has failed. A successor that has ended the session has deleted its consumers, but a slow command may have created one
     * afterwards. Without a successor, the stored record may still have a discarded will. Removing only that will needs no room in a full store.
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

    private CompletableFuture<Boolean> tryDelete(StreamWrite.Target stream, long sequence) {
        return append(stream.command().toBuilder().setDeleteMessage(sequence), null)
                .handle((reply, failure) -> failure == null);
    }

    private CompletableFuture<ReplyProto> append(StreamCommand.Builder command, @Nullable JetStreamError tolerated) {
        return append(CommandProto.newBuilder().setStream(command), tolerated);
    }

    private CompletableFuture<ReplyProto> append(CommandProto.Builder command, @Nullable JetStreamError tolerated) {
        CompletableFuture<ReplyProto> result = new CompletableFuture<>();
        outstanding.incrementAndGet();
        streams.append(command.build(), client, reply -> {
            complete(result, reply, errorOf(reply), tolerated);
            onAnswered();
        });
        return result;
    }

    /** Completes when no command of this client waits any more. To be called once. */
    CompletableFuture<?> drain() {
        isDraining = true;
        onAnswered();
        return drained;
    }

    private void onAnswered() {
        if (outstanding.decrementAndGet() == 0) {
            drained.complete(true);
        }
    }

    private static @Nullable ApiError errorOf(ReplyProto reply) {
        if (reply.hasRefusal()) {
            return JetStreamError.ofRefusal(reply.getRefusal());
        } else if (reply.getStream().hasError()) {
            return reply.getStream().getError();
        }
        return reply.getConsumer().hasError() ? reply.getConsumer().getError() : null;
    }

    private CompletableFuture<QueryReply> query(Query.Builder query) {
        CompletableFuture<QueryReply> result = new CompletableFuture<>();
        LeaderRequest request = LeaderRequest.newBuilder()
                .setAccount(account())
                .setUser(client.login().user())
                .setRead(query)
                .build();
        boolean isSearch = query.getMessage().hasBatch(); // the other queries also serve to clean up
        streams.leader().call(request, () -> !(isSearch && isDraining), reply -> {
            QueryReply read = reply.getRead();
            if (reply.getFailure() == LeaderReply.Failure.NONE) {
                complete(result, read, read.hasError() ? read.getError() : null, JetStreamError.NO_MESSAGE_FOUND);
            } else {
                result.completeExceptionally(SessionException.of(JetStreamError.UNAVAILABLE.toProto()));
            }
        });
        return result;
    }

    private static <T> void complete(
            CompletableFuture<T> result, T reply, @Nullable ApiError error, @Nullable JetStreamError tolerated) {
        if (error == null || JetStreamError.of(error) == tolerated) {
            result.complete(reply);
        } else {
            result.completeExceptionally(SessionException.of(error));
        }
    }
}
