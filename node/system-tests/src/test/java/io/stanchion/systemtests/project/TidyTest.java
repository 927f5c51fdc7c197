package io.stanchion.systemtests.project;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.testkit.Documents;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What no compiler looks at: long methods, words that mean "not finished", and documents that name what does not exist. */
class TidyTest {
    /** Lines of the longest method, its braces included. It may only shrink. */
    private static final int LONGEST_METHOD = 60;

    private static final Path ROOT = Documents.ROOT;
    private static final List<Path> SOURCES = Documents.files("([a-z-]+/){1,2}src/.*\\.java");

    private static final List<Rule> RULES = List.of(
            new Rule("FIX" + "ME", ".*", "finish it, or file an issue and write TODO with its number"),
            new Rule("Thread\\." + "sleep\\(", ".*/src/test/.*", "await a condition with a deadline"),
            new Rule(
                    "System\\." + "(out|err)\\.",
                    "(?!chaos-tests/).*",
                    "log through SLF4J; Main alone writes to the terminal, through PrintStream"),
            new Rule("printStack" + "Trace\\(", ".*", "log it, once, with what was being done"),
            new Rule(
                    "\\bHash" + "(Map|Set)\\b",
                    "raft-sm/src/main/java/io/stanchion/raftsm/model/.*",
                    "iteration must be equal on all nodes: TreeMap or LinkedHashMap"),
            new Rule(
                    "(?i)\\b(stocks|birth|heirs?|strangers?|doors?|patience|vitals|whereabouts|bequeath|folders?)\\b",
                    "(?!.*/TidyTest).*",
                    "use the standard term, as in the glossary of ARCHITECTURE.md"),
            new Rule(
                    "Path\\.of\\(\"/|\"os\\.name\"|FileChannel\\.open\\((directory|root),",
                    "(?!chaos-tests/|.*/platform/).*/src/main/.*",
                    "this fails on Windows: use io.stanchion.platform"),
            new Rule("@Disa" + "bled", ".*", "mend or delete the test"));

    @Test
    void shouldKeepMethodsShort() {
        assertThat(sources().flatMap(TidyTest::longMethods))
                .as("methods of more than %d lines", LONGEST_METHOD)
                .isEmpty();
    }

    @Test
    void shouldNotContainWhatIsBetterSaidOtherwise() {
        List<String> found = new ArrayList<>();
        for (Path file : sources().toList()) {
            for (Rule rule : RULES) {
                if (rule.appliesTo(name(file))) {
                    rule.find(file, found);
                }
            }
        }
        assertThat(found).isEmpty();
    }

    @Test
    void shouldShareOnlyTheFixturesBetweenThePackagesOfSystemTests() {
        Pattern used = Pattern.compile("io\\.stanchion\\.systemtests\\.(\\w+)");
        assertThat(sources().filter(file -> name(file).startsWith("node/system-tests/")))
                .isNotEmpty()
                .allSatisfy(file -> assertThat(
                                used.matcher(text(file)).results().map(found -> found.group(1)))
                        .as("packages that %s uses", name(file))
                        .isSubsetOf("fixture", file.getParent().getFileName().toString()));
    }

    @Test
    void shouldGiveEveryPackageASentence() {
        List<Path> mute = sources()
                .filter(file -> name(file).contains("/src/main/"))
                .map(Path::getParent)
                .distinct()
                .filter(directory -> !Files.exists(directory.resolve("package-info.java")))
                .toList();
        assertThat(mute).as("packages without package-info.java").isEmpty();
    }

    @Test
    void shouldOnlyNamePackagesThatExistInTheModulesReadmes() {
        Pattern packageName = Pattern.compile("`(io\\.stanchion\\.[a-z.]+)`");
        List<String> unknown = new ArrayList<>();
        for (String module : List.of("proto", "raft-sm", "client-gateway", "node", "chaos-tests")) {
            Path readme = ROOT.resolve(module).resolve("README.md");
            assertThat(readme).exists();
            packageName
                    .matcher(text(readme))
                    .results()
                    .map(found -> found.group(1))
                    .forEach(named -> {
                        if (sources().noneMatch(file -> name(file).contains("/" + named.replace('.', '/') + "/"))
                                && !named.startsWith("io.stanchion.proto")) {
                            unknown.add(readme + ": " + named);
                        }
                    });
        }
        assertThat(unknown).isEmpty();
    }

    @Test
    void shouldNameEveryPackageInTheReadmeOfItsModule() {
        List<String> unnamed = sources()
                .filter(file -> name(file).contains("/src/main/java/"))
                .map(Path::getParent)
                .distinct()
                .filter(directory -> !text(ROOT.resolve(name(directory).replaceFirst("/.*", ""))
                                .resolve("README.md"))
                        .contains("`" + packageOf(directory) + "`"))
                .map(TidyTest::name)
                .toList();
        assertThat(unnamed)
                .as("packages that the README of their module does not explain")
                .isEmpty();
    }

    private static String packageOf(Path directory) {
        return name(directory).replaceFirst(".*/src/main/java/", "").replace('/', '.');
    }

    private record Rule(Pattern text, Pattern where, String instead) {
        Rule(String text, String where, String instead) {
            this(Pattern.compile(text), Pattern.compile(where), instead);
        }

        boolean appliesTo(String file) {
            return where.matcher(file).matches();
        }

        void find(Path file, List<String> found) {
            List<String> lines = lines(file);
            for (int i = 0; i < lines.size(); i++) {
                if (text.matcher(lines.get(i)).find()) {
                    found.add(name(file) + ":" + (i + 1) + ": " + lines.get(i).strip() + "  -- " + instead);
                }
            }
        }
    }

    /** The formatter indents members by four blanks, so a method is what stands between "    … {" and "    }". */
    private static Stream<String> longMethods(Path file) {
        List<String> found = new ArrayList<>();
        List<String> lines = lines(file);
        int start = -1;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.endsWith("{")
                    && line.matches(" {4}\\S.*\\(.*|( {4}\\S.*\\{)")
                    && !line.matches(".*\\b(class|record|interface|enum)\\b.*")) {
                start = i;
            } else if (line.equals("    }") && start >= 0) {
                if (i - start + 1 > LONGEST_METHOD) {
                    found.add(name(file) + ":" + (start + 1) + ": " + (i - start + 1) + " lines");
                }
                start = -1;
            }
        }
        return found.stream();
    }

    private static Stream<Path> sources() {
        return SOURCES.stream();
    }

    private static String name(Path file) {
        return ROOT.relativize(file).toString();
    }

    private static List<String> lines(Path file) {
        return text(file).lines().toList();
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
