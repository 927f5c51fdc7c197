package io.stanchion.chaos.demo;

import io.stanchion.chaos.cluster.Await;
import io.stanchion.chaos.cluster.ClusterException;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.history.StallMeter;
import io.stanchion.chaos.workload.DeliveryRecord;
import io.stanchion.chaos.workload.DurableSubscriber;
import io.stanchion.chaos.workload.NumberedPayload;
import io.stanchion.chaos.workload.PublishLedger;
import io.stanchion.chaos.workload.Publisher;
import io.stanchion.chaos.workload.StreamingSession;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The steps of the demo: publish, kill the leader, restart it, count. The publisher is connected to a follower, so that
 * the kill takes the leader from it but not its connection; one subscriber is connected to each node, so one of them
 * loses both.
 *
 * <p>No step has to be done by a certain time. We wait as long as there is progress, and measure a standstill on a
 * clock that runs as fast as the machine. So a slow machine is not mistaken for a broken server.
 */
final class DemoRun implements AutoCloseable {
    private static final String CHANNEL = "orders";

    /** Longer than a node takes to start, and longer than a server or a client library holds anything back. */
    private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(60);

    private static final Duration FOREVER = Duration.ofDays(1);

    /** A new leader sends again what its predecessor had just sent, so this bounds the duplicates. */
    private static final int MAX_IN_FLIGHT = 256;

    /** The default of client libraries. A shorter one repeats messages whose acknowledgements are merely slow. */
    private static final Duration ACK_WAIT = Duration.ofSeconds(30);

    /** The library times a publish out after this time, so it must not be the first timeout on a slow machine. */
    private static final Duration PUB_ACK_WAIT = Duration.ofMinutes(5);

    private static final long LIVE_INTERVAL_NANOS = 100_000_000;

    private final DemoSettings settings;
    private final ProcessCluster cluster;
    private final ProgressDisplay screen;
    private final StallMeter stalls = StallMeter.ofThisProcess();
    private final List<DurableSubscriber> subscribers = new ArrayList<>();
    private final long startNanos = System.nanoTime();
    private long lastLiveNanos;
    private @Nullable StreamingSession publishingSession;

    DemoRun(DemoSettings settings, ProcessCluster cluster, ProgressDisplay screen) {
        this.settings = settings;
        this.cluster = cluster;
        this.screen = screen;
    }

    DemoReport execute() throws InterruptedException {
        NodeProcess leader = startCluster();
        Publisher publisher = openClients(cluster.followersOf(leader).get(0));
        AtomicReference<@Nullable Throwable> trouble = new AtomicReference<>();
        Thread publishing = new Thread(() -> publishAll(publisher), "demo-publisher");
        publishing.setDaemon(true);
        publishing.setUncaughtExceptionHandler((thread, problem) -> trouble.set(problem));
        publishing.start();
        PublishLedger ledger = publisher.ledger();

        monitorUntil("publishing stopped", ledger, () -> ledger.published() >= settings.messages() / 3);
        killLeader(leader, ledger);
        monitorUntil("publishing stopped", ledger, () -> ledger.published() >= settings.messages() * 2L / 3);
        bringBack(leader, ledger, publishing);
        monitorProgress(ledger, () -> !publishing.isAlive() && ledger.isSettled());
        monitorProgress(ledger, () -> missing(ledger).isEmpty());
        boolean caughtUp =
                monitorProgress(leader, ledger, () -> leader.monitor().isReady() && holdsEverything(leader, ledger));
        if (trouble.get() != null) {
            throw new ClusterException("the publisher failed: " + trouble.get());
        }
        return report(ledger, caughtUp);
    }

    private NodeProcess startCluster() {
        screen.line(screen.strong("Stanchion demo") + ": three nodes on this machine, real clients, and a kill -9");
        screen.line("");
        cluster.startAll();
        cluster.nodes().forEach(this::awaitStart);
        NodeProcess leader = awaitLeader();
        for (NodeProcess node : cluster.nodes()) {
            screen.line(String.format(
                    Locale.ROOT,
                    "  node %s   %s   pid %d%s",
                    node.id(),
                    node.clientUrl(),
                    node.pid(),
                    node == leader ? "   leader" : ""));
        }
        screen.line("  data     " + cluster.directory());
        say("ready");
        return leader;
    }

    private void awaitStart(NodeProcess node) {
        boolean settled = await(
                () -> screen.live("  starting three nodes " + elapsed()
                        + (DemoReport.isSlow(stalls.averageSlowness()) ? ", for this machine is slow" : "")),
                () -> node.monitor().health(),
                () -> !node.isAlive() || node.monitor().isReady());
        if (!node.isAlive()) {
            throw new ClusterException("node " + node.id() + " ended while it started: " + node.logTail());
        }
        if (!settled) {
            throw failure("node " + node.id() + " does not become ready: "
                    + node.monitor().health());
        }
    }

    private NodeProcess awaitLeader() {
        AtomicReference<@Nullable NodeProcess> found = new AtomicReference<>();
        await(() -> screen.live("  looking for the leader " + elapsed()), () -> "", () -> {
            found.set(cluster.tryLeader());
            return found.get() != null;
        });
        NodeProcess leader = found.get();
        if (leader == null) {
            throw failure("no node became leader");
        }
        return leader;
    }

    private Publisher openClients(NodeProcess publishedThrough) throws InterruptedException {
        try {
            subscribe();
            return openPublisher(publishedThrough);
        } catch (IOException e) {
            throw failure("a client could not connect: " + e.getMessage());
        }
    }

    private void subscribe() throws IOException, InterruptedException {
        for (NodeProcess node : cluster.nodes()) {
            subscribers.add(DurableSubscriber.open(new DurableSubscriber.Settings(
                    cluster.clusterId(),
                    "demo-subscriber-" + node.id(),
                    cluster.urlsFrom(node),
                    CHANNEL,
                    "demo",
                    MAX_IN_FLIGHT,
                    ACK_WAIT)));
        }
    }

    private Publisher openPublisher(NodeProcess node) throws IOException, InterruptedException {
        StreamingSession session =
                StreamingSession.open(cluster.clusterId(), "demo-publisher", cluster.urlsFrom(node), PUB_ACK_WAIT);
        publishingSession = session;
        say("publishing " + DemoReport.number(settings.messages()) + " messages through node " + node.id()
                + "; one durable subscriber on each node");
        return new Publisher(
                session.streaming(), CHANNEL, new NumberedPayload(settings.payloadBytes(), settings.seed()));
    }

    private void publishAll(Publisher publisher) {
        try {
            publisher.publish(settings.messages(), settings.ratePerSecond());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void killLeader(NodeProcess leader, PublishLedger ledger) {
        int before = ledger.acknowledgedCount();
        ledger.resetPause();
        long killed = System.nanoTime();
        long pid = leader.pid();
        leader.kill();
        say(screen.strong("kill -9 " + pid) + ": node " + leader.id() + ", the leader, is dead");
        AtomicReference<@Nullable NodeProcess> next = new AtomicReference<>();
        monitorUntil("no node took over", ledger, () -> {
            next.set(next.get() == null ? cluster.tryLeader() : next.get());
            return next.get() != null && ledger.acknowledgedCount() > before;
        });
        NodeProcess successor = next.get();
        say(String.format(
                Locale.ROOT,
                "node %s leads, %.1f s later; publishing never stopped",
                successor == null ? "?" : successor.id(),
                (System.nanoTime() - killed) / 1e9));
    }

    private void bringBack(NodeProcess dead, PublishLedger ledger, Thread publishing) {
        long started = System.nanoTime();
        dead.start();
        say("node " + dead.id() + " is started again, " + DemoReport.number(ledger.acknowledgedCount())
                + " messages are stored by now");
        boolean caughtUp = monitorProgress(
                dead,
                ledger,
                () -> dead.monitor().isReady() && (publishing.isAlive() || holdsEverything(dead, ledger)));
        say(
                caughtUp
                        ? String.format(
                                Locale.ROOT,
                                "node %s has caught up after %.1f s",
                                dead.id(),
                                (System.nanoTime() - started) / 1e9)
                        : screen.bad("node " + dead.id() + " has not caught up: "
                                + dead.monitor().health()));
    }

    private static boolean holdsEverything(NodeProcess node, PublishLedger ledger) {
        return node.monitor().storedMessages() >= ledger.acknowledgedCount();
    }

    private BitSet missing(PublishLedger ledger) {
        BitSet acknowledged = ledger.acknowledged();
        BitSet missing = new BitSet();
        subscribers.forEach(subscriber -> missing.or(subscriber.record().missing(acknowledged)));
        return missing;
    }

    private DemoReport report(PublishLedger ledger, boolean caughtUp) {
        List<DeliveryRecord.Totals> totals = subscribers.stream()
                .map(subscriber -> subscriber.record().totals())
                .toList();
        int reopened =
                subscribers.stream().mapToInt(DurableSubscriber::reopenedCount).sum();
        return new DemoReport(
                ledger.published(),
                ledger.acknowledgedCount(),
                ledger.failedCount(),
                ledger.failures(),
                totals,
                missing(ledger).cardinality(),
                ledger.longestPauseMillis(),
                caughtUp,
                reopened,
                stalls.averageSlowness());
    }

    private void monitorUntil(String failure, PublishLedger ledger, BooleanSupplier done) {
        if (!monitorProgress(ledger, done)) {
            throw failure(
                    failure + " after " + DemoReport.number(ledger.acknowledgedCount()) + " acknowledged messages");
        }
    }

    /** Waits while messages are acknowledged or delivered. */
    private boolean monitorProgress(PublishLedger ledger, BooleanSupplier done) {
        return await(() -> showLive(ledger), () -> messagesMoved(ledger), done);
    }

    /** Waits while messages are acknowledged or delivered, or the node comes nearer to being ready. */
    private boolean monitorProgress(NodeProcess node, PublishLedger ledger, BooleanSupplier done) {
        return await(
                () -> showLive(ledger),
                () -> List.of(
                        messagesMoved(ledger),
                        node.monitor().health(),
                        node.monitor().storedMessages()),
                done);
    }

    private boolean await(Runnable live, Supplier<Object> progress, BooleanSupplier done) {
        ProgressTimeout progressTimeout = new ProgressTimeout(stalls::runningNanos, PROGRESS_TIMEOUT);
        AtomicBoolean isDone = new AtomicBoolean();
        Await.tryUntil(FOREVER, () -> {
            long now = System.nanoTime();
            if (now - lastLiveNanos >= LIVE_INTERVAL_NANOS) {
                lastLiveNanos = now;
                live.run();
            }
            isDone.set(done.getAsBoolean());
            return isDone.get() || progressTimeout.isExpired(progress.get());
        });
        return isDone.get();
    }

    private ClusterException failure(String what) {
        double slowness = stalls.averageSlowness();
        return new ClusterException(what + "; "
                + (DemoReport.isSlow(slowness) ? "slow machine: " + DemoReport.describeSlowness(slowness) + "; " : "")
                + "logs: " + cluster.directory());
    }

    private long messagesMoved(PublishLedger ledger) {
        return ledger.acknowledgedCount() + ledger.failedCount() + delivered();
    }

    private long delivered() {
        return subscribers.stream()
                .mapToLong(subscriber -> subscriber.record().distinct())
                .sum();
    }

    private void showLive(PublishLedger ledger) {
        screen.live(String.format(
                Locale.ROOT,
                "  %s %s  published %s  acknowledged %s  delivered %s",
                elapsed(),
                screen.bar(ledger.acknowledgedCount(), settings.messages()),
                DemoReport.number(ledger.published()),
                DemoReport.number(ledger.acknowledgedCount()),
                DemoReport.number(delivered())));
    }

    private void say(String text) {
        screen.line("  " + screen.soft(elapsed()) + " " + text);
    }

    private String elapsed() {
        return String.format(Locale.ROOT, "%5.1f s", (System.nanoTime() - startNanos) / 1e9);
    }

    @Override
    public void close() throws InterruptedException {
        StreamingSession session = publishingSession;
        if (session != null) {
            session.close();
        }
        for (DurableSubscriber subscriber : subscribers) {
            subscriber.close();
        }
    }
}
