package io.stanchion.node.config;

import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import java.util.Map;
import java.util.Set;

/**
 * The accounts of a node's clients.
 *
 * @param rules the rules of the configured accounts, by name
 * @param system name of the system account
 * @param streaming name of the account whose clients have streaming
 * @param moreStreaming names of other accounts with streaming, each with its own channels and client IDs
 * @param resolver the source of account JWTs in operator mode
 */
public record AccountsConfig(
        Map<String, AccountLimitsAndImports> rules,
        String system,
        String streaming,
        Set<String> moreStreaming,
        ResolverConfig resolver) {}
