package io.stanchion.raftsm.command;

import com.google.protobuf.ByteString;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.ProducerState;
import java.util.ArrayList;
import java.util.List;

/** Applies one log entry. Each batch is applied once; a duplicate gets the recorded reply. */
public final class BatchApplier {
    public static final Timing UNTIMED = new Timing() {
        @Override
        public void onApplied() {}

        @Override
        public ByteString addTo(ByteString reply) {
            return reply;
        }
    };

    private BatchApplier() {}

    /** Lets the caller measure the time of each command. The times are no part of the replicated state. */
    public interface Timing {
        /** Called after each command. */
        void onApplied();

        /** Called after each batch. Returns its reply with the times of its commands. */
        ByteString addTo(ByteString reply);
    }

    /**
     * Applies an entry deterministically: no clock, no randomness, no IO.
     *
     * @param term the Raft term of the entry
     * @param index the Raft index of the entry
     * @param entry as logged, {@code time_nanos} included; see {@link MachineState#advanceClock}
     * @throws IllegalStateException if the state is broken, or the entry did not pass {@link #check}: this node must
     *     stop
     */
    public static Result apply(long term, long index, Batch entry, MachineState state) {
        return apply(term, index, entry, state, new CommandCursor(term, index, List.of(), state), UNTIMED);
    }

    public static Result apply(
            long term, long index, Batch entry, MachineState state, CommandCursor cursor, Timing timing) {
        cursor.beginEntry(entry);
        if (entry.getMergedCount() == 0) {
            Result result = applyBatch(term, index, entry, state, cursor, timing::onApplied);
            return new Result(timing.addTo(result.reply), result.effects);
        }
        BatchReply.Builder replies = BatchReply.newBuilder();
        List<Effect> effects = new ArrayList<>();
        for (Batch batch : batchesOf(entry)) {
            Result result = applyBatch(term, index, batch, state, cursor, timing::onApplied);
            replies.addMerged(timing.addTo(result.reply));
            effects.addAll(result.effects);
        }
        return new Result(replies.build().toByteString(), effects);
    }

    /** The batches of an entry in order, each with the time of the entry. */
    public static List<Batch> batchesOf(Batch entry) {
        if (entry.getMergedCount() == 0) {
            return List.of(entry);
        }
        return entry.getMergedList().stream()
                .map(batch ->
                        batch.toBuilder().setTimeNanos(entry.getTimeNanos()).build())
                .toList();
    }

    private static Result applyBatch(
            long term, long index, Batch batch, MachineState state, CommandCursor cursor, Runnable afterCommand) {
        EntryMetadata context = new EntryMetadata(term, index, state.advanceClock(term, batch.getTimeNanos()));
        ProducerState gateway = state.producerState(batch.getGateway());
        long incarnation = batch.getIncarnation();
        if (gateway.isSuperseded(incarnation)) {
            return unapplied(BatchReply.newBuilder().setSuperseded(true).setKnownIncarnation(gateway.incarnation()));
        }
        long expected = gateway.expectedNumber(incarnation);
        if (batch.getNumber() == expected) {
            Result result = applyCommands(context, batch, state, cursor, afterCommand);
            gateway.applied(incarnation, expected, result.reply);
            return result;
        }
        ByteString known = batch.getNumber() < expected ? gateway.replyTo(batch.getNumber()) : null;
        return known != null
                ? new Result(known, List.of())
                : unapplied(BatchReply.newBuilder().setExpectedNumber(expected));
    }

    private static Result unapplied(BatchReply.Builder reply) {
        return new Result(reply.build().toByteString(), List.of());
    }

    private static Result applyCommands(
            EntryMetadata context, Batch batch, MachineState state, CommandCursor cursor, Runnable afterCommand) {
        BatchReplyBuilder replies = new BatchReplyBuilder();
        List<Effect> effects = new ArrayList<>();
        for (CommandProto proto : batch.getCommandsList()) {
            if (!cursor.tryBegin(proto)) {
                replies.add(
                        CommandResult.refused(Refusal.Code.MARKED_BY_OPERATOR).reply());
                afterCommand.run();
                continue;
            }
            Command command = CommandCodec.decode(proto);
            CommandResult outcome = applyUnlessStale(proto, command, batch, context, state);
            state.changeLog().index().commit();
            if (command.mayChange()) {
                state.comparison().changed();
            }
            replies.add(outcome.reply());
            effects.addAll(outcome.effects());
            cursor.endCommand();
            afterCommand.run();
        }
        return new Result(replies.build().toByteString(), effects);
    }

    private static CommandResult applyUnlessStale(
            CommandProto proto, Command command, Batch batch, EntryMetadata context, MachineState state) {
        if (!state.linkAssignments().admits(proto.getLinkEpoch())) {
            return CommandResult.refused(Refusal.Code.LINK_REASSIGNED);
        }
        return ReplacedSessionFilter.isForReplacedSession(proto, batch.getLate(), state)
                ? ReplacedSessionFilter.refuse()
                : SessionOwnershipCheck.apply(proto, command, context, state);
    }

    /** Returns why the entry must not enter the log, in one sentence; empty if the entry is valid. */
    public static String check(Batch entry) {
        return BatchValidator.check(entry, entry.toByteString());
    }

    /** @param reply a serialized BatchReply */
    public record Result(ByteString reply, List<Effect> effects) {}
}
