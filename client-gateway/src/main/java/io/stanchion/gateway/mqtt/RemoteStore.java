package io.stanchion.gateway.mqtt;

import static java.util.Objects.requireNonNull;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.jetstream.MessageBatch;
import io.stanchion.proto.jetstream.MessageQuery;
import io.stanchion.proto.mqtt.Acknowledgement;
import io.stanchion.proto.mqtt.SessionRecord;
import io.stanchion.proto.mqtt.SessionWrite;
import io.stanchion.proto.mqtt.StoreRequest;
import io.stanchion.proto.mqtt.StoreResponse;
import io.stanchion.proto.mqtt.SubscriptionConsumer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The streams of another JetStream domain. A {@link StoreServer} there carries out each call on its {@link LocalStore}. */
final class RemoteStore extends MqttStore {
    private final StoreClient domain;
    private final MqttTransport client;
    private volatile @Nullable RoutedCopies copies;

    /** The client repeats a lost message on its next connection. Its later messages must not get ahead of it through the next tunnel. */
    private volatile boolean hasLostMessage;

    RemoteStore(String account, Router router, StoreClient domain, MqttTransport client) {
        super(account, router);
        this.domain = domain;
        this.client = client;
    }

    @Override
    CompletableFuture<?> prepare(int replicas) {
        return call(StoreRequest.newBuilder().setPrepare(Math.max(0, replicas)))
                .thenAccept(response -> copies = new RoutedCopies(router(), response.getPlace()));
    }

    @Override
    RoutedCopies copies() {
        return requireNonNull(copies);
    }

    /** This node may have no JetStream, and so no memory for its requests. */
    @Override
    MemoryCharge newCharge() {
        return client.newCharge();
    }

    @Override
    CompletableFuture<Long> store(ApplicationMessage message, String messageId) {
        return write(
                message, StoreRequest.newBuilder().setStore(message.toProto().setMessageId(messageId)));
    }

    @Override
    CompletableFuture<Long> retain(ApplicationMessage message) {
        return write(message, StoreRequest.newBuilder().setRetain(message.toProto()));
    }

    /** Keeping a large payload pauses its connection until the copy in the request is gone. */
    private CompletableFuture<Long> write(ApplicationMessage message, StoreRequest.Builder request) {
        Runnable release = message.keep();
        return call(request, () -> !hasLostMessage)
                .whenComplete((response, failure) -> {
                    release.run();
                    if (failure != null) {
                        hasLostMessage = true;
                    }
                })
                .thenApply(StoreResponse::getNumber);
    }

    /** The will comes first, because the response to a release can be lost. After any failure, the stored record still has the will. */
    @Override
    CompletableFuture<Void> release(String key, Replaced former, SessionRecord record) {
        return publishWillIfHeld(key, record).thenCompose(rest -> super.release(key, former, rest));
    }

    /** If another connection has taken or released the session meanwhile, it has published the will. The result is the record without the will. */
    private CompletableFuture<SessionRecord> publishWillIfHeld(String key, SessionRecord record) {
        if (!record.hasWill()) {
            return CompletableFuture.completedFuture(record);
        }
        return readSession(key)
                .thenCompose(found -> {
                    hasLostMessage = false; // no client repeats a will
                    boolean isHeld = found.record().getConnection().equals(record.getConnection());
                    return publishWill(key, isHeld ? record : SessionRecord.getDefaultInstance());
                })
                .thenApply(done -> record.toBuilder().clearWill().build());
    }

    @Override
    boolean isRemote() {
        return true;
    }

    @Override
    CompletableFuture<MessageBatch> read(String stream, MessageQuery.Builder selection) {
        StoreRequest.Builder request = StoreRequest.newBuilder();
        return call(stream.equals(SESSIONS) ? request.setReadSessions(selection) : request.setReadRetained(selection))
                .thenApply(StoreResponse::getPage);
    }

    @Override
    CompletableFuture<Long> writeSession(
            String key, Replaced former, SessionRecord record, List<ApplicationMessage> messages) {
        SessionWrite.Builder write = newWrite(key, former, record);
        messages.forEach(message -> write.addMessages(message.toProto()));
        return call(write);
    }

    /** This node publishes only the wills of its own clients. One from the domain could have any subject and any user. */
    @Override
    CompletableFuture<Long> takeOver(StoredSession found, Replaced former, SessionRecord record) {
        return call(newWrite(found.key(), former, record).setTakesOver(true));
    }

    private static SessionWrite.Builder newWrite(String key, Replaced former, SessionRecord record) {
        return SessionWrite.newBuilder()
                .setKey(key)
                .setSequence(former.sequence())
                .setMayUseReserve(former.mayUseReserve())
                .setRecord(record);
    }

    private CompletableFuture<Long> call(SessionWrite.Builder write) {
        return call(StoreRequest.newBuilder().setWriteSession(write)).thenApply(StoreResponse::getNumber);
    }

    /** Otherwise a short outage of the link would publish a will after a DISCONNECT, or delay one that is due. */
    @Override
    CompletableFuture<Void> cleanUp(String key, SessionRecord last) {
        return domain.awaitContact()
                .thenCompose(done -> publishWillIfHeld(key, last))
                .thenCompose(rest -> super.cleanUp(key, rest));
    }

    @Override
    CompletableFuture<Boolean> deleteSession(long sequence) {
        return ask(StoreRequest.newBuilder().setDeleteSession(sequence));
    }

    @Override
    CompletableFuture<Boolean> askToRelease(String connection) {
        return ask(StoreRequest.newBuilder().setAskToRelease(connection));
    }

    @Override
    SubscriptionHandle listen(Subject subject, PrivateSubscriber subscriber) {
        return domain.listen(subject, subscriber);
    }

    @Override
    CompletableFuture<Boolean> putConsumer(SubscriptionConsumer consumer) {
        return ask(StoreRequest.newBuilder().setPutConsumer(consumer));
    }

    @Override
    CompletableFuture<?> awaitLeader() {
        return call(StoreRequest.newBuilder().setAwaitLeader(true));
    }

    @Override
    CompletableFuture<Long> resetConsumer(String name) {
        return call(StoreRequest.newBuilder().setResetConsumer(name)).thenApply(StoreResponse::getNumber);
    }

    @Override
    void acknowledge(String consumer, long sequence) {
        domain.tell(StoreRequest.newBuilder()
                .setAcknowledge(
                        Acknowledgement.newBuilder().setConsumer(consumer).setSequence(sequence)));
    }

    @Override
    CompletableFuture<?> deleteConsumer(String name) {
        return call(StoreRequest.newBuilder().setDeleteConsumer(name));
    }

    private CompletableFuture<Boolean> ask(StoreRequest.Builder request) {
        return call(request).thenApply(response -> response.getNumber() != 0);
    }

    private CompletableFuture<StoreResponse> call(StoreRequest.Builder request) {
        return call(request, () -> true);
    }

    private CompletableFuture<StoreResponse> call(StoreRequest.Builder request, BooleanSupplier isWanted) {
        onSubmitted();
        return domain.call(request, isWanted).whenComplete((response, failure) -> onAnswered());
    }
}
