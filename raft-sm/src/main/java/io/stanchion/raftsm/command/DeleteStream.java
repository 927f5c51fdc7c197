package io.stanchion.raftsm.command;

import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.command.apply.ApplyContext;
import io.stanchion.raftsm.command.apply.Outcome;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.stream.Stream;

/** Deletes a stream with its messages and consumers. */
public record DeleteStream(String account, String name) implements Command {
    @Override
    public Outcome apply(ApplyContext context, MachineState state) {
        Stream stream = state.streams().get(account, name);
        if (stream == null) {
            return StreamReplies.NOT_FOUND;
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        state.deleteStream(stream, out);
        return StreamReplies.of(StreamReply.getDefaultInstance(), out);
    }
}
