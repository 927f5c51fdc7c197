package io.stanchion.node.cluster;

import io.stanchion.proto.peer.EntryPosition;
import io.stanchion.proto.peer.LogReport;
import io.stanchion.proto.peer.Member;
import io.stanchion.proto.peer.PeerStateReply;
import io.stanchion.proto.peer.Watermark;
import io.stanchion.raftsm.ratis.GroupMember;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** The other nodes, each of which remembers whom it has met as a real one does. */
public final class FakePeers implements VoterAdmission.Peers {
    final Map<String, Node> nodes = new ConcurrentHashMap<>();
    public final List<String> calls = new CopyOnWriteArrayList<>();

    /** The name under which it was asked last. */
    public String admitted = "";

    /** What the next readmissions come to; well, when there is nothing more. */
    public final Deque<String> refusals = new ArrayDeque<>();

    public Runnable onCall = () -> {};

    public static final class Node {
        public volatile boolean isUp = true;
        /** With which data directory it has met us. */
        public String metDirectoryId = "";

        /** Whether it was restored from a backup and waits for us. */
        public boolean isAwaitingUs;

        /** Whether its next answer is lost on the way. */
        public boolean losesAnswer;

        public String leader = "";
        public List<String> members = List.of();
        public boolean isCommitted = true;

        public LogReport log = LogReport.newBuilder()
                .setState(LogReport.State.UNUSABLE)
                .setEnd(EntryPosition.newBuilder().setIndex(-1))
                .build();
        /** Of the names in the Raft group. */
        public String ending = "";

        /** As the log has this node's; if empty, it is as those of the others. */
        public String ourRaftId = "";

        public String keyCheck = "";

        /** The greatest incarnation of which we have told it. */
        volatile long heardOf;

        /** The term in which we have told it that we are. */
        public volatile long heardOfTerm;

        /** So many questions before this one comes up. */
        public int upAfter;

        /** 0 while the mesh does not connect it. */
        long process;
    }

    /** Where they are looked for. */
    public final Map<String, GroupMember> reached = new ConcurrentHashMap<>();

    void reach(Collection<GroupMember> places) {
        reached.clear();
        places.forEach(place -> reached.put(place.nodeId(), place));
    }

    public Node node(String id) {
        return nodes.computeIfAbsent(id, unused -> new Node());
    }

    @Override
    public PeerStateReply peerState(String nodeId, String directoryId) throws IOException {
        calls.add("state " + nodeId);
        onCall.run();
        Node node = node(nodeId);
        if (!node.isUp || node.upAfter-- > 0) {
            throw new IOException("node " + nodeId + " cannot be reached");
        }
        if (node.metDirectoryId.isEmpty()) {
            node.metDirectoryId = directoryId;
        }
        if (node.losesAnswer) {
            node.losesAnswer = false;
            throw new IOException("node " + nodeId + " has not answered in time");
        }
        return group(node)
                .setDirectoryId("the one life of " + nodeId)
                .setKnown(!node.metDirectoryId.equals(directoryId))
                .setKeyCheck(node.keyCheck)
                .setAwaited(node.isAwaitingUs)
                .build();
    }

    private static PeerStateReply.Builder group(Node node) {
        return PeerStateReply.newBuilder()
                .setLog(node.log)
                .setLeader(node.leader)
                .setCommitted(node.isCommitted)
                .addAllMembers(node.members.stream()
                        .map(id -> Member.newBuilder()
                                .setNodeId(id)
                                .setHost("new-" + id)
                                .setPeerPort(4300)
                                .setRaftPort(4301)
                                .setRaftId(
                                        id.equals("a") && !node.ourRaftId.isEmpty() ? node.ourRaftId : id + node.ending)
                                .build())
                        .toList());
    }

    @Override
    public PeerStateReply exchangeWatermark(String nodeId, String directoryId, Watermark own) throws IOException {
        calls.add((own.getIncarnation() == 0 ? "ask " : "tell ") + nodeId);
        onCall.run();
        Node node = node(nodeId);
        if (!node.isUp || node.upAfter-- > 0) {
            throw new IOException("node " + nodeId + " cannot be reached");
        }
        long before = node.heardOf;
        node.heardOf = Math.max(before, own.getIncarnation());
        return group(node)
                .setWatermark(Watermark.newBuilder().setIncarnation(before).setTerm(node.heardOfTerm))
                .build();
    }

    @Override
    public long processOf(String nodeId) {
        return node(nodeId).process;
    }

    @Override
    public void removeVoter(String leader) throws IOException {
        answer("remove " + leader);
    }

    @Override
    public void addVoter(String leader, String raftId, boolean moved) throws IOException {
        admitted = raftId;
        answer((moved ? "move to " : "admit ") + leader);
    }

    private void answer(String call) throws IOException {
        calls.add(call);
        onCall.run();
        String refusal = refusals.poll();
        if (refusal != null) {
            throw new IOException(refusal);
        }
    }
}
