package io.stanchion.gateway.core;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One entry in the {@code mappings} of an account: the destinations that share the messages of a source pattern. */
public record WeightedMapping(Subject source, List<Destination> destinations) {
    /** The weight of all messages. */
    public static final int ALL = 100;

    /**
     * @param subject the target of a {@link SubjectMapping#oneWay}
     * @param weight in percent
     * @param cluster the only cluster in which the destination applies; empty for the clusters that no destination names
     */
    public record Destination(String subject, long weight, String cluster) {}

    /** @throws IllegalArgumentException if the mapping is invalid. The message does not quote it */
    public static WeightedMapping of(String account, String source, List<Destination> destinations) {
        String pattern = AccountHashes.expand(source, account);
        Subject from = Subject.of(pattern);
        if (!from.isPattern()
                || from.tokenCount() > Subject.PATTERN_TOKENS_MAX
                || pattern.chars().anyMatch(c -> c <= ' ')) {
            throw new IllegalArgumentException("the source is not a subject");
        }
        Map<String, Long> totals = new HashMap<>();
        List<Destination> expanded = new ArrayList<>();
        for (Destination each : destinations) {
            if (each.weight < 0 || each.weight > ALL || totals.merge(each.cluster, each.weight, Long::sum) > ALL) {
                throw new IllegalArgumentException("the weights of a cluster must add up to between 0% and 100%");
            }
            String subject = AccountHashes.expand(each.subject, account);
            try {
                var unused = SubjectMapping.oneWay(pattern, subject);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("the destination " + e.getMessage(), e);
            }
            expanded.add(new Destination(subject, each.weight, each.cluster));
        }
        return new WeightedMapping(from, List.copyOf(expanded));
    }

    /** The destinations that apply in this cluster. */
    public List<Destination> destinationsIn(String cluster) {
        List<Destination> own = destinations.stream()
                .filter(each -> each.cluster.equals(cluster))
                .toList();
        return own.isEmpty() && !cluster.isEmpty() ? destinationsIn("") : own;
    }

    /** Whether the messages that no destination takes are dropped. A source that is among its own destinations asks for that. */
    public boolean isLossyIn(String cluster) {
        String own = source.toString();
        return destinationsIn(cluster).stream().anyMatch(each -> each.subject.equals(own));
    }
}
