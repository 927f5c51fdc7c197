package io.stanchion.node.monitor;

import io.stanchion.memory.MemoryPlan;
import java.time.Instant;
import java.util.Set;

/**
 * Values that do not change while a node runs.
 *
 * @param version of this program
 * @param natsVersion version of nats-server that this node is compatible with
 * @param storeType in the words of nats-streaming-server, for example {@code RAFT_FILE}
 * @param isClustered whether the configuration asks for a cluster; it may have one node
 * @param metricsMax how many channels have metrics of their own, and how many subscriptions
 */
public record NodeInfo(
        Names names,
        String version,
        String natsVersion,
        Address clients,
        String storeType,
        boolean isClustered,
        int metricsMax,
        Instant start,
        MemoryPlan memory) {
    /** In the words of nats-streaming-server. */
    String streamingState(FaultToleranceStatus faultTolerance) {
        return switch (faultTolerance.state()) {
            case ACTIVE -> "FT_ACTIVE";
            case STANDBY -> "FT_STANDBY";
            case OFF -> isClustered ? "CLUSTERED" : "STANDALONE";
        };
    }

    /**
     * @param serverId of the NATS server
     * @param streamingId of the streaming server
     */
    public record Names(String serverId, String serverName, String streamingId, String clusterId, String nodeId) {}

    /**
     * Where the pages of monitoring are.
     *
     * @param secure whether they are served over TLS, with the certificate of the node
     * @param basePath the prefix of all paths, such as {@code /nats}; empty for none
     */
    public record Monitor(Address address, boolean secure, String basePath) {
        public Monitor at(int boundPort) {
            return new Monitor(new Address(address.host(), boundPort), secure, basePath);
        }

        /** Browsers refuse a wildcard address. */
        String consoleUrl() {
            String host = Set.of("", "0.0.0.0", "::").contains(address.host()) ? "localhost" : address.host();
            return scheme() + "://" + new Address(host, address.port()) + basePath + "/ui";
        }

        public String scheme() {
            return secure ? "https" : "http";
        }
    }

    /** Where something listens. */
    public record Address(String host, int port) {
        @Override
        public String toString() {
            return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
        }
    }
}
