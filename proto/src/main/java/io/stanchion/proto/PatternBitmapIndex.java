package io.stanchion.proto;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Compares a pattern with many others at once, by the rule of {@link Wildcards#overlap}. Each pattern has one bit in the bitmaps of each token
 * position. So one token is compared with 1 024 patterns in a few operations on 16 words, wherever their wildcards are. Not thread-safe.
 */
final class PatternBitmapIndex {
    private final List<Position> positions = new ArrayList<>();
    private final BitSet left = new BitSet();
    private int size;

    /** The patterns by their token at one position. */
    private static final class Position {
        private final BitSet withToken = new BitSet();
        private final BitSet withLiteral = new BitSet();
        private final Map<TokenView, BitSet> byLiteral = new HashMap<>();

        /** The patterns that match no longer subject. */
        private final BitSet ending = new BitSet();

        /** Caches {@link #withLiteralOtherThan}, because copying a bitmap takes longer than the rest of a comparison. */
        private final Map<TokenView, BitSet> othersByLiteral = new HashMap<>();

        void addLiteral(String token, int bit) {
            withLiteral.set(bit);
            byLiteral
                    .computeIfAbsent(TokenView.of(token), first -> new BitSet())
                    .set(bit);
            othersByLiteral.clear();
        }

        /** The caller must not change the result. */
        BitSet withLiteralOtherThan(TokenView token) {
            BitSet others = othersByLiteral.get(token);
            if (others == null) {
                BitSet same = byLiteral.get(token);
                if (same == null) {
                    return withLiteral;
                }
                others = (BitSet) withLiteral.clone();
                others.andNot(same);
                othersByLiteral.put(token.copy(), others);
            }
            return others;
        }
    }

    /** The n-th pattern gets bit n - 1. */
    void add(String[] tokens) {
        int bit = size++;
        while (positions.size() < tokens.length) {
            positions.add(new Position());
        }
        for (int i = 0; i < tokens.length; i++) {
            Position position = positions.get(i);
            position.withToken.set(bit);
            if (isLiteral(tokens, i)) {
                position.addLiteral(tokens[i], bit);
            }
        }
        positions.get(tokens.length - 1).ending.set(bit, !endsWithFullWildcard(tokens));
    }

    /** The number of tokens in the longest pattern. */
    int tokensMax() {
        return positions.size();
    }

    /**
     * The bits of the patterns that have a subject in common with that of this view. Moves it over at most {@link #tokensMax} tokens. The next
     * call overwrites the result.
     */
    BitSet overlapping(TokenView token) {
        left.set(0, size);
        int start = 0;
        for (int i = 0; i < positions.size() && !left.isEmpty(); i++) {
            Position position = positions.get(i);
            if (start > token.patternLength()) {
                left.andNot(position.withToken);
                break;
            }
            if (!token.moveTo(start).isLast()) {
                left.andNot(position.ending);
            } else if (token.is('>')) {
                break;
            }
            if (!token.is('*')) {
                left.andNot(position.withLiteralOtherThan(token));
            }
            start += token.length() + 1;
        }
        return left;
    }

    private static boolean isLiteral(String[] tokens, int i) {
        return !tokens[i].equals("*") && !(i == tokens.length - 1 && endsWithFullWildcard(tokens));
    }

    private static boolean endsWithFullWildcard(String[] tokens) {
        return tokens[tokens.length - 1].equals(">");
    }
}
