package io.stanchion.node.storage;

import io.stanchion.proto.mark.RefusalMark;
import io.stanchion.raftsm.command.ApplyException;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.raftsm.ratis.OfflineReplay;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The data directory of a node that does not run, locked for a command. Opening it changes no data, and does not count as a start. */
public final class StoppedNode implements AutoCloseable {
    private final Path root;
    private final NodeIdentityFile identity;
    private final DirectoryLock lock;
    private final RaftLogWatermarksFile.Content marks;

    /** @param ifRunning the remedy if a process uses the directory */
    public StoppedNode(Path root, String ifRunning) throws IOException {
        NodeIdentityFile.requireIn(root);
        this.root = root;
        identity = NodeIdentityFile.read(root, "", "");
        try {
            lock = DirectoryLock.take(root);
        } catch (DataDirectoryException e) {
            throw new DataDirectoryException(root + " is in use by another process; " + ifRunning, e);
        }
        marks = RaftLogWatermarksFile.read(root, "");
    }

    /** Where apply has stopped the node of this directory, and the remedy. Empty if it has not, or if that is unknown. Needs no lock. */
    public static Optional<String> applyFailure(Path root) {
        RefusedCommands refused = new RefusedCommands(root);
        try {
            refused.load(-1);
        } catch (IOException e) {
            return Optional.empty(); // the next start reports it
        }
        return refused.failed()
                .map(mark -> "The node has stopped because it cannot apply " + ApplyException.describe(mark) + "; "
                        + refused.remedy() + ".");
    }

    public Path root() {
        return root;
    }

    public String clusterId() {
        return identity.owner().clusterId();
    }

    public String nodeId() {
        return identity.owner().nodeId();
    }

    public String directoryId() {
        return identity.owner().directoryId();
    }

    public List<GroupMember> otherMembers() throws IOException {
        return RaftLogStartupCheck.members(DataDirectory.logIn(root)).stream()
                .filter(member -> !member.nodeId().equals(nodeId()))
                .toList();
    }

    public RefusedCommands readRefusedCommands() throws IOException {
        RefusedCommands refused = new RefusedCommands(root);
        refused.load(marks.committed().index());
        return refused;
    }

    /** Stands for all commands of the last entry that the node has begun to apply. */
    public RefusalMark lastBegunEntry() {
        return RefusalMark.newBuilder()
                .setTerm(marks.committed().term())
                .setIndex(marks.committed().index())
                .build();
    }

    /** The last entry that the node is known to have had. */
    public long confirmedIndex() {
        return marks.confirmed();
    }

    /** Why the node would not use this data as it is; empty if it would. */
    public Optional<String> distrust() throws IOException {
        return switch (identity.stage()) {
            case JOINING, REJOINING, REMOVED -> Optional.of("it is not a member of its cluster");
            default -> new QuarantineDirectory(root).quarantineReason();
        };
    }

    /** Passes the entries of the log up to this index to a replay, whether they are known to be committed or not. */
    public void replay(OfflineReplay replay, long lastIndex) throws IOException {
        Optional<Path> current = RaftLogStartupCheck.current(DataDirectory.logIn(root));
        if (current.isPresent()) {
            for (LogSegmentFile segment : RaftLogStartupCheck.segments(current.get())) {
                segment.read((bytes, entry) -> {
                    if (entry.position().index() <= lastIndex) {
                        replay.apply(bytes.parse(entry));
                    }
                });
            }
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
