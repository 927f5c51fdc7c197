package io.stanchion.gateway.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.stanchion.proto.jetstream.ClusterInfo;
import io.stanchion.proto.jetstream.ConsumerInfo;
import io.stanchion.proto.jetstream.SequenceInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The configuration and the state of a consumer. */
public record ConsumerInfoJson(
        String streamName,
        String name,
        String created,
        ConsumerConfigJson config,
        Sequences delivered,
        Sequences ackFloor,
        @JsonInclude long numAckPending,
        @JsonInclude long numRedelivered,
        @JsonInclude int numWaiting,
        @JsonInclude long numPending,
        @Nullable RaftGroupInfoJson cluster,
        boolean pushBound,
        boolean paused,
        long pauseRemaining,
        String ts,
        List<GroupState> priorityGroups) {
    record GroupState(String group, String pinnedClientId, String pinnedTs) {
        /** As in nats-server, the first group stands for all. */
        static List<GroupState> of(ConsumerInfo info) {
            return info.getConfig().getPriorityGroupsList().stream()
                    .limit(1)
                    .map(group -> new GroupState(group, info.getPinId(), JsonTimes.format(info.getPinnedNanos())))
                    .toList();
        }
    }

    record Sequences(
            @JsonInclude long consumerSeq, @JsonInclude long streamSeq, String lastActive) {
        static Sequences of(SequenceInfo info) {
            long activeNanos = info.getLastActiveNanos();
            return new Sequences(
                    info.getConsumerSeq(), info.getStreamSeq(), activeNanos == 0 ? "" : JsonTimes.format(activeNanos));
        }
    }

    /** As in nats-server, a single node reports no cluster. */
    public static ConsumerInfoJson of(ConsumerInfo info, ClusterInfo cluster) {
        return new ConsumerInfoJson(
                info.getStream(),
                info.getName(),
                JsonTimes.format(info.getCreatedNanos()),
                ConsumerConfigJson.of(VersionMetadata.addTo(info.getConfig())),
                Sequences.of(info.getDelivered()),
                Sequences.of(info.getAckFloor()),
                info.getNumAckPending(),
                info.getNumRedelivered(),
                info.getNumWaiting(),
                info.getNumPending(),
                cluster.getReplicasCount() == 0 ? null : RaftGroupInfoJson.of(cluster),
                info.getPushBound(),
                info.getPauseRemainingNanos() > 0,
                info.getPauseRemainingNanos(),
                JsonTimes.now(),
                GroupState.of(info));
    }
}
