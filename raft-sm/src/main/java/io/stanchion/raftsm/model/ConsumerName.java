package io.stanchion.raftsm.model;

import io.stanchion.raftsm.budget.MemoryCost;
import java.util.Comparator;

/**
 * The name of a consumer within its channel.
 *
 * <p>A durable is found by its client and its durable name. A queue group is found by its own name and its durable
 * name, whichever client asks. A plain subscription that is not durable has neither name and is never looked up.
 *
 * @param clientId empty for a queue group, which belongs to no single client
 * @param durableName empty if the consumer ends with its last member
 * @param queueGroup empty for a plain subscription
 */
public record ConsumerName(String clientId, String durableName, String queueGroup) implements Comparable<ConsumerName> {
    public static final ConsumerName NONE = new ConsumerName("", "", "");

    private static final Comparator<ConsumerName> ORDER = Comparator.comparing(ConsumerName::clientId)
            .thenComparing(ConsumerName::durableName)
            .thenComparing(ConsumerName::queueGroup);

    /** The name that a client asks for; an empty {@code durableName} or {@code queueGroup} means none. */
    public static ConsumerName of(String clientId, String durableName, String queueGroup) {
        return new ConsumerName(queueGroup.isEmpty() ? clientId : "", durableName, queueGroup);
    }

    /** The memory for a new consumer of this name, without its members. */
    public long cost() {
        return cost(0);
    }

    long cost(long formerInboxBytes) {
        return MemoryCost.ofConsumer(clientId, durableName, queueGroup, formerInboxBytes);
    }

    @Override
    public int compareTo(ConsumerName other) {
        return ORDER.compare(this, other);
    }
}
