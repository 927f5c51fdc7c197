package io.stanchion.gateway.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.stanchion.proto.jetstream.ClusterInfo;
import io.stanchion.proto.jetstream.ReplicaInfo;
import java.util.List;

/** The Raft group, in the information about a stream or a consumer. */
public record RaftGroupInfoJson(String name, String leader, String leaderSince, List<Replica> replicas) {
    public record Replica(
            @JsonInclude String name,
            @JsonInclude boolean current,
            boolean offline,
            @JsonInclude long active,
            long lag,
            @JsonInclude String peer) {
        static Replica of(ReplicaInfo info) {
            return new Replica(
                    info.getName(),
                    info.getCurrent(),
                    info.getOffline(),
                    info.getActiveNanos(),
                    info.getLag(),
                    info.getPeer());
        }
    }

    public static RaftGroupInfoJson of(ClusterInfo cluster) {
        return new RaftGroupInfoJson(
                cluster.getName(),
                cluster.getLeader(),
                cluster.getLeaderSinceNanos() == 0 ? "" : JsonTimes.format(cluster.getLeaderSinceNanos()),
                cluster.getReplicasList().stream().map(Replica::of).toList());
    }
}
