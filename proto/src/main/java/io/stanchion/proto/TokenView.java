package io.stanchion.proto;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One token of a pattern, as a key for hash maps. A search moves one view from token to token, and so copies none. A view that is stored in a map
 * must not move. Not thread-safe.
 *
 * <p>The hash differs between replicas, so apply must not iterate over such a map.
 */
final class TokenView {
    /** Without C2, reading an array is faster than reading a string. */
    private char[] pattern = {};

    private int patternLength;
    private int start;
    private int end;
    private int hash;

    /** @param token without dots */
    static TokenView of(String token) {
        return new TokenView().load(token).moveTo(0);
    }

    /** Replaces the pattern. The view has no token until it is moved. */
    TokenView load(String text) {
        patternLength = text.length();
        if (pattern.length < patternLength) {
            pattern = new char[patternLength];
        }
        text.getChars(0, patternLength, pattern, 0);
        return this;
    }

    boolean isPatternAscii() {
        char[] chars = pattern;
        int bits = 0;
        for (int i = patternLength - 1; i >= 0; i--) {
            bits |= chars[i];
        }
        return bits <= Byte.MAX_VALUE;
    }

    int patternLength() {
        return patternLength;
    }

    /** @param at the index at which the token begins */
    TokenView moveTo(int at) {
        int dot = at;
        while (dot < patternLength && pattern[dot] != '.') {
            dot++;
        }
        start = at;
        end = dot;
        hash = TokenHash.of(pattern, at, dot);
        return this;
    }

    TokenView copy() {
        return of(new String(pattern, start, length()));
    }

    int length() {
        return end - start;
    }

    boolean isLast() {
        return end == patternLength;
    }

    boolean is(char wildcard) {
        return length() == 1 && pattern[start] == wildcard;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TokenView view
                && Arrays.equals(pattern, start, end, view.pattern, view.start, view.end);
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
