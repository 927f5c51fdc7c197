package io.stanchion.node.config.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.node.config.InvalidConfigException;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import io.stanchion.raftsm.model.limits.QualifiedPattern;
import io.stanchion.raftsm.model.limits.TierPolicy;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TieredStorageSettingsTest {
    private static NodeConfig load(String text) throws InvalidConfigException {
        return new ConfigLoader(ProgramName.STANCHION, name -> null)
                .loadText(List.of(), Path.of("test.conf"), text, List.of());
    }

    @Test
    void shouldFillMissingLimitsFromTheDefaultsAndNeverShowTheSecret() throws Exception {
        NodeConfig config = load("""
                tiered_storage {
                  url: "s3://bucket/a/b", access_key_id: hidden, secret_access_key: hidden
                  local_age: "1s", local_bytes: 1KB
                  channels { "orders.>": { local_bytes: 0 } }
                  streams { EVENTS: { local_age: "2s" } }
                }
                """);

        TierPolicy policy = config.tieredStorage().policy();
        assertThat(policy.ofChannel("orders.eu")).isEqualTo(new TierPolicy.Local(1_000_000_000, 0));
        assertThat(policy.streams())
                .containsEntry(QualifiedPattern.of("$G/EVENTS"), new TierPolicy.Local(2_000_000_000, 1024));
        assertThat(config.tieredStorage().storage().bucket()).isEqualTo("bucket");
        assertThat(config.tieredStorage().storage().prefix()).isEqualTo("a/b/");
        assertThat(config.report() + " " + config.tieredStorage())
                .contains("tiered_storage {")
                .doesNotContain("hidden");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            { local_bytes: 1GB } | set tiered_storage.url
            { url: "gs://bucket" } | s3://bucket/prefix
            { url: "s3://user:hidden@bucket" } | s3://bucket/prefix
            { url: "s3://bucket/../other" } | s3://bucket/prefix
            { url: "bucket/prefix" } | an absolute path
            { url: "/data/old" }, dir: "/data" | outside of the data directory
            { url: "s3://b", endpoint: "https://user:hidden@host" } | without a login
            { url: "s3://b", secret_access_key: hidden } | or neither
            { url: "s3://b", streams { "orders.>": {} } } | the name of a stream
            { url: "s3://b", channels { a: { max_age: 1 } } } | known are local_age, local_bytes
            { url: "s3://b" }, store: memory | set store to FILE
            """)
    void shouldNameTheRemedy(String block, String remedy) {
        assertThatThrownBy(() -> load("tiered_storage " + block))
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageContaining(remedy)
                .hasMessageNotContaining("hidden");
    }
}
