package io.stanchion.gateway.link.supercluster;

import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.router.LoopMarker;
import io.stanchion.gateway.core.router.RoutedReplyPrefix;
import io.stanchion.gateway.link.Link;
import io.stanchion.gateway.link.LinkAccountBinding;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.link.status.LinkIdentity;
import io.stanchion.gateway.link.wire.InterestLine;
import io.stanchion.gateway.link.wire.LinkJson;
import io.stanchion.gateway.link.wire.MessageFrame;
import io.stanchion.gateway.wire.Credentials;
import java.util.List;
import java.util.Objects;

/**
 * The link that this node has opened to another cluster. This node receives the interest of that cluster, and sends messages. Owned by the
 * link's event loop. {@link InboundLink} shows the handshake from the other side.
 */
final class OutboundLink extends ClusterLink {
    private final String cluster;
    private boolean isToStanchion;

    OutboundLink(Link link, LinkContext context, LocalCluster local, RemoteClusters remotes, String cluster) {
        super(link, context, local, remotes);
        this.cluster = cluster;
    }

    /** The accepting server speaks first. */
    @Override
    public void onOpen() {}

    @Override
    public void onConnect(LinkJson connect) {
        throw new IllegalStateException("a dialled link passes on no CONNECT");
    }

    @Override
    public void onInfo(LinkJson info) {
        if (!isEstablished()) {
            onFirstInfo(info);
        } else if (ClusterInfo.isGossip(info)) {
            remotes.onGossip(this, ClusterInfo.read(info));
        } else if (ClusterInfo.isOwn(info) && checkCluster(info)) {
            setPeer(ClusterInfo.read(info));
            remotes.onAddressesChanged(this);
        }
        // The commands around the interest of an account need no action: only announced interest counts, from the
        // start.
    }

    private void onFirstInfo(LinkJson info) {
        if (!checkCluster(info) || !checkServer(info)) {
            return;
        }
        link.sendConnect(new LinkJson()
                .put("verbose", false)
                .put("pedantic", false)
                .put("tls_required", link.isSecure())
                .put("name", context.serverId())
                .put("gateway", local.config().name())
                .putCredentials(local.config().loginAt(Objects.requireNonNull(link.url()))));
        link.sendInfo(local.newInfo(local.addresses()));
        isToStanchion = LinkContext.isOfStanchion(info);
        establish(info, "", this::forward);
        // The protocol does not confirm a login, but a server that refuses it sends no PONG.
        var unused = link.roundTrip().thenRun(() -> {
            if (!link.isClosed()) {
                remotes.onLinked(this);
                context.jetStreamWarnings().onGateway(link);
            }
        });
    }

    /** Whether the other server was sent the login of one of these URLs. Any thread. */
    boolean hasLoginOf(List<LinkUrl> urls) {
        Credentials sent = Objects.requireNonNull(link.url()).credentials();
        return !sent.isEmpty() && urls.stream().map(LinkUrl::credentials).anyMatch(sent::equals);
    }

    private boolean checkCluster(LinkJson info) {
        String found = LinkIdentity.printable(info.text("gateway"));
        if (found.isEmpty()) {
            link.fail(
                    "this is not a gateway port; correct the URL of gateway \"" + cluster + "\"",
                    "Attempt to connect to gateway \"" + cluster + "\" using wrong port",
                    CloseReason.WRONG_PORT);
        } else if (!found.equals(cluster)) {
            link.fail(
                    "this server belongs to gateway \"" + found + "\"; correct the name or the URL of gateway \""
                            + cluster + "\"",
                    "Connection from \"" + local.config().name() + "\" rejected, wanted to connect to \"" + cluster
                            + "\", this is \"" + found + "\"",
                    CloseReason.WRONG_CLUSTER);
        }
        return !link.isClosed();
    }

    /** A cluster does not announce the prefix of its replies, but takes all of them. */
    private LinkAccountBinding forward(Account account) {
        LinkAccountBinding binding = bind(account);
        binding.accountLink().onInterest(RoutedReplyPrefix.patternOfCluster(cluster), null, 1);
        return binding;
    }

    @Override
    public void onInterest(InterestLine line) {
        Subject account = Objects.requireNonNull(line.account());
        LinkAccountBinding binding = link.binding(account);
        if (binding == null && line.weight() > 0 && context.learnedAccounts().tryAdd(account)) {
            binding = link.binding(account);
        }
        if (binding != null && !mayBeForged(line.pattern())) {
            binding.onInterest(line);
        }
    }

    /** A nats-server announces any subscription of its users. They must not divert or stop routed replies, or feign a cycle. */
    private boolean mayBeForged(Subject pattern) {
        return RoutedReplyPrefix.isReserved(pattern) || (LoopMarker.isOfHub(pattern) && !isToStanchion);
    }

    @Override
    public void onMessage(MessageFrame frame) {
        failDirection("a message");
    }
}
