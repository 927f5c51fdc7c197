package io.stanchion.node.it;

import io.stanchion.testkit.ReferenceServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** A server with JetStream, as a client sees it. Used by one test thread. */
interface JetStreamServer extends AutoCloseable {
    /** The top-level setting that turns JetStream on. */
    String ENABLED = "jetstream {}\n";

    enum Kind {
        /** A node of its own. */
        SINGLE,
        /** Three nodes, through one that follows. */
        FOLLOWER,
        /** The real nats-server, which shows that the checks themselves are right. */
        REFERENCE
    }

    int port();

    /** Ends all its nodes without warning, and returns when they serve again. */
    void restart() throws IOException, InterruptedException;

    @Override
    void close() throws IOException;

    static JetStreamServer start(Kind kind) {
        try {
            return switch (kind) {
                case SINGLE -> new Nodes(TestCluster.startWith(ENABLED, 1));
                case FOLLOWER -> new Nodes(TestCluster.startWith(ENABLED, 3));
                case REFERENCE -> Reference.start();
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    record Nodes(TestCluster cluster) implements JetStreamServer {
        @Override
        public int port() {
            return (cluster.nodes().size() == 1 ? cluster.awaitLeader() : cluster.awaitFollower()).clientPort();
        }

        @Override
        public void restart() {
            cluster.nodes().forEach(TestNode::stopAbruptly);
            cluster.startAll();
            cluster.awaitReady();
        }

        @Override
        public void close() throws IOException {
            cluster.close();
        }
    }

    record Reference(ReferenceServer server, Path store) implements JetStreamServer {
        static Reference start() throws IOException, InterruptedException {
            Path store = Files.createTempDirectory("stanchion-it-");
            String configuration = "jetstream { store_dir: '" + store + "' }";
            return new Reference(
                    ReferenceServer.start(ReferenceServer.Version.LATEST, "jetstream", configuration), store);
        }

        @Override
        public int port() {
            return server.port();
        }

        @Override
        public void restart() throws IOException, InterruptedException {
            server.restart();
        }

        @Override
        public void close() throws IOException {
            server.close();
            try (Stream<Path> all = Files.walk(store)) {
                for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
    }
}
