package io.stanchion.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.config.syntax.Sizes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SizesTest {
    @ParameterizedTest
    @CsvSource({"0, 0 B", "1023, 1023 B", "1024, 1.00 KB", "1536, 1.50 KB", "1048576, 1.00 MB", "1024000000, 976.56 MB"
    })
    void shouldWriteSizesAsTheReferenceDoes(long bytes, String expected) {
        assertThat(Sizes.printRounded(bytes)).isEqualTo(expected);
    }
}
