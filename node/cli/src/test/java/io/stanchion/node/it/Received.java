package io.stanchion.node.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.nats.streaming.Message;
import io.nats.streaming.MessageHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.assertj.core.api.Assertions;

/** A message handler that remembers. */
final class Received implements MessageHandler {

    private final ConcurrentLinkedQueue<Message> messages = new ConcurrentLinkedQueue<>();

    @Override
    public void onMessage(Message message) {
        messages.add(message);
    }

    List<Message> all() {
        return List.copyOf(messages);
    }

    List<String> texts() {
        return messages.stream()
                .map(message -> new String(message.getData(), UTF_8))
                .toList();
    }

    /** The text of each stored message once, in the order of the channel. */
    List<String> textsBySequence() {
        Map<Long, String> texts = new TreeMap<>();
        messages.forEach(message -> texts.put(message.getSequence(), new String(message.getData(), UTF_8)));
        return List.copyOf(texts.values());
    }

    List<Long> sequences() {
        return messages.stream().map(Message::getSequence).toList();
    }

    /** For subscriptions with manual acks. An automatic ack is sent after the handler, so it would race with a close by the test. */
    void ackAll() throws IOException {
        for (Message message : messages) {
            message.ack();
        }
    }

    int count() {
        return messages.size();
    }

    /** Waits for exactly these texts in this order. */
    void awaitTexts(String... expected) {
        await().pollInterval(Duration.ofMillis(10))
                .untilAsserted(() -> Assertions.assertThat(texts()).containsExactly(expected));
    }

    /** As {@link #awaitTexts}, but accepts redeliveries. A node that dies can lose an ack, and then the message is delivered again. */
    void awaitTextsOnceOrMore(String... expected) {
        await().pollInterval(Duration.ofMillis(10))
                .untilAsserted(
                        () -> Assertions.assertThat(texts().stream().distinct()).containsExactly(expected));
    }

    void awaitCount(int expected) {
        await().pollInterval(Duration.ofMillis(10))
                .untilAsserted(() -> Assertions.assertThat(count()).isGreaterThanOrEqualTo(expected));
    }
}
