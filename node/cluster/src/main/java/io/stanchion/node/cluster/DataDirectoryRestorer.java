package io.stanchion.node.cluster;

import io.stanchion.node.config.ClusterConfig;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.peer.PeerTls;
import io.stanchion.node.raft.RaftSettings;
import io.stanchion.node.raft.RestoredLogCreator;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.DirectoryLock;
import io.stanchion.node.storage.PrivateDirectory;
import io.stanchion.platform.FileOperations;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.store.Directories;
import io.stanchion.raftsm.store.OfflineDatabaseReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Creates a data directory around a database that comes from elsewhere, such as a backup. Its node starts as the only member of a new cluster,
 * with a peer ID that no member ever had.
 *
 * <p>The directory is built in a subdirectory. Its parts are moved into place at the end, the file {@code identity} last: without that
 * file, no node starts with the rest.
 */
public final class DataDirectoryRestorer {
    private static final String WORK = DataDirectory.UNFINISHED_RESTORE;
    private static final String IDENTITY = "identity";
    private static final List<String> IGNORED = List.of(WORK, DirectoryLock.FILE, "lost+found");
    private static final String LOOPBACK = "127.0.0.1";

    private final NodeConfig config;
    private final Path root;

    /** Supplies the database. */
    public interface Filler {
        /** Creates {@code root/db}, durably, and returns what it holds. */
        OfflineDatabaseReader.Content fill(Path root, Encryption encryption) throws IOException, InterruptedException;
    }

    /** @param config of the node that will use the directory */
    public DataDirectoryRestorer(NodeConfig config, Path root) {
        this.config = config;
        this.root = root;
    }

    /**
     * Blocks until the directory is complete.
     *
     * @param lastTerm the node gets later terms than this one, and than that of the database
     * @throws IOException also if there is data in the directory, or if another process uses it
     */
    public OfflineDatabaseReader.Content create(long lastTerm, Filler filler) throws IOException, InterruptedException {
        PrivateDirectory.create(root);
        PrivateDirectory.restrict(root, IGNORED::contains);
        try (DirectoryLock lock = DirectoryLock.take(root)) {
            refuseExistingData();
            Path work = root.resolve(WORK);
            Directories.delete(work); // of an interrupted attempt
            OfflineDatabaseReader.Content content = build(work, lastTerm, filler);
            moveIn(work);
            return content;
        }
    }

    /**
     * Like {@link #create}, for a directory that has the database already, and no other part. After a failure, the database may be in the
     * subdirectory; see {@link #recoverDatabase}.
     */
    public void createAround(OfflineDatabaseReader.Content database) throws IOException, InterruptedException {
        try (DirectoryLock lock = DirectoryLock.take(root)) {
            Path work = root.resolve(WORK);
            build(work, 0, (target, encryption) -> {
                FileOperations.rename(DataDirectory.databaseIn(root), DataDirectory.databaseIn(target));
                return database;
            });
            moveIn(work);
        }
    }

    /** Moves the database of an interrupted {@link #createAround} back. The caller holds the lock of the directory. */
    public static void recoverDatabase(Path root) throws IOException {
        Path moved = DataDirectory.databaseIn(root.resolve(WORK));
        if (Files.exists(moved) && !Files.exists(DataDirectory.databaseIn(root))) {
            FileOperations.rename(moved, DataDirectory.databaseIn(root));
        }
    }

    /** The file without which no node starts with this directory. */
    public static Path identityIn(Path root) {
        return root.resolve(IDENTITY);
    }

    private OfflineDatabaseReader.Content build(Path work, long lastTerm, Filler filler)
            throws IOException, InterruptedException {
        String clusterId = config.streaming().clusterId();
        String nodeId = config.cluster().nodeId();
        Encryption encryption = config.streaming().encryption().derive(clusterId);
        PeerTls tls = config.cluster().security().identity().map(PeerTls::with).orElse(PeerTls.OFF);
        try (DataDirectory data = DataDirectory.open(work, clusterId, nodeId, encryption, System.currentTimeMillis())) {
            OfflineDatabaseReader.Content content = filler.fill(work, encryption);
            data.join(ConfiguredMembers.self(config).toString()); // assigns a new peer ID
            RestoredLogCreator.begin(data, groupOfOne(), tls, encryption, content.position(), lastTerm);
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

    /** @throws IOException if the directory is not empty */
    public void refuseExistingData() throws IOException {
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

    private void moveIn(Path work) throws IOException {
        List<Path> parts;
        try (Stream<Path> files = Files.list(work)) {
            parts = files.filter(file -> !file.endsWith(IDENTITY) && !file.endsWith(DirectoryLock.FILE))
                    .toList();
        }
        for (Path part : parts) {
            FileOperations.rename(part, root.resolve(part.getFileName()));
        }
        FileOperations.syncDirectory(root);
        FileOperations.rename(work.resolve(IDENTITY), root.resolve(IDENTITY));
        FileOperations.syncDirectory(root);
        Directories.delete(work);
    }
}
