package io.stanchion.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.node.storage.DataDirectory;
import io.stanchion.proto.peer.Watermark;
import io.stanchion.raftsm.cipher.Encryption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerWatermarksTest {
    private static final Watermark ASKED = Watermark.getDefaultInstance();

    @TempDir
    private Path directory;

    private DataDirectory data;
    private PeerWatermarks book;

    @BeforeEach
    void open() throws IOException {
        data = DataDirectory.open(directory, "orders", "a", Encryption.off(), 1);
        book = new PeerWatermarks(data);
    }

    @AfterEach
    void close() throws IOException {
        data.close();
    }

    @Test
    void shouldRememberTheMostThatWasReported() throws IOException {
        book.exchange("b", "directory", told(1, 0, 7, 100));
        book.exchange("b", "directory", told(2, 0, 8, 90));
        assertThat(book.exchange("b", "directory", ASKED)).isEqualTo(told(2, 0, 8, 100));
        assertThat(book.exchange("c", "directory", ASKED)).isEqualTo(ASKED);
    }

    @Test
    void shouldForgetWhatALogHadWhenItIsBegunAnew() throws IOException {
        book.exchange("b", "directory", told(1, 0, 7, 100));
        book.exchange("b", "directory", told(2, 2, 5, 60));
        book.exchange("b", "directory", told(1, 0, 7, 100)); // late
        assertThat(book.exchange("b", "directory", ASKED)).isEqualTo(told(2, 2, 5, 60));
    }

    @Test
    void shouldKnowOnlyTheIncarnationOfANodeThatWasEmptied() throws IOException {
        book.exchange("b", "directory", told(1, 0, 7, 100));
        assertThat(book.exchange("b", "another directory", ASKED)).isEqualTo(told(1, 0, 0, 0));
    }

    @Test
    void shouldKnowTheIncarnationsStillWhenItStartsAnew() throws IOException {
        book.exchange("b", "directory", told(9, 3, 7, 100));
        assertThat(new PeerWatermarks(data).exchange("b", "directory", ASKED)).isEqualTo(told(9, 0, 0, 0));
    }

    @Test
    void shouldRefuseAReportThatCannotBeStoredAndStoreItsRepetition() throws IOException {
        Path obstacle = Files.createDirectory(directory.resolve("identity.new"));
        assertThatThrownBy(() -> book.exchange("b", "directory", told(9, 3, 7, 100)))
                .hasMessageContaining("cannot be written");
        assertThat(book.exchange("b", "directory", ASKED)).isEqualTo(ASKED);

        Files.delete(obstacle);
        book.exchange("b", "directory", told(9, 3, 7, 100));
        close();
        open();
        assertThat(book.exchange("b", "directory", ASKED)).isEqualTo(told(9, 0, 0, 0));
    }

    @Test
    void shouldKnowWhoHasSaidThatItsDiskIsShort() throws IOException {
        assertThat(book.isShort("b") || book.hasFreeSpace("b")).isFalse();
        book.exchange(
                "b",
                "directory",
                told(1, 0, 7, 100).toBuilder().setDiskLow(true).build());
        assertThat(book.isShort("b")).isTrue();
        book.exchange("b", "directory", told(1, 0, 7, 100));
        assertThat(book.hasFreeSpace("b")).isTrue();
    }

    private static Watermark told(long incarnation, long logSince, long term, long index) {
        return Watermark.newBuilder()
                .setIncarnation(incarnation)
                .setLogSince(logSince)
                .setTerm(term)
                .setIndex(index)
                .build();
    }
}
