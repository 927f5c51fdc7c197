package io.stanchion.node.storage;

import io.stanchion.raftsm.ratis.RaftConfigurationFile;
import io.stanchion.raftsm.store.LogPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * A committed configuration entry, as it passes from node to node outside the log. Ratis reads its members from a file beside the log, which
 * may be ahead of the log, as after a snapshot.
 */
public final class CommittedConfiguration {
    private static final String STAGED = "missed-configuration";

    private final LogEntryProto entry;

    private CommittedConfiguration(LogEntryProto entry) {
        this.entry = entry;
    }

    /** The last one that this node has applied; empty if there is none. */
    public static Optional<CommittedConfiguration> of(DataDirectory data) throws IOException {
        return read(data)
                .filter(stored ->
                        stored.position().index() <= data.marks().committed().index());
    }

    private static Optional<CommittedConfiguration> read(DataDirectory data) throws IOException {
        Optional<Path> file = RaftLogStartupCheck.current(data.raft())
                .map(directory -> directory.resolve(RaftConfigurationFile.NAME))
                .filter(Files::exists);
        return file.isEmpty() ? Optional.empty() : parse(Files.readAllBytes(file.get()));
    }

    /** Returns empty if these bytes are no configuration entry. */
    public static Optional<CommittedConfiguration> parse(byte[] bytes) {
        return RaftConfigurationFile.parse(bytes).map(CommittedConfiguration::new);
    }

    public byte[] toBytes() {
        return entry.toByteArray();
    }

    public LogPosition position() {
        return new LogPosition(entry.getTerm(), entry.getIndex());
    }

    /** Whether this continues the history of the node, keeps the node as a member, and has other members than the node has stored. */
    public boolean isNewsTo(DataDirectory data) throws IOException {
        return raftIds().contains(data.raftId())
                && data.marks().committed().fitsWith(position())
                && read(data)
                        .filter(own -> own.position().isBefore(position())
                                && !own.raftIds().equals(raftIds()))
                        .isPresent();
    }

    private Set<String> raftIds() {
        return entry.getConfigurationEntry().getPeersList().stream()
                .map(peer -> peer.getId().toStringUtf8())
                .collect(Collectors.toSet());
    }

    /** Keeps this for {@link #adoptStaged}. Needs no fsync: the other node sends it again. */
    public void stage(DataDirectory data) throws IOException {
        Files.write(RaftLogStartupCheck.requireCurrent(data.root()).resolve(STAGED), toBytes());
    }

    /** Makes a staged configuration that of the node, unless a leader has brought a later one. Ratis must not be running. */
    public static void adoptStaged(DataDirectory data) throws IOException {
        Optional<Path> file = RaftLogStartupCheck.current(data.raft())
                .map(directory -> directory.resolve(STAGED))
                .filter(Files::exists);
        if (file.isPresent()) {
            Optional<CommittedConfiguration> staged = parse(Files.readAllBytes(file.get()));
            if (staged.isPresent() && staged.get().isNewsTo(data)) {
                // Ratis uses the configuration with the highest index, also an uncommitted one of an earlier term.
                data.log().truncateConflictWith(staged.get().position());
                new RaftConfigurationFile(file.get().resolveSibling(".")).write(staged.get().entry);
            }
            Files.delete(file.get());
        }
    }
}
