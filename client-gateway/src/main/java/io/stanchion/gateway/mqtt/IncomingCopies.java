package io.stanchion.gateway.mqtt;

import io.stanchion.gateway.core.CrossAccountSender;
import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.ServerSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.service.LinkRequestAdmission;
import io.stanchion.gateway.service.StreamAccess;
import io.stanchion.limit.RateLimitedLogger;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.Login;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the MQTT messages that linked servers, other accounts and NATS clients send to one account, see {@link MqttLinkSubjects}. A link gets no
 * PubAck: a nats-server would acknowledge the message to its client before its own stream has it. Thread-safe.
 */
final class IncomingCopies implements Subscriber {
    private static final Logger log = LoggerFactory.getLogger(IncomingCopies.class);
    private static final RateLimitedLogger warnings = new RateLimitedLogger(log::warn);

    static final int MESSAGE_ID_CHARS_MAX = 128;

    private final MqttService service;
    private final StreamAccess streams;
    private final RoutedCopies copies;
    private final int replicas;

    /** The writes that wait until the streams are created. Each holds a charge. Guarded by this object. */
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    IncomingCopies(MqttService service, StreamAccess streams, int replicas) {
        this.service = service;
        this.streams = streams;
        this.copies = new RoutedCopies(streams.router(), service.clusterName(), streams.account());
        this.replicas = replicas;
    }

    @Override
    public Login login() {
        return MqttLinkSubjects.SENDER.login();
    }

    @Override
    public boolean storesDeliveriesTo(Subject subject) {
        return false;
    }

    @Override
    public boolean deliver(Message copy) {
        PublishingClient sender = Objects.requireNonNull(copy.sender());
        if (sender.equals(MqttLinkSubjects.SENDER) || copies.isCopyOfOwnMessage(copy)) {
            return false; // the session of the publisher stores the message
        }
        boolean isRetained = copy.subject().startsWith(MqttLinkSubjects.RETAINED);
        CompletableFuture<Long> stored = MqttLinkSubjects.isCopy(copy.subject(), sender)
                ? write(copy, sender)
                : refusal("its sender may not publish to that subject");
        var unused = stored.whenComplete((done, failure) -> {
            if (failure != null) {
                warn(String.valueOf(SessionException.of(failure).getMessage()));
            }
        });
        if (!(copy.originalSender() instanceof LinkAsSender) && !ServerSender.isOriginOf(copy)) {
            streams.answer(copy, isRetained ? MqttStore.RETAINED : MqttStore.SESSIONS, stored);
        }
        // Without a stored copy, online sessions get the message with QoS 0.
        return copy.reply() != null || !stored.isCompletedExceptionally();
    }

    private CompletableFuture<Long> write(Message copy, PublishingClient sender) {
        Subject subject = Objects.requireNonNull(MqttLinkSubjects.publishedIn(copy.subject()));
        HeaderBlock headers = copy.headers(HeaderBlock.STORED_BYTES_MAX);
        boolean isRetained = copy.subject().startsWith(MqttLinkSubjects.RETAINED);
        int qos = isRetained
                ? lastDigitOf(headers.text(RoutedCopies.RETAINED_FLAGS)) >> 1 & 3
                : lastDigitOf(headers.text(RoutedCopies.QOS));
        String messageId = headers.text(RoutedCopies.MESSAGE_ID);
        if (!ApplicationMessage.isQos(qos) || (qos == 0 && !isRetained)) {
            return refusal(
                    isRetained
                            ? "it needs the header Nmqtt-RFlags with 1, 3 or 5"
                            : "it needs the header Nmqtt-Pub with 1 or 2");
        } else if (messageId.length() > MESSAGE_ID_CHARS_MAX
                || subject.hasEmptyToken()
                || !Topics.isPublishable(subject)) {
            return refusal("its subject is invalid, or its Nats-Msg-Id is too long");
        }
        ApplicationMessage message =
                ApplicationMessage.of(subject, ApplicationMessage.payloadOf(copy), qos, isRetained);
        MqttStore store = new LocalStore(service, streams, sender);
        Runnable release = tryAdmit(copy, store, message.heapBytes() + LinkRequestAdmission.REQUEST_BYTES);
        if (release == null) {
            return refusal("the queue of the log is full");
        }
        // Two imports can bring one message under two subjects.
        String idOnSubject = messageId.isEmpty() ? "" : messageId + "." + MqttLinkSubjects.checksum(subject);
        return (isRetained ? retain(store, message) : store.store(message, idOnSubject))
                .whenComplete((done, failure) -> {
                    release.run();
                    if (failure != null) {
                        service.onStreamDeleted(streams.account());
                    }
                });
    }

    /** A saturated log pauses neither a link, nor a NATS client for which a service import makes copies. The result releases the bytes. */
    private @Nullable Runnable tryAdmit(Message copy, MqttStore store, int bytes) {
        if (copy.originalSender() instanceof LinkAsSender link) {
            Runnable release = () -> link.addPendingBytes(-bytes);
            if (LinkRequestAdmission.admit(
                    link, bytes, streams.log(), streams.router().limitCounters())) {
                return release;
            }
            release.run();
            return null;
        } else if (copy.sender() instanceof CrossAccountSender && streams.log().isSaturated()) {
            MemoryCharge charge = store.newCharge();
            return charge.tryResize(bytes) ? charge::release : null;
        }
        return () -> {};
    }

    private static CompletableFuture<Long> refusal(String reason) {
        return CompletableFuture.failedFuture(new SessionException(SessionException.Kind.UNAVAILABLE, reason));
    }

    /** -1 if there is none. */
    private static int lastDigitOf(String text) {
        return text.isEmpty() ? -1 : Character.digit(text.charAt(text.length() - 1), 16);
    }

    /** A retained message may precede the first MQTT client of the account. It then creates the streams, and later messages wait behind it. */
    private synchronized CompletableFuture<Long> retain(MqttStore store, ApplicationMessage message) {
        if (waiting.isEmpty() && streams.hasStream(MqttStore.RETAINED)) {
            return store.retain(message);
        }
        MemoryCharge charge = store.newCharge();
        if (!charge.tryResize(message.heapBytes() + (long) LinkRequestAdmission.REQUEST_BYTES)) {
            return CompletableFuture.failedFuture(SessionException.outOfMemory());
        }
        Runnable release = message.keep();
        CompletableFuture<Boolean> due = new CompletableFuture<>();
        CompletableFuture<Long> stored = due.thenCompose(start -> store.retain(message));
        waiting.add(() -> {
            due.complete(true);
            release.run();
            charge.release();
        });
        if (waiting.size() == 1) {
            var unused = store.prepare(replicas).whenComplete((done, failure) -> writeWaiting());
        }
        return stored;
    }

    private synchronized void writeWaiting() {
        while (!waiting.isEmpty()) {
            waiting.remove().run();
        }
    }

    private void warn(String reason) {
        warnings.write(
                "an MQTT message of a link, an import or a NATS client was not stored, so QoS 1 and 2 subscribers or later ones miss it: {} account={}",
                reason,
                streams.account());
    }
}
