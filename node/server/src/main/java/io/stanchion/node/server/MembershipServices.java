package io.stanchion.node.server;

import io.stanchion.gateway.net.ClientAddresses;
import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.node.admin.AdminService;
import io.stanchion.node.cluster.AdminAddressFile;
import io.stanchion.node.cluster.ClockMonitor;
import io.stanchion.node.cluster.ClusterMemoryBudget;
import io.stanchion.node.cluster.ClusterPeers;
import io.stanchion.node.cluster.ClusterRebuilder;
import io.stanchion.node.cluster.ConfigurationRelay;
import io.stanchion.node.cluster.ConfiguredMembers;
import io.stanchion.node.cluster.DiskAlarm;
import io.stanchion.node.cluster.FeatureLevelUpgrader;
import io.stanchion.node.cluster.HealthCheck;
import io.stanchion.node.cluster.MembershipTask;
import io.stanchion.node.cluster.OtherVoters;
import io.stanchion.node.cluster.PeerRequestHandler;
import io.stanchion.node.cluster.PeerWatermarks;
import io.stanchion.node.cluster.Quarantine;
import io.stanchion.node.cluster.QuarantinedException;
import io.stanchion.node.cluster.QuorumMonitor;
import io.stanchion.node.cluster.SlowLeaderMonitor;
import io.stanchion.node.cluster.VoterAdmission;
import io.stanchion.node.cluster.discovery.Discovery;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.io.IoErrors;
import io.stanchion.node.digest.ReplicaComparison;
import io.stanchion.node.lifecycle.FailureLoggingTask;
import io.stanchion.node.lifecycle.NodeEventListener;
import io.stanchion.node.peer.AdminCalls;
import io.stanchion.node.storage.CorruptDataException;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.DiskSpaceMonitor;
import io.stanchion.node.storage.Scrubber;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The second of the three assemblies: the components that make this node a cluster member. They decide whether the node may vote, monitor
 * its data integrity and its ability to lead, and follow membership changes.
 */
final class MembershipServices {

    private static final Logger log = LoggerFactory.getLogger(MembershipServices.class);

    private final NodeConfig config;
    private final DataDirectory data;
    private final ClusterPeers links;
    private final LocalReplica replica;
    private final NodeEventListener events;
    private final ScheduledExecutorService timers;
    private final CloseStack closeStack;

    private final DiskSpaceMonitor disk;
    private final PeerWatermarks watermarks;
    private final Discovery discovery;
    private final VoterAdmission membership;
    private final Quarantine quarantine;
    private final ClusterRebuilder rebuilder;
    private final ConfigurationRelay relay;
    private final ReplicaComparison comparison;
    private final FeatureLevelUpgrader level;
    private final SlowLeaderMonitor latencyMonitor;
    private final MembershipTask attendance;
    private final ReplicaDataObserver reports;

    /** Builds all components without starting them. */
    MembershipServices(
            NodeConfig config,
            NodeStorage storage,
            ClusterPeers links,
            LocalReplica replica,
            ReplicaEventDispatcher replicaEvents,
            NodeEventListener events,
            ScheduledExecutorService timers,
            CloseStack closeStack) {
        this.config = config;
        this.data = storage.data();
        this.links = links;
        this.replica = replica;
        this.events = events;
        this.timers = timers;
        this.closeStack = closeStack;
        this.disk = storage.space();
        this.watermarks = new PeerWatermarks(data);
        this.relay = new ConfigurationRelay(data, replica.raft(), links, events::onRestart);
        this.rebuilder = new ClusterRebuilder(
                data, replica.raft(), links, member -> discovery().hasEmptyNodeFor(member), events::onRestart);
        this.discovery = closeStack.add(
                "discovery",
                new Discovery(
                        config,
                        ConfiguredMembers.all(config),
                        data,
                        replica.raft(),
                        new Discovery.Links(
                                new AdminCalls(links.tls()), links::isConnected, this::onDiscovered, rebuilder::advice),
                        events));
        this.membership = new VoterAdmission(
                data, ConfiguredMembers.self(config), links.peerAddresses(), links, closeStack::isClosing, discovery);
        this.quarantine = new Quarantine(
                data, new OtherVoters(replica.raft(), links, data), new QuarantinedNode(), closeStack::isClosing);
        this.comparison = new ReplicaComparison(
                config.cluster().nodeId(),
                replica.log(),
                new ReplicaComparisonAdapter(replica),
                quarantine::quarantine,
                TimeUnit.MILLISECONDS.toNanos(config.cluster().compareMillis()),
                System::nanoTime);
        this.level = new FeatureLevelUpgrader(
                this::members,
                links::peerVersion,
                replica.machine()::featureLevel,
                replica.group()::allMembersRespond,
                (command, onAnswer) ->
                        replica.log().append(ReplicatedLog.NO_CHANNEL, command, reply -> onAnswer.run()));
        this.latencyMonitor = closeStack.add(
                "node-stats", new SlowLeaderMonitor(replica.raft(), replica.group(), replica.machine(), links::send));
        this.attendance = new MembershipTask(config, replica.raft(), membership, disk, events, quarantine);
        this.reports = new ReplicaDataObserver(
                config, data.refusedCommands(), replica, links, quarantine, comparison, events, timers);
        replicaEvents.register(reports);
    }

    private void onDiscovered(List<GroupMember> members) {
        links.peerAddresses().discover(members);
        reports.onMembersChanged();
    }

    /** The actions that a quarantine takes on this node. */
    private final class QuarantinedNode implements Quarantine.Node {
        @Override
        public void transferLeadership() {
            replica.group().transferLeadership();
        }

        @Override
        public void restart(String reason) {
            events.onRestart(reason);
        }

        @Override
        public void exit(String reason, Throwable cause) {
            events.onFault(reason, cause);
        }
    }

    /** Opens the peer port and connects to the other nodes. At this stage they can only query which nodes this node remembers. */
    void connectToPeers(HealthCheck healthCheck, AdminService admin) throws IOException {
        AdminAddressFile.delete(data.root()); // left by the last start; commands wait until a new file exists
        discovery.open();
        links.start(newRequestHandler(healthCheck, admin));
        if (!config.cluster().isStandalone()) {
            ScheduledExecutorService leaderless = Threads.newScheduler("leaderless");
            closeStack.add("calls without a leader", leaderless::shutdownNow);
            FailureLoggingTask.schedule(leaderless, "relaying the members", unlessClosing(relay::poll), 1_000, 1_000);
            FailureLoggingTask.schedule(
                    leaderless, "watching for a lost majority", unlessClosing(rebuilder::poll), 1_000, 1_000);
        }
        everySecond("broadcasting the time", links::broadcastTime);
        if (discovery.isOn()) {
            FailureLoggingTask.schedule(timers, "discovery", discovery::poll, 0, Discovery.POLL_MILLIS);
        }
    }

    /** Opens the loopback admin port if this node is standalone. Runs in the background, because it loads many classes. */
    void openAdminPort(HealthCheck healthCheck, AdminService admin) {
        try {
            links.openAdminPort(data.root(), newRequestHandler(healthCheck, admin));
        } catch (IOException e) {
            log.warn("commands like \"stanchion channels\" cannot ask this node: {}", IoErrors.ofWriting(e));
        }
    }

    private PeerRequestHandler newRequestHandler(HealthCheck healthCheck, AdminService admin) {
        return new PeerRequestHandler(
                data,
                replica.machine(),
                replica.raft(),
                replica.group(),
                membership,
                discovery,
                rebuilder,
                relay,
                links.joinValidator(replica.machine()::featureLevel),
                watermarks,
                healthCheck::notReadyReason,
                disk::isShort,
                replica.importWait()::isWaiting,
                comparison::status,
                admin::answer);
    }

    /**
     * Decides whether this node may vote, and starts the Raft server. Blocks until enough of the other nodes have answered; there may be no
     * leader when this returns.
     *
     * @throws QuarantinedException if the data is corrupt and the other nodes have it too: the next start copies it from them
     */
    void startReplica() throws IOException, InterruptedException {
        try {
            if (config.streaming().disk().truncatesCorruptTail()) {
                data.log().allowCuttingDamagedTail();
            }
            boolean mayVote = membership.mayVote();
            if (mayVote) {
                ClockMonitor.awaitMajority(links::clocks);
            }
            replica.raft().start(mayVote, loss -> quarantine.quarantineNow(String.valueOf(loss.getMessage()), loss));
        } catch (IOException | RuntimeException e) {
            String reason = CorruptDataException.reasonIn(e);
            if (reason.isEmpty()) {
                throw e;
            } else if (config.cluster().isStandalone()) {
                throw new IOException(
                        config.streaming().directoryLocation() + ": data directory " + data.root() + " is corrupt: "
                                + reason + "; there is no other node to get it from, restore it from a copy, or keep"
                                + " what is readable with \"stanchion recover salvage\"",
                        e);
            }
            quarantine.noteAtStart(reason);
            throw new QuarantinedException(reason, e);
        }
    }

    /** Starts the tasks that check the running replica once a second. */
    void startMonitors(HealthCheck healthCheck) {
        DiskAlarm space = new DiskAlarm(
                config.cluster().nodeId(),
                disk,
                replica.raft(),
                replica.group(),
                watermarks,
                replica.log()::refusePublishes);
        latencyMonitor.start(() -> healthCheck.outdatedReason().isEmpty());
        disk.start(replica.raft()::takeSnapshot);
        everySecond(
                "watching the replica",
                unlessClosing(healthCheck::checkReplicaRunning)); // the replica is not expected to run then
        everySecond("watching the space of the group", space::poll);
        everySecond("watching the members", newQuorumMonitor());
        everySecond("watching the versions of the members", level::poll);
        everySecond(
                "watching the clocks",
                unlessClosing(new ClockMonitor(replica.machine().clock(), replica.raft())::poll));
        everySecond("comparing replicas", comparison::tick);
        FailureLoggingTask.daily(
                timers, "watching certificates", () -> links.tls().warnOfExpiry(Instant.now()));
    }

    private Runnable newQuorumMonitor() {
        // The others refuse the links of a node that is being rebuilt, which says nothing about their majority.
        QuorumMonitor watch = new QuorumMonitor(
                config.cluster().nodeId(), () -> membership.isNonMember() ? List.of() : members(), links);
        return unlessClosing(watch::poll); // this node has left the cluster, so the other nodes are not missing
    }

    private Runnable unlessClosing(Runnable task) {
        return () -> {
            if (!closeStack.isClosing()) {
                task.run();
            }
        };
    }

    /** @param onChange receives the largest memory budget that all members can hold */
    void monitorHeaps(LongUnaryOperator budgetOfHeap, LongConsumer onChange) {
        everySecond(
                "watching the heaps of the members",
                new ClusterMemoryBudget(this::members, links::peerVersion, budgetOfHeap, onChange)::poll);
    }

    private List<String> members() {
        return replica.raft().members().stream().map(GroupMember::nodeId).toList();
    }

    private void everySecond(String name, Runnable task) {
        FailureLoggingTask.schedule(timers, name, task, 1_000, 1_000);
    }

    /**
     * Makes this node a member of the group, unless it is one already. Blocks until the leader or an operator has added the node. From then
     * on the node follows membership changes.
     */
    void join() throws IOException, InterruptedException {
        attendance.joinAsVoter();
        closeStack
                .add(
                        "scrub",
                        new Scrubber(
                                data,
                                replica.machine(),
                                config.streaming().disk().scrub(),
                                quarantine::quarantine))
                .start();
        reports.onMembersChanged();
        attendance.start();
    }

    /** After this call the other nodes neither send clients here nor transfer leadership to this node. */
    void announceStopping() {
        latencyMonitor.announceStop();
        links.announce(ClientAddresses.NONE);
        replica.group().transferLeadership();
    }

    /** Whether this node is one of a new cluster that may not have the expected size yet. It serves no clients then. */
    boolean isForming() {
        return discovery.isOn() && discovery.isNewcomer();
    }

    Discovery discovery() {
        return discovery;
    }

    VoterAdmission membership() {
        return membership;
    }

    ClusterRebuilder rebuilder() {
        return rebuilder;
    }

    FeatureLevelUpgrader level() {
        return level;
    }

    Quarantine quarantine() {
        return quarantine;
    }

    /** What an operator must look at although this node serves clients; empty if there is nothing. */
    String warning() {
        String alarm = quarantine.alarm();
        String ofData = alarm.isEmpty() ? comparison.status().disagreement() : alarm;
        String ofCluster = ofData.isEmpty() ? discovery().warning() : ofData;
        return ofCluster.isEmpty() ? replica.machine().clock().status().warning() : ofCluster;
    }

    ReplicaComparison comparison() {
        return comparison;
    }

    ReplicaDataObserver reports() {
        return reports;
    }

    DiskSpaceMonitor disk() {
        return disk;
    }
}
