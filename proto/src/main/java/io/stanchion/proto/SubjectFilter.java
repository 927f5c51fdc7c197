package io.stanchion.proto;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Selects the messages of a stream by their subjects. It has one or more patterns, in which the token {@code *} matches one token, and a final
 * {@code >} one or more. Any text is accepted: a malformed pattern matches no valid subject. Immutable.
 */
public final class SubjectFilter {
    public static final SubjectFilter ALL = new SubjectFilter(List.of(Pattern.of(">")));

    private static final byte SEPARATOR = '.';
    private static final ByteString ONE_TOKEN = ByteString.copyFromUtf8("*");
    private static final ByteString REST = ByteString.copyFromUtf8(">");

    /** Up to this many patterns are compared with a subject one by one. */
    private static final int COMPARED_MAX = 4;

    private final List<Pattern> patterns;

    /** Ordered token by token. So the patterns that begin with the same tokens are adjacent, and form a trie that needs no nodes. */
    private final List<Pattern> sorted;

    /** @param literalBytes the length of the text before the first wildcard */
    public record Pattern(ByteString text, int literalBytes) {
        private static Pattern of(String pattern) {
            ByteString text = ByteString.copyFromUtf8(pattern);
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
            return isLiteral() ? text.equals(subject) : matchesFrom(0, new Tokens(subject), 0);
        }

        /** Reads no more of the pattern than of the subject. */
        private boolean matchesFrom(int start, Tokens tokens, int subjectStart) {
            ByteString subject = tokens.subject;
            int at = start;
            int subjectAt = subjectStart;
            int size = text.size();
            int subjectSize = subject.size();
            for (; at <= size && subjectAt <= subjectSize; at++, subjectAt++) {
                int own = tokenByte(text, at);
                if (own == '>' && at + 1 == size) {
                    return true;
                } else if (own == '*' && tokenByte(text, at + 1) < 0) {
                    at++;
                    subjectAt = tokens.endOf(subjectAt);
                    continue;
                }
                int other = tokenByte(subject, subjectAt);
                while (own == other && own >= 0) {
                    own = tokenByte(text, ++at);
                    other = tokenByte(subject, ++subjectAt);
                }
                if (own != other) {
                    return false;
                }
            }
            return at > size && subjectAt > subjectSize;
        }

        /** One bit for each token that is {@code *}. */
        private long shape() {
            long shape = 0;
            for (int at = 0, token = 0; at < text.size(); at = tokenEnd(text, at) + 1, token++) {
                shape |= isOneToken(text, at) ? 1L << token : 0;
            }
            return shape;
        }
    }

    /** Finds the end of each token of a long subject once. Otherwise a thousand wildcards would each read the same token of 4 KB. */
    private static final class Tokens {
        private static final int SHORT_BYTES_MAX = 128;

        private final ByteString subject;

        /** By the start of a token; 0 if it is not known yet. Null for a short subject. */
        private final int @Nullable [] ends;

        Tokens(ByteString subject) {
            this.subject = subject;
            ends = subject.size() <= SHORT_BYTES_MAX ? null : new int[subject.size() + 1];
        }

        int endOf(int start) {
            if (ends == null) {
                return tokenEnd(subject, start);
            }
            if (ends[start] == 0) {
                ends[start] = tokenEnd(subject, start);
            }
            return ends[start];
        }
    }

    private SubjectFilter(List<Pattern> patterns) {
        this.patterns = patterns;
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

    /** Whether there is a subject that both patterns match. */
    public static boolean overlap(String one, String other) {
        return overlap(ByteString.copyFromUtf8(one), ByteString.copyFromUtf8(other));
    }

    /** As {@link #overlap(String, String)}, for UTF-8. */
    public static boolean overlap(ByteString one, ByteString other) {
        return overlap(one, other, at -> tokenEnd(other, at));
    }

    private static boolean overlap(ByteString one, ByteString other, IntUnaryOperator otherTokenEnd) {
        int at = 0;
        int otherAt = 0;
        while (at <= one.size() && otherAt <= other.size()) {
            if (isRest(one, at) || isRest(other, otherAt)) {
                return true;
            }

            if (!isOneToken(one, at) && !isOneToken(other, otherAt) && compareTokens(one, at, other, otherAt) != 0) {
                return false;
            }
            at = tokenEnd(one, at) + 1;
            otherAt = otherTokenEnd.applyAsInt(otherAt) + 1;
        }
        return at > one.size() && otherAt > other.size();
    }

    /** Tests many patterns for {@link #overlap} with one subject. Each test is linear in its pattern, however long the tokens of the subject are. */
    public static Predicate<ByteString> overlapping(ByteString subject) {
        int[] endByStart = new int[subject.size() + 1];
        for (int at = 0; at <= subject.size(); at = endByStart[at] + 1) {
            endByStart[at] = tokenEnd(subject, at);
        }
        return pattern -> overlap(pattern, subject, at -> endByStart[at]);
    }

    private static int tokenEnd(ByteString text, int start) {
        int end = start;
        while (end < text.size() && text.byteAt(end) != SEPARATOR) {
            end++;
        }
        return end;
    }

    private static boolean isOneToken(ByteString text, int at) {
        return at < text.size()
                && text.byteAt(at) == '*'
                && (at + 1 == text.size() || text.byteAt(at + 1) == SEPARATOR);
    }

    private static boolean isRest(ByteString text, int at) {
        return at + 1 == text.size() && text.byteAt(at) == '>';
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

    /** About how often {@link #matches} reads a subject: one binary search for each set of positions at which patterns have wildcards. */
    public int comparisons() {
        long shapes = patterns.stream().mapToLong(Pattern::shape).distinct().count();
        int depth = Integer.SIZE - Integer.numberOfLeadingZeros(patterns.size());
        return (int) Math.min(patterns.size(), shapes * (COMPARED_MAX + depth));
    }

    public boolean matches(ByteString subject) {
        return patterns.size() == 1 ? patterns.get(0).matches(subject) : matchesAny(sorted, 0, new Tokens(subject), 0);
    }

    /** @param candidates are sorted, and have the same text before {@code at}, which matches the subject before {@code subjectAt} */
    private static boolean matchesAny(List<Pattern> candidates, int at, Tokens tokens, int subjectAt) {
        ByteString subject = tokens.subject;
        if (candidates.size() <= COMPARED_MAX) {
            for (Pattern pattern : candidates) {
                if (pattern.matchesFrom(at, tokens, subjectAt)) {
                    return true;
                }
            }
            return false;
        } else if (subjectAt > subject.size()) {
            return candidates.get(0).text.size() < at;
        }
        List<Pattern> rest = withToken(candidates, at, REST, 0);
        int next = tokens.endOf(subjectAt) + 1;
        return (!rest.isEmpty() && isRest(rest.get(0).text, at))
                || matchesAny(withToken(candidates, at, ONE_TOKEN, 0), at + 2, tokens, next)
                || (!isOneToken(subject, subjectAt)
                        && matchesAny(
                                withToken(candidates, at, subject, subjectAt), at + next - subjectAt, tokens, next));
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
