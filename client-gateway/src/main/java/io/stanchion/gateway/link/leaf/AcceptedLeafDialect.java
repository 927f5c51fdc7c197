package io.stanchion.gateway.link.leaf;

import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.AccountHashes;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.link.HubLogin;
import io.stanchion.gateway.link.Link;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.LinkDialect;
import io.stanchion.gateway.link.LinkGroup;
import io.stanchion.gateway.link.LinkServingState;
import io.stanchion.gateway.link.status.LeafRole;
import io.stanchion.gateway.link.status.LinkIdentity;
import io.stanchion.gateway.link.wire.InterestLine;
import io.stanchion.gateway.link.wire.LinkJson;
import io.stanchion.gateway.link.wire.MessageFrame;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.wire.NatsLineEncoder;
import io.stanchion.limit.Limit;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A link from a spoke, on which this node is the hub, unless CONNECT reverses the roles. The rights are the same in both roles.
 * Owned by the link's event loop.
 *
 * <pre>
 * &gt; INFO {"client_id":1,"nonce":"..","leafnode_urls":[..]}     then TLS, unless it came first
 * &lt; CONNECT {"user":"u","pass":"p","name":"edge","cluster":"edge"}
 * &gt; INFO {"connect_info":true,"import":{..},"export":{..}}
 * </pre>
 *
 * <p>A spoke that ignores the lists in that INFO loses its link. What only the real permissions forbid is dropped, because the spoke could
 * not know.
 */
final class AcceptedLeafDialect implements LinkDialect {
    private static final String TOO_MANY_LINKS = "maximum account active connections exceeded";
    static final String DUPLICATE = "Duplicate Remote LeafNode Connection";

    private final LinkContext context;
    private final Link link;
    private final LeafPort port;
    private final SpokeLogin login;
    private final boolean namesCluster;

    /** Null until the spoke has been admitted. */
    private SpokeRegistry.@Nullable Key key;

    /** Null until the link is established. */
    private @Nullable Established established;

    private AccountLimitsAndImports.Limits limits = AccountLimitsAndImports.Limits.NONE;
    private List<String> sentUrls = List.of();

    private record Established(
            SpokeConnectOptions hello,
            Account account,
            AcceptedLeafRules rules,
            LeafForwarder traffic,
            SpokeInterest interest,
            LinkServingState served) {}

    AcceptedLeafDialect(LinkContext context, Link link, LeafPort port) {
        this.context = context;
        this.link = link;
        this.port = port;
        this.namesCluster = port.namesClusterTo(link.ip());
        this.login = new SpokeLogin(context, link, port);
    }

    @Override
    public void onOpen() {
        link.sendInfo(newInfo().put("nonce", login.nonce()));
        if (port.config().tls().isOn() && !link.isSecure() && !link.isWebSocket()) {
            link.startTls(() -> {});
        }
    }

    private LinkJson newInfo() {
        sentUrls = port.urls(link);
        return port.newInfo(link, sentUrls).putIfSet("cluster", namesCluster ? context.clusterName() : "");
    }

    /** A spoke has nothing to tell after CONNECT. */
    @Override
    public void onInfo(LinkJson info) {}

    /** A refusal is sent only after the login, because it reveals settings of this node. */
    @Override
    public void onConnect(LinkJson connect) {
        link.acceptPeerLimits(connect);
        SpokeConnectOptions hello = SpokeConnectOptions.of(connect);
        SpokeConnectOptions.Refusal refusal = SpokeConnectOptions.findRefusal(
                connect, context.clusterName(), port.config().minVersion());
        login.check(connect, () -> {
            if (!login.renew()) {
                return;
            }
            if (refusal != null) {
                link.fail(refusal.error(), refusal.error(), refusal.reason());
            } else if (hello.isHub() && !namesCluster) {
                port.nameClusterTo(link.ip());
                link.fail(
                        "the other server is a hub, and must reconnect once to learn the cluster name",
                        "",
                        CloseReason.CLIENT_CLOSED);
            } else if (hello.isHub() && context.serving().wouldSplitHub(loginOfHub(hello))) {
                link.fail(HubLogin.SPLIT_REASON, "", CloseReason.CLIENT_CLOSED);
            } else if (tryAdmit(hello)) {
                link.continueAfter(endLoan(hello), () -> {
                    establish(hello);
                    warnOfJetStream(connect);
                });
            }
        });
    }

    private HubLogin loginOfHub(SpokeConnectOptions hello) {
        User user = login.user();
        return new HubLogin(
                LinkGroup.ofDiallingHub(user.account(), login.stableIdentity(), hello.cluster(), hello.remoteAccount()),
                !user.permissions().areAll());
    }

    private CompletableFuture<Void> endLoan(SpokeConnectOptions hello) {
        return hello.isHub()
                ? context.serving().prepareForHub(link, loginOfHub(hello))
                : CompletableFuture.completedFuture(null);
    }

    private void warnOfJetStream(LinkJson connect) {
        if (established != null) {
            context.jetStreamWarnings().onLeafLink(link, established.account, connect.text("domain"));
            if (connect.flag("jetstream") && established.rules.hidesPermittedInboxes()) {
                context.jetStreamWarnings().onHiddenInboxes(link);
            }
        }
    }

    private LinkIdentity identityOf(SpokeConnectOptions hello) {
        User user = login.user();
        return new LinkIdentity(hello.serverId(), hello.name(), hello.cluster(), user.account(), user.name(), false);
    }

    private boolean tryAdmit(SpokeConnectOptions hello) {
        String name = hello.name().isEmpty() ? "link " + link.id() : hello.name();
        SpokeRegistry.Key wanted = new SpokeRegistry.Key(
                login.user().account(), login.identity(), name, hello.cluster(), hello.remoteAccount());
        limits = login.limits();
        SpokeRegistry.Admission admission = port.spokes().admit(wanted, this, limits.leafLinksMax());
        if (!admission.isGranted()) {
            failAsTooMany();
            return false;
        }
        key = wanted;
        AcceptedLeafDialect replaced = admission.replaced();
        if (replaced != null) {
            replaced.link.fail(
                    "replaced by a new link of the same server; if this repeats, give each leaf node its own server_name",
                    DUPLICATE,
                    CloseReason.DUPLICATE_LINK);
        }
        return true;
    }

    private void failAsTooMany() {
        link.fail(
                "the account has reached its limit of leaf links (max_leafnodes, or limits.leaf in its JWT)",
                TOO_MANY_LINKS,
                CloseReason.ACCOUNT_CONNECTIONS_EXCEEDED);
    }

    private void establish(SpokeConnectOptions hello) {
        User user = login.user();
        ClientMemoryQuota.Owner owner = ClientMemoryQuota.Owner.of(user.account(), user.name(), link.id());
        LeafRole role = new LeafRole(hello.isHub(), hello.requestsIsolation() || port.isolates());
        if (!link.establish(owner, identityOf(hello).with(role))
                || !link.tryCharge(hello.heapBytes() + login.heapBytes())) {
            return;
        }
        Account account = context.accounts().named(user.account());
        AcceptedLeafRules rules = new AcceptedLeafRules(
                account,
                login.identity(),
                user.permissions(),
                AccountHashes.expandLeaf(hello.deniedImports(), hello.remoteAccount(), account.name()),
                link::execute);
        rules.chargeTo(owner);
        link.sendInfo(newInfo(account)
                .put("connect_info", true)
                .putRules("import", rules.advertised().imports())
                .putRules("export", rules.advertised().exports()));
        LeafForwarder traffic = new LeafForwarder(
                context,
                link,
                account,
                role,
                hello.cluster(),
                hello.remoteAccount(),
                rules,
                port.loopDetector(account.name()));
        traffic.binding().beforeEachSend(rules::onSending);
        SpokeInterest interest = new SpokeInterest(link, rules, traffic.binding()::onInterest);
        LinkServingState served = hello.isHub()
                ? context.serving().open(link, role.peer(), loginOfHub(hello).group(), hello.name())
                : context.serving().open(link, role.peer(), hello.cluster(), hello.name());
        established = new Established(hello, account, rules, traffic, interest, served);
        rules.inboxWildcards().forEach(traffic::announce);
        traffic.start(served);
        renewLogin(); // changes are reported only to links that have been admitted
    }

    private LinkJson newInfo(Account account) {
        return newInfo().put("remote_account", account.name());
    }

    /** Any thread. */
    void onLoginChanged() {
        link.execute(this::renewLogin);
    }

    /** New permissions take effect through a new link, because a nats-server does not announce its interest again after an INFO. */
    private void renewLogin() {
        if (established == null || key == null || !login.renew()) {
            return;
        }
        User user = login.user();
        limits = login.limits();
        Account account = context.accounts().named(user.account());
        if (!established.rules.areFor(account, login.identity(), user.permissions())) {
            link.fail("the permissions have changed, so the leaf node must reconnect", "", CloseReason.CLIENT_CLOSED);
        } else if (!port.spokes().mayStay(key, this, limits.leafLinksMax())) {
            failAsTooMany();
        } else {
            login.scheduleRenewal(this::renewLogin);
        }
    }

    /** Any thread. */
    void onUrlsChanged() {
        link.execute(() -> {
            if (established != null && !port.urls(link).equals(sentUrls)) {
                link.sendInfo(newInfo(established.account));
            }
        });
    }

    @Override
    public void onInterest(InterestLine line) {
        Established present = Objects.requireNonNull(established);
        if (present.traffic.isLoop(line)) {
            present.traffic.failAsLoop();
        } else if (line.weight() > 0
                && !present.hello.isHub() // a hub announces all its interest, whatever it may receive
                && present.rules.advertised().isViolatedByInterest(line.pattern())) {
            failAsViolation("Subscription", line.pattern());
        } else if (present.traffic.carries(line) && !present.interest.trySet(line, limits.subscriptionsMax())) {
            context.gateway()
                    .limitCounters()
                    .record(
                            Limit.MAX_SUBSCRIPTIONS,
                            "{} - maximum subscriptions exceeded - Subject {}",
                            link,
                            LeafForwarder.quoted(line.pattern()));
        }
    }

    @Override
    public void onMessage(MessageFrame frame) {
        Established present = Objects.requireNonNull(established);
        if (frame.contentLength() > limits.payloadMaxBytes()) {
            present.traffic.logDropped(Limit.LINK_MESSAGE_SIZE, "Maximum Payload Violation", frame.subject());
        } else if (!present.traffic.tryDeliver(frame)
                && present.rules.advertised().isViolatedByMessage(frame.subject())) {
            onForbiddenMessage(present, frame.subject());
        }
    }

    /**
     * An older nats-server sends an imported stream to our wildcards if the list permits the stream's original subject. That is no lie. And as in
     * nats-server, a hub keeps its link.
     */
    private void onForbiddenMessage(Established present, Subject subject) {
        if (present.hello.isHub()
                || (present.hello.checksExportedSubjects() && present.rules.hasAnnouncedWiderPattern())) {
            present.traffic.logDropped("Publish Violation", subject);
        } else {
            failAsViolation("Publish", subject);
        }
    }

    private void failAsViolation(String operation, Subject subject) {
        String error = "Permissions Violation for " + operation + " to " + LeafForwarder.quoted(subject);
        link.fail(
                error + " - User " + NatsLineEncoder.quoted(login.user().name())
                        + "; the leaf node ignores the permissions that it was told",
                error,
                CloseReason.PROTOCOL_VIOLATION);
    }

    @Override
    public void onError(String text) {
        if (text.contains(LoopDetector.ERROR)) {
            link.close(CloseReason.LOOP_DETECTED);
        }
    }

    @Override
    public void onClosed(CloseReason reason) {
        login.onClosed();
        if (key != null) {
            port.spokes().remove(key, this);
        }
        if (established != null) {
            established.served.close();
            established.traffic.close();
            established.rules.chargeTo(null);
        }
    }
}
