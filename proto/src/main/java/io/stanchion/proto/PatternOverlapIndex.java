package io.stanchion.proto;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the patterns that overlap with other patterns. A search follows a trie up to its first wildcard, and then asks a
 * {@link PatternBitmapIndex}. Clients choose the patterns, so all searches of one index together may look up a limited number of tokens. Apply
 * decides by that count, so it is part of the data format. Not thread-safe.
 */
public final class PatternOverlapIndex {
    /** 20 to 60 ms on a slow core, and enough for 50 000 subjects that differ in their second token. */
    public static final int LOOKUPS_MAX = 160_000;

    /** This many characters count as one lookup. Reading them takes about as long as two. */
    private static final int CHARS_PER_LOOKUP = 64;

    /** In the order of their bits in the bitmaps. */
    private final List<String> patterns = new ArrayList<>();

    private final PatternBitmapIndex bitmaps = new PatternBitmapIndex();
    private final Node root = new Node();
    private final TokenView token = new TokenView();
    private long lookupsLeft = LOOKUPS_MAX;

    /** The tokens with which some patterns begin. */
    private static final class Node {
        private final Map<TokenView, Node> byLiteral = new HashMap<>(2);
        private @Nullable Node afterOneToken;
        private @Nullable Node afterRest;

        /** The pattern without further tokens. */
        private @Nullable String pattern;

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

        boolean isLeaf() {
            return byLiteral.isEmpty() && afterOneToken == null && afterRest == null;
        }

        static @Nullable String patternOf(@Nullable Node node) {
            return node == null ? null : node.pattern;
        }
    }

    public static PatternOverlapIndex of(List<String> patterns) {
        PatternOverlapIndex index = new PatternOverlapIndex();
        patterns.forEach(index::add);
        return index;
    }

    public void add(String given) {
        String pattern = load(given);
        String[] tokens = pattern.split("\\.", -1);
        Node node = root;
        for (String each : tokens) {
            node = node.childFor(each);
        }
        if (node.pattern == null) {
            node.pattern = pattern;
            patterns.add(pattern);
            bitmaps.add(tokens);
        }
    }

    /** Loads a pattern into the view, and returns it as the log would store it: half of a surrogate pair does not survive UTF-8. */
    private String load(String given) {
        if (token.load(given).isPatternAscii()) {
            return given;
        }
        String stored = ByteString.copyFromUtf8(given).toStringUtf8();
        token.load(stored);
        return stored;
    }

    /** The distinct patterns, in the order in which they were added. */
    public List<String> patterns() {
        return Collections.unmodifiableList(patterns);
    }

    /** Gives the following searches together this limit instead of {@link #LOOKUPS_MAX}. */
    public PatternOverlapIndex limitLookups(int lookups) {
        lookupsLeft = lookups;
        return this;
    }

    /** Whether the lookups are used up. A search that has found nothing proves nothing then. */
    public boolean isExhausted() {
        return lookupsLeft < 0;
    }

    public boolean overlapsAny(List<String> others) {
        return others.stream().anyMatch(other -> !findOverlap(other).isEmpty());
    }

    /** A pattern of this index that has a subject in common with the other one; empty if none was found. */
    public String findOverlap(String other) {
        lookupsLeft -= 1 + other.length() / CHARS_PER_LOOKUP;
        if (isExhausted()) {
            return "";
        }
        load(other);
        return Objects.requireNonNullElse(search(root, 0), "");
    }

    /**
     * Returns the result of the whole search, or null if it must continue in another branch.
     *
     * @param node its tokens overlap with the pattern in the view up to {@code start}; null if no pattern begins with them
     */
    private @Nullable String search(@Nullable Node node, int start) {
        if (node == null || node.isLeaf() || isExhausted()) {
            return null;
        }
        int length = token.moveTo(start).length();
        lookupsLeft -= 1 + length / CHARS_PER_LOOKUP;
        if (token.is('*') || token.is('>')) {
            return searchBitmaps();
        }
        // The recursion moves the view, so the literal must go first.
        boolean isLast = token.isLast();
        String found = Node.patternOf(node.afterRest);
        for (int i = 0; i < 2 && found == null; i++) {
            Node child = i == 0 ? node.byLiteral.get(token) : node.afterOneToken;
            found = isLast ? Node.patternOf(child) : search(child, start + length + 1);
        }
        return found;
    }

    private String searchBitmaps() {
        lookupsLeft -= 1 + Math.min(bitmaps.tokensMax(), token.patternLength() / 2);
        int first = bitmaps.overlapping(token).nextSetBit(0);
        return first < 0 ? "" : patterns.get(first);
    }
}
