package io.stanchion.systemtests.project;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.testkit.Difference;
import io.stanchion.testkit.Documents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The tables of {@code differences.md} follow from {@link Difference}. {@code -Dstanchion.differences.write=true} rewrites them. */
class DifferencesPageTest {
    private static final Path PAGE = Documents.ROOT.resolve("deploy/docs/reference/differences.md");

    /** The text of a link to the page does not count. */
    private static final Pattern CONTRAST =
            Pattern.compile("(?i)(unlike(\\s+in)?|differ(s|ences?)?\\s+from)\\s+(a\\s+)?`?nats-server(?!`?\\])");

    @Test
    void shouldListEachDifferenceInItsArea() throws IOException {
        String present = Documents.text(PAGE);
        List<String> lines = new ArrayList<>(
                present.substring(0, present.indexOf("\n## ")).lines().toList());
        for (Difference.Area area : Difference.Area.values()) {
            lines.addAll(List.of("", "## " + area.title(), ""));
            lines.addAll(List.of("| ID | nats-server | Stanchion | reason |", "| --- | --- | --- | --- |"));
            Stream.of(Difference.values())
                    .filter(difference -> difference.area() == area)
                    .forEach(difference -> lines.add(row(difference)));
        }
        if (Boolean.getBoolean("stanchion.differences.write")) {
            Files.write(PAGE, lines);
        }
        assertThat(Files.readAllLines(PAGE))
                .as("update the page with -Dstanchion.differences.write=true")
                .containsExactlyElementsOf(lines);
    }

    @Test
    void shouldListDifferencesOnNoOtherPage() {
        assertThat(Documents.files("deploy/docs/.*\\.md"))
                .filteredOn(page -> CONTRAST.matcher(Documents.text(page)).find())
                .as("add the difference to Difference, and link to its page")
                .containsExactly(PAGE);
    }

    private static String row(Difference difference) {
        List<String> cells = List.of(difference.natsServer(), difference.stanchion(), difference.reason());
        assertThat(cells).as("the sentences of %s", difference).allMatch(cell -> cell.matches("[^|]+\\."));
        return "| `" + difference + "` | " + String.join(" | ", cells) + " |";
    }
}
