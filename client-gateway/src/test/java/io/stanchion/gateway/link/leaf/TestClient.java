package io.stanchion.gateway.link.leaf;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** A client of either side of a link. Interest and messages cross a link in order, so a marker proves that all before it has arrived. */
final class TestClient implements AutoCloseable {
    private static final AtomicInteger MARKERS = new AtomicInteger();
    private static final Duration ATTEMPT = Duration.ofSeconds(1);

    private final Connection nats;

    TestClient(Options.Builder options) throws Exception {
        nats = Nats.connect(options.build());
    }

    static Options.Builder options(int port) {
        return Options.builder()
                .server("nats://127.0.0.1:" + port)
                .connectionTimeout(TIMEOUT)
                .reportNoResponders()
                .noReconnect();
    }

    Connection nats() {
        return nats;
    }

    /** Answers each request with its subject. */
    Dispatcher serve(String subject) {
        return nats.createDispatcher(request ->
                        nats.publish(request.getReplyTo(), request.getSubject().getBytes(UTF_8)))
                .subscribe(subject);
    }

    /** Publishes to each subject, with the subject as payload. */
    void publish(String... subjects) {
        for (String subject : subjects) {
            nats.publish(subject, subject.getBytes(UTF_8));
        }
    }

    /**
     * Returns when this client's server knows the subscriptions of the other client, and the other client has received what this one has
     * published. The subjects used are {@code sync.*} and inboxes.
     */
    void syncWith(TestClient other) throws Exception {
        String marker = "sync." + MARKERS.incrementAndGet();
        Dispatcher responder = other.serve(marker);
        await().ignoreExceptions()
                .until(() -> nats.requestWithTimeout(marker, null, ATTEMPT).get() != null);
        other.nats.closeDispatcher(responder);
    }

    void awaitNoResponders(String subject) {
        await().untilAsserted(() -> assertThat(nats.requestWithTimeout(subject, null, ATTEMPT))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("503"));
    }

    /** The subjects of the messages that have arrived. */
    static List<String> received(Subscription subscription) throws InterruptedException {
        List<String> subjects = new ArrayList<>();
        while (subscription.getPendingMessageCount() > 0) {
            Message message = subscription.nextMessage(TIMEOUT);
            subjects.add(message.getSubject());
        }
        return subjects;
    }

    @Override
    @SuppressWarnings("try") // the library's close may be interrupted
    public void close() throws InterruptedException {
        nats.close();
    }
}
