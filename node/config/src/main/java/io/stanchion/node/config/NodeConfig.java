package io.stanchion.node.config;

import io.stanchion.gateway.link.network.LinksConfig;
import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.memory.MemoryPlan;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The complete configuration of one node.
 *
 * @param links the links to other NATS servers
 * @param natsClusterName the name by which those servers know this cluster; empty for a generated name
 * @param report the effective settings and the warnings, for display
 * @param memory the whole heap, unless the node is embedded
 */
public record NodeConfig(
        GatewayConfig gateway,
        LinksConfig links,
        String natsClusterName,
        AccountsConfig accounts,
        AdminConfig admin,
        MonitorConfig monitor,
        LogConfig log,
        RunFiles files,
        LameDuck lameDuck,
        StreamingConfig streaming,
        JetStreamConfig jetStream,
        ClusterConfig cluster,
        FaultToleranceConfig faultTolerance,
        Store store,
        SqlConfig sql,
        TieredStorageConfig tieredStorage,
        Report report,
        MemoryPlan memory) {

    public NodeConfig with(MemoryPlan plan) {
        return with(gateway, plan);
    }

    public NodeConfig withPayloadMaxBytes(int bytes) {
        return with(
                gateway.toBuilder()
                        .limits(gateway.limits().withPayloadMaxBytes(bytes))
                        .build(),
                memory);
    }

    private NodeConfig with(GatewayConfig clients, MemoryPlan plan) {
        return new NodeConfig(
                clients,
                links,
                natsClusterName,
                accounts,
                admin,
                monitor,
                log,
                files,
                lameDuck,
                streaming,
                jetStream,
                cluster,
                faultTolerance,
                store,
                sql,
                tieredStorage,
                report,
                plan);
    }

    /** Where messages are kept. */
    public enum Store {
        FILE,
        /** In a temporary directory that does not outlive the process. */
        MEMORY,
        /** In a database. The data directory is a cache. */
        SQL
    }

    /**
     * The configuration in human-readable form.
     *
     * @param effective the configuration in force, as lines of a configuration file
     * @param settings the same, by the full name of each key
     * @param warnings one line for each setting whose effect is not what it seems to be
     * @param files the configuration files that the command line names
     */
    public record Report(
            List<String> effective,
            Map<String, EffectiveSetting> settings,
            List<String> warnings,
            List<String> files) {}

    /**
     * The effective value of a setting.
     *
     * @param value for comparisons; a secret has its own type, which prints as asterisks
     * @param text as nats-streaming-server logs it on a reload: sizes in bytes, strings without quotes
     */
    public record EffectiveSetting(Object value, String text, ReloadScope reloadScope) {}

    /**
     * @param port 0 if there is no monitoring, -1 for any free one
     * @param secure whether the pages are served over TLS
     * @param basePath the prefix of all paths, such as {@code /nats}; empty for none
     * @param metricsMax maximum number of channels, and of subscriptions, with their own metrics
     */
    public record MonitorConfig(String host, int port, boolean secure, String basePath, int metricsMax) {
        public boolean isOn() {
            return port != 0;
        }
    }

    /**
     * What is logged in addition to the lifecycle of the node.
     *
     * @param debug connection events
     * @param trace protocol traffic
     * @param raft the messages of the Raft library
     * @param syslog null unless the log goes to syslog
     */
    public record LogConfig(
            boolean debug,
            boolean trace,
            boolean streamingDebug,
            boolean streamingTrace,
            boolean raft,
            LogFormat format,
            LogTime time,
            LogFile file,
            @Nullable SyslogConfig syslog) {}

    /**
     * @param name empty for the terminal
     * @param bytesMax the size at which the file is rotated; 0 for never
     * @param filesMax the number of files to keep, including the current one; 0 for all
     */
    public record LogFile(String name, long bytesMax, int filesMax) {}

    /** The format of log lines. */
    public enum LogFormat {
        TEXT,
        JSON
    }

    /** The timestamp format of log lines. */
    public enum LogTime {
        NONE,
        LOCAL,
        UTC
    }

    /**
     * The timing of a graceful shutdown.
     *
     * @param graceMillis from the lame duck notice to the first closed connection
     * @param spreadMillis from the first closed connection to the last
     */
    public record LameDuck(long graceMillis, long spreadMillis) {}

    /** Files that describe the running process to other programs; empty for none. */
    public record RunFiles(String pidFile, String portsDirectory) {}
}
