package io.stanchion.node.cli.command;

import io.stanchion.node.admin.HumanFormat;
import java.util.stream.Stream;

/** The cells and headings that the lists of channels and of streams have in common. */
final class TableCells {
    static final String NONE = "-";

    private TableCells() {}

    /** A table of channels or streams. */
    static Table storageTable(String name, String... more) {
        return table(Stream.of(name, ":MESSAGES", ":SIZE", ":FIRST", ":LAST", ":LAST MESSAGE"), more);
    }

    /** A table of durables or consumers. */
    static Table progressTable(String source, String name, String... more) {
        return table(
                Stream.of(
                        source,
                        name,
                        ":LAG",
                        ":OLDEST",
                        ":UNACKED",
                        ":NO ACK FOR",
                        ":REDELIVERED",
                        ":EXHAUSTED",
                        "CLIENTS"),
                more);
    }

    private static Table table(Stream<String> common, String... more) {
        return new Table(Stream.concat(common, Stream.of(more)).toArray(String[]::new));
    }

    static String sequence(long sequence) {
        return sequence == 0 ? NONE : Long.toString(sequence);
    }

    static String duration(boolean isKnown, long millis) {
        return isKnown ? HumanFormat.duration(millis) : NONE;
    }

    static String ago(boolean isKnown, long millis) {
        return isKnown ? HumanFormat.duration(millis) + " ago" : NONE;
    }
}
