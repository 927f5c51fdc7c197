package io.stanchion.chaos.nemesis;

import io.nats.streaming.StreamingConnection;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.chaos.cluster.Await;
import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.NodeException;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.history.StallMeter;
import io.stanchion.chaos.nemesis.model.Fault;
import io.stanchion.chaos.nemesis.model.FaultDuration;
import io.stanchion.chaos.nemesis.model.FaultLog;
import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.chaos.nemesis.model.Targets;
import io.stanchion.chaos.workload.LogFiller;
import io.stanchion.chaos.workload.StreamingSession;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * Fills disks, and frees the space later. While some space is left below the nodes' low-disk threshold, no node may
 * exit. One such disk does not affect clients; with a majority of them, publishes are refused until space is freed. A
 * node whose disk is completely full may exit.
 */
final class DiskFull {
    /** The same as for power cuts, so that both share rounds. */
    private static final ClusterRequirements DISKS = PowerCut.REQUIREMENTS;

    /** On disks of this size, the threshold is a twentieth of the disk: 48 MB. */
    private static final long NEARLY_FULL_LEAST_BYTES = 16L << 20;

    private static final long NEARLY_FULL_MOST_BYTES = 40L << 20;
    private static final long LAST_BYTES = 4L << 20;
    private static final String REFUSAL = "stan: the disk is nearly full, nothing can be published";
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Duration ACK_WAIT = Duration.ofSeconds(1);

    private DiskFull() {}

    static List<Nemesis> variants() {
        List<Nemesis> kinds = new ArrayList<>(Fault.forOneNode("disk-full", DISKS, DiskFull::fillOne));
        kinds.addAll(Fault.forTargets(List.of(Targets.MAJORITY, Targets.ALL), "disk-full", DISKS, DiskFull::fillMost));
        kinds.addAll(Fault.forOneNode("disk-exhausted", DISKS, DiskFull::exhaust));
        return kinds;
    }

    private static void fillOne(
            List<NodeProcess> chosen, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException {
        try {
            fill(chosen, random.nextLong(NEARLY_FULL_LEAST_BYTES, NEARLY_FULL_MOST_BYTES), cluster, faults);
            FaultDuration.between(5_000, 15_000, random);
        } finally {
            empty(chosen, cluster, faults);
        }
        Restarts.requireRunning(chosen);
    }

    /** A probe client publishes and subscribes, to check what clients experience. */
    private static void fillMost(
            List<NodeProcess> chosen, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException, IOException, TimeoutException {
        try (StreamingSession session = StreamingSession.open(
                cluster.clusterId(), "disk-watch", cluster.urlsFrom(chosen.get(0)), Duration.ofSeconds(5))) {
            StreamingConnection client = session.streaming();
            awaitAnswer("", client, "before the disks are full");
            try {
                fill(chosen, random.nextLong(NEARLY_FULL_LEAST_BYTES, NEARLY_FULL_MOST_BYTES), cluster, faults);
                awaitAnswer(REFUSAL, client, "while the disks of a majority are full");
                faults.record("publishers are refused");
                awaitUnready(chosen);
                requireAcks(client);
                faults.record("acknowledgements count");
                FaultDuration.between(1_000, 5_000, random);
                requireAnswer(REFUSAL, client);
            } finally {
                empty(chosen, cluster, faults);
            }
            awaitAnswer("", client, "when there is free space again");
            faults.record("publishers continue");
        }
        Restarts.requireRunning(cluster.nodes());
    }

    private static void exhaust(
            List<NodeProcess> chosen, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException, IOException {
        NodeProcess other = cluster.followersOf(chosen.get(0)).get(0);
        try {
            fill(chosen, random.nextLong(LAST_BYTES), cluster, faults);
            // The usual load would fit into the rest, and into the space that the log has preallocated.
            LogFiller.publish(cluster.clusterId(), cluster.urlsFrom(other), 4 * LAST_BYTES);
            if (!Await.tryUntil(LIMIT, () -> chosen.stream().noneMatch(NodeProcess::isAlive))) {
                faults.record(Targets.names(chosen) + " still runs without disk space");
            }
        } finally {
            empty(chosen, cluster, faults);
        }
        Restarts.startFaulty(chosen, faults);
    }

    private static void fill(List<NodeProcess> chosen, long left, ProcessCluster cluster, FaultLog faults) {
        faults.record("filled the disk of " + Targets.names(chosen) + " up to " + left + " bytes");
        chosen.forEach(node -> cluster.disks().fill(node, left));
    }

    private static void empty(List<NodeProcess> chosen, ProcessCluster cluster, FaultLog faults) {
        chosen.forEach(cluster.disks()::empty);
        faults.record("freed the disk space");
    }

    private static void awaitAnswer(String expected, StreamingConnection client, String when) {
        if (!Await.tryUntil(LIMIT, () -> answer(client).equals(expected))) {
            throw new NodeException(
                    "a publish was answered with \"" + answer(client) + "\" and not with \"" + expected + "\" " + when);
        }
    }

    /** Load balancers and operators must learn from the health page that nothing can be published. */
    private static void awaitUnready(List<NodeProcess> nodes) {
        for (NodeProcess node : nodes) {
            if (!Await.tryUntil(LIMIT, () -> !node.monitor().isReady())) {
                throw new NodeException("/healthz of a node says ok although every publish is refused");
            }
        }
    }

    private static void requireAnswer(String expected, StreamingConnection client) {
        String answer = answer(client);
        if (!answer.equals(expected)) {
            throw new NodeException("a publish was answered with \"" + answer + "\" some seconds after \"" + expected
                    + "\", and nothing has changed since");
        }
    }

    /** Returns the server's error for a publish; empty if the message is stored. */
    private static String answer(StreamingConnection client) {
        try {
            client.publish(LogFiller.CHANNEL, new byte[1]);
            return "";
        } catch (IOException | TimeoutException e) {
            return String.valueOf(e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "interrupted";
        }
    }

    /** A message whose acknowledgement did not count would come again and again. */
    private static void requireAcks(StreamingConnection client)
            throws IOException, InterruptedException, TimeoutException {
        StallMeter meter = StallMeter.ofThisProcess();
        AtomicLong last = new AtomicLong();
        client.subscribe(
                LogFiller.CHANNEL,
                message -> {
                    last.set(meter.runningNanos());
                    try {
                        message.ack();
                    } catch (IOException e) {
                        last.set(0); // and it comes again
                    }
                },
                new SubscriptionOptions.Builder()
                        .startWithLastReceived()
                        .manualAcks()
                        .ackWait(ACK_WAIT)
                        .build());
        if (!Await.tryUntil(
                LIMIT, () -> last.get() != 0 && meter.runningNanos() - last.get() > 3 * ACK_WAIT.toNanos())) {
            throw new NodeException("acknowledgements don't count while nothing can be published");
        }
    }
}
