package io.stanchion.node.cluster;

import io.stanchion.proto.peer.PeerStateReply;
import io.stanchion.raftsm.ratis.GroupMember;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * The addresses of the other nodes. There are three sources; a later one takes precedence: the configuration file, this node's Raft log,
 * and members reported by a node that sees a leader. Such reports are dropped as soon as this node's own log advances. With auto configuration,
 * discovery adds members, and corrects the addresses of all three. Thread-safe.
 */
public final class PeerAddresses {
    private final String selfId;
    private final Map<String, GroupMember> inFile;
    private final Consumer<Collection<GroupMember>> onChange;
    private final Lock changing = new ReentrantLock();
    private volatile Map<String, GroupMember> inLog = Map.of();
    private volatile Map<String, GroupMember> reported = Map.of();
    private volatile Map<String, GroupMember> discovered = Map.of();

    /** The result of {@link #members}, cached because the leader reads it for each log entry. */
    private volatile List<String> members;

    /**
     * @param inFile all nodes in the configuration file; this node may be among them
     * @param onChange receives the new addresses of all other nodes after a change; calls do not overlap
     */
    public PeerAddresses(String selfId, Collection<GroupMember> inFile, Consumer<Collection<GroupMember>> onChange) {
        this.selfId = selfId;
        this.inFile = byId(inFile);
        this.onChange = onChange;
        this.members = all();
    }

    private static Map<String, GroupMember> byId(Collection<GroupMember> members) {
        Map<String, GroupMember> byId = new LinkedHashMap<>();
        members.forEach(member -> byId.put(member.nodeId(), member));
        return byId;
    }

    /** IDs of the nodes in the configuration. */
    List<String> inFile() {
        return withoutSelf(inFile.keySet());
    }

    /** IDs of all other nodes that any of the sources names. */
    public List<String> all() {
        return withoutSelf(everywhere().keySet());
    }

    /** IDs of the other members according to the log; while the log lists none, those of all known nodes. */
    public List<String> members() {
        return members;
    }

    private List<String> withoutSelf(Set<String> ids) {
        return ids.stream().filter(id -> !id.equals(selfId)).toList();
    }

    /** The members that another node has reported; empty if there is no report, or the log has advanced since. */
    List<GroupMember> reportedMembers() {
        return List.copyOf(reported.values());
    }

    /** Addresses of the other nodes, as far as they are known. */
    public List<GroupMember> addresses() {
        return everywhere().values().stream()
                .filter(peer -> !peer.nodeId().equals(selfId))
                .toList();
    }

    /** Addresses of the other members of the group. */
    public List<GroupMember> memberAddresses() {
        Set<String> ids = Set.copyOf(members());
        return addresses().stream().filter(peer -> ids.contains(peer.nodeId())).toList();
    }

    private Map<String, GroupMember> everywhere() {
        Map<String, GroupMember> all = new LinkedHashMap<>(inFile);
        all.putAll(inLog);
        all.putAll(reported);
        discovered.forEach((id, peer) -> all.merge(id, peer, PeerAddresses::relocated));
        return all;
    }

    /** A discovered address is that of one peer ID. The node may have returned under another ID, at another address. */
    private static GroupMember relocated(GroupMember known, GroupMember discovered) {
        return known.raftId().equals(discovered.raftId()) ? discovered : known;
    }

    /** Adopts the members that discovery knows, at their present addresses. */
    public void discover(Collection<GroupMember> members) {
        change(() -> discovered = byId(members));
    }

    /** Adopts the members from this node's log. An empty list changes nothing. */
    public void follow(Collection<GroupMember> members) {
        if (!members.isEmpty()) {
            change(() -> {
                inLog = byId(members);
                reported = Map.of();
            });
        }
    }

    /**
     * Adopts the members that another node has reported. A node without a leader may have an old list, so its report only adds members that
     * no other source names.
     */
    void learn(PeerStateReply reply) {
        if (reply.getMembersCount() > 0) {
            change(() -> {
                Map<String, GroupMember> known = everywhere();
                Map<String, GroupMember> more = new LinkedHashMap<>(reported);
                reply.getMembersList().stream()
                        .map(GroupMember::of)
                        .filter(member -> !reply.getLeader().isEmpty() || !known.containsKey(member.nodeId()))
                        .forEach(member -> more.put(member.nodeId(), member));
                reported = more;
            });
        }
    }

    private void change(Runnable change) {
        changing.lock();
        try {
            List<GroupMember> before = addresses();
            change.run();
            members = inLog.isEmpty() ? all() : withoutSelf(inLog.keySet());
            List<GroupMember> after = addresses();
            if (!after.equals(before)) {
                onChange.accept(after);
            }
        } finally {
            changing.unlock();
        }
    }
}
