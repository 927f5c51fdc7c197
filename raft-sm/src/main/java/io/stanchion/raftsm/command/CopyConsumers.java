package io.stanchion.raftsm.command;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.SourceNames;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.PutConsumerProto;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.raftsm.model.JetStreamMember;
import io.stanchion.raftsm.model.JetStreamMembers;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.SharedDurables;
import io.stanchion.raftsm.model.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates the consumer that a mirror or a source of another account or server asks for. The request always has the same name, and asks for no
 * acks. A stream that removes consumed messages makes it a durable with acks, and any other stream makes it a new ephemeral each time.
 */
final class CopyConsumers {
    private static final long HEARTBEAT_NANOS = 1_000_000_000L;

    private CopyConsumers() {}

    static CommandResult put(PutConsumerProto request, Stream stream, EntryMetadata context, MachineState state) {
        if (!request.getStreamIdentity().isEmpty()
                && !request.getStreamIdentity().equals(stream.identity())) {
            return PutConsumer.refused(JetStreamError.STREAM_IDENTITY_MISMATCH.with(stream.identity()));
        }
        PutConsumerProto.Builder put = request.toBuilder();
        ConsumerConfig.Builder config = put.getConfigBuilder();
        boolean hasStableName =
                config.getDirect() && config.getSourcing() && !config.getName().isEmpty();
        if (hasStableName && stream.config().getRetention() == StreamConfig.Retention.LIMITS) {
            String name = request.getName() + "-"
                    + SourceNames.hash(context.timeNanos() + " " + context.index() + " " + config.getDeliverSubject());
            put.setName(name);
            config.setName(name);
        } else if (hasStableName) {
            makeDurable(config, JetStreamMembers.of(state, stream).get(request.getName()));
        }
        return SharedDurables.durableOf(stream, put.getName()) == null
                ? new PutConsumer(put.build()).applyTo(stream, context, state)
                : PutConsumer.refused(JetStreamError.NOT_SUPPORTED.with(
                        "a durable of NATS Streaming as the consumer of a mirror or a source"));
    }

    private static void makeDurable(ConsumerConfig.Builder config, @Nullable JetStreamMember known) {
        config.setDirect(false)
                .setDurableName(config.getName())
                .setAckPolicy(ConsumerConfig.AckPolicy.ACK_FLOW_CONTROL)
                .setFlowControl(true)
                .setIdleHeartbeatNanos(HEARTBEAT_NANOS)
                .setMaxDeliver(-1)
                .clearAckWaitNanos()
                .clearBackoffNanos()
                .clearInactiveThresholdNanos();
        if (known != null) { // it continues at its ack floor, wherever the request starts
            ConsumerConfig present = known.config();
            config.setDeliverPolicyValue(present.getDeliverPolicyValue())
                    .setOptStartSeq(present.getOptStartSeq())
                    .clearOptStartTimeNanos();
            if (present.hasOptStartTimeNanos()) {
                config.setOptStartTimeNanos(present.getOptStartTimeNanos());
            }
        }
    }
}
