package io.stanchion.proto;

import com.google.protobuf.ByteString;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Selects the messages of a stream by their subjects. It has one or more patterns, in which the token {@code *} matches one token, and a final
 * {@code >} one or more. Any text is accepted: a malformed pattern matches no valid subject. Immutable.
 */
public final class SubjectFilter {
    public static final SubjectFilter ALL = new SubjectFilter(List.of(Pattern.of(">")));

    private static final byte SEPARATOR = '.';

    private final List<Pattern> patterns;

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
            if (isLiteral()) {
                return text.equals(subject);
            }
            int at = 0;
            int subjectAt = 0;
            while (at <= text.size() && subjectAt <= subject.size()) {
                if (isRest(text, at)) {
                    return true;
                }
                int end = tokenEnd(text, at);
                int subjectEnd = tokenEnd(subject, subjectAt);
                if (!isOneToken(text, at) && !areEqual(text, at, end, subject, subjectAt, subjectEnd)) {
                    return false;
                }
                at = end + 1;
                subjectAt = subjectEnd + 1;
            }
            return at > text.size() && subjectAt > subject.size();
        }
    }

    private SubjectFilter(List<Pattern> patterns) {
        this.patterns = patterns;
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
        int at = 0;
        int otherAt = 0;
        while (at <= one.size() && otherAt <= other.size()) {
            if (isRest(one, at) || isRest(other, otherAt)) {
                return true;
            }
            int end = tokenEnd(one, at);
            int otherEnd = tokenEnd(other, otherAt);
            if (!isOneToken(one, at)
                    && !isOneToken(other, otherAt)
                    && !areEqual(one, at, end, other, otherAt, otherEnd)) {
                return false;
            }
            at = end + 1;
            otherAt = otherEnd + 1;
        }
        return at > one.size() && otherAt > other.size();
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

    private static boolean areEqual(
            ByteString one, int start, int end, ByteString other, int otherStart, int otherEnd) {
        if (end - start != otherEnd - otherStart) {
            return false;
        }
        for (int i = 0; i < end - start; i++) {
            if (one.byteAt(start + i) != other.byteAt(otherStart + i)) {
                return false;
            }
        }
        return true;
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

    public boolean matches(ByteString subject) {
        for (Pattern pattern : patterns) {
            if (pattern.matches(subject)) {
                return true;
            }
        }
        return false;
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
