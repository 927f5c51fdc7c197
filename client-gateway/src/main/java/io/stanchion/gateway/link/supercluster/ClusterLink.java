package io.stanchion.gateway.link.supercluster;

import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.ListenerRegistration;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.router.HopKind;
import io.stanchion.gateway.link.Link;
import io.stanchion.gateway.link.LinkAccountBinding;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.LinkDialect;
import io.stanchion.gateway.link.LinkServingState;
import io.stanchion.gateway.link.NodeMetadata;
import io.stanchion.gateway.link.status.LinkIdentity;
import io.stanchion.gateway.link.wire.LinkJson;
import io.stanchion.proto.Login;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What both directions of a link to another cluster share: the checks of the other server's first INFO, and the accounts. Owned by the link's
 * event loop; any thread may read {@link #peer}.
 */
abstract sealed class ClusterLink implements LinkDialect permits InboundLink, OutboundLink {
    private static final Subject JETSTREAM_API = Subject.of("$JS.API.");

    final Link link;
    final LinkContext context;
    final LocalCluster local;
    final RemoteClusters remotes;
    private final boolean hasJetStream;
    private final @Nullable Subject ownDomain;

    private volatile ClusterInfo peer = new ClusterInfo("", List.of());
    private long peerBytes;
    private @Nullable LinkServingState served;
    private ListenerRegistration accountListener = () -> {};

    ClusterLink(Link link, LinkContext context, LocalCluster local, RemoteClusters remotes) {
        this.link = link;
        this.context = context;
        this.local = local;
        this.remotes = remotes;
        this.hasJetStream = context.jetStreamDomain() != null;
        this.ownDomain = context.jetStreamDomainApi();
    }

    /** The other cluster, as its server has last described it. */
    final ClusterInfo peer() {
        return peer;
    }

    final void setPeer(ClusterInfo described) {
        link.release(peerBytes);
        peerBytes = link.tryCharge(described.heapBytes()) ? described.heapBytes() : 0;
        peer = described;
    }

    final boolean isEstablished() {
        return served != null;
    }

    /** Returns false, and closes the link, if this node cannot work with the server that has sent this first INFO. */
    final boolean checkServer(LinkJson info) {
        String serverName = info.text("server_name");
        if (!info.flag("gateway_iom")) {
            link.fail(
                    "the other server does not support interest-only mode; upgrade it to nats-server 2.9 or later",
                    "Gateway requires interest-only mode",
                    CloseReason.MINIMUM_VERSION);
        } else if (serverName.equals(context.serverName())
                || context.facts().ofOthers(NodeMetadata.Topic.SERVER_NAME).contains(serverName)) {
            link.fail(
                    "the other server has the name of a node of this cluster, \"" + serverName
                            + "\"; give each server its own server_name",
                    "Duplicate Server Name",
                    CloseReason.DUPLICATE_LINK);
        }
        return !link.isClosed();
    }

    /**
     * Ends the handshake, and binds the link to all present and future accounts.
     *
     * @param binder called on any thread, before the account can be used
     */
    final void establish(LinkJson info, String user, Function<Account, LinkAccountBinding> binder) {
        ClusterInfo described = ClusterInfo.read(info);
        LinkIdentity identity = new LinkIdentity(
                info.text("server_id"),
                info.text("server_name"),
                described.name(),
                "",
                user,
                local.config().isConfigured(described.name()));
        if (!link.establish(Link.TRUSTED_OWNER, identity)) {
            return;
        }
        link.acceptPeerLimits(info);
        setPeer(described);
        LinkServingState opened =
                context.serving().open(link, HopKind.SUPER_CLUSTER, described.name(), identity.serverName());
        served = opened;
        accountListener = context.accounts().listen(account -> {
            LinkAccountBinding binding = binder.apply(account);
            binding.setSender(opened.attach(binding.accountLink(), Login.ANONYMOUS, Permissions.ALL));
        });
    }

    /** A JetStream in the other cluster would carry out the requests for ours a second time. The system account has none here. */
    final LinkAccountBinding bind(Account account) {
        boolean sendsAll = !hasJetStream || account.equals(context.accounts().system());
        return link.bind(
                account,
                HopKind.SUPER_CLUSTER,
                peer.name(),
                Login.ANONYMOUS,
                message -> sendsAll || !isForOwnJetStream(message.subject()));
    }

    private boolean isForOwnJetStream(Subject subject) {
        return isOwnJetStreamApi(subject) || (ownDomain != null && subject.startsWith(ownDomain));
    }

    /** Whether this node serves JetStream, and the subject belongs to the API without a domain. */
    final boolean isOwnJetStreamApi(Subject subject) {
        return hasJetStream && subject.startsWith(JETSTREAM_API);
    }

    /** Closes the link, because the other server has sent what belongs on the link in the other direction. */
    final void failDirection(String what) {
        link.fail(what + " on the link in the wrong direction", "Protocol Violation", CloseReason.PROTOCOL_VIOLATION);
    }

    @Override
    public final void onError(String text) {
        link.close(CloseReason.REMOTE_ERROR);
    }

    @Override
    public final void onClosed(CloseReason reason) {
        accountListener.close();
        if (served != null) {
            served.close();
            remotes.onClosed(this);
        }
    }
}
