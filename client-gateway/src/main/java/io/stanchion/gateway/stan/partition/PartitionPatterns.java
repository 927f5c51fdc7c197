package io.stanchion.gateway.stan.partition;

import io.stanchion.gateway.core.Subject;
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
                : all.stream().flatMap(own -> Stream.ofNullable(own.intersect(pattern)));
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
