package io.stanchion.gateway.mqtt;

import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.service.LinkRequestAdmission;
import io.stanchion.gateway.service.StreamAccess;
import io.stanchion.limit.RateLimitedLogger;
import io.stanchion.proto.HeaderBlock;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the MQTT messages that linked servers send to one account, see {@link MqttLinkSubjects}. It sends no PubAck: a nats-server would
 * acknowledge the message to its client before its own stream has it. Thread-safe.
 */
final class LinkedMessages implements Subscriber {
    private static final Logger log = LoggerFactory.getLogger(LinkedMessages.class);
    private static final RateLimitedLogger warnings = new RateLimitedLogger(log::warn);

    private static final int MESSAGE_ID_CHARS_MAX = 128;

    private final MqttService service;
    private final StreamAccess streams;
    private final MqttOptions options;

    /** The writes that wait until the streams are created. Each holds a charge. Guarded by this object. */
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    LinkedMessages(MqttService service, StreamAccess streams, MqttOptions options) {
        this.service = service;
        this.streams = streams;
        this.options = options;
    }

    @Override
    public boolean deliver(Message copy) {
        Subject subject = MqttLinkSubjects.publishedIn(copy.subject());
        if (subject == null || !(copy.sender() instanceof LinkAsSender link)) {
            return false;
        }
        HeaderBlock headers = copy.headers();
        boolean isRetained = copy.subject().startsWith(MqttLinkSubjects.RETAINED);
        int qos = isRetained
                ? lastDigitOf(headers.text(RoutedCopies.RETAINED_FLAGS)) >> 1 & 3
                : lastDigitOf(headers.text(RoutedCopies.QOS));
        String messageId = headers.text(RoutedCopies.MESSAGE_ID);
        if (!ApplicationMessage.isQos(qos)
                || (qos == 0 && !isRetained)
                || messageId.length() > MESSAGE_ID_CHARS_MAX
                || subject.hasEmptyToken()
                || !Topics.isPublishable(subject)) {
            warn("its subject or its headers are invalid");
            return false;
        }
        ApplicationMessage message =
                ApplicationMessage.of(subject, ApplicationMessage.payloadOf(copy), qos, isRetained);
        MqttStore store = service.newStore(streams, link);
        int bytes = message.heapBytes() + LinkRequestAdmission.REQUEST_BYTES;
        CompletableFuture<?> stored = OrderedActions.NOW;
        if (LinkRequestAdmission.admit(
                link, bytes, streams.log(), streams.router().limitCounters())) {
            stored = isRetained ? retain(store, message) : store.store(message, messageId);
        } else {
            warn("the queue of the log is full");
        }
        var unused = stored.whenComplete((done, failure) -> {
            link.addPendingBytes(-bytes);
            if (failure != null) {
                service.onStreamDeleted(streams.account());
                warn(String.valueOf(SessionException.of(failure).getMessage()));
            }
        });
        return true;
    }

    /** -1 if there is none. */
    private static int lastDigitOf(String text) {
        return text.isEmpty() ? -1 : Character.digit(text.charAt(text.length() - 1), 16);
    }

    /** A retained message may precede the first MQTT client of the account. It then creates the streams, and later messages wait behind it. */
    private synchronized CompletableFuture<?> retain(MqttStore store, ApplicationMessage message) {
        if (waiting.isEmpty() && streams.hasStream(MqttStore.RETAINED)) {
            return store.retain(message);
        }
        MemoryCharge charge = store.newCharge();
        if (!charge.tryResize(message.heapBytes() + (long) LinkRequestAdmission.REQUEST_BYTES)) {
            return CompletableFuture.failedFuture(SessionException.outOfMemory());
        }
        Runnable release = message.keep();
        CompletableFuture<Boolean> due = new CompletableFuture<>();
        CompletableFuture<?> stored = due.thenCompose(start -> store.retain(message));
        waiting.add(() -> {
            due.complete(true);
            release.run();
            charge.release();
        });
        if (waiting.size() == 1) {
            var unused = service.prepare(store, options).whenComplete((done, failure) -> writeWaiting());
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
                "an MQTT message of a linked server was not stored, so QoS 1 and 2 subscribers or later ones miss it: {} account={}",
                reason,
                streams.account());
    }
}
