package io.stanchion.node.cli.command;

import java.util.List;
import java.util.stream.Collectors;

/** Breaks sentences into lines that are easy to read. */
final class TextWrapper {
    private static final int WIDTH = 100;

    /** A number stays on the line of its unit. */
    private static final String BLANK = " (?!(?<=\\d )(?:s|min|h|days)\\b)";

    private TextWrapper() {}

    /** The paragraphs, with an empty line between two of them. */
    static String of(List<String> paragraphs) {
        int width = Math.min(WIDTH, Table.terminalWidth(WIDTH));
        return paragraphs.stream().map(text -> lines(text, width)).collect(Collectors.joining("\n\n"));
    }

    static String lines(String text, int width) {
        StringBuilder lines = new StringBuilder();
        int column = 0;
        for (String word : TerminalSanitizer.of(text).split(BLANK, -1)) {
            if (column > 0 && column + 1 + word.length() > width) {
                lines.append('\n');
                column = 0;
            } else if (column > 0) {
                lines.append(' ');
                column++;
            }
            lines.append(word);
            column += word.length();
        }
        return lines.toString();
    }
}
