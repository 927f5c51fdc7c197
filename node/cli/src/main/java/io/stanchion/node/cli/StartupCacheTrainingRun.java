package io.stanchion.node.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.stanchion.embedded.Stanchion;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node as its program does, two more nodes and their clients in the same process, for a while. A JVM that records this run writes a
 * cache of classes, and on newer JDKs of profiles, with which later nodes start sooner and are fast earlier. An idle node would not do: it
 * never loads what publishing and delivering need, and has no profile of it.
 */
public final class StartupCacheTrainingRun {
    private static final Logger log = LoggerFactory.getLogger(StartupCacheTrainingRun.class);
    private static final String CLUSTER = "training";
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final List<String> PAGES = List.of("/healthz", "/metrics", "/varz", "/streaming/serverz");
    private static final long START_NANOS_MAX = TimeUnit.SECONDS.toNanos(120);
    private static final long REQUESTS_NANOS_MAX = TimeUnit.SECONDS.toNanos(120);
    private static final long POLL_MILLIS = 50;
    private static final int ATTEMPTS_MAX = 100;

    /** The first is for other nodes, the next one for Raft, then one for clients and one for monitoring. */
    private static final int PORTS_OF_A_NODE = 4;

    private static final int STATUS_FAILED = 1;

    private StartupCacheTrainingRun() {}

    /**
     * Ends the process, with status 0 if all messages were published and received.
     *
     * @param arguments an existing directory for the data of the nodes, which the caller deletes, and the number of messages
     */
    public static void main(String[] arguments) throws InterruptedException, IOException {
        List<Node> nodes = configure(Path.of(arguments[0]));
        int messages = Integer.parseInt(arguments[1]);
        Threads.startDaemon("trainer", () -> train(nodes, messages));
        Main.main(new String[] {"-c", nodes.get(0).file().toString()});
    }

    /** @param firstPort see {@link #PORTS_OF_A_NODE} */
    private record Node(Path file, Path directory, int firstPort) {
        int clientPort() {
            return firstPort + 2;
        }

        int monitorPort() {
            return firstPort + 3;
        }
    }

    private static void train(List<Node> nodes, int messages) {
        try {
            Stanchion second = startHere(nodes.get(1));
            Stanchion third = startHere(nodes.get(2));
            for (Node node : nodes) {
                awaitPort(node.clientPort());
                try (StanTrainingClient client = StanTrainingClient.connect(node.clientPort(), "", CLUSTER)) {
                    client.work(messages / nodes.size());
                    new JetStreamTrainingClient(client.connection(), Integer.toString(node.clientPort()))
                            .work(messages / nodes.size());
                }
            }
            requestAcrossNodes(nodes.get(0), nodes.get(1), messages);
            restart(nodes.get(1), second);
            restart(nodes.get(2), third);
            for (String page : PAGES) {
                read(nodes.get(0).monitorPort(), page);
            }
        } catch (IOException | TimeoutException | InterruptedException | RuntimeException e) {
            log.error("the training run failed", e);
            Runtime.getRuntime().halt(STATUS_FAILED);
        }
        System.exit(0); // stops the node that the main thread runs, as a signal would
    }

    /** Plain NATS takes other paths between the nodes than the deliveries of a leader. */
    private static void requestAcrossNodes(Node from, Node to, int requests)
            throws IOException, InterruptedException, TimeoutException {
        try (Connection requester = Nats.connect("nats://127.0.0.1:" + from.clientPort());
                Connection responder = Nats.connect("nats://127.0.0.1:" + to.clientPort())) {
            responder
                    .createDispatcher(request -> responder.publish(request.getReplyTo(), request.getData()))
                    .subscribe("echo");
            long end = System.nanoTime() + REQUESTS_NANOS_MAX;
            // The first requests find no responder, until the subscription has reached the other node.
            for (int answered = 0; answered < requests; ) {
                if (requester.request("echo", new byte[128], Duration.ofSeconds(1)) != null) {
                    answered++;
                } else if (System.nanoTime() - end > 0) {
                    throw new TimeoutException("no answer to a request between two nodes");
                }
            }
        }
    }

    /** A node that has data reads its log and its database. A first start does not load the classes for that. */
    private static void restart(Node node, Stanchion running)
            throws IOException, InterruptedException, TimeoutException {
        running.close();
        var unused = startHere(node);
        awaitPort(node.clientPort());
    }

    private static Stanchion startHere(Node node) throws IOException {
        return Stanchion.builder()
                .configFile(node.file())
                .dataDirectory(node.directory())
                .startAsync();
    }

    private static void awaitPort(int port) throws InterruptedException, TimeoutException {
        long end = System.nanoTime() + START_NANOS_MAX;
        while (!isOpen(port)) {
            if (System.nanoTime() - end > 0) {
                throw new TimeoutException("port " + port + " for clients did not open");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private static boolean isOpen(int port) {
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return client.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    private static void read(int port, String page) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(("GET " + page + " HTTP/1.0\r\n\r\n").getBytes(US_ASCII));
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
    }

    /**
     * Writes the configuration files of a cluster into this directory, which is also for its data. The nodes do without TLS: a start links all
     * classes of the cache, and those of TLS would cost nodes that have none a quarter of a second.
     */
    private static List<Node> configure(Path directory) throws IOException {
        List<Node> nodes = new ArrayList<>();
        List<String> peers = new ArrayList<>();
        for (String name : NAMES) {
            Node node = new Node(directory.resolve(name + ".conf"), directory.resolve(name), freePorts());
            nodes.add(node);
            peers.add("\"" + name + "=127.0.0.1:" + node.firstPort() + "\"");
        }
        for (int i = 0; i < NAMES.size(); i++) {
            Node node = nodes.get(i);
            Files.writeString(node.file(), """
                    listen: "127.0.0.1:%d"
                    http: "127.0.0.1:%d"
                    jetstream: enabled
                    streaming {
                      id: %s
                      dir: "%s"
                      cluster { node_id: %s, peers: %s }
                    }
                    """.formatted(
                            node.clientPort(), node.monitorPort(), CLUSTER, node.directory(), NAMES.get(i), peers));
        }
        return nodes;
    }

    /** The first of some free ports in a row. Another program may take them before the node does; then this run fails. */
    private static int freePorts() throws IOException {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            int first;
            try (ServerSocket any = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                first = any.getLocalPort();
            }
            if (IntStream.range(first + 1, first + PORTS_OF_A_NODE).allMatch(StartupCacheTrainingRun::isFree)) {
                return first;
            }
        }
        throw new IOException("no free ports on the loopback interface");
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException | IllegalArgumentException e) {
            return false;
        }
    }
}
