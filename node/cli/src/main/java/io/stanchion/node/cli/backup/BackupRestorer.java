package io.stanchion.node.cli.backup;

import io.stanchion.node.cluster.DataDirectoryRestorer;
import io.stanchion.node.config.ClusterConfig;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.peer.AdminCalls;
import io.stanchion.node.peer.PeerTls;
import io.stanchion.platform.FileOperations;
import io.stanchion.raftsm.cipher.DecryptionException;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.store.OfflineDatabaseReader;
import io.stanchion.raftsm.store.Store;
import io.stanchion.raftsm.store.StoreSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Creates the data directory of a node from a backup. The node starts as the only member of a new cluster.
 *
 * <p>The new cluster has the ID of the old one, because clients name it. So the node gets a peer ID that no member ever had: members of the
 * old cluster that still run cannot reach it under the old ID.
 */
public final class BackupRestorer {
    private final NodeConfig config;
    private final DataDirectoryRestorer target;

    /** @param config the configuration of the node that will use the directory */
    public BackupRestorer(NodeConfig config) {
        this.config = config;
        this.target = new DataDirectoryRestorer(config, config.streaming().directory());
    }

    /**
     * Blocks until the directory is complete.
     *
     * @return what was restored
     * @throws IOException if the backup is corrupt, if there is data in the directory, or if another node of the cluster runs
     */
    public OfflineDatabaseReader.Content restore(BackupDirectory directory, Manifest backup, ProgressListener progress)
            throws IOException, InterruptedException {
        checkConfiguration(backup);
        target.refuseExistingData();
        refuseRunningCluster();
        return target.create(directory.lastTerm(), (root, encryption) -> {
            Path database = Files.createDirectories(root.resolve("db"));
            LongConsumer onRead = progress.begin("copying the files", backup.bytes());
            for (BackupFileEntry file : backup.files()) {
                directory.extract(file, database, onRead);
                FileOperations.syncFile(database.resolve(file.name()));
            }
            FileOperations.syncDirectory(database);
            progress.begin("opening the database", 0);
            OfflineDatabaseReader.Content content = inspect(database, encryption);
            markRestored(root, encryption);
            return content;
        });
    }

    /** Gives the cluster an identity of its own. Otherwise, linked servers would take it and the original for one cluster. */
    private static void markRestored(Path root, Encryption encryption) throws IOException {
        // A failed write also fails the flush.
        try (Store store = Store.open(root, StoreSettings.defaults(), encryption, fault -> {})) {
            store.machine().markRestored(TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()));
            store.flush(store.machine());
        }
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
        if (config.store() == NodeConfig.Store.SQL) {
            throw new IOException("a node with store: SQL takes its data from the database; restore with store: file,"
                    + " and fill the database with \"stanchion export\"");
        }
        if (backup.source().isEncrypted() != config.streaming().encryption().isOn()) {
            throw new IOException(
                    backup.source().isEncrypted()
                            ? "the backup is encrypted; set encrypt, and the key that the old cluster had"
                            : "the backup is not encrypted, so the node cannot encrypt its data; turn encrypt off");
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

    private static OfflineDatabaseReader.Content inspect(Path database, Encryption encryption) throws IOException {
        try {
            return OfflineDatabaseReader.inspect(database, encryption);
        } catch (DecryptionException e) {
            throw new IOException("the backup is encrypted with another key; use the key of the old cluster", e);
        }
    }
}
