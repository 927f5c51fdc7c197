package io.stanchion.node.cli.command;

import io.stanchion.node.cli.importer.OldStore;
import io.stanchion.node.cli.importer.ReadOptions;
import io.stanchion.node.config.InvalidConfigException;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.StreamingConfig;
import io.stanchion.node.config.settings.ConfigLoader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code stanchion import} for what the directories of the old server do not record: its Raft logs and its limits. */
final class OldServerOptions {
    private static final String DEFAULT = "default";
    private static final Pattern LIMIT = Pattern.compile("max_(msgs|bytes|age)=.+");

    private static final String LOGS_UNKNOWN =
            "the old server was a cluster. One node may have been behind the others, and the newest messages and all durables are"
                    + " in the Raft logs. Name the directories of a majority of the nodes (2 of 3, 3 of 5), and their logs in the"
                    + " same order. A log is the node's -cluster_log_path, or the directory CLUSTER_ID/NODE_ID where"
                    + " it was started. If only one node is left, add --single-node; if its log is lost too, or the old cluster"
                    + " still runs, also --without-durables";

    private static final String LIMITS_UNKNOWN =
            "the files of the old server still hold messages that its limits have deleted, and do not say which ones. Name its"
                    + " configuration file with --old-config FILE, or the limits of its command line, as in --old-limits"
                    + " max_msgs=1000,max_age=24h. If it had no limits set, use --old-limits default";

    @Option(
            names = "--old-config",
            paramLabel = "FILE",
            description =
                    "The configuration file of the old server. Messages that its store_limits have deleted are left out.")
    private @Nullable String configFile;

    @Option(
            names = "--old-limits",
            split = ",",
            paramLabel = "LIMIT",
            description = {
                "The limits on the command line of the old server: max_msgs=N, max_bytes=N, max_age=DURATION; or \"default\".",
                "This option or --old-config is required, except with --check."
            })
    private List<String> limits = List.of();

    @Option(
            names = "--raft-log",
            split = ",",
            paramLabel = "DIRECTORY",
            description = "The -cluster_log_path of a cluster node. One for each directory, in the same order.")
    private List<Path> raftLogs = List.of();

    @Option(
            names = "--single-node",
            description =
                    "Accepts the directory of one node of a cluster, or of any minority. If that node was behind, acknowledged messages"
                            + " are lost and their sequences are used again.")
    private boolean acceptsMinority;

    /**
     * Reads the Raft logs, if the store is that of a cluster, and requires a majority unless the operator does without one.
     *
     * @param canDecrypt false if the logs cannot be read, because the key is missing
     */
    void readCluster(
            OldStore store,
            ReadOptions options,
            boolean canDecrypt,
            boolean leavesDurables,
            MissingImportOptions required,
            Consumer<String> notes)
            throws IOException {
        if (raftLogs.isEmpty() && store.isOfCluster() && !(acceptsMinority && leavesDurables)) {
            required.addNodes(LOGS_UNKNOWN, acceptsMinority ? 0 : store.missingNodes(), 0);
            return;
        }
        if (!raftLogs.isEmpty()) {
            if (!canDecrypt) {
                return;
            }
            store.readRaftLogs(raftLogs, options, notes);
        }
        Optional<String> minority = store.minority();
        if (minority.isPresent() && !acceptsMinority) {
            required.addNodes(
                    minority.get()
                            + ". A node that was behind lacks acknowledged messages. Name the directories and Raft logs"
                            + " of a majority. If the other nodes are lost, use --single-node",
                    store.missingNodes(),
                    raftLogs.size());
        } else {
            minority.ifPresent(reason -> notes.accept(reason + "; the last acknowledged messages may be missing"));
        }
    }

    /** Applies the old server's limits to the store. A check can do without them, and then counts deleted messages too. */
    void applyLimits(OldStore store, boolean isCheck, MissingImportOptions required, Consumer<String> notes)
            throws IOException {
        if (configFile != null || !limits.isEmpty()) {
            store.limit(loadLimits());
        } else if (isCheck) {
            notes.accept("the figures may be too high: " + LIMITS_UNKNOWN);
        } else {
            required.addLimits(LIMITS_UNKNOWN);
        }
    }

    private StreamingConfig.Limits loadLimits() throws IOException {
        List<String> flags = new ArrayList<>();
        for (String limit : limits) {
            if (LIMIT.matcher(limit).matches()) {
                flags.add("-" + limit);
            } else if (!limit.equals(DEFAULT)) {
                throw new IOException("--old-limits: \"" + limit
                        + "\" is none of max_msgs=N, max_bytes=N, max_age=DURATION and " + DEFAULT);
            }
        }
        try {
            return new ConfigLoader(ProgramName.STANCHION).loadStoreLimits(configFile, flags);
        } catch (InvalidConfigException e) {
            throw new IOException("cannot read the limits of the old server:\n" + e.getMessage(), e);
        }
    }
}
