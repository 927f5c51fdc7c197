package io.stanchion.proto;

import static io.stanchion.proto.Wildcards.isOneToken;
import static io.stanchion.proto.Wildcards.isRest;
import static io.stanchion.proto.Wildcards.tokenEnd;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Selects the messages of a stream by their subjects. It has one or more patterns with {@link Wildcards}.
 * Any text is accepted: a malformed pattern matches no valid subject. Immutable.
 */
public final class SubjectFilter {
    public static final SubjectFilter ALL = new SubjectFilter(List.of(Pattern.of(">")));

    private static final byte SEPARATOR = '.';
    private static final ByteString ONE_TOKEN = ByteString.copyFromUtf8("*");
    private static final ByteString REST = ByteString.copyFromUtf8(">");

    /** Up to this many patterns are compared with a subject one by one. */
    private static final int COMPARED_MAX = 4;

    /** A filter with more patterns is not compared with other wildcards. */
    private static final int RELATED_MAX = 32;

    /** The token ends of a longer subject are cached while it is compared with several patterns. */
    private static final int SHORT_BYTES_MAX = 128;

    private final List<Pattern> patterns;

    /** Ordered token by token. So the patterns that begin with the same tokens are adjacent, and form a trie that needs no nodes. */
    private final List<Pattern> sorted;

    private final int comparisons;

    /** @param literalBytes the length of the text before the first wildcard */
    public record Pattern(ByteString text, int literalBytes) {
        private static Pattern of(String pattern) {
            return of(ByteString.copyFromUtf8(pattern));
        }

        private static Pattern of(ByteString text) {
            int start = 0;
            while (start < text.size() && !isOneToken(text, start) && !isRest(text, start)) {
                start = tokenEnd(text, start) + 1;
            }
            return new Pattern(text, Math.min(start, text.size()));
        }

        public boolean isLiteral() {
            return literalBytes == text.size();
        }

        /** The tokens before the first wildcard, each with its dot. */
        public ByteString prefix() {
            return text.substring(0, literalBytes);
        }

        public boolean matches(ByteString subject) {
            return isLiteral() ? text.equals(subject) : Wildcards.matches(text, 0, subject, 0, null);
        }

        /** True for {@code a.*.b}, and false for {@code a.*.>}. */
        public boolean hasLiteralAfterWildcard() {
            for (int at = literalBytes; at < text.size(); at = tokenEnd(text, at) + 1) {
                if (!isOneToken(text, at) && !isRest(text, at)) {
                    return true;
                }
            }
            return false;
        }

        /**
         * Replaces the tokens up to the first wildcard, which must not be the last token: {@code a.*.b.>} and {@code a.7.} give {@code a.7.b.>}.
         *
         * @param tokens count as literal in {@link #prefix}, even if they look like wildcards
         */
        public Pattern narrowedTo(ByteString tokens) {
            Pattern rest = of(text.substring(literalBytes + 2));
            return new Pattern(
                    ByteString.copyFrom(tokens.concat(rest.text).toByteArray()), tokens.size() + rest.literalBytes);
        }

        /** One bit for each token that is {@code *}. */
        private long[] shape() {
            BitSet shape = new BitSet();
            for (int at = 0, token = 0; at < text.size(); at = tokenEnd(text, at) + 1, token++) {
                shape.set(token, isOneToken(text, at));
            }
            return shape.toLongArray();
        }
    }

    private SubjectFilter(List<Pattern> patterns) {
        this.patterns = patterns;
        comparisons = comparisonsOf(patterns);
        sorted = patterns.size() <= COMPARED_MAX
                ? patterns
                : patterns.stream().sorted(SubjectFilter::compare).toList();
    }

    private static int compare(Pattern one, Pattern other) {
        for (int at = 0; at <= Math.min(one.text.size(), other.text.size()); at = tokenEnd(one.text, at) + 1) {
            int order = compareTokens(one.text, at, other.text, at);
            if (order != 0) {
                return order;
            }
        }
        return one.text.size() - other.text.size();
    }

    /** @param pattern empty for all subjects */
    public static SubjectFilter of(String pattern) {
        return pattern.isEmpty() ? ALL : of(List.of(pattern));
    }

    /** @param patterns none for all subjects */
    public static SubjectFilter of(List<String> patterns) {
        return patterns.isEmpty() || patterns.contains(">")
                ? ALL
                : new SubjectFilter(
                        patterns.stream().distinct().map(Pattern::of).toList());
    }

    /** Matches this subject only, even if it has tokens that look like wildcards. */
    public static SubjectFilter literal(ByteString subject) {
        return new SubjectFilter(List.of(new Pattern(subject, subject.size())));
    }

    private static int compareTokens(ByteString one, int start, ByteString other, int otherStart) {
        for (int i = 0; ; i++) {
            int own = tokenByte(one, start + i);
            int order = own - tokenByte(other, otherStart + i);
            if (order != 0 || own < 0) {
                return order;
            }
        }
    }

    /** Negative at the end of a token. */
    private static int tokenByte(ByteString text, int at) {
        byte found = at < text.size() ? text.byteAt(at) : SEPARATOR;
        return found == SEPARATOR ? -1 : Byte.toUnsignedInt(found);
    }

    public List<Pattern> patterns() {
        return patterns;
    }

    public boolean isAll() {
        return patterns.size() == 1
                && isRest(patterns.get(0).text(), 0)
                && !patterns.get(0).isLiteral();
    }

    /** Whether no pattern has a wildcard. */
    public boolean isLiteral() {
        return patterns.stream().allMatch(Pattern::isLiteral);
    }

    /** Whether this pattern has no wildcard. */
    public static boolean isLiteral(ByteString pattern) {
        return Pattern.of(pattern).isLiteral();
    }

    /**
     * About how often {@link #matches} reads a subject: one binary search for each set of positions at which patterns have wildcards. Apply decides
     * by this number, so it is part of the data format.
     */
    public int comparisons() {
        return comparisons;
    }

    private static int comparisonsOf(List<Pattern> patterns) {
        if (patterns.size() <= COMPARED_MAX) {
            return patterns.size();
        }
        Set<long[]> shapes = new TreeSet<>(Arrays::compare); // a client could choose shapes with equal hashes
        patterns.forEach(pattern -> shapes.add(pattern.shape()));
        int depth = Integer.SIZE - Integer.numberOfLeadingZeros(patterns.size());
        return Math.min(patterns.size(), shapes.size() * (COMPARED_MAX + depth));
    }

    public boolean matches(ByteString subject) {
        if (patterns.size() == 1) {
            return patterns.get(0).matches(subject);
        }
        int[] ends = subject.size() <= SHORT_BYTES_MAX ? null : new int[subject.size() + 1];
        return matchesAny(sorted, 0, subject, 0, ends);
    }

    /** Whether all subjects of this pattern are known to match. */
    public boolean covers(ByteString other) {
        return isLiteral(other)
                ? matches(other)
                : patterns.size() <= RELATED_MAX
                        && patterns.stream().anyMatch(own -> !own.isLiteral() && Wildcards.covers(own.text, other));
    }

    /** False if no subject of this pattern matches. */
    public boolean mayOverlap(ByteString other) {
        return patterns.size() > RELATED_MAX || patterns.stream().anyMatch(own -> Wildcards.overlap(own.text, other));
    }

    /** @param candidates are sorted, and have the same text before {@code at}, which matches the subject before {@code subjectAt} */
    private static boolean matchesAny(
            List<Pattern> candidates, int at, ByteString subject, int subjectAt, int @Nullable [] ends) {
        if (candidates.size() <= COMPARED_MAX) {
            for (int i = 0; i < candidates.size(); i++) { // without C2, an iterator is allocated
                if (Wildcards.matches(candidates.get(i).text, at, subject, subjectAt, ends)) {
                    return true;
                }
            }
            return false;
        } else if (subjectAt > subject.size()) {
            return candidates.get(0).text.size() < at;
        }
        List<Pattern> rest = withToken(candidates, at, REST, 0);
        int next = Wildcards.tokenEnd(subject, subjectAt, ends) + 1;
        return (!rest.isEmpty() && isRest(rest.get(0).text, at))
                || matchesAny(withToken(candidates, at, ONE_TOKEN, 0), at + 2, subject, next, ends)
                || (!isOneToken(subject, subjectAt)
                        && matchesAny(
                                withToken(candidates, at, subject, subjectAt),
                                at + next - subjectAt,
                                subject,
                                next,
                                ends));
    }

    private static List<Pattern> withToken(List<Pattern> candidates, int at, ByteString text, int start) {
        ToIntFunction<Pattern> order =
                pattern -> pattern.text.size() < at ? -1 : compareTokens(pattern.text, at, text, start);
        List<Pattern> rest = candidates.subList(countBelow(candidates, order, 0), candidates.size());
        return rest.subList(0, countBelow(rest, order, 1));
    }

    /** Looks at both ends first, because usually all candidates have a token or none has it. */
    private static int countBelow(List<Pattern> candidates, ToIntFunction<Pattern> order, int bound) {
        if (candidates.isEmpty() || order.applyAsInt(candidates.get(0)) >= bound) {
            return 0;
        } else if (order.applyAsInt(candidates.get(candidates.size() - 1)) < bound) {
            return candidates.size();
        }
        int low = 1;
        int high = candidates.size() - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (order.applyAsInt(candidates.get(middle)) < bound) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SubjectFilter filter && patterns.equals(filter.patterns);
    }

    @Override
    public int hashCode() {
        return patterns.hashCode();
    }

    @Override
    public String toString() {
        return patterns.stream()
                .map(pattern -> pattern.text().toStringUtf8())
                .toList()
                .toString();
    }
}
