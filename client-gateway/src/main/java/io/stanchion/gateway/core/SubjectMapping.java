package io.stanchion.gateway.core;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Maps the subjects of one pattern to other subjects, and back: with a source {@code orders.*.new} and a target {@code new.$1},
 * {@code orders.eu.new} becomes {@code new.eu}. It serves the mappings and imports of accounts, and the transforms of streams. Immutable.
 */
public final class SubjectMapping {
    private static final Pattern NUMBERED =
            Pattern.compile("\\$(\\d{1,4})|\\{\\{\\s*[wW]ildcard\\s*\\(\\s*(\\d{1,4})\\s*\\)\\s*}}");

    /** Limits the time for one subject, because a function may read a long token and write little. */
    private static final int FUNCTION_READS_MAX = 16;

    private final Subject source;

    /** Has {@code *} in place of each numbered wildcard and each function. */
    private final Subject target;

    /** For each token of the target, the index of the source's token that it repeats; -1 for a literal or a function. */
    private final int[] origins;

    /** By the index of their token in the target. */
    private final Map<Integer, MappingFunction> functions;

    private final boolean isIdentity;

    private SubjectMapping(Subject source, Subject target, int[] origins, Map<Integer, MappingFunction> functions) {
        this.source = source;
        this.target = target;
        this.origins = origins;
        this.functions = functions;
        this.isIdentity = source.equals(target)
                && functions.isEmpty()
                && IntStream.range(0, origins.length).allMatch(i -> origins[i] < 0 || origins[i] == i);
    }

    /**
     * @param target has one wildcard for each wildcard of the source: {@code *} for the next one, or {@code $2} for the second
     * @throws IllegalArgumentException if the wildcards do not correspond, or if source or target is not a valid subject
     */
    public static SubjectMapping of(String source, String target) {
        SubjectMapping mapping = parse(source, target);
        if (!mapping.functions.isEmpty()) {
            throw new IllegalArgumentException("may have no function other than wildcard");
        } else if (!wildcardsOf(source).stream().allMatch(wildcard -> mapping.usesOf(wildcard) == 1)) {
            throw new IllegalArgumentException("must have the same wildcards as the subject, each once");
        }
        return mapping;
    }

    /** As {@link #of}, but a literal source may have any pattern as its target. Only the {@link #reversed} mapping can be applied then. */
    public static SubjectMapping ofService(String source, String target) {
        return Subject.of(source).isLiteral() && !Subject.of(target).isLiteral()
                ? of(target, target).toLiteral(of(source, source)).reversed()
                : of(source, target);
    }

    private SubjectMapping toLiteral(SubjectMapping literal) {
        return new SubjectMapping(source, literal.target, literal.origins, Map.of());
    }

    /** As {@link #of}, but the target may leave out or repeat a {@code *} of the source, and have functions. The result cannot be {@link #reversed}. */
    public static SubjectMapping oneWay(String source, String target) {
        if (List.of(target.split("\\.", -1)).contains("*")) {
            throw new IllegalArgumentException("has a *; write {{wildcard(1)}} for the first * of the subject");
        }
        SubjectMapping mapping = parse(source, target);
        if (mapping.target.toString().chars().anyMatch(c -> c <= ' ')) {
            throw new IllegalArgumentException("is an invalid subject; remove the whitespace");
        } else if (mapping.functions.values().stream()
                        .mapToInt(MappingFunction::reads)
                        .sum()
                > FUNCTION_READS_MAX) {
            throw new IllegalArgumentException(
                    "has functions that read more than " + FUNCTION_READS_MAX + " tokens; use fewer");
        }
        return mapping;
    }

    private static SubjectMapping parse(String source, String target) {
        Subject from = Subject.of(source);
        if (Math.max(from.tokenCount(), Subject.of(target).tokenCount()) > Subject.PATTERN_TOKENS_MAX) {
            throw new IllegalArgumentException("has more than " + Subject.PATTERN_TOKENS_MAX + " tokens");
        }
        List<Integer> wildcards = wildcardsOf(source);
        boolean hasRest = source.equals(">") || source.endsWith(".>");
        List<Integer> stars = wildcards.subList(0, wildcards.size() - (hasRest ? 1 : 0));
        String[] tokens = target.split("\\.", -1);
        int[] origins = new int[tokens.length];
        Arrays.fill(origins, -1);
        Map<Integer, MappingFunction> functions = new HashMap<>();
        int next = 0;
        for (int i = 0; i < tokens.length; i++) {
            Matcher numbered = NUMBERED.matcher(tokens[i]);
            if (numbered.matches()) {
                String number = numbered.group(1) == null ? numbered.group(2) : numbered.group(1);
                origins[i] = originOf(wildcards, Integer.parseInt(number) - 1);
                tokens[i] = "*";
            } else if (MappingFunction.isCall(tokens[i])) {
                functions.put(i, new MappingFunction(tokens[i], stars));
                tokens[i] = "*";
            } else if (tokens[i].equals("*") || tokens[i].equals(">")) {
                origins[i] = originOf(wildcards, tokens[i].equals(">") ? wildcards.size() - 1 : next++);
            }
        }
        SubjectMapping mapping =
                new SubjectMapping(from, Subject.of(String.join(".", tokens)), origins, Map.copyOf(functions));
        if (!from.isPattern() || !mapping.target.isPattern()) {
            throw new IllegalArgumentException("is not a subject");
        } else if (source.endsWith(">") != target.endsWith(">")
                || (hasRest && mapping.usesOf(from.tokenCount() - 1) > 1)) {
            throw new IllegalArgumentException(
                    "must have the same wildcards as the subject: a final > in both, or in neither");
        }
        return mapping;
    }

    private long usesOf(int origin) {
        return Arrays.stream(origins).filter(each -> each == origin).count();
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
            throw new IllegalArgumentException("must have the same wildcards as the subject; the first * is 1");
        }
        return wildcards.get(number);
    }

    public Subject source() {
        return source;
    }

    /** A pattern that covers all results. */
    public Subject target() {
        for (int i = 0; !functions.isEmpty() && i < origins.length; i++) {
            MappingFunction function = functions.get(i);
            if (function != null && !function.givesOneToken()) {
                byte[] pattern = Arrays.copyOf(target.array(), startsOf(target)[i] + 1);
                pattern[pattern.length - 1] = '>';
                return Subject.ofBytes(pattern);
            }
        }
        return target;
    }

    /** The target with this token in place of each wildcard and function. */
    public Subject fillTarget(String token) {
        return Subject.of(Arrays.stream(target.toString().split("\\.", -1))
                .map(each -> each.equals("*") || each.equals(">") ? token : each)
                .collect(Collectors.joining(".")));
    }

    /** The target as {@link #of} reads it. */
    public String targetText() {
        String[] tokens = target.toString().split("\\.", -1);
        List<Integer> wildcards = wildcardsOf(source.toString());
        int next = 0;
        for (int i = 0; i < tokens.length; i++) {
            int number = wildcards.indexOf(origins[i]);
            if (tokens[i].equals("*") && origins[i] >= 0 && number != next++) {
                tokens[i] = "$" + (number + 1);
            }
        }
        return String.join(".", tokens);
    }

    /** @param subject covered by the source; it may be a pattern as well */
    public Subject apply(Subject subject) {
        return Objects.requireNonNull(tryApply(subject, Integer.MAX_VALUE));
    }

    /** Returns null if the subject changes, and the result would exceed the limit. */
    public @Nullable Subject tryApply(Subject subject, int bytesMax) {
        if (isIdentity) {
            return subject;
        }
        int[] starts = startsOf(subject);
        ByteArrayOutputStream mapped = new ByteArrayOutputStream(subject.length() + target.length());
        int from = 0;
        for (int i = 0; i < origins.length && mapped.size() <= bytesMax; i++) {
            int origin = origins[i];
            MappingFunction function = functions.isEmpty() ? null : functions.get(i);
            if (from > 0) {
                mapped.write('.');
            }
            int to = target.tokenEnd(from);
            if (function != null) {
                mapped.writeBytes(function.apply(subject, starts));
            } else if (origin < 0) {
                mapped.write(target.array(), from, to - from);
            } else {
                int start = starts[origin];
                int end = target.isToken('>', from, to) ? subject.length() : subject.tokenEnd(start);
                mapped.write(subject.array(), start, end - start);
            }
            from = to + 1;
        }
        return mapped.size() > bytesMax ? null : Subject.ofBytes(mapped.toByteArray());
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
        return new SubjectMapping(target, source, back, Map.of());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SubjectMapping that
                && source.equals(that.source)
                && target.equals(that.target)
                && Arrays.equals(origins, that.origins)
                && functions.equals(that.functions);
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
