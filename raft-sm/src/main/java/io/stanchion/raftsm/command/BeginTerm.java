package io.stanchion.raftsm.command;

import io.stanchion.raftsm.model.MachineState;

/**
 * Lets the leader of this term deliver: first messages that an earlier leader may not have sent, then new messages.
 *
 * @param term of the proposing leader; 0 if unknown. The command has no effect if it is appended in a later term
 */
record BeginTerm(long term) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        if (!context.isOfTerm(term)) {
            return CommandResult.NOTHING;
        }
        return CommandResult.of(state.beginTerm(context.term(), context.timeNanos()));
    }
}
