package io.stanchion.node.config.security;

import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.security.CalloutService;
import io.stanchion.gateway.security.Nkey;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import io.stanchion.node.config.type.ValueTypes;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Reads the block {@code authorization.auth_callout}. */
final class AuthCalloutReader {
    private AuthCalloutReader() {}

    static CalloutService read(ConfigValue value, List<Fault> faults) {
        BlockReader block = new BlockReader(value, faults);
        String issuer = block.takeTextOr("issuer", "");
        String account = block.takeTextOr("account acc", "");
        List<String> users = takeNames(block, "auth_users users");
        String xkey = block.takeText("xkey key");
        List<String> allowed = takeNames(block, "allowed_accounts");
        block.finish();
        if (Nkey.parse(Nkey.Role.ACCOUNT, issuer) == null) {
            block.fault(
                    "auth_callout.issuer: must be the public account key with which the service signs; it begins with A and has 56 characters");
        }
        if (users.isEmpty()) {
            block.fault("auth_callout.auth_users: must list the users as which the service connects");
        }
        if (xkey != null && !Nkey.isXkey(xkey)) {
            block.fault(
                    "auth_callout.xkey: must be the public curve key of the service; it begins with X and has 56 characters");
        }
        return new CalloutService(
                issuer, account.isEmpty() ? Account.GLOBAL : account, users, xkey == null ? "" : xkey, allowed);
    }

    /** Sorted, so that another order is no change for a reload. */
    private static List<String> takeNames(BlockReader block, String keys) {
        ConfigValue list = block.take(keys);
        Set<String> names = new TreeSet<>();
        for (ConfigValue element : list == null ? List.<ConfigValue>of() : list.asList()) {
            String name = element.text();
            if (name == null || name.isEmpty()) {
                block.fault(element, "auth_callout." + keys.split(" ", -1)[0] + ": each entry must be a name");
            } else {
                names.add(name);
            }
        }
        return List.copyOf(names);
    }

    static String show(CalloutService service) {
        return new NestedType.Shown()
                .text("issuer", service.issuer())
                .text("account", service.account())
                .add("auth_users", ValueTypes.showList(service.authUsers(), name -> name))
                .text("xkey", service.xkey())
                .add("allowed_accounts", ValueTypes.showList(service.allowedAccounts(), name -> name))
                .toString();
    }
}
