package io.stanchion.node.storage;

import io.stanchion.platform.Platform;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.raftsm.ratis.RaftConfigurationFile;
import io.stanchion.raftsm.store.LogPosition;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Writes the files that a node leaves behind, and damages them. All entries are of term 1. */
public final class LogFiles {
    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    private static final int PREALLOCATED_BYTES = 20_000;

    private LogFiles() {}

    /** The length of an entry, the entry, and the checksum of both. */
    static byte[] frame(long index) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFromUtf8("x".repeat(130))))
                .build()
                .writeDelimitedTo(out);
        CRC32C crc = new CRC32C();
        crc.update(out.toByteArray());
        new DataOutputStream(out).writeInt((int) crc.getValue());
        return out.toByteArray();
    }

    /** Gives a member the entries up to {@code last}, and marks those up to {@code marked}. */
    public static void write(DataDirectory data, long last, long marked, List<String> members) throws IOException {
        Path current = Files.createDirectories(segment(data.root()).getParent());
        try (OutputStream out = Files.newOutputStream(segment(data.root()))) {
            out.write(HEADER);
            for (long index = 0; index <= last; index++) {
                out.write(frame(index));
            }
            out.write(new byte[PREALLOCATED_BYTES]);
        }
        Files.write(
                current.resolve(RaftConfigurationFile.NAME),
                LogEntryProto.newBuilder()
                        .setConfigurationEntry(groupOf(members))
                        .build()
                        .toByteArray());
        data.log().skipToTerm(1);
        data.enter(DataDirectory.Stage.MEMBER);
        data.marks().commit(new LogPosition(1, marked));
        data.log().storeMarks();
    }

    static RaftConfigurationProto groupOf(List<String> members) {
        RaftConfigurationProto.Builder group = RaftConfigurationProto.newBuilder();
        members.forEach(id ->
                group.addPeers(new GroupMember(id, id, 4300, 4301).toRaft().getRaftPeerProto()));
        return group.build();
    }

    static Path segment(Path root) {
        return root.resolve("raft/group/current/log_inprogress_0");
    }

    /** Where the entry begins. */
    public static int offsetOf(long index) throws IOException {
        int offset = HEADER.length;
        for (long before = 0; before < index; before++) {
            offset += frame(before).length;
        }
        return offset;
    }

    public static void flip(Path root, int offset, int mask) throws IOException {
        byte[] bytes = Files.readAllBytes(segment(root));
        bytes[offset] ^= (byte) mask;
        Files.write(segment(root), bytes);
    }

    /** Overwrites a range with zeros, as if it had never reached the disk. */
    public static void blank(Path root, int from, int to) throws IOException {
        byte[] bytes = Files.readAllBytes(segment(root));
        Arrays.fill(bytes, from, to, (byte) 0);
        Files.write(segment(root), bytes);
    }

    public static void spoilMarks(Path root) throws IOException {
        Files.write(root.resolve(RaftLogWatermarksFile.NAME), new byte[512]);
    }

    public static void truncate(Path root, int bytes) throws IOException {
        Files.write(segment(root), Arrays.copyOf(Files.readAllBytes(segment(root)), bytes));
    }

    /** Turns the orderly stop of a node into a crash of its process. */
    public static void kill(Path root) throws IOException {
        leaveOpen(root, Platform.bootId().orElse(""));
    }

    /** Turns the orderly stop of a node into a power failure. */
    public static void cutPower(Path root) throws IOException {
        leaveOpen(root, "an earlier boot");
    }

    private static void leaveOpen(Path root, String bootId) throws IOException {
        RaftLogWatermarksFile.Content closed = RaftLogWatermarksFile.read(root, bootId);
        RaftLogWatermarksFile.create(
                        root,
                        bootId,
                        new RaftLogWatermarksFile.Content(
                                closed.confirmed(),
                                closed.committed(),
                                closed.termStarts(),
                                closed.votedTerm(),
                                closed.doubt(),
                                false))
                .close();
    }
}
