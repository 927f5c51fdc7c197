package io.stanchion.node.cli.command;

import static io.stanchion.node.admin.HumanFormat.count;

import io.stanchion.gateway.security.tls.NativeCryptography;
import io.stanchion.node.cli.importer.ImportVerifier;
import io.stanchion.node.cli.importer.JetStreamImport;
import io.stanchion.node.cli.importer.JetStreamVerifier;
import io.stanchion.node.cli.importer.LiveImport;
import io.stanchion.node.cli.importer.LiveSourceServer;
import io.stanchion.node.cli.importer.OldSqlStore;
import io.stanchion.node.cli.importer.OldStore;
import io.stanchion.node.cli.importer.ReadOptions;
import io.stanchion.node.cli.importer.RunningServer;
import io.stanchion.node.cli.importer.SourceJetStream;
import io.stanchion.node.cli.importer.StoreImporter;
import io.stanchion.node.cli.importer.TargetLimits;
import io.stanchion.node.cli.importer.TargetLogAppender;
import io.stanchion.node.cli.importer.TargetReader;
import io.stanchion.node.cli.importer.TargetStreams;
import io.stanchion.node.sql.SqlSource;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.ImportRequest;
import io.stanchion.proto.peer.StatusReply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stanchion import}: moves the data of a stopped nats-streaming-server into a running cluster, or into a single node. */
@Command(
        name = "import",
        description = {
            "Moves the data of a stopped nats-streaming-server (FILE or SQL store) into this running cluster or node.",
            "Messages keep their sequences and timestamps, durables their positions. The old data is only read.",
            "With --from, it follows a running server with any store instead, or the JetStream of a nats-server.",
            "An import that was interrupted can be repeated: it continues where it was."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class ImportCommand extends BaseCommand implements Callable<Integer> {
    private static final String KEY_VARIABLE = MissingImportOptions.KEY_VARIABLE;

    @Parameters(
            paramLabel = "DIRECTORY",
            arity = "0..*",
            description = "The -dir of the old server. For a cluster, the directories of a majority of its nodes.")
    private List<Path> directories = List.of();

    @Mixin
    private final SqlOptions sql = new SqlOptions();

    @Option(
            names = "--check",
            description =
                    "Only reads the old data, and shows what would be moved. If a node is named or found, compares a DIRECTORY with its limits.")
    private boolean isCheck;

    @Mixin
    private ConnectionOptions connectionOptions = new ConnectionOptions();

    @Option(
            names = MissingImportOptions.KEY_OPTION,
            paramLabel = "KEY",
            defaultValue = "${env:" + KEY_VARIABLE + ":-}",
            description = {"The key of an encrypted store.", "Better set the variable " + KEY_VARIABLE + "."})
    private String encryptionKey = "";

    @Option(
            names = "--skip-corrupt",
            description = {
                "Replaces each unreadable message with an empty one. Otherwise its channel is not moved.",
                "Durables may be missing then, or get messages again."
            })
    private boolean skipsCorrupt;

    @Mixin
    private OldServerOptions oldServer = new OldServerOptions();

    @Option(
            names = "--drop-over-limits",
            description =
                    "Imports even if the limits of this cluster drop messages, channels or durables. Otherwise nothing is imported then.")
    private boolean dropsOverLimits;

    @Option(
            names = "--without-durables",
            description = {
                "Moves only the messages. An import without this option can follow, and moves the durables that no client has"
                        + " used here."
            })
    private boolean leavesDurables;

    @Option(names = "--not-encrypted", description = "Imports payloads unchanged, even if they look encrypted.")
    private boolean isNotEncrypted;

    @Option(
            names = "--account",
            paramLabel = "NAME",
            description =
                    "The account whose clients are to find the data: one of \"more_accounts\", or one with JetStream.")
    private String account = "";

    @Option(names = "--any-cluster-id", description = "Also moves data of a server with another cluster ID.")
    private boolean takesAnyClusterId;

    @Mixin
    private ImportCompletion end = new ImportCompletion();

    @Option(
            names = "--verify",
            description = "Changes nothing: compares the messages and durables of the old server with those here.")
    private boolean isVerify;

    @Option(names = "--discard", description = "Deletes the streams of an import from JetStream that has not ended.")
    private boolean discards;

    @Mixin
    private final LiveImportOptions source = new LiveImportOptions();

    private record Target(AdminConnector connection, StatusReply status) {
        TargetLogAppender openLog() {
            return new TargetLogAppender(connection.calls(), connection.nodes().get(0), status);
        }
    }

    @Override
    public Integer call() throws InterruptedException {
        try {
            if (discards) {
                discard();
                return CommandLine.ExitCode.OK;
            }
            source.check(commandLine());
            return (source.isGiven() ? moveFromServer() : move()) ? CommandLine.ExitCode.OK : STATUS_REFUSED;
        } catch (IOException e) {
            err().println(e.getMessage());
            return STATUS_REFUSED;
        }
    }

    /** Returns whether everything could be moved. */
    private boolean move() throws IOException, InterruptedException {
        if (!sql.isGiven()) {
            List<String> paths = directories.stream()
                    .map(directory -> directory.toAbsolutePath().toString())
                    .toList();
            return move(OldStore.open(directories.toArray(Path[]::new)), paths);
        }
        List<OldSqlStore> databases = new ArrayList<>();
        try {
            for (SqlSource database : sql.sources(commandLine())) {
                databases.add(OldSqlStore.open(database));
            }
            return move(
                    OldStore.of(databases),
                    databases.stream().map(OldSqlStore::place).toList());
        } finally {
            for (OldSqlStore database : databases) {
                database.close();
            }
        }
    }

    /** @param places the paths or addresses of the store */
    private boolean move(OldStore store, List<String> places) throws IOException, InterruptedException {
        ReadOptions options = new ReadOptions(encryptionKey, skipsCorrupt);
        if (leavesDurables) {
            store.leaveDurables();
        }
        Consumer<String> notes = err()::println;
        MissingImportOptions required = new MissingImportOptions(commandLine().getParseResult());
        boolean lacksKey = encryptionKey.isEmpty() && !isNotEncrypted && store.looksEncrypted();
        if (lacksKey) {
            required.addKey("the messages in " + places.get(0) + " look encrypted. Set " + KEY_VARIABLE
                    + " to the key of the old server, or use --not-encrypted");
        }
        oldServer.readCluster(store, options, !lacksKey, leavesDurables, required, notes);
        if (!sql.isGiven()) {
            oldServer.applyLimits(store, isCheck || isVerify, required, notes);
        }
        if (isVerify) {
            required.check();
            return verify(
                    ImportKind.CHANNELS,
                    (cluster, results) ->
                            ImportVerifier.compare(store, options, new TargetReader(cluster, account), results));
        }
        boolean needsTarget = !isCheck || connectionOptions.isGiven();
        Optional<Target> target = findTarget(
                store,
                needsTarget
                        ? required::add
                        : reason -> notes.accept("the limits of Stanchion are not checked: " + reason));
        required.check();
        ImportPrinter table = new ImportPrinter(out(), err(), store);
        if (isCheck) {
            boolean isComplete = table.print(StoreImporter.check(store, options, table), true);
            if (target.isPresent()) {
                checkLimits(target.get().connection, store, options);
            }
            return isComplete;
        }
        AdminConnector connection = target.orElseThrow().connection;
        TargetLimits limits = checkLimits(connection, store, options);
        noteInAuditLog(connection, String.join(" and ", places) + ", the store of", store.clusterId());
        try (TargetLogAppender log = target.orElseThrow().openLog()) {
            if (!table.print(StoreImporter.move(store, options, account, log, limits, table), false)) {
                return false;
            }
        }
        end.finish(connection, !leavesDurables, out());
        return true;
    }

    /** @param obstacles receives the reason if no node can accept this store */
    private Optional<Target> findTarget(OldStore store, Consumer<String> obstacles) {
        NativeCryptography.begin();
        Target target;
        try {
            AdminConnector connection = adminConnection();
            target = new Target(connection, connection.firstAnswer());
        } catch (IOException e) {
            obstacles.accept(
                    e.getMessage() + ". The node needs the cluster ID of the old server: -cid " + store.clusterId());
            return Optional.empty();
        }
        Optional<String> mismatch = mismatch(store.clusterId(), target.status.getClusterId());
        mismatch.ifPresent(obstacles);
        return mismatch.isPresent() ? Optional.empty() : Optional.of(target);
    }

    private TargetLimits checkLimits(AdminConnector connection, OldStore store, ReadOptions options)
            throws IOException {
        TargetLimits limits = TargetLimits.ask(store, account, dropsOverLimits, request -> ask(connection, request));
        err().println("comparing the old data with the limits of this cluster");
        limits.check(store, options);
        return limits;
    }

    private void noteInAuditLog(AdminConnector connection, String place, String clusterId) throws IOException {
        ImportRequest begun = ImportRequest.newBuilder()
                .setStore(place + " a nats-streaming-server with the cluster ID " + clusterId)
                .setAccount(account)
                .build();
        ask(connection, AdminRequest.newBuilder().setImport(begun));
    }

    private static AdminReply ask(AdminConnector connection, AdminRequest.Builder question) throws IOException {
        AdminRequest request = AdminClient.signed(question);
        return AdminClient.accepted(
                connection.ask((calls, node) -> calls.sendAdminRequest(node.host(), node.port(), request)));
    }

    /** Clients name the ID of their cluster when they connect. */
    private Optional<String> mismatch(String oldId, String clusterId) {
        if (oldId.equals(clusterId) || takesAnyClusterId) {
            return Optional.empty();
        }
        return Optional.of("the old server had the cluster ID " + oldId + ", and this is " + clusterId
                + ", where its clients could not connect. Start Stanchion with -cid " + oldId
                + " and an empty data directory; or use --any-cluster-id, and change the clients");
    }

    /** Returns whether the move has ended, or whether the comparison has found no difference. */
    private boolean moveFromServer() throws IOException, InterruptedException {
        try (InterruptOnExit interrupt = new InterruptOnExit();
                RunningServer server = source.connect(commandLine())) {
            return server instanceof SourceJetStream jetStream
                    ? moveStreams(jetStream)
                    : moveChannels((LiveSourceServer) server);
        }
    }

    private boolean moveChannels(LiveSourceServer server) throws IOException, InterruptedException {
        LiveImportPrinter table = new LiveImportPrinter(ImportKind.CHANNELS, out(), err());
        if (isCheck) {
            return table.print(LiveImport.check(server), "Found");
        } else if (isVerify) {
            return verify(
                    ImportKind.CHANNELS,
                    (cluster, results) -> ImportVerifier.compare(server, new TargetReader(cluster, account), results));
        }
        Target target = connectTarget();
        Optional<String> mismatch = mismatch(server.clusterId(), target.status.getClusterId());
        if (mismatch.isPresent()) {
            throw new IOException(mismatch.get());
        }
        noteInAuditLog(target.connection, source.shownUrls(commandLine()) + ",", server.clusterId());
        return follow(target, table, log -> LiveImport.follow(server, account, log, source.end(), table));
    }

    private boolean moveStreams(SourceJetStream server) throws IOException, InterruptedException {
        if (source.keepsMqttStreams()) {
            server.keepMqttStreams();
        }
        LiveImportPrinter table = new LiveImportPrinter(ImportKind.STREAMS, out(), err());
        if (isCheck) {
            return table.print(JetStreamImport.check(server), "Found");
        } else if (isVerify) {
            return verify(
                    ImportKind.STREAMS,
                    (cluster, results) ->
                            JetStreamVerifier.compare(server, new TargetStreams(cluster, account), results));
        }
        Target target = connectTarget();
        try (PersistentAdminConnection cluster = new PersistentAdminConnection(target.connection)) {
            TargetStreams streams = new TargetStreams(cluster, account);
            ImportRequest.Builder begun = ImportRequest.newBuilder()
                    .setStore("the JetStream of " + source.shownUrls(commandLine()))
                    .setAccount(streams.account())
                    .setJetstream(true);
            ask(target.connection, AdminRequest.newBuilder().setImport(begun));
            return follow(target, table, log -> JetStreamImport.follow(server, streams, log, source.end(), table));
        }
    }

    private void discard() throws IOException, InterruptedException {
        LiveImportOptions.refuse(
                commandLine(), List.of("--check", "--verify", "--finish"), "cannot be combined with --discard");
        Target target = connectTarget();
        try (PersistentAdminConnection cluster = new PersistentAdminConnection(target.connection);
                TargetLogAppender log = target.openLog()) {
            out().println("Discarded "
                    + count(JetStreamImport.discard(new TargetStreams(cluster, account), log), "stream"));
            out().flush();
        }
    }

    private Target connectTarget() throws IOException {
        NativeCryptography.begin();
        AdminConnector connection = adminConnection();
        return new Target(connection, connection.firstAnswer());
    }

    private interface LiveCopy {
        List<LiveImport.Result> run(TargetLogAppender log) throws IOException, InterruptedException;
    }

    private boolean follow(Target target, LiveImportPrinter table, LiveCopy copy) throws IOException {
        try (TargetLogAppender log = target.openLog()) {
            if (!table.print(copy.run(log), "Stored")) {
                return false;
            }
        } catch (InterruptedException e) {
            table.onWarning("Interrupted: the move has not ended. Repeat this command to continue, and add"
                    + " --finish to end the move.");
            return false;
        }
        end.finish(target.connection, true, out());
        return true;
    }

    private interface Comparison {
        void run(TargetReader.Queries cluster, VerificationPrinter results) throws IOException, InterruptedException;
    }

    private boolean verify(ImportKind kind, Comparison comparison) throws IOException, InterruptedException {
        NativeCryptography.begin();
        VerificationPrinter printer = new VerificationPrinter(kind, out());
        try (PersistentAdminConnection cluster = new PersistentAdminConnection(adminConnection())) {
            comparison.run(cluster, printer);
        }
        return printer.printSummary();
    }

    private AdminConnector adminConnection() throws IOException {
        return connectionOptions.connect(commandLine(), AdminConnector::configuredOrLocal);
    }
}
