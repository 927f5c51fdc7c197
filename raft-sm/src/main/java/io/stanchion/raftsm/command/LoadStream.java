package io.stanchion.raftsm.command;

import com.google.protobuf.ByteString;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.LoadLimits;
import io.stanchion.proto.PatternOverlapIndex;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.SourcePosition;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.LoadProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.budget.MemoryCost;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Stream;
import io.stanchion.raftsm.model.StreamLoad;
import io.stanchion.raftsm.model.Streams;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One step of a restore or an import of a stream. The stream is staged until the last step, so a load that fails changes nothing for clients.
 *
 * @param records those of the step, or the reference to a large message
 */
record LoadStream(StreamCommand command, BudgetOwner creator, ByteString records)
        implements Command, AppendLarge.Message {
    static String check(String name, LoadProto load) {
        boolean isValid = switch (load.getStepCase()) {
            case BEGIN ->
                load.getBegin().getConfig().getName().equals(name)
                        && load.getBegin().getConfig().getChannel().isEmpty();
            case MESSAGES -> isValid(load.getMessages());
            case REMOVE ->
                load.getRemove().getBoundsCount() % 2 == 0
                        && load.getRemove().getBoundsCount() <= 2 * LoadLimits.RANGES_MAX;
            case CONSUMER ->
                !load.getConsumer().getName().isEmpty()
                        && !JetStreamMemberState.filtersOf(load.getConsumer().getConfig())
                                .contains("")
                        && LoadLimits.hasValidPosition(load.getConsumer());
            case FINISH ->
                LoadLimits.areInRange(
                                load.getFinish().getLast(), load.getFinish().getLastTimeNanos())
                        && areValid(load.getFinish().getPositionsList());
            case REMOVE_CONSUMER, DISCARD -> true;
            case STEP_NOT_SET -> false;
        };
        return isValid ? "" : "a malformed step " + load.getStepCase() + " of a restore or an import";
    }

    private static boolean isValid(LoadProto.Messages step) {
        int count = StreamRecordCursor.count(step.getRun().getRecords());
        boolean isValid = count == step.getSequencesCount()
                && count == step.getTimesNanosCount()
                && count <= LoadLimits.MESSAGES_MAX;
        for (int i = 0; i < count && isValid; i++) {
            long previous = i == 0 ? step.getPrevious() : step.getSequences(i - 1);
            isValid = LoadLimits.checkMessage(previous, step.getSequences(i), step.getTimesNanos(i))
                    .isEmpty();
        }
        return isValid
                && areValid(step.getPositionsList())
                && StreamAppend.check(step.getRun()).isEmpty();
    }

    private static boolean areValid(List<SourcePosition> positions) {
        return positions.stream()
                .allMatch(each -> LoadLimits.areInRange(each.getIndex(), each.getSequence(), each.getTimeNanos()));
    }

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        LoadProto step = command.getLoad();
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        Stream staged = state.streams().staged().get(command.getAccount(), command.getName());
        if (step.hasBegin()) {
            return begin(staged, context, state, out);
        } else if (staged == null || staged.channel().id() != step.getStreamId()) {
            return StreamReplies.error(JetStreamError.RESTORE_FAILED.with(
                    "it was discarded, or another one has replaced it; start again"));
        }
        StreamLoad load = new StreamLoad(state, staged, out);
        load.touch();
        ApiError error = null;
        int removedRanges = 0;
        switch (step.getStepCase()) {
            case MESSAGES -> error = load.append(step.getMessages(), records);
            case REMOVE -> removedRanges = load.remove(step.getRemove());
            case CONSUMER ->
                error = load.putConsumer(step.getConsumer(), step.getRequester(), command.getSource(), context.term());
            case REMOVE_CONSUMER -> load.removeConsumer(step.getRemoveConsumer());
            case FINISH -> error = load.finish(step.getFinish());
            case DISCARD -> load.discard();
            case BEGIN, STEP_NOT_SET -> throw new IllegalStateException("an unchecked step of a load");
        }
        return error != null
                ? StreamReplies.error(error)
                : StreamReplies.of(
                        describe(staged).setRemovedRanges(removedRanges).build(), out);
    }

    /** A restore replaces an unfinished restore, so a client can try again at once. An import continues the same stream, and replaces any other. */
    private CommandResult begin(
            @Nullable Stream staged, EntryMetadata context, MachineState state, EffectCollector out) {
        LoadProto.Begin begin = command.getLoad().getBegin();
        Stream active = state.streams().get(command.getAccount(), command.getName());
        if (active != null) {
            return isSameImport(active)
                    ? StreamReplies.of(
                            describe(active)
                                    .setExisted(true)
                                    .setLoadedUntil(active.load().getLoadedUntil())
                                    .build(),
                            out)
                    : StreamReplies.error(JetStreamError.RESTORE_NAME_IN_USE.toProto());
        } else if (staged != null && isSameImport(staged)) {
            ApiError error = new StreamLoad(state, staged, out).configure(begin.getConfig());
            return error != null
                    ? StreamReplies.error(error)
                    : StreamReplies.of(describe(staged).build(), out);
        } else if (staged != null && staged.load().getImported() && begin.getCreatedNanos() == 0) {
            return StreamReplies.error(JetStreamError.STREAM_BEING_IMPORTED.toProto());
        } else if (staged != null) {
            new StreamLoad(state, staged, out).discard();
        }
        ApiError error = checkNew(begin.getConfig(), state);
        if (error != null) {
            return StreamReplies.error(error);
        }
        Stream created = state.streams().stage(command.getAccount(), begin, creator, context.index(), out);
        created.origins().authorize(command);
        return StreamReplies.of(describe(created).build(), out);
    }

    private boolean isSameImport(Stream stream) {
        return stream.load().getImported()
                && stream.info().getCreatedNanos()
                        == command.getLoad().getBegin().getCreatedNanos();
    }

    private @Nullable ApiError checkNew(StreamConfig config, MachineState state) {
        String account = command.getAccount();
        PatternOverlapIndex added = state.streams().addedSubjects(null, config);
        ApiError error = state.streams()
                .check(account, null, config, added, state.settings().jetStream());
        error = error != null ? error : state.bridge().check(account, null, config, added);
        long cost = MemoryCost.ofChannel(Streams.channelName(account, config.getName()), creator.user())
                + MemoryCost.ofStream(config);
        Refusal noMemory = state.budget().refusal(creator, cost);
        return error != null || noMemory == null ? error : JetStreamError.ofRefusal(noMemory);
    }

    private static StreamReply.Builder describe(Stream stream) {
        return StreamReplies.describe(stream).setStreamId(stream.channel().id());
    }

    @Override
    public Command with(ByteString other) {
        return new LoadStream(command, creator, other);
    }

    @Override
    public BudgetOwner owner(MachineState state) {
        return creator;
    }
}
