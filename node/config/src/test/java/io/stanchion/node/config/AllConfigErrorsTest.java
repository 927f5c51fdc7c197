package io.stanchion.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All errors of a file are reported at once, each error once, and without follow-up errors. */
class AllConfigErrorsTest {
    @TempDir
    private Path directory;

    private ConfigFile file;

    @BeforeEach
    void setUp() {
        file = ConfigFile.in(directory);
    }

    @Test
    void shouldReportAllFaultsOfAFile() {
        assertThat(file.problems("""
                        port: 99999
                        ping_interval: 5 parsecs
                        dri: data
                        mqtt { port: 1883 }
                        max_payload: 1MB, max_pending: 1KB
                        lame_duck_grace_period: 10, lame_duck_duration: "2s"
                        streaming {
                          hb_fail_count
                          store: tape
                          store_limits { max_age: soon; channels { "a..b": {}, c: { mm: x, many: 1 } } }
                          cluster { node_id: d, peers: ["a=10.0.0.1:6222" "b=x", "a b=c:1", "a=10.0.0.1:6222"] }
                        }
                        """))
                .extracting(problem -> problem.substring(0, problem.indexOf(' ', problem.indexOf(' ') + 18)))
                .containsExactlyInAnyOrder(
                        "1:7: port: must be a port",
                        "2:18: expected the end of",
                        "3:1: unknown field \"dri\";",
                        "4:14: mqtt: MQTT clients",
                        "5:32: max_pending: must",
                        "6:25: lame_duck_grace_period:",
                        "8:3: this key has no value;",
                        "9:10: streaming.store: unknown",
                        "10:27: streaming.store_limits.max_age:",
                        "10:44: streaming.store_limits.channels:",
                        "10:65: streaming.store_limits.channels:",
                        "10:68: streaming.store_limits.channels:",
                        "11:51: put a comma between",
                        "11:51: streaming.cluster.peers:",
                        "11:58: streaming.cluster.peers:");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            port: "abc"                              | 1:7: port: must be a port from -1 (any free one) to 65535, not "abc"
            port: [1]                                | 1:7: port: must be a port from -1 (any free one) to 65535, not a list
            server_name { a: 1 }                     | 1:13: server_name: must be text, not a block in { }
            debug: maybe                             | 1:8: debug: must be true or false, not "maybe"
            listen: "nats://me:pw@0.0.0.0"           | 1:9: listen: must be "host:port" or a port, not "********@0.0.0.0"
            streaming: 5                             | 1:12: streaming: must be a block in { }, not text
            streaming { store_limits { MANY: 5 } }   | 1:28: unknown field "MANY"; remove it, or correct its name
            streaming { dri: data }                  | 1:13: unknown field "dri"; did you mean dir?
            max_paylaod: 5                           | 1:1: unknown field "max_paylaod"; did you mean max_payload?
            mx: 5                                    | 1:1: unknown field "mx"; remove it, or correct its name
            port: 4222 http: 8222                    | 1:12: expected the end of the line; put a comma between two entries, and a unit directly after a whole number (of a duration: ns, us, ms, s, m, h; of a size: k, m, g, t (times 1000) and kb, mb, gb, tb (times 1024))
            } port: 1                                | 1:1: a key must stand here
            server_name: "abc                        | 1:14: this quote is never closed
            streaming { id: a                        | 1:11: this block has no closing }
            streaming { cluster { peers: [           | 1:30: this list has no closing ]
            include more.conf                        | 1:1: cannot read the included file DIRECTORY/more.conf: no such file
            include node.conf                        | 1:1: the file DIRECTORY/node.conf includes itself
            """)
    void shouldSayOnceWhatIsWrong(String text, String problem) {
        assertThat(file.problems(text)).containsExactly(problem.replace("DIRECTORY", directory.toString()));
    }

    @Test
    void shouldNotComplainOfWhatIsMissingBehindAQuoteWithoutEnd() {
        assertThat(file.problems("streaming { cluster { node_id: \"a\n peers: [] } }"))
                .containsExactly("1:32: this quote is never closed");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            node_id: a, peers: ["b", "c"] |                                                     | "a=a:6222", "b=b:6222", "c=c:6222"
            node_id: a, peers: [b, c]     | cluster { routes: ["nats://c.lan:1", "nats://b.lan:1"] } | "a=a:6222", "b=b.lan:6222", "c=c.lan:6222"
            node_id: a, peers: [b, c]     | cluster { routes: ["nats://u:p@10.0.0.2:1", "nats://10.0.0.3:1"] } | "a=a:6222", "b=10.0.0.2:6222", "c=10.0.0.3:6222"
            node_id: b, peers: [a, b, c]  | cluster { routes: ["nats://x:1", "nats://y:1", "nats://z:1"] } | "a=x:6222", "b=y:6222", "c=z:6222"
            node_id: a, peers: [b, c]     | cluster { routes: ["nats://127.0.0.1:6001", "nats://127.0.0.1:6002"] } | "a=127.0.0.1:6222", "b=127.0.0.1:6224", "c=127.0.0.1:6226"
            """)
    void shouldShowThePeersAsTheyHaveToBe(String cluster, String routes, String peers) throws Exception {
        String text = (routes == null ? "" : routes) + "\nstreaming { cluster { %s } }";
        String before =
                "the address of each node is missing. Write the same line on all nodes, and check which address is whose: ";

        List<String> problems = file.problems(text.formatted(cluster));
        String problem = problems.get(0);

        assertThat(problem).endsWith(before + "peers: [" + peers + "]");
        String line = problem.substring(problem.lastIndexOf("peers: ["));
        String secret = problems.stream()
                .filter(other -> other.contains("secret: \""))
                .map(other -> other.replaceAll(".*( secret: \"[^\"]+\").*", ",$1"))
                .collect(Collectors.joining());
        assertThat(file.load(text.formatted("node_id: a, " + line + secret))
                        .cluster()
                        .members())
                .hasSize(3);
    }
}
