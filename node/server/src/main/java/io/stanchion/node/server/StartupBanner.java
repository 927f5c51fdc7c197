package io.stanchion.node.server;

import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.NodeConfig.Store;
import io.stanchion.node.storage.DataDirectory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the store information that nats-streaming-server logs at startup, in the same words and order, because scripts look for these lines.
 */
final class StartupBanner {
    private static final Logger log = LoggerFactory.getLogger(StartupBanner.class);
    private final NodeConfig config;
    private final LongSupplier channels;
    private final AtomicBoolean recovered = new AtomicBoolean();

    /** @param channels returns the current number of channels */
    StartupBanner(NodeConfig config, LongSupplier channels) {
        this.config = config;
        this.channels = channels;
    }

    boolean isClustered() {
        return config.cluster().isConfigured();
    }

    String nodeId() {
        return config.cluster().nodeId();
    }

    void onStart() {
        if (isClustered()) {
            log.info("STREAM: Cluster Node ID : {}", config.cluster().nodeId());
            log.info(
                    "STREAM: Cluster Log Path: {}",
                    DataDirectory.logIn(config.streaming().directory()));
        }
        onRole(StandbyActivation.STANDBY_LINE);
        log.info("STREAM: Recovering the state...");
    }

    /** A cluster with {@code ft_group} reports its leader as the active server, and the other nodes as standbys. */
    void onRole(String line) {
        if (isClustered() && config.faultTolerance().isOn()) {
            log.info("{}", line);
        }
    }

    /** Called when the replica has recovered. Only the first call has an effect. */
    void onRecovered() {
        if (!recovered.compareAndSet(false, true)) {
            return;
        }
        long found = channels.getAsLong();
        log.info(found == 0 ? "STREAM: No recovered state" : "STREAM: Recovered {} channel(s)", found);
        log.info("STREAM: Message store is {}", config.store());
        if (config.store() == Store.FILE) {
            log.info("STREAM: Store location: {}", config.streaming().directory());
        }
        LimitsBanner.of(config.streaming().limits()).forEach(line -> log.info("STREAM: {}", line));
    }
}
