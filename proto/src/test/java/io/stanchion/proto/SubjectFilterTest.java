package io.stanchion.proto;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.testkit.SeededTest;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SubjectFilterTest {
    /** Some sort before the separator, and some make a malformed pattern. */
    private static final List<String> TOKENS = List.of("a", "a", "a", "*", "a-", "ab", "$", "é", "", ">", "*a");

    @SeededTest
    void shouldMatchASubjectIfAnyOfManyPatternsDoes(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (int round = 0; round < 100; round++) {
            List<String> patterns = Stream.generate(() -> name(random))
                    .filter(name -> !name.equals(">"))
                    .limit(random.nextInt(1, 100))
                    .toList();
            SubjectFilter filter = SubjectFilter.of(patterns);
            for (int i = 0; i < 30; i++) {
                String subject = name(random);
                assertThat(filter.matches(ByteString.copyFromUtf8(subject)))
                        .as("%s with %s", subject, patterns)
                        .isEqualTo(patterns.stream().anyMatch(pattern -> matches(pattern, subject)));
            }
        }
    }

    private static String name(SplittableRandom random) {
        return random.ints(random.nextInt(1, 5), 0, TOKENS.size())
                .mapToObj(TOKENS::get)
                .collect(Collectors.joining("."));
    }

    private static boolean matches(String pattern, String subject) {
        String[] wanted = pattern.split("\\.", -1);
        String[] tokens = subject.split("\\.", -1);
        for (int i = 0; i < Math.min(wanted.length, tokens.length); i++) {
            if (i == wanted.length - 1 && wanted[i].equals(">")) {
                return true;
            } else if (!wanted[i].equals("*") && !wanted[i].equals(tokens[i])) {
                return false;
            }
        }
        return wanted.length == tokens.length;
    }

    @Test
    void shouldMatchALongSubjectWithPatternsThatSkipTheSameToken() {
        SubjectFilter filter = SubjectFilter.of(IntStream.range(0, 20)
                .mapToObj(i -> (i % 2 == 0 ? "a" : "*") + ".*.f" + i)
                .toList());
        String start = "a." + "x".repeat(4_000);

        assertThat(filter.matches(ByteString.copyFromUtf8(start + ".f18"))).isTrue();
        assertThat(filter.matches(ByteString.copyFromUtf8(start + ".f20"))).isFalse();
        assertThat(filter.matches(ByteString.copyFromUtf8(start + "."))).isFalse();
    }
}
