package io.stanchion.node.server;

import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.io.OldFileStoreDetector;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a new node from replacing a nats-server that has streams. Applications would find no streams, and create them again without their
 * messages. A node that has its own data starts, because the files of the nats-server remain after an import.
 */
public final class NatsServerStoreCheck {
    private static final Logger log = LoggerFactory.getLogger(NatsServerStoreCheck.class);

    private NatsServerStoreCheck() {}

    /** Changes nothing. */
    public static void run(NodeConfig config) throws IOException {
        if (!config.jetStream().isOn()
                || config.store() != NodeConfig.Store.FILE
                || Files.exists(config.streaming().directory().resolve(OldFileStoreDetector.IDENTITY_FILE))) {
            return;
        }
        File store = new File(config.jetStream().natsServerStore(), "jetstream");
        if (!mayHaveStreams(store)) {
            return;
        }
        if (config.jetStream().isStoreImplicit()) {
            log.warn(
                    "{} may have the streams of a nats-server, which this server does not read; to copy them, use stanchion import",
                    store);
        } else {
            throw new IOException("jetstream.store_dir: " + store
                    + " has the data of a nats-server, which this server cannot read. Start with another store_dir, and copy"
                    + " the streams from the running nats-server with \"stanchion import --from nats://HOST:PORT\"."
                    + " If they are not needed, move that directory away");
        }
    }

    /** A member of a cluster has Raft groups in {@code _js_}, even if only the other members store streams. */
    private static boolean mayHaveStreams(File store) {
        File[] accounts = store.listFiles();
        if (accounts == null) {
            return store.isDirectory(); // only the user of the nats-server may read it
        }
        return Stream.of(accounts)
                .flatMap(account -> Stream.of(new File(account, "streams"), new File(account, "_js_")))
                .map(File::list)
                .anyMatch(names -> names != null && names.length > 0);
    }
}
