package io.stanchion.node.system;

import io.stanchion.node.monitor.JsonRecords;
import io.stanchion.node.monitor.NodeInfo;

/** Answers {@code IDZ} with only the names of this node. */
final class IdzService implements SystemService {
    private final NodeInfo nodeInfo;

    IdzService(NodeInfo nodeInfo) {
        this.nodeInfo = nodeInfo;
    }

    @Override
    public String answer(SystemRequest request) {
        return JsonRecords.compact(new Idz(
                nodeInfo.names().serverName(),
                nodeInfo.clients().host(),
                nodeInfo.names().serverId()));
    }

    private record Idz(String name, String host, String id) {}
}
