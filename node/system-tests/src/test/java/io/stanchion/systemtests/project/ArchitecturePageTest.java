package io.stanchion.systemtests.project;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.testkit.Documents;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** ARCHITECTURE.md names only code that exists, and its table of features is complete. {@link DocumentsTest} checks its links. */
class ArchitecturePageTest {
    private static final String PAGE = Documents.proseOf(Documents.ROOT.resolve("ARCHITECTURE.md"));
    private static final List<Path> SOURCES = Documents.files(".*\\.java");
    private static final Pattern QUOTED = Pattern.compile("`([^`]+)`");

    private record Feature(String firstClass, List<String> packages, List<String> tests, String pages) {}

    @Test
    void shouldLeadFromEachFeatureToItsCodeAndTests() {
        assertThat(features()).hasSizeGreaterThan(30).allSatisfy(feature -> {
            assertThat(hasProductFile(feature.packages().get(0), feature.firstClass()))
                    .as("the first class is in the first package")
                    .isTrue();
            assertThat(feature.packages()).allMatch(name -> hasProductFile(name, "package-info"));
            assertThat(feature.tests())
                    .isNotEmpty()
                    .allMatch(name -> name.matches(".*(Test|IT)")
                            && sourcesOf(name).findAny().isPresent());
            assertThat(feature.pages()).contains("](deploy/docs/");
        });
    }

    @Test
    void shouldHaveAFeatureForEachReferencePage() {
        List<Feature> features = features();

        assertThat(Documents.files("deploy/docs/reference/.*\\.md"))
                .isNotEmpty()
                .filteredOn(page -> features.stream()
                        .noneMatch(feature -> feature.pages().contains("reference/" + page.getFileName())))
                .as("pages without a row in the table of features")
                .isEmpty();
    }

    @Test
    void shouldNameOnlyClassesMethodsAndMessagesThatExist() {
        String protocol = Documents.text(Documents.ROOT.resolve("proto/src/main/proto/stan.proto"));

        assertThat(quotedIn(PAGE))
                .filteredOn(name -> name.matches("[A-Z][a-z]\\w+(\\.\\w+)?"))
                .hasSizeGreaterThan(100)
                .filteredOn(name -> !isInTheSources(name) && !protocol.contains("message " + name + " "))
                .as("names that the code does not have")
                .isEmpty();
    }

    private static boolean isInTheSources(String classOrMethod) {
        String[] parts = classOrMethod.split("\\.", 2);
        return sourcesOf(parts[0])
                .anyMatch(file -> parts.length == 1 || Documents.text(file).contains(" " + parts[1] + "("));
    }

    private static boolean hasProductFile(String packageName, String name) {
        return sourcesOf("src/main/java/io/stanchion/" + packageName.replace('.', '/') + "/" + name)
                .findAny()
                .isPresent();
    }

    private static Stream<Path> sourcesOf(String name) {
        Path ending = Path.of(name + ".java");
        return SOURCES.stream().filter(file -> file.endsWith(ending));
    }

    private static List<Feature> features() {
        return PAGE.lines()
                .dropWhile(line -> !line.startsWith("| feature | first class |"))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> line.split("\\|", -1))
                .map(cells -> new Feature(quotedIn(cells[2]).get(0), quotedIn(cells[3]), quotedIn(cells[4]), cells[5]))
                .toList();
    }

    private static List<String> quotedIn(String text) {
        return QUOTED.matcher(text).results().map(found -> found.group(1)).toList();
    }
}
