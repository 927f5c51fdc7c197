package io.stanchion.gateway.core;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Maps the subjects of one pattern to other subjects, and back: with a source {@code orders.*.new} and a target {@code new.$1},
 * {@code orders.eu.new} becomes {@code new.eu}. Immutable.
 */
public final class SubjectMapping {
    private static final Pattern NUMBERED =
            Pattern.compile("\\$(\\d{1,4})|\\{\\{\\s*[wW]ildcard\\s*\\(\\s*(\\d{1,4})\\s*\\)\\s*}}");

    private final Subject source;
    private final Subject target;

    /** For each token of the target, the index of the source's token that it repeats; -1 for a literal. */
    private final int[] origins;

    private final boolean isIdentity;

    private SubjectMapping(Subject source, Subject target, int[] origins) {
        this.source = source;
        this.target = target;
        this.origins = origins;
        this.isIdentity = source.equals(target)
                && IntStream.range(0, origins.length).allMatch(i -> origins[i] < 0 || origins[i] == i);
    }

    /**
     * @param target has one wildcard for each wildcard of the source: {@code *} for the next one, or {@code $2} for the second
     * @throws IllegalArgumentException if the wildcards do not correspond, or if source or target is not a valid subject
     */
    public static SubjectMapping of(String source, String target) {
        return of(source, target, true);
    }

    /** As {@link #of}, but the target may leave out a {@code *} of the source. The result cannot be {@link #reversed}. */
    public static SubjectMapping oneWay(String source, String target) {
        return of(source, target, false);
    }

    private static SubjectMapping of(String source, String target, boolean needsAll) {
        if (Math.max(Subject.of(source).tokenCount(), Subject.of(target).tokenCount()) > Subject.PATTERN_TOKENS_MAX) {
            throw new IllegalArgumentException("has more than " + Subject.PATTERN_TOKENS_MAX + " tokens");
        }
        List<Integer> wildcards = wildcardsOf(source);
        List<String> plain = new ArrayList<>();
        List<Integer> origins = new ArrayList<>();
        int next = 0;
        for (String token : target.split("\\.", -1)) {
            Matcher numbered = NUMBERED.matcher(token);
            boolean isNumbered = numbered.matches();
            if (isNumbered) {
                String number = numbered.group(1) == null ? numbered.group(2) : numbered.group(1);
                origins.add(originOf(wildcards, Integer.parseInt(number) - 1));
            } else if (token.equals("*") || token.equals(">")) {
                origins.add(originOf(wildcards, token.equals(">") ? wildcards.size() - 1 : next++));
            } else {
                origins.add(-1);
            }
            plain.add(isNumbered ? "*" : token);
        }
        Subject from = Subject.of(source);
        Subject to = Subject.of(String.join(".", plain));
        List<Integer> used = origins.stream().filter(origin -> origin >= 0).toList();
        boolean correspond =
                used.stream().distinct().count() == used.size() && (!needsAll || used.containsAll(wildcards));
        if (!from.isPattern() || !to.isPattern()) {
            throw new IllegalArgumentException("is not a subject");
        }
        if (!correspond || source.endsWith(">") != target.endsWith(">")) {
            throw new IllegalArgumentException("must have the same wildcards as the subject, each once");
        }
        return new SubjectMapping(
                from, to, origins.stream().mapToInt(Integer::intValue).toArray());
    }

    private static List<Integer> wildcardsOf(String pattern) {
        List<Integer> indices = new ArrayList<>();
        String[] tokens = pattern.split("\\.", -1);
        for (int i = 0; i < tokens.length; i++) {
            if (tokens[i].equals("*") || tokens[i].equals(">")) {
                indices.add(i);
            }
        }
        return indices;
    }

    private static int originOf(List<Integer> wildcards, int number) {
        if (number < 0 || number >= wildcards.size()) {
            throw new IllegalArgumentException("must have the same wildcards as the subject, each once");
        }
        return wildcards.get(number);
    }

    public Subject source() {
        return source;
    }

    public Subject target() {
        return target;
    }

    /** The target as {@link #of} reads it. */
    public String targetText() {
        String[] tokens = target.toString().split("\\.", -1);
        List<Integer> wildcards = wildcardsOf(source.toString());
        int next = 0;
        for (int i = 0; i < tokens.length; i++) {
            int number = wildcards.indexOf(origins[i]);
            if (tokens[i].equals("*") && number != next++) {
                tokens[i] = "$" + (number + 1);
            }
        }
        return String.join(".", tokens);
    }

    /** @param subject covered by the source; it may be a pattern as well */
    public Subject apply(Subject subject) {
        if (isIdentity) {
            return subject;
        }
        int[] starts = startsOf(subject);
        ByteArrayOutputStream mapped = new ByteArrayOutputStream(subject.length() + target.length());
        int from = 0;
        for (int origin : origins) {
            if (from > 0) {
                mapped.write('.');
            }
            int to = target.tokenEnd(from);
            if (origin < 0) {
                mapped.write(target.array(), from, to - from);
            } else {
                int start = starts[origin];
                int end = target.isToken('>', from, to) ? subject.length() : subject.tokenEnd(start);
                mapped.write(subject.array(), start, end - start);
            }
            from = to + 1;
        }
        return Subject.ofBytes(mapped.toByteArray());
    }

    private static int[] startsOf(Subject subject) {
        int[] starts = new int[subject.tokenCount()];
        for (int i = 1; i < starts.length; i++) {
            starts[i] = subject.tokenEnd(starts[i - 1]) + 1;
        }
        return starts;
    }

    public SubjectMapping reversed() {
        int[] back = new int[source.tokenCount()];
        Arrays.fill(back, -1);
        for (int i = 0; i < origins.length; i++) {
            if (origins[i] >= 0) {
                back[origins[i]] = i;
            }
        }
        return new SubjectMapping(target, source, back);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SubjectMapping that
                && source.equals(that.source)
                && target.equals(that.target)
                && Arrays.equals(origins, that.origins);
    }

    @Override
    public int hashCode() {
        return 31 * source.hashCode() + target.hashCode();
    }

    @Override
    public String toString() {
        return source + " -> " + target;
    }
}
