package io.stanchion.raftsm.model.row;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.api.Test;

class IndexRowWriterTest {
    private final IndexRowWriter writer = new IndexRowWriter();

    @Test
    void shouldReadBackEachNameAfterEachOther() {
        List<String> names = List.of("", "a", "aa", "aaa", "ab", "ba", "aba", "abba", "a".repeat(300));
        for (String first : names) {
            for (String second : names) {
                List<String> row = List.of(first, second, first);
                row.forEach(name -> writer.name(ByteString.copyFromUtf8(name)).number(name.length() - 1L));

                IndexRowReader reader = new IndexRowReader(writer.finish());

                for (String name : row) {
                    assertThat(reader.name().toStringUtf8()).isEqualTo(name);
                    assertThat(reader.number()).isEqualTo(name.length() - 1L);
                }
                assertThat(reader.hasMore()).isFalse();
            }
        }
    }

    @Test
    void shouldWriteOnlyThePartOfANameThatDiffers() {
        writer.name(ByteString.copyFromUtf8("user.17.state")).name(ByteString.copyFromUtf8("user.18.state"));

        assertThat(writer.finish().size()).isEqualTo(14 + 4);
    }
}
