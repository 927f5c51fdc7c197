package io.stanchion.node.storage;

import io.stanchion.platform.FileOperations;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.raftsm.ratis.RaftConfigurationFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;

/**
 * Makes a node the only member of its cluster without a majority, by appending a configuration entry to its log before Ratis starts. The
 * request is a file beside the log, so it ends with that log. It holds only within the process that has checked the other members: by a later
 * start, their disks may be back.
 */
public final class ForcedConfiguration {
    private static final String REQUEST = "rebuild";
    private static final String THIS_PROCESS = UUID.randomUUID().toString();

    private final DataDirectory data;

    public ForcedConfiguration(DataDirectory data) {
        this.data = data;
    }

    /** Takes effect at the next start in this process. Any thread. */
    public void request() throws IOException {
        AtomicFileWriter.replace(RaftLogStartupCheck.requireCurrent(data.root()).resolve(REQUEST), THIS_PROCESS);
    }

    /** Returns whether this process has made a request, and deletes any request. */
    public boolean takeRequest() throws IOException {
        Optional<Path> file = RaftLogStartupCheck.current(data.raft())
                .map(directory -> directory.resolve(REQUEST))
                .filter(Files::exists);
        if (file.isEmpty()) {
            return false;
        }
        String process = Files.readString(file.get());
        Files.delete(file.get());
        return process.equals(THIS_PROCESS);
    }

    /**
     * Fulfils the request. The former members may join again with empty directories.
     *
     * @param range the result of {@link RaftLogDirectory#inspect}
     * @param term of the new entry; no other member may have reached it
     */
    public void append(GroupMember self, RaftLogStartupCheck.LogRange range, long term) throws IOException {
        for (GroupMember former : data.members()) {
            if (!former.nodeId().equals(self.nodeId())) {
                data.await(former.nodeId());
            }
        }
        LogEntryProto entry = LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(Math.max(range.last(), data.log().lastInstalled()) + 1)
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addPeers(self.toRaft().getRaftPeerProto()))
                .build();
        Path directory = RaftLogStartupCheck.requireCurrent(data.root());
        data.log().skipToTerm(term);
        List<LogSegmentFile> open = RaftLogStartupCheck.openSegments(data.raft());
        LogSegmentFile last = open.isEmpty() ? LogSegmentFile.createOpen(directory, entry.getIndex()) : open.get(0);
        last.append(entry);
        new RaftConfigurationFile(directory).write(entry);
        FileOperations.syncDirectory(directory);
    }
}
