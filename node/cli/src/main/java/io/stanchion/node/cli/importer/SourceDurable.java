package io.stanchion.node.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import io.stanchion.raftsm.model.ConsumerName;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A durable, or a durable queue group with all its members, as the monitoring endpoint of the old server shows it.
 *
 * @param pending how many of the messages up to {@code lastSent} are not acknowledged. The endpoint does not say which
 * @param ackInboxes of its members. Each subscription request gets a new one, and an offline durable keeps its last one
 */
record SourceDurable(
        ConsumerName name, long lastSent, long pending, int maxInFlight, int ackWaitSecs, Set<String> ackInboxes) {

    /** The durables among the subscriptions of a channel, sorted by name. */
    static List<SourceDurable> allOf(JsonNode subscriptions) {
        Map<ConsumerName, SourceDurable> durables = new TreeMap<>();
        for (JsonNode subscription : subscriptions) {
            if (subscription.path("is_durable").asBoolean()
                    || !subscription.path("durable_name").asText().isEmpty()) {
                SourceDurable member = of(subscription);
                durables.merge(member.name, member, SourceDurable::with);
            }
        }
        return List.copyOf(durables.values());
    }

    private static SourceDurable of(JsonNode subscription) {
        return new SourceDurable(
                nameOf(subscription),
                subscription.path("last_sent").asLong(),
                subscription.path("pending_count").asLong(),
                subscription.path("max_inflight").asInt(),
                subscription.path("ack_wait").asInt(),
                Set.of(subscription.path("ack_inbox").asText()));
    }

    /** The queue name of a durable group is {@code durable:group}, and only the group may contain further colons. */
    private static ConsumerName nameOf(JsonNode subscription) {
        String queue = subscription.path("queue_name").asText();
        int colon = queue.indexOf(':');
        return colon > 0
                ? ConsumerName.of("", queue.substring(0, colon), queue.substring(colon + 1))
                : ConsumerName.of(
                        subscription.path("client_id").asText(),
                        subscription.path("durable_name").asText(),
                        queue);
    }

    private SourceDurable with(SourceDurable member) {
        return new SourceDurable(
                name,
                Math.max(lastSent, member.lastSent),
                pending + member.pending,
                Math.max(maxInFlight, member.maxInFlight),
                Math.max(ackWaitSecs, member.ackWaitSecs),
                Stream.concat(ackInboxes.stream(), member.ackInboxes.stream()).collect(Collectors.toSet()));
    }

    /** As operators know it. */
    static String describe(ConsumerName name) {
        return name.queueGroup().isEmpty()
                ? "durable " + name.durableName() + " of client " + name.clientId()
                : "durable queue group " + name.durableName() + ":" + name.queueGroup();
    }
}
