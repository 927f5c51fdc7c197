package io.stanchion.gateway.core;

import io.stanchion.proto.TokenHash;
import io.stanchion.proto.Wildcards;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A subject, pattern, queue name or inbox: immutable bytes, compared as bytes. Construction does not validate; a subject from a client may
 * contain any byte except whitespace that separates arguments and line ends.
 */
public final class Subject {
    /**
     * Limit for the patterns of subscriptions and imports, even if the configuration sets none. The router traverses a pattern recursively,
     * on every node, so a pattern with thousands of tokens could overflow the stack.
     */
    public static final int PATTERN_TOKENS_MAX = 256;

    private final byte[] bytes;

    /** Computed lazily, as in {@link String}; 0 before. A race only computes it twice. */
    private int hash;

    /** Set once {@link #isOneArgument()} has been true. A race only checks twice. */
    private boolean isChecked;

    private Subject(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Encodes the text as UTF-8. */
    public static Subject of(String text) {
        return new Subject(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Takes ownership of the array: the caller must not change it afterwards. */
    public static Subject ofBytes(byte[] bytes) {
        return new Subject(bytes);
    }

    public static Subject copyOf(byte[] source, int start, int length) {
        return new Subject(Arrays.copyOfRange(source, start, start + length));
    }

    /** In bytes, not characters. */
    public int length() {
        return bytes.length;
    }

    /** An upper bound for the heap size of this object and its array. */
    public int heapBytes() {
        return 48 + bytes.length;
    }

    public byte byteAt(int index) {
        return bytes[index];
    }

    /** Called for every message. Most subjects differ from the prefix in their first bytes, and a loop finds that sooner than {@link Arrays}. */
    public boolean startsWith(Subject prefix) {
        byte[] start = prefix.bytes;
        if (bytes.length < start.length) {
            return false;
        }
        for (int i = 0; i < start.length; i++) {
            if (bytes[i] != start[i]) {
                return false;
            }
        }
        return true;
    }

    /** Whether the {@code length} bytes of {@code source} from {@code start} equal this subject. */
    public boolean isAt(byte[] source, int start, int length) {
        return Arrays.equals(bytes, 0, bytes.length, source, start, start + length);
    }

    /** The number of dots plus one: empty tokens count. */
    public int tokenCount() {
        int count = 1;
        for (byte b : bytes) {
            if (b == '.') {
                count++;
            }
        }
        return count;
    }

    /** Whether this is valid for a subscription: no empty token, and nothing after a token {@code >}. */
    public boolean isPattern() {
        return Wildcards.isPattern(bytes);
    }

    /** Whether this is valid for a publish in pedantic mode: no empty token and no wildcard. */
    public boolean isLiteral() {
        return Wildcards.isLiteral(bytes);
    }

    /** Whether every subject that matches {@code other}, which may be a pattern as well, matches this pattern. */
    public boolean covers(Subject other) {
        return Wildcards.covers(bytes, other.bytes);
    }

    /** Whether this pattern matches a subject in which wildcards are ordinary tokens. This is how nats-server applies permissions. */
    public boolean matches(Subject subject) {
        return !beginsOtherwiseThan(subject) && Wildcards.matches(bytes, subject.bytes);
    }

    /** Decides most mismatches without a search for tokens. */
    private boolean beginsOtherwiseThan(Subject subject) {
        return bytes.length > 0
                && subject.bytes.length > 0
                && bytes[0] != subject.bytes[0]
                && bytes[0] != '*'
                && bytes[0] != '>';
    }

    /** The pattern for the subjects that both patterns match; null if there are none. */
    public @Nullable Subject intersect(Subject other) {
        byte[] common = Wildcards.intersection(bytes, other.bytes);
        return common == null || hasEmptyToken() || other.hasEmptyToken() ? null : new Subject(common);
    }

    /** Whether this is empty, begins or ends with a dot, or has two dots in a row. */
    public boolean hasEmptyToken() {
        byte before = '.';
        for (byte b : bytes) {
            if (b == '.' && before == '.') {
                return true;
            }
            before = b;
        }
        return before == '.';
    }

    /**
     * Whether a control line can carry this as one argument: it is not empty, and has no white space. A blank would shift the other arguments, and
     * a line end would let the rest pass as another operation. Every encoder of control lines checks this.
     */
    public boolean isOneArgument() {
        if (!isChecked && isOneArgument(bytes, 0, bytes.length)) {
            isChecked = true;
        }
        return isChecked;
    }

    static boolean isOneArgument(byte[] source, int from, int to) {
        for (int i = from; i < to; i++) {
            byte b = source[i];
            if (b <= ' ' && (b == ' ' || b == '\t' || b == '\r' || b == '\n')) {
                return false;
            }
        }
        return from < to;
    }

    /** Copies the bytes to {@code target}, which must have {@link #length} bytes of space from {@code offset}. */
    public void writeTo(byte[] target, int offset) {
        System.arraycopy(bytes, 0, target, offset, bytes.length);
    }

    /** End of the token that starts at {@code from}: the index of the next dot, or the length. */
    public int tokenEnd(int from) {
        return Wildcards.tokenEnd(bytes, from);
    }

    /** Whether the bytes from {@code from} (inclusive) to {@code to} (exclusive) are just this wildcard. */
    public boolean isToken(char wildcard, int from, int to) {
        return to - from == 1 && bytes[from] == wildcard;
    }

    /** The bytes themselves; never written to. */
    public byte[] array() {
        return bytes;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Subject that && Arrays.equals(bytes, that.bytes);
    }

    /** Randomly seeded, because clients choose subjects and subscription IDs, and hash collisions would make every map slow. */
    @Override
    public int hashCode() {
        int known = hash;
        if (known == 0) {
            known = TokenHash.of(bytes, 0, bytes.length);
            hash = known;
        }
        return known;
    }

    @Override
    public String toString() {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
