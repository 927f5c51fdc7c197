package io.stanchion.node.config.security;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Import;
import io.stanchion.gateway.core.account.LatencySampling;
import io.stanchion.node.config.type.ValueTypes;
import java.util.ArrayList;
import java.util.List;

/**
 * A stream or service that an account exports.
 *
 * @param accounts the accounts that may import it; empty for all
 * @param accountToken the 1-based position of the subject token that must be the importer's name; 0 for none
 * @param responses the reply limits of a service
 */
record Export(
        Import.Kind kind,
        Subject subject,
        List<String> accounts,
        int accountToken,
        Import.Responses responses,
        boolean allowsTrace) {
    /** Whether an account may import this subject, or pattern. */
    boolean admits(String importer, Import.Kind wanted, Subject imported) {
        if (kind != wanted || !subject.covers(imported)) {
            return false;
        }
        if (accountToken > 0) {
            String[] tokens = imported.toString().split("\\.", -1);
            return accountToken <= tokens.length && tokens[accountToken - 1].equals(importer);
        }
        return accounts.isEmpty() || accounts.contains(importer);
    }

    /** Formats the export as a configuration line. */
    String show() {
        List<String> parts = new ArrayList<>();
        parts.add((kind == Import.Kind.STREAM ? "stream: " : "service: ") + ValueTypes.TEXT.show(subject.toString()));
        if (!accounts.isEmpty()) {
            parts.add(
                    "accounts: " + accounts.stream().map(ValueTypes.TEXT::show).toList());
        }
        if (accountToken > 0) {
            parts.add("account_token_position: " + accountToken);
        }
        if (allowsTrace) {
            parts.add("allow_trace: true");
        }
        LatencySampling latency = responses.latency();
        if (latency != null) {
            parts.add("latency: { subject: "
                    + ValueTypes.TEXT.show(latency.results().toString()) + ", sampling: "
                    + (latency.percent() == LatencySampling.HEADERS_ONLY ? "headers" : latency.percent()) + " }");
        }
        if (!responses.isSingle()) {
            parts.add("response_type: stream");
        }
        if (responses.millisMax() != Import.Responses.DEFAULT.millisMax()) {
            parts.add("response_threshold: \"" + responses.millisMax() + "ms\"");
        }
        return "{ " + String.join(", ", parts) + " }";
    }
}
