package io.stanchion.chaos.guide;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A page for operators, or a part of it. */
record Guide(String text) {
    static final Path DEPLOY = Path.of("..", "deploy").toAbsolutePath().normalize();

    private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```(\\w*)\\n(.*?)^ *```$");
    private static final Pattern INLINE = Pattern.compile("`([^`]+)`");

    static Guide of(Path page) throws IOException {
        return new Guide(Files.readString(page));
    }

    /** The text between a heading of a page in {@code docs} and the next heading. */
    static Guide of(String page, String heading) throws IOException {
        return of(DEPLOY.resolve("docs").resolve(page)).part("#+ " + heading + "\\n", "#+ ");
    }

    Guide step(int number) {
        return part(number + "\\. ", "\\S");
    }

    /** Both expressions match at the beginning of a line. */
    private Guide part(String begin, String end) {
        String[] around = text.split("(?m)^" + begin, 2);
        assertThat(around).as("a line that begins with %s", begin).hasSize(2);
        return new Guide(around[1].split("\\n(?=" + end + ")", 2)[0]);
    }

    /** The lines of all code blocks without a language. A line that ends in a backslash is joined with the next one. */
    List<String> commands() {
        return blocks("").replaceAll("\\\\\\n *", "").lines().map(String::strip).toList();
    }

    /** What the prose has between backticks. */
    List<String> inlineCode() {
        return INLINE.matcher(BLOCK.matcher(text).replaceAll(""))
                .results()
                .map(found -> found.group(1).replaceAll("\\s+", " "))
                .toList();
    }

    /** The file that the diff in this text begins with. */
    String oldFile() {
        return sideWithout("+");
    }

    /** The file that the diff in this text results in. */
    String newFile() {
        return sideWithout("-");
    }

    private String sideWithout(String sign) {
        return blocks("diff")
                .stripTrailing()
                .stripIndent()
                .lines()
                .skip(2) // the names of the files
                .filter(line -> !line.startsWith(sign))
                .map(line -> line.substring(1) + "\n")
                .collect(Collectors.joining());
    }

    private String blocks(String language) {
        return BLOCK.matcher(text)
                .results()
                .filter(block -> block.group(1).equals(language))
                .map(block -> block.group(2))
                .collect(Collectors.joining());
    }
}
