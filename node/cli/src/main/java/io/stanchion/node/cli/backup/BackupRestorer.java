package io.stanchion.node.cli.backup;

import io.stanchion.node.cluster.membership.ConfiguredMembers;
import io.stanchion.node.config.ClusterConfig;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.peer.AdminCalls;
import io.stanchion.node.peer.PeerTls;
import io.stanchion.node.raft.RaftSettings;
import io.stanchion.node.raft.RestoredLog;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.DirectoryLock;
import io.stanchion.node.storage.DurableFile;
import io.stanchion.node.storage.PrivateDirectory;
import io.stanchion.platform.FileOperations;
import io.stanchion.raftsm.cipher.DecryptionException;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.store.DatabaseCopy;
import io.stanchion.raftsm.store.Directories;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Creates the data directory of a node from a backup. The node starts as the only member of a new cluster.
 *
 * <p>The new cluster has the ID of the old one, because clients name it. So the node gets a peer ID that no member ever had: members of the
 * old cluster that still run cannot reach it under the old ID.
 *
 * <p>The directory is built in a subdirectory. Its parts are moved into place at the end, the file {@code identity} last: without that
 * file, no node starts with the rest.
 */
public final class BackupRestorer {
    private static final String WORK = DataDirectory.UNFINISHED_RESTORE;
    private static final String IDENTITY = "identity";
    private static final List<String> IGNORED = List.of(WORK, DirectoryLock.FILE, "lost+found");
    private static final String LOOPBACK = "127.0.0.1";

    private final NodeConfig config;
    private final Path root;

    /** @param config the configuration of the node that will use the directory */
    public BackupRestorer(NodeConfig config) {
        this.config = config;
        this.root = config.streaming().directory();
    }

    /**
     * Blocks until the directory is complete.
     *
     * @return what was restored
     * @throws IOException if the backup is corrupt, if there is data in the directory, or if another node of the cluster runs
     */
    public DatabaseCopy.Content restore(BackupDirectory directory, Manifest backup, ProgressListener progress)
            throws IOException, InterruptedException {
        checkConfiguration(backup);
        refuseExistingData();
        refuseRunningCluster();
        PrivateDirectory.create(root);
        PrivateDirectory.restrict(root, IGNORED::contains);
        try (DirectoryLock lock = DirectoryLock.take(root)) {
            refuseExistingData(); // another process may have restored a backup here meanwhile
            Path work = root.resolve(WORK);
            Directories.delete(work); // of an interrupted attempt
            DatabaseCopy.Content content = build(work, directory, backup, progress);
            moveIn(work);
            return content;
        }
    }

    private DatabaseCopy.Content build(Path work, BackupDirectory directory, Manifest backup, ProgressListener progress)
            throws IOException, InterruptedException {
        String clusterId = config.streaming().clusterId();
        String nodeId = config.cluster().nodeId();
        Encryption encryption = config.streaming().encryption().derive(clusterId);
        try (DataDirectory data = DataDirectory.open(work, clusterId, nodeId, encryption, System.currentTimeMillis())) {
            Path database = Files.createDirectories(work.resolve("db"));
            LongConsumer onRead = progress.begin("copying the files", backup.bytes());
            for (StoredFile file : backup.files()) {
                copy(directory.file(file.sha256()), file, database, onRead);
            }
            DurableFile.syncDirectory(database);
            progress.begin("opening the database", 0);
            DatabaseCopy.Content content = inspect(database, encryption);
            data.join(ConfiguredMembers.self(config).toString()); // assigns a new peer ID
            RestoredLog.begin(data, groupOfOne(), tls(), encryption, content.position(), directory.lastTerm());
            data.passComparison();
            data.enter(DataDirectory.Stage.MEMBER);
            for (ClusterConfig.Member member : config.cluster().members()) {
                if (!member.nodeId().equals(nodeId)) {
                    data.await(member.nodeId());
                }
            }
            return content;
        }
    }

    private RaftSettings groupOfOne() {
        return new RaftSettings(
                config.streaming().clusterId(),
                config.cluster().nodeId(),
                LOOPBACK,
                List.of(ConfiguredMembers.self(config)),
                true,
                config.cluster().elections());
    }

    private void checkConfiguration(Manifest backup) throws IOException {
        String clusterId = config.streaming().clusterId();
        if (!backup.source().clusterId().equals(clusterId)) {
            throw new IOException("the backup is of cluster " + backup.source().clusterId()
                    + ", and the configuration says " + clusterId + "; clients need the old ID, so correct id");
        }
        if (config.store() == NodeConfig.Store.MEMORY) {
            throw new IOException("a node with store: memory starts without data; set store: file");
        }
        if (backup.source().isEncrypted() != config.streaming().encryption().isOn()) {
            throw new IOException(
                    backup.source().isEncrypted()
                            ? "the backup is encrypted; set encrypt, and the key that the old cluster had"
                            : "the backup is not encrypted, so the node cannot encrypt its data; turn encrypt off");
        }
    }

    private void refuseExistingData() throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        try (Stream<Path> files = Files.list(root)) {
            List<String> present = files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> !IGNORED.contains(name))
                    .sorted()
                    .toList();
            if (!present.isEmpty() && Files.exists(root.resolve(WORK)) && !present.contains(IDENTITY)) {
                throw new IOException("an earlier restore into " + root
                        + " was interrupted at its end; delete everything in that directory, and restore again");
            } else if (!present.isEmpty()) {
                throw new IOException("data directory " + root + " is not empty (" + present.get(0)
                        + "); a backup is restored into an empty directory only. Move the old data away first");
            }
        }
    }

    /**
     * Two clusters with the same ID would both answer clients. And empty nodes that run already would not accept this node as their leader.
     */
    private void refuseRunningCluster() throws IOException {
        AdminCalls calls = new AdminCalls(tls());
        for (ClusterConfig.Member member : config.cluster().members()) {
            if (member.peerPort() > 0 && answers(calls, member)) {
                throw new IOException("node " + member.nodeId() + " runs at " + member.host() + ":" + member.peerPort()
                        + "; stop all nodes of the cluster before you restore a backup");
            }
        }
    }

    private static boolean answers(AdminCalls calls, ClusterConfig.Member member) {
        try {
            calls.status(member.host(), member.peerPort());
            return true;
        } catch (AdminCalls.NoAnswerException e) {
            return false;
        } catch (IOException e) {
            return true; // the node refuses the query
        }
    }

    private PeerTls tls() throws IOException {
        return config.cluster().security().identity().map(PeerTls::with).orElse(PeerTls.OFF);
    }

    /** Verifies the checksum while copying. */
    private static void copy(Path stored, StoredFile file, Path target, LongConsumer onRead) throws IOException {
        try (FileChannel out = FileChannel.open(
                        target.resolve(file.name()), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
                OutputStream written = Channels.newOutputStream(out)) {
            String checksum = Sha256.copy(stored, written, onRead);
            out.force(true);
            if (!checksum.equals(file.sha256())) {
                throw new IOException(stored + " is corrupt; restore another backup, see \"stanchion backup verify\"");
            }
        }
    }

    private static DatabaseCopy.Content inspect(Path database, Encryption encryption) throws IOException {
        try {
            return DatabaseCopy.inspect(database, encryption);
        } catch (DecryptionException e) {
            throw new IOException("the backup is encrypted with another key; use the key of the old cluster", e);
        }
    }

    private void moveIn(Path work) throws IOException {
        List<Path> parts;
        try (Stream<Path> files = Files.list(work)) {
            parts = files.filter(file -> !file.endsWith(IDENTITY) && !file.endsWith(DirectoryLock.FILE))
                    .toList();
        }
        for (Path part : parts) {
            FileOperations.rename(part, root.resolve(part.getFileName()));
        }
        DurableFile.syncDirectory(root);
        FileOperations.rename(work.resolve(IDENTITY), root.resolve(IDENTITY));
        DurableFile.syncDirectory(root);
        Directories.delete(work);
    }
}
