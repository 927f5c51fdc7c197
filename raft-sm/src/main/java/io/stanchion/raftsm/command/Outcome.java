package io.stanchion.raftsm.command;

import io.stanchion.proto.Refusals;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.EffectCollector;
import java.util.List;

/** The result of a command: the reply to its proposer, and the effects for the leader. */
record Outcome(ReplyProto reply, List<Effect> effects) {
    static final Outcome NOTHING = new Outcome(ReplyProto.getDefaultInstance(), List.of());

    static Outcome refused(Refusal.Code code) {
        return refused(Refusals.of(code));
    }

    static Outcome refused(Refusal refusal) {
        return refused(ReplyProto.newBuilder().setRefusal(refusal).build());
    }

    /** For a reply that has details besides the refusal. */
    static Outcome refused(ReplyProto reply) {
        return new Outcome(reply, List.of());
    }

    static Outcome of(EffectCollector out) {
        return of(ReplyProto.getDefaultInstance(), out);
    }

    static Outcome of(ReplyProto reply, EffectCollector out) {
        return new Outcome(reply, out.effects());
    }
}
