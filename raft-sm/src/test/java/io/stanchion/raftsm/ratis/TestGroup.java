package io.stanchion.raftsm.ratis;

import static org.awaitility.Awaitility.await;

import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.store.Checkpoint;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.testkit.LoopbackPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;

/** Some nodes of one group. They pull checkpoints from each other by copying files. */
final class TestGroup implements AutoCloseable {

    /** Nothing of the log is kept behind a snapshot. */
    static final LogBudget KEEP_NOTHING = new LogBudget(1 << 30, 0, Long.MAX_VALUE);

    /** The wall clock of all nodes; monotonic time stands still when it is set. */
    final AtomicLong clockNanos = new AtomicLong(1_000_000_000L);

    final AtomicLong monotonicNanos = new AtomicLong();
    final AtomicInteger pulls = new AtomicInteger();

    /** At the end of each pull, before Ratis hears of it. */
    volatile Runnable onPulled = () -> {};

    /** So many pulls fail before one succeeds. */
    final AtomicInteger failingPulls = new AtomicInteger();

    private final List<TestNode> nodes = new ArrayList<>();
    private final ConcurrentHashMap<String, TestNode> running = new ConcurrentHashMap<>();

    TestGroup(Path directory, int size, LogBudget budget) throws IOException {
        this(directory, budget, Collections.nCopies(size, Encryption.off()));
    }

    /** One node for each of these. */
    TestGroup(Path directory, LogBudget budget, List<Encryption> encryptions) throws IOException {
        List<RaftPeer> peers = new ArrayList<>();
        for (int i = 0; i < encryptions.size(); i++) {
            peers.add(RaftPeer.newBuilder()
                    .setId("n" + i)
                    .setAddress("127.0.0.1:" + LoopbackPorts.free(1))
                    .build());
        }
        RaftGroup group = RaftGroup.valueOf(RaftGroupId.valueOf(UUID.randomUUID()), peers);
        for (RaftPeer peer : peers) {
            Path home = Files.createDirectories(directory.resolve(peer.getId().toString()));
            nodes.add(new TestNode(peer, group, home, budget, clockNanos, monotonicNanos, this::pull));
        }
        for (int i = 0; i < nodes.size(); i++) {
            nodes.get(i).encryption = encryptions.get(i);
            start(nodes.get(i));
        }
    }

    private LogPosition pull(String nodeId, long atLeastIndex, Path target) throws IOException {
        pulls.incrementAndGet();
        TestNode source = running.get(nodeId);
        if (source == null || failingPulls.getAndDecrement() > 0) {
            Files.writeString(target.resolve("000007.sst"), "half a f");
            throw new IOException(nodeId + " can't be reached");
        }
        try (Checkpoint checkpoint = source.machine().newCheckpoint()) {
            for (Path file : checkpoint.files()) {
                Files.copy(file, target.resolve(file.getFileName().toString()));
            }
            onPulled.run();
            return checkpoint.position();
        }
    }

    /** Time passes, on both clocks. */
    void pass(long nanos) {
        clockNanos.addAndGet(nanos);
        monotonicNanos.addAndGet(nanos);
    }

    List<TestNode> nodes() {
        return nodes;
    }

    void start(TestNode node) throws IOException {
        node.start();
        running.put(node.id(), node);
    }

    void stop(TestNode node) throws IOException {
        running.remove(node.id());
        node.stop();
    }

    TestNode awaitLeader() {
        await("a leader")
                .pollDelay(Duration.ZERO)
                .until(() -> running.values().stream().anyMatch(TestNode::isLeading));
        return running.values().stream().filter(TestNode::isLeading).findFirst().orElseGet(this::awaitLeader);
    }

    /** Sends a batch to the current leader until it is answered. Its number ensures that it is applied once. */
    BatchReply submit(Batch batch) {
        return await("an answer")
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .until(() -> awaitLeader().submit(batch), reply -> reply.getExpectedNumber() == 0);
    }

    void awaitApplied(TestNode node, long index) {
        await("entry " + index + " on " + node.id())
                .pollDelay(Duration.ZERO)
                .until(() -> node.machine().appliedIndex() >= index);
    }

    @Override
    public void close() {
        CompletableFuture.allOf(List.copyOf(running.values()).stream()
                        .map(node -> CompletableFuture.runAsync(() -> end(node), task -> new Thread(task).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    /** As {@link #stop}. */
    void end(TestNode node) {
        try {
            stop(node);
        } catch (IOException e) {
            throw new UncheckedIOException("node " + node.id(), e);
        }
    }
}
