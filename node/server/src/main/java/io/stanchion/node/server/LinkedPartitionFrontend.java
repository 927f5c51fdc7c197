package io.stanchion.node.server;

import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.stan.partition.PartitionPatterns;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A partition that has its own clients, and reaches the other partitions over leaf nodes, gateways or routes. Every node serves requests, as
 * in a cluster that is not partitioned; the followers learn their channels from the leader's overlap checks. Thread-safe.
 *
 * <p>The first check needs the links, so they open before the port for clients.
 */
final class LinkedPartitionFrontend implements StanFrontend {
    /** Nobody knows how many links will come. Other servers dial every one to two seconds. */
    private static final long DIAL_MILLIS = 2_000;

    /** The wait for a first other partition. This one may be the only one that runs. */
    private static final long ALONE_MILLIS = 10_000;

    private final StanFrontend local;
    private final PartitionClaim claim;
    private final Router router;
    private final CompletableFuture<Boolean> dialled = new CompletableFuture<>();
    private final CompletableFuture<Boolean> waitedAlone = new CompletableFuture<>();
    private volatile boolean leads;

    /**
     * @param local runs a service of the {@link PartitionClaim#partition}
     * @param claim closed by its owner, after this
     * @param router that of the claim
     */
    LinkedPartitionFrontend(StanFrontend local, PartitionClaim claim, Router router) {
        this.router = router;
        this.local = local;
        this.claim = claim;
    }

    @Override
    public void start() {
        local.start();
        claim.start(() -> leads && mayCheck(), () -> {});
    }

    /** A check without any link would pass whatever the other partitions have. */
    private boolean mayCheck() {
        return dialled.isDone()
                && (claim.isServable() || waitedAlone.isDone() || router.isAnnouncedByLink(claim.checkSubject()));
    }

    /** The links have opened. The leader begins its check when the other servers have had time to connect. */
    void onLinksOpened() {
        var unused = dialled.completeOnTimeout(true, DIAL_MILLIS, TimeUnit.MILLISECONDS);
        unused = waitedAlone.completeOnTimeout(true, ALONE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Whether the channels have passed the check, on this node or on the leader. */
    boolean hasChannels() {
        return claim.isServable();
    }

    @Override
    public void open() throws InterruptedException {
        local.open();
    }

    /** The links are closed during the wait for an import. The check follows when the wait has ended. */
    @Override
    public boolean hasDuplicateServer() {
        return false;
    }

    @Override
    public void onLeaderReady() {
        leads = true;
    }

    @Override
    public void onNotLeader() {
        leads = false;
    }

    @Override
    public void onChannelsListed(PartitionPatterns channels) {
        claim.reconfigure(channels);
    }

    /** The term cannot wait for the check: the links need a log with an entry. */
    @Override
    public boolean mayBeginTerm() {
        return true;
    }

    @Override
    public String notReadyReason() {
        return local.notReadyReason();
    }

    @Override
    public boolean hasAnsweredAll() {
        return local.hasAnsweredAll();
    }

    @Override
    public void awaitServing() throws InterruptedException {
        local.awaitServing();
    }

    @Override
    public void close() {
        local.close();
    }
}
