package io.stanchion.node.config.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.node.config.type.InvalidValueException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BasePathTypeTest {
    @ParameterizedTest
    @CsvSource({"'', ''", "/, ''", "nats, /nats", "/a//b/, /a/b"})
    void shouldNormalizeAsNatsServerDoes(String text, String path) throws InvalidValueException {
        assertThat(new BasePathType().parse(text)).isEqualTo(path);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/a/..", "/a?b", "/\"><script>"})
    void shouldRefuseWhatIsNotAPlainPath(String text) {
        assertThatThrownBy(() -> new BasePathType().parse(text)).hasMessageContaining("must be a path");
    }
}
