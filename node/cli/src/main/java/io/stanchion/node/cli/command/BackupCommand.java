package io.stanchion.node.cli.command;

import io.stanchion.gateway.security.tls.NativeCryptography;
import io.stanchion.node.admin.HumanFormat;
import io.stanchion.node.cli.backup.BackupDirectory;
import io.stanchion.node.cli.backup.BackupVerifier;
import io.stanchion.node.cli.backup.ClusterBackupClient;
import io.stanchion.node.cli.backup.ClusterBackupClient.OpenTest;
import io.stanchion.node.cli.backup.Manifest;
import io.stanchion.node.cli.backup.ProgressListener;
import io.stanchion.node.cli.backup.StoppedNodeBackup;
import io.stanchion.node.config.InvalidConfigException;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.io.IoErrors;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.node.peer.PeerAddress;
import io.stanchion.node.storage.StoppedNode;
import io.stanchion.proto.peer.StatusReply;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.model.StreamTotals;
import io.stanchion.raftsm.store.OfflineDatabaseReader;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code stanchion backup}: copies the state of a running cluster or a stopped node into a directory, and manages the copies. */
@Command(
        name = "backup",
        description = {
            "Copies the state of a running cluster or node into a directory or a bucket, without an interruption.",
            "With --data, it copies the state of a stopped node.",
            "Later backups into the same directory copy only what is new. \"stanchion restore\" starts a new cluster from one."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class BackupCommand extends BaseCommand implements Callable<Integer> {
    private static final String DIRECTORY = "DIRECTORY";
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(10);

    @Parameters(
            paramLabel = DIRECTORY,
            arity = "0..1",
            description = "Where the backups of this cluster are: a directory, or s3://bucket/prefix.")
    private @Nullable String directory;

    @Option(
            names = "--keep",
            paramLabel = "COUNT",
            description = "Deletes the oldest backups if there are more. All are kept if this is left out.")
    private int kept = Integer.MAX_VALUE;

    @Option(
            names = "--test",
            description =
                    "Downloads and opens a backup in a bucket before it replaces older ones. A backup in a directory is always opened.")
    private boolean isTested;

    @Option(
            names = "--data",
            paramLabel = DIRECTORY,
            description =
                    "The data directory of a stopped node, to back up instead of a running one. Encrypted data needs -c.")
    private @Nullable Path dataDirectory;

    @Mixin
    private ConnectionOptions connectionOptions = new ConnectionOptions();

    @Mixin
    private BackupLocationOptions location = new BackupLocationOptions();

    /** When the operator was last told how much is copied. */
    private long printedNanos;

    @Override
    public Integer call() {
        if (directory == null) {
            throw new ParameterException(commandLine(), "name the directory for the backups");
        }
        if (kept < 1) {
            throw new ParameterException(commandLine(), "--keep must be at least 1");
        }
        String target = directory;
        Path data = dataDirectory;
        if (data != null && connectionOptions.hasPeers()) {
            throw new ParameterException(
                    commandLine(), "--data reads a stopped node, and --peer asks a running one; use only one of them");
        }
        OpenTest test = isTested ? OpenTest.ALWAYS : OpenTest.UNLESS_IN_BUCKET;
        printedNanos = System.nanoTime();
        return run(() -> data == null ? backUpRunning(target, test) : backUpStopped(data, target, test));
    }

    private boolean backUpRunning(String target, OpenTest test) throws IOException {
        AdminConnector connection;
        PeerAddress node;
        try {
            connection = adminConnection();
            node = connection.findAlive();
        } catch (IOException e) {
            throw new IOException(reason(e) + "; to back up a stopped node, name its data directory with --data", e);
        }
        StatusReply seen = connection.calls().firstStatus(node.host(), node.port());
        try (BackupDirectory dir = location.openToWrite(target)) {
            ClusterBackupClient.Result result = new ClusterBackupClient(
                            dir, connection.calls(), AdminClient.caller(), this::printProgress)
                    .take(node, seen, test);
            if (result.warning().isEmpty()) {
                report(connection, seen.getClusterId());
            }
            return conclude(result, dir, target);
        }
    }

    private boolean backUpStopped(Path data, String target, OpenTest test) throws IOException {
        try (StoppedNode node = new StoppedNode(data, "to back up a running node, leave out --data");
                BackupDirectory dir = location.openToWrite(target)) {
            Optional<String> file = connectionOptions.configFile();
            Encryption encryption = file.isEmpty() ? Encryption.off() : encryption(file.get(), node.clusterId());
            ClusterBackupClient.Result result =
                    new StoppedNodeBackup(node, encryption, dir, out()::println).take(test, this::printProgress);
            if (!node.otherMembers().isEmpty()) {
                out().println(
                                "This node's log ends at "
                                        + result.backup().position().describe()
                                        + ". Another member may have more: back up a majority of the nodes into this directory, and restore the latest backup.");
            }
            return conclude(result, dir, target);
        }
    }

    /** Prints the result. Returns whether the backup is good; only then are old ones deleted. */
    private boolean conclude(ClusterBackupClient.Result result, BackupDirectory dir, String target) throws IOException {
        printResult(result);
        if (!isTested && location.resolve(target).isS3()) {
            out().println("It was not opened as a test. Add --test for that, or run \"stanchion backup verify\".");
        }
        if (!result.warning().isEmpty()) {
            err().println("This backup may not be usable: " + result.warning() + ". Earlier ones are kept.");
            return false;
        }
        printDropped(dir.drop(kept, result.backup()));
        dir.lastOfOtherLogs(result.backup()).forEach(this::printKept);
        return true;
    }

    /** For the metric that the alert on missing backups watches. The backup is good even if no node hears of it. */
    private void report(AdminConnector connection, String clusterId) {
        try {
            PeerAddress node = connection.findAlive();
            connection.calls().reportBackup(node.host(), node.port(), clusterId);
        } catch (IOException e) {
            err().println("The backup is stored, but the metrics will not show it: " + e.getMessage());
        }
    }

    private void printKept(Manifest earlier) {
        out().println("kept the backup of " + earlier.time() + ", the last one before the cluster was restored or began"
                + " empty; only \"stanchion backup drop\" deletes it");
    }

    private void printDropped(List<Manifest> dropped) {
        dropped.forEach(old -> out().println("deleted the backup of " + old.time()));
    }

    private void printProgress(long copiedBytes) {
        if (System.nanoTime() - printedNanos > PROGRESS_NANOS) {
            printedNanos = System.nanoTime();
            err().println("copied " + ChannelTables.size(copiedBytes) + " so far");
        }
    }

    private void printResult(ClusterBackupClient.Result result) {
        Manifest backup = result.backup();
        out().println("backup of " + backup.time() + ": cluster "
                + backup.source().clusterId() + ", from node "
                + backup.source().nodeId() + ", " + content(backup) + ChannelTables.size(backup.bytes()) + ", of which "
                + ChannelTables.size(result.copiedBytes()) + " were copied now");
        if (backup.source().isEncrypted()) {
            out().println("It is encrypted with the key of the cluster. Without that key, it cannot be restored.");
        }
    }

    private static String content(Manifest backup) {
        Manifest.Totals totals = backup.totals();
        return totals.messages() < 0 ? "" : content(totals) + ", ";
    }

    static String content(Manifest.Totals totals) {
        String ofChannels = content(totals.messages(), totals.channels());
        return totals.streams() == 0
                ? ofChannels
                : ofChannels + " and " + content(new StreamTotals(totals.streams(), totals.streamMessages()));
    }

    static String content(StreamTotals totals) {
        return HumanFormat.count(totals.messages(), "message") + " in " + HumanFormat.count(totals.streams(), "stream");
    }

    static String content(long messages, long channels) {
        return HumanFormat.count(messages, "message") + " in " + HumanFormat.count(channels, "channel");
    }

    @Command(
            description = "Deletes the oldest backups in a directory, and the files that only they need.",
            mixinStandardHelpOptions = true)
    int drop(
            @Parameters(paramLabel = DIRECTORY) String backups,
            @Mixin BackupLocationOptions options,
            @Option(names = "--keep", required = true, paramLabel = "COUNT", description = "How many to keep.")
                    int count,
            @Mixin ConfirmationOptions confirmation) {
        return run(() -> {
            try (BackupDirectory dir = options.openToWrite(backups)) {
                int remaining = Math.max(1, count);
                if (confirmation.obtain(commandLine(), effectOfDrop(dir.backups(), remaining))) {
                    printDropped(dir.drop(remaining, null));
                }
            }
            return true;
        });
    }

    private static String effectOfDrop(List<Manifest> all, int remaining) {
        int dropped = Math.max(0, all.size() - remaining);
        return "This deletes " + dropped + " of " + HumanFormat.count(all.size(), "backup")
                + (dropped == 0
                        ? "."
                        : ", up to the one of " + all.get(dropped - 1).time() + ".");
    }

    @Command(description = "Lists the backups in a directory.", mixinStandardHelpOptions = true)
    int list(@Parameters(paramLabel = DIRECTORY) String backups, @Mixin BackupLocationOptions options) {
        return run(() -> {
            try (BackupDirectory dir = options.openToRead(backups)) {
                Table table = new Table(
                        "TIME",
                        "CLUSTER",
                        "NODE",
                        "VERSION",
                        ":LOG ENTRY",
                        ":CHANNELS",
                        ":STREAMS",
                        ":MESSAGES",
                        ":SIZE",
                        "ENCRYPTED");
                for (Manifest backup : dir.backups()) {
                    table.add(
                            backup.time(),
                            backup.source().clusterId(),
                            backup.source().nodeId(),
                            backup.source().version(),
                            backup.position().index(),
                            known(backup.totals().channels()),
                            known(backup.totals().streams()),
                            known(backup.totals().messages() + backup.totals().streamMessages()),
                            ChannelTables.size(backup.bytes()),
                            backup.source().isEncrypted() ? "yes" : "no");
                }
                table.print(out());
            }
            return true;
        });
    }

    private static String known(long number) {
        return number < 0 ? "?" : Long.toString(number);
    }

    @Command(
            description = {
                "Reads all backups in a directory and compares their checksums.",
                "Then opens the latest one as a node would, and reads all messages."
            },
            mixinStandardHelpOptions = true)
    int verify(
            @Parameters(paramLabel = DIRECTORY) String backups,
            @Mixin BackupLocationOptions options,
            @Option(
                            names = {"-c", "--config"},
                            paramLabel = "FILE",
                            description =
                                    "The configuration file of a node, for the key of encrypted backups and for tiered storage.")
                    @Nullable
                    String file) {
        return run(() -> {
            try (BackupDirectory dir = options.openToRead(backups);
                    ProgressPrinter progress = new ProgressPrinter(err())) {
                BackupVerifier backupVerifier = new BackupVerifier(dir);
                List<String> corrupt = backupVerifier.compareFiles(progress);
                corrupt.forEach(out()::println);
                if (!corrupt.isEmpty()) {
                    return false;
                }
                List<Manifest> all = dir.backups();
                out().println("all files of " + HumanFormat.count(all.size(), "backup") + " are as they were written");
                if (!all.isEmpty()) {
                    open(backupVerifier, all.get(all.size() - 1), file, progress);
                }
                return true;
            }
        });
    }

    private void open(BackupVerifier backupVerifier, Manifest latest, @Nullable String file, ProgressListener progress)
            throws IOException, InterruptedException {
        if (latest.source().isEncrypted() && file == null) {
            out().println(
                            "The latest backup is encrypted, so its messages were not read. Name a configuration file with"
                                    + " -c for the key.");
            return;
        }
        if (latest.source().isEncrypted()) { // every message is decrypted
            NativeCryptography.allow();
            NativeCryptography.begin();
        }
        Encryption encryption = latest.source().isEncrypted()
                ? encryption(Objects.requireNonNull(file), latest.source().clusterId())
                : Encryption.off();
        progress.begin("reading all messages of the latest backup", 0);
        OfflineDatabaseReader.Content content = backupVerifier.open(latest, encryption);
        out().println("the backup of " + latest.time() + " can be opened: " + content(Manifest.Totals.of(content)));
        if (!content.objects().isEmpty()) {
            TieredObjectsCheck.run(
                    content.objects(), file == null ? null : load(file).tieredStorage(), out());
        }
    }

    static Encryption encryption(String file, String clusterId) throws IOException {
        return load(file).streaming().encryption().derive(clusterId);
    }

    static NodeConfig load(String file) throws IOException {
        try {
            return new ConfigLoader(ProgramName.STANCHION).loadAny(file);
        } catch (InvalidConfigException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Returns whether the work succeeded. */
    private interface Work {
        boolean isDone() throws IOException, InterruptedException;
    }

    private int run(Work work) {
        try {
            return work.isDone() ? CommandLine.ExitCode.OK : STATUS_REFUSED;
        } catch (IOException e) {
            err().println(reason(e));
            return STATUS_REFUSED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return STATUS_REFUSED;
        }
    }

    /** The message of Java's file exceptions is often only the path. */
    static String reason(IOException e) {
        return e instanceof FileSystemException about && about.getFile() != null
                ? about.getFile() + ": " + IoErrors.of(e)
                : String.valueOf(e.getMessage());
    }

    private AdminConnector adminConnection() throws IOException {
        return connectionOptions.connect(commandLine(), AdminConnector::configuredOrLocal);
    }
}
