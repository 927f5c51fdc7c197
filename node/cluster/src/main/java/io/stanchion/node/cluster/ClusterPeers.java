package io.stanchion.node.cluster;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.memory.LargeMessageMemory;
import io.stanchion.gateway.link.NodeMetadata;
import io.stanchion.gateway.net.ClientAddresses;
import io.stanchion.gateway.security.tls.TlsIdentity;
import io.stanchion.node.calls.LeaderCallTransport;
import io.stanchion.node.config.ClusterConfig;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.peer.AdminCalls;
import io.stanchion.node.peer.ForwardedDeliveries;
import io.stanchion.node.peer.LocalIdentity;
import io.stanchion.node.peer.MeshConnection;
import io.stanchion.node.peer.MeshFrameSender;
import io.stanchion.node.peer.MeshSettings;
import io.stanchion.node.peer.NodeStats;
import io.stanchion.node.peer.PeerAddress;
import io.stanchion.node.peer.PeerCalls;
import io.stanchion.node.peer.PeerChannels;
import io.stanchion.node.peer.PeerMesh;
import io.stanchion.node.peer.PeerServer;
import io.stanchion.node.peer.PeerService;
import io.stanchion.node.peer.PeerStatus;
import io.stanchion.node.peer.PeerTls;
import io.stanchion.node.peer.PeerVersion;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.jetstream.LeaderFrame;
import io.stanchion.proto.peer.MeshFrame;
import io.stanchion.proto.peer.PeerStateReply;
import io.stanchion.proto.peer.Watermark;
import io.stanchion.raftsm.model.version.FeatureLevel;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.raftsm.ratis.WallClocks;
import io.stanchion.raftsm.store.CheckpointSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections to the other nodes: peer RPCs, and the mesh that routes client messages between nodes. A standalone node has the same
 * components, with no peers. Thread-safe, except where a method says otherwise.
 */
public final class ClusterPeers
        implements VoterAdmission.Peers, QuorumMonitor.Contacts, MeshFrameSender, LeaderCallTransport, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ClusterPeers.class);

    private static final String LOOPBACK = "127.0.0.1";

    private final NodeConfig config;
    private final PeerAddresses peerAddresses;
    private final PeerTls tls;
    private final PeerChannels channels;
    private final PeerCalls calls;
    private final PeerMesh mesh;
    private final List<Consumer<ClientAddresses>> clientListeners = new CopyOnWriteArrayList<>();
    private final List<BiConsumer<String, MeshFrame>> ackListeners = new CopyOnWriteArrayList<>();
    private final List<BiConsumer<String, MeshFrame>> drainListeners = new CopyOnWriteArrayList<>();
    private final List<BiConsumer<String, LeaderFrame>> leaderListeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable PeerServer server;
    private volatile boolean hasPeerAwaitedImport;

    private final Lock ending = new ReentrantLock();

    /** Guarded by the lock. */
    private boolean isClosed;

    /** @throws IOException if the certificates of this node cannot be used */
    public ClusterPeers(NodeConfig config, Accounts accounts, long process) throws IOException {
        this.config = config;
        ClusterConfig cluster = config.cluster();
        this.tls = cluster.security().identity().map(PeerTls::with).orElse(PeerTls.OFF);
        PeerChannels reached = new PeerChannels(tls, List.of());
        this.channels = reached;
        this.peerAddresses = new PeerAddresses(
                cluster.nodeId(), ConfiguredMembers.all(config), peers -> reached.setPeers(addresses(peers)));
        reached.setPeers(addresses(peerAddresses.addresses()));
        LocalIdentity self = new LocalIdentity(
                config.streaming().clusterId(), cluster.nodeId(), process, ClientAddresses.NONE, config.memory());
        this.calls = new PeerCalls(self, channels);
        // A standalone node announces no interest, so its mesh does not track subscriptions.
        Accounts announcing =
                cluster.isStandalone() ? new Accounts(config.accounts().system(), config.memory()) : accounts;
        this.mesh = new PeerMesh(
                self,
                channels,
                announcing,
                new Listeners(),
                MeshSettings.of(config.memory(), config.accounts().streaming()));
    }

    private static List<PeerAddress> addresses(Collection<GroupMember> peers) {
        return peers.stream()
                .map(member -> new PeerAddress(member.nodeId(), member.host(), member.peerPort()))
                .toList();
    }

    private final class Listeners implements PeerMesh.Events {
        @Override
        public void onClientAddresses(ClientAddresses addresses) {
            clientListeners.forEach(listener -> listener.accept(addresses));
        }

        @Override
        public void onAcks(String nodeId, MeshFrame frame) {
            ackListeners.forEach(listener -> listener.accept(nodeId, frame));
        }

        @Override
        public void onDrain(String nodeId, MeshFrame frame) {
            drainListeners.forEach(listener -> listener.accept(nodeId, frame));
        }

        @Override
        public void onLeaderFrame(String nodeId, LeaderFrame frame) {
            leaderListeners.forEach(listener -> listener.accept(nodeId, frame));
        }
    }

    /** Registers a listener for changes of the client addresses of all connected nodes. Call this before {@link #start}. */
    public void onClientAddresses(Consumer<ClientAddresses> listener) {
        clientListeners.add(listener);
    }

    /** Registers a listener that receives each request for acks and each prefetch frame, with the sender's node ID. Call this before {@link #start}. */
    public void onAcks(BiConsumer<String, MeshFrame> listener) {
        ackListeners.add(listener);
    }

    /** Like {@link #onAcks}, for the frames of a {@link DrainBarrier}. */
    public void onDrain(BiConsumer<String, MeshFrame> listener) {
        drainListeners.add(listener);
    }

    /** Like {@link #onAcks}, for the calls to the leader, and their replies. */
    public void onLeaderFrames(BiConsumer<String, LeaderFrame> listener) {
        leaderListeners.add(listener);
    }

    /**
     * Connects to the other nodes and opens the peer port.
     *
     * @param service serves their requests
     */
    public void start(PeerService service) throws IOException {
        if (!config.cluster().isStandalone()) {
            mesh.setPeers(addresses(peerAddresses.addresses()));
            server = PeerServer.start(
                    config.streaming().clusterId(),
                    config.cluster().listenHost(),
                    config.cluster().self().peerPort(),
                    tls,
                    service,
                    mesh);
        }
    }

    /**
     * Opens a loopback admin port on a standalone node, see {@link AdminAddressFile}. A clustered node serves admin requests on its peer
     * port.
     *
     * @param directory the data directory
     * @param service serves the requests
     */
    public void openAdminPort(Path directory, PeerService service) throws IOException {
        if (!config.cluster().isStandalone()) {
            return;
        }
        AdminAddressFile file = AdminAddressFile.begin();
        String clusterId = config.streaming().clusterId();
        TlsIdentity identity = file.security(clusterId).identity().orElseThrow();
        PeerServer opened = PeerServer.start(clusterId, LOOPBACK, 0, PeerTls.with(identity), service, mesh);
        ending.lock();
        try {
            if (isClosed) { // this takes so long that the node may have stopped, and its directory may be gone
                opened.close();
                return;
            }
            server = opened;
            new AdminAddressFile(opened.port(), file.secret()).write(directory);
        } finally {
            ending.unlock();
        }
    }

    /** Connects to the members that the log lists now. Calls must not overlap. */
    public void follow(List<GroupMember> members) {
        if (!config.cluster().isStandalone() && !members.isEmpty()) {
            peerAddresses.follow(members);
            mesh.setPeers(addresses(peerAddresses.memberAddresses()));
        }
    }

    /**
     * Uses the certificates or the secret that the configuration names now, for new connections.
     *
     * @throws IOException if they cannot be used; then the old ones stay in force
     */
    public void renewCertificates(NodeConfig changed) throws IOException {
        Optional<TlsIdentity> next = changed.cluster().security().identity();
        if (tls.isOn()
                && next.isPresent()
                && tls.renew(next.get(), changed.gateway().ocsp().stapling())) {
            log.info(
                    "new certificate for the other nodes, valid until {}",
                    next.get().expiry());
        }
    }

    /** Throws if {@link #renewCertificates} would, and changes nothing. */
    public void checkCertificates(NodeConfig changed) throws IOException {
        Optional<TlsIdentity> next = changed.cluster().security().identity();
        if (tls.isOn() && next.isPresent()) {
            tls.check(next.get(), changed.gateway().ocsp().stapling());
        }
    }

    /** The TLS configuration of node-to-node connections. */
    public PeerTls tls() {
        return tls;
    }

    /**
     * Creates a validator for nodes that may not be members yet.
     *
     * @param featureLevel the feature level of this cluster
     */
    public JoinValidator joinValidator(IntSupplier featureLevel) {
        return new JoinValidator(config.streaming().clusterId(), new AdminCalls(tls), featureLevel);
    }

    /** The addresses of the other nodes. */
    public PeerAddresses peerAddresses() {
        return peerAddresses;
    }

    /** A number that grows with each start of this node. */
    public long process() {
        return mesh.self().process();
    }

    /** Whether this node knows what the clients of every other node subscribe to. */
    public boolean isComplete() {
        return mesh.isComplete();
    }

    /** Whether the peer is connected in both directions and has sent its interest. */
    public boolean isReachable(String nodeId) {
        return mesh.isReachable(nodeId);
    }

    public NodeStats stats(String nodeId) {
        return mesh.stats(nodeId);
    }

    /** The {@link #process} of a peer; 0 while the peer is not connected. */
    @Override
    public long processOf(String nodeId) {
        return mesh.processOf(nodeId);
    }

    public PeerVersion peerVersion(String nodeId) {
        return nodeId.equals(config.cluster().nodeId()) ? PeerVersion.own(config.memory()) : mesh.peerVersion(nodeId);
    }

    @Override
    public Set<String> connected() {
        return mesh.connected();
    }

    @Override
    public void send(String nodeId, MeshFrame frame) {
        mesh.send(nodeId, frame);
    }

    @Override
    public boolean execute(String nodeId, Runnable task) {
        return mesh.execute(nodeId, task);
    }

    @Override
    public void send(String nodeId, LeaderFrame frame) {
        mesh.send(nodeId, MeshFrame.newBuilder().setLeader(frame).build());
    }

    @Override
    public @Nullable MeshConnection connection(String nodeId) {
        return mesh.connection(nodeId);
    }

    /** Sends this node's stats to all peers. */
    public void send(NodeStats stats) {
        mesh.send(stats);
    }

    /** Announces this node's client addresses, which the peers advertise to their clients. Empty if clients should not connect here. */
    public void announce(ClientAddresses clients) {
        mesh.announce(clients);
    }

    /** What the nodes tell each other for their links to other servers. */
    public NodeMetadata facts() {
        return mesh.facts();
    }

    public ForwardedDeliveries forwarded() {
        return mesh.forwarded();
    }

    public int connectedPeers() {
        return mesh.connectedPeers();
    }

    /** The wall clocks of this node and its peers. The leader calls this for each log entry and each ack. */
    public WallClocks clocks() {
        return new WallClocks(Instant.now(), mesh.clocks().now(), size());
    }

    /** How many other nodes there are in the group. */
    public int size() {
        return peerAddresses.members().size();
    }

    /** Sends this node's wall clock time to all peers. */
    public void broadcastTime() {
        mesh.broadcastTime();
    }

    @Override
    public boolean isConnected(String nodeId) {
        return mesh.isConnected(nodeId);
    }

    @Override
    public boolean hasStopped(String nodeId) {
        return mesh.hasStopped(nodeId);
    }

    public List<PeerStatus> peers() {
        return addresses(peerAddresses.memberAddresses()).stream()
                .map(mesh::statuses)
                .toList();
    }

    /** When a backup was last reported to this node; the epoch if none was. */
    public Instant lastBackup() {
        PeerServer open = server;
        return open == null ? Instant.EPOCH : open.lastBackup();
    }

    public CheckpointSource checkpoints() {
        return calls;
    }

    /** Forwards an admin request to the leader. Blocks until the leader answers. */
    public AdminReply sendAdminRequest(String leader, AdminRequest request) throws IOException {
        return calls.sendAdminRequest(leader, request);
    }

    @Override
    public PeerStateReply peerState(String nodeId, String directoryId) throws IOException {
        PeerStateReply reply = calls.peerState(nodeId, directoryId);
        if (reply.getWaitsForImport()) {
            hasPeerAwaitedImport = true;
        }
        return reply;
    }

    /** Whether another node has answered that it waits for an import. A node asks the others before it forms a cluster with them. */
    public boolean hasPeerAwaitedImport() {
        return hasPeerAwaitedImport;
    }

    @Override
    public PeerStateReply exchangeWatermark(String nodeId, String directoryId, Watermark own) throws IOException {
        return calls.exchangeWatermark(nodeId, directoryId, own);
    }

    void sendConfiguration(String nodeId, String directoryId, ByteString entry) throws IOException {
        calls.sendConfiguration(nodeId, directoryId, entry);
    }

    @Override
    public void removeVoter(String leader) throws IOException {
        calls.removeVoter(leader);
    }

    @Override
    public void addVoter(String leader, String raftId, boolean moved) throws IOException {
        calls.addVoter(
                leader,
                ConfiguredMembers.self(config).withRaftId(raftId).toProto().toBuilder()
                        .setMoved(moved)
                        .setDiscovered(config.cluster().discovery().isOn())
                        .setFeatureLevel(FeatureLevel.known())
                        .build());
    }

    @Override
    public void close() {
        mesh.close();
        ending.lock();
        try {
            isClosed = true;
        } finally {
            ending.unlock();
        }
        PeerServer open = server;
        if (open != null) {
            open.close();
        }
        channels.close();
    }

    /** The memory for the large messages that other nodes send. */
    public LargeMessageMemory.Usage largeMessages() {
        return mesh.largeMessages().usage();
    }
}
