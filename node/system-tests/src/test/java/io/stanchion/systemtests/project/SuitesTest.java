package io.stanchion.systemtests.project;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.testkit.Documents;
import io.stanchion.testkit.Suite;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every test class of every module runs in exactly one {@link Suite}, and every suite runs in the workflows. */
class SuitesTest {
    private static final Pattern TEST_METHOD = Pattern.compile(
            "(?m)^    @(Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate|SeededTest|JetStreamCheck|ArchTest|Nested)\\b");

    private static final Pattern PARENT = Pattern.compile("(?m)^(?:\\w+ )*class \\w+\\s+extends (\\w+)");

    private static final List<Source> SOURCES = Documents.files(".*/src/test/java/.*\\.java").stream()
            .map(file -> new Source(file, Documents.text(file)))
            .toList();

    private record Source(Path file, String text) {
        String name() {
            return file.getFileName().toString().replace(".java", "");
        }

        boolean has(String regex) {
            return Pattern.compile(regex, Pattern.MULTILINE).matcher(text).find();
        }

        /** Whether it is a concrete class with tests, its own or inherited ones. */
        boolean isRunnable() {
            return has("^(public |final )*class ") && hasTests();
        }

        private boolean hasTests() {
            Matcher declaration = PARENT.matcher(text);
            String parent = declaration.find() ? declaration.group(1) : "";
            return TEST_METHOD.matcher(text).find()
                    || parent.equals("FuzzTarget")
                    || (!parent.isEmpty()
                            && SOURCES.stream().anyMatch(other -> other.name().equals(parent) && other.hasTests()));
        }

        // The default patterns of the two Maven plugins.
        boolean isFoundBySurefire() {
            return name().matches("Test.*|.*Test|.*Tests|.*TestCase");
        }

        boolean isFoundByFailsafe() {
            return name().matches("IT.*|.*IT|.*ITCase") && hasFailsafe();
        }

        private boolean hasFailsafe() {
            Path module = Path.of(file.toString().replaceFirst("src.test.java.*", ""));
            Path pom = module.getParent().endsWith("node") ? module.getParent() : module;
            return Documents.text(pom.resolve("pom.xml")).contains("maven-failsafe-plugin");
        }

        @Override
        public String toString() {
            return Documents.ROOT.relativize(file).toString();
        }
    }

    @Test
    void shouldGiveEveryTestClassToExactlyOneRunner() {
        assertThat(SOURCES)
                .filteredOn(Source::isRunnable)
                .hasSizeGreaterThan(500)
                .filteredOn(source -> source.isFoundBySurefire() == source.isFoundByFailsafe())
                .as("test classes that run never or twice: name them *Test, or *IT in a module with Failsafe")
                .isEmpty();
    }

    @Test
    void shouldPlaceOnlyWholeTestClasses() {
        assertThat(SOURCES)
                .filteredOn(source -> !source.name().equals("SuiteFilterTest"))
                .filteredOn(source ->
                        source.has("^ +@InSuite|^ *@Tags?\\(") || (source.has("^@InSuite") && !source.isRunnable()))
                .as("only @InSuite on a top-level test class chooses where tests run: split the class")
                .isEmpty();
    }

    @Test
    void shouldHaveTestsInEverySuiteAndSayWhatTheyAre() {
        String contributing = Documents.text(Documents.ROOT.resolve("CONTRIBUTING.md"));
        for (Suite suite : Suite.values()) {
            assertThat(contributing).contains("| `" + suite + "` |");
            assertThat(suite == Suite.GATE || SOURCES.stream().anyMatch(source -> isIn(suite, source)))
                    .as("%s has a test class", suite)
                    .isTrue();
        }
    }

    private static boolean isIn(Suite suite, Source source) {
        return source.has("^@InSuite\\(Suite\\." + suite.name() + "\\)");
    }

    @Test
    void shouldRunEverySuiteOnEachPushAndTheSoakInItsOwnWorkflow() {
        List<String> onEachPush = Stream.of(Suite.values())
                .filter(suite -> suite != Suite.SOAK)
                .map(Suite::toString)
                .toList();

        assertThat(workflow("tests.yml")).contains("suite: " + onEachPush);
        assertThat(workflow("soak.yml")).contains("-Dsuite=" + Suite.SOAK);
    }

    private static String workflow(String name) {
        return Documents.text(Documents.ROOT.resolve(".github/workflows").resolve(name));
    }
}
