package io.stanchion.node.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

class ProgressPrinterTest {
    @Test
    void shouldShowBytesIfAStepKnowsThemAndOtherwiseTheTime() {
        StringWriter err = new StringWriter();
        try (ProgressPrinter progress = new ProgressPrinter(new PrintWriter(err))) {
            LongConsumer onRead = progress.begin("copying", 4_000_000);
            onRead.accept(400_000);
            onRead.accept(600_000);
            progress.print();
            progress.begin("opening", 0);
            progress.print();
        }

        assertThat(err.toString().lines())
                .containsSubsequence("copying (4.0 MB)", "copying: 1.0 MB of 4.0 MB (25 %)", "opening")
                .anyMatch(line -> line.matches("opening: .* so far"));
    }
}
