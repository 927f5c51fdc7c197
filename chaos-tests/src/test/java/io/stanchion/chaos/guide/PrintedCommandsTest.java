package io.stanchion.chaos.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.cli.command.CommandTree;
import io.stanchion.node.config.InvalidConfigException;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;

/** Each {@code stanchion} command that a page or a manifest prints is accepted by the parser of that command. */
class PrintedCommandsTest {
    /** The arguments end at a comment, at an operator of the shell, or at the description in a list of commands. */
    private static final Pattern COMMAND =
            Pattern.compile("(?:^|bin/|-- |docker exec \\S+ )stanchion ((?:(?!  | [#&|>;]).)+)");

    private static final Pattern WORD = Pattern.compile("\"[^\"]*\"|'[^']*'|\\S+");
    private static final Pattern POD_ARGUMENTS = Pattern.compile("(?m)^ *args:\\n((?: *[-#] .*\\n)+)");

    private final CommandLine commands = CommandTree.create();
    private final List<String> problems = new ArrayList<>();
    private int checked;

    @Test
    void shouldAcceptTheCommandsOfAllPages() throws IOException {
        List<Path> pages = new ArrayList<>(filesIn("docs", ".md"));
        pages.addAll(filesIn("docs/reference", ".md"));
        Stream.of("README.md", "../README.md", "../CONTRIBUTING.md", "../chaos-tests/README.md")
                .forEach(page -> pages.add(Guide.DEPLOY.resolve(page)));
        for (Path page : pages) {
            Guide guide = Guide.of(page);
            // Prose and lists with descriptions name commands without their arguments.
            guide.commands().forEach(line -> check(page, line, line.matches("[^#]*\\S  +\\w[^#]*")));
            guide.inlineCode().forEach(line -> check(page, line, true));
        }

        assertThat(problems).isEmpty();
        assertThat(checked).isGreaterThan(100);
    }

    @Test
    void shouldAcceptTheArgumentsOfAllPods() throws IOException {
        for (Path manifest : filesIn("kubernetes", ".yaml")) {
            for (MatchResult pod :
                    POD_ARGUMENTS.matcher(Files.readString(manifest)).results().toList()) {
                check(
                        manifest,
                        "stanchion" + pod.group(1).replaceAll(" *#.*", "").replaceAll("\\s*(?m:^) *- ", " "),
                        false);
            }
        }

        assertThat(problems).isEmpty();
        assertThat(checked).isGreaterThanOrEqualTo(3);
    }

    private void check(Path page, String line, boolean mayLackArguments) {
        for (MatchResult command : COMMAND.matcher(line).results().toList()) {
            List<String> words = WORD.matcher(command.group(1))
                    .results()
                    .map(word -> word.group().replaceAll("^[\"']|[\"']$", ""))
                    .filter(word -> !word.matches("\\[.*]|\\.{3}"))
                    .toList();
            try {
                parse(words);
                checked++;
            } catch (ParameterException | InvalidConfigException e) {
                if (!mayLackArguments || !(e instanceof MissingParameterException)) {
                    problems.add(page.getFileName() + ": " + line + ": " + e.getMessage());
                }
            }
        }
    }

    /** Chooses the parser as {@code Main} does. */
    private void parse(List<String> words) throws InvalidConfigException {
        if (words.isEmpty() || words.get(0).matches("-.*")) {
            // With -h, the flags are parsed and no file is read.
            new ConfigLoader(ProgramName.STANCHION)
                    .load(Stream.concat(Stream.of("-h"), words.stream()).toArray(String[]::new));
            return;
        }
        commands.parseArgs(words.toArray(String[]::new));
    }

    private static List<Path> filesIn(String directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(Guide.DEPLOY.resolve(directory))) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }
}
