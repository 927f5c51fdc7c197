package io.stanchion.node.peer;

import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.net.ClientAddresses;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.proto.jetstream.LeaderFrame;
import io.stanchion.proto.peer.MeshFrame;
import java.util.List;
import java.util.function.Consumer;

/** Meshes for tests that need one and don't look at it. */
public final class Meshes {
    private Meshes() {}

    /** Refuses everyone. */
    public static PeerMesh withoutPeers(String clusterId) {
        LocalIdentity self = new LocalIdentity(clusterId, "a", 1, ClientAddresses.NONE, MemoryPlan.ofWholeHeap());
        return new PeerMesh(
                self,
                new PeerChannels(PeerTls.OFF, List.of()),
                new Accounts(),
                hearing(urls -> {}),
                MeshSettings.defaults(Account.GLOBAL));
    }

    public static PeerMesh.Events hearing(Consumer<ClientAddresses> onChange) {
        return new PeerMesh.Events() {
            @Override
            public void onClientAddresses(ClientAddresses addresses) {
                onChange.accept(addresses);
            }

            @Override
            public void onAcks(String nodeId, MeshFrame frame) {}

            @Override
            public void onLeaderFrame(String nodeId, LeaderFrame frame) {}

            @Override
            public void onDrain(String nodeId, MeshFrame frame) {}
        };
    }
}
