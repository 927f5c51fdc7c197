package io.stanchion.node.config;

import io.stanchion.node.config.ClusterConfig.Member;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of a node's configuration that commands need to reach the node.
 *
 * @param members as in {@link ClusterConfig}
 * @param isStandalone as in {@link ClusterConfig}
 * @param isPartition whether other clusters may have the same cluster ID
 * @param directory the data directory; ignored for a store in memory
 */
public record NodeContact(
        String clusterId,
        Member self,
        List<Member> members,
        boolean isStandalone,
        boolean isPartition,
        String listenHost,
        PeerSecurity security,
        NodeConfig.Store store,
        Path directory) {

    public static NodeContact of(NodeConfig config) {
        ClusterConfig cluster = config.cluster();
        return new NodeContact(
                config.streaming().clusterId(),
                cluster.self(),
                cluster.members(),
                cluster.isStandalone(),
                config.streaming().partitioning(),
                cluster.listenHost(),
                cluster.security(),
                config.store(),
                config.streaming().directory());
    }

    public NodeContact with(PeerSecurity renewed) {
        return new NodeContact(
                clusterId, self, members, isStandalone, isPartition, listenHost, renewed, store, directory);
    }

    /** Includes the secret of the cluster. File names are made absolute. */
    public void writeTo(DataOutput out) throws IOException {
        out.writeUTF(clusterId);
        write(self, out);
        out.writeInt(members.size());
        for (Member member : members) {
            write(member, out);
        }
        out.writeBoolean(isStandalone);
        out.writeBoolean(isPartition);
        out.writeUTF(listenHost);
        security.writeTo(out);
        out.writeUTF(store.name());
        out.writeUTF(directory.toAbsolutePath().toString());
    }

    /**
     * Reads what {@link #writeTo} has written.
     *
     * @throws IOException if the input ends early
     */
    public static NodeContact readFrom(DataInput in) throws IOException {
        String clusterId = in.readUTF();
        Member self = readMember(in);
        List<Member> members = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            members.add(readMember(in));
        }
        return new NodeContact(
                clusterId,
                self,
                members,
                in.readBoolean(),
                in.readBoolean(),
                in.readUTF(),
                PeerSecurity.readFrom(in),
                NodeConfig.Store.valueOf(in.readUTF()),
                Path.of(in.readUTF()));
    }

    private static void write(Member member, DataOutput out) throws IOException {
        out.writeUTF(member.nodeId());
        out.writeUTF(member.host());
        out.writeInt(member.peerPort());
        out.writeInt(member.raftPort());
    }

    private static Member readMember(DataInput in) throws IOException {
        return new Member(in.readUTF(), in.readUTF(), in.readInt(), in.readInt());
    }
}
