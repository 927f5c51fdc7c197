package io.stanchion.chaos.bench.sizing;

import com.fasterxml.jackson.databind.JsonNode;
import io.stanchion.chaos.bench.load.AckLedger;
import io.stanchion.chaos.bench.load.AsyncPublisher;
import io.stanchion.chaos.bench.load.Bystander;
import io.stanchion.chaos.bench.load.ClientLoop;
import io.stanchion.chaos.bench.load.LiveSubscriber;
import io.stanchion.chaos.bench.load.LoadCluster;
import io.stanchion.chaos.cluster.Directories;
import io.stanchion.chaos.cluster.NodeProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.HdrHistogram.Histogram;

/**
 * The steps of a sizing run. A step that fails is reported, and the run continues as far as it can, because it is expensive to repeat. Used by one
 * thread.
 */
final class SizingRun {
    private static final String SUMMARY = "summary.txt";

    /** A step is given up when it makes no progress for that long. */
    private static final Duration STALL_LIMIT = Duration.ofMinutes(5);

    private static final Duration SETTLE_LIMIT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final int RESTARTS_MAX = 10;

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    private final LoadCluster cluster;
    private final SizingSettings settings;
    private final Path report;
    private final PrintWriter out;
    private final List<AckLedger> channels;
    private final AsyncPublisher publisher;
    private final LiveSubscriber subscriber;
    private final Bystander bystander = new Bystander();
    private final Replay replay;
    private final Replay finalRead;
    private final SampleLog samples;
    private final List<String> results = new ArrayList<>();
    private final List<ClientLoop> observers;
    private final long startNanos = System.nanoTime();
    private final ClientLoop publishing;
    private NodeProcess rebuilt;
    private boolean hasFailed;
    private int restarts;

    /** The totals at the previous sample; guarded by the lock of {@link #samples}. */
    private long sampledReplayed;

    private long sampledErrors;

    /** Starts the publisher, the live subscriber and the bystander. */
    SizingRun(LoadCluster cluster, SizingSettings settings, Path report, PrintWriter out) {
        this.cluster = cluster;
        this.settings = settings;
        this.report = report;
        this.out = out;
        channels = AckLedger.of("sizing", settings.channels());
        publisher = new AsyncPublisher(
                cluster, channels, settings.payloadBytes(), AsyncPublisher.wideWindow(settings.payloadBytes()));
        subscriber = new LiveSubscriber(channels.subList(0, settings.subscriptions()));
        replay = new Replay(channels, settings, Replay.Mode.UNDER_LOAD);
        finalRead = new Replay(channels, settings, Replay.Mode.AT_REST);
        samples = new SampleLog(cluster, this::sampleClients, settings, report, this::print);
        rebuilt = cluster.node(2);
        observers = List.of(cluster.run(1, subscriber), cluster.run(1, bystander));
        publishing = cluster.run(0, publisher);
    }

    /** Returns whether all checks have passed. */
    boolean run() throws IOException, InterruptedException {
        print(settings + "; results go to " + report.toAbsolutePath());
        try (samples) {
            samples.start();
            step(Phase.FILL, this::fill);
            publisher.setRate(settings.rate());
            long end = System.nanoTime() + settings.time().toNanos();
            step(Phase.STEADY, () -> pass(settings.time().dividedBy(5)));
            step(Phase.REPLAY, this::replay);
            step(Phase.REBUILD, this::rebuild);
            step(Phase.AFTER, () -> continueLoad(Duration.ofNanos(end - System.nanoTime())));
            step(Phase.VERIFY, this::verify);
        } finally {
            result("errors of clients: " + (cluster.errors().isEmpty() ? "none" : cluster.errors()));
            String summary =
                    SizingSummary.of(settings, samples.samples(), results) + (hasFailed ? "FAILED" : "PASSED") + "\n";
            out.print("\n" + summary);
            out.flush();
            Files.writeString(report.resolve(SUMMARY), summary);
        }
        return !hasFailed;
    }

    private void step(Phase phase, Step step) throws InterruptedException {
        samples.enter(phase);
        print(phase + " begins");
        try {
            step.run();
        } catch (IOException | RuntimeException e) {
            fail(phase + ": " + e);
        }
    }

    private void fill() throws InterruptedException {
        long messages = settings.storedMessages();
        if (!awaitProgress(() -> publisher.acknowledged() >= messages, publisher::acknowledged)) {
            fail("the fill stalled after " + publisher.acknowledged() + " of " + messages + " messages");
        }
    }

    /** Takes at most 30 % of the time, so that the rebuild begins in the first half. */
    private void replay() throws InterruptedException {
        long start = System.nanoTime();
        try (replay) {
            replay.start(cluster, 1);
            await(settings.time().multipliedBy(3).dividedBy(10), replay::isDone);
            replay.skipRest();
            await(SETTLE_LIMIT, replay::isDone);
        }
        result("replay under load: " + describe(replay, start));
        if (replay.messages() == 0 || replay.corrupt() > 0) {
            fail("the replay received " + replay.messages() + " messages, of which " + replay.corrupt()
                    + " were corrupt");
        }
    }

    private void rebuild() throws IOException, InterruptedException {
        if (rebuilt.equals(cluster.processes().awaitLeader(SETTLE_LIMIT))) {
            rebuilt = cluster.node(1);
        }
        rebuilt.kill();
        Directories.delete(rebuilt.dataDirectory());
        rebuilt.start();
        print("node " + rebuilt.id() + " has been killed, and starts with an empty disk");
        long start = System.nanoTime();
        long before = publisher.acknowledged();
        boolean isReady = await(longer(settings.time(), STALL_LIMIT), rebuilt.monitor()::isReady);
        double seconds = secondsSince(start);
        String load = String.format(
                Locale.ROOT,
                " after %.0f s, under a load of %.0f msg/s",
                seconds,
                (publisher.acknowledged() - before) / seconds);
        if (isReady) {
            result("rebuild: node " + rebuilt.id() + " has caught up" + load);
        } else {
            fail("node " + rebuilt.id() + " has not caught up" + load + ": "
                    + rebuilt.monitor().health());
        }
    }

    /** Errors of clients are only counted, so without this check a cluster that refuses everything, such as with a full disk, would pass. */
    private void continueLoad(Duration rest) throws InterruptedException {
        pass(longer(rest, settings.time().dividedBy(10)));
        long before = publisher.acknowledged();
        if (!await(SETTLE_LIMIT, () -> publisher.acknowledged() > before)) {
            fail("the cluster no longer acknowledges publishes");
        }
    }

    private void verify() throws InterruptedException {
        publisher.stopAfter(0);
        await(SETTLE_LIMIT, publishing::isDone);
        publishing.close();
        observers.forEach(ClientLoop::close);
        if (await(longer(settings.time().dividedBy(2), STALL_LIMIT), this::areReplicasEqual)) {
            result("replicas: all nodes are ready, and report the same totals and no mismatch of digests");
        } else {
            fail("the nodes differ, or one is not ready: " + cluster.sample());
        }
        // Deliveries come from the database of the leader, so the final read checks the rebuilt node only if it leads.
        if (!await(SETTLE_LIMIT, () -> cluster.processes().tryTransferLeadership(rebuilt, this::print))) {
            fail("node " + rebuilt.id() + " did not become the leader, so its messages are not checked");
        }
        String leader = cluster.processes().awaitLeader(SETTLE_LIMIT).id();
        long start = System.nanoTime();
        try (finalRead) {
            finalRead.start(cluster, cluster.indexOf(leader));
            // A channel is read again after each error. That must not count as progress for ever.
            awaitProgress(finalRead::isDone, () -> Math.min(finalRead.messages(), 2 * settings.storedMessages()));
        }
        result("final read from node " + leader + ": " + describe(finalRead, start));
        String counts = publisher.acknowledged() + " messages acknowledged, " + finalRead.missing() + " missing, "
                + finalRead.corrupt() + " corrupt";
        if (finalRead.channelsRead() == channels.size() && finalRead.missing() + finalRead.corrupt() == 0) {
            result(counts);
        } else {
            fail(counts + ", " + (channels.size() - finalRead.channelsRead()) + " channels not read");
        }
    }

    private boolean areReplicasEqual() {
        Set<String> totals = new HashSet<>();
        for (NodeProcess node : cluster.processes().nodes()) {
            JsonNode server = node.monitor().tryServer();
            if (server == null
                    || !node.monitor().isReady()
                    || server.path("replicas").path("mismatches").asLong() > 0) {
                return false;
            }
            totals.add(server.path("total_msgs") + " " + server.path("total_bytes"));
        }
        return totals.size() == 1;
    }

    private String describe(Replay read, long start) {
        double seconds = secondsSince(start);
        return String.format(
                Locale.ROOT,
                "%d of %d channels, %d messages in %.0f s, %.0f msg/s, %.1f MB/s",
                read.channelsRead(),
                channels.size(),
                read.messages(),
                seconds,
                read.messages() / seconds,
                read.messages() * settings.payloadBytes() / 1e6 / seconds);
    }

    private Sample.Clients sampleClients() {
        Histogram acks = publisher.takeAckMicros();
        Histogram deliveries = subscriber.takeDeliveryMicros();
        long replayed = replay.messages() + finalRead.messages() - sampledReplayed;
        long errors =
                cluster.errors().values().stream().mapToLong(Long::longValue).sum() - sampledErrors;
        sampledReplayed += replayed;
        sampledErrors += errors;
        return new Sample.Clients(
                acks.getTotalCount(),
                deliveries.getTotalCount(),
                replayed,
                acks.getValueAtPercentile(99) / 1000.0,
                deliveries.getValueAtPercentile(99) / 1000.0,
                observers.stream().allMatch(ClientLoop::isDone) ? 0 : bystander.takeLongestMillis(),
                errors);
    }

    private void pass(Duration time) throws InterruptedException {
        await(time, () -> false);
    }

    /** Waits for as long as the counter grows. */
    private boolean awaitProgress(BooleanSupplier condition, LongSupplier counter) throws InterruptedException {
        for (long seen = -1; seen < counter.getAsLong(); ) {
            seen = counter.getAsLong();
            if (await(STALL_LIMIT, condition)) {
                return true;
            }
        }
        return false;
    }

    /** Meanwhile restarts nodes that have exited, as a supervisor would. */
    private boolean await(Duration limit, BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline >= 0) {
                return false;
            }
            for (NodeProcess node : cluster.processes().nodes()) {
                if (!node.isAlive() && restarts++ < RESTARTS_MAX) {
                    fail("node " + node.id() + " has exited, and is restarted: " + node.logTail());
                    node.start();
                }
            }
            LoadCluster.pass(POLL);
        }
        return true;
    }

    private void fail(String problem) {
        hasFailed = true;
        result("FAILURE: " + problem);
    }

    private void result(String text) {
        results.add(text);
        print(text);
    }

    private void print(String text) {
        out.println(String.format(Locale.ROOT, "%7.0f s  %s", secondsSince(startNanos), text));
        out.flush();
    }

    private static Duration longer(Duration first, Duration second) {
        return first.compareTo(second) > 0 ? first : second;
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
