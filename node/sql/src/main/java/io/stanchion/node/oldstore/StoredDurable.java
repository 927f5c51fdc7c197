package io.stanchion.node.oldstore;

import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ImportDurableProto;
import io.stanchion.proto.filestore.SubState;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.util.function.Consumer;

/**
 * A durable, or a durable queue group, of the old store.
 *
 * @param clientId empty for a queue group
 * @param queueGroup empty for a plain durable
 * @param pending sent and not acknowledged
 */
public record StoredDurable(
        String clientId,
        String durableName,
        String queueGroup,
        long lastSent,
        SequenceRanges pending,
        int maxInFlight,
        int ackWaitSecs) {

    /** Whether a subscription outlives its client. Older versions did not set the flag for plain durables. */
    public static boolean isDurable(SubState state) {
        return state.getIsDurable() || !state.getDurableName().isEmpty();
    }

    /** Tells the operator about the subscriptions of a channel that are not durable, if there are any. */
    public static void noteOthers(long count, Consumer<String> notes) {
        if (count > 0) {
            notes.accept(count + (count == 1 ? " subscription is" : " subscriptions are")
                    + " not durable, and not moved: the clients subscribe again");
        }
    }

    public CommandProto toCommand(QualifiedName channel) {
        return CommandProto.newBuilder()
                .setImportDurable(ImportDurableProto.newBuilder()
                        .setChannel(channel.toString())
                        .setClientId(
                                clientId.isEmpty() ? "" : new QualifiedName(channel.account(), clientId).toString())
                        .setDurableName(durableName)
                        .setQueueGroup(queueGroup)
                        .setLastSent(lastSent)
                        .addAllPending(pending.toPairs())
                        .setMaxInFlight(maxInFlight)
                        .setAckWaitSecs(ackWaitSecs))
                .build();
    }

    /** As operators know it. */
    public String name() {
        return queueGroup.isEmpty()
                ? "durable " + durableName + " of client " + clientId
                : "durable queue group " + durableName + ":" + queueGroup;
    }
}
