package io.stanchion.proto;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the patterns that overlap with other patterns. A search follows a trie up to its first wildcard. A {@link PatternBitmapIndex} then tells
 * which of the patterns below that node overlap. Clients choose the patterns, so all searches of one set together have a limited
 * number of steps, and optionally of token lookups. Not thread-safe.
 */
public final class PatternOverlapIndex {
    /** A step stands for one byte of a pattern. Apply decides by the count, so changing it or this limit needs a new feature level. */
    private static final long STEPS_MAX = 32_000_000;

    private static final int LOOKUP_STEPS = 32;

    /** This many characters count as one lookup. Reading them takes about as long as two. */
    private static final int CHARS_PER_LOOKUP = 64;

    private static final Comparator<Pattern> BY_TEXT = Comparator.comparing(pattern -> pattern.text);

    private final PatternBitmapIndex bitmaps = new PatternBitmapIndex();
    private final Node root = new Node();
    private final TokenView token = new TokenView();
    private long steps;
    private long lookupsLeft = Long.MAX_VALUE;

    /** The tokens with which some patterns begin. */
    private static final class Node {
        private final Map<TokenView, Node> byLiteral = new HashMap<>(2);
        private @Nullable Node afterOneToken;
        private @Nullable Node afterRest;

        /** The patterns with further tokens. */
        private final List<Pattern> longer = new ArrayList<>(1);

        /** The pattern without further tokens; empty if there is none. */
        private String text = "";

        private long longerBytes;

        void addLonger(Pattern pattern) {
            longer.add(pattern);
            longerBytes += pattern.bytes;
        }

        /** The order decides whether an overlap is found before the steps are used up. A search without any overlap needs no order. */
        List<Pattern> sortedLonger() {
            longer.sort(BY_TEXT);
            return longer;
        }

        Node childFor(String token) {
            if (token.equals("*")) {
                afterOneToken = Objects.requireNonNullElseGet(afterOneToken, Node::new);
                return afterOneToken;
            } else if (token.equals(">")) {
                afterRest = Objects.requireNonNullElseGet(afterRest, Node::new);
                return afterRest;
            }
            return byLiteral.computeIfAbsent(TokenView.of(token), first -> new Node());
        }

        static String textOf(@Nullable Node node) {
            return node == null ? "" : node.text;
        }
    }

    private final class Pattern {
        private final String text;
        private final int bytes;

        /** In the bitmaps, for a pattern of this set. */
        private int bit;

        /** Computed on demand, because most searches end before they reach a wildcard. Valid until the next search. */
        private @Nullable BitSet overlapping;

        /** Also loads the text into the view, for a search. */
        Pattern(String given) {
            if (token.load(given).isPatternAscii()) {
                text = given;
                bytes = given.length();
            } else {
                ByteString utf8 = ByteString.copyFromUtf8(given);
                text = utf8.toStringUtf8(); // half of a surrogate pair does not survive the log
                bytes = utf8.size();
                token.load(text);
            }
        }

        BitSet overlapping() {
            BitSet known = overlapping;
            if (known == null) {
                lookupsLeft -= 1 + Math.min(bitmaps.tokensMax(), text.length() / 2);
                known = bitmaps.overlapping(token);
                overlapping = known;
            }
            return known;
        }
    }

    public static PatternOverlapIndex of(List<String> patterns) {
        PatternOverlapIndex set = new PatternOverlapIndex();
        patterns.forEach(set::add);
        return set;
    }

    public void add(String text) {
        Pattern pattern = new Pattern(text);
        List<Node> path = new ArrayList<>();
        Node node = root;
        String[] tokens = pattern.text.split("\\.", -1);
        for (String each : tokens) {
            path.add(node);
            node = node.childFor(each);
        }
        if (node.text.isEmpty()) {
            node.text = pattern.text;
            pattern.bit = bitmaps.add(tokens);
            path.forEach(before -> before.addLonger(pattern));
        }
    }

    /**
     * Limits how many tokens the following searches look up together. The steps alone do not bound the time well, because a token of one byte
     * takes as long as one of twenty. Apply decides by this count, too.
     */
    public PatternOverlapIndex limitLookups(long lookups) {
        lookupsLeft = lookups;
        return this;
    }

    /** Whether the steps or the lookups are used up. A search that has found nothing proves nothing then. */
    public boolean isExhausted() {
        return steps > STEPS_MAX || lookupsLeft < 0;
    }

    public boolean overlapsAny(List<String> others) {
        return others.stream().anyMatch(other -> !findOverlap(other).isEmpty());
    }

    /** A pattern of this set that has a subject in common with the other one; empty if none was found. */
    public String findOverlap(String other) {
        steps += other.length();
        lookupsLeft -= 1 + other.length() / CHARS_PER_LOOKUP;
        return isExhausted() ? "" : search(root, 0, new Pattern(other), 0);
    }

    /**
     * @param node its tokens overlap with the other pattern up to {@code start}; null if no pattern begins with them
     * @param prefixLength of these tokens with their dots
     */
    private String search(@Nullable Node node, int prefixLength, Pattern other, int start) {
        steps += LOOKUP_STEPS + prefixLength;
        if (node == null || node.longer.isEmpty() || isExhausted()) {
            return "";
        }
        int length = token.moveTo(start).length();
        steps += length;
        lookupsLeft -= 1 + length / CHARS_PER_LOOKUP;
        if (token.is('*') || token.is('>')) {
            return compareAll(node, other);
        }
        // The recursion moves the view, so the literal must go first.
        boolean isLast = token.isLast();
        String found = Node.textOf(node.afterRest);
        for (int i = 0; i < 2 && found.isEmpty(); i++) {
            Node child = i == 0 ? node.byLiteral.get(token) : node.afterOneToken;
            int ownLength = i == 0 ? length : 1;
            found = isLast
                    ? Node.textOf(child)
                    : search(child, prefixLength + ownLength + 1, other, start + length + 1);
        }
        return found;
    }

    /** Counts the steps of comparing the patterns one by one, up to the first that overlaps. */
    private String compareAll(Node node, Pattern other) {
        BitSet overlapping = other.overlapping();
        if (overlapping.isEmpty()) {
            steps += node.longerBytes + (long) node.longer.size() * other.bytes;
            return "";
        }
        for (Pattern own : node.sortedLonger()) {
            if (isExhausted()) {
                break;
            } else if (overlapping.get(own.bit)) {
                return own.text;
            }
            steps += own.bytes + other.bytes;
        }
        return "";
    }
}
