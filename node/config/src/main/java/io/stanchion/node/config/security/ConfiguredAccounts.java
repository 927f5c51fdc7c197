package io.stanchion.node.config.security;

import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.core.account.AccountLimitsAndImports.Limits;
import io.stanchion.gateway.core.trace.TraceSampling;
import io.stanchion.gateway.security.User;
import io.stanchion.node.config.type.ValueTypes;
import io.stanchion.proto.command.JetStreamAccountLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The block {@code accounts}. */
public record ConfiguredAccounts(List<ConfiguredAccount> accounts) {
    /**
     * One account. Each of its users carries the account name.
     *
     * @param jetStream null if it has no JetStream
     */
    public record ConfiguredAccount(
            String name,
            List<User> users,
            List<Export> exports,
            AccountLimitsAndImports rules,
            @Nullable JetStreamAccountLimits jetStream) {
        private String show() {
            List<String> parts = new ArrayList<>();
            parts.add("users: " + Authorization.showUsers(users));
            if (!exports.isEmpty()) {
                parts.add("exports: " + exports.stream().map(Export::show).toList());
            }
            if (!rules.imports().isEmpty()) {
                parts.add("imports: "
                        + rules.imports().stream().map(ImportsReader::show).toList());
            }
            if (!rules.mappings().isEmpty()) {
                parts.add("mappings: " + new MappingsType().show(rules.mappings()));
            }
            TraceSampling tracing = rules.traceSampling();
            if (tracing != null) {
                parts.add("msg_trace: " + TraceSamplingReader.show(tracing));
            }
            String limits = show(rules.limits());
            if (!limits.isEmpty()) {
                parts.add("limits: { " + limits + " }");
            }
            if (jetStream != null) {
                parts.add("jetstream: " + JetStreamLimitsReader.show(jetStream));
            }
            return ValueTypes.TEXT.show(name) + ": { " + String.join(", ", parts) + " }";
        }

        private static String show(Limits limits) {
            return Stream.of(
                            Map.entry("max_connections", limits.connectionsMax()),
                            Map.entry("max_subscriptions", limits.subscriptionsMax()),
                            Map.entry("max_payload", limits.payloadMaxBytes()))
                    .filter(limit -> limit.getValue() != Integer.MAX_VALUE)
                    .map(limit -> limit.getKey() + ": " + limit.getValue())
                    .collect(Collectors.joining(", "));
        }
    }

    public List<String> names() {
        return accounts.stream().map(ConfiguredAccount::name).toList();
    }

    public boolean contain(String name) {
        return accounts.stream().anyMatch(account -> account.name().equals(name));
    }

    /** Of all accounts. */
    public Stream<User> users() {
        return accounts.stream().flatMap(account -> account.users().stream());
    }

    /** Formats the block as configuration lines, without secrets. */
    String show() {
        return accounts.stream().map(ConfiguredAccount::show).collect(Collectors.joining(", ", "{ ", " }"));
    }
}
