package io.stanchion.node.cli.backup;

import io.stanchion.node.peer.AdminCalls;
import io.stanchion.node.peer.PeerAddress;
import io.stanchion.proto.peer.BackupRequest;
import io.stanchion.proto.peer.CheckpointEnd;
import io.stanchion.proto.peer.CheckpointOrigin;
import io.stanchion.proto.peer.Member;
import io.stanchion.proto.peer.StatusReply;
import io.stanchion.raftsm.cipher.DecryptionException;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.raftsm.store.OfflineDatabaseReader;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Takes a backup of a running cluster. One node sends the state of its replica, which holds everything that was acknowledged before the backup
 * began.
 */
public final class ClusterBackupClient {
    private final BackupDirectory directory;
    private final AdminCalls calls;
    private final String caller;
    private final LongConsumer onProgress;

    /**
     * The completed backup.
     *
     * @param copiedBytes the bytes transferred; the rest was already stored
     * @param warning why this backup may be incomplete or corrupt; empty if there is no reason to think so
     */
    public record Result(Manifest backup, long copiedBytes, String warning) {}

    /** To open a backup in a bucket, even an incremental backup must download all files. */
    public enum OpenTest {
        ALWAYS,
        UNLESS_IN_BUCKET
    }

    /** A node that has answered. */
    private record Candidate(PeerAddress address, StatusReply status) {
        boolean leads() {
            return status.getLeader().equals(status.getNodeId());
        }

        boolean isReady() {
            return warning().isEmpty();
        }

        String warning() {
            String reason =
                    status.getNotReadyReason().isEmpty() ? status.getDisagreement() : status.getNotReadyReason();
            return reason.isEmpty() ? "" : "node " + status.getNodeId() + " has a problem: " + reason;
        }
    }

    /**
     * @param caller the operator, for the log of the node
     * @param onProgress receives the number of bytes that were copied so far
     */
    public ClusterBackupClient(BackupDirectory dir, AdminCalls calls, String caller, LongConsumer onProgress) {
        this.directory = dir;
        this.calls = calls;
        this.caller = caller;
        this.onProgress = onProgress;
    }

    /**
     * @param contact a node that has answered
     * @param seen its answer
     * @param test whether the copy is opened before it counts as a backup
     */
    public Result take(PeerAddress contact, StatusReply seen, OpenTest test) throws IOException {
        refuseOtherCluster(directory, seen.getClusterId(), seen.getFoundedNanos());
        BackedUpFiles backedUpFiles = BackedUpFiles.find(directory);
        List<Candidate> candidates = candidates(contact, seen);
        candidates.sort(Comparator.comparing((Candidate node) -> !node.isReady())
                .thenComparing(node -> !node.status.getNodeId().equals(backedUpFiles.nodeId()))
                .thenComparing(Candidate::leads));
        boolean hasLeader = candidates.stream().anyMatch(Candidate::leads);
        BackupRequest request = BackupRequest.newBuilder()
                .setClusterId(seen.getClusterId())
                .setCaller(caller)
                .setAtLeastIndex(candidates.stream()
                        .mapToLong(node -> node.status.getAppliedIndex())
                        .max()
                        .orElse(0))
                .setDirectoryId(backedUpFiles.directoryId())
                .addAllHeld(backedUpFiles.byDescription().keySet())
                .build();
        IOException failure = new IOException("no node of the cluster can provide a backup");
        for (Candidate node : candidates) {
            try (BackupWriter writer = new BackupWriter(directory, backedUpFiles, onProgress)) {
                try {
                    calls.backup(node.address.host(), node.address.port(), request, writer);
                    String caveat = hasLeader
                            ? node.warning()
                            : "the cluster has no leader, so the last messages may be missing";
                    return new Result(
                            finish(directory, seen.getClusterId(), writer, test), writer.copiedBytes(), caveat);
                } catch (IOException e) {
                    if (writer.hasBegun()) {
                        throw new IOException(
                                e.getMessage() + "; earlier backups are untouched, and the next one continues with what"
                                        + " was copied",
                                e);
                    }
                    failure = e;
                }
            }
        }
        throw failure;
    }

    /** Backups of two clusters in one directory would replace each other. A cluster may continue the directory of its predecessor. */
    static void refuseOtherCluster(BackupDirectory directory, String clusterId, long foundedNanos) throws IOException {
        Instant founded = Instant.EPOCH.plusNanos(foundedNanos);
        List<String> conflicting = new ArrayList<>();
        for (Manifest backup : directory.backups()) {
            if (!backup.source().clusterId().equals(clusterId)) {
                throw new IOException("the directory holds backups of cluster "
                        + backup.source().clusterId() + ", and this is cluster " + clusterId
                        + "; choose another directory");
            }
            long other = backup.source().foundedNanos();
            boolean isOfOtherLog = foundedNanos != 0 && other != 0 && other != foundedNanos;
            // The time of a backup is rounded up to a whole second.
            if (isOfOtherLog && backup.time().minusSeconds(1).isAfter(founded)) {
                conflicting.add(directory.manifest(backup.time()));
            }
        }
        if (!conflicting.isEmpty()) {
            throw new IOException("another cluster with the ID " + clusterId
                    + " has written to this directory since this cluster was founded or restored; choose another"
                    + " directory, or discard those backups by deleting " + String.join(", ", conflicting));
        }
    }

    private List<Candidate> candidates(PeerAddress contact, StatusReply seen) {
        List<Candidate> found = new ArrayList<>();
        found.add(new Candidate(contact, seen));
        for (Member member : seen.getMembersList()) {
            if (member.getPeerPort() > 0 && !member.getNodeId().equals(seen.getNodeId())) {
                ask(new PeerAddress(member.getNodeId(), member.getHost(), member.getPeerPort()))
                        .ifPresent(found::add);
            }
        }
        return found;
    }

    /** Empty if the node does not answer: the others will do. */
    private Optional<Candidate> ask(PeerAddress address) {
        try {
            return Optional.of(new Candidate(address, calls.status(address.host(), address.port())));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    static Manifest finish(BackupDirectory directory, String clusterId, BackupWriter writer, OpenTest test)
            throws IOException {
        CheckpointEnd end = writer.end();
        CheckpointOrigin origin = writer.origin();
        LogPosition position = new LogPosition(end.getTerm(), end.getIndex());
        Manifest made = new Manifest(
                new Manifest.Source(
                        clusterId,
                        origin.getFoundedNanos(),
                        origin.getNodeId(),
                        origin.getDirectoryId(),
                        origin.getVersion(),
                        origin.getEncrypted()),
                directory.free(Instant.ofEpochMilli(origin.getTimeMillis())),
                position,
                test == OpenTest.ALWAYS || directory.store().isLocal()
                        ? verifyCopy(directory, writer.files(), position, origin.getEncrypted())
                        : Manifest.Totals.UNKNOWN,
                writer.files());
        directory.add(made);
        return made;
    }

    /** Opens the copy as a node would, so that a backup that cannot be used is noticed now. */
    private static Manifest.Totals verifyCopy(
            BackupDirectory directory, List<BackupFileEntry> files, LogPosition position, boolean isEncrypted)
            throws IOException {
        try (TempDatabase tempDatabase = new TempDatabase(directory, files)) {
            OfflineDatabaseReader.Content content =
                    OfflineDatabaseReader.inspect(tempDatabase.directory(), Encryption.off());
            if (!content.position().equals(position)) {
                throw new IOException("the copy ends at " + content.position() + ", and the node said " + position);
            }
            return Manifest.Totals.of(content);
        } catch (DecryptionException e) {
            if (isEncrypted) {
                return Manifest.Totals.UNKNOWN; // RocksDB has opened the copy; further checks need the encryption key
            }
            throw new IOException(e.getMessage(), e);
        }
    }
}
