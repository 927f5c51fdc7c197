package io.stanchion.node.cli.command;

import static io.stanchion.node.admin.HumanFormat.count;

import io.stanchion.node.cli.backup.BackupDirectory;
import io.stanchion.node.cli.backup.UpgradeCheck;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.storage.StoppedNode;
import io.stanchion.raftsm.cipher.Encryption;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stanchion check-upgrade}: checks that this version can read the data of an older version. */
@Command(
        name = "check-upgrade",
        description = {
            "Tells whether this version can continue with the data that another version has written.",
            "Run it with the new version, before you upgrade. It changes nothing."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class CheckUpgradeCommand extends BaseCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "DIRECTORY",
            description = "Where the backups of the cluster are, or the data directory of a node that is stopped.")
    private String directory = "";

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description =
                    "The configuration file of a node, to check it, too. It is needed for the key of encrypted data.")
    private @Nullable String configFile;

    @Mixin
    private BackupLocationOptions location = new BackupLocationOptions();

    @Override
    public Integer call() throws InterruptedException {
        CommandLine commandLine = commandLine();
        PrintWriter out = commandLine.getOut();
        String version = "version " + ProgramName.VERSION;
        try (ProgressPrinter progress = new ProgressPrinter(commandLine.getErr())) {
            progress.begin("reading " + directory, 0);
            UpgradeCheck.Result read = read();
            out.println(version + " can read " + read.what() + ": "
                    + BackupCommand.content(read.totals())
                    + (read.logEntries() == 0
                            ? ""
                            : ", and " + count(read.logEntries(), "entry", "entries") + " of the Raft log"));
            out.println(
                    configFile == null
                            ? "The configuration was not checked. Name the file of a node with -c to do that."
                            : version + " understands " + configFile);
            out.println(
                    "Next: read CHANGELOG.md, take a backup, and restart the nodes with this version, one after the other and"
                            + " the leader last.");
            return CommandLine.ExitCode.OK;
        } catch (IOException e) {
            commandLine.getErr().println(version + " cannot take over: " + BackupCommand.reason(e));
            commandLine
                    .getErr()
                    .println("Nothing was changed. "
                            + applyFailure().orElse("Let the nodes run with their present version."));
            return STATUS_REFUSED;
        }
    }

    private UpgradeCheck.Result read() throws IOException, InterruptedException {
        UpgradeCheck check = new UpgradeCheck(this::encryption);
        if (!location.resolve(directory).isS3()) {
            return check.read(Path.of(directory));
        }
        try (BackupDirectory backups = location.openToRead(directory)) {
            return check.read(backups);
        }
    }

    private Encryption encryption(String clusterId) throws IOException {
        return configFile == null ? Encryption.off() : BackupCommand.encryption(configFile, clusterId);
    }

    private Optional<String> applyFailure() {
        return directory.contains("://") ? Optional.empty() : StoppedNode.applyFailure(Path.of(directory));
    }
}
