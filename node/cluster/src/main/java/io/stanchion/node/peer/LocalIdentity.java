package io.stanchion.node.peer;

import io.stanchion.gateway.net.ClientAddresses;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.proto.peer.ClientUrls;
import io.stanchion.proto.peer.Hello;

/**
 * The identity that this node announces to its peers.
 *
 * @param process a number that is different at each start of the process
 * @param clients where clients can connect; empty while they can't
 */
public record LocalIdentity(String clusterId, String nodeId, long process, ClientAddresses clients, MemoryPlan memory) {
    LocalIdentity withClients(ClientAddresses addresses) {
        return new LocalIdentity(clusterId, nodeId, process, addresses, memory);
    }

    public Hello hello() {
        PeerVersion program = PeerVersion.own(memory);
        return Hello.newBuilder()
                .setProtocol(PeerProtocol.VERSION)
                .setVersion(program.version())
                .setFeatureLevel(program.featureLevel())
                .setHeapBytes(program.heapBytes())
                .setClusterId(clusterId)
                .setNodeId(nodeId)
                .setProcess(process)
                .setWallNanos(WallClock.nanos())
                .setClientUrls(clientUrlsProto())
                .build();
    }

    ClientUrls clientUrlsProto() {
        return ClientUrls.newBuilder()
                .addAllUrls(clients.nats())
                .addAllWebSocketUrls(clients.webSocket())
                .build();
    }

    /** Parses the addresses that a peer has announced. */
    public static ClientAddresses addresses(ClientUrls urls) {
        return new ClientAddresses(urls.getUrlsList(), urls.getWebSocketUrlsList());
    }
}
