package io.stanchion.node.cli.command;

import io.stanchion.node.cli.process.EndpointFile;
import io.stanchion.node.cli.process.NodeEndpoint;
import io.stanchion.node.cli.process.RuntimeDirectory;
import io.stanchion.node.cli.process.TrustedFileOwners;
import io.stanchion.node.cluster.AdminAddressFile;
import io.stanchion.node.config.InvalidConfigException;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.NodeContact;
import io.stanchion.node.config.PeerSecurity;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.node.peer.PeerAddress;
import io.stanchion.node.storage.MemoryStore;
import io.stanchion.node.storage.SharedDirectoryLock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the nodes that run on this machine, so that an operator does not have to type an address. It reads the {@link EndpointFile} of
 * each node process. Only files of {@link TrustedFileOwners} count.
 */
final class LocalNodeFinder {
    private static final String LOOPBACK = "127.0.0.1";

    /** No default port is tried, because any user of this machine could listen there. */
    private static final String NO_NODE =
            "no node runs on this machine; start one, or name a node elsewhere with --peer HOST:PORT";

    private static final long POLL_MILLIS = 100;
    private static final int CONNECT_MILLIS_MAX = 1_000;
    private static final long START_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** A node that was started together with the command needs about this long to write its endpoint file. */
    private static final long APPEAR_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    /**
     * @param how a sentence for the operator: which nodes were found
     * @param isStandalone whether it is a node without others; no configuration file has the secret of such a node
     * @param security what it takes to connect to them
     */
    record Found(List<NodeSurvey.Node> nodes, String how, boolean isStandalone, PeerSecurity security) {}

    /**
     * A process with a node in it.
     *
     * @param address where the node can be asked; port 0 if it cannot
     * @param security what it takes to connect to it
     * @param isStarting whether it cannot be asked yet
     */
    record Running(long pid, NodeContact contact, PeerAddress address, PeerSecurity security, boolean isStarting) {
        static Running of(long pid, NodeContact contact, TrustedFileOwners trusted) {
            if (contact.isStandalone()) {
                return standalone(pid, contact, trusted);
            }
            PeerAddress address = new PeerAddress(
                    "", reachable(contact.listenHost()), contact.self().peerPort());
            return new Running(pid, contact, address, contact.security(), false);
        }

        private static Running standalone(long pid, NodeContact contact, TrustedFileOwners trusted) {
            try {
                AdminAddressFile file = readOperatorFile(pid, directoryOf(pid, contact, trusted));
                PeerAddress address = new PeerAddress("", LOOPBACK, file.port());
                return new Running(pid, contact, address, file.security(contact.clusterId()), false);
            } catch (IOException e) {
                PeerAddress none = new PeerAddress("", LOOPBACK, 0);
                boolean isStarting = e instanceof NoSuchFileException; // otherwise this user must not read it
                return new Running(pid, contact, none, PeerSecurity.NONE, isStarting);
            }
        }

        /** A node replaces the file of its last start when it has read its log. */
        private static AdminAddressFile readOperatorFile(long pid, Path directory) throws IOException {
            Instant written = AdminAddressFile.writtenAt(directory);
            Optional<Instant> start =
                    ProcessHandle.of(pid).flatMap(process -> process.info().startInstant());
            if (start.filter(written::isBefore).isPresent()) {
                throw new NoSuchFileException(directory + " has the port of an earlier start only");
            }
            AdminAddressFile file = AdminAddressFile.read(directory);
            if (SharedDirectoryLock.isShared(directory) && !isListening(file.port())) {
                throw new NoSuchFileException(
                        directory + " has the port of a member that has stopped, or runs elsewhere");
            }
            return file;
        }

        private static boolean isListening(int port) {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), CONNECT_MILLIS_MAX);
                return true;
            } catch (IOException e) {
                return false;
            }
        }

        private static Path directoryOf(long pid, NodeContact contact, TrustedFileOwners trusted) throws IOException {
            return switch (contact.store()) {
                case FILE -> contact.directory();
                case SQL -> MemoryStore.of(pid).filter(trusted::owns).orElse(contact.directory());
                case MEMORY ->
                    MemoryStore.of(pid)
                            .filter(trusted::owns)
                            .orElseThrow(() -> new NoSuchFileException("the memory store of " + pid));
            };
        }

        /** Whether this is the node at that address, or another one of its cluster. */
        boolean knows(PeerAddress node) {
            return node.equals(address()) || members().contains(node);
        }

        private Set<PeerAddress> members() {
            return contact.isStandalone()
                    ? Set.of(address)
                    : contact.members().stream()
                            .map(member -> new PeerAddress("", member.host(), member.peerPort()))
                            .collect(Collectors.toSet());
        }

        NodeSurvey.Node toNode() {
            return new NodeSurvey.Node(address, toString(), members());
        }

        /** Whether this node has the address of the configured one, but other data. A relative directory proves nothing. */
        boolean displaces(Running configured) {
            NodeContact wanted = configured.contact;
            boolean hasOtherDirectory = wanted.store() == NodeConfig.Store.FILE
                    && wanted.directory().isAbsolute()
                    && !wanted.directory()
                            .normalize()
                            .equals(contact.directory().normalize());
            return !wanted.isStandalone()
                    && address.equals(configured.address)
                    && (hasOtherDirectory || !contact.clusterId().equals(wanted.clusterId()));
        }

        boolean couldBeStartedAs(Running configured, List<PeerAddress> seeds) {
            NodeContact wanted = configured.contact;
            if (!contact.clusterId().equals(wanted.clusterId())) {
                return false;
            } else if (!contact.isStandalone()) {
                return Stream.concat(configured.members().stream(), seeds.stream())
                        .anyMatch(this::knows);
            }
            return wanted.isStandalone()
                    && contact.store() == NodeConfig.Store.FILE // no other store is identified by its directory
                    && wanted.store() == NodeConfig.Store.FILE
                    && contact.directory().equals(wanted.directory().toAbsolutePath());
        }

        /** Partitions have the same cluster ID, so only their members tell them apart. */
        boolean isInPartitionOf(Running other) {
            return (!contact.isPartition() && !other.contact.isPartition())
                    || members().stream().anyMatch(other::knows);
        }

        private static String reachable(String listenHost) {
            return Set.of("0.0.0.0", "::", "[::]").contains(listenHost) ? "127.0.0.1" : listenHost;
        }

        @Override
        public String toString() {
            return "node " + contact.self().nodeId() + " of " + contact.clusterId() + " (process " + pid + ", "
                    + address().host() + ":" + address().port() + ")";
        }
    }

    private LocalNodeFinder() {}

    /**
     * @param configFile if nodes were started with this file, other nodes do not count; null for none
     * @throws IOException if there is no such node, or if it is not clear which cluster is meant
     */
    static Found find(@Nullable String configFile) throws IOException {
        return choose(awaitCandidates(configFile));
    }

    /** As {@link #find}, also if the node has no others. Such a node opens its port for commands last, so this waits for it. */
    static Found findAny(@Nullable String configFile) throws IOException {
        long end = System.nanoTime() + START_NANOS_MAX;
        List<Running> running = awaitCandidates(configFile);
        while (isAnyStarting(running) && System.nanoTime() - end < 0) {
            pause();
            running = candidates(configFile);
        }
        return chooseAny(running);
    }

    /** A standby does not count while another member of its group serves. */
    private static boolean isAnyStarting(List<Running> running) {
        return running.stream()
                .filter(Running::isStarting)
                .anyMatch(starting -> running.stream()
                        .noneMatch(other -> other.address.port() > 0
                                && other.contact.store() != NodeConfig.Store.MEMORY
                                && other.contact.directory().equals(starting.contact.directory())));
    }

    private static List<Running> awaitCandidates(@Nullable String configFile) throws IOException {
        long end = System.nanoTime() + APPEAR_NANOS_MAX;
        List<Running> running = candidates(configFile);
        while (running.isEmpty() && System.nanoTime() - end < 0) {
            pause();
            running = candidates(configFile);
        }
        if (running.isEmpty() && configFile != null) {
            throw new IOException("no node runs on this machine with the configuration " + configFile
                    + "; name the file that the node was started with, omit -c, or use --peer HOST:PORT");
        }
        return running;
    }

    private static void pause() throws IOException {
        try {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for a node on this machine", e);
        }
    }

    /** The node that has this configuration. Running nodes provide the address only if the file cannot be loaded, or leads to no port yet. */
    static Found configured(String file) throws IOException {
        try {
            Running node = load(file);
            List<Running> started = startedWith(file);
            refuseOtherNodeAt(node, started, file);
            return node.isStarting() && !started.isEmpty() ? findAny(file) : chooseAny(List.of(node));
        } catch (InvalidConfigException e) {
            List<Running> started = startedWith(file);
            if (started.isEmpty()) {
                throw new IOException(e.getMessage(), e);
            }
            return chooseAny(started);
        }
    }

    /** The node of the file may be stopped, or flags may have given it another address. */
    private static void refuseOtherNodeAt(Running configured, List<Running> started, String file) throws IOException {
        if (configured.address.port() == 0 || started.stream().anyMatch(each -> each.knows(configured.address))) {
            return;
        }
        for (Running each : all()) {
            if (each.displaces(configured) || (!started.isEmpty() && each.address.equals(configured.address))) {
                throw new IOException(file + " leads to " + each
                        + ", which has another configuration; if you mean that node, omit -c or use --peer HOST:PORT");
            }
        }
    }

    private static Running load(String file) throws IOException, InvalidConfigException {
        if (new ConfigLoader(ProgramName.STANCHION).load("-c", file) instanceof ConfigLoader.Run run) {
            return Running.of(0, NodeContact.of(run.config()), TrustedFileOwners.ofCommand(file));
        }
        throw new IOException(file + " configures no node");
    }

    private static List<Running> candidates(@Nullable String configFile) throws IOException {
        List<Running> started = configFile == null ? List.of() : startedWith(configFile);
        if (!started.isEmpty()) {
            return started;
        }
        List<String> unusable = new ArrayList<>();
        List<Running> usable = running(TrustedFileOwners.ofCommand(configFile), endpoint -> true, unusable);
        if (configFile != null) {
            usable = describedBy(configFile, usable);
        }
        if (!usable.isEmpty() || unusable.isEmpty()) {
            return usable;
        }
        String problem = "a node runs on this machine, but " + unusable.get(0);
        if (configFile == null) {
            throw new IOException(
                    problem + "; name its configuration file with -c, or its peer port with --peer HOST:PORT");
        }
        try {
            return List.of(load(configFile));
        } catch (InvalidConfigException e) {
            throw new IOException(problem + "; name its peer port with --peer HOST:PORT", e);
        }
    }

    private static List<Running> describedBy(String file, List<Running> running) {
        try {
            NodeConfig config = new ConfigLoader(ProgramName.STANCHION).loadAny(file);
            List<PeerAddress> seeds = config.cluster().discovery().seeds().stream()
                    .map(seed -> new PeerAddress("", seed.host(), seed.port()))
                    .toList();
            return describedBy(
                    Running.of(0, NodeContact.of(config), TrustedFileOwners.ofCommand(file)), seeds, running);
        } catch (InvalidConfigException e) {
            return List.of(); // the file does not say which nodes it is for
        }
    }

    /**
     * The nodes that a configuration file refers to, although no process was started with it: the file is a copy, or the server is embedded.
     * A standalone node accepts every local command, so only this choice keeps a command away from the wrong one.
     *
     * @param node the node of the file
     * @param seeds the addresses at which it looks for its cluster
     */
    static List<Running> describedBy(Running node, List<PeerAddress> seeds, List<Running> running) {
        if (running.stream().anyMatch(each -> each.displaces(node))) {
            return List.of();
        }
        if (node.contact.isStandalone() && node.address.port() > 0 && Running.isListening(node.address.port())) {
            return List.of(node);
        }
        return running.stream()
                .filter(each -> each.couldBeStartedAs(node, seeds))
                .toList();
    }

    /** The nodes at these addresses, with what is known about those that run on this machine. */
    static List<NodeSurvey.Node> named(List<PeerAddress> addresses) {
        Map<PeerAddress, NodeSurvey.Node> local = new LinkedHashMap<>();
        all().forEach(each -> local.put(each.address, each.toNode()));
        return addresses.stream()
                .map(at -> local.getOrDefault(at, new NodeSurvey.Node(at, at.host() + ":" + at.port(), Set.of())))
                .toList();
    }

    private static List<Running> all() {
        return running(TrustedFileOwners.ofCommand(null), endpoint -> true, new ArrayList<>());
    }

    /** What it takes to connect to one of these nodes, if a node on this machine belongs to the same cluster. */
    static PeerSecurity securityOf(List<PeerAddress> nodes) {
        return securityOf(nodes, all());
    }

    static PeerSecurity securityOf(List<PeerAddress> nodes, List<Running> running) {
        return running.stream()
                .filter(each -> nodes.stream().anyMatch(each::knows))
                .max(Comparator.comparing(each -> nodes.contains(each.address))) // others may list an outdated address
                .map(Running::security)
                .orElse(PeerSecurity.NONE);
    }

    /** What it takes to connect to the cluster that has this configuration. */
    static PeerSecurity securityOf(String file) throws IOException {
        try {
            return new ConfigLoader(ProgramName.STANCHION).loadPeerSecurity(file);
        } catch (InvalidConfigException e) {
            List<Running> started = startedWith(file);
            if (started.stream()
                            .map(each -> each.contact.clusterId())
                            .distinct()
                            .count()
                    != 1) {
                throw new IOException(e.getMessage(), e);
            }
            return started.get(0).security;
        }
    }

    /** The nodes whose command line names this configuration file. */
    private static List<Running> startedWith(String file) {
        Path wanted = Path.of(file).toAbsolutePath().normalize();
        return running(
                TrustedFileOwners.ofCommand(file),
                endpoint -> endpoint.configFiles().contains(wanted),
                new ArrayList<>());
    }

    /** @param unusable receives the reason for each node that is left out */
    private static List<Running> running(
            TrustedFileOwners trusted, Predicate<NodeEndpoint> isWanted, List<String> unusable) {
        List<Running> readable = new ArrayList<>();
        for (RuntimeDirectory directory : RuntimeDirectory.ofOtherProcesses()) {
            long pid = directory.pid();
            if (!directory.isTrusted(trusted) || !Files.isReadable(directory.path())) {
                if (Files.exists(directory.path()) && ProcessHandle.of(pid).isPresent()) {
                    unusable.add("it belongs to another user (process " + pid + ")");
                }
                continue;
            }
            try {
                directory
                        .read()
                        .filter(isWanted)
                        .ifPresent(endpoint -> readable.add(Running.of(pid, endpoint.contact(), trusted)));
            } catch (IOException e) {
                unusable.add("its endpoint file cannot be read (" + directory.path() + ": " + e + ")");
            }
        }
        return readable;
    }

    static Found choose(List<Running> running) throws IOException {
        if (running.isEmpty()) {
            throw new IOException(NO_NODE);
        }
        List<Running> clustered =
                running.stream().filter(each -> !each.contact.isStandalone()).toList();
        if (clustered.isEmpty()) {
            throw new IOException(
                    "the node on this machine is standalone, so there are no members to show or to change;"
                            + " for a cluster elsewhere, name one of its nodes with --peer HOST:PORT");
        }
        return only(clustered);
    }

    static Found chooseAny(List<Running> running) throws IOException {
        List<Running> askable = oneForEachPort(
                running.stream().filter(each -> each.address.port() > 0).toList());
        if (askable.isEmpty() && !running.isEmpty()) {
            throw new IOException(
                    "the node on this machine cannot be asked: it is still starting (see /healthz), or this user must not read its"
                            + " data directory; in a fault-tolerance group, use the machine of the active server");
        }
        return askable.isEmpty() ? choose(askable) : only(askable);
    }

    /** The members of a fault-tolerance group share their directory, so they all lead to the port of the active server. */
    private static List<Running> oneForEachPort(List<Running> running) {
        Map<PeerAddress, Running> byAddress = new LinkedHashMap<>();
        running.forEach(each -> byAddress.putIfAbsent(each.address, each));
        return List.copyOf(byAddress.values());
    }

    /** The nodes of the only cluster that has nodes on this machine, as far as configurations tell. {@link NodeSurvey} asks the nodes. */
    private static Found only(List<Running> running) throws IOException {
        String names = running.stream().map(Running::toString).collect(Collectors.joining(", "));
        boolean isOne = running.stream()
                                .map(each -> each.contact.clusterId())
                                .distinct()
                                .count()
                        == 1
                && (running.size() == 1 || running.stream().noneMatch(each -> each.contact.isStandalone()))
                && running.stream().allMatch(running.get(0)::isInPartitionOf);
        if (!isOne) {
            throw new IOException(
                    "several clusters have nodes on this machine; choose one with --peer HOST:PORT: " + names);
        }
        return new Found(
                running.stream().map(Running::toNode).toList(),
                "found on this machine: " + names,
                running.get(0).contact.isStandalone(),
                running.get(0).security);
    }
}
