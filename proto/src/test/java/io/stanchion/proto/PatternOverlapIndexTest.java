package io.stanchion.proto;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PatternOverlapIndexTest {
    private static final List<String> TOKENS = List.of("a", "ab", "b", "*a", "*", ">");

    private final Random random = new Random(1);

    private String randomPattern() {
        StringBuilder pattern = new StringBuilder();
        for (int i = random.nextInt(4); i > 0; i--) {
            pattern.append(TOKENS.get(random.nextInt(TOKENS.size() - 1))).append('.');
        }
        return pattern + TOKENS.get(random.nextInt(TOKENS.size()));
    }

    private static List<String> many(IntFunction<String> pattern) {
        return IntStream.range(0, 1_024).mapToObj(pattern).toList();
    }

    @Test
    void shouldFindWhatComparingAllPairsFinds() {
        for (int i = 0; i < 2_000; i++) {
            List<String> patterns = List.of(randomPattern(), randomPattern(), randomPattern());
            String other = randomPattern();

            assertThat(PatternOverlapIndex.of(patterns).overlapsAny(List.of(other)))
                    .as("%s and %s", patterns, other)
                    .isEqualTo(patterns.stream().anyMatch(own -> Wildcards.overlap(own, other)))
                    .isEqualTo(patterns.stream()
                            .map(ByteString::copyFromUtf8)
                            .anyMatch(Wildcards.overlapping(ByteString.copyFromUtf8(other))));
        }
    }

    @Test
    void shouldFindAnOverlapWithAnyOfThePatternsThatWereAddedSoFar() {
        PatternOverlapIndex set = new PatternOverlapIndex();
        List<String> added = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            String next = "*." + random.nextInt(100) + "." + randomPattern();
            List<String> overlapping =
                    added.stream().filter(own -> Wildcards.overlap(own, next)).toList();

            assertThat(set.findOverlap(next)).as(next).isEqualTo(overlapping.isEmpty() ? "" : overlapping.get(0));
            set.add(next);
            added.add(next);
        }
    }

    @Test
    void shouldGiveUpOnlyIfWildcardsForceManyComparisons() {
        PatternOverlapIndex set = PatternOverlapIndex.of(many(i -> "orders." + i + ".>"));

        assertThat(set.overlapsAny(many(i -> "orders.x" + i + ".*"))).isFalse();
        assertThat(set.isExhausted()).isFalse();
        assertThat(set.overlapsAny(Collections.nCopies(30_000, "*.other.subject")))
                .isFalse();
        assertThat(set.isExhausted()).isTrue();
    }

    /** One for the pattern, one for each token up to the first wildcard, and then one more than the longest pattern of the set has tokens. */
    @ParameterizedTest
    @CsvSource({"x.b.c, 2", "a.x.c, 3", "a.*.other, 7"})
    void shouldCountTheLookupsOfASearch(String other, int lookups) {
        PatternOverlapIndex set = PatternOverlapIndex.of(List.of("a.b.c"));

        assertThat(set.limitLookups(lookups).findOverlap(other)).isEmpty();
        assertThat(set.isExhausted()).isFalse();
        assertThat(set.limitLookups(lookups - 1).findOverlap(other)).isEmpty();
        assertThat(set.isExhausted()).isTrue();
    }
}
