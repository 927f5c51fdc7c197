package io.stanchion.node.system;

import io.stanchion.node.monitor.NodeInfo;
import io.stanchion.node.monitor.RecordJsonWriter;

/** Answers {@code IDZ} with only the names of this node. */
record IdzService(NodeInfo nodeInfo) implements SystemService {
    @Override
    public String answer(SystemRequest request) {
        return RecordJsonWriter.compact(new Idz(
                nodeInfo.names().serverName(),
                nodeInfo.clients().host(),
                nodeInfo.names().serverId()));
    }

    private record Idz(String name, String host, String id) {}
}
