package io.stanchion.gateway.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.testkit.SeededTest;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SubjectMappingTest {
    @ParameterizedTest
    @CsvSource({
        "a, b, a, b",
        "a.*, b.*, a.x, b.x",
        "a.*.c, x.$1, a.b.c, x.b",
        "a.*.*, x.$2.y.$1, a.1.2, x.2.y.1",
        "a.*.*, a.$2.$1, a.1.2, a.2.1",
        "a.*.*, x.{{wildcard(2)}}.$1, a.1.2, x.2.1",
        "a.>, b.a.>, a.x.y, b.a.x.y",
        "a.*.>, b.$1.>, a.x.y.z, b.x.y.z",
        ">, p.>, a.b, p.a.b",
        "a.*, b.*, a.*, b.*",
        "a.>, b.>, a.x.>, b.x.>"
    })
    void shouldNameSubjectsAnewAndBack(String source, String target, String subject, String mapped) {
        SubjectMapping mapping = SubjectMapping.of(source, target);

        assertThat(mapping.apply(Subject.of(subject))).hasToString(mapped);
        assertThat(mapping.reversed().apply(Subject.of(mapped))).hasToString(subject);
        assertThat(SubjectMapping.of(source, mapping.targetText())).isEqualTo(mapping);
    }

    @ParameterizedTest
    @CsvSource({
        "a.*, b",
        "a, b.*",
        "a.*.*, b.*",
        "a.*.*, b.$1.$1",
        "a.*, b.$2",
        "a.>, b.*",
        "a.*, b.>",
        "a..b, c",
        "a, c..d"
    })
    void shouldRefuseWhatHasNoWayBack(String source, String target) {
        assertThatThrownBy(() -> SubjectMapping.of(source, target)).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {{partition(1000,1)}}    | a       | 220       | *
            {{random(1)}}.$1.$1      | a       | 0.a.a     | *.*.*
            x.{{split(1,-)}}.y       | --a--b- | x.a.b.y   | x.>
            {{split(1,-)}}           | --      | --        | >
            {{splitFromLeft(1,2)}}   | 12345   | 12.345    | >
            {{splitFromRight(1,2)}}  | 12345   | 123.45    | >
            {{splitFromRight(1,9)}}  | 12345   | 12345     | >
            {{sliceFromLeft(1,2)}}   | 12345   | 12.34.5   | >
            {{ SliceFromRight(1, 2) }} | 12345 | 1.23.45   | >
            {{left(1,2)}}.x          | 12345   | 12.x      | *.x
            {{right(1,2)}}           | 12345   | 45        | *
            """)
    void shouldApplyFunctions(String target, String token, String mapped, String pattern) {
        SubjectMapping mapping = SubjectMapping.oneWay("in.*", target);

        assertThat(mapping.apply(Subject.of("in." + token))).hasToString(mapped);
        assertThat(mapping.target()).hasToString(pattern);
        assertThatThrownBy(() -> SubjectMapping.of("in.*", target)).hasMessageContaining("other than wildcard");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "*",
                "$2",
                "a b",
                "{{x}}",
                "{{other(1)}}",
                "{{left(1)}}",
                "{{left(2,1)}}",
                "{{partition()}}",
                "{{random(2147483648)}}",
                "{{partition(2,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1)}}"
            })
    void shouldRefuseAnInvalidTarget(String token) {
        assertThatThrownBy(() -> SubjectMapping.oneWay("*.>", token + ".>"))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @SeededTest
    void shouldFindWhatTwoPatternsHaveInCommon(long seed) {
        Random random = new Random(seed);
        for (int i = 0; i < 20_000; i++) {
            Subject one = draw(random, List.of("a", "b", "*", ">"));
            Subject other = draw(random, List.of("a", "b", "*", ">"));
            Subject literal = draw(random, List.of("a", "b"));
            if (!one.isPattern() || !other.isPattern()) {
                continue;
            }
            Subject common = one.intersect(other);
            assertThat(common != null && common.covers(literal))
                    .as("%s and %s: %s, with %s, seed %d", one, other, common, literal, seed)
                    .isEqualTo(one.covers(literal) && other.covers(literal));
        }
    }

    private static Subject draw(Random random, List<String> tokens) {
        StringBuilder text = new StringBuilder(tokens.get(random.nextInt(tokens.size())));
        for (int more = random.nextInt(4); more > 0; more--) {
            text.append('.').append(tokens.get(random.nextInt(tokens.size())));
        }
        return Subject.of(text.toString());
    }

    @Test
    void shouldNotLetAMalformedPatternEvadeADenyRule() {
        SubjectRules rules = new SubjectRules(null, List.of(SubjectRules.Entry.parse("a.x.b")));

        assertThat(rules.deniesAnyOf(Subject.of("a.>.b"), null)).isTrue();
    }
}
