package io.stanchion.embedded;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A cluster inside this JVM, for tests of failover. Its nodes listen on free loopback ports and keep their data in a temporary directory.
 *
 * <p>Not thread-safe. A method that waits throws an {@link IOException} after two minutes.
 */
public final class StanchionCluster implements AutoCloseable {
    private static final int SIZE_MAX = 9;
    private static final long POLL_MILLIS = 10;

    /** The peer port, the Raft port and the client port, in this order. */
    private static final int PORTS_PER_NODE = 3;

    private final TempDirectory directory;
    private final List<StanchionBuilder> builders = new ArrayList<>();
    private final List<Stanchion> nodes = new ArrayList<>();

    private StanchionCluster(TempDirectory directory) {
        this.directory = directory;
    }

    /** Calls {@link #start(int, Consumer)} with the default configuration. */
    public static StanchionCluster start(int size) throws IOException, InterruptedException {
        return start(size, builder -> {});
    }

    /**
     * Starts a cluster and blocks until all nodes are ready. If this method throws, all nodes have been closed.
     *
     * @param size the number of nodes, from 1 to 9. One node is standalone; three nodes survive the loss of one
     * @param customizer called once for each node, after the node's port, directory and peers have been set
     * @throws IllegalArgumentException if the size or the configuration is invalid
     * @throws IOException if a node cannot start
     */
    public static StanchionCluster start(int size, Consumer<StanchionBuilder> customizer)
            throws IOException, InterruptedException {
        if (size < 1 || size > SIZE_MAX) {
            throw new IllegalArgumentException("size must be from 1 to " + SIZE_MAX + ", but is " + size);
        }
        StanchionCluster cluster = new StanchionCluster(TempDirectory.create());
        try {
            cluster.startNodes(size, customizer);
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private void startNodes(int size, Consumer<StanchionBuilder> customizer) throws IOException, InterruptedException {
        int firstPort = FreePorts.consecutive(size * PORTS_PER_NODE);
        List<String> peers = IntStream.range(0, size)
                .mapToObj(i -> nodeId(i) + "=" + Stanchion.LOOPBACK + ":" + (firstPort + i * PORTS_PER_NODE))
                .toList();
        for (int i = 0; i < size; i++) {
            StanchionBuilder builder = new StanchionBuilder(size)
                    .port(firstPort + i * PORTS_PER_NODE + 2)
                    .dataDirectory(directory.path().resolve(nodeId(i)));
            if (size > 1) {
                builder.cluster(nodeId(i), peers);
            }
            customizer.accept(builder);
            builders.add(builder);
            nodes.add(builder.startAsync());
        }
        awaitAllReady();
    }

    private static String nodeId(int index) {
        return Character.toString('a' + index);
    }

    /** Polls all nodes together, so that the failure of one is reported at once, and not as a timeout of the others. */
    private void awaitAllReady() throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (nodes.stream().allMatch(Stanchion::isRunning) && !isOverdue(start)) {
            if (nodes.stream().allMatch(Stanchion::isReady)) {
                return;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        for (Stanchion node : nodes) {
            if (!node.isRunning()) {
                node.awaitReady(); // throws the failure
            }
        }
        for (Stanchion node : nodes) {
            node.awaitReady(Duration.ZERO); // throws the reason
        }
    }

    private static boolean isOverdue(long startNanos) {
        return System.nanoTime() - startNanos > Stanchion.READY_TIMEOUT.toNanos();
    }

    /** Returns the URLs of all nodes, stopped ones included, separated by commas. NATS clients accept this list as a URL. */
    public String clientUrl() {
        return nodes.stream().map(Stanchion::clientUrl).collect(Collectors.joining(","));
    }

    /** Returns the cluster ID that streaming clients connect with. */
    public String clusterId() {
        return nodes.get(0).clusterId();
    }

    /** Returns a snapshot of all nodes, stopped ones included. A test may close or kill any of them. */
    public List<Stanchion> nodes() {
        return List.copyOf(nodes);
    }

    /**
     * Blocks until a node leads and is ready, and returns that node.
     *
     * @throws IOException if no leader is elected, for example because a majority is stopped
     */
    public Stanchion awaitLeader() throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (!isOverdue(start)) {
            Optional<Stanchion> leader = nodes.stream()
                    .filter(node -> node.isLeader() && node.isReady())
                    .findFirst();
            if (leader.isPresent()) {
                return leader.get();
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        throw new IOException("no leader was elected; a majority of the nodes must be running");
    }

    /**
     * {@linkplain Stanchion#kill Kills} the leader and returns it. Does not wait for the election, so that clients experience it. The node
     * keeps its data.
     *
     * @throws IOException if there is no leader
     */
    public Stanchion stopLeader() throws IOException, InterruptedException {
        Stanchion leader = awaitLeader();
        leader.kill();
        return leader;
    }

    /**
     * Starts a new node in the place of each stopped one, with the same port and data. Blocks until all nodes are ready.
     *
     * @throws IOException if a node cannot start
     */
    public void restartStoppedNodes() throws IOException, InterruptedException {
        for (int i = 0; i < nodes.size(); i++) {
            if (!nodes.get(i).isRunning()) {
                nodes.get(i).close(); // a failed node may still hold its directory
                nodes.set(i, builders.get(i).startAsync());
            }
        }
        awaitAllReady();
    }

    /** Kills all nodes and deletes their data. Further calls have no effect. */
    @Override
    public void close() {
        nodes.forEach(Stanchion::kill);
        directory.close();
    }
}
