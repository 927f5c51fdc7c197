package io.stanchion.gateway.security;

import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.security.User.ConnectionType;
import java.util.List;
import java.util.Set;

/**
 * Auth callout without an operator.
 *
 * @param accounts the accounts in which the service can place clients
 * @param timeoutMillis how long a login waits for the response, on every port
 * @param requiresProxy for the clients that name no configured user
 */
public record ConfiguredCallout(
        CalloutService service,
        Set<String> accounts,
        List<String> serverTags,
        long timeoutMillis,
        boolean requiresProxy) {
    boolean isAuthUser(User user) {
        return service.authUsers().contains(user.name());
    }

    /** Whether the server checks this user itself. As in nats-server, {@code allowed_accounts} exempts neither leaf nodes nor the global account. */
    boolean exempts(User user, ConnectionType type) {
        List<String> delegated = service.allowedAccounts();
        return isAuthUser(user)
                || (type != ConnectionType.LEAFNODE
                        && type != ConnectionType.LEAFNODE_WS
                        && !user.account().equals(Account.GLOBAL)
                        && !delegated.isEmpty()
                        && !delegated.contains(user.account()));
    }

    User restrict(User user) {
        return isAuthUser(user) && user.account().equals(service.account())
                ? user.withPermissions(CalloutService.restrictAuthUser(user.permissions()))
                : user;
    }
}
