package io.stanchion.gateway.core.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.AccountLink;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.proto.Login;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Routers joined in a random valid topology: a super-cluster, trees of leaf clusters below it, and in each cluster nodes of one mesh beside
 * servers behind routes. Each direction of a connection is a FIFO queue; the order between connections is random.
 */
final class SimulatedNetwork {
    private final Random random;
    private final List<Cluster> clusters = new ArrayList<>();
    private final List<Connection> connections = new ArrayList<>();
    private final List<Queue<Runnable>> wires = new ArrayList<>();
    private final Map<String, Queue<Runnable>> meshWires = new HashMap<>();

    /** @param hub null for a member of the super-cluster */
    record Cluster(String name, @Nullable Cluster hub, List<Server> servers) {}

    static final class Server {
        final Accounts accounts = new Accounts();
        final Router router = accounts.global().router();
        final Cluster cluster;
        final String name;
        private final boolean isInMesh;

        Server(Cluster cluster, boolean isInMesh) {
            this.cluster = cluster;
            this.name = cluster.name + "-" + cluster.servers.size();
            this.isInMesh = isInMesh;
        }
    }

    /** Can be opened again after it was closed. */
    private static final class Connection {
        private final Supplier<Runnable> opener;
        private Runnable closer;

        Connection(Supplier<Runnable> opener) {
            this.opener = opener;
            this.closer = opener.get();
        }
    }

    SimulatedNetwork(Random random) {
        this.random = random;
        for (int i = 1 + random.nextInt(3); i > 0; i--) {
            addCluster(null);
        }
        for (Cluster from : clusters) {
            clusters.stream().filter(to -> !to.name.equals(from.name)).forEach(to -> joinClusters(from, to));
        }
        for (int i = random.nextInt(5); i > 0; i--) {
            Cluster spoke = addCluster(any(clusters));
            for (Server server : spoke.servers) {
                Server hub = any(spoke.hub.servers);
                connections.add(new Connection(() -> link(server, HopKind.HUB, hub, HopKind.LEAF)));
            }
        }
        settle();
    }

    List<Server> servers() {
        return clusters.stream().flatMap(cluster -> cluster.servers.stream()).toList();
    }

    <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    /** Runs until nothing is in flight. */
    void settle() {
        for (int steps = 0; ; steps++) {
            List<Queue<Runnable>> busy =
                    wires.stream().filter(wire -> !wire.isEmpty()).toList();
            if (busy.isEmpty()) {
                return;
            }
            assertThat(steps).as("steps of a loop").isLessThan(100_000);
            Queue<Runnable> wire = any(busy);
            for (int i = 1 + random.nextInt(wire.size()); i > 0; i--) {
                wire.remove().run();
            }
        }
    }

    void reconnectAny() {
        if (!connections.isEmpty()) {
            Connection connection = any(connections);
            connection.closer.run();
            if (random.nextBoolean()) {
                settle();
            }
            connection.closer = connection.opener.get();
        }
    }

    /** Also closes the connections within clusters. */
    void disconnectAll() {
        connections.forEach(connection -> connection.closer.run());
    }

    private Cluster addCluster(@Nullable Cluster hub) {
        Cluster cluster = new Cluster("c" + clusters.size(), hub, new ArrayList<>());
        clusters.add(cluster);
        for (int i = 1 + random.nextInt(4); i > 0; i--) {
            Server added = new Server(cluster, random.nextInt(3) > 0);
            if (hub == null) {
                added.router.acceptRoutedReplies(RoutedReplyPrefix.of(cluster.name, added.name));
            }
            for (Server other : cluster.servers) {
                if (added.isInMesh && other.isInMesh) {
                    connections.add(new Connection(() -> mesh(added, other)));
                    connections.add(new Connection(() -> mesh(other, added)));
                } else {
                    connections.add(new Connection(() -> link(added, HopKind.ROUTE, other, HopKind.ROUTE)));
                }
            }
            cluster.servers.add(added);
        }
        return cluster;
    }

    private void joinClusters(Cluster from, Cluster to) {
        for (Server dialler : from.servers) {
            Server acceptor = any(to.servers);
            connections.add(
                    new Connection(() -> link(dialler, HopKind.SUPER_CLUSTER, acceptor, HopKind.SUPER_CLUSTER)));
        }
    }

    private Queue<Runnable> newWire() {
        Queue<Runnable> wire = new ArrayDeque<>();
        wires.add(wire);
        return wire;
    }

    /** Between clusters, the dialler sends the messages and the acceptor the interest. */
    @SuppressWarnings("ReferenceEquality")
    private Runnable link(Server dialler, HopKind atDialler, Server acceptor, HopKind atAcceptor) {
        LinkEnd dialled = new LinkEnd(dialler, atDialler, acceptor);
        LinkEnd accepted = new LinkEnd(acceptor, atAcceptor, dialler);
        dialled.other = accepted.link;
        accepted.other = dialled.link;
        accepted.announce();
        if (atDialler == HopKind.SUPER_CLUSTER) {
            dialled.link.onInterest(RoutedReplyPrefix.patternOfCluster(acceptor.cluster.name), null, 1);
        } else {
            dialled.announce();
        }
        return () -> Stream.of(dialled, accepted).forEach(end -> {
            end.link.close();
            wires.removeIf(wire -> wire == end.wire);
        });
    }

    private final class LinkEnd implements LinkPeer {
        private final Queue<Runnable> wire = newWire();
        private final long roundTripNanos = random.nextInt(100);
        private final AccountLink link;
        private AccountLink other;

        LinkEnd(Server here, HopKind kind, Server there) {
            link = here.accounts
                    .global()
                    .attach(kind, kind == HopKind.LEAF ? there.cluster.name : "", Login.ANONYMOUS, this);
            if (kind == HopKind.ROUTE && here.cluster.hub == null) {
                link.onInterest(RoutedReplyPrefix.patternOfServer(there.cluster.name, there.name), null, 1);
            }
        }

        void announce() {
            LinkInterestListener listener =
                    (pattern, group, spoke, weight) -> wire.add(() -> other.onInterest(pattern, group, spoke, weight));
            if (link.kind() == HopKind.ROUTE) {
                link.announceBySpoke((anyPattern, anyGroup) -> true, listener);
            } else {
                link.announce((anyPattern, anyGroup) -> true, listener);
            }
        }

        @Override
        public boolean accepts(Message message) {
            return true;
        }

        @Override
        public void send(Message message, List<Subject> queueGroups, String spokeCluster) {
            wire.add(() -> other.deliver(message, null, queueGroups, link.kind() == HopKind.ROUTE ? spokeCluster : ""));
        }

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public boolean hasRoomForResponses() {
            return true;
        }

        @Override
        public long roundTripNanos() {
            return roundTripNanos;
        }
    }

    /** The interest of one node at another. Messages follow it on the wire of the opposite direction, as they do in the real mesh. */
    private Runnable mesh(Server subscriber, Server publisher) {
        Queue<Runnable> wire = meshWire(subscriber, publisher);
        Peer peer = new MeshPeer(subscriber, meshWire(publisher, subscriber));
        AutoCloseable listening = subscriber.router.listen((pattern, group, login, origin, count) ->
                wire.add(() -> publisher.router.onPeerInterest(peer, pattern, group, login, relayed(origin), count)));
        return () -> {
            assertThatCode(listening::close).doesNotThrowAnyException();
            wire.clear();
            publisher.router.onPeerGone(peer);
        };
    }

    private Queue<Runnable> meshWire(Server from, Server to) {
        return meshWires.computeIfAbsent(from.name + " " + to.name, added -> newWire());
    }

    private static IngressOrigin relayed(IngressOrigin origin) {
        return new IngressOrigin(origin.kind(), origin.link(), origin.spokeCluster(), true);
    }

    private static final class MeshPeer implements Peer, NextHop.Path {
        private final Server server;
        private final Queue<Runnable> wire;

        MeshPeer(Server server, Queue<Runnable> wire) {
            this.server = server;
            this.wire = wire;
        }

        @Override
        public String nodeId() {
            return server.name;
        }

        @Override
        public Path path() {
            return this;
        }

        @Override
        public void forward(Message message, List<Subject> queueGroups, IngressOrigin origin) {
            wire.add(() -> server.router.deliverFromPeer(message, queueGroups, relayed(origin)));
        }

        @Override
        public void forward(MessagePage page) {
            wire.add(() -> server.router.deliverFromPeer(page, Router.ALL_INTEREST, IngressOrigin.MESH));
        }
    }
}
