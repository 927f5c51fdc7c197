package io.stanchion.raftsm.transport;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.Timestamp;

/** For each follower, the send time of the latest request in which it accepted this server as its leader. Thread-safe. */
final class LeaseConfirmations {
    private final Map<RaftPeerId, Timestamp> sendTimes = new ConcurrentHashMap<>();

    void onReply(RaftPeerId follower, AppendResult result, Timestamp sent) {
        if (result != AppendResult.NOT_LEADER) {
            sendTimes.merge(follower, sent, Timestamp::latest); // heartbeats overtake entries
        }
    }

    boolean hasMajority(RaftPeerId leader, Collection<RaftPeer> voters, Timestamp after) {
        long confirmed = voters.stream()
                .map(RaftPeer::getId)
                .filter(id ->
                        id.equals(leader) || sendTimes.getOrDefault(id, after).compareTo(after) > 0)
                .count();
        return 2 * confirmed > voters.size();
    }
}
