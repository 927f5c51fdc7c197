package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.core.WeightedMapping;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** The subject mappings of one account, as they apply in this cluster. Immutable. */
final class MappingTable {
    /** The default {@code max_control_line}. A much longer subject would end the links that carry it. */
    private static final int GROWN_SUBJECT_BYTES_MAX = 4096;

    private final Map<Subject, Entry> bySource = new HashMap<>();

    /** The most specific source comes first. */
    private final Entry[] withWildcards;

    MappingTable(List<WeightedMapping> mappings, String cluster) {
        mappings.forEach(mapping -> bySource.put(mapping.source(), new Entry(mapping, cluster)));
        withWildcards = bySource.values().stream()
                .filter(entry -> !entry.source.isLiteral())
                .sorted(Comparator.comparing(entry -> rankOf(entry.source)))
                .toArray(Entry[]::new);
    }

    /** One digit for each token. Two different patterns of the same rank never overlap. */
    private static String rankOf(Subject pattern) {
        StringBuilder rank = new StringBuilder();
        for (int from = 0; from < pattern.length(); ) {
            int to = pattern.tokenEnd(from);
            rank.append(pattern.isToken('>', from, to) ? '2' : pattern.isToken('*', from, to) ? '1' : '0');
            from = to + 1;
        }
        return rank.toString();
    }

    Set<Subject> sources() {
        return bySource.keySet();
    }

    @Nullable
    Entry find(Subject subject) {
        Entry found = bySource.get(subject);
        for (int i = 0; found == null && i < withWildcards.length; i++) {
            found = withWildcards[i].source.matches(subject) ? withWildcards[i] : null;
        }
        return found;
    }

    static final class Entry {
        private final Subject source;
        private final SubjectMapping[] targets;
        private final long[] weights;
        private final boolean isLossy;

        private Entry(WeightedMapping mapping, String cluster) {
            List<WeightedMapping.Destination> destinations = mapping.destinationsIn(cluster).stream()
                    .filter(each -> each.weight() > 0)
                    .toList();
            source = mapping.source();
            targets = destinations.stream()
                    .map(each -> SubjectMapping.oneWay(mapping.source().toString(), each.subject()))
                    .toArray(SubjectMapping[]::new);
            weights = destinations.stream()
                    .mapToLong(WeightedMapping.Destination::weight)
                    .toArray();
            isLossy = mapping.isLossyIn(cluster);
        }

        /** Draws a destination by weight. Returns null if the message is dropped. */
        @Nullable
        Subject draw(Subject subject) {
            long position = ThreadLocalRandom.current().nextInt(WeightedMapping.ALL);
            for (int i = 0; i < targets.length; i++) {
                position -= weights[i];
                if (position < 0) {
                    Subject mapped = targets[i].tryApply(subject, Math.max(GROWN_SUBJECT_BYTES_MAX, subject.length()));
                    // The prefix of a routed reply would hide the subject from permissions.
                    return mapped == null || RoutedReplyPrefix.isReserved(mapped) ? null : mapped;
                }
            }
            return isLossy ? null : subject;
        }
    }
}
