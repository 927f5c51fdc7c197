package io.stanchion.node.admin;

import io.stanchion.proto.admin.ConsumerInfo;
import io.stanchion.proto.admin.Refused;
import io.stanchion.raftsm.model.view.SubscriptionStatus;
import java.util.List;

/**
 * A durable or a queue group, as the log names it.
 *
 * @param clientId empty for a queue group
 * @param queueGroup empty for a durable of one client
 */
record DurableName(String clientId, String durableName, String queueGroup) {
    static DurableName of(SubscriptionStatus member) {
        String group = member.queueName();
        if (group.isEmpty()) {
            return new DurableName(member.clientId(), member.durableName(), "");
        }
        int colon = member.isDurable() ? group.indexOf(':') : -1; // no durable name of a group has a colon
        return new DurableName("", group.substring(0, Math.max(0, colon)), group.substring(colon + 1));
    }

    static DurableName of(ConsumerInfo consumer) {
        String clientId =
                consumer.getQueueGroup().isEmpty() ? consumer.getMembers(0).getClientId() : "";
        return new DurableName(clientId, consumer.getDurableName(), consumer.getQueueGroup());
    }

    /**
     * Resolves a name that an operator has typed.
     *
     * @param subscribed the names of all subscriptions of the channel
     * @param name a durable name, a queue group, or both with a colon in between
     * @param clientId empty if the name is enough
     */
    static DurableName find(List<DurableName> subscribed, String channel, String name, String clientId)
            throws AdminException {
        List<DurableName> all = subscribed.stream()
                .filter(known -> !known.shortName().isEmpty())
                .distinct()
                .toList();
        List<DurableName> meant = all.stream()
                .filter(known -> known.isCalled(name))
                .filter(known -> clientId.isEmpty() || known.clientId.equals(clientId))
                .toList();
        if (meant.isEmpty()) {
            List<String> names =
                    all.stream().map(DurableName::shortName).distinct().toList();
            throw new AdminException(
                    Refused.UNKNOWN,
                    "channel " + channel + " has no durable or queue group \"" + name + "\""
                            + (clientId.isEmpty() ? "" : " of client " + clientId)
                            + HumanFormat.didYouMean(
                                    name, names, "; \"stanchion durables " + channel + "\" shows what it has"));
        }
        if (meant.size() > 1) {
            throw new AdminException(
                    Refused.INVALID,
                    "\"" + name + "\" can mean "
                            + HumanFormat.list(
                                    meant.stream().map(DurableName::toString).toList())
                            + "; name the client, too, or write the queue group as DURABLE:GROUP");
        }
        return meant.get(0);
    }

    boolean isCalled(String name) {
        return shortName().equals(name) || durableName.equals(name) || queueGroup.equals(name);
    }

    /** Empty for a subscription that is neither durable nor shared. */
    String shortName() {
        return durableName.isEmpty() || queueGroup.isEmpty()
                ? durableName + queueGroup
                : durableName + ":" + queueGroup;
    }

    @Override
    public String toString() {
        return queueGroup.isEmpty()
                ? "durable " + durableName + " of client " + clientId
                : "queue group " + shortName();
    }
}
