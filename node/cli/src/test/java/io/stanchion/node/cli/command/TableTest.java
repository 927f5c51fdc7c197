package io.stanchion.node.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class TableTest {
    private static String print(int terminalWidth) {
        Table table = new Table("CHANNEL", ":LAG", "CLIENTS");
        table.add("orders.europe.north", 7, "worker-1@a");
        table.add("bills", 1200, "w@b");
        StringWriter out = new StringWriter();
        table.print(new PrintWriter(out, true), terminalWidth);
        return out.toString();
    }

    @Test
    void shouldAlignNumbersToTheRight() {
        assertThat(print(0)).isEqualToNormalizingNewlines("""
            CHANNEL               LAG  CLIENTS
            orders.europe.north     7  worker-1@a
            bills                1200  w@b
            """);
    }

    @Test
    void shouldCutTheWidestColumnIfTheTerminalIsNarrow() {
        assertThat(print(32)).isEqualToNormalizingNewlines("""
            CHANNEL          LAG  CLIENTS
            orders.europe…     7  worker-1@a
            bills           1200  w@b
            """);
    }

    @Test
    void shouldSendNoControlCharactersOfClientsToTheTerminal() {
        Table table = new Table("CHANNEL");
        table.add("a\u001b[2J\nb\u009b");
        StringWriter out = new StringWriter();
        table.print(new PrintWriter(out, true), 0);
        assertThat(out.toString()).isEqualToNormalizingNewlines("CHANNEL\na\u00b7[2J b\u00b7\n");
        assertThat(TextWrapper.lines("one\rtwo", 80)).isEqualTo("one\u00b7two");
    }

    @Test
    void shouldBreakLinesBetweenWords() {
        assertThat(TextWrapper.lines("one two three", 8)).isEqualTo("one two\nthree");
        assertThat(TextWrapper.lines("after 41 s or 5 h", 9)).isEqualTo("after\n41 s or\n5 h");
        assertThat(TextWrapper.of(List.of("one", "two"))).isEqualTo("one\n\ntwo");
    }
}
