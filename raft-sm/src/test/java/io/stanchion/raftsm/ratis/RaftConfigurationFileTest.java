package io.stanchion.raftsm.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftConfigurationFileTest {
    private static final LogEntryProto ENTRY = LogEntryProto.newBuilder()
            .setTerm(3)
            .setIndex(500)
            .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                    .addPeers(peer("a"))
                    .addPeers(peer("b"))
                    .addPeers(peer("c")))
            .build();

    private byte[] content;

    private static RaftPeerProto peer(String id) {
        return RaftPeer.newBuilder().setId(id).setAddress(id + ":6223").build().getRaftPeerProto();
    }

    @BeforeEach
    void writeFile(@TempDir Path directory) throws IOException {
        new RaftConfigurationFile(directory).write(ENTRY);
        content = Files.readAllBytes(directory.resolve(RaftConfigurationFile.NAME));
    }

    @Test
    void shouldReadAFileWithOrWithoutAChecksum() {
        assertThat(RaftConfigurationFile.parse(content)).contains(ENTRY);
        assertThat(RaftConfigurationFile.parse(ENTRY.toByteArray())).contains(ENTRY);
    }

    @Test
    void shouldStayReadableForRatis() throws IOException {
        assertThat(LogProtoUtils.toRaftConfiguration(LogEntryProto.parseFrom(content)))
                .isEqualTo(LogProtoUtils.toRaftConfiguration(ENTRY));
    }

    @Test
    void shouldNoticeAndRepairEveryFlippedBit() {
        for (int bit = 0; bit < content.length * Byte.SIZE; bit++) {
            byte[] damaged = content.clone();
            damaged[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            assertThat(RaftConfigurationFile.parse(damaged)).as("bit %d", bit).isEmpty();
            assertThat(RaftConfigurationFile.repair(damaged)).as("bit %d", bit).contains(ENTRY);
        }
    }

    @Test
    void shouldNoticeEveryTruncation() {
        for (int length = 0; length < content.length; length++) {
            assertThat(RaftConfigurationFile.parse(Arrays.copyOf(content, length)))
                    .as("%d bytes", length)
                    .isEmpty();
        }
    }
}
