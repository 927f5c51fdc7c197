package io.stanchion.gateway.mqtt;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.service.StreamAccess;
import io.stanchion.limit.RateLimitedLogger;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.ApiError;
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
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.mqtt.SessionRecord;
import io.stanchion.proto.mqtt.SubscriptionConsumer;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.proto.stream.StreamCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The streams in the log of this cluster. */
final class LocalStore extends MqttStore {
    private static final Logger log = LoggerFactory.getLogger(LocalStore.class);
    private static final RateLimitedLogger warnings = new RateLimitedLogger(log::warn);

    private final MqttService service;
    private final StreamAccess streams;
    private final PublishingClient client;
    private final String publisher;
    private final long linkEpoch;
    private final StreamWrite.Target sessions;
    private final StreamWrite.Target retained;
    private final RoutedCopies copies;
    private volatile boolean isDraining;

    /** For a link, it must be called while a message of that link is being delivered. */
    LocalStore(MqttService service, StreamAccess streams, PublishingClient client) {
        super(streams.account(), streams.router());
        this.service = service;
        this.streams = streams;
        this.client = client;
        this.publisher = streams.publisherOf(client);
        this.sessions = new StreamWrite.Target(streams.account(), SESSIONS);
        this.retained = new StreamWrite.Target(streams.account(), RETAINED);
        this.copies = new RoutedCopies(streams.router(), service.clusterName(), streams.account());
        this.linkEpoch = client instanceof LinkAsSender link ? link.epoch() : 0;
    }

    @Override
    CompletableFuture<?> prepare(int replicas) {
        return service.prepare(this, replicas);
    }

    @Override
    RoutedCopies copies() {
        return copies;
    }

    @Override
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

    @Override
    CompletableFuture<Long> store(ApplicationMessage message, String messageId) {
        return write(sessions, message, messageId);
    }

    private CompletableFuture<Long> write(StreamWrite.Target stream, ApplicationMessage message, String messageId) {
        StreamWrite.Target target = message.largePayload() == null ? stream : stream.chargedTo(client);
        return new StreamWrite(target, publisher, linkEpoch, message, messageId).submitTo(streams.log());
    }

    @Override
    CompletableFuture<Long> retain(ApplicationMessage message) {
        CompletableFuture<Long> stored = write(retained, message, "");
        return message.payloadBytes() == 0
                ? stored.thenCompose(sequence -> tryDelete(retained, sequence).thenApply(done -> sequence))
                : stored;
    }

    @Override
    boolean isRemote() {
        return false;
    }

    @Override
    CompletableFuture<MessageBatch> read(String stream, MessageQuery.Builder selection) {
        return query(Query.newBuilder().setStream(stream).setMessage(selection))
                .thenApply(reply -> reply.hasMessage()
                        ? MessageBatch.newBuilder()
                                .addMessages(reply.getMessage())
                                .build()
                        : reply.getBatch());
    }

    // Sessions

    @Override
    CompletableFuture<Long> writeSession(
            String key, Replaced former, SessionRecord record, List<ApplicationMessage> messages) {
        StorageReserve.Write write = mayUseReserve -> submit(key, former.sequence(), record, messages, mayUseReserve);
        if (!former.mayUseReserve() || !messages.isEmpty()) {
            return write.submit(false);
        }
        // Beyond its own limit, each account has a reserve of its own.
        return streams.hasClusterStorageLimit()
                ? service.reserve().write(account(), (long) record.getSerializedSize() - former.bytes(), write)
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

    @Override
    CompletableFuture<Boolean> deleteSession(long sequence) {
        return tryDelete(sessions, sequence);
    }

    /** Whether a connection is on a node that this node can reach, or behind a tunnel to such a node. */
    boolean isReachable(String connection) {
        return router().nodeOf(StoredSession.subjectOf(connection), PrivateSubscriber.CONNECTIONS, "") != null;
    }

    @Override
    CompletableFuture<Boolean> askToRelease(String connection) {
        router().publish(new Message(
                StoredSession.subjectOf(connection),
                null,
                0,
                Unpooled.EMPTY_BUFFER,
                null,
                null,
                PrivateSubscriber.CONNECTIONS));
        return completedFuture(isReachable(connection));
    }

    @Override
    SubscriptionHandle listen(Subject subject, PrivateSubscriber subscriber) {
        return router().subscribe(subject, null, SubscriptionScope.CLUSTER, subscriber);
    }

    // Consumers

    @Override
    CompletableFuture<Boolean> putConsumer(SubscriptionConsumer consumer) {
        return putConsumer(
                MqttStreamFormat.consumer(
                                consumer.getName(),
                                consumer.getClientId(),
                                Subject.ofBytes(consumer.getPattern().toByteArray()))
                        .setAckWaitNanos(consumer.getAckWaitNanos())
                        .setMaxAckPending(consumer.getWindow())
                        .setInactiveThresholdNanos(consumer.getInactiveThresholdNanos()),
                PrivateSubscriber.recipientFor(consumer.getCreator()),
                consumer.getMustExist() ? PutConsumerProto.Action.UPDATE : PutConsumerProto.Action.CREATE_OR_UPDATE);
    }

    private CompletableFuture<Boolean> putConsumer(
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

    @Override
    CompletableFuture<?> awaitLeader() {
        return query(Query.newBuilder().setStream(SESSIONS).setProgress(ProgressBarrier.getDefaultInstance()));
    }

    @Override
    CompletableFuture<Long> resetConsumer(String name) {
        StreamCommand.Builder reset = sessions.command().toBuilder()
                .setResetConsumer(ResetConsumerProto.newBuilder().setName(name));
        return append(reset, null).thenApply(reply -> reply.getStream().getMovedTo());
    }

    @Override
    void acknowledge(String consumer, long sequence) {
        streams.acknowledge(SESSIONS, consumer, sequence, client);
    }

    @Override
    CompletableFuture<?> deleteConsumer(String name) {
        DeleteConsumerProto.Builder delete = DeleteConsumerProto.newBuilder()
                .setAccount(account())
                .setStream(SESSIONS)
                .setName(name);
        return append(CommandProto.newBuilder().setDeleteConsumer(delete), JetStreamError.CONSUMER_NOT_FOUND);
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
        onSubmitted();
        streams.append(command.build(), client, reply -> {
            complete(result, reply, errorOf(reply), tolerated);
            onAnswered();
        });
        return result;
    }

    @Override
    CompletableFuture<?> drain() {
        isDraining = true;
        return super.drain();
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
