package io.stanchion.gateway.link.leaf;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.link.ClusterName;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.NodeMetadata;
import io.stanchion.gateway.link.status.LinkStatus;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.gateway.net.WebSocketConfig;
import io.stanchion.gateway.security.Authenticator;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** One node with leaf links, without a mesh and without streaming. */
final class TestLeafNode implements AutoCloseable {
    private final Accounts accounts = new Accounts();
    private final NodeMetadata facts = new NodeMetadata();
    private final GatewayConfig gateway;
    private final NatsServer server;
    private final LinkContext context;
    private final LeafNodeService leafNodes;
    private boolean isClosed;

    TestLeafNode(String name, String cluster, Authenticator clients, LeafConfig config) throws IOException {
        this(name, cluster, clients, config, WebSocketConfig.OFF);
    }

    TestLeafNode(String name, String cluster, Authenticator clients, LeafConfig config, WebSocketConfig webSocket)
            throws IOException {
        gateway = GatewayConfig.builder()
                .address(LeafNetwork.LOOPBACK, 0)
                .names(name, cluster)
                .threads(1)
                .webSocket(webSocket)
                .authenticator(clients)
                .build();
        server = NatsServer.start(gateway, accounts, () -> false, () -> true);
        context = new LinkContext(server, facts, () -> new ClusterName(cluster, false), () -> cluster);
        leafNodes = new LeafNodeService(context, config);
        context.serving().assign(hub -> 1);
        leafNodes.open();
    }

    int clientPort() {
        return server.port();
    }

    int leafPort() {
        return leafNodes.status().port();
    }

    NatsServer server() {
        return server;
    }

    void reconfigure(LeafConfig changed) throws IOException {
        leafNodes.prepare(changed, context.gateway().tlsLoader()).apply();
    }

    LeafNodeService leafNodes() {
        return leafNodes;
    }

    NodeMetadata facts() {
        return facts;
    }

    Router router() {
        return router(Account.GLOBAL);
    }

    Router router(String account) {
        return accounts.named(account).router();
    }

    /** The IDs of the established links. */
    List<Long> links() {
        return context.links().statuses(LinkProtocol.LEAF).stream()
                .map(LinkStatus::id)
                .toList();
    }

    /** What the other servers have announced, and this node has taken. */
    List<String> interestOfLinks() {
        return context.links().statuses(LinkProtocol.LEAF).stream()
                .flatMap(link -> link.accounts().stream())
                .flatMap(account -> account.patterns().get().stream())
                .toList();
    }

    boolean hasClosedALinkFor(CloseReason reason) {
        return context.links().totals(LinkProtocol.LEAF).closed().containsKey(reason);
    }

    boolean hasRefusedALink() {
        return context.links().totals(LinkProtocol.LEAF).failedHandshakes() > 0;
    }

    void changeClients(Authenticator clients) throws IOException {
        server.reconfigure(gateway.toBuilder().authenticator(clients).build());
    }

    /** Collects the subjects of the messages for a subscription in the global account. */
    List<String> subscribe(String pattern) {
        List<String> received = new CopyOnWriteArrayList<>();
        router().subscribe(
                        Subject.of(pattern),
                        null,
                        SubscriptionScope.CLUSTER,
                        message -> received.add(message.subject().toString()));
        return received;
    }

    /** Publishes an empty message to each subject, in the global account. */
    void publish(String... subjects) {
        for (String subject : subjects) {
            router().publish(new Message(Subject.of(subject), null, 0, Unpooled.EMPTY_BUFFER));
        }
    }

    boolean hasInterest(String subject) {
        return router().hasInterest(Subject.of(subject));
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            leafNodes.close();
            context.closeLinks();
            server.close();
        }
    }
}
