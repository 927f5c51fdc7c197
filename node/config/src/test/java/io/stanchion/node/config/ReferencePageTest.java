package io.stanchion.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.node.config.settings.Setting;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.settings.SettingDefinitions;
import io.stanchion.node.config.settings.UnsupportedSetting;
import io.stanchion.node.config.settings.UnsupportedSettings;
import io.stanchion.testkit.Documents;
import io.stanchion.testkit.TestOperator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What the operators' pages say about configuration is what the loader does. */
class ReferencePageTest {
    private static final Path DEPLOY = Documents.ROOT.resolve("deploy");
    private static final List<Path> REFERENCE = Documents.files("deploy/docs/reference/.*\\.md");
    private static final Pattern WORD = Pattern.compile("`([^`]+)`");

    /** The tables of settings, by the heading above them. */
    private static final Map<String, Section> TABLES = Map.ofEntries(
            Map.entry("Top level", Section.TOP),
            Map.entry("`websocket`", Section.WEBSOCKET),
            Map.entry("Keys of `mqtt`", Section.MQTT),
            Map.entry("Keys of `tiered_storage`", Section.TIERED_STORAGE),
            Map.entry("Keys of `jetstream`", Section.JETSTREAM),
            Map.entry("Keys of `limits` in `jetstream`", Section.JETSTREAM_LIMITS),
            Map.entry("Keys of `batch` in `limits`", Section.JETSTREAM_BATCH),
            Map.entry("Keys of `leafnodes`", Section.LEAFNODES),
            Map.entry("Keys of `gateway`", Section.GATEWAY),
            Map.entry("Keys of `cluster` for routes", Section.ROUTES),
            Map.entry("`streaming`", Section.STREAMING),
            Map.entry("Limits of channels", Section.STORE_LIMITS),
            Map.entry("`cluster`", Section.CLUSTER),
            Map.entry("`sql`", Section.SQL_OPTIONS),
            Map.entry("`sql_mirror`", Section.SQL_MIRROR),
            Map.entry("Behind a NATS server", Section.STREAMING));

    @TempDir
    private Path directory;

    @Test
    void shouldListEverySettingWithItsFlags() {
        Map<String, Set<String>> expected = new TreeMap<>();
        for (Setting<?> setting : SettingDefinitions.ALL) {
            if (!setting.names().isEmpty() && !setting.equals(SettingDefinitions.ACK_WAIT_MILLIS)) { // for tests only
                expected.put(setting.section().pathOf(setting.name()), new TreeSet<>(setting.flags()));
            }
        }
        expected.get("streaming.batch_commands").add("io_batch_size"); // a setting of its own, for the flag alone

        assertThat(documented()).containsExactlyInAnyOrderEntriesOf(expected);
    }

    @Test
    void shouldNameEveryRefusedSettingInTheReadme() {
        List<String> refused = UnsupportedSettings.all().stream()
                .filter(UnsupportedSetting::refused)
                .map(unsupported -> "`" + unsupported.setting().name() + "`")
                .toList();

        assertThat(Documents.text(Documents.ROOT.resolve("README.md"))).contains(refused);
    }

    @ParameterizedTest
    @MethodSource("samples")
    void shouldShowConfigurationsThatWork(String text) throws Exception {
        TestOperator operator = new TestOperator();
        text = text.replace("/etc/stanchion/operator.jwt", operator.operatorJwt(""));
        Path file = Files.writeString(directory.resolve("sample.conf"), text);
        List<String> arguments = new ArrayList<>(List.of("-c", file.toString()));
        if (text.contains("cluster {")) {
            arguments.addAll(List.of("-cluster_node_id", "a"));
        }
        Map<String, String> environment =
                Map.of("NATS_PASSWORD", "secret", "CLUSTER_SECRET", "a secret that only nodes know");

        assertThat(new ConfigLoader(ProgramName.STANCHION, environment::get).load(arguments.toArray(String[]::new)))
                .isInstanceOf(ConfigLoader.Run.class);
    }

    /** The files in {@code conf}, and all configurations that a page shows, in shell commands too. */
    private static Stream<String> samples() throws IOException {
        List<String> samples = new ArrayList<>();
        try (Stream<Path> files = Files.list(DEPLOY.resolve("conf"))) {
            files.filter(file -> file.toString().endsWith(".conf"))
                    .map(Documents::text)
                    .forEach(samples::add);
        }
        for (Path page : Documents.pages()) {
            for (String code : Documents.codeOf(page)) {
                String text = code.replaceAll("(?s).*<<'END'\n(.*?)\nEND\n.*", "$1");
                if (text.matches("(?s)(port|http|streaming)\\b.*\\{.*")) {
                    samples.add(text);
                } else if (text.startsWith("store_limits {")) {
                    samples.add("streaming {\n" + text + "\n}");
                }
            }
        }
        assertThat(samples).hasSizeGreaterThan(7);
        return samples.stream();
    }

    private static Map<String, Set<String>> documented() {
        Map<String, Set<String>> found = new TreeMap<>();
        Section section = null;
        for (String line :
                REFERENCE.stream().map(Documents::text).flatMap(String::lines).toList()) {
            if (line.startsWith("#")) {
                section = TABLES.get(line.replaceFirst("#+ ", ""));
            } else if (section != null && line.startsWith("| `")) {
                String[] cells = line.split("\\|", -1);
                String key = words(cells[1]).iterator().next();
                found.put(section.pathOf(key), words(cells[2]));
            }
        }
        return found;
    }

    private static Set<String> words(String cell) {
        return WORD.matcher(cell)
                .results()
                .map((MatchResult word) -> word.group(1).replaceFirst("^-", ""))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
