package io.stanchion.raftsm.command;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.PatternOverlapIndex;
import io.stanchion.proto.StreamSources;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.ConsumerCommandReply;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.JetStreamMemberRecord;
import io.stanchion.proto.jetstream.PutConsumerProto;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.model.ConsumerConfigRules;
import io.stanchion.raftsm.model.ConsumerName;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.JetStreamMember;
import io.stanchion.raftsm.model.JetStreamMembers;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.SharedDurables;
import io.stanchion.raftsm.model.Stream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Creates a JetStream consumer, or updates the one that has this name. Repeating the same configuration succeeds. */
record PutConsumer(PutConsumerProto proto) implements Command {
    /** For the first check of the filters of a work queue. It is lower, because a node proposes up to 16 of these commands at a time, not 8. */
    private static final int QUICK_LOOKUPS_MAX = 10_000;

    static String check(PutConsumerProto proto) {
        boolean areFiltersValid =
                JetStreamMemberState.filtersOf(proto.getConfig()).stream().noneMatch(String::isEmpty);
        return proto.getName().isEmpty() || !areFiltersValid
                ? "a consumer without a name, or with an empty filter"
                : "";
    }

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Stream stream = state.streams().get(proto.getAccount(), proto.getStream());
        if (stream == null) {
            return refused(JetStreamError.STREAM_NOT_FOUND.toProto());
        }
        return isForCopy() ? CopyConsumers.put(proto, stream, context, state) : applyTo(stream, context, state);
    }

    private boolean isForCopy() {
        return StreamSources.isForCopy(proto.getConfig());
    }

    /** A mirror or a source repeats its request whenever it has missed a delivery. */
    private boolean isRestart() {
        return proto.getConfig().getSourcing();
    }

    CommandResult applyTo(Stream stream, EntryMetadata context, MachineState state) {
        JetStreamMembers members = JetStreamMembers.of(state, stream);
        int lookupsMax = proto.getFullOverlapCheck() ? PatternOverlapIndex.LOOKUPS_MAX : QUICK_LOOKUPS_MAX;
        ConsumerConfigRules rules = new ConsumerConfigRules(state, stream, members.all(), lookupsMax);
        String adjusted = proto.getPedantic() ? rules.adjustmentOf(proto.getConfig()) : "";
        if (!adjusted.isEmpty()) {
            return refused(JetStreamError.PEDANTIC.with(adjusted));
        }
        JetStreamMember known = members.get(proto.getName());
        ConsumerConfig config = rules.withDefaults(wantedFor(known));
        ConsumerName durable = SharedDurables.durableOf(stream, proto.getName());
        if (known != null && SharedDurables.isOfAnotherUser(known, proto.getRestrictedUser())) {
            return refused(JetStreamError.DURABLE_OF_ANOTHER_USER.toProto());
        } else if (known != null
                && known.config().equals(config)
                && !isCreationOfPlainEphemeral(stream)
                && !isRestart()) {
            return new CommandResult(success(stream, config, false), List.of());
        }
        ApiError error = known == null ? checkNew(rules, config) : checkUpdate(rules, known.config(), config);
        error = error != null || durable == null ? error : SharedDurables.check(stream, config);
        error = error != null || known != null ? error : SharedDurables.checkNewName(state, stream, config);
        if (error != null) {
            boolean isUndecided = !proto.getFullOverlapCheck() && error.equals(ConsumerConfigRules.TOO_MANY_FILTERS);
            return CommandResult.refused(
                    reply(ConsumerCommandReply.newBuilder().setError(error).setNeedsFullOverlapCheck(isUndecided)));
        } else if (known != null && mayBeBound(known.config(), config)) {
            return CommandResult.refused(reply(ConsumerCommandReply.newBuilder()
                    .setError(JetStreamError.CONSUMER_NAME_IN_USE.toProto())
                    .setDeliverSubject(known.config().getDeliverSubject())
                    .setDeliverGroup(known.config().getDeliverGroup())));
        }
        JetStreamMemberRecord wanted = JetStreamMemberRecord.newBuilder()
                .setName(proto.getName())
                .setConfig(config)
                .setRequester(proto.getRequester())
                .setSource(proto.getSource())
                .setUsed(durable != null)
                .setConfigured(durable != null)
                .build();
        Refusal noMemory = members.memoryRefusal(wanted);
        if (noMemory != null) {
            return CommandResult.refused(noMemory);
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        if (known == null && durable != null) {
            SharedDurables.create(state, stream, durable, wanted, out);
        } else if (known == null) {
            members.create(wanted, out);
        } else if (isRestart()) {
            members.restart(known, wanted, out);
        } else {
            members.update(known, wanted, out);
        }
        return CommandResult.of(success(stream, config, known == null || isRestart()), out);
    }

    private ReplyProto success(Stream stream, ConsumerConfig config, boolean isCreated) {
        ConsumerCommandReply.Builder reply = ConsumerCommandReply.newBuilder().setCreated(isCreated);
        if (proto.getConfig().getMaxAckPending() < 0 && config.getMaxAckPending() > 0) {
            reply.setLoweredMaxAckPending(config.getMaxAckPending());
        }
        return reply(isForCopy() ? reply.setName(proto.getName()).setStreamIdentity(stream.identity()) : reply);
    }

    /** A durable stays durable when an update leaves out the durable name, as some clients do. No update changes a pause. */
    private ConsumerConfig wantedFor(@Nullable JetStreamMember known) {
        if (known == null) {
            return proto.getConfig();
        }
        ConsumerConfig.Builder config =
                proto.getConfig().toBuilder().setPauseUntilNanos(known.config().getPauseUntilNanos());
        if (proto.getAction() != PutConsumerProto.Action.CREATE
                && !proto.getOnlyEphemeral()
                && config.getDurableName().isEmpty()) {
            config.setDurableName(known.config().getDurableName());
        }
        return config.build();
    }

    /** A single nats-server compares before it fills in the default threshold of an ephemeral, so it never finds such a request equal. Clients rely on that. */
    private boolean isCreationOfPlainEphemeral(Stream stream) {
        return proto.getAction() == PutConsumerProto.Action.CREATE
                && !proto.getClustered()
                && proto.getConfig().getDurableName().isEmpty()
                && proto.getConfig().getInactiveThresholdNanos() == 0
                && stream.config().getConsumerLimits().getInactiveThresholdNanos() == 0;
    }

    private @Nullable ApiError checkNew(ConsumerConfigRules rules, ConsumerConfig config) {
        if (proto.getAction() == PutConsumerProto.Action.UPDATE) {
            return JetStreamError.CONSUMER_DOES_NOT_EXIST.toProto();
        }
        return !isForCopy() && rules.isFull()
                ? JetStreamError.TOO_MANY_CONSUMERS.toProto()
                : rules.check(proto.getName(), config);
    }

    private @Nullable ApiError checkUpdate(ConsumerConfigRules rules, ConsumerConfig present, ConsumerConfig config) {
        if (proto.getAction() == PutConsumerProto.Action.CREATE) {
            return JetStreamError.CONSUMER_EXISTS.toProto();
        }
        ApiError error = rules.check(proto.getName(), config);
        return error != null ? error : ConsumerConfigRules.checkUpdate(present, config);
    }

    /** Apply does not know the subscribers, so the gateway must have looked for those of the present deliver subject. */
    private boolean mayBeBound(ConsumerConfig present, ConsumerConfig config) {
        String subject = present.getDeliverSubject();
        return !subject.equals(config.getDeliverSubject()) && !subject.equals(proto.getUnboundSubject());
    }

    static CommandResult refused(ApiError error) {
        return CommandResult.refused(reply(ConsumerCommandReply.newBuilder().setError(error)));
    }

    static ReplyProto reply(ConsumerCommandReply.Builder reply) {
        return ReplyProto.newBuilder().setConsumer(reply).build();
    }
}
