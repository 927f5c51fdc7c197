package io.stanchion.gateway.stan.partition;

import io.stanchion.gateway.core.Subject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A set of channels or subjects, written as names and patterns. No entry covers another one. Immutable. */
public final class PartitionPatterns {
    public static final PartitionPatterns EMPTY = of(List.of());

    private final List<Subject> all;
    private final Set<Subject> literals;
    private final List<Subject> wildcards;

    private PartitionPatterns(Stream<Subject> patterns) {
        List<Subject> given = patterns.distinct().toList();
        List<Subject> givenWildcards =
                given.stream().filter(each -> !each.isLiteral()).toList();
        this.all = given.stream()
                .filter(each -> givenWildcards.stream().noneMatch(wide -> !wide.equals(each) && wide.covers(each)))
                .sorted(Comparator.comparing(Subject::toString))
                .toList();
        this.literals = all.stream().filter(Subject::isLiteral).collect(Collectors.toSet());
        this.wildcards = all.stream().filter(each -> !each.isLiteral()).toList();
    }

    /** @param patterns valid names or patterns, which may overlap */
    public static PartitionPatterns of(Collection<String> patterns) {
        return new PartitionPatterns(patterns.stream().map(Subject::of));
    }

    static PartitionPatterns of(Stream<Subject> patterns) {
        return new PartitionPatterns(patterns);
    }

    /** In alphabetical order. */
    public List<Subject> patterns() {
        return all;
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    /** Whether everything that matches the name or pattern is in this set. */
    public boolean covers(Subject pattern) {
        for (Subject wildcard : wildcards) {
            if (wildcard.covers(pattern)) {
                return true;
            }
        }
        return literals.contains(pattern);
    }

    public boolean covers(PartitionPatterns other) {
        return other.all.stream().allMatch(this::covers);
    }

    /** Whether something that matches the name or pattern is in this set. */
    public boolean overlaps(Subject pattern) {
        return commonWith(pattern).findAny().isPresent();
    }

    public PartitionPatterns intersect(PartitionPatterns other) {
        return new PartitionPatterns(other.all.stream().flatMap(this::commonWith));
    }

    /** The patterns of this set that the other one does not cover. */
    public PartitionPatterns notCoveredBy(PartitionPatterns other) {
        return new PartitionPatterns(all.stream().filter(each -> !other.covers(each)));
    }

    private Stream<Subject> commonWith(Subject pattern) {
        if (covers(pattern)) {
            return Stream.of(pattern);
        }
        return pattern.isLiteral()
                ? Stream.empty()
                : all.stream().flatMap(own -> Stream.ofNullable(common(own, pattern)));
    }

    /** The pattern for everything that matches both; null if nothing does. */
    static @Nullable Subject common(Subject first, Subject second) {
        List<String> ours = tokens(first);
        List<String> theirs = tokens(second);
        List<String> common = new ArrayList<>();
        for (int i = 0; i < Math.min(ours.size(), theirs.size()); i++) {
            String our = ours.get(i);
            String their = theirs.get(i);
            if (our.equals(">") || their.equals(">")) {
                List<String> narrower = our.equals(">") ? theirs : ours;
                common.addAll(narrower.subList(i, narrower.size()));
                return Subject.of(String.join(".", common));
            } else if (!our.equals(their) && !our.equals("*") && !their.equals("*")) {
                return null;
            }
            common.add(our.equals("*") ? their : our);
        }
        return ours.size() == theirs.size() ? Subject.of(String.join(".", common)) : null;
    }

    private static List<String> tokens(Subject pattern) {
        return List.of(pattern.toString().split("\\.", -1));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PartitionPatterns set && all.equals(set.all);
    }

    @Override
    public int hashCode() {
        return all.hashCode();
    }

    @Override
    public String toString() {
        return all.toString();
    }
}
