package io.stanchion.node.cluster.discovery;

import io.stanchion.gateway.core.MessageBus;
import io.stanchion.node.config.DiscoveryConfig;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.type.HostPort;
import io.stanchion.node.lifecycle.NodeEventListener;
import io.stanchion.node.peer.AdminCalls;
import io.stanchion.node.raft.RaftNode;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.DataDirectory.Stage;
import io.stanchion.proto.peer.Member;
import io.stanchion.proto.peer.NodeReport;
import io.stanchion.raftsm.ratis.GroupMember;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the other nodes of a cluster without a list of peers. This node exchanges reports with its seeds, with members that it is not
 * connected to, and with each address that a report or an external NATS server names. Caller and callee both learn of the other, so it is
 * enough that one of them knows an address. A node with a list of peers only answers.
 *
 * <p>Thread-safe. One lock covers the answer to a report and the decision to found a cluster. So of two candidates that reach each other,
 * either the callee has seen the caller before it decides, or the caller learns of the new cluster.
 */
public final class Discovery implements AutoCloseable {
    /** The interval for {@link #poll}. */
    public static final long POLL_MILLIS = 200;

    private static final Logger log = LoggerFactory.getLogger(Discovery.class);
    private static final int POLLS_PER_ANNOUNCEMENT = 5;

    private final DiscoveryConfig settings;
    private final List<GroupMember> configured;
    private final GroupMember self;
    private final DataDirectory data;
    private final RaftNode raft;
    private final Links links;
    private final NodeEventListener events;
    private final DiscoveryDialler dialer;
    private final KnownCluster cluster;
    private final FoundingRule founding;
    private final DiscoveredNodes sightings = new DiscoveredNodes();
    private final AddressHints<HostPort> reported = new AddressHints<>();
    private volatile @Nullable AddressAnnouncer announcements;
    private volatile long searchNanos = System.nanoTime();
    private volatile String warning = "";
    private long polls;
    private String foreignGroupId = "";
    private boolean isStopped;
    private boolean hasGivenWay;

    /**
     * The connections to the other nodes.
     *
     * @param isConnected whether the mesh is connected to a node, given its ID
     * @param onMembers receives the members at their present addresses after each change
     * @param rebuildAdvice what empty nodes should tell their operator; normally empty
     */
    public record Links(
            AdminCalls calls,
            Predicate<String> isConnected,
            Consumer<List<GroupMember>> onMembers,
            Supplier<String> rebuildAdvice) {}

    /** @param configured the members in the configuration, this node included */
    public Discovery(
            NodeConfig config,
            List<GroupMember> configured,
            DataDirectory data,
            RaftNode raft,
            Links links,
            NodeEventListener events) {
        this.settings = config.cluster().discovery();
        this.configured = configured;
        this.self = configured.stream()
                .filter(member -> member.nodeId().equals(data.nodeId()))
                .findFirst()
                .orElseThrow();
        this.data = data;
        this.raft = raft;
        this.links = links;
        this.events = events;
        this.dialer = new DiscoveryDialler(this::exchange, this::isLinked);
        this.cluster = new KnownCluster(data.root(), this::onMembers);
        this.founding = new FoundingRule(settings, data::directoryId, dialer, sightings);
    }

    /** Whether this node uses auto configuration. */
    public boolean isOn() {
        return settings.isOn();
    }

    /**
     * Reads what an earlier start has learned. Call this before the peer port opens.
     *
     * @throws IOException if this node has given way to another cluster
     */
    public synchronized void open() throws IOException {
        SplitBrainResolver.refuseIfMarked(data.root());
        if (isOn() && (data.hasLog() || !isNewcomer())) {
            cluster.resume();
            if (cluster.members().isEmpty()) {
                resumeFromLog();
            }
        }
    }

    /** A node that had a list of peers until now must report its cluster from the start, or a candidate would found another. */
    private void resumeFromLog() throws IOException {
        List<GroupMember> members;
        try {
            members = data.members();
        } catch (IOException e) {
            log.debug("could not read the members from the Raft log: {}", e.getMessage());
            return; // the start deals with a corrupt log
        }
        cluster.follow(members);
    }

    /** Also finds nodes through an external NATS server. Not for a partition: it would find those of the other partitions. */
    public void announceOn(MessageBus nats) {
        if (isOn()) {
            AddressAnnouncer.Sender sender =
                    new AddressAnnouncer.Sender(DiscoveredNodes.addressOf(self.toProto()), data.directoryId());
            announcements = new AddressAnnouncer(nats, data.clusterId(), sender);
        }
    }

    /** Calls the addresses that are due, and follows the members. One thread calls this, once the peer port is open. */
    public void poll() {
        AddressAnnouncer nats = announcements;
        boolean isUnheard = polls % POLLS_PER_ANNOUNCEMENT == 0 && nats != null && !nats.announce();
        if (polls++ == 0 || isUnheard) {
            searchNanos = System.nanoTime();
        }
        try {
            followMembers();
            giveWayIfSecond();
        } catch (IOException e) {
            events.onFault("cannot remember the other nodes", e);
        }
        dialer.dial(addresses(), announced());
    }

    private synchronized Set<HostPort> announced() {
        AddressAnnouncer nats = announcements;
        return nats == null || isStopped ? Set.of() : nats.addresses(System.nanoTime());
    }

    private synchronized Set<HostPort> addresses() {
        long now = System.nanoTime();
        Set<HostPort> all = new HashSet<>(settings.seeds());
        all.addAll(reported.current(now));
        cluster.members().stream()
                .filter(member -> !member.nodeId().equals(self.nodeId()))
                .forEach(member -> all.add(DiscoveredNodes.addressOf(member.toProto())));
        return isStopped ? Set.of() : all;
    }

    /** The log of a node that is catching up lists the members of the past, so such a node follows the leader's reports. */
    private synchronized void followMembers() throws IOException {
        if (isStopped || !cluster.isChosen()) {
            return;
        }
        List<GroupMember> inLog = raft.members();
        if (inLog.stream().anyMatch(member -> member.raftId().equals(data.raftId()))) {
            cluster.follow(inLog);
            return;
        }
        for (NodeReport leader : sightings.leaders(System.nanoTime())) {
            if (leader.getGroupId().equals(cluster.groupId())) {
                cluster.adopt(leader);
                return;
            }
        }
    }

    private void onMembers(List<GroupMember> members) {
        List<GroupMember> withSelf = new ArrayList<>(members);
        withSelf.add(self.withRaftId(data.raftId()));
        raft.addresses().replace(withSelf);
        links.onMembers().accept(members);
    }

    // Reports

    private NodeReport exchange(String host, int port) throws IOException {
        NodeReport answer = links.calls().discover(host, port, report());
        receive(answer);
        return answer;
    }

    /** Answers the report of another node. */
    public synchronized NodeReport answer(NodeReport caller) throws IOException {
        receive(caller);
        return report();
    }

    private synchronized NodeReport report() {
        List<GroupMember> members = isOn() ? cluster.members() : raft.members();
        return NodeReport.newBuilder()
                .setClusterId(data.clusterId())
                .setSelf(self.withRaftId(data.raftId()).toProto())
                .setDirectoryId(data.directoryId())
                .setGroupId(cluster.groupId())
                .setCandidate(isCandidate())
                .setEstablished(!isNewcomer())
                .addAllMembers(toProto(members.isEmpty() && !isOn() ? configured : members))
                .setLeader(raft.leader())
                .addAllContacts(sightings.recent(System.nanoTime()).stream()
                        .map(NodeReport::getSelf)
                        .toList())
                .setKeyCheck(data.keyCheck())
                .setAwaited(awaited())
                .setRebuildAdvice(links.rebuildAdvice().get())
                .build();
    }

    private String awaited() {
        if (!isOn() || cluster.isChosen()) {
            return "";
        }
        long now = System.nanoTime();
        return data.stage() == Stage.NEW && sightings.inCluster(now).isEmpty()
                ? founding.awaited(now)
                : "the leader of a cluster that it has found";
    }

    private static List<Member> toProto(List<GroupMember> members) {
        return members.stream().map(GroupMember::toProto).toList();
    }

    private synchronized void receive(NodeReport other) throws IOException {
        if (!isOn() || isStopped || isOwn(other)) {
            return;
        }
        long now = System.nanoTime();
        sightings.add(other, now);
        Stream.concat(Stream.of(other.getSelf()), other.getContactsList().stream())
                .forEach(node -> reported.add(DiscoveredNodes.addressOf(node), now));
        other.getMembersList().forEach(node -> reported.add(DiscoveredNodes.addressOf(node), now));
        GroupMember sender = GroupMember.of(other.getSelf());
        cluster.relocate(sender, links.isConnected().test(sender.nodeId()));
    }

    private boolean isOwn(NodeReport report) {
        return report.getDirectoryId().equals(data.directoryId());
    }

    private boolean isLinked(NodeReport report) {
        return !isNewcomer()
                && (isOwn(report) || links.isConnected().test(report.getSelf().getNodeId()));
    }

    // A node without a cluster

    /** Whether this node has never been a member of a cluster that serves clients. */
    public boolean isNewcomer() {
        return data.stage() == Stage.NEW || data.stage() == Stage.JOINING;
    }

    private boolean isCandidate() {
        return settings.mayBootstrap() && data.stage() == Stage.NEW && !cluster.isChosen();
    }

    /** Whether this node has founded or chosen a cluster, in this start or an earlier one. */
    public synchronized boolean hasCluster() {
        return cluster.isChosen();
    }

    /** Empty without a cluster, and for a cluster that was formed from a list of peers. */
    public synchronized String groupId() {
        return cluster.groupId();
    }

    /**
     * Makes one attempt to choose a cluster or to found one. Afterwards the stage of the data directory is {@code NEW} for a founder, and
     * {@code JOINING} for any other node.
     *
     * @return what this node waits for, in a few words; empty if it has a cluster now
     * @throws IOException if the cluster encrypts its data with another key
     */
    public synchronized String search() throws IOException {
        long now = System.nanoTime();
        Optional<NodeReport> member = sightings.inCluster(now);
        if (member.isPresent() && data.stage() == Stage.NEW) {
            data.join(self.toString()); // from now on this node founds no cluster, even after a restart
        }
        Optional<NodeReport> leader =
                sightings.leaders(now).stream().max(Comparator.comparingInt(NodeReport::getMembersCount));
        if (leader.isPresent()) {
            choose(leader.get());
            return "";
        } else if (data.stage() == Stage.JOINING) {
            return sightings
                    .rebuildAdvice(now)
                    .orElse(
                            "waiting for the leader of the cluster that this node has found; to found a new cluster instead,"
                                    + " stop the nodes of the old one, and move all data directories away");
        } else if (!isCandidate()) {
            return "looking for a cluster " + where() + "; one node needs -cluster_bootstrap, and all the same secret";
        }
        String obstacle = obstacleToFounding(now);
        if (obstacle.isEmpty()) {
            data.renewRaftId(self.toString()); // an earlier cluster may have had a member with this node ID
            cluster.found(self.withRaftId(data.raftId()));
            log.info("found no cluster, so this node founds one");
            if (settings.nodesExpected() == 0 && nodesExpected() == 1) {
                log.warn("this node serves clients alone; if a cluster with this ID exists and is down, it will lack"
                        + " their messages. Set -cluster_bootstrap_expect to the number of nodes to prevent that");
            } else if (settings.nodesExpected() == 0 && nodesExpected() == 2) {
                log.warn(
                        "the routes lead to only two nodes; if a third one has data and is down, this is a second cluster."
                                + " List all nodes in the routes, or set -cluster_bootstrap_expect to their number");
            }
        }
        return obstacle;
    }

    private void choose(NodeReport leader) throws IOException {
        if (!leader.getKeyCheck().equals(data.keyCheck())) {
            throw new IOException(DiscoveredNodes.nameOf(leader)
                    + " does not encrypt as this node does; configure the same"
                    + " encrypt and encryption key, and an empty directory in place of data directory " + data.root());
        }
        data.renewRaftId(self.toString()); // the last ID may stand for a log that is lost
        cluster.adopt(leader);
        log.info("joining the cluster of {}", DiscoveredNodes.nameOf(leader));
    }

    private String obstacleToFounding(long nowNanos) {
        Optional<NodeReport> rival = sightings.candidateBefore(data.directoryId());
        List<NodeReport> met = sightings.recent(nowNanos);
        AddressAnnouncer nats = announcements;
        String unmet = nats == null ? "" : nats.obstacleToFounding(met, nowNanos);
        String dissent = founding.obstacleToUnanimity(DiscoveredNodes.addressOf(self.toProto()), nowNanos);
        if (!dissent.isEmpty()) {
            return dissent;
        } else if (rival.isPresent()) {
            return "waiting for " + DiscoveredNodes.nameOf(rival.get()) + " to found the cluster"
                    + (settings.isJetStreamCluster() ? "" : ": it has -cluster_bootstrap too")
                    + "; if it is gone for good, restart this node";
        } else if (!hasWaited() || !dialer.hasTried(addresses())) {
            return "looking for a cluster " + where() + " before founding one";
        }
        return unmet;
    }

    private boolean hasWaited() {
        return System.nanoTime() - searchNanos >= TimeUnit.MILLISECONDS.toNanos(settings.waitMillis());
    }

    private String where() {
        if (!settings.seeds().isEmpty()) {
            return settings.seeds().stream().map(HostPort::toString).collect(Collectors.joining(", ", "at ", ""));
        }
        return announcements != null ? "on the NATS network" : "among the callers (this node has no routes or seeds)";
    }

    /** The listed nodes that need not answer before a cluster is founded, also with {@code peers}. */
    public List<String> foundsWithout() {
        return settings.foundsWithout();
    }

    /** Whether a node without data has recently reported with the node ID or the address of this member. */
    public synchronized boolean hasEmptyNodeFor(GroupMember member) {
        return sightings.hasEmptyNodeFor(member.toProto(), System.nanoTime());
    }

    /** How many members a new cluster needs before it serves clients. */
    public synchronized int nodesExpected() {
        return founding.nodesExpected(System.nanoTime());
    }

    /** How many members the cluster has; 0 while a change is not committed. */
    public int committedMembers() {
        int members = raft.members().size();
        return raft.isGroupCommitted() ? members : 0;
    }

    // Two clusters

    /**
     * For the only member of a cluster, which needs no votes: whether it has looked for another cluster, and may start. A node that was
     * restored from a backup gets its group ID here.
     *
     * @throws IOException if this node has to give way to another cluster
     */
    public synchronized boolean mayResumeAlone() throws IOException {
        if (cluster.groupId().isEmpty()) {
            cluster.foundRestored(self.withRaftId(data.raftId()));
        }
        // Without seeds, other nodes need time to call or to announce themselves.
        boolean hasLooked =
                hasWaited() || (announcements == null && !settings.seeds().isEmpty() && dialer.hasTried(addresses()));
        giveWayIfSecond();
        SplitBrainResolver.refuseIfMarked(data.root());
        return hasLooked;
    }

    private synchronized void giveWayIfSecond() throws IOException {
        NodeReport own = report();
        String conflict = "";
        for (NodeReport other : sightings.recent(System.nanoTime())) {
            if (isStopped || !SplitBrainResolver.areApart(own, other)) {
                continue;
            }
            conflict = DiscoveredNodes.nameOf(other)
                    + " belongs to another cluster with this ID, and the two are never merged; stop the nodes of the"
                    + " cluster that is not wanted, and move their data directories away";
            if (SplitBrainResolver.givesWay(own, other, Instant.now())) {
                isStopped = true;
                hasGivenWay = true;
                SplitBrainResolver.mark(data.root(), other);
                events.onRestart("another cluster has the same ID"); // the next start is refused
            } else if (!foreignGroupId.equals(other.getGroupId())) {
                foreignGroupId = other.getGroupId();
                log.warn("{}", conflict);
            }
        }
        warning = conflict;
    }

    /** Names a node of another cluster with this ID that was heard recently; empty if there is none. Does not block. */
    public String warning() {
        return warning;
    }

    /** Whether this node has met another cluster that continues instead of its own. It must serve no client any more. */
    public synchronized boolean hasGivenWay() {
        return hasGivenWay;
    }

    /** After this call nothing is written to the data directory. */
    @Override
    public synchronized void close() {
        isStopped = true;
    }
}
