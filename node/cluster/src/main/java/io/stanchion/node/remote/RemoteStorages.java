package io.stanchion.node.remote;

import io.stanchion.node.config.RemoteStorageConfig;
import io.stanchion.raftsm.remote.DirectoryRemoteStorage;
import io.stanchion.raftsm.remote.RemoteStorage;
import java.nio.file.Path;

/** Chooses the implementation for a location. Only an S3 location loads classes of the S3 client. */
public final class RemoteStorages {
    private RemoteStorages() {}

    /** Does no I/O, so a node starts while its object storage is down. */
    public static RemoteStorage open(RemoteStorageConfig config) {
        if (config.isS3()) {
            return new S3RemoteStorage(config);
        }
        return new DirectoryRemoteStorage(Path.of(config.url()));
    }
}
