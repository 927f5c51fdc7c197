package io.stanchion.node.cli.command;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Prints rows under a heading, each column as wide as its longest cell. Text is cut only if a terminal is too narrow for it. */
final class Table {
    /** The launcher sets it to the width of the terminal, if there is one. */
    private static final String WIDTH_PROPERTY = "stanchion.columns";

    private static final int CUT_WIDTH_MIN = 12;
    private static final String GAP = "  ";

    private final List<String[]> rows = new ArrayList<>();

    /** @param heading a colon before a name aligns the column to the right, as numbers are */
    Table(String... heading) {
        rows.add(heading);
    }

    void add(Object... cells) {
        rows.add(Arrays.stream(cells).map(Table::cell).toArray(String[]::new));
    }

    private static String cell(Object content) {
        return TerminalSanitizer.of(String.valueOf(content)).replace('\n', ' ');
    }

    void print(PrintWriter out) {
        print(out, terminalWidth(0));
    }

    /** @param otherwise if the output goes to a file, or to a terminal that reports no size */
    static int terminalWidth(int otherwise) {
        int width = Integer.getInteger(WIDTH_PROPERTY, 0);
        return width > 0 ? width : otherwise;
    }

    /** @param terminalWidth 0 for any */
    void print(PrintWriter out, int terminalWidth) {
        String[] heading = rows.get(0).clone();
        boolean[] isRight = new boolean[heading.length];
        for (int i = 0; i < heading.length; i++) {
            isRight[i] = heading[i].startsWith(":");
            heading[i] = heading[i].substring(isRight[i] ? 1 : 0);
        }
        rows.set(0, heading);
        int[] widths = widths(heading.length);
        if (terminalWidth > 0) {
            narrow(widths, terminalWidth);
        }
        for (String[] row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < row.length; i++) {
                String cell = cut(row[i], widths[i]);
                String blanks = " ".repeat(widths[i] - cell.length());
                line.append(i == 0 ? "" : GAP).append(isRight[i] ? blanks + cell : cell + blanks);
            }
            out.println(line.toString().stripTrailing());
        }
    }

    private int[] widths(int columns) {
        return IntStream.range(0, columns)
                .map(i -> rows.stream().mapToInt(row -> row[i].length()).max().orElse(0))
                .toArray();
    }

    /** Shrinks the widest columns. */
    private static void narrow(int[] widths, int terminalWidth) {
        int excess = Arrays.stream(widths).sum() + GAP.length() * (widths.length - 1) - terminalWidth;
        while (excess > 0) {
            int widest = 0;
            for (int i = 1; i < widths.length; i++) {
                widest = widths[i] > widths[widest] ? i : widest;
            }
            if (widths[widest] <= CUT_WIDTH_MIN) {
                return; // the terminal wraps the lines
            }
            widths[widest]--;
            excess--;
        }
    }

    private static String cut(String cell, int width) {
        return cell.length() <= width ? cell : cell.substring(0, width - 1) + "…";
    }
}
