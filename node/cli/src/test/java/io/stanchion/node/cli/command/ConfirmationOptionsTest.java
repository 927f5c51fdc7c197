package io.stanchion.node.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class ConfirmationOptionsTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private boolean obtain(ConfirmationOptions.Terminal terminal, String... options) throws IOException {
        ConfirmationOptions confirmation = new ConfirmationOptions(terminal);
        CommandLine line =
                new CommandLine(confirmation).setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
        line.parseArgs(options);
        return confirmation.obtain(line, "This deletes everything.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"y", "Yes "})
    void shouldContinueIfTheOperatorAgrees(String answer) throws IOException {
        assertThat(obtain(question -> Optional.of(answer))).isTrue();
        assertThat(err.toString()).contains("This deletes everything.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "n", "yesterday"})
    void shouldStopAtAnyOtherAnswer(String answer) {
        assertThatThrownBy(() -> obtain(question -> Optional.of(answer))).hasMessage("nothing was changed");
    }

    @Test
    void shouldNeedYesWithoutATerminal() throws IOException {
        assertThatThrownBy(() -> obtain(question -> Optional.empty())).hasMessageContaining("add --yes");
        assertThat(obtain(question -> Optional.empty(), "--yes")).isTrue();
    }

    @Test
    void shouldNeverContinueInADryRun() throws IOException {
        assertThat(obtain(question -> Optional.of("y"), "--dry-run", "--yes")).isFalse();
        assertThat(out.toString()).contains("This deletes everything.", "nothing was changed");
    }
}
