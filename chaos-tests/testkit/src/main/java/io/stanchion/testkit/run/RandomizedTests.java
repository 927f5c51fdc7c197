package io.stanchion.testkit.run;

import io.stanchion.testkit.SeededTest;
import io.stanchion.testkit.run.SoakResult.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.TestFactory;

/**
 * The test classes that the soak repeats with fresh seeds or with the fuzzer. They are found in the sources, because a test JVM sees only the
 * classes of its module, and each shard needs the whole list.
 */
final class RandomizedTests {
    private static final Pattern TEST_SOURCE = Pattern.compile("/src/test/java/(.*(Test|IT))\\.java$");

    /** The tests of testkit only have samples of randomized tests. */
    private static final List<String> IGNORED_DIRECTORIES =
            List.of(".git", "target", "soak-results", "src/main", "chaos-tests/testkit");

    private final Map<String, Style> styles = new TreeMap<>();

    /** How a class gets its random input. The first marker that its source contains decides. */
    private enum Style {
        FUZZ_TARGET("extends FuzzTarget", Kind.FUZZERS),
        OWN_SEEDS("Seeds.of(", Kind.SEEDS),
        SEEDED_METHODS("@SeededTest", Kind.SEEDS);

        final String marker;
        final Kind kind;

        Style(String marker, Kind kind) {
            this.marker = marker;
            this.kind = kind;
        }
    }

    private RandomizedTests() {}

    static RandomizedTests in(Path checkout) {
        RandomizedTests tests = new RandomizedTests();
        try {
            Files.walkFileTree(checkout, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                    return !directory.equals(checkout)
                                    && IGNORED_DIRECTORIES.stream().anyMatch(directory::endsWith)
                            ? FileVisitResult.SKIP_SUBTREE
                            : FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                    tests.addIfRandomized(file);
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return tests;
    }

    private void addIfRandomized(Path file) throws IOException {
        Matcher path = TEST_SOURCE.matcher(file.toString().replace('\\', '/'));
        if (path.find()) {
            String source = Files.readString(file);
            for (Style style : Style.values()) {
                if (source.contains(style.marker)) {
                    styles.putIfAbsent(path.group(1).replace('/', '.'), style);
                }
            }
        }
    }

    List<String> classNames(Kind kind) {
        return styles.entrySet().stream()
                .filter(entry -> entry.getValue().kind == kind)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Empty if the class is not randomized. */
    Optional<Kind> kindOf(Class<?> testClass) {
        return Optional.ofNullable(styles.get(testClass.getName())).map(style -> style.kind);
    }

    /** Whether a method of a randomized class may get new input in the soak. */
    boolean isRandomized(Class<?> testClass, Method method) {
        Style style = styles.get(testClass.getName());
        return style == Style.OWN_SEEDS
                || method.isAnnotationPresent(SeededTest.class)
                || (style == Style.FUZZ_TARGET && method.isAnnotationPresent(TestFactory.class));
    }
}
