package io.stanchion.proto;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the patterns that overlap with other patterns. They are in a trie, so the tokens before the first wildcard select the few that must be
 * compared. Tokens are compared as numbers, whatever their length. Clients choose the patterns, so all searches of one set together have a limited
 * number of steps. Not thread-safe.
 */
public final class PatternOverlapIndex {
    /** A step stands for one byte of a pattern. Apply decides by the count, so changing it or this limit needs a new feature level. */
    private static final long STEPS_MAX = 32_000_000;

    private static final int LOOKUP_STEPS = 32;

    private static final Comparator<Pattern> BY_TEXT = Comparator.comparing(pattern -> pattern.text);

    // The numbers of the wildcards, and of all tokens that no pattern of this set has
    private static final int ONE_TOKEN = -1;
    private static final int REST = -2;
    private static final int UNKNOWN = -3;

    private final Map<String, Integer> numbers = new HashMap<>();
    private final Node root = new Node();
    private long steps;

    /** The tokens with which some patterns begin. */
    private static final class Node {
        private final Map<String, Node> children = new HashMap<>(2);

        /** The patterns with further tokens. */
        private final List<Pattern> longer = new ArrayList<>(1);

        /** The pattern without further tokens; empty if there is none. */
        private String text = "";

        private boolean isSorted;

        /** Keeps a sorted list sorted, because a caller may search after each pattern that it adds. */
        void addLonger(Pattern pattern) {
            int found = isSorted ? Collections.binarySearch(longer, pattern, BY_TEXT) : longer.size();
            longer.add(found < 0 ? -found - 1 : found, pattern);
        }

        /** The order decides whether an overlap is found before the steps are used up. */
        List<Pattern> sortedLonger() {
            if (!isSorted) {
                longer.sort(BY_TEXT);
                isSorted = true;
            }
            return longer;
        }

        String textAfter(String token) {
            Node child = children.get(token);
            return child == null ? "" : child.text;
        }
    }

    private final class Pattern {
        private final String text;
        private final int bytes;

        /** Most searches end after a few tokens, and never need them. */
        private int @Nullable [] tokens;

        Pattern(String given) {
            ByteString utf8 = ByteString.copyFromUtf8(given);
            text = utf8.toStringUtf8(); // half of a surrogate pair does not survive the log
            bytes = utf8.size();
        }

        int[] tokens() {
            int[] known = tokens;
            if (known == null) {
                known = numbersOf(text);
                tokens = known;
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
        for (String token : pattern.text.split("\\.", -1)) {
            numbers.putIfAbsent(token, numbers.size());
            path.add(node);
            node = node.children.computeIfAbsent(token, first -> new Node());
        }
        if (node.text.isEmpty()) {
            node.text = pattern.text;
            path.forEach(before -> before.addLonger(pattern));
        }
    }

    private int[] numbersOf(String pattern) {
        String[] tokens = pattern.split("\\.", -1);
        int[] found = new int[tokens.length];
        for (int i = 0; i < tokens.length; i++) {
            found[i] = tokens[i].equals("*") ? ONE_TOKEN : numbers.getOrDefault(tokens[i], UNKNOWN);
        }
        if (tokens[tokens.length - 1].equals(">")) {
            found[tokens.length - 1] = REST;
        }
        return found;
    }

    /** Whether the steps are used up. A search that has found nothing proves nothing then. */
    public boolean isExhausted() {
        return steps > STEPS_MAX;
    }

    public boolean overlapsAny(List<String> others) {
        return others.stream().anyMatch(other -> !findOverlap(other).isEmpty());
    }

    /** A pattern of this set that has a subject in common with the other one; empty if none was found. */
    public String findOverlap(String other) {
        steps += other.length();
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
        int dot = other.text.indexOf('.', start);
        String token = other.text.substring(start, dot < 0 ? other.text.length() : dot);
        steps += token.length();
        if (token.equals("*") || token.equals(">")) {
            return compareAll(node.sortedLonger(), other);
        }
        String found = node.textAfter(">");
        for (int i = 0; i < 2 && found.isEmpty(); i++) {
            String own = i == 0 ? token : "*";
            found = dot < 0
                    ? node.textAfter(own)
                    : search(node.children.get(own), prefixLength + own.length() + 1, other, dot + 1);
        }
        return found;
    }

    private String compareAll(List<Pattern> patterns, Pattern other) {
        int[] tokens = other.tokens();
        for (Pattern own : patterns) {
            if (isExhausted()) {
                break;
            } else if (overlap(own.tokens(), tokens)) {
                return own.text;
            }
            steps += own.bytes + other.bytes;
        }
        return "";
    }

    /** {@link Wildcards#overlap} for numbered tokens. A search may compare millions of tokens on the apply thread, and bytes take longer. */
    private static boolean overlap(int[] one, int[] other) {
        for (int i = 0; i < one.length && i < other.length; i++) {
            if (one[i] == REST || other[i] == REST) {
                return true;
            } else if (one[i] != other[i] && one[i] != ONE_TOKEN && other[i] != ONE_TOKEN) {
                return false;
            }
        }
        return one.length == other.length;
    }
}
