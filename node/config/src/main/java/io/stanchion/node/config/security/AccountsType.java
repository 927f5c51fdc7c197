package io.stanchion.node.config.security;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.WeightedMapping;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.core.account.AccountLimitsAndImports.Limits;
import io.stanchion.gateway.core.trace.TraceSampling;
import io.stanchion.gateway.security.User;
import io.stanchion.node.config.security.ConfiguredAccounts.ConfiguredAccount;
import io.stanchion.node.config.syntax.ConfigMap.Entry;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Block;
import io.stanchion.node.config.syntax.ConfigValue.Listing;
import io.stanchion.node.config.syntax.ConfigValue.Unreadable;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.FeaturePredicate;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import io.stanchion.node.config.type.ValueTypes;
import io.stanchion.proto.command.JetStreamAccountLimits;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the block {@code accounts} of nats-server, or a list of names. */
public final class AccountsType extends NestedType<ConfiguredAccounts> {
    private static final Pattern ACCOUNT_KEY = Pattern.compile("A[A-Z2-7]{55}");

    /** An account whose imports are not resolved yet, because they depend on the exports of other accounts. */
    private record Draft(
            List<User> users,
            Limits limits,
            List<Export> exports,
            @Nullable ConfigValue imports,
            @Nullable JetStreamAccountLimits jetStream,
            @Nullable TraceSampling tracing,
            List<WeightedMapping> mappings) {
        static final Draft EMPTY = new Draft(List.of(), Limits.NONE, List.of(), null, null, null, List.of());
    }

    public AccountsType() {
        super("a block in { }, or a list of names");
    }

    @Override
    public ConfiguredAccounts read(ConfigValue value, List<Fault> faults) throws InvalidValueException {
        Map<String, Draft> drafts = new LinkedHashMap<>();
        if (value instanceof Listing list) {
            list.elements().forEach(element -> addNamed(element, drafts, faults));
        } else if (value instanceof Block block) {
            block.map().entries().stream()
                    .filter(entry -> !block.map().isVariable(entry.key()))
                    .filter(entry -> isFree(entry.key(), entry.location(), faults))
                    .forEach(entry -> drafts.put(entry.key(), draft(entry, faults)));
            checkUsers(drafts, value.location(), faults);
        } else if (!(value instanceof Unreadable) && !FeaturePredicate.isOff(value)) {
            throw invalidValue(value);
        }
        return complete(drafts, faults);
    }

    private static void addNamed(ConfigValue element, Map<String, Draft> drafts, List<Fault> faults) {
        String name = element.text();
        if (name == null || name.isEmpty()) {
            faults.add(new Fault(element.location(), "must be the name of an account, not " + element.describe()));
        } else if (isFree(name, element.location(), faults) && drafts.putIfAbsent(name, Draft.EMPTY) != null) {
            faults.add(new Fault(element.location(), "this account is in the list twice; remove one"));
        }
    }

    private static boolean isFree(String name, SourceLocation location, List<Fault> faults) {
        boolean isGlobal = name.equals(Account.GLOBAL);
        if (isGlobal) {
            faults.add(new Fault(
                    location,
                    Account.GLOBAL + " is the account of all users in authorization; write its users there, or choose"
                            + " another name"));
        }
        return !isGlobal;
    }

    private static Draft draft(Entry entry, List<Fault> faults) {
        BlockReader block = new BlockReader(entry.value(), faults);
        ConfigValue defaults = block.take("default_permissions");
        Permissions permissions = defaults == null ? Permissions.ALL : new PermissionsReader(faults).read(defaults);
        List<User> users = new UsersReader(entry.key(), permissions, faults).read(block.take("users"));
        Limits limits = limits(block.take("limits"), faults);
        List<Export> exports = new ExportsReader(entry.key(), faults).read(block.take("exports"));
        ConfigValue imports = block.take("imports");
        String key = block.takeText("nkey");
        if (key != null && !ACCOUNT_KEY.matcher(key).matches()) {
            block.fault("nkey: is not the public key of an account, which begins with A and has 56 characters");
        }
        List<WeightedMapping> mappings = MappingsType.readFor(entry.key(), block.take("mappings maps"), faults);
        JetStreamAccountLimits jetStream = JetStreamLimitsReader.read(entry.key(), block.take("jetstream"), faults);
        TraceSampling tracing = TraceSamplingReader.read(block.take("msg_trace trace_dest"), faults);
        block.finish();
        return new Draft(List.copyOf(users), limits, exports, imports, jetStream, tracing, mappings);
    }

    private static Limits limits(@Nullable ConfigValue value, List<Fault> faults) {
        if (value == null) {
            return Limits.NONE;
        }
        BlockReader block = new BlockReader(value, faults);
        Limits limits = new Limits(
                limit(block.take("max_connections max_conn", ValueTypes.NUMBER)),
                limit(block.take("max_subscriptions max_subs", ValueTypes.NUMBER)),
                limit(block.take("max_payload max_pay", ValueTypes.size(-1, Integer.MAX_VALUE))),
                limit(block.take("max_leafnodes max_leafs", ValueTypes.NUMBER)));
        block.finish();
        return limits;
    }

    /** As in nats-server, a negative number means no limit. */
    private static int limit(@Nullable Long configured) {
        return configured == null || configured < 0 || configured > Integer.MAX_VALUE
                ? Integer.MAX_VALUE
                : configured.intValue();
    }

    /** A client does not send an account name, so user names must be unique across accounts. */
    private static void checkUsers(Map<String, Draft> drafts, SourceLocation location, List<Fault> faults) {
        Set<String> names = new HashSet<>();
        drafts.forEach((account, draft) -> {
            for (User user : draft.users) {
                if (!names.add(user.name())) {
                    faults.add(new Fault(
                            location,
                            "two accounts have a user of the same name, one of them is " + account
                                    + "; rename or remove one of the users"));
                }
            }
        });
    }

    private static ConfiguredAccounts complete(Map<String, Draft> drafts, List<Fault> faults) {
        Map<String, List<Export>> exports = new LinkedHashMap<>();
        drafts.forEach((name, draft) -> exports.put(name, draft.exports));
        ImportsReader imports = new ImportsReader(exports, faults);
        drafts.forEach((name, draft) -> imports.read(name, draft.imports));
        imports.checkCycles();
        List<ConfiguredAccount> accounts = new ArrayList<>();
        drafts.forEach((name, draft) -> accounts.add(new ConfiguredAccount(
                name,
                draft.users,
                draft.exports,
                new AccountLimitsAndImports(draft.limits, imports.of(name), draft.tracing, draft.mappings),
                draft.jetStream)));
        return new ConfiguredAccounts(List.copyOf(accounts));
    }

    @Override
    public String show(ConfiguredAccounts value) {
        return value.accounts().isEmpty() ? "" : value.show();
    }

    @Override
    public boolean holdsSecret() {
        return true;
    }
}
