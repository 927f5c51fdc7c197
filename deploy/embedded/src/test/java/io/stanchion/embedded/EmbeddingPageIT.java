package io.stanchion.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.testkit.Documents;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The code in {@code deploy/docs/embedding.md} comes from the projects in {@code examples}, which this suite builds and tests. */
@InSuite(Suite.EMBEDDING)
class EmbeddingPageIT {
    @Test
    void shouldShowOnlyCodeOfTheExamples() {
        String page = Documents.text(Documents.ROOT.resolve("deploy/docs/embedding.md"));
        String examples = Documents.files("deploy/embedded/examples/.*\\.(java|xml)").stream()
                .map(Documents::text)
                .collect(Collectors.joining());

        assertThat(Pattern.compile("(?s)```(?:java|xml)\n(.*?)```")
                        .matcher(page)
                        .results())
                .isNotEmpty()
                .allSatisfy(code -> assertThat(examples).containsIgnoringWhitespaces(code.group(1)));
    }

    /** With an earlier version, an example would download and test that release. */
    @Test
    void shouldUseThisVersionInEveryExample() {
        String dependency = "stanchion-embedded</artifactId><version>" + System.getProperty("artifact.version") + "<";

        assertThat(Documents.files("deploy/embedded/examples/.*/pom.xml"))
                .isNotEmpty()
                .allSatisfy(pom -> assertThat(pom).content().containsIgnoringWhitespaces(dependency));
    }
}
