package io.stanchion.node.peer;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.net.ClientAddresses;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.proto.jetstream.LeaderFrame;
import io.stanchion.proto.peer.MeshFrame;
import io.stanchion.testkit.LoopbackPorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A node as far as the mesh goes: a router, a server and links to the others, on real sockets. */
public final class MeshNode implements AutoCloseable {
    public static final String CLUSTER = "mesh-test";
    private static final String LOOPBACK = "127.0.0.1";

    public final String nodeId;
    public final Accounts accounts = new Accounts();
    public final Router router = accounts.global().router();
    public final PeerMesh mesh;
    private final PeerServer server;
    private final PeerChannels channels;

    private volatile ClientAddresses addressesOfOthers = ClientAddresses.NONE;

    /** @param process tells the starts of one node apart */
    MeshNode(PeerAddress self, Collection<PeerAddress> all, long process, MeshSettings settings) throws IOException {
        nodeId = self.nodeId();
        List<PeerAddress> others =
                all.stream().filter(peer -> !peer.equals(self)).toList();
        LocalIdentity identity =
                new LocalIdentity(CLUSTER, nodeId, process, addresses(nodeId, process), MemoryPlan.ofWholeHeap());
        channels = new PeerChannels(PeerTls.OFF, others);
        mesh = new PeerMesh(identity, channels, accounts, new Heard(), settings);
        mesh.setPeers(others);
        server = PeerServer.start(CLUSTER, self.host(), self.port(), PeerTls.OFF, new ScriptedPeerService(), mesh);
    }

    /** Senders and kinds of the frames about acks. */
    public final List<String> ackFrames = new CopyOnWriteArrayList<>();

    private final class Heard implements PeerMesh.Events {
        @Override
        public void onClientAddresses(ClientAddresses addresses) {
            addressesOfOthers = addresses;
        }

        @Override
        public void onLeaderFrame(String nodeId, LeaderFrame frame) {}

        @Override
        public void onDrain(String from, MeshFrame frame) {}

        @Override
        public void onAcks(String from, MeshFrame frame) {
            ackFrames.add(from + " " + frame.getFrameCase());
        }
    }

    public static String clientUrl(String nodeId, long process) {
        return nodeId + ".example:" + (4222 + process);
    }

    public static PeerAddress newAddress(String nodeId) {
        return new PeerAddress(nodeId, LOOPBACK, LoopbackPorts.free(1));
    }

    private static ClientAddresses addresses(String nodeId, long process) {
        return new ClientAddresses(List.of(clientUrl(nodeId, process)), List.of(nodeId + ".example:80"));
    }

    public List<String> urlsOfOthers() {
        return addressesOfOthers.nats();
    }

    public List<String> webSocketUrlsOfOthers() {
        return addressesOfOthers.webSocket();
    }

    public Received subscribe(String pattern) {
        Received received = new Received();
        received.interest = subscribe(pattern, null, received);
        return received;
    }

    public Received subscribeIn(String account, String pattern) {
        Received received = new Received();
        Router ofAccount = accounts.named(account).router();
        received.interest = ofAccount.subscribe(Subject.of(pattern), null, SubscriptionScope.CLUSTER, received);
        return received;
    }

    public boolean publishIn(String account, String subject, String text) {
        return accounts.named(account).router().publish(message(subject, text));
    }

    public Received join(String pattern, String queueGroup) {
        Received received = new Received();
        received.interest = subscribe(pattern, queueGroup, received);
        return received;
    }

    private SubscriptionHandle subscribe(String pattern, String queueGroup, Received received) {
        Subject group = queueGroup == null ? null : Subject.of(queueGroup);
        return router.subscribe(Subject.of(pattern), group, SubscriptionScope.CLUSTER, received);
    }

    public boolean publish(String subject, String text) {
        return router.publish(message(subject, text));
    }

    public static Message message(String subject, String text) {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        return new Message(
                Subject.of(subject), null, 0, Unpooled.wrappedBuffer(content), null, PublishingClient.remote("me"));
    }

    public boolean hasInterest(String subject) {
        return router.hasInterest(Subject.of(subject));
    }

    public @Nullable Object destination(String subject) {
        return router.destination(Subject.of(subject), null);
    }

    boolean hasRoom(String subject) {
        return router.isWritable(Objects.requireNonNull(destination(subject)));
    }

    @Override
    public void close() {
        mesh.close();
        server.close();
        channels.close();
    }
}
