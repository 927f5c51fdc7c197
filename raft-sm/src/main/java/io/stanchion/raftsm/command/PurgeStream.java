package io.stanchion.raftsm.command;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Stream;

/** Removes messages from a stream. One entry removes a limited number; the reply says whether the proposer must ask again. */
record PurgeStream(String account, String name, PurgeProto request) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Stream stream = state.streams().get(account, name);
        if (stream == null
                || (request.hasResume()
                        && request.getResume().getChannelId()
                                != stream.channel().id())) {
            return StreamReplies.NOT_FOUND;
        } else if (stream.config().getSealed()) {
            return StreamReplies.SEALED;
        } else if (stream.config().getDenyPurge()) {
            return StreamReplies.error(JetStreamError.PURGE_NOT_PERMITTED.toProto());
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        return StreamReplies.of(stream.purge(request, out), out);
    }
}
