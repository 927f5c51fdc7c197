package io.stanchion.node.admin;

import io.stanchion.node.admin.ChannelInventory.NotLeaderException;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.ChannelInfo;
import io.stanchion.proto.admin.ImportLimitsRequest;
import io.stanchion.raftsm.model.limits.ChannelLimits;
import io.stanchion.raftsm.model.limits.ReplicatedSettings;
import io.stanchion.raftsm.model.view.ChannelStatus;
import io.stanchion.raftsm.model.view.ReplicaView;

/** Reports the limits that will apply to the channels of an import, before the import creates them. */
final class ImportLimits {
    private ImportLimits() {}

    /** @throws NotLeaderException if the first leader has not replicated its settings yet; until then nothing seems to be limited */
    static void list(ImportLimitsRequest request, ReplicaView replica, AdminReply.Builder reply)
            throws NotLeaderException {
        ReplicatedSettings settings = replica.settings();
        if (settings.equals(ReplicatedSettings.NONE)) {
            throw new NotLeaderException();
        }
        for (String name : request.getChannelsList()) {
            String fullName = new QualifiedName(request.getAccount(), name).toString();
            ChannelStatus known = replica.channel(fullName);
            ChannelLimits limits = known == null ? replica.patternLimits().over(settings, fullName) : known.limits();
            reply.addChannels(ChannelInfo.newBuilder()
                    .setName(name)
                    .setChannelId(known == null ? 0 : known.id())
                    .setLimits(EffectiveLimits.of(limits.toProto())));
        }
        long ofAccount = replica.channels(0, Integer.MAX_VALUE).items().stream()
                .filter(channel -> QualifiedName.of(channel.name()).account().equals(request.getAccount()))
                .count();
        reply.setAccountChannels(ofAccount).setMaxChannels(settings.maxChannels());
    }
}
