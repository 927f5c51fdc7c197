package io.stanchion.node.server;

import io.stanchion.gateway.net.BindFailedException;
import io.stanchion.node.admin.ImportClientGate;
import io.stanchion.node.cluster.ClusterPeers;
import io.stanchion.node.cluster.HealthCheck;
import io.stanchion.node.lifecycle.FailureLoggingTask;
import io.stanchion.node.lifecycle.NodeEventListener;
import io.stanchion.node.raft.RaftNode;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the client port, and the links to other servers, once this node can serve clients: it leads or follows a leader, has applied the
 * committed entries, and is connected to the leader. Only then do the other nodes advertise it to their clients.
 *
 * <p>JetStream also needs the settings of the leader. The port does not wait long for them, because JetStream may be off there.
 *
 * <p>While the cluster waits for an import, the port stays closed. A partition opens its links first, and the port after its overlap check.
 *
 * <p>The first start of a standalone node is an exception, unless it waits for an import or has JetStream. The node has
 * no data to read and no peers, so it waits only for the warm-up, which loads the classes that serve clients. The first
 * requests may then wait a few tenths of a second for the replica.
 *
 * <p>Clients that find the port closed try another node at once, whereas clients accepted too early would wait until they time out. The
 * port opens once: if the cluster loses its leader later, clients stay connected and their requests wait.
 *
 * <p>Owned by the timer thread.
 */
final class ReadinessGate {
    private static final Logger log = LoggerFactory.getLogger(ReadinessGate.class);
    private static final long POLL_MILLIS = 5;

    /** The poll interval after a long wait, when a few more milliseconds do not matter. */
    private static final long SLOW_POLL_MILLIS = 100;

    /** Longer than an election takes. */
    private static final long FIRST_WORD_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long NEXT_WORD_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Enough for a new leader to replicate its settings. */
    private static final long JETSTREAM_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final HealthCheck healthCheck;
    private final ClusterPeers links;
    private final RaftNode raft;
    private final ImportClientGate importWait;
    private final ClientServices clients;
    private final NodeLinks serverLinks;
    private final ScheduledExecutorService timers;
    private final Runnable onOpen;
    private final NodeEventListener events;
    private final FailureLoggingTask attempt = new FailureLoggingTask("opening the port for clients", this::tryOpen);
    private final CompletableFuture<Void> recovered = new CompletableFuture<>();
    private boolean isEarly;
    private boolean isOver;
    private boolean areLinksOpen;
    private boolean hasWaitedLong;
    private @Nullable Long jetStreamDeadlineNanos;
    private long nextWordNanos = System.nanoTime() + FIRST_WORD_NANOS;

    /** @param onOpen called when the port has opened */
    ReadinessGate(
            HealthCheck healthCheck,
            ClusterPeers links,
            LocalReplica replica,
            ClientServices clients,
            NodeLinks serverLinks,
            ScheduledExecutorService timers,
            Runnable onOpen,
            NodeEventListener events) {
        this.healthCheck = healthCheck;
        this.links = links;
        this.raft = replica.raft();
        this.importWait = replica.importWait();
        this.clients = clients;
        this.serverLinks = serverLinks;
        this.timers = timers;
        this.onOpen = onOpen;
        this.events = events;
    }

    /**
     * Returns at once; the port opens later.
     *
     * @param isReplicaExpected whether clients may be accepted before the replica runs, because it will run soon and they have no other
     *     node to try
     */
    void begin(boolean isReplicaExpected) {
        timers.execute(() -> {
            isEarly = isReplicaExpected;
            poll();
        });
    }

    /** Completes when the port is open, or when only the wait for an import keeps it closed. */
    CompletionStage<Void> recovered() {
        return recovered;
    }

    private void poll() {
        attempt.run();
        if (!isOver) {
            long millis = hasWaitedLong ? SLOW_POLL_MILLIS : POLL_MILLIS;
            var unused = timers.schedule(this::poll, millis, TimeUnit.MILLISECONDS);
        }
    }

    private void tryOpen() {
        String reason = unreadyReason();
        if (!reason.isEmpty()) {
            remind(reason);
        } else if (!serverLinks.unreadyReason().isEmpty()) {
            remind("the links cannot open: " + serverLinks.unreadyReason());
        } else if (!clients.jetStreamUnreadyReason().isEmpty() && mayWaitForJetStream()) {
            remind(clients.jetStreamUnreadyReason());
        } else if (importWait.isWaiting()) {
            importWait.replicate();
            if (recovered.complete(null)) {
                nextWordNanos = System.nanoTime();
            }
            remind(ImportClientGate.REASON);
        } else if (clients.access() instanceof LinkedPartitionFrontend partition && !partition.hasChannels()) {
            openLinks();
            remind("the other partitions are being asked for overlaps");
        } else {
            isOver = true;
            open();
        }
    }

    private boolean mayWaitForJetStream() {
        if (jetStreamDeadlineNanos == null) {
            jetStreamDeadlineNanos = System.nanoTime() + JETSTREAM_WAIT_NANOS;
        }
        return System.nanoTime() - jetStreamDeadlineNanos < 0;
    }

    private void remind(String reason) {
        if (System.nanoTime() - nextWordNanos >= 0) {
            hasWaitedLong = true;
            nextWordNanos = System.nanoTime() + NEXT_WORD_NANOS;
            log.info("the port for clients is still closed: {}", reason);
        }
    }

    private String unreadyReason() {
        String reason = isEarly ? "" : healthCheck.unreadyReason();
        if (reason.isEmpty() && !clients.transport().isWarm()) {
            return "classes are being loaded";
        } else if (!reason.isEmpty() || isEarly || raft.isLeader()) {
            return reason;
        }
        String leader = raft.leader();
        return links.isReachable(leader) ? "" : "no connection to the leader " + leader;
    }

    private void open() {
        try {
            if (!clients.open()) {
                return; // the node is stopping: other nodes must not advertise it any more
            }
        } catch (BindFailedException e) {
            retryLater(e);
            return;
        } catch (IOException | RuntimeException e) {
            events.onFault("cannot accept clients", e);
            return;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the node is stopping
            return;
        }
        String jetStreamUnready = clients.jetStreamUnreadyReason();
        if (!jetStreamUnready.isEmpty()) {
            log.warn("{}", jetStreamUnready);
        }
        openLinks();
        importWait.logEnd();
        links.announce(clients.gateway().addresses());
        log.info("Server is ready");
        clients.onAnnounced();
        onOpen.run();
        recovered.complete(null);
    }

    private void openLinks() {
        if (!areLinksOpen) {
            areLinksOpen = true;
            serverLinks.open();
            if (clients.access() instanceof LinkedPartitionFrontend partition) {
                partition.onLinksOpened();
            }
        }
    }

    /** Another program has taken the port since it was reserved. This node still votes and stores, so it stays and tries again. */
    private void retryLater(BindFailedException e) {
        isOver = false;
        if (!hasWaitedLong || System.nanoTime() - nextWordNanos > 0) {
            nextWordNanos = System.nanoTime() + NEXT_WORD_NANOS;
            log.error("{}", e.getMessage());
        }
        hasWaitedLong = true;
    }
}
