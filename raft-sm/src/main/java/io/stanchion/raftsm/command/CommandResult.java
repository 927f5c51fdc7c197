package io.stanchion.raftsm.command;

import io.stanchion.proto.Refusals;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.EffectCollector;
import java.util.List;

/** The result of a command: the reply to its proposer, and the effects for the leader. */
record CommandResult(ReplyProto reply, List<Effect> effects) {
    static final CommandResult NOTHING = new CommandResult(ReplyProto.getDefaultInstance(), List.of());

    static CommandResult refused(Refusal.Code code) {
        return refused(Refusals.of(code));
    }

    static CommandResult refused(Refusal refusal) {
        return refused(ReplyProto.newBuilder().setRefusal(refusal).build());
    }

    /** For a reply that has details besides the refusal. */
    static CommandResult refused(ReplyProto reply) {
        return new CommandResult(reply, List.of());
    }

    static CommandResult of(EffectCollector out) {
        return of(ReplyProto.getDefaultInstance(), out);
    }

    static CommandResult of(ReplyProto reply, EffectCollector out) {
        return new CommandResult(reply, out.effects());
    }
}
