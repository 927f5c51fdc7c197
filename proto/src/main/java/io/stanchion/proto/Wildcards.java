package io.stanchion.proto;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The wildcard rules for subjects, channel names and stream filters. Dots separate the tokens of a pattern. The token {@code *} matches one
 * token, and a final {@code >} one or more. All other tokens are compared as bytes, including {@code a*} and the empty token.
 *
 * <p>For example, {@code orders.*} matches {@code orders.eu}, is covered by {@code orders.>}, and overlaps with {@code *.eu}.
 *
 * <p>The pattern {@code a.>.b} is malformed. The methods for {@code byte[]} serve permissions and channel limits, and read it as {@code a.>}, so
 * that it cannot evade a deny rule. The others serve streams, where this {@code >} is an ordinary token.
 *
 * <p>Apply decides by these rules, so another result changes the data format, even for a malformed pattern.
 */
public final class Wildcards {
    private static final byte SEPARATOR = '.';
    private static final byte ONE_TOKEN = '*';
    private static final byte REST = '>';

    private enum Relation {
        MATCHES,
        COVERS,
        OVERLAPS
    }

    private Wildcards() {}

    /** Whether no token is empty, and nothing follows a token {@code >}. */
    public static boolean isPattern(byte[] text) {
        for (int from = 0; from <= text.length; ) {
            int to = tokenEnd(text, from);
            if (to == from || (to == from + 1 && text[from] == REST && to < text.length)) {
                return false;
            }
            from = to + 1;
        }
        return true;
    }

    /** Whether no token is empty or a wildcard. */
    public static boolean isLiteral(byte[] text) {
        for (int from = 0; from <= text.length; ) {
            int to = tokenEnd(text, from);
            if (to == from || (to == from + 1 && (text[from] == ONE_TOKEN || text[from] == REST))) {
                return false;
            }
            from = to + 1;
        }
        return true;
    }

    /** Wildcards in the subject are ordinary tokens. */
    public static boolean matches(byte[] pattern, byte[] subject) {
        return holds(Relation.MATCHES, pattern, 0, subject, 0, null);
    }

    /**
     * Matches the tokens from {@code at} with those from {@code subjectAt}. Reads no more of the pattern than of the subject.
     *
     * @param ends of the subject's tokens, see {@link #tokenEnd(ByteString, int, int[])}
     */
    static boolean matches(ByteString pattern, int at, ByteString subject, int subjectAt, int @Nullable [] ends) {
        return holds(Relation.MATCHES, pattern, at, subject, subjectAt, ends);
    }

    /** Whether the pattern matches every subject that the other one matches. */
    public static boolean covers(byte[] pattern, byte[] other) {
        return holds(Relation.COVERS, pattern, 0, other, 0, null);
    }

    static boolean covers(ByteString pattern, ByteString other) {
        return holds(Relation.COVERS, pattern, 0, other, 0, null);
    }

    static boolean overlap(ByteString one, ByteString other) {
        return holds(Relation.OVERLAPS, one, 0, other, 0, null);
    }

    /** Whether there is a subject that both patterns match. */
    public static boolean overlap(String one, String other) {
        return overlap(ByteString.copyFromUtf8(one), ByteString.copyFromUtf8(other));
    }

    /** Tests many patterns for {@link #overlap} with one subject. Each test is linear in its pattern, however long the tokens of the subject are. */
    public static Predicate<ByteString> overlapping(ByteString subject) {
        int[] ends = new int[subject.size() + 1];
        return pattern -> holds(Relation.OVERLAPS, pattern, 0, subject, 0, ends);
    }

    /** The pattern for the subjects that both match, or null if there are none: {@code a.*.>} and {@code *.b.c} give {@code a.b.c}. */
    public static byte @Nullable [] intersection(byte[] one, byte[] other) {
        if (!holds(Relation.OVERLAPS, one, 0, other, 0, null)) {
            return null;
        }
        byte[] common = new byte[one.length + other.length + 1];
        int size = 0;
        boolean isLast = false;
        for (int at = 0, otherAt = 0; !isLast; at = tokenEnd(one, at) + 1, otherAt = tokenEnd(other, otherAt) + 1) {
            boolean isRest = isToken(REST, one, at);
            boolean isOtherRest = isToken(REST, other, otherAt);
            boolean isWider = isRest || (isToken(ONE_TOKEN, one, at) && !isOtherRest);
            byte[] narrower = isWider ? other : one;
            int from = isWider ? otherAt : at;
            int to = isRest || isOtherRest ? narrower.length : tokenEnd(narrower, from);
            System.arraycopy(narrower, from, common, size, to - from);
            size += to - from;
            common[size++] = SEPARATOR;
            isLast = to == narrower.length;
        }
        return Arrays.copyOf(common, size - 1);
    }

    /**
     * Widens a pattern so that it also matches a subject: {@code orders.1.paid} and {@code orders.2.paid} give {@code orders.*.paid}.
     *
     * @param bytesMax the tokens beyond this length become {@code >}
     */
    public static ByteString widen(ByteString pattern, ByteString subject, int bytesMax) {
        if (pattern.size() <= bytesMax && matches(pattern, 0, subject, 0, null)) {
            return pattern;
        }
        byte[] wider = new byte[bytesMax];
        int size = 0;
        for (int at = 0, subjectAt = 0; at <= pattern.size(); ) {
            int end = tokenEnd(pattern, at);
            int subjectEnd = tokenEnd(subject, subjectAt);
            ByteString token = pattern.substring(at, end);
            boolean hasRoomForRest = size + Math.max(1, token.size()) + 2 <= bytesMax;
            if (!hasRoomForRest || isRest(pattern, at) || (end == pattern.size()) != (subjectEnd == subject.size())) {
                wider[size] = REST;
                return ByteString.copyFrom(wider, 0, size + 1);
            } else if (token.equals(subject.substring(subjectAt, subjectEnd))) {
                token.copyTo(wider, size);
                size += token.size();
            } else {
                wider[size++] = ONE_TOKEN;
            }
            wider[size++] = SEPARATOR;
            at = end + 1;
            subjectAt = subjectEnd + 1;
        }
        return ByteString.copyFrom(wider, 0, size - 1);
    }

    /**
     * Compares two texts token by token. Both are {@code byte[]}, as in the router, or {@link ByteString}, as in the log. A common interface
     * would cost an allocation for each message.
     */
    private static boolean holds(
            Relation relation, Object pattern, int start, Object other, int otherStart, int @Nullable [] otherEnds) {
        int size = sizeOf(pattern);
        int otherSize = sizeOf(other);
        int at = start;
        int otherAt = otherStart;
        for (; at <= size && otherAt <= otherSize; at++, otherAt++) {
            byte own = byteAt(pattern, size, at);
            byte its = byteAt(other, otherSize, otherAt);
            if (own == REST && (at + 1 == size || endsEarly(pattern, at))) {
                return true;
            } else if (its == REST
                    && relation != Relation.MATCHES
                    && (otherAt + 1 == otherSize || endsEarly(other, otherAt))) {
                return relation == Relation.OVERLAPS;
            } else if (own == ONE_TOKEN && byteAt(pattern, size, at + 1) == SEPARATOR) {
                at++;
                otherAt = skipToken(other, otherAt, otherEnds);
            } else if (its == ONE_TOKEN
                    && relation == Relation.OVERLAPS
                    && byteAt(other, otherSize, otherAt + 1) == SEPARATOR) {
                while (own != SEPARATOR) {
                    own = byteAt(pattern, size, ++at);
                }
                otherAt++;
            } else if (own != its) {
                return false;
            } else if (own != SEPARATOR) {
                int length = pattern instanceof byte[] array
                        ? equalTokenLength(array, at, (byte[]) other, otherAt)
                        : equalTokenLength((ByteString) pattern, at, (ByteString) other, otherAt);
                if (length < 0) {
                    return false;
                }
                at += length;
                otherAt += length;
            }
        }
        return at > size && otherAt > otherSize;
    }

    /** For two tokens with the same first byte; -1 if they differ. One loop for both types of text would take half as long again. */
    private static int equalTokenLength(byte[] one, int at, byte[] other, int otherAt) {
        int left = one.length - at;
        int otherLeft = other.length - otherAt;
        for (int i = 1; ; i++) {
            byte own = i < left ? one[at + i] : SEPARATOR;
            if (own != (i < otherLeft ? other[otherAt + i] : SEPARATOR)) {
                return -1;
            } else if (own == SEPARATOR) {
                return i;
            }
        }
    }

    private static int equalTokenLength(ByteString one, int at, ByteString other, int otherAt) {
        int left = one.size() - at;
        int otherLeft = other.size() - otherAt;
        for (int i = 1; ; i++) {
            byte own = i < left ? one.byteAt(at + i) : SEPARATOR;
            if (own != (i < otherLeft ? other.byteAt(otherAt + i) : SEPARATOR)) {
                return -1;
            } else if (own == SEPARATOR) {
                return i;
            }
        }
    }

    /** The end of the token that begins at {@code start}: the index of the next dot, or the length. */
    public static int tokenEnd(byte[] text, int start) {
        int end = start;
        while (end < text.length && text[end] != SEPARATOR) {
            end++;
        }
        return end;
    }

    public static int tokenEnd(ByteString text, int start) {
        return tokenEnd(text, start, null);
    }

    /**
     * @param ends a cache by the start of the token, in which 0 is unknown; null for none. Without it, a thousand wildcards would each read the
     *     same token of 4 KB
     */
    static int tokenEnd(ByteString text, int start, int @Nullable [] ends) {
        if (ends != null && ends[start] != 0) {
            return ends[start];
        }
        int size = text.size();
        int end = start;
        while (end < size && text.byteAt(end) != SEPARATOR) {
            end++;
        }
        if (ends != null) {
            ends[start] = end;
        }
        return end;
    }

    static boolean isOneToken(ByteString text, int at) {
        return isToken(ONE_TOKEN, text, at);
    }

    static boolean isRest(ByteString text, int at) {
        return at + 1 == text.size() && isToken(REST, text, at);
    }

    /** Whether a token {@code >} that is not the last one ends the pattern. */
    private static boolean endsEarly(Object text, int at) {
        return text instanceof byte[] && isToken(REST, text, at);
    }

    private static boolean isToken(byte wildcard, Object text, int at) {
        int size = sizeOf(text);
        return byteAt(text, size, at) == wildcard && byteAt(text, size, at + 1) == SEPARATOR;
    }

    private static int skipToken(Object text, int start, int @Nullable [] ends) {
        return text instanceof byte[] array ? tokenEnd(array, start) : tokenEnd((ByteString) text, start, ends);
    }

    private static int sizeOf(Object text) {
        return text instanceof byte[] array ? array.length : ((ByteString) text).size();
    }

    /** A separator follows the last token. */
    private static byte byteAt(Object text, int size, int at) {
        if (at >= size) {
            return SEPARATOR;
        } else if (text instanceof byte[] array) {
            return array[at];
        }
        return ((ByteString) text).byteAt(at);
    }
}
