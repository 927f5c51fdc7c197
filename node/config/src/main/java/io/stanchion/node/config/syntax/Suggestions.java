package io.stanchion.node.config.syntax;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Suggests the intended word for a misspelled one. */
public final class Suggestions {
    /** Shorter words are similar to too many others. */
    private static final int LETTERS_MIN = 3;

    /** One edit is allowed per this many letters. */
    private static final int LETTERS_PER_EDIT = 3;

    private static final int EDITS_MAX = 2;

    private Suggestions() {}

    /** The command, flag or key that was probably meant: the closest one regardless of case, or else the shortest that begins with the word. */
    public static Optional<String> intended(String word, List<String> known) {
        String folded = word.toLowerCase(Locale.ROOT);
        return known.stream()
                .filter(word::equalsIgnoreCase)
                .findFirst()
                .or(() -> nearest(folded, known))
                .or(() -> known.stream()
                        .filter(name -> folded.length() >= LETTERS_MIN && name.startsWith(folded))
                        .min(Comparator.comparingInt(String::length)));
    }

    /** {@code ; did you mean port?} to end an error message with; empty if no name is similar. It never repeats the word. */
    public static String hint(String word, List<String> known) {
        return intended(word, known).map(name -> "; " + question(name)).orElse("");
    }

    public static String question(String name) {
        return "did you mean " + name + "?";
    }

    /** The closest known word; empty if none is similar. */
    public static Optional<String> nearest(String word, List<String> known) {
        int editsMax = Math.min(EDITS_MAX, word.length() / LETTERS_PER_EDIT);
        return known.stream()
                .filter(name -> name.length() >= LETTERS_MIN)
                .filter(name -> Math.abs(name.length() - word.length()) <= editsMax) // spares most comparisons
                .filter(name -> editDistance(name, word) <= editsMax)
                .min(Comparator.comparingInt(name -> editDistance(name, word)));
    }

    /** The edit distance: the number of substitutions, insertions, deletions and transpositions of adjacent letters. */
    private static int editDistance(String from, String to) {
        int[][] counts = new int[from.length() + 1][to.length() + 1];
        for (int i = 0; i <= from.length(); i++) {
            for (int j = 0; j <= to.length(); j++) {
                counts[i][j] = i == 0 || j == 0 ? i + j : editDistance(from, i, to, j, counts);
            }
        }
        return counts[from.length()][to.length()];
    }

    private static int editDistance(String from, int i, String to, int j, int[][] counts) {
        boolean same = from.charAt(i - 1) == to.charAt(j - 1);
        int least = Math.min(counts[i - 1][j - 1] + (same ? 0 : 1), 1 + Math.min(counts[i - 1][j], counts[i][j - 1]));
        boolean exchanged =
                i > 1 && j > 1 && from.charAt(i - 1) == to.charAt(j - 2) && from.charAt(i - 2) == to.charAt(j - 1);
        return exchanged ? Math.min(least, 1 + counts[i - 2][j - 2]) : least;
    }
}
