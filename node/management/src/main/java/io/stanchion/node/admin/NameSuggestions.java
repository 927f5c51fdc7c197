package io.stanchion.node.admin;

import io.stanchion.proto.admin.Refused;
import io.stanchion.raftsm.model.view.ChannelStatus;
import io.stanchion.raftsm.model.view.ReplicaView;
import io.stanchion.raftsm.model.view.SessionStatus;
import java.util.List;

/** Says that a name is unknown, and which one may have been meant. */
final class NameSuggestions {
    private NameSuggestions() {}

    static AdminException unknownChannel(ReplicaView replica, String name) {
        List<String> known = replica.channels(0, ChannelInventory.LIST_MAX).items().stream()
                .map(ChannelStatus::name)
                .toList();
        String otherwise = known.isEmpty()
                ? "; there are no channels yet, the first message or subscription creates one"
                : "; \"stanchion channels\" shows those that exist";
        return new AdminException(
                Refused.UNKNOWN,
                "there is no channel \"" + name + "\"" + HumanFormat.didYouMean(name, known, otherwise));
    }

    static AdminException unknownClient(ReplicaView replica, String clientId) {
        List<String> known = replica.sessions(0, ChannelInventory.LIST_MAX).items().stream()
                .map(SessionStatus::clientId)
                .toList();
        return unknownClient(known, clientId);
    }

    static AdminException unknownClient(List<String> known, String clientId) {
        return new AdminException(
                Refused.UNKNOWN,
                "there is no client \"" + clientId + "\""
                        + HumanFormat.didYouMean(
                                clientId, known, "; \"stanchion clients\" shows those that are connected"));
    }
}
