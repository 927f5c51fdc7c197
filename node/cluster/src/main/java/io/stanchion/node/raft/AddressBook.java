package io.stanchion.node.raft;

import io.stanchion.raftsm.ratis.GroupMember;
import java.util.Collection;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeer;

/**
 * The present addresses of members, where discovery knows them. They take precedence over the addresses in the log: if a majority has
 * moved, no entry could be committed to correct those. A wrong address is safe, because each Raft request names its addressee. Thread-safe.
 */
public final class AddressBook {
    private volatile Map<String, GroupMember> byRaftId = Map.of();

    /** Replaces all addresses. Of two entries with the same peer ID, the later one counts. */
    public void replace(Collection<GroupMember> members) {
        byRaftId = members.stream()
                .collect(Collectors.toUnmodifiableMap(GroupMember::raftId, Function.identity(), (first, last) -> last));
    }

    /** The member that a peer of the log stands for, at its present address. */
    public GroupMember locate(RaftPeer peer) {
        GroupMember present = byRaftId.get(peer.getId().toString());
        return present != null ? present : GroupMember.of(peer);
    }

    RaftPeer relocate(RaftPeer peer) {
        GroupMember present = byRaftId.get(peer.getId().toString());
        return present != null ? present.toRaft() : peer;
    }
}
