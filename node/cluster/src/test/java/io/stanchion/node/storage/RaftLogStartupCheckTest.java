package io.stanchion.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Distinguishes a corrupt log from a transient I/O error. */
class RaftLogStartupCheckTest {
    /** Linux reports EIO for a read at its beginning, as a disk does for a sector that has gone bad. */
    private static final Path UNREADABLE = Path.of("/proc/self/mem");

    @TempDir
    private Path raft;

    private Path current;

    @BeforeEach
    void createLog() throws Exception {
        current = Files.createDirectories(raft.resolve("group").resolve("current"));
        Files.writeString(current.resolve("raft-meta"), "term=1\nvotedFor=a\n");
    }

    private void makeUnreadable(String file) throws Exception {
        assumeThat(UNREADABLE).isReadable();
        Files.deleteIfExists(current.resolve(file));
        Files.createSymbolicLink(current.resolve(file), UNREADABLE);
    }

    /** Large entries are appended without preallocation, so a power failure can end the file anywhere. */
    @Test
    void shouldCutOffATornEntryThatNoZerosFollow() throws Exception {
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        whole.write("RaftLog1".getBytes(StandardCharsets.US_ASCII));
        whole.write(LogFiles.frame(0));
        int intact = whole.size();
        whole.write(LogFiles.frame(1));
        Path segment = current.resolve("log_inprogress_0");
        int checksum = whole.size() - Integer.BYTES;
        for (int length : List.of(intact, intact + 1, intact + 2, intact + 50, checksum, checksum + 3)) {
            Files.write(segment, Arrays.copyOf(whole.toByteArray(), length));
            assertThat(RaftLogStartupCheck.read(raft).last()).isZero();
            assertThat(segment).hasSize(intact);
        }
    }

    @Test
    void shouldTakeABadSectorInASegmentForCorruption() throws Exception {
        makeUnreadable("log_inprogress_0");

        assertThatThrownBy(() -> RaftLogStartupCheck.read(raft))
                .isInstanceOf(CorruptDataException.class)
                .hasMessageContaining("log_inprogress_0 can't be read from the disk: Input/output error");
    }

    @Test
    void shouldTakeABadSectorUnderItsVoteForCorruption() throws Exception {
        makeUnreadable("raft-meta");

        assertThatThrownBy(() -> RaftLogStartupCheck.read(raft)).isInstanceOf(CorruptDataException.class);
    }

    @Test
    void shouldTakeABadSectorUnderTheMembersForCorruption() throws Exception {
        makeUnreadable("raft-meta.conf");

        assertThatThrownBy(() -> RaftLogStartupCheck.read(raft)).isInstanceOf(CorruptDataException.class);
    }

    @Test
    void shouldNotTakeAFileThatCanNotBeOpenedNowForACorruptOne() throws Exception {
        Path segment = current.resolve("log_inprogress_0");
        Files.createSymbolicLink(segment, segment.getFileName()); // "Too many levels of symbolic links", for root too

        assertThatThrownBy(() -> RaftLogStartupCheck.read(raft)).isInstanceOf(FileSystemException.class);
    }
}
