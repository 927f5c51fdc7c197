package io.stanchion.node.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SubsPendingRowsTest {
    private final SubsPendingRows rows = new SubsPendingRows();

    private static byte[] json(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void shouldSubtractAcksInAnyOrderOfTheRows() throws IOException {
        rows.add(0, 4, json("null"), json("[3,1]"));
        rows.add(0, 3, json("[3,1,2]"), null);
        rows.add(9, 0, null, json(""));

        assertThat(rows.pending()).hasToString("2,9");
        assertThat(rows.lastSent()).isEqualTo(9);
    }

    @ParameterizedTest
    @ValueSource(strings = {"[1,2", "[\"a\"]", "[-1]"})
    void shouldRefuseWhatIsNoArrayOfSequences(String text) {
        assertThatThrownBy(() -> rows.add(0, 0, json(text), null)).isInstanceOf(IOException.class);
    }
}
