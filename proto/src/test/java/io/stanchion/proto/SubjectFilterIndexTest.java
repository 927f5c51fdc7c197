package io.stanchion.proto;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SubjectFilterIndexTest {
    private final SubjectFilterIndex<String> index = new SubjectFilterIndex<>();

    private static SubjectFilter filter(String patterns) {
        return SubjectFilter.of(List.of(patterns.split(",", -1)));
    }

    private void add(List<String> filters) {
        filters.forEach(patterns -> index.add(filter(patterns), patterns));
    }

    private List<String> find(String subject) {
        List<String> found = new ArrayList<>();
        index.forEachBucket(ByteString.copyFromUtf8(subject), found::addAll);
        return found;
    }

    @Test
    void shouldLeaveOutFiltersThatBeginWithOtherTokens() {
        add(List.of(">", "a", "a.*", "a.b", "a.bc", "a.b.>", "b.>", "c,a.b", "c,d", "c,d,e,f,a.b"));

        assertThat(find("a.b")).containsExactlyInAnyOrder(">", "a.*", "a.b", "c,a.b", "c,d,e,f,a.b");
    }

    @Test
    void shouldFindEachMatchingFilterEvenIfItIsLongOrMalformed() {
        List<String> tokens = List.of("a", "", "*", ">", "x".repeat(127), "é".repeat(64));
        List<String> texts = new ArrayList<>(tokens);
        for (int i = 0; texts.size() < 258; i++) { // up to three tokens
            for (String token : tokens) {
                texts.add(texts.get(i) + "." + token);
            }
        }
        add(texts);

        for (String subject : texts) {
            ByteString bytes = ByteString.copyFromUtf8(subject);
            assertThat(find(subject))
                    .as(subject)
                    .containsAll(texts.stream()
                            .filter(text -> filter(text).matches(bytes))
                            .toList());
        }
    }

    @Test
    void shouldKeepNothingOfARemovedFilter() {
        add(List.of(">", "a.*.b,a.*.c,d"));
        assertThat(index.isSelective()).isTrue();

        index.remove(filter("a.*.b,a.*.c,d"), "a.*.b,a.*.c,d");

        assertThat(find("d")).containsExactly(">");
        assertThat(index.isSelective()).isFalse();
    }
}
