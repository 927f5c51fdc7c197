package io.stanchion.gateway.link.route;

import io.stanchion.gateway.core.ListenerRegistration;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.router.HopKind;
import io.stanchion.gateway.core.router.InterestFilter;
import io.stanchion.gateway.core.router.RoutedReplyPrefix;
import io.stanchion.gateway.link.Link;
import io.stanchion.gateway.link.LinkAccountBinding;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.LinkServingState;
import io.stanchion.gateway.link.SystemImports;
import io.stanchion.gateway.link.wire.InterestLine;
import io.stanchion.gateway.link.wire.MessageFrame;
import io.stanchion.limit.Limit;
import io.stanchion.proto.Login;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Binds one route to all accounts of this node, also to later ones, and applies its permissions. Owned by the event loop of the link. A new
 * account is bound on the thread that creates it, so that the interest in a reply cannot be later than the first request.
 */
final class RouteAccountBinder {
    private final LinkContext context;
    private final Link link;
    private final RouteInfo peer;
    private final LinkServingState served;
    private final Subject systemAccount;

    /** Guarded by the lock under which the accounts call their listeners. */
    private final Map<Account, LinkAccountBinding> bindings = new HashMap<>();

    private volatile RoutePermissions permissions;
    private ListenerRegistration listener;

    RouteAccountBinder(LinkContext context, Link link, RouteInfo peer, RoutePermissions permissions) {
        this.context = context;
        this.link = link;
        this.peer = peer;
        this.permissions = permissions;
        this.systemAccount = Subject.of(context.accounts().system().name());
        this.served = context.serving().open(link, HopKind.ROUTE, "", peer.serverName());
        this.listener = context.accounts().listen(this::bind);
    }

    /** Announces the difference, and keeps the route. */
    void change(RoutePermissions changed) {
        if (!changed.equals(permissions)) {
            permissions = changed;
            listener.close();
            listener = context.accounts().listen(this::bind);
        }
    }

    private void bind(Account account) {
        RoutePermissions present = permissions;
        boolean isSystem = account.equals(context.accounts().system());
        InterestFilter filter =
                (pattern, queue) -> present.announces(pattern, queue) && (isSystem || !SystemImports.contains(pattern));
        LinkAccountBinding binding = bindings.get(account);
        if (binding == null) {
            binding = newBinding(account, filter);
            bindings.put(account, binding);
        } else {
            binding.accountLink().changeFilter(filter);
        }
        binding.setSender(served.attach(binding.accountLink(), Login.ANONYMOUS, present.ofPeer()));
    }

    private LinkAccountBinding newBinding(Account account, InterestFilter filter) {
        LinkAccountBinding binding =
                link.bind(account, HopKind.ROUTE, "", Login.ANONYMOUS, message -> permissions.sends(message.subject()));
        binding.expectMqttCopies(copy -> permissions.announces(copy, null));
        if (peer.hasMessageOrigins()) {
            binding.sendSpokeClusters();
        }
        if (peer.hasInterestOrigins()) {
            binding.announceBySpoke(filter);
        } else {
            binding.announce(filter);
        }
        if (!peer.gatewayUrl().isEmpty()) { // an answer from another cluster names the server of the requester
            binding.accountLink()
                    .onInterest(RoutedReplyPrefix.patternOfServer(context.clusterName(), peer.serverId()), null, 1);
        }
        return binding;
    }

    void onInterest(InterestLine line) {
        Subject account = Objects.requireNonNull(line.account());
        boolean isAdded = line.weight() > 0;
        if (isAdded && !permissions.acceptsInterest(line.pattern(), line.queue())) {
            return;
        }
        LinkAccountBinding binding = isAdded ? bindingOrNew(account) : link.binding(account);
        if (binding != null) {
            binding.onInterest(peer.hasInterestOrigins() ? line : withoutOrigin(line));
        }
    }

    private @Nullable LinkAccountBinding bindingOrNew(Subject account) {
        LinkAccountBinding known = link.binding(account);
        return known == null && context.learnedAccounts().tryAdd(account) ? link.binding(account) : known;
    }

    private static InterestLine withoutOrigin(InterestLine line) {
        return new InterestLine(null, line.account(), line.pattern(), line.queue(), line.weight());
    }

    void onMessage(MessageFrame frame) {
        Subject account = Objects.requireNonNull(frame.account());
        Subject subject = frame.subject();
        LinkAccountBinding binding = link.binding(account);
        if (binding == null || (SystemImports.contains(subject) && !account.equals(systemAccount))) {
            return;
        }
        if (permissions.receives(subject)) {
            binding.deliver(frame);
        } else {
            context.gateway()
                    .limitCounters()
                    .record(
                            Limit.FORBIDDEN_SUBJECT,
                            "{} - dropped a message that cluster.permissions.import forbids; permit it here, or deny its export at the other server account={} subject={}",
                            link,
                            account,
                            subject);
        }
    }

    /** The link closes the bindings itself. */
    void close() {
        listener.close();
        served.close();
    }
}
