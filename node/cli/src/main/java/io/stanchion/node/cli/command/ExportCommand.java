package io.stanchion.node.cli.command;

import io.stanchion.gateway.stan.StanSubjects;
import io.stanchion.node.cli.backup.BackupDirectory;
import io.stanchion.node.cli.backup.BackupReader;
import io.stanchion.node.cli.backup.ClusterBackupClient;
import io.stanchion.node.cli.backup.Manifest;
import io.stanchion.node.cli.backup.ProgressListener;
import io.stanchion.node.config.TieredStorageConfig;
import io.stanchion.node.peer.PeerAddress;
import io.stanchion.node.remote.RemoteStorages;
import io.stanchion.node.sql.PayloadEncryption;
import io.stanchion.node.sql.Schema;
import io.stanchion.node.sql.SqlExport;
import io.stanchion.node.sql.SqlExport.ExportedChannel;
import io.stanchion.node.sql.SqlSource;
import io.stanchion.proto.QualifiedName;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.StreamTotals;
import io.stanchion.raftsm.remote.RemoteStorage;
import io.stanchion.raftsm.store.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code stanchion export}: writes a running cluster, or a backup, into a database from which nats-streaming-server can start. */
@Command(
        name = "export",
        description = {
            "Writes the channels, messages and durables of one account into an empty database, as nats-streaming-server stores them.",
            "It takes them from this running cluster or node, or from a backup. The cluster is not changed."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class ExportCommand extends BaseCommand implements Callable<Integer> {
    private static final String KEY_VARIABLE = MissingImportOptions.KEY_VARIABLE;

    private enum Cipher {
        AES,
        CHACHA
    }

    @Mixin
    private final SqlOptions sql = new SqlOptions();

    @Option(names = "--create-tables", description = "Creates the tables that the database lacks.")
    private boolean createsTables;

    @Option(names = "--print-schema", description = "Only prints the statements that create the tables.")
    private boolean printsSchema;

    @Option(
            names = "--backup",
            paramLabel = "DIRECTORY",
            description = "Exports the latest backup in this directory instead of a running cluster.")
    private @Nullable String backups;

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description = "Takes the last backup that was made until then, for example 2026-03-01T12:00:00Z.")
    private @Nullable String time;

    @Mixin
    private ConnectionOptions connectionOptions = new ConnectionOptions();

    @Mixin
    private BackupLocationOptions location = new BackupLocationOptions();

    @Option(
            names = "--account",
            paramLabel = "NAME",
            description = "One of \"more_accounts\" in the configuration. Each account needs its own database.")
    private String account = QualifiedName.HOME;

    @Option(
            names = "--discover-prefix",
            paramLabel = "SUBJECT",
            description = "If the clients do not use " + StanSubjects.DISCOVER_PREFIX + ".")
    private String discoverPrefix = StanSubjects.DISCOVER_PREFIX;

    @Option(
            names = MissingImportOptions.KEY_OPTION,
            paramLabel = "KEY",
            defaultValue = "${env:" + KEY_VARIABLE + ":-}",
            description = {
                "Encrypts the payloads, for a server with -encrypt and this key.",
                "Better set the variable " + KEY_VARIABLE + "."
            })
    private String encryptionKey = "";

    @Option(names = "--encryption-cipher", paramLabel = "NAME", description = "AES, the default, or CHACHA.")
    private Cipher cipher = Cipher.AES;

    @Option(names = "--not-encrypted", description = "Writes plain payloads, even if the cluster is encrypted.")
    private boolean isNotEncrypted;

    @Override
    public Integer call() {
        if (printsSchema) {
            Schema.statements(sql.dialect(commandLine())).forEach(statement -> out().println(statement + ";"));
            return CommandLine.ExitCode.OK;
        }
        List<SqlSource> targets = sql.sources(commandLine());
        if (targets.size() != 1) {
            throw usage("name one database with --sql");
        } else if (time != null && backups == null) {
            throw usage("--at needs --backup");
        }
        try (InterruptOnExit interrupt = new InterruptOnExit();
                ProgressPrinter progress = new ProgressPrinter(err())) {
            export(targets.get(0), progress);
            return CommandLine.ExitCode.OK;
        } catch (IOException | SQLException e) {
            String reason = e instanceof IOException failure ? BackupCommand.reason(failure) : e.getMessage();
            err().println("nothing was exported: " + reason);
            return STATUS_REFUSED;
        }
    }

    private void export(SqlSource target, ProgressListener progress) throws IOException, SQLException {
        Instant until = RestoreCommand.until(commandLine(), time);
        SqlExport export = new SqlExport(target, payloadEncryption());
        export.prepare(createsTables);
        if (backups != null) {
            try (BackupDirectory directory = location.openToRead(backups)) {
                write(export, directory, directory.latest(until), progress);
            }
            return;
        }
        Path copy = Files.createTempDirectory(location.tempDirectory(), "stanchion-export-");
        try (BackupDirectory directory = BackupDirectory.openToWrite(copy)) {
            write(export, directory, copyCluster(directory, progress), progress);
        } finally {
            Directories.delete(copy);
        }
    }

    private PayloadEncryption payloadEncryption() {
        return isNotEncrypted ? PayloadEncryption.NONE : new PayloadEncryption(encryptionKey, cipher == Cipher.CHACHA);
    }

    /** The copy has everything that was acknowledged before it began. */
    private Manifest copyCluster(BackupDirectory directory, ProgressListener progress) throws IOException {
        AdminConnector connection = connectionOptions.connect(commandLine(), AdminConnector::configuredOrLocal);
        PeerAddress node = connection.findAlive();
        progress.begin("copying the state of the cluster", 0);
        ClusterBackupClient.Result copy = new ClusterBackupClient(
                        directory, connection.calls(), AdminClient.caller(), bytes -> {})
                .take(
                        node,
                        connection.calls().firstStatus(node.host(), node.port()),
                        ClusterBackupClient.OpenTest.ALWAYS);
        if (!copy.warning().isEmpty()) {
            throw new IOException(
                    copy.warning() + ". Try again; or make a backup nevertheless, and export it with --backup");
        }
        return copy.backup();
    }

    private void write(SqlExport export, BackupDirectory directory, Manifest backup, ProgressListener progress)
            throws IOException {
        String clusterId = backup.source().clusterId();
        try (RemoteStorage tiered = tieredStorage()) {
            List<ExportedChannel> channels =
                    BackupReader.read(directory, backup, storeEncryption(backup), tiered, (state, messages) -> {
                        checkAccount(state);
                        warnOfStreams(state);
                        long bytes = SqlExport.channelsOf(state, account).stream()
                                .mapToLong(Channel::bytes)
                                .sum();
                        try {
                            StanSubjects subjects = new StanSubjects(clusterId, discoverPrefix, account);
                            return export.write(
                                    subjects, state, messages, progress.begin("writing the messages", bytes));
                        } catch (SQLException e) {
                            throw new IOException(SqlSource.reason(e), e);
                        }
                    });
            print(channels, backup);
        }
    }

    private @Nullable RemoteStorage tieredStorage() throws IOException {
        Optional<String> file = connectionOptions.configFile();
        TieredStorageConfig config =
                file.isEmpty() ? null : BackupCommand.load(file.get()).tieredStorage();
        return config != null && config.isOn() ? RemoteStorages.open(config.storage()) : null;
    }

    private Encryption storeEncryption(Manifest backup) throws IOException {
        if (!backup.source().isEncrypted()) {
            return Encryption.off();
        }
        String file = connectionOptions
                .configFile()
                .orElseThrow(() ->
                        new IOException("the cluster is encrypted; name a configuration file with -c, for its key"));
        if (encryptionKey.isEmpty() && !isNotEncrypted) {
            throw new IOException("the cluster is encrypted, and the database would not be; set " + KEY_VARIABLE
                    + " to the key that nats-streaming-server will get, or use --not-encrypted");
        }
        return BackupCommand.encryption(file, backup.source().clusterId());
    }

    private void checkAccount(MachineState state) throws IOException {
        Set<String> accounts = new TreeSet<>();
        state.channels()
                .forEach(
                        channel -> accounts.add(QualifiedName.of(channel.name()).account()));
        boolean hasChannels = accounts.remove(account);
        String others = accounts.stream()
                .map(name -> name.isEmpty() ? "the home account" : name)
                .collect(Collectors.joining(", "));
        if (!hasChannels && !account.isEmpty()) {
            throw new IOException("account " + account + " has no channels; name one of \"more_accounts\", or leave out"
                    + " --account for the home account");
        } else if (!accounts.isEmpty()) {
            err().println("left out, because each account needs its own database: " + others);
        }
    }

    private void warnOfStreams(MachineState state) {
        StreamTotals streams = StreamTotals.of(state);
        if (state.streams().all().size() > streams.streams()) {
            err().println(
                            "left out of the channels that are streams too: headers, and the consumers that only JetStream has");
        }
        if (streams.streams() > 0) {
            err().println("left out, because nats-streaming-server has no JetStream: "
                    + BackupCommand.content(streams)
                    + ", with their consumers; \"stanchion backup\" copies everything");
        }
    }

    private void print(List<ExportedChannel> channels, Manifest backup) {
        Table table = new Table("CHANNEL", ":MESSAGES", ":SEQUENCES", ":DURABLES");
        for (ExportedChannel channel : channels) {
            String sequences = channel.messages() == 0 ? "-" : channel.first() + ".." + channel.last();
            table.add(channel.name(), channel.messages(), sequences, channel.durables());
        }
        table.print(out());
        long messages = channels.stream().mapToLong(ExportedChannel::messages).sum();
        out().println();
        out().println("Exported " + BackupCommand.content(messages, channels.size()) + ", as of " + backup.time()
                + ".");
        out().println("Start nats-streaming-server with -cid " + backup.source().clusterId() + " -store SQL"
                + (payloadEncryption().isOn() ? " -encrypt" : "")
                + ", and with limits that hold this data: it deletes what exceeds them.");
    }
}
