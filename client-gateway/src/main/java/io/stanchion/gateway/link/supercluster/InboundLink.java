package io.stanchion.gateway.link.supercluster;

import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.link.Link;
import io.stanchion.gateway.link.LinkAccountBinding;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.SystemImports;
import io.stanchion.gateway.link.status.LinkIdentity;
import io.stanchion.gateway.link.wire.InterestLine;
import io.stanchion.gateway.link.wire.LinkJson;
import io.stanchion.gateway.link.wire.MessageFrame;
import io.stanchion.gateway.security.User;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A link that a server of another cluster has opened. This node announces the interest of its cluster, and receives messages. Owned by the
 * link's event loop.
 *
 * <pre>
 * &gt; INFO {"gateway":"here", ...}
 * &lt; CONNECT {"gateway":"there", "user":..., "pass":...}
 * &lt; INFO {"gateway":"there", "gateway_urls":[...], ...}
 * &gt; for each account: INFO with command 2, RS+ ..., INFO with command 3
 * &gt; for each third cluster: INFO with command 1
 * </pre>
 */
final class InboundLink extends ClusterLink {
    private String cluster = "";
    private List<String> toldAddresses = List.of();

    /** Null until the login is accepted. */
    private @Nullable User user;

    InboundLink(Link link, LinkContext context, LocalCluster local, RemoteClusters remotes) {
        super(link, context, local, remotes);
    }

    @Override
    public void onOpen() {
        sendInfo(local.addresses());
    }

    private void sendInfo(List<String> addresses) {
        toldAddresses = addresses;
        link.sendInfo(local.newInfo(addresses));
    }

    @Override
    public void onConnect(LinkJson connect) {
        cluster = connect.text("gateway");
        if (cluster.isEmpty()) {
            link.fail(
                    "a client, leaf node or route has connected to the gateway port; correct its URL",
                    "attempted to connect to gateway port",
                    CloseReason.WRONG_PORT);
            return;
        }
        link.authenticate(local.config().authenticator(), connect.credentials(), "", accepted -> {
            user = accepted;
            checkRights();
        });
    }

    /** The dialling server has nothing to tell after its first INFO. */
    @Override
    public void onInfo(LinkJson info) {
        if (user == null || isEstablished() || !checkServer(info)) {
            return;
        }
        ClusterInfo described = ClusterInfo.read(info);
        if (!described.name().equals(cluster) || !described.hasValidName()) {
            link.fail(
                    "the other cluster's name is too long, or differs between CONNECT and INFO",
                    "Protocol Violation",
                    CloseReason.PROTOCOL_VIOLATION);
            return;
        }
        establish(info, user.name(), this::announce);
        if (isEstablished()) {
            remotes.onLinked(this);
        }
    }

    private LinkAccountBinding announce(Account account) {
        String name = local.config().name();
        LinkAccountBinding binding = bind(account);
        link.sendInfo(ClusterInfo.accountStart(name, account.name()));
        binding.announce((pattern, queue) -> isTaken(account, pattern));
        link.sendInfo(ClusterInfo.accountComplete(name, account.name()));
        return binding;
    }

    /** The other cluster may have a JetStream of its own, so its clients reach ours only by the domain. */
    private boolean isTaken(Account account, Subject subject) {
        if (isOwnJetStreamApi(subject)) {
            return false;
        }
        return !SystemImports.contains(subject)
                || account.equals(context.accounts().system());
    }

    /** Any thread: follows a change of the configuration, or of the addresses of this cluster. */
    void refresh() {
        link.execute(() -> {
            checkRights();
            List<String> addresses = local.addresses();
            if (!addresses.equals(toldAddresses)) {
                sendInfo(addresses);
            }
        });
    }

    private void checkRights() {
        LoadedSuperClusterConfig config = local.config();
        if (config.authenticator().renewed(Objects.requireNonNull(user)) == null) {
            link.failLogin(user.name());
        } else if (cluster.equals(config.name())) {
            reject("it is the name of this cluster; give each cluster its own gateway.name");
        } else if (!config.admits(cluster)) {
            reject("it is not in gateway.gateways, and reject_unknown_cluster is set");
        }
    }

    /** Closes the link, with the error of nats-server. */
    void reject(String reason) {
        link.fail(
                "rejecting the connection from gateway \"" + LinkIdentity.printable(cluster) + "\": " + reason,
                "Connection to gateway \"" + local.config().name() + "\" rejected",
                CloseReason.WRONG_CLUSTER);
    }

    /** Without a binding the account does not exist here, so it has no subscribers. */
    @Override
    public void onMessage(MessageFrame frame) {
        LinkAccountBinding binding = link.binding(Objects.requireNonNull(frame.account()));
        if (binding != null && isTaken(binding.accountLink().account(), frame.subject())) {
            binding.deliver(frame);
        }
    }

    @Override
    public void onInterest(InterestLine line) {
        failDirection("interest");
    }
}
