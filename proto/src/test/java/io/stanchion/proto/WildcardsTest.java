package io.stanchion.proto;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WildcardsTest {

    @ParameterizedTest
    @CsvSource({
        "a.1.x, a.2.x, a.*.x",
        "a.*.x, a.3.x, a.*.x",
        "a.b, a.b.c, a.>",
        "a.b.c, a.b, a.>",
        "a.b.>, c.b.d, *.b.>",
        "a.b.>, a, >",
        "a.very-long, a.very-long, a.>"
    })
    void shouldWidenAPatternAsLittleAsItsLengthAllows(String pattern, String subject, String wider) {
        assertThat(Wildcards.widen(ByteString.copyFromUtf8(pattern), ByteString.copyFromUtf8(subject), 8)
                        .toStringUtf8())
                .isEqualTo(wider);
    }
}
