package io.stanchion.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.testkit.Documents;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LimitTest {
    @Test
    void shouldBeListedInTheManualWithItsAction() {
        String page = Documents.text(Documents.ROOT.resolve("deploy/docs/reference/limits.md"));

        Stream<String> rows = Pattern.compile("(?m)^\\| `(\\w+)` \\| ([a-z]+) \\|")
                .matcher(page.substring(page.indexOf("## Which limit has acted")))
                .results()
                .map(row -> row.group(1) + " " + row.group(2).toUpperCase(Locale.ROOT));

        assertThat(rows)
                .containsExactlyElementsOf(Stream.of(Limit.values())
                        .map(limit -> limit.label() + " " + limit.action())
                        .toList());
    }

    @Test
    void shouldBeUsedByTheProduct() {
        Stream<String> used = Pattern.compile("Limit\\.([A-Z_]+)")
                .matcher(Documents.programText())
                .results()
                .map(found -> found.group(1));

        assertThat(used).containsAll(Stream.of(Limit.values()).map(Limit::name).toList());
    }
}
