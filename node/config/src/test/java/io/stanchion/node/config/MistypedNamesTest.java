package io.stanchion.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MistypedNamesTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            log_fromat: json                                                        | log_format
            jetsream {}                                                             | jetstream
            streming { id: a }                                                      | streaming
            hb_intervall: 5s                                                        | hb_interval
            streaming { clutser {} }                                                | cluster
            jetstream { limits { bacth {} } }                                       | batch
            tls { cert_flie: a }                                                    | cert_file
            accounts { A { users: [{ user: a, permissions { publish { alow: a } } }] } } | allow
            leafnodes { remotes: [{ url: "nats://a", tls { ca_flie: a } }] }        | ca_file
            streaming { store_limits { channels { a { max_mgss: 1 } } } }           | max_msgs
            streaming { dead_letters: [{ max_deliverys: 5 }] }                      | max_deliveries
            """)
    void shouldSuggestAKeyAtAnyDepth(String text, String meant) {
        assertThat(ConfigFile.in(directory).problems(text))
                .anyMatch(problem -> problem.endsWith("; did you mean " + meant + "?"));
    }

    @ParameterizedTest
    @CsvSource({"--log-format=json, -log_format", "-prot, -port", "--confg, -config", "-sdv, -SDV"})
    void shouldSuggestAFlag(String flag, String meant) {
        assertThat(ConfigFile.in(directory).problems("", flag))
                .singleElement()
                .asString()
                .endsWith("; did you mean " + meant + "?");
    }

    @Test
    void shouldNotRepeatWhatMayBePartOfAPassword() {
        assertThat(ConfigFile.in(directory)
                        .problems("authorization { user: a, password: b,timeout7 c }")
                        .toString())
                .contains("did you mean timeout?")
                .doesNotContain("timeout7");
    }

    @Test
    void shouldSuggestTheKeyWithoutWhichABlockHasNoEffect() throws Exception {
        assertThat(ConfigFile.in(directory)
                        .load("cluster { rotues: [a] }")
                        .report()
                        .warnings())
                .anyMatch(warning -> warning.endsWith("did you mean routes?"));
    }
}
