package io.stanchion.systemtests.project;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.cli.command.CommandTree;
import io.stanchion.testkit.Documents;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Who follows a link, pastes a command or looks for an error text finds something. */
class DocumentsTest {
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
    private static final Pattern COMMAND = Pattern.compile("(?m)\\bbin/stanchion ([a-z]+(?:-[a-z]+)*)");
    private static final Pattern FIRST_CELL = Pattern.compile("(?m)^\\| ([^|]+) \\|");
    private static final Pattern QUOTED = Pattern.compile("`([^`]+)`");

    @Test
    void shouldLinkOnlyToPagesAndHeadingsThatExist() {
        assertThat(brokenLinks(DocumentsTest::exists)).isEmpty();
    }

    @Test
    void shouldLinkFromTheReleaseArchiveOnlyToWhatItContains() {
        Path deploy = Documents.ROOT.resolve("deploy");

        assertThat(brokenLinks((page, target) -> !page.startsWith(deploy)
                        || page.resolveSibling(target).normalize().startsWith(deploy)))
                .isEmpty();
    }

    @Test
    void shouldNameOnlyCommandsThatExist() {
        Set<String> known = CommandTree.create().getSubcommands().keySet();
        assertThat(known).contains("demo", "cluster");

        for (Path page : Documents.pages()) {
            assertThat(COMMAND.matcher(Documents.text(page)).results().map(found -> found.group(1)))
                    .as("commands in %s", page)
                    .isSubsetOf(known);
        }
    }

    @Test
    void shouldExplainOnlyMessagesThatTheProgramHas() {
        Path troubleshooting = Documents.ROOT.resolve("deploy/docs/troubleshooting.md");
        String program = Documents.programText();
        List<String> explained = FIRST_CELL
                .matcher(Documents.text(troubleshooting))
                .results()
                .flatMap(row -> QUOTED.matcher(row.group(1)).results())
                .flatMap(quoted -> Pattern.compile("\\.{3}|\\bN\\b").splitAsStream(quoted.group(1)))
                .map(String::strip)
                .filter(text -> text.length() > 1)
                .toList();

        assertThat(explained)
                .hasSizeGreaterThan(20)
                .allSatisfy(text -> assertThat(program.contains(text)).as(text).isTrue());
    }

    /** Links into the repository that are not good, each behind its page. */
    private static List<String> brokenLinks(BiPredicate<Path, String> good) {
        List<String> broken = new ArrayList<>();
        for (Path page : Documents.pages()) {
            LINK.matcher(Documents.proseOf(page))
                    .results()
                    .map(found -> found.group(1))
                    .filter(target -> !target.contains(":"))
                    .filter(target -> !good.test(page, target))
                    .forEach(target -> broken.add(Documents.ROOT.relativize(page) + ": " + target));
        }
        return broken;
    }

    private static boolean exists(Path page, String target) {
        int hash = target.indexOf('#');
        String file = hash < 0 ? target : target.substring(0, hash);
        Path linked = file.isEmpty() ? page : page.resolveSibling(file).normalize();
        return Files.exists(linked) && (hash < 0 || anchorsOf(linked).contains(target.substring(hash + 1)));
    }

    /** As GitHub makes them: lower case, blanks as dashes, other signs left out. */
    private static Set<String> anchorsOf(Path page) {
        return HEADING.matcher(Documents.proseOf(page))
                .results()
                .map((MatchResult found) -> found.group(1))
                .map(heading -> heading.toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                        .replace(' ', '-'))
                .collect(Collectors.toSet());
    }
}
