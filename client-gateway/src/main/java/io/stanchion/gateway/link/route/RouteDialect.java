package io.stanchion.gateway.link.route;

import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.link.ClusterName;
import io.stanchion.gateway.link.Link;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.LinkDialect;
import io.stanchion.gateway.link.NodeMetadata.Topic;
import io.stanchion.gateway.link.status.LinkIdentity;
import io.stanchion.gateway.link.wire.InterestLine;
import io.stanchion.gateway.link.wire.LinkJson;
import io.stanchion.gateway.link.wire.MessageFrame;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.wire.Credentials;
import java.security.cert.X509Certificate;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One route, dialled or accepted. Owned by the event loop of its link.
 *
 * <pre>
 * dialler                  acceptor
 * CONNECT, INFO   ---->
 *                 <----    INFO
 * RS+ ..., PING   <--->    RS+ ..., PING
 * </pre>
 *
 * <p>A port with a password sends its INFO only after the login. When a route ends, nats-server 2.10 and later dials back without a login,
 * and counts that connection as a route from our INFO on. It would refuse our own attempts as duplicates, and dial again after each refusal.
 * Once that server has its route again, it gets the INFO without a login: it then sees a duplicate, and stops dialling.
 *
 * <p>The acceptor does not wait for the dialler's INFO, because a newer dialler waits for ours. The route is registered at the peer's INFO, not at its
 * CONNECT: such a dialler also opens a connection for its system account, and gives that one up without an INFO. Nothing confirms a login,
 * so other servers hear of the route only after the PONG.
 */
final class RouteDialect implements LinkDialect {
    /** What a route keeps of an INFO takes at most this many times the heap of its JSON. */
    private static final int INFO_FACTOR = 3;

    private final RouteLinkService routes;
    private final LinkContext context;
    private final Link link;

    /** Null for an accepted route. */
    private final RouteDiallers.@Nullable Target target;

    /** The login of an accepted route, and what it was last checked against. */
    private Credentials login = Credentials.NONE;

    private @Nullable Authenticator checkedBy;
    private @Nullable RouteHandshake sent;
    private @Nullable ClusterName sentName;
    private SubjectRules peerExports = SubjectRules.ALL;
    private long changedInfoBytes;

    // Null until the route is registered.
    private @Nullable RoutedServer peer;
    private @Nullable RouteAccountBinder accounts;

    RouteDialect(RouteLinkService routes, Link link, RouteDiallers.@Nullable Target target) {
        this.routes = routes;
        this.context = routes.context();
        this.link = link;
        this.target = target;
    }

    Link link() {
        return link;
    }

    @Override
    public void onOpen() {
        RouteHandshake greeting = routes.greeting();
        if (link.isDialled()) {
            link.sendConnect(greeting.connect(Objects.requireNonNull(link.url())));
        }
        if (link.isDialled() || !greeting.settings().authenticator().isRequired()) {
            sendFirstInfo(greeting);
        }
    }

    private void sendFirstInfo(RouteHandshake greeting) {
        if (sent == null) {
            sendInfo(greeting);
        }
    }

    private void sendInfo(RouteHandshake greeting) {
        sent = greeting;
        sentName = context.presentName();
        link.sendInfo(greeting.info(sentName));
    }

    @Override
    public void onConnect(LinkJson connect) {
        if (!connect.text("gateway").isEmpty()) {
            link.fail(
                    "a gateway connection has dialled the port for routes; give it the port of the block gateway",
                    "Rejecting connection from gateway on the Route port",
                    CloseReason.WRONG_PORT);
            return;
        }
        login = connect.credentials();
        RouteHandshake greeting = routes.greeting();
        if (routes.table().contains(connect.text("name"))) {
            sendFirstInfo(greeting);
        }
        authenticate(() -> {
            adoptName(connect);
            sendFirstInfo(greeting);
            isOwnCluster(connect);
        });
    }

    private void authenticate(Runnable then) {
        checkedBy = routes.greeting().settings().authenticator();
        link.authenticate(checkedBy, login, "", user -> then.run());
    }

    /** The other routes stay open, and their servers learn the name from an INFO. */
    private void adoptName(LinkJson greetingOfPeer) {
        ClusterName named = RouteInfo.clusterIn(greetingOfPeer);
        if (RouteInfo.isName(named.text()) && context.tryAdopt(named)) {
            routes.table().forEach(RouteDialect::onSettingsChanged);
        }
    }

    /** Refuses another cluster. If one side has no configured name, both agree on one. */
    private boolean isOwnCluster(LinkJson greetingOfPeer) {
        adoptName(greetingOfPeer);
        String named = greetingOfPeer.text("cluster");
        String own = context.clusterName();
        if (named.isEmpty() || named.equals(own) || greetingOfPeer.flag("cluster_dynamic")) {
            return true;
        }
        String shown = LinkIdentity.printable(named);
        link.fail(
                "the server is in the cluster " + shown + ", and this node in " + own
                        + "; give both the same cluster.name",
                "Rejecting connection, cluster name \"" + shown + "\" does not match \"" + own + "\"",
                CloseReason.WRONG_CLUSTER);
        return false;
    }

    @Override
    public void onInfo(LinkJson info) {
        String serverId = info.text("server_id");
        if (peer == null) {
            onFirstInfo(info);
        } else if (!info.text("gateway").isEmpty()) {
            peer.onOtherCluster(info);
            awaitControlThread();
        } else if (serverId.equals(peer.info().serverId())) {
            onChangedInfo(peer, info);
        } else if (RouteInfo.isName(serverId)) {
            RouteInfo.parse(info.text("ip"))
                    .ifPresent(address -> routes.diallers().onGossip(new ServerAddress(serverId, address)));
            awaitControlThread();
        }
    }

    /** Stops reading until the queued work is done, so that a flood of INFO cannot fill that queue. */
    private void awaitControlThread() {
        link.pauseReading();
        context.execute(link::resumeReading);
    }

    private void onFirstInfo(LinkJson info) {
        if (!isRoutePort(info) || !isOtherServer(info) || !isOwnCluster(info)) {
            return;
        }
        RouteInfo described = RouteInfo.read(info, link.ip());
        if (target != null) {
            target.onServer(described.serverId());
        }
        if (!routes.table().tryAdd(described.serverId(), this)) {
            if (target != null) {
                target.onDuplicate();
            }
            link.close(CloseReason.DUPLICATE_LINK);
            return;
        }
        peer = new RoutedServer(context, link, described);
        if (link.establish(Link.TRUSTED_OWNER, identity(described, info))
                && link.tryCharge(INFO_FACTOR * info.heapBytes())) {
            start(peer, info);
        }
    }

    private boolean isRoutePort(LinkJson info) {
        if (info.has("client_id") || !info.text("gateway").isEmpty()) {
            link.fail("this is not a port for routes; use the port of the block cluster", "", CloseReason.WRONG_PORT);
        } else if (!RouteInfo.isName(info.text("server_id"))) {
            link.fail("its INFO has no valid server_id", "Invalid server ID", CloseReason.PROTOCOL_VIOLATION);
        } else if (!info.text("route_account").isEmpty()) {
            link.close(CloseReason.DUPLICATE_LINK); // the server falls back to one connection for all accounts
        } else {
            return true;
        }
        return false;
    }

    /** A route beside the mesh would deliver each message twice. */
    private boolean isOtherServer(LinkJson info) {
        String name = info.text("server_name");
        if (info.text("server_id").equals(context.serverId())
                || info.text(RouteInfo.CLUSTER_IDENTITY).equals(context.clusterIdentity())) {
            if (target != null) {
                target.onOwnNode();
            }
            link.close(CloseReason.DUPLICATE_LINK);
        } else if (name.equals(context.serverName())
                || context.facts().ofOthers(Topic.SERVER_NAME).contains(name)) {
            link.fail(
                    "the server has the name " + name + ", as a node of this cluster has; give it another server_name",
                    "Remote server has a duplicate name",
                    CloseReason.DUPLICATE_LINK);
        } else {
            return true;
        }
        return false;
    }

    private void start(RoutedServer server, LinkJson info) {
        RouteInfo described = server.info();
        link.acceptPeerLimits(info);
        if (described.hasInterestOrigins()) {
            link.expectSpokeClusterInUnsubscribe();
        }
        peerExports = info.rules("export");
        accounts = new RouteAccountBinder(context, link, described, permissions());
        onSettingsChanged(); // a reload during the handshake has not found this route
        var unused = link.roundTrip().thenRun(() -> {
            if (target != null) {
                target.onConfirmed();
            }
            server.onConfirmed();
            routes.table().onConfirmed(server);
        });
    }

    /** The peer has reloaded its permissions, has taken another cluster name, or is stopping. */
    private void onChangedInfo(RoutedServer server, LinkJson info) {
        if (!isOwnCluster(info)) {
            return;
        } else if (info.flag("ldm")) {
            server.onLameDuck();
            routes.table().publish();
            awaitControlThread();
            return;
        }
        link.release(changedInfoBytes);
        changedInfoBytes = INFO_FACTOR * info.heapBytes();
        if (!link.tryCharge(changedInfoBytes)) {
            return;
        }
        peerExports = info.rules("export");
        link.identify(identity(server.info(), info));
        Objects.requireNonNull(accounts).change(permissions());
    }

    /** Applies a reload or a new cluster name, or tells the peer that this node is stopping. */
    void onSettingsChanged() {
        RouteHandshake present = routes.greeting();
        if (accounts == null || (present.equals(sent) && context.presentName().equals(sentName))) {
            return;
        }
        accounts.change(permissions());
        sendInfo(present);
        X509Certificate certificate = link.isDialled() ? null : link.peerCertificate();
        if (certificate != null
                && !present.settings().config().tls().peerNames().admit(certificate)) {
            link.failLogin(certificate.getSubjectX500Principal().getName());
        } else if (checkedBy != null && !checkedBy.equals(present.settings().authenticator())) {
            authenticate(() -> {});
        }
    }

    void onOwnFactsChanged() {
        if (peer != null) {
            peer.sendOtherClusters();
        }
    }

    private RoutePermissions permissions() {
        RouteConfig config = routes.config();
        return new RoutePermissions(config.imports(), config.exports(), peerExports);
    }

    private LinkIdentity identity(RouteInfo described, LinkJson info) {
        return new LinkIdentity(
                described.serverId(),
                described.serverName(),
                context.clusterName(),
                "",
                LinkIdentity.printable(login.user()),
                target != null && target.isConfigured(),
                info.rules("import"),
                info.rules("export"));
    }

    @Override
    public void onInterest(InterestLine line) {
        Objects.requireNonNull(accounts).onInterest(line);
    }

    @Override
    public void onMessage(MessageFrame frame) {
        Objects.requireNonNull(accounts).onMessage(frame);
    }

    @Override
    public void onError(String text) {
        link.close(CloseReason.REMOTE_ERROR);
    }

    @Override
    public void onClosed(CloseReason reason) {
        if (accounts != null) {
            accounts.close();
        }
        if (peer != null) {
            peer.close();
            routes.table().remove(peer);
            routes.diallers().onRoutesChanged();
        }
    }
}
