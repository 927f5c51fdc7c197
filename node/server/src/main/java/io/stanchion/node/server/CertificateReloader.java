package io.stanchion.node.server;

import io.stanchion.gateway.connection.ClientPortSettings;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.node.cluster.ClusterPeers;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ResolverConfig;
import io.stanchion.node.lifecycle.FailureLoggingTask;
import io.stanchion.node.resolver.AccountResolver;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * Polls the certificate, key and CA files of all ports, of links and of {@code resolver_tls}, and reloads those that have changed. It never reads the
 * configuration file, which an operator may be editing. It has a thread of its own, because a mounted secret can block. Thread-safe.
 */
final class CertificateReloader implements AutoCloseable {
    private static final long POLL_MILLIS = 1_000;

    private final WatchedTlsFiles clientFiles;
    private final WatchedTlsFiles webSocketFiles;
    private final WatchedTlsFiles mqttFiles;
    private final WatchedTlsFiles linkFiles;
    private final WatchedTlsFiles peerFiles;
    private final WatchedTlsFiles resolverFiles;
    private final ResolverConfig resolverConfig;
    private final ScheduledExecutorService poller = Threads.newScheduler("certificate-reloader");

    /** Names the current files for the other nodes. Guarded by this. */
    private NodeConfig peerConfig;

    /** Create it before the ports load their files. */
    CertificateReloader(NodeConfig config) {
        this.peerConfig = config;
        this.clientFiles = new WatchedTlsFiles("tls", config.gateway().tls().files());
        this.webSocketFiles = new WatchedTlsFiles(
                "websocket.tls", config.gateway().webSocket().tls().files());
        this.mqttFiles =
                new WatchedTlsFiles("mqtt.tls", config.gateway().mqtt().tls().files());
        this.linkFiles = new WatchedTlsFiles("links", config.links().tlsFiles());
        this.peerFiles = new WatchedTlsFiles(
                "streaming.cluster.tls", config.cluster().security().files());
        this.resolverConfig = config.accounts().resolver();
        this.resolverFiles = new WatchedTlsFiles("resolver_tls", resolverConfig.tlsFiles());
    }

    /**
     * Starts polling.
     *
     * @param resolver null without an operator
     */
    void start(NatsServer gateway, ClusterPeers links, NodeLinks serverLinks, @Nullable AccountResolver resolver) {
        Runnable poll = () -> {
            poll(clientFiles, gateway.clientPort(ConnectionType.STANDARD));
            poll(webSocketFiles, gateway.clientPort(ConnectionType.WEBSOCKET));
            poll(mqttFiles, gateway.clientPort(ConnectionType.MQTT));
            linkFiles.poll(serverLinks.tlsFiles(), serverLinks::reloadTls, CertificateReloader::loadInBackground);
            pollPeerFiles(links);
            if (resolver != null) {
                resolverFiles.poll(resolverConfig.tlsFiles(), resolver::renewCertificates);
            }
        };
        FailureLoggingTask.schedule(poller, "reloading certificates", poll, POLL_MILLIS, POLL_MILLIS);
    }

    private static void poll(WatchedTlsFiles files, ClientPortSettings port) {
        ServerTls tls = port.tls();
        files.poll(
                tls == null ? List.of() : tls.settings().files(),
                port::reloadTls,
                CertificateReloader::loadInBackground);
    }

    /** A slow OCSP responder must not delay the files of other blocks. */
    private static void loadInBackground(Runnable load) {
        Threads.startDaemon("certificate-loader", load);
    }

    private synchronized void pollPeerFiles(ClusterPeers links) {
        NodeConfig config = peerConfig;
        peerFiles.poll(config.cluster().security().files(), () -> links.renewCertificates(config));
    }

    /**
     * Applies the secret or the certificates of a reloaded configuration to the links, and polls its files from now on.
     *
     * @throws IOException if they are unusable; then nothing changes
     */
    synchronized void reconfigure(ClusterPeers links, NodeConfig changed) throws IOException {
        links.renewCertificates(changed);
        if (changed.cluster().security().isOn() == links.tls().isOn()) { // only a restart turns TLS on or off
            peerConfig = changed;
        }
    }

    /** Does not interrupt a reload in progress, which would log an unreadable file. */
    @Override
    public void close() {
        poller.shutdown();
    }
}
