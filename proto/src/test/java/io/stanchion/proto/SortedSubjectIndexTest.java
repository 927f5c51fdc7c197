package io.stanchion.proto;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SortedSubjectIndexTest {
    private final SortedSubjectIndex index = new SortedSubjectIndex();
    private final List<String> patterns = new ArrayList<>();

    private void add(String pattern) {
        index.add(SortedSubjectIndex.keyOf(ByteString.copyFromUtf8(pattern)), patterns.size());
        patterns.add(pattern);
    }

    private List<String> find(String pattern) {
        List<String> found = new ArrayList<>();
        index.forEachOverlapping(
                SortedSubjectIndex.keyOf(ByteString.copyFromUtf8(pattern)), id -> found.add(patterns.get((int) id)));
        return found;
    }

    @Test
    void shouldLeaveOutPatternsThatBeginWithOtherTokens() {
        List.of("a.1.>", "a.10.>", "a.*.x", "b.1").forEach(this::add);

        assertThat(find("a.1.x")).containsExactlyInAnyOrder("a.1.>", "a.*.x");
        assertThat(find("b.*")).containsExactly("b.1");
    }

    @Test
    void shouldFindEachOverlapAlsoWhereKeysAreCut() {
        for (String first : List.of("a", "*", "é", "a".repeat(61), "a".repeat(62), "a".repeat(63), "a".repeat(64))) {
            List.of("", ".>", ".*", ".*b", ".b", ".b.>", ".*.c", ".b.c").forEach(rest -> add(first + rest));
        }

        for (String pattern : patterns) {
            assertThat(find(pattern))
                    .as(pattern)
                    .containsAll(patterns.stream()
                            .filter(other -> Wildcards.overlap(other, pattern))
                            .toList());
        }
    }
}
