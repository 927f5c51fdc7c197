package io.stanchion.node.cluster;

import io.stanchion.node.config.ClusterConfig;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.raftsm.ratis.GroupMember;
import java.util.List;

/** The members as the configuration file lists them. They bootstrap a new cluster; afterwards the Raft log is authoritative. */
public final class ConfiguredMembers {
    private ConfiguredMembers() {}

    /** Every member that the file lists, this node included. */
    public static List<GroupMember> all(NodeConfig config) {
        return config.cluster().members().stream()
                .map(ConfiguredMembers::member)
                .toList();
    }

    /** This node, with its configured address. */
    public static GroupMember self(NodeConfig config) {
        return member(config.cluster().self());
    }

    private static GroupMember member(ClusterConfig.Member member) {
        return new GroupMember(member.nodeId(), member.host(), member.peerPort(), member.raftPort());
    }
}
