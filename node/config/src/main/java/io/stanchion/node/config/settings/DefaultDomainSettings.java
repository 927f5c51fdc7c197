package io.stanchion.node.config.settings;

import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.Nkey.Role;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.ConfigMap;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import io.stanchion.node.config.type.ValueTypes;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** {@code default_js_domain}: for some accounts, the JetStream that gets the requests without a domain. */
final class DefaultDomainSettings {
    static final Setting<Map<String, String>> DOMAINS = Setting.of(
            Section.TOP,
            "default_js_domain",
            new DomainsType(),
            Map.of(),
            "by account, the domain for JetStream requests that name none");

    /** The excluded names are the second tokens of other JetStream subjects. With API, a request would be forwarded without end. */
    private static final Pattern DOMAIN = Pattern.compile("(?!(API|ACK|FC|EVENT|SNAPSHOT)$)[^\\s\\p{Cntrl}.*>]*");

    static final String RULE = "a domain must be empty, or one token other than API, ACK, FC, EVENT and SNAPSHOT";

    private DefaultDomainSettings() {}

    static boolean isDomain(String text) {
        return DOMAIN.matcher(text).matches();
    }

    static void check(SettingValues values, ConfigErrors errors) {
        SourceLocation location = values.locationOf(DOMAINS);
        values.get(DOMAINS).forEach((account, domain) -> {
            boolean isAccount = OperatorSettings.areOn(values)
                    ? Nkey.parse(Role.ACCOUNT, account) != null
                    : AccountSettings.exists(account, values);
            if (!isAccount) {
                errors.add(location, DOMAINS.name(), "there is no account " + account + "; correct the name");
            } else if (account.equals(values.get(AccountSettings.SYSTEM))) {
                errors.add(location, DOMAINS.name(), "the system account cannot use JetStream; remove " + account);
            } else if (!domain.isEmpty()
                    && JetStreamBlock.enabledAccounts(values).contains(account)) {
                errors.warn(location, "default_js_domain: no effect here: " + account + " has its own JetStream");
            }
        });
    }

    private static final class DomainsType extends NestedType<Map<String, String>> {
        DomainsType() {
            super("a block with accounts and their domains, like { SHOP: hub }");
        }

        @Override
        public Map<String, String> read(ConfigValue value, List<Fault> faults) throws InvalidValueException {
            if (!(value instanceof ConfigValue.Block block)) {
                throw invalidValue(value);
            }
            Map<String, String> domains = new TreeMap<>();
            for (ConfigMap.Entry entry : block.map().entries()) {
                String domain = entry.value().text();
                if (domain != null && isDomain(domain)) {
                    domains.put(entry.key(), domain);
                } else {
                    faults.add(new Fault(entry.location(), RULE));
                }
            }
            return Collections.unmodifiableMap(domains);
        }

        @Override
        public String show(Map<String, String> domains) {
            Shown shown = new Shown();
            domains.forEach((account, domain) -> shown.add('"' + account + '"', ValueTypes.TEXT.show(domain)));
            return domains.isEmpty() ? "" : shown.toString();
        }
    }
}
