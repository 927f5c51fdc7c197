package org.apache.ratis.server.raftlog.segmented;

import static org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream.SMALL_SYNCS_MIN;
import static org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream.SMALL_SYNC_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stanchion.testkit.SeededTest;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentedRaftLogOutputStreamTest {
    private static final int SEGMENT_BYTES = 1 << 20;
    private static final int PREALLOCATED_BYTES = 300_000;
    private static final int BUFFER_BYTES = 64 << 10;

    @TempDir
    private Path directory;

    private final List<LogEntryProto> written = new ArrayList<>();

    private File file() {
        return directory.resolve("log_inprogress_0").toFile();
    }

    private SegmentedRaftLogOutputStream open(boolean append) throws IOException {
        return new SegmentedRaftLogOutputStream(
                file(), append, SEGMENT_BYTES, PREALLOCATED_BYTES, ByteBuffer.allocateDirect(BUFFER_BYTES));
    }

    private void write(SegmentedRaftLogOutputStream out, int bytes) throws IOException {
        byte[] data = new byte[bytes];
        new Random(written.size()).nextBytes(data);
        LogEntryProto entry = LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(written.size())
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data)))
                .build();
        out.write(entry);
        written.add(entry);
    }

    private List<LogEntryProto> readWithRatis() throws IOException {
        List<LogEntryProto> read = new ArrayList<>();
        LogSegment.readSegmentFile(
                file(),
                LogSegmentStartEnd.valueOf(0),
                SizeInBytes.valueOf("4MB"),
                CorruptionPolicy.EXCEPTION,
                null,
                read::add);
        return read;
    }

    @Test
    void shouldWriteNoZerosForLargeSyncsWithSmallOnesBetween() throws IOException {
        try (SegmentedRaftLogOutputStream out = open(false)) {
            for (int i = 1; i <= SMALL_SYNCS_MIN; i++) {
                write(out, SMALL_SYNC_BYTES);
                out.flush();
                write(out, 10);
                out.flush();
                assertTrue(file().length() < i * (SMALL_SYNC_BYTES + 100L));
            }
        }
    }

    @Test
    void shouldPreallocateForSmallSyncsAndCutTheZerosOffAtTheEnd() throws IOException {
        try (SegmentedRaftLogOutputStream out = open(false)) {
            for (int i = 0; i <= SMALL_SYNCS_MIN; i++) {
                write(out, 10);
                out.flush();
            }
            assertTrue(file().length() > PREALLOCATED_BYTES);
            assertEquals(written, readWithRatis());
        }
        assertTrue(file().length() < 1000);
    }

    @SeededTest
    void shouldWriteWhatRatisCanReadAfterEverySync(long seed) throws IOException {
        Random random = new Random(seed);
        for (int start = 0; start < 2; start++) {
            try (SegmentedRaftLogOutputStream out = open(start > 0)) {
                assertEquals(written, readWithRatis());
                for (int sync = 0; sync < 40; sync++) {
                    int bytesMax = sync % 20 == 19 ? 60_000 : 1000;
                    for (int i = random.nextInt(12); i >= 0; i--) {
                        write(out, random.nextInt(bytesMax));
                    }
                    out.flush();
                    assertEquals(written, readWithRatis());
                }
            }
        }
    }
}
