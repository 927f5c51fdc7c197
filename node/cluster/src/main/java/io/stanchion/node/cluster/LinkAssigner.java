package io.stanchion.node.cluster;

import io.stanchion.gateway.core.OnDemandPoll;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.link.LinkServingCoordinator;
import io.stanchion.gateway.link.NodeMetadata;
import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.limit.LimitCounters;
import io.stanchion.node.lifecycle.DoublingTimeout;
import io.stanchion.node.lifecycle.FailureLoggingTask;
import io.stanchion.node.raft.RaftNode;
import io.stanchion.raftsm.command.AssignLinks;
import io.stanchion.raftsm.model.LinkAssignment;
import io.stanchion.raftsm.model.view.ReplicaView;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one serving node for the hubs that each account dials, one for each hub that dials, and one for all routes. Every node reports its links to the others, and serves those that
 * the applied log assigns to it. The leader proposes the assignments, because it knows which nodes can reach the log. Timeouts only decide when
 * an assignment changes; the log alone prevents duplicates.
 *
 * <p>Owned by the thread of the timers, except where a method says otherwise.
 */
public final class LinkAssigner {
    private static final Logger log = LoggerFactory.getLogger(LinkAssigner.class);
    private static final long POLL_MILLIS = 25;

    /** Without links. A node then knows, when it gets its first link, whether it has been without a leader for long. */
    private static final long LEADER_POLL_MILLIS = 1_000;

    private static final long HAND_OVER_MILLIS_MAX = 2_000;

    /** A node that has had no leader for this long is probably cut off, and replaced. An election takes less. */
    private static final long LEADERLESS_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final RaftNode raft;
    private final RaftAdmin group;
    private final ReplicatedLog raftLog;
    private final ReplicaView replica;
    private final LinkServingCoordinator serving;
    private final NodeMetadata facts;
    private final long incarnation;
    private final LinkNodeSelector selector;
    private final DiallingHubLimit hubsOfNode;
    private final DiallingHubLimit hubsOfCluster;
    private final DoublingTimeout missingLinks = new DoublingTimeout();
    private final CountDownLatch handedOver = new CountDownLatch(1);
    private Map<String, Long> epochs = Map.of();
    private volatile long leaderSeenNanos = System.nanoTime();
    private volatile boolean isProposing;
    private volatile boolean isStopping;

    /** @param incarnation of this node */
    public LinkAssigner(
            RaftNode raft,
            RaftAdmin group,
            ReplicatedLog raftLog,
            ReplicaView replica,
            LinkServingCoordinator serving,
            NodeMetadata facts,
            long incarnation,
            LimitCounters limitCounters) {
        this.raft = raft;
        this.group = group;
        this.raftLog = raftLog;
        this.replica = replica;
        this.serving = serving;
        this.facts = facts;
        this.incarnation = incarnation;
        this.selector = new LinkNodeSelector(raft.nodeId());
        this.hubsOfNode = new DiallingHubLimit(limitCounters);
        this.hubsOfCluster = new DiallingHubLimit(limitCounters);
    }

    /** Any thread. A node without links takes part, too: it may become the leader of nodes that have some. */
    public void start(ScheduledExecutorService timers) {
        serving.distrustAssignmentsIf(() -> System.nanoTime() - leaderSeenNanos > LEADERLESS_NANOS_MAX);
        FailureLoggingTask.schedule(timers, "watching the leader", this::noteLeader, 0, LEADER_POLL_MILLIS);
        OnDemandPoll poll =
                FailureLoggingTask.onDemand(Timers.of(timers), "assigning the links", this::poll, POLL_MILLIS);
        serving.onReachGrown(poll::request);
        var unused = facts.listen(NodeMetadata.Topic.LINK_REACH, poll::request);
        poll.request();
    }

    /** Any thread. Blocks until other nodes serve the links of this stopping node, as far as they have these links; two seconds at most. */
    public void handOver() throws InterruptedException {
        isStopping = true;
        if (!isHandedOver() && !handedOver.await(HAND_OVER_MILLIS_MAX, TimeUnit.MILLISECONDS)) {
            log.info("STREAM: no other node has taken over the links of this node in time");
        }
    }

    private boolean isHandedOver() {
        Map<String, Long> own = ownEpochs();
        return !raft.canStore()
                || parse(facts.ofOthers(NodeMetadata.Topic.LINK_REACH)).stream()
                        .noneMatch(reach -> own.containsKey(reach.group().name()));
    }

    private void noteLeader() {
        if (raft.canStore()) {
            leaderSeenNanos = System.nanoTime();
        }
    }

    /** Returns false if no node has links, and none are assigned to this one. */
    private boolean poll() {
        noteLeader();
        report();
        List<OpenLinkCount> reaches = parse(facts.ofAll(NodeMetadata.Topic.LINK_REACH));
        boolean hasLinks = !reaches.isEmpty() || !epochs.isEmpty();
        if (hasLinks) {
            follow();
        }
        boolean decides = !reaches.isEmpty() && raft.isLeaderReady();
        lead(selector.answering(hubsOfCluster.admitted(decides ? reaches : List.of()), this::isSilent));
        if (isStopping && isHandedOver()) {
            handedOver.countDown();
        }
        return hasLinks;
    }

    private void report() {
        List<OpenLinkCount> reaches = serving.reach().entrySet().stream()
                .map(links -> new OpenLinkCount(raft.nodeId(), incarnation, links.getKey(), links.getValue()))
                .toList();
        List<String> own =
                hubsOfNode.admitted(reaches).stream().map(OpenLinkCount::toText).toList();
        facts.set(NodeMetadata.Topic.LINK_REACH, isStopping ? List.of() : own);
    }

    private static List<OpenLinkCount> parse(Collection<String> texts) {
        return texts.stream()
                .flatMap(text -> OpenLinkCount.parse(text).stream())
                .toList();
    }

    private void follow() {
        Map<String, Long> next = ownEpochs();
        if (next.equals(epochs)) {
            return;
        }
        epochs.keySet().stream()
                .filter(name -> !next.containsKey(name))
                .forEach(name -> log.info("STREAM: another node serves the clients behind the {}", name));
        next.keySet().stream()
                .filter(name -> !epochs.containsKey(name))
                .forEach(name -> log.info("STREAM: this node serves the clients behind the {}", name));
        epochs = next;
        serving.assign(name -> next.getOrDefault(name, 0L));
    }

    private Map<String, Long> ownEpochs() {
        Map<String, Long> own = new HashMap<>();
        for (LinkAssignment assignment : replica.linkAssignments()) {
            if (assignment.isFor(raft.nodeId(), incarnation)) {
                own.put(assignment.name(), assignment.epoch());
            }
        }
        return own;
    }

    /** A leader that is cut off finds all others silent. */
    private boolean isSilent(String nodeId) {
        return group.isSilent(nodeId) && raft.isHeardByMajority();
    }

    /** @param reaches empty unless this node leads */
    private void lead(List<OpenLinkCount> reaches) {
        long now = System.nanoTime();
        boolean mayPropose = !isProposing; // read first: the assignments then include the last proposal
        List<AssignLinks> changes = selector.select(reaches, replica.linkAssignments(), now);
        // The proposal of a leader that is cut off would reach the log when it is back.
        if (mayPropose && !changes.isEmpty() && raft.isHeardByMajority()) {
            propose(changes);
        }
        Set<String> better = isStopping ? Set.of() : selector.betterLeaders(reaches);
        if (better.isEmpty()) {
            missingLinks.reset(); // only a transfer that fails is repeated more slowly
        } else if (missingLinks.isExpired(true, now)) {
            Threads.startDaemon("link-leader-transfer", () -> transferLeadership(better));
        }
    }

    /** Commands are answered in order. If one is refused, a later poll repeats it. */
    private void propose(List<AssignLinks> changes) {
        isProposing = true;
        for (int i = 0; i < changes.size(); i++) {
            boolean hasNext = i + 1 < changes.size();
            raftLog.append(ReplicatedLog.NO_CHANNEL, changes.get(i).toProto(), reply -> isProposing = hasNext);
        }
    }

    private void transferLeadership(Set<String> better) {
        log.warn("STREAM: leading without all links to other servers, transferring leadership to one of {}", better);
        try {
            group.transferAmong(better::contains);
        } catch (IOException e) {
            log.warn("could not transfer leadership to a node with all links: {}", e.getMessage());
        }
    }
}
