package io.stanchion.node.operate;

import io.stanchion.proto.operate.Refused;
import io.stanchion.raftsm.model.ChannelFacts;
import io.stanchion.raftsm.model.ReplicaView;
import io.stanchion.raftsm.model.SessionFacts;
import java.util.List;

/** Says that a name is unknown, and which one may have been meant. */
final class Names {
    private Names() {}

    static RefusedException unknownChannel(ReplicaView replica, String name) {
        List<String> known = replica.channels(0, Inventory.LIST_MAX).items().stream()
                .map(ChannelFacts::name)
                .toList();
        String otherwise = known.isEmpty()
                ? "; there are no channels yet, the first message or subscription creates one"
                : "; \"stanchion channels\" shows those that exist";
        return new RefusedException(
                Refused.UNKNOWN, "there is no channel \"" + name + "\"" + Words.didYouMean(name, known, otherwise));
    }

    static RefusedException unknownClient(ReplicaView replica, String clientId) {
        List<String> known = replica.sessions(0, Inventory.LIST_MAX).items().stream()
                .map(SessionFacts::clientId)
                .toList();
        return unknownClient(known, clientId);
    }

    static RefusedException unknownClient(List<String> known, String clientId) {
        return new RefusedException(
                Refused.UNKNOWN,
                "there is no client \"" + clientId + "\""
                        + Words.didYouMean(clientId, known, "; \"stanchion clients\" shows those that are connected"));
    }
}
