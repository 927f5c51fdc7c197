package io.stanchion.node.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.raftsm.remote.RemoteStorage;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The contract of {@link RemoteStorage}. */
abstract class RemoteStorageTestBase {
    static final byte[] CONTENT = {1, 2, 3, 4, 5};

    @AutoClose
    RemoteStorage storage;

    private List<String> keys(String prefix) throws IOException {
        List<String> keys = new ArrayList<>();
        storage.list(prefix, object -> keys.add(object.key()));
        return keys;
    }

    @Test
    void shouldReadRangesOfTheLastContent() throws IOException {
        byte[] large = new byte[9 << 20];
        new Random(1).nextBytes(large);
        storage.put("a/b/c", CONTENT);
        storage.put("a/b/c", large);

        assertThat(Arrays.mismatch(storage.get("a/b/c", 0, large.length), large))
                .isEqualTo(-1);
        assertThat(storage.get("a/b/c", 8_388_600, 100)).isEqualTo(Arrays.copyOfRange(large, 8_388_600, 8_388_700));
    }

    @Test
    void shouldCompareEveryByteOfAnObject() throws IOException {
        byte[] content = new byte[2 * RemoteStorage.COMPARED_BYTES + 3];
        new Random(1).nextBytes(content);
        storage.put("a", content);

        assertThat(storage.startsWith("a", content)).isTrue();
        for (int index : new int[] {0, RemoteStorage.COMPARED_BYTES, content.length - 1}) {
            byte[] other = content.clone();
            other[index]++;
            assertThat(storage.startsWith("a", other)).as("byte %d", index).isFalse();
        }
        assertThatThrownBy(() -> storage.startsWith("a", Arrays.copyOf(content, content.length + 1)))
                .isInstanceOf(IOException.class);
    }

    @Test
    void shouldTellAShortObjectFromAMissingOne() throws IOException {
        storage.put("a", CONTENT);

        assertThatThrownBy(() -> storage.get("b", 0, 1)).isInstanceOf(NoSuchFileException.class);
        for (int offset : new int[] {0, 4, 5}) {
            assertThatThrownBy(() -> storage.get("a", offset, 6))
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(NoSuchFileException.class)
                    .hasMessageContaining(storage.toString());
        }
    }

    @Test
    void shouldListByPrefix() throws IOException {
        assertThat(keys("")).isEmpty();
        for (String key : List.of("a/1", "a/2/x", "ab/1", "b")) {
            storage.put(key, CONTENT);
        }

        assertThat(keys("")).hasSize(4);
        assertThat(keys("a")).containsExactlyInAnyOrder("a/1", "a/2/x", "ab/1");
        assertThat(keys("a/")).containsExactlyInAnyOrder("a/1", "a/2/x");
        assertThat(keys("c/")).isEmpty();
    }

    @Test
    void shouldDeleteDuringAListingAndIgnoreAMissingObject() throws IOException {
        Instant before = Instant.now().minusSeconds(2);
        storage.put("a/1", CONTENT);
        storage.put("a/2", CONTENT);

        storage.list("", object -> {
            assertThat(object.size()).isEqualTo(CONTENT.length);
            assertThat(object.modified()).isAfter(before);
            storage.delete(object.key());
        });
        storage.delete("a/1");

        assertThat(keys("")).isEmpty();
    }
}
