package io.stanchion.node.server;

import io.stanchion.gateway.security.tls.NativeCryptography;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.StreamingConfig;
import io.stanchion.node.server.jetstream.SpoolDirectory;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.DataDirectoryException;
import io.stanchion.node.storage.DiskSpaceMonitor;
import io.stanchion.node.storage.MemoryStore;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.correction.RatisRequirements;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data directory of this node, locked for this process.
 *
 * @param encryption applies to everything in the directory
 * @param space monitors the free disk space
 * @param database of which the directory is a cache, or that mirrors it
 */
record NodeStorage(
        DataDirectory data,
        Encryption encryption,
        DiskSpaceMonitor space,
        SpoolDirectory spools,
        NodeSqlDatabase database) {
    private static final Logger log = LoggerFactory.getLogger(NodeStorage.class);

    /**
     * @throws IOException if the directory belongs to another node or process, or needs another key; the directory is then left unchanged
     */
    static NodeStorage open(NodeConfig config, NodeSqlDatabase database, CloseStack closeStack)
            throws IOException, InterruptedException {
        RatisRequirements.check(); // before any class of Ratis reads the log
        NatsServerStoreCheck.run(config);
        StreamingConfig streaming = config.streaming();
        if (!streaming.encryption().warning().isEmpty()) {
            log.warn("{}", streaming.encryption().warning());
        }
        if (streaming.encryption().isOn()) {
            NativeCryptography.begin();
        }
        Encryption encryption = streaming.encryption().derive(streaming.clusterId());
        database.acquire();
        Path root = config.store() == NodeConfig.Store.MEMORY
                ? closeStack.add("memory store", MemoryStore.create()).directory()
                : database.cache().orElse(streaming.directory());
        try {
            DataDirectory data = DataDirectory.open(
                    root, streaming.clusterId(), config.cluster().nodeId(), encryption, System.currentTimeMillis());
            closeStack.add("data directory", data, () -> {}); // locked until nothing of this process can write there
            DiskSpaceMonitor space =
                    new DiskSpaceMonitor(data.root(), streaming.disk().freeBytesMin());
            SpoolDirectory spools = SpoolDirectory.open(
                    data.root().resolve(DataDirectory.SPOOL), encryption, () -> space.freeBytes() - space.lowBytes());
            return new NodeStorage(data, encryption, closeStack.add("disk space", space), spools, database);
        } catch (DataDirectoryException e) {
            throw new IOException(streaming.directoryLocation() + ": " + e.getMessage(), e);
        }
    }
}
