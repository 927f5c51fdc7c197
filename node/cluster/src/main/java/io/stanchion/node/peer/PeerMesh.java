package io.stanchion.node.peer;

import io.grpc.ManagedChannel;
import io.netty.channel.EventLoop;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.memory.LargeMessageMemory;
import io.stanchion.gateway.core.router.IngressOrigin;
import io.stanchion.gateway.core.router.NextHop;
import io.stanchion.gateway.link.NodeMetadata;
import io.stanchion.gateway.net.ClientAddresses;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.MemoryPool;
import io.stanchion.proto.Login;
import io.stanchion.proto.jetstream.LeaderFrame;
import io.stanchion.proto.peer.FactsFrame;
import io.stanchion.proto.peer.Hello;
import io.stanchion.proto.peer.Interest;
import io.stanchion.proto.peer.MeshFrame;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the routers of all nodes. It keeps a link to each peer, passes each peer's interest to the router, and collects the addresses
 * where clients can connect. Thread-safe.
 */
public final class PeerMesh implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PeerMesh.class);

    private static final long FINISH_MILLIS_MAX = 1_000;

    private volatile LocalIdentity self;
    private final Accounts accounts;
    private final Events events;
    private final AnnouncedInterest interest = new AnnouncedInterest();
    private final NodeMetadata facts = new NodeMetadata();
    private final PeerChannels channels;
    private final MeshSettings settings;
    private final Map<String, LinkedPeer> links = new ConcurrentSkipListMap<>();
    private final Map<String, Caller> callers = new ConcurrentHashMap<>();

    /** Peers that announced that they would stop, and then were gone. */
    private final Set<String> stopped = ConcurrentHashMap.newKeySet();

    private final PeerClocks clocks = new PeerClocks(System::nanoTime);
    private final ForwardedDeliveries forwarded;
    private final LargeMessageMemory largeMessages;
    private final Lock telling = new ReentrantLock();
    private final Lock announcing = new ReentrantLock();

    /** Ends the announcements of each account, and those of new accounts. */
    private final List<AutoCloseable> listening = new CopyOnWriteArrayList<>();

    private record LinkedPeer(PeerAddress address, ManagedChannel channel, OutboundMeshStream link) {}

    /** The present stream of a peer to this node. */
    private record Caller(
            InboundMeshStream session,
            PeerVersion version,
            ClientAddresses clients,
            boolean complete,
            NodeStats stats) {
        Caller withClients(ClientAddresses addresses) {
            return new Caller(session, version, addresses, complete, stats);
        }

        Caller asComplete() {
            return new Caller(session, version, clients, true, stats);
        }

        Caller withStats(NodeStats heard) {
            return new Caller(session, version, clients, complete, heard);
        }
    }

    /** Receives changes, on threads of gRPC and of the links. Calls must return at once. */
    public interface Events {
        /** The addresses of all connected peers for clients have changed; these are all of them. */
        void onClientAddresses(ClientAddresses addresses);

        /** A peer has sent a frame about acks. */
        void onAcks(String nodeId, MeshFrame frame);

        /** A peer asks whether this stopping node is drained, or answers that question. */
        void onDrain(String nodeId, MeshFrame frame);

        /** A peer has sent calls for the leader, or replies to them. */
        void onLeaderFrame(String nodeId, LeaderFrame frame);
    }

    public PeerMesh(
            LocalIdentity self, PeerChannels channels, Accounts accounts, Events events, MeshSettings settings) {
        this.self = self;
        this.forwarded = new ForwardedDeliveries(self.nodeId(), System::nanoTime);
        this.accounts = accounts;
        this.events = events;
        this.channels = channels;
        this.settings = settings;
        this.largeMessages = new LargeMessageMemory(accounts.memoryPlan(), MemoryPool.LARGE_FROM_PEERS);
        facts.onOwnChange(this::announceFacts);
        listening.add(accounts.listen(account ->
                listening.add(account.router().listen(interest.in(account.name(), account.router()::nanoTime)))));
    }

    /**
     * Replaces the list of peers. New peers are connected; removed peers are disconnected and their interest is deleted; for a peer that
     * has moved, both happens. {@link PeerChannels} must have the new list already. Must not be called by two threads at a time.
     */
    public void setPeers(Collection<PeerAddress> peers) {
        Map<String, PeerAddress> wanted =
                peers.stream().collect(Collectors.toMap(PeerAddress::nodeId, Function.identity()));
        links.forEach((nodeId, present) -> {
            if (!present.address.equals(wanted.get(nodeId)) || present.channel != channels.to(nodeId)) {
                forget(nodeId, present.link);
            }
        });
        wanted.forEach((nodeId, address) -> {
            ManagedChannel channel = channels.to(nodeId);
            EventLoop loop = channels.loopTo(nodeId);
            if (channel != null && loop != null && !links.containsKey(nodeId)) {
                OutboundMeshStream link =
                        new OutboundMeshStream(() -> self, nodeId, channel, loop, interest, facts, settings);
                links.put(nodeId, new LinkedPeer(address, channel, link));
                link.start();
            }
        });
    }

    private void forget(String nodeId, OutboundMeshStream link) {
        links.remove(nodeId);
        link.close();
        clocks.forget(nodeId);
        callers.computeIfPresent(nodeId, (id, caller) -> {
            caller.session.disconnect();
            return null;
        });
        forgetInterest(link);
        publishUrls();
    }

    private void forgetInterest(OutboundMeshStream link) {
        facts.setPeer(link.nodeId(), Map.of());
        accounts.all().forEach(account -> account.router().onPeerGone(new AccountScopedPeer(link, account.name())));
        link.forgetInterest();
    }

    /** Whether every peer is connected in both directions and has sent all its interest, so that the router knows every subscriber. */
    public boolean isComplete() {
        return links.values().stream().allMatch(peer -> peer.link.isConnected())
                && callers.size() == links.size()
                && callers.values().stream().allMatch(Caller::complete);
    }

    /** Peers that are connected in both directions. */
    public int connectedPeers() {
        return (int) links.keySet().stream().filter(this::isConnected).count();
    }

    /** Whether this peer is connected in both directions. */
    public boolean isConnected(String nodeId) {
        LinkedPeer peer = links.get(nodeId);
        return peer != null && peer.link.isConnected() && callers.containsKey(nodeId);
    }

    /** The present streams to and from a peer; null unless it is connected in both directions. */
    public @Nullable MeshConnection connection(String nodeId) {
        LinkedPeer peer = links.get(nodeId);
        Caller caller = callers.get(nodeId);
        NextHop.Path path = peer == null ? null : peer.link.path();
        return path == null || caller == null ? null : new MeshConnection(path, caller.session);
    }

    /** Whether this peer announced that it would stop before its connection ended, and has not connected since. */
    public boolean hasStopped(String nodeId) {
        return stopped.contains(nodeId);
    }

    /** Whether this peer is connected in both directions, and has sent its interest. */
    public boolean isReachable(String nodeId) {
        Caller caller = callers.get(nodeId);
        return caller != null && caller.complete && isConnected(nodeId);
    }

    /** The clocks of the connected peers. */
    public PeerClocks clocks() {
        return clocks;
    }

    /** Sends this node's time to all peers. To be called about once a second. */
    public void broadcastTime() {
        links.values().forEach(peer -> peer.link.sendTime());
    }

    /** The status of the connection to this peer. */
    public PeerStatus statuses(PeerAddress address) {
        LinkedPeer peer = links.get(address.nodeId());
        return peer == null
                ? PeerStatus.ofUnconnected(address)
                : peer.link.status(address, isConnected(address.nodeId()));
    }

    /** Bytes queued for all peers together. */
    public long queuedBytes() {
        return links.values().stream()
                .mapToLong(peer -> peer.link.queuedBytes())
                .sum();
    }

    public LocalIdentity self() {
        return self;
    }

    public ForwardedDeliveries forwarded() {
        return forwarded;
    }

    Account accountOf(String name) {
        return name.isEmpty() ? accounts.global() : accounts.named(name);
    }

    /** Why a peer's stream is refused, in a sentence; empty if it is accepted. */
    String rejectionReason(Hello hello) {
        if (!hello.getClusterId().equals(self.clusterId())) {
            return "this is a node of cluster " + self.clusterId() + ", not of " + hello.getClusterId();
        }
        if (!hello.getCallee().isEmpty() && !hello.getCallee().equals(self.nodeId())) {
            return "this is node " + self.nodeId() + ", not " + hello.getCallee();
        }
        if (!links.containsKey(hello.getNodeId())) {
            return "node " + hello.getNodeId() + " is not among the peers of node " + self.nodeId();
        }
        return PeerProtocol.check(hello.getNodeId(), hello.getProtocol());
    }

    OutboundMeshStream onCaller(InboundMeshStream session, Hello hello) {
        LinkedPeer known = links.get(hello.getNodeId());
        if (known == null) {
            throw new IllegalArgumentException("unknown node " + hello.getNodeId());
        }
        OutboundMeshStream link = known.link;
        callers.compute(hello.getNodeId(), (id, before) -> {
            if (!known.equals(links.get(id))) {
                throw new IllegalStateException("node " + id + " has just left the group");
            }
            forgetInterest(link); // the interest from an earlier stream is outdated
            stopped.remove(id);
            return new Caller(
                    session,
                    PeerVersion.of(hello),
                    LocalIdentity.addresses(hello.getClientUrls()),
                    false,
                    NodeStats.UNKNOWN);
        });
        link.onCalled();
        publishUrls();
        return link;
    }

    /** Whether this is the peer's present stream. Frames from an earlier stream are outdated and must be ignored. */
    boolean isCurrent(InboundMeshStream session, OutboundMeshStream link) {
        Caller caller = callers.get(link.nodeId());
        return caller != null && caller.session == session;
    }

    boolean hasStreamFrom(OutboundMeshStream link) {
        return callers.containsKey(link.nodeId());
    }

    String homeAccount() {
        return settings.homeAccount();
    }

    void onInterest(InboundMeshStream session, OutboundMeshStream link, Interest changed) {
        change(session, link, caller -> {
            onInterest(link, accountOf(changed), changed);
            return caller;
        });
    }

    void onInterestComplete(InboundMeshStream session, OutboundMeshStream link) {
        change(session, link, Caller::asComplete);
    }

    private Account accountOf(Interest interest) {
        return interest.getAccount().isEmpty() ? accounts.global() : accounts.named(interest.getAccount());
    }

    private static void onInterest(OutboundMeshStream link, Account account, Interest changed) {
        // First, because the leader delivers to a new subscriber as soon as the router knows it.
        link.onInterest(account.name(), changed.getAnnouncedNanos());
        account.router()
                .onPeerInterest(
                        new AccountScopedPeer(link, account.name()),
                        OutboundMeshStream.subject(changed.getPattern()),
                        OutboundMeshStream.subjectOrNull(changed.getQueueGroup()),
                        Login.of(changed.getUser(), changed.getRestricted()),
                        changed.hasOrigin() ? OriginCodec.relayed(changed.getOrigin()) : IngressOrigin.MESH,
                        changed.getCount());
    }

    void onClientUrls(InboundMeshStream session, OutboundMeshStream link, ClientAddresses addresses) {
        change(session, link, caller -> caller.withClients(addresses));
        publishUrls();
    }

    void onFacts(InboundMeshStream session, OutboundMeshStream link, FactsFrame frame) {
        change(session, link, caller -> {
            facts.setPeer(link.nodeId(), NodeMetadataCodec.valuesOf(frame));
            return caller;
        });
    }

    void onAcks(InboundMeshStream session, OutboundMeshStream link, MeshFrame frame) {
        if (isCurrent(session, link)) {
            events.onAcks(link.nodeId(), frame);
        }
    }

    void onDrain(InboundMeshStream session, OutboundMeshStream link, MeshFrame frame) {
        if (isCurrent(session, link)) {
            events.onDrain(link.nodeId(), frame);
        }
    }

    void onLeaderFrame(InboundMeshStream session, OutboundMeshStream link, LeaderFrame frame) {
        if (isCurrent(session, link)) {
            events.onLeaderFrame(link.nodeId(), frame);
        }
    }

    void onStats(InboundMeshStream session, OutboundMeshStream link, NodeStats nodeStats) {
        change(session, link, caller -> caller.withStats(nodeStats));
    }

    /** The latest measurements of a peer. While it is not connected, only whether it has stopped as planned is known. */
    public NodeStats stats(String nodeId) {
        Caller caller = callers.get(nodeId);
        if (caller == null) {
            return hasStopped(nodeId) ? NodeStats.STOPPED : NodeStats.UNKNOWN;
        }
        return caller.stats;
    }

    /** The {@link LocalIdentity#process} of a peer; 0 while the peer is not connected. */
    public long processOf(String nodeId) {
        Caller caller = callers.get(nodeId);
        return caller == null ? 0 : caller.session.process();
    }

    /** The version of a peer; unknown while the peer is not connected. */
    public PeerVersion peerVersion(String nodeId) {
        Caller caller = callers.get(nodeId);
        return caller == null ? PeerVersion.UNKNOWN : caller.version;
    }

    /** Sends this node's measurements to all peers. */
    public void send(NodeStats nodeStats) {
        send(MeshFrame.newBuilder().setStats(nodeStats.toProto()).build());
    }

    /** Sends a frame to one peer, if it is connected. */
    public void send(String nodeId, MeshFrame frame) {
        LinkedPeer peer = links.get(nodeId);
        if (peer != null) {
            peer.link.sendFrame(frame);
        }
    }

    /** Runs a task on the thread that sends to this peer. Returns false if the peer is not connected; the task is dropped then. */
    public boolean execute(String nodeId, Runnable task) {
        LinkedPeer peer = links.get(nodeId);
        return peer != null && peer.link.execute(task);
    }

    /** Node IDs of the peers that are connected in both directions. */
    public Set<String> connected() {
        return links.keySet().stream().filter(this::isConnected).collect(Collectors.toSet());
    }

    /** Announces this node's client addresses to all peers; empty if clients should not connect here. */
    public void announce(ClientAddresses clients) {
        announcing.lock(); // so that the last call is also the last that the peers hear of
        try {
            self = self.withClients(clients);
            send(MeshFrame.newBuilder().setClientUrls(self.clientUrlsProto()).build());
        } finally {
            announcing.unlock();
        }
    }

    /** What this node and its peers tell each other for their links to other servers. */
    public NodeMetadata facts() {
        return facts;
    }

    private void announceFacts() {
        announcing.lock();
        try {
            send(NodeMetadataCodec.of(facts));
        } finally {
            announcing.unlock();
        }
    }

    private void send(MeshFrame frame) {
        links.values().forEach(peer -> peer.link.sendFrame(frame));
    }

    void onCallerGone(InboundMeshStream session, OutboundMeshStream link) {
        change(session, link, caller -> {
            if (caller.stats.stopping()) {
                stopped.add(link.nodeId());
            }
            forgetInterest(link);
            return null;
        });
        publishUrls();
    }

    /** Changes the state of one peer. Changes do not overlap, so the end of an old stream cannot delete the interest of a new one. */
    private void change(InboundMeshStream session, OutboundMeshStream link, Function<Caller, @Nullable Caller> step) {
        callers.computeIfPresent(
                link.nodeId(), (id, caller) -> caller.session == session ? step.apply(caller) : caller);
    }

    private void publishUrls() {
        telling.lock(); // so that the latest state is also reported last
        try {
            List<String> nats = new ArrayList<>();
            List<String> webSocket = new ArrayList<>();
            for (String nodeId : links.keySet()) {
                Caller caller = callers.get(nodeId);
                if (caller != null) {
                    nats.addAll(caller.clients.nats());
                    webSocket.addAll(caller.clients.webSocket());
                }
            }
            events.onClientAddresses(new ClientAddresses(nats, webSocket));
        } finally {
            telling.unlock();
        }
    }

    /** Sends what is queued, then closes all links. Blocks for a short time at most. */
    @Override
    public void close() {
        listening.forEach(PeerMesh::stop);
        finishLinks();
        links.values().forEach(peer -> peer.link.close());
    }

    private static void stop(AutoCloseable announcements) {
        try {
            announcements.close();
        } catch (Exception e) {
            log.warn("the router would not stop announcing", e);
        }
    }

    private void finishLinks() {
        CompletableFuture<?>[] finished =
                links.values().stream().map(peer -> peer.link.finish()).toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(finished).get(FINISH_MILLIS_MAX, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            log.info("not every peer has received its queued messages");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** For the large messages that other nodes send. */
    public LargeMessageMemory largeMessages() {
        return largeMessages;
    }

    LimitCounters limitCounters() {
        return accounts.limitCounters();
    }
}
