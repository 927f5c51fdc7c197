package io.stanchion.node.cli.command;

import io.stanchion.gateway.security.tls.NativeCryptography;
import io.stanchion.node.cli.backup.BackupDirectory;
import io.stanchion.node.cli.backup.BackupRestorer;
import io.stanchion.node.cli.backup.Manifest;
import io.stanchion.node.config.InvalidConfigException;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.raftsm.store.OfflineDatabaseReader;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code stanchion restore}: makes the data directory of a node from a backup. */
@Command(
        name = "restore",
        description = {
            "Makes the data directory of a node from a backup. The node starts as the first member of a new cluster.",
            "All nodes of the old cluster must be stopped, and the data directory must be empty."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class RestoreCommand extends BaseCommand implements Callable<Integer> {
    @Parameters(paramLabel = "DIRECTORY", description = "Where the backups are: a directory, or s3://bucket/prefix.")
    private String directory = "";

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description = "Takes the last backup that was made until then, for example 2026-03-01T12:00:00Z.")
    private @Nullable String time;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "The configuration file of the node that will start with the data.")
    private @Nullable String configFile;

    @Option(
            names = {"-dir", "--dir"},
            paramLabel = "DIRECTORY",
            description =
                    "The data directory, if the configuration file does not name it. For a node with -sd, it is STORE_DIR/stanchion.")
    private @Nullable String dataDirectory;

    @Option(
            names = {"-cluster_node_id", "--cluster_node_id"},
            paramLabel = "NAME",
            description = "The name of the node, if the configuration file does not set it.")
    private @Nullable String nodeId;

    @Mixin
    private BackupLocationOptions location = new BackupLocationOptions();

    @Override
    public Integer call() throws InterruptedException {
        if (configFile == null && dataDirectory == null) {
            throw new ParameterException(
                    commandLine(), "name the configuration file of the node with -c, or its data directory with -dir");
        }
        Instant until = until(commandLine(), time);
        try (BackupDirectory dir = location.openToRead(directory);
                ProgressPrinter progress = new ProgressPrinter(err())) {
            Manifest backup = dir.latest(until);
            NodeConfig config = config(backup);
            NativeCryptography.allow(); // a restore uses TLS to check that the old cluster is stopped
            OfflineDatabaseReader.Content content = new BackupRestorer(config).restore(dir, backup, progress);
            out().println("restored the backup of " + backup.time() + " into "
                    + config.streaming().directory() + ": "
                    + BackupCommand.content(Manifest.Totals.of(content)));
            checkObjects(content, config);
            printNextSteps(config);
            return CommandLine.ExitCode.OK;
        } catch (IOException e) {
            err().println(BackupCommand.reason(e));
            return STATUS_REFUSED;
        }
    }

    /** @param time the value of {@code --at}; null for the latest backup */
    static Instant until(CommandLine command, @Nullable String time) {
        try {
            return time == null ? Instant.MAX : OffsetDateTime.parse(time).toInstant();
        } catch (DateTimeException e) {
            throw new ParameterException(
                    command,
                    "\"" + time + "\" is no time; write it like 2026-03-01T12:00:00Z or 2026-03-01T13:00:00+01:00",
                    e);
        }
    }

    /** As the node itself reads it. */
    private NodeConfig config(Manifest backup) throws IOException {
        List<String> arguments = new ArrayList<>();
        if (configFile == null) {
            Collections.addAll(arguments, "-cid", backup.source().clusterId());
        } else {
            Collections.addAll(arguments, "-c", configFile);
        }
        if (dataDirectory != null) {
            Collections.addAll(arguments, "-dir", dataDirectory);
        }
        if (nodeId != null) {
            Collections.addAll(arguments, "-cluster_node_id", nodeId);
        }
        try {
            if (new ConfigLoader(ProgramName.STANCHION).load(arguments.toArray(String[]::new))
                    instanceof ConfigLoader.Run run) {
                return run.config();
            }
            throw new IllegalStateException("these arguments start a node");
        } catch (InvalidConfigException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Only warns: after a disaster, the local messages are better than none. */
    private void checkObjects(OfflineDatabaseReader.Content content, NodeConfig config) {
        try {
            if (!content.objects().isEmpty()) {
                TieredObjectsCheck.run(content.objects(), config.tieredStorage(), out());
            }
        } catch (IOException e) {
            err().println("Warning: readers of these messages may wait for ever: " + BackupCommand.reason(e));
        }
    }

    private void printNextSteps(NodeConfig config) {
        if (config.cluster().isStandalone()) {
            out().println("Start the node now.");
            return;
        }
        out().println("Start this node, node " + config.cluster().nodeId()
                + ", and wait until it is ready. Then start the other nodes with empty data directories: they copy the"
                + " data from it.");
    }
}
