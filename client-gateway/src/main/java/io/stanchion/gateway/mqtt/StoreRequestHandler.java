package io.stanchion.gateway.mqtt;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.service.StreamAccess;
import io.stanchion.limit.RateLimitedLogger;
import io.stanchion.proto.jetstream.MessageBatch;
import io.stanchion.proto.jetstream.MessageQuery;
import io.stanchion.proto.mqtt.Acknowledgement;
import io.stanchion.proto.mqtt.FilterRecord;
import io.stanchion.proto.mqtt.PublishedMessage;
import io.stanchion.proto.mqtt.SessionRecord;
import io.stanchion.proto.mqtt.SessionWrite;
import io.stanchion.proto.mqtt.StorePlace;
import io.stanchion.proto.mqtt.StoreRequest;
import io.stanchion.proto.mqtt.StoreResponse;
import io.stanchion.proto.mqtt.SubscriptionConsumer;
import io.stanchion.proto.mqtt.WillRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Checks the requests of a {@link RemoteStore}, and carries them out on a {@link LocalStore}. The link is trusted with the sessions of its account,
 * because the logins of its clients are not known here. It may store only messages and wills that it may publish. Thread-safe.
 */
record StoreRequestHandler(MqttService service, StreamAccess streams, LocalStore store, PublishingClient link) {
    private static final int REPLICAS_MAX = 5;
    private static final int WINDOW_MAX = 0xffff;

    /** For subjects, names and message IDs. */
    private static final int TEXT_BYTES_MAX = 128 << 10;

    /** What a session writes at once is bounded by its filters, its packet IDs, its will, and its messages that wait. */
    private static final int SESSION_WRITE_BYTES_MAX = 4 << 20;

    /** A session lets 1 MB of messages wait, and each counts as at least 512 bytes. */
    private static final int SESSION_MESSAGES_MAX = 4_096;

    /** On these subjects, a message can be a request to a server or a reply. A link has rules for them beyond its permissions. */
    private static final List<Subject> SERVER_PREFIXES = Stream.of("$", "_INBOX.", "_STAN.", "_GR_.", "_R_.")
            .map(Subject::of)
            .toList();

    private static final RateLimitedLogger warnings =
            new RateLimitedLogger(LoggerFactory.getLogger(StoreRequestHandler.class)::warn);

    /** @throws SessionException if the request is invalid or not permitted */
    CompletableFuture<StoreResponse.Builder> carryOut(StoreRequest request) {
        CompletableFuture<StoreResponse.Builder> response = switch (request.getOperationCase()) {
            case PREPARE -> prepare(request.getPrepare());
            case STORE -> store(request.getStore());
            case RETAIN -> write(request.getRetain(), MqttLinkSubjects.RETAINED, store::retain);
            case READ_SESSIONS -> read(MqttStore.SESSIONS, request.getReadSessions());
            case READ_RETAINED -> read(MqttStore.RETAINED, request.getReadRetained());
            case WRITE_SESSION -> ofNumber(writeSession(request.getWriteSession()));
            case DELETE_SESSION -> ofBoolean(store.deleteSession(request.getDeleteSession()));
            case ASK_TO_RELEASE -> askToRelease(request.getAskToRelease());
            case PUT_CONSUMER -> putConsumer(request.getPutConsumer());
            case RESET_CONSUMER -> ofNumber(store.resetConsumer(consumerName(request.getResetConsumer())));
            case DELETE_CONSUMER -> ofNothing(store.deleteConsumer(consumerName(request.getDeleteConsumer())));
            case AWAIT_LEADER -> ofNothing(store.awaitLeader());
            case ACKNOWLEDGE -> acknowledge(request.getAcknowledge());
            case LISTEN, STOP_LISTENING, OPERATION_NOT_SET ->
                throw refusal("it does not know a request; upgrade it to the release of the other domain");
        };
        return response.whenComplete((done, failure) -> {
            if (failure != null && SessionException.of(failure).kind() == SessionException.Kind.UNAVAILABLE) {
                service.onStreamDeleted(streams.account());
            }
        });
    }

    private CompletableFuture<StoreResponse.Builder> prepare(int replicas) {
        require(replicas >= 0 && replicas <= REPLICAS_MAX, "number of replicas");
        StorePlace.Builder place =
                StorePlace.newBuilder().setCluster(service.clusterName()).setAccount(streams.account());
        return store.prepare(replicas)
                .thenApply(done -> StoreResponse.newBuilder().setPlace(place));
    }

    private CompletableFuture<StoreResponse.Builder> store(PublishedMessage message) {
        require(message.getMessageId().length() <= IncomingCopies.MESSAGE_ID_CHARS_MAX, "message ID");
        return write(message, MqttLinkSubjects.MESSAGES, checked -> store.store(checked, message.getMessageId()));
    }

    private CompletableFuture<StoreResponse.Builder> write(
            PublishedMessage published, Subject prefix, Function<ApplicationMessage, CompletableFuture<Long>> writer) {
        ApplicationMessage message = check(published, prefix);
        if (message.payloadBytes() <= ChunkedBuffer.SMALL_BYTES_MAX) {
            return ofNumber(writer.apply(message));
        }
        ByteBuf large = Tunnel.toContent(message.payload()); // the request is charged until its response
        try {
            return ofNumber(writer.apply(ApplicationMessage.of(message.subject(), large, message.qos(), false)));
        } finally {
            large.release();
        }
    }

    private ApplicationMessage check(PublishedMessage message, Subject prefix) {
        Subject subject = Subject.ofBytes(message.getSubject().toByteArray());
        require(
                ApplicationMessage.isQos(message.getQos())
                        && subject.length() <= TEXT_BYTES_MAX
                        && !subject.hasEmptyToken()
                        && Topics.isPublishable(subject),
                "message");
        if (message.getPayload().size() > streams.payloadMaxBytes()) {
            throw refusal("a message exceeds its max_payload; give both domains the same value");
        } else if (!mayPublish(prefix, subject)) {
            throw refusal("the link may not publish to " + prefix + subject + "; permit that subject there");
        }
        return new ApplicationMessage(subject, message.getPayload(), message.getQos(), false);
    }

    private boolean mayPublish(Subject prefix, Subject subject) {
        return link.permissions().areAll()
                || MqttLinkSubjects.isPermitted(
                        link.permissions().publish(), Subject.of(prefix.toString() + subject), null);
    }

    private CompletableFuture<StoreResponse.Builder> read(String stream, MessageQuery query) {
        String pattern = query.hasBatch() ? query.getNextBySubject() : query.getLastBySubject();
        require(
                pattern.isEmpty()
                        ? !query.hasBatch() && query.getSeq() > 0
                        : pattern.length() <= TEXT_BYTES_MAX
                                && Subject.of(pattern).isPattern(),
                "query");
        CompletableFuture<MessageBatch> page;
        if (query.hasBatch()) {
            var cursor = new MqttStore.PageCursor(
                    query.getBatch().getStreamId(),
                    query.getSeq(),
                    query.getBatch().getUpToSeq());
            require(cursor.next() > 0 && cursor.last() >= 0, "query");
            page = store.readPage(stream, pattern, cursor);
        } else {
            MessageQuery.Builder one = MessageQuery.newBuilder();
            page = store.read(stream, pattern.isEmpty() ? one.setSeq(query.getSeq()) : one.setLastBySubject(pattern));
        }
        return page.thenApply(found -> StoreResponse.newBuilder().setPage(found));
    }

    private CompletableFuture<Long> writeSession(SessionWrite write) {
        require(
                StoredSession.isKey(write.getKey())
                        && StoredSession.isValid(write.getRecord())
                        && write.getMessagesCount() <= (write.getTakesOver() ? 0 : SESSION_MESSAGES_MAX)
                        && write.getSerializedSize() <= SESSION_WRITE_BYTES_MAX,
                "session");
        SessionRecord record = withPermittedWill(write.getRecord());
        List<ApplicationMessage> messages = write.getMessagesList().stream()
                .map(message -> check(message, MqttLinkSubjects.MESSAGES))
                .toList();
        // All accounts share the reserve beyond the cluster's limit, so the link must not say how much the record
        // grows.
        boolean needsFormer = write.getTakesOver()
                || (write.getMayUseReserve() && messages.isEmpty() && streams.hasClusterStorageLimit());
        CompletableFuture<StoredSession> read = needsFormer
                ? store.readSession(write.getKey())
                : completedFuture(new StoredSession(write.getKey(), 0, SessionRecord.getDefaultInstance()));
        return read.thenCompose(found -> {
            var former = new MqttStore.Replaced(
                    write.getSequence(), found.record().getSerializedSize(), write.getMayUseReserve());
            return write.getTakesOver()
                    ? store.takeOver(found, former, record)
                    : store.writeSession(write.getKey(), former, record, messages);
        });
    }

    /** This cluster publishes the stored will if the other node dies, and then in the name of the link. That node has its own copy of the will. */
    private SessionRecord withPermittedWill(SessionRecord record) {
        if (!record.hasWill()) {
            return record;
        }
        WillRecord will = record.getWill();
        Subject subject = Subject.ofBytes(will.getSubject().toByteArray());
        boolean isPermitted = SERVER_PREFIXES.stream().noneMatch(subject::startsWith)
                && link.permissions().publish().permits(subject)
                && will.getPayload().size() <= streams.payloadMaxBytes()
                && (will.getQos() == 0 || mayPublish(MqttLinkSubjects.MESSAGES, subject))
                && (!will.getRetain() || mayPublish(MqttLinkSubjects.RETAINED, subject));
        if (!isPermitted) {
            warnings.write(
                    "the will of an MQTT client in another domain is not stored, so it is lost if its node dies; choose a topic that the link may publish, and that does not begin with $ or a prefix of NATS account={} user={} subject={}",
                    streams.account(),
                    link.user(),
                    subject);
            return record.toBuilder().clearWill().build();
        }
        return record.toBuilder()
                .setWill(will.toBuilder()
                        .setUser(link.login().user())
                        .setRestricted(link.login().isRestricted()))
                .build();
    }

    private CompletableFuture<StoreResponse.Builder> askToRelease(String connection) {
        require(StoredSession.isPrivateSubject(StoredSession.subjectOf(connection)), "connection");
        return ofBoolean(store.askToRelease(connection));
    }

    private CompletableFuture<StoreResponse.Builder> putConsumer(SubscriptionConsumer consumer) {
        require(
                StoredSession.isConsumerName(consumer.getName())
                        && MqttStreamFormat.isClientId(consumer.getClientId())
                        && StoredSession.isValid(FilterRecord.newBuilder()
                                .setPattern(consumer.getPattern())
                                .build())
                        && consumer.getSerializedSize() <= TEXT_BYTES_MAX
                        && consumer.getAckWaitNanos() > 0
                        && consumer.getInactiveThresholdNanos() >= 0
                        && consumer.getWindow() > 0
                        && consumer.getWindow() <= WINDOW_MAX,
                "consumer");
        return ofBoolean(store.putConsumer(consumer));
    }

    private CompletableFuture<StoreResponse.Builder> acknowledge(Acknowledgement ack) {
        require(ack.getSequence() > 0, "acknowledgement");
        store.acknowledge(consumerName(ack.getConsumer()), ack.getSequence());
        return completedFuture(StoreResponse.newBuilder());
    }

    private static String consumerName(String name) {
        require(StoredSession.isConsumerName(name), "consumer");
        return name;
    }

    static void require(boolean isValid, String what) {
        if (!isValid) {
            throw refusal("a request has an invalid " + what);
        }
    }

    private static SessionException refusal(String reason) {
        return new SessionException(SessionException.Kind.UNAVAILABLE, "the domain of the sessions refuses: " + reason);
    }

    private static CompletableFuture<StoreResponse.Builder> ofNumber(CompletableFuture<Long> result) {
        return result.thenApply(number -> StoreResponse.newBuilder().setNumber(number));
    }

    private static CompletableFuture<StoreResponse.Builder> ofBoolean(CompletableFuture<Boolean> result) {
        return ofNumber(result.thenApply(isYes -> isYes ? 1L : 0L));
    }

    private static CompletableFuture<StoreResponse.Builder> ofNothing(CompletableFuture<?> result) {
        return result.thenApply(done -> StoreResponse.newBuilder());
    }
}
