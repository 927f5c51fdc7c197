package io.stanchion.gateway.core.account;

import io.stanchion.gateway.core.WeightedMapping;
import io.stanchion.gateway.core.trace.TraceSampling;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The limits, imports and subject mappings that apply to all clients of one account.
 *
 * @param limits enforced by each node for its own clients
 * @param traceSampling null if the account ignores {@code traceparent}
 */
public record AccountLimitsAndImports(
        Limits limits, List<Import> imports, @Nullable TraceSampling traceSampling, List<WeightedMapping> mappings) {
    public static final AccountLimitsAndImports NONE = new AccountLimitsAndImports(Limits.NONE, List.of());

    public AccountLimitsAndImports(Limits limits, List<Import> imports) {
        this(limits, imports, null, List.of());
    }

    public AccountLimitsAndImports withMappings(List<WeightedMapping> changed) {
        return new AccountLimitsAndImports(limits, imports, traceSampling, changed);
    }

    /**
     * @param connectionsMax per account, in the whole cluster
     * @param subscriptionsMax per connection
     * @param payloadMaxBytes including headers
     * @param leafLinksMax accepted leaf links per account, in the whole cluster
     */
    public record Limits(int connectionsMax, int subscriptionsMax, int payloadMaxBytes, int leafLinksMax) {
        public static final Limits NONE = new Limits(Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);

        /** Limits for clients only. */
        public Limits(int connectionsMax, int subscriptionsMax, int payloadMaxBytes) {
            this(connectionsMax, subscriptionsMax, payloadMaxBytes, Integer.MAX_VALUE);
        }
    }

    List<Import> imports(Import.Kind kind) {
        return imports.stream().filter(each -> each.kind() == kind).toList();
    }
}
