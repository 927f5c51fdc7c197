package io.stanchion.node.config.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.config.InvalidConfigException;
import io.stanchion.node.config.ProgramName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartitionSettingsTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "a.>": {}                 |                                                                    |
                                      |                                                                    | no configured channel
            "a b": {}                 |                                                                    | remove the blanks
            "a.>": {}                 | dead_letters: [{ max_deliveries: 3 }]                              | channel "dead.a.>" is not in this partition
            "a.>": {}, "dead.a.>": {} | dead_letters: [{ max_deliveries: 3 }]                              |
            "a.>": {}, "dead.a.b": {} | dead_letters: [{ channel: "*.b", max_deliveries: 3 }]              |
            "a.>": {}                 | dead_letters: [{ max_deliveries: 3, to: "a.dead" }]                |
            "a.>": {}                 | dead_letters: [{ max_deliveries: 3, to: "b" }]                     | channel "b" is not in this partition
            "a.>": {}                 | dead_letters: [{ channel: "b", max_deliveries: 3 }]                |
            "a.>": {}                 | dead_letters: [{ channel: "a.>", max_deliveries: 0 }, { max_deliveries: 3 }] |
            "a.>": {}                 | nats_server_url: "nats://x", cluster { allow_add_remove_node: true } | every partition would obey
            """)
    void shouldRefuseWhatDoesNotFitTheChannelsOfThePartition(String channels, String other, String error)
            throws IOException {
        String text = "streaming {\n partitioning: true\n store_limits { channels { %s } }\n %s\n}\n"
                .formatted(channels == null ? "" : channels + ", ", other == null ? "" : other);

        String errors = errorsOf(Files.writeString(directory.resolve("partition.conf"), text));

        if (error == null) {
            assertThat(errors).isEmpty();
        } else {
            assertThat(errors).contains(error);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            account: A, more_accounts: [B]          | streaming in one account
            cluster { allow_add_remove_node: true } | every partition would obey
            """)
    void shouldRefuseWhatDoesNotWorkBetweenLinkedPartitions(String setting, String error) throws IOException {
        String text = """
                accounts { A {}, B {} }
                leafnodes { port: 7422 }
                streaming { partitioning: true, store_limits { channels { a: {} } }, %s }
                """.formatted(setting);

        assertThat(errorsOf(Files.writeString(directory.resolve("partition.conf"), text)))
                .contains(error);
    }

    private static String errorsOf(Path file) {
        try {
            new ConfigLoader(ProgramName.STANCHION).load("-c", file.toString());
            return "";
        } catch (InvalidConfigException e) {
            return String.join("\n", e.errors());
        }
    }
}
