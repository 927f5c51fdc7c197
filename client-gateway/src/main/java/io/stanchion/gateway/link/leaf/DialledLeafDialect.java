package io.stanchion.gateway.link.leaf;

import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.link.Link;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.LinkDialect;
import io.stanchion.gateway.link.LinkServingState;
import io.stanchion.gateway.link.status.LeafRole;
import io.stanchion.gateway.link.status.LinkIdentity;
import io.stanchion.gateway.link.wire.InterestLine;
import io.stanchion.gateway.link.wire.LinkJson;
import io.stanchion.gateway.link.wire.MessageFrame;
import io.stanchion.gateway.wire.Credentials;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A link to a hub, on which this node is the spoke, unless the remote reverses the roles. Owned by the link's event loop.
 *
 * <pre>
 * &lt; INFO {"client_id":7,"nonce":"..","tls_required":true}     then TLS, unless it came first
 * &gt; CONNECT {"name":"a","cluster":"S","remote_account":"$G"}
 * &lt; INFO {"connect_info":true,"import":{..},"export":{..}}    the login is accepted
 * </pre>
 *
 * <p>The hub would start compression if this node answered with an INFO, so it sends none.
 */
final class DialledLeafDialect implements LinkDialect {
    private static final long MINIMUM_VERSION_DELAY_MILLIS = 5_000;

    /** Parsed permissions take at most this many times the heap of their JSON. */
    private static final int PERMISSIONS_FACTOR = 3;

    private final LinkContext context;
    private final Link link;
    private final HubConnector hub;
    private final LeafRemoteConfig remote;
    private final LoopDetector loops;

    private State state = State.FIRST_INFO;
    private SubjectRules hubImports = SubjectRules.ALL;
    private SubjectRules hubExports = SubjectRules.ALL;

    /** Null until the link is established. */
    private @Nullable Established established;

    private record Established(DialledLeafRules rules, LeafForwarder traffic, LinkServingState served) {}

    /** What the link waits for. */
    private enum State {
        FIRST_INFO,
        TLS_AND_CREDENTIALS,
        ACCEPTANCE,
        TRAFFIC
    }

    DialledLeafDialect(LinkContext context, Link link, HubConnector hub, LoopDetector loops) {
        this.context = context;
        this.link = link;
        this.hub = hub;
        this.remote = hub.remote();
        this.loops = loops;
    }

    /** The hub speaks first. */
    @Override
    public void onOpen() {}

    @Override
    public void onInfo(LinkJson info) {
        if (state == State.FIRST_INFO) {
            state = State.TLS_AND_CREDENTIALS;
            onFirstInfo(info);
        } else if (state == State.ACCEPTANCE && info.flag("connect_info")) {
            state = State.TRAFFIC;
            onAccepted(info);
        } else if (state == State.TRAFFIC) {
            onLaterInfo(info);
        }
    }

    private void onFirstInfo(LinkJson info) {
        String nonce = info.text("nonce");
        if (info.number("client_id") == 0 || !(info.has("leafnode_urls") || info.flag("info_on_connect"))) {
            link.fail("this is not a port for leaf nodes; correct leafnodes.remotes", "", CloseReason.WRONG_PORT);
        } else if (!remote.role().isSpoke() && hub.leavesToAnotherNode(info.text("server_id"))) {
            link.close(CloseReason.DUPLICATE_LINK);
        } else if (!remote.role().isSpoke() && hub.waitsForLeader()) {
            link.fail(
                    "this node has no leader, and another node may have the link to this spoke; restore the quorum, or restart this node",
                    "",
                    CloseReason.CLIENT_CLOSED);
        } else if (link.isSecure() || link.isWebSocket()) {
            logIn(nonce);
        } else if (info.flag("tls_required")) {
            link.startTls(() -> logIn(nonce));
        } else if (remote.requiresTls()) {
            link.fail(
                    "the hub offers no TLS; give it leafnodes.tls, or remove tls from the remote",
                    "",
                    CloseReason.TLS_HANDSHAKE_FAILURE);
        } else {
            logIn(nonce);
        }
    }

    /** The credentials file is read at each attempt, because a JWT expires. */
    private void logIn(String nonce) {
        context.gateway().authExecutor().execute("", () -> {
            try {
                Credentials signed = RemoteCredentials.read(remote).sign(nonce);
                link.execute(() -> sendConnect(signed));
            } catch (IOException e) {
                link.fail(String.valueOf(e.getMessage()), "", CloseReason.AUTHENTICATION_FAILURE);
            }
        });
    }

    private void sendConnect(Credentials signed) {
        state = State.ACCEPTANCE;
        link.sendConnect(new LinkJson()
                .put("verbose", false)
                .put("version", context.newInfo().text("version"))
                .put("server_id", context.serverId())
                // A spoke keeps one link for each name, also if two nodes dial it at the same time.
                .put("name", remote.role().isSpoke() ? context.serverName() : context.clusterName())
                .put("cluster", context.clusterName())
                .put("headers", true)
                .putIfSet("jetstream", context.jetStreamDomain() != null)
                .putIfSet("domain", Objects.requireNonNullElse(context.jetStreamDomain(), ""))
                .put("protocol", Link.PROTOCOL_VERSION)
                .put("remote_account", remote.account())
                .putIfSet("is_hub", !remote.role().isSpoke())
                .putIfSet("isolate", remote.requestsIsolation())
                .putIfSet(
                        "deny_pub",
                        remote.denyImports().stream().map(Subject::toString).toList())
                .putCredentials(signed.or(Objects.requireNonNull(link.url()).credentials())));
    }

    private void onAccepted(LinkJson info) {
        String name = info.text("server_name");
        LeafRole role = remote.role();
        LinkIdentity identity = new LinkIdentity(
                        info.text("server_id"), name, info.text("cluster"), remote.account(), "", true)
                .with(role);
        if (!link.establish(ClientMemoryQuota.Owner.of(remote.account(), "", link.id()), identity)
                || !link.tryCharge(PERMISSIONS_FACTOR * info.heapBytes())) {
            return;
        }
        link.acceptPeerLimits(info);
        hubImports = info.rules("import");
        hubExports = info.rules("export");
        discover(info);
        Account account = context.accounts().named(remote.account());
        DialledLeafRules rules =
                new DialledLeafRules(account, remote, info.text("remote_account"), hubImports, hubExports);
        String cluster =
                role.isSpoke() && !mayHideCycle(info) ? "" : SpokeConnectOptions.clusterOf(info, identity.serverName());
        LeafForwarder traffic =
                new LeafForwarder(context, link, account, role, cluster, info.text("remote_account"), rules, loops);
        // Not named by its URLs, which may differ between our nodes.
        // Under two names, two nodes would store each publish.
        LinkServingState served = context.serving()
                .open(link, role.peer(), role.isSpoke() ? remote.account() : cluster, identity.serverName());
        established = new Established(rules, traffic, served);
        traffic.start(served);
        hub.onEstablished();
        context.jetStreamWarnings().onLeafLink(link, account, info.text("domain"));
    }

    /** Only a cluster of nats-servers can keep both the markers and the server ID of its other spokes from this node. */
    private static boolean mayHideCycle(LinkJson info) {
        return !LinkContext.isOfStanchion(info) && !info.text("cluster").isEmpty();
    }

    /** New permissions take effect through a new link, on which both sides announce all their interest again. */
    private void onLaterInfo(LinkJson info) {
        discover(info);
        boolean hasPermissions = info.has("import") || info.has("export");
        if (hasPermissions && !(hubImports.equals(info.rules("import")) && hubExports.equals(info.rules("export")))) {
            link.fail("the hub has changed the permissions of this link", "", CloseReason.CLIENT_CLOSED);
        }
    }

    /** Not from the first INFO, which may precede TLS: the login would be sent to these addresses. */
    private void discover(LinkJson info) {
        String field = LeafPort.urlsField(link);
        // A hub dials each server of its spoke, so it would open a second link to a discovered one.
        if (remote.role().isSpoke() && !remote.ignoresDiscoveredServers() && info.has(field)) {
            hub.dialler().discover(info.texts(field));
        }
    }

    @Override
    public void onConnect(LinkJson connect) {
        throw new IllegalStateException("only an accepted link receives CONNECT");
    }

    @Override
    public void onInterest(InterestLine line) {
        LeafForwarder present = Objects.requireNonNull(established).traffic;
        if (present.isLoop(line)) {
            hub.dialler().delayNext(LoopDetector.DELAY_MILLIS);
            present.failAsLoop();
        } else if (present.carries(line) && established.rules.takesInterest(line.pattern())) {
            present.binding().onInterest(line);
        }
    }

    /** A forbidden message does not end the link, because a nats-server forgets {@code deny_pub} at a reload. */
    @Override
    public void onMessage(MessageFrame frame) {
        Objects.requireNonNull(established).traffic.tryDeliver(frame);
    }

    /** The hub closes the link after an error that is fatal. Some of these would only repeat at the next attempt. */
    @Override
    public void onError(String text) {
        if (text.contains(LoopDetector.ERROR)) {
            hub.dialler().delayNext(LoopDetector.DELAY_MILLIS);
            link.close(CloseReason.LOOP_DETECTED);
        } else if (text.contains(SpokeConnectOptions.SAME_CLUSTER)) {
            hub.dialler().delayNext(LoopDetector.DELAY_MILLIS);
        } else if (text.contains(SpokeConnectOptions.MINIMUM_VERSION)) {
            hub.dialler().delayNext(MINIMUM_VERSION_DELAY_MILLIS);
        } else if (text.contains(AcceptedLeafDialect.DUPLICATE)) {
            hub.onReplaced();
        }
    }

    @Override
    public void onClosed(CloseReason reason) {
        if (established != null) {
            established.served.close();
            established.traffic.close();
            hub.onEnded();
        }
    }
}
