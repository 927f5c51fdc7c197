package io.stanchion.chaos.nemesis;

import io.nats.streaming.SubscriptionOptions;
import io.stanchion.chaos.cluster.Await;
import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.NodeException;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.nemesis.model.Fault;
import io.stanchion.chaos.nemesis.model.FaultDuration;
import io.stanchion.chaos.nemesis.model.FaultLog;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.chaos.nemesis.model.Targets;
import io.stanchion.chaos.workload.StreamingSession;
import io.stanchion.raftsm.remote.DirectoryRemoteStorage;
import io.stanchion.raftsm.remote.RemoteStorage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;

/** Faults of nodes and of the object store, while all but the newest messages are offloaded to a directory. */
final class TieredStorageFault {
    private static final ClusterRequirements TIERED = ClusterRequirements.of(ClusterRequirements.Part.TIERED_STORAGE);
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @FunctionalInterface
    private interface Damage {
        /** Returns the repair. */
        Closeable applyTo(Path objects) throws IOException;
    }

    private TieredStorageFault() {}

    static List<Nemesis> variants() {
        return List.of(
                new Fault("tier-kill-leader", Targets.LEADER, TIERED, Guarantee.SHORT, Kill::kill),
                new Fault("tier-emptied-leader", Targets.LEADER, TIERED, Guarantee.SHORT, LostData::empty),
                ofStore("tier-missing-store", TieredStorageFault::moveAway),
                ofStore("tier-wrong-bytes", TieredStorageFault::corrupt));
    }

    private static Nemesis ofStore(String name, Damage damage) {
        return new Fault(
                name,
                Targets.FOLLOWER,
                TIERED,
                Guarantee.SHORT,
                (chosen, cluster, random, faults) -> inject(damage, chosen.get(0), cluster, random, faults));
    }

    /** The workload fits into the caches. So a node restarts without replaying its log, and leads during the fault. */
    private static void inject(
            Damage damage, NodeProcess node, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws IOException, InterruptedException, TimeoutException {
        faults.record("SIGTERM " + node.id());
        node.terminate(LIMIT);
        node.start();
        cluster.awaitReady(LIMIT);
        awaitCount(node, "stanchion_tier_offloaded_bytes");
        CountDownLatch received = new CountDownLatch(1);
        try (StreamingSession reader =
                StreamingSession.open(cluster.clusterId(), "replay", cluster.urlsFrom(node), LIMIT)) {
            Closeable repair = damage.applyTo(cluster.objectDirectory());
            try (repair) {
                faults.record("damaged the object store");
                Elections.transferTo(node, cluster, faults);
                // The other clients need old messages only by chance.
                reader.streaming()
                        .subscribe(
                                "orders",
                                message -> received.countDown(),
                                new SubscriptionOptions.Builder()
                                        .deliverAllAvailable()
                                        .subscriptionTimeout(LIMIT)
                                        .build());
                FaultDuration.between(1_000, 3_000, random);
            }
            faults.record("repaired the object store");
            if (!Await.tryUntil(LIMIT, () -> received.getCount() == 0)) {
                throw new NodeException("old messages are not delivered after the repair of the object store");
            }
        }
    }

    private static void awaitCount(NodeProcess node, String metric) {
        if (!Await.tryUntil(LIMIT, () -> node.monitor().metric(metric).orElse(0) > 0)) {
            throw new NodeException(metric + " of node " + node.id() + " stays 0");
        }
    }

    private static Closeable moveAway(Path objects) throws IOException {
        Path away = Files.move(objects, objects.resolveSibling("unmounted"));
        return () -> Files.move(away, objects);
    }

    private static Closeable corrupt(Path objects) throws IOException {
        List<Path> files = new ArrayList<>();
        try (RemoteStorage storage = new DirectoryRemoteStorage(objects)) {
            storage.list("", object -> files.add(objects.resolve(object.key())));
        }
        invertLastByte(files);
        return () -> invertLastByte(files);
    }

    private static void invertLastByte(List<Path> files) throws IOException {
        for (Path file : files) {
            try (FileChannel object = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                ByteBuffer last = ByteBuffer.allocate(1);
                object.read(last, object.size() - 1);
                object.write(last.put(0, (byte) ~last.get(0)).flip(), object.size() - 1);
            } catch (NoSuchFileException e) {
                // the leader has collected the object
            }
        }
    }
}
