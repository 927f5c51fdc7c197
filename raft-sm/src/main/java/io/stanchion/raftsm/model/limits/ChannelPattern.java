package io.stanchion.raftsm.model.limits;

import io.stanchion.proto.Wildcards;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;

/**
 * A channel name, or a pattern in which {@code *} matches one token and {@code >} one or more final tokens. The natural
 * order is the order of precedence: token by token from the left, a literal comes before {@code *}, and {@code *}
 * before {@code >}.
 */
public final class ChannelPattern implements Comparable<ChannelPattern> {
    // The ranks of all that is not a character of a literal token
    private static final int END = -2;
    private static final int SEPARATOR = -1;
    private static final int ONE_TOKEN = Character.MAX_VALUE + 1;
    private static final int REST = Character.MAX_VALUE + 2;

    private final String text;
    private final byte[] utf8;

    private ChannelPattern(String text) {
        this.text = text;
        utf8 = text.getBytes(StandardCharsets.UTF_8);
    }

    public static ChannelPattern of(String text) {
        return new ChannelPattern(text);
    }

    /** Whether the text is a valid channel name, or a pattern that can match one. */
    public static boolean isValid(String text) {
        ChannelPattern pattern = of(text);
        return Wildcards.isPattern(pattern.utf8) && pattern.ranks().noneMatch(c -> c == '*' || c == '>' || c == '/');
    }

    /** Whether this pattern can match several channels. */
    public boolean isWildcard() {
        return ranks().anyMatch(rank -> rank == ONE_TOKEN || rank == REST);
    }

    public String text() {
        return text;
    }

    /** Whether this pattern matches every channel that {@code other} matches. A plain name matches itself. */
    public boolean covers(ChannelPattern other) {
        return Wildcards.covers(utf8, other.utf8);
    }

    /** Whether some channel name matches both patterns. */
    boolean overlaps(ChannelPattern other) {
        return Wildcards.intersection(utf8, other.utf8) != null;
    }

    @Override
    public int compareTo(ChannelPattern other) {
        int order = 0;
        for (int at = 0; order == 0 && at <= text.length(); at++) {
            order = Integer.compare(rankAt(at), other.rankAt(at));
        }
        return order;
    }

    private IntStream ranks() {
        return IntStream.range(0, text.length()).map(this::rankAt);
    }

    /** A character of a literal token is its own rank. */
    private int rankAt(int at) {
        if (at == text.length()) {
            return END;
        }
        char c = text.charAt(at);
        if ((c == '*' || c == '>') && isBoundary(at - 1) && isBoundary(at + 1)) {
            return c == '*' ? ONE_TOKEN : REST;
        }
        return c == '.' ? SEPARATOR : c;
    }

    private boolean isBoundary(int at) {
        return at < 0 || at == text.length() || text.charAt(at) == '.';
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ChannelPattern pattern && text.equals(pattern.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
