package io.stanchion.gateway.security.jwt;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.WeightedMapping;
import io.stanchion.gateway.core.WeightedMapping.Destination;
import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.wire.NatsLineEncoder;
import java.util.ArrayList;
import java.util.List;

/**
 * The subject mappings in the JWT of an account. An invalid mapping is left out, so that it does not lock out the account's users.
 *
 * @param refusals the invalid mappings with their reasons, for the log
 */
public record MappingClaims(List<WeightedMapping> valid, List<String> refusals) {
    static final MappingClaims NONE = new MappingClaims(List.of(), List.of());

    /** Limits the heap of one account's mappings, and the time to search them. Each destination counts with its source. */
    private static final int SUBJECT_BYTES_MAX = 64 << 10;

    private static final int DESTINATIONS_MAX = 1024;

    public static MappingClaims of(AccountJwt account) {
        try {
            return read(account.head().subject(), account.head().content().object("mappings"));
        } catch (JwtException e) {
            return new MappingClaims(List.of(), List.of("any subject: its JWT " + e.getMessage()));
        }
    }

    private static MappingClaims read(String account, ClaimFields mappings) throws JwtException {
        List<WeightedMapping> valid = new ArrayList<>();
        List<String> refusals = new ArrayList<>();
        long bytes = 0;
        int count = 0;
        for (String source : mappings.names()) {
            List<Destination> destinations = new ArrayList<>();
            for (ClaimFields each : mappings.objects(source)) {
                long weight = each.number("weight", 0);
                destinations.add(new Destination(
                        each.text("subject"), weight == 0 ? WeightedMapping.ALL : weight, each.text("cluster")));
                bytes += Subject.of(each.text("subject")).length();
            }
            int uses = Math.max(1, destinations.size());
            count += uses;
            bytes += (long) uses * Subject.of(source).length();
            if (count > DESTINATIONS_MAX || bytes > SUBJECT_BYTES_MAX) {
                throw new JwtException("has mappings with more than " + DESTINATIONS_MAX + " destinations or "
                        + SUBJECT_BYTES_MAX + " bytes; use wildcards");
            }
            try {
                valid.add(WeightedMapping.of(account, source, destinations));
            } catch (IllegalArgumentException e) {
                refusals.add(NatsLineEncoder.quoted(source) + ": " + e.getMessage());
            }
        }
        return new MappingClaims(List.copyOf(valid), List.copyOf(refusals));
    }
}
