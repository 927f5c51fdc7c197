package io.stanchion.node.config.settings;

import io.stanchion.gateway.core.WeightedMapping;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.security.User;
import io.stanchion.node.config.AccountsConfig;
import io.stanchion.node.config.ReloadScope;
import io.stanchion.node.config.security.AccountsType;
import io.stanchion.node.config.security.Authorization;
import io.stanchion.node.config.security.ConfiguredAccounts;
import io.stanchion.node.config.security.MappingsType;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.type.ValueTypes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The accounts of clients, and in which of them streaming is served. */
final class AccountSettings {
    static final Setting<ConfiguredAccounts> ACCOUNTS = Setting.of(
            Section.TOP,
            ReloadScope.CLIENTS,
            "accounts",
            new AccountsType(),
            new ConfiguredAccounts(List.of()),
            "isolated groups of clients");
    static final Setting<List<WeightedMapping>> MAPPINGS = Setting.of(
            Section.TOP,
            ReloadScope.CLIENTS,
            "mappings maps",
            new MappingsType(),
            List.of(),
            "new subjects for messages in the default account");
    static final Setting<String> SYSTEM = Setting.of(
            Section.TOP,
            "system_account system",
            ValueTypes.TEXT,
            Account.SYSTEM,
            "the account for operators of this server");
    static final Setting<String> STREAMING =
            Setting.of(Section.STREAMING, "account", ValueTypes.TEXT, "", "the account whose clients have streaming");

    static final Setting<List<String>> MORE_STREAMING = Setting.of(
            Section.STREAMING,
            ReloadScope.CLIENTS,
            "more_accounts",
            new StringListType("the name of an account, or a list of them"),
            List.of(),
            "other accounts with streaming, each with its own channels");

    static final List<Setting<?>> ALL = List.of(ACCOUNTS, MAPPINGS, SYSTEM, STREAMING, MORE_STREAMING);

    /** The name of an account with streaming becomes part of subjects, and of the names of its channels. */
    private static final Pattern TOKEN = Pattern.compile("[^\\s\\p{Cntrl}.*>/]+");

    private AccountSettings() {}

    /** Whether clients log in as users of accounts. Then a user in the block {@code streaming} selects the streaming account. */
    static boolean haveUsers(SettingValues values) {
        return values.get(ACCOUNTS).users().findAny().isPresent();
    }

    static void check(SettingValues values, ConfigErrors errors) {
        values.check(() -> checkMoreStreaming(values, errors));
        if (OperatorSettings.areOn(values)) {
            return; // accounts are not in the configuration
        }
        checkName(SYSTEM, values.get(SYSTEM), values, errors);
        checkName(STREAMING, values.get(STREAMING), values, errors);
        values.get(MORE_STREAMING).forEach(name -> checkName(MORE_STREAMING, name, values, errors));
        if (values.get(SYSTEM).equals(Account.GLOBAL)) {
            errors.add(
                    values.locationOf(SYSTEM),
                    SYSTEM.name(),
                    Account.GLOBAL + " is the account of all clients without one; choose another");
        }
        checkBesideAuthorization(values, errors);
        values.check(() -> checkStreaming(values, errors));
    }

    private static void checkMoreStreaming(SettingValues values, ConfigErrors errors) {
        List<String> names = values.get(MORE_STREAMING);
        String problem = "";
        if (!names.isEmpty() && !values.get(ExternalNatsSettings.NATS_SERVER).isEmpty()) {
            problem = "needs the NATS server of this node, but an external one is configured; remove one of the two";
        } else if (!names.stream().allMatch(name -> TOKEN.matcher(name).matches())) {
            problem = "an account here needs a name without blanks, dots, slashes and wildcards; rename the account";
        } else if (!names.isEmpty() && values.get(STREAMING).isEmpty()) {
            // Otherwise a later change of another setting could move the stored channels to another account.
            problem = "needs streaming.account, too; without this setting, it is " + streaming(values);
        } else if (names.contains(streaming(values))) {
            problem = "has the account " + streaming(values) + ", which has streaming anyway; remove it here";
        }
        if (!problem.isEmpty()) {
            errors.add(values.locationOf(MORE_STREAMING), "streaming.more_accounts", problem);
        }
    }

    /** Whether an account is built in or in the block {@code accounts}. */
    static boolean exists(String name, SettingValues values) {
        return name.equals(Account.GLOBAL)
                || name.equals(Account.SYSTEM)
                || values.get(ACCOUNTS).contain(name);
    }

    private static void checkName(Setting<?> setting, String name, SettingValues values, ConfigErrors errors) {
        if (!name.isEmpty() && !exists(name, values)) {
            errors.add(
                    values.locationOf(setting),
                    setting.path(),
                    "there is no such account; add it to accounts, or correct the name");
        }
    }

    private static void checkBesideAuthorization(SettingValues values, ConfigErrors errors) {
        Authorization authorization = values.find(SettingDefinitions.AUTHORIZATION);
        if (authorization == null || !haveUsers(values)) {
            return;
        }
        SourceLocation location = values.locationOf(SettingDefinitions.AUTHORIZATION);
        List<String> names = values.get(ACCOUNTS).users().map(User::name).toList();
        if (authorization.isSingle()) {
            errors.add(
                    location,
                    SettingDefinitions.AUTHORIZATION.name(),
                    "a single user, password or token beside the users of accounts; write it into a list users, here or in"
                            + " an account");
        } else if (authorization.users().stream().map(User::name).anyMatch(names::contains)) {
            errors.add(
                    location,
                    SettingDefinitions.AUTHORIZATION.name(),
                    "a user here has the name of a user in accounts; rename or remove one of them");
        }
    }

    private static void checkStreaming(SettingValues values, ConfigErrors errors) {
        boolean isHere = values.get(ExternalNatsSettings.NATS_SERVER).isEmpty();
        String account = streaming(values);
        Predicate<String> hasStreaming =
                name -> name.equals(account) || values.get(MORE_STREAMING).contains(name);
        if (isHere
                && haveUsers(values)
                && AuthCalloutSettings.service(values) == null
                && LoginSettings.users(values).stream().map(User::account).noneMatch(hasStreaming)
                && !LinkSettings.carryAccount(hasStreaming, values)) {
            errors.warn(
                    values.locationOf(ACCOUNTS),
                    "no client can use streaming: it is in the account " + account
                            + ", which has no users. To serve another account, write streaming { account: NAME }");
        }
    }

    /** All users that can log in with a name. */
    static Stream<User> users(SettingValues values) {
        Authorization authorization = values.find(SettingDefinitions.AUTHORIZATION);
        return Stream.concat(
                authorization == null ? Stream.empty() : authorization.users().stream(),
                values.get(ACCOUNTS).users());
    }

    static AccountsConfig build(SettingValues values) {
        Map<String, AccountLimitsAndImports> rules = new TreeMap<>();
        values.get(ACCOUNTS).accounts().forEach(account -> rules.put(account.name(), account.rules()));
        if (!values.get(MAPPINGS).isEmpty()) {
            rules.put(Account.GLOBAL, AccountLimitsAndImports.NONE.withMappings(values.get(MAPPINGS)));
        }
        return new AccountsConfig(
                Map.copyOf(rules),
                values.get(SYSTEM),
                streaming(values),
                Set.copyOf(values.get(MORE_STREAMING)),
                OperatorSettings.resolver(values));
    }

    /**
     * By default, streaming is in the account that nats-streaming-server would use. That program is a client of its NATS server: it logs in
     * with the user in the block {@code streaming}, or without one.
     */
    static String streaming(SettingValues values) {
        String given = values.get(STREAMING);
        if (!given.isEmpty() || !values.get(ExternalNatsSettings.NATS_SERVER).isEmpty()) {
            return given.isEmpty() ? Account.GLOBAL : given;
        }
        String ofStreaming = values.get(ExternalNatsSettings.USERNAME);
        if (OperatorSettings.areOn(values)) {
            return OperatorSettings.streaming(values);
        }
        String login = ofStreaming.isEmpty() ? values.get(SettingDefinitions.NO_AUTH_USER) : ofStreaming;
        return users(values)
                .filter(user -> user.name().equals(login))
                .findFirst()
                .map(User::account)
                .orElse(Account.GLOBAL);
    }
}
