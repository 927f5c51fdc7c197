package io.stanchion.systemtests.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What a client has received and acknowledged. Where nats-server is wrong, it is no oracle, and an excuse could hide a lost, stuck or repeated
 * message. The counters of a consumer are therefore also compared with this ledger. Used by one thread.
 */
final class DeliveryLedger {
    private final List<JetStreamFrame> deliveries = new ArrayList<>();
    private final Set<Settled> settled = new HashSet<>();

    private final Map<String, Filters> filters = new TreeMap<>();

    private record Settled(String consumer, long sequence) {}

    /** @param since the last sequence when the consumer got these patterns. Its deliver policy skips no later message between two deliveries */
    private record Filters(List<String> patterns, long since) {
        boolean match(String subject) {
            return patterns.stream()
                    .anyMatch(pattern -> subject.matches(
                            pattern.replace(".", "\\.").replace("*", "[^.]+").replace(">", ".+")));
        }
    }

    private static String consumerOf(JetStreamFrame delivery) {
        return delivery.reply().split("\\.", -1)[3];
    }

    private Stream<JetStreamFrame> deliveriesOf(String consumer) {
        return deliveries.stream().filter(delivery -> consumerOf(delivery).equals(consumer));
    }

    /** Empty if the consumer has made fewer deliveries. */
    Optional<JetStreamFrame> delivery(String consumer, int age) {
        return deliveriesOf(consumer)
                .sorted(Comparator.comparingLong(JetStreamFrame::consumerSequence)
                        .reversed())
                .skip(age)
                .findFirst();
    }

    void onObserved(JsonNode info, long lastSequence) {
        List<String> patterns = new ArrayList<>();
        info.at("/config/filter_subjects").forEach(pattern -> patterns.add(pattern.asText()));
        if (patterns.isEmpty()) {
            patterns.add(info.at("/config/filter_subject").asText(">"));
        }
        filters.merge(
                info.path("name").asText(),
                new Filters(patterns, lastSequence),
                (known, present) -> known.patterns.equals(patterns) ? known : present);
    }

    void onDelivery(JetStreamFrame delivery) {
        deliveries.add(delivery);
    }

    void onAck(JetStreamFrame delivery, String body, JsonNode consumerInfo) {
        if (body.matches("\\+(ACK|NXT|TERM).*")) {
            boolean isCumulative =
                    consumerInfo.at("/config/ack_policy").asText().equals("all");
            for (long each = isCumulative ? 1 : delivery.sequence(); each <= delivery.sequence(); each++) {
                settled.add(new Settled(consumerOf(delivery), each));
            }
        }
    }

    void onExhausted(JsonNode advisory) {
        settled.add(new Settled(
                advisory.path("consumer").asText(), advisory.path("stream_seq").asLong()));
    }

    /** These consumers are deleted or reset. */
    void forget(Predicate<String> consumers) {
        deliveries.removeIf(delivery -> consumers.test(consumerOf(delivery)));
        filters.keySet().removeIf(consumers);
        settled.removeIf(message -> consumers.test(message.consumer));
    }

    /**
     * Describes the wrong counters in the information about a consumer, by their names.
     *
     * @param stored the subjects of the messages in the stream, by sequence
     */
    Map<String, String> audit(JsonNode info, Map<Long, String> stored) {
        String name = info.path("name").asText();
        JsonNode config = info.path("config");
        boolean hasAcks = !config.path("ack_policy").asText().equals("none");
        TreeSet<Long> delivered =
                new TreeSet<>(deliveriesOf(name).map(JetStreamFrame::sequence).toList());
        List<Long> unacknowledged = delivered.stream()
                .filter(sequence ->
                        hasAcks && stored.containsKey(sequence) && !settled.contains(new Settled(name, sequence)))
                .toList();
        Filters wanted = Objects.requireNonNull(filters.get(name));
        List<Long> matching = stored.entrySet().stream()
                .filter(message -> wanted.match(message.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        long position = delivered.isEmpty() ? info.at("/delivered/stream_seq").asLong() : delivered.last();
        List<Long> undelivered =
                matching.stream().filter(sequence -> sequence > position).toList();

        Map<String, String> faults = new TreeMap<>();
        if (info.path("num_ack_pending").asInt() != unacknowledged.size()) {
            faults.put("audit/" + name + "/num_ack_pending", info.path("num_ack_pending") + " for " + unacknowledged);
        }
        long floor = info.at("/ack_floor/stream_seq").asLong();
        if (unacknowledged.stream().anyMatch(sequence -> sequence <= floor)) {
            faults.put("audit/" + name + "/ack_floor", floor + " for " + unacknowledged);
        }
        matching.stream()
                .filter(sequence -> sequence > wanted.since
                        && sequence < position
                        && delivered.lower(sequence) != null
                        && !delivered.contains(sequence))
                .forEach(sequence -> faults.put("audit/" + name + "/skipped", "message " + sequence));
        long selectedUntil = config.path("deliver_policy").asText().startsWith("last") ? wanted.since : 0;
        int pending = info.path("num_pending").asInt();
        if (pending > undelivered.size()
                || pending
                        < undelivered.stream()
                                .filter(sequence -> sequence > selectedUntil)
                                .count()) {
            faults.put("audit/" + name + "/num_pending", info.path("num_pending") + " for " + undelivered);
        }
        return faults;
    }
}
