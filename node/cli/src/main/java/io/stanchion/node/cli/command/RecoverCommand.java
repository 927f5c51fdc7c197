package io.stanchion.node.cli.command;

import static io.stanchion.node.admin.HumanFormat.count;

import com.fasterxml.jackson.core.JsonGenerator;
import io.stanchion.gateway.wire.Json;
import io.stanchion.node.cli.backup.DataDirectorySalvage;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.LogSalvage;
import io.stanchion.node.storage.NodeIdentityFile;
import io.stanchion.node.storage.RaftLogDirectory;
import io.stanchion.node.storage.StoppedNode;
import io.stanchion.raftsm.cipher.DecryptionException;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.ratis.LogMessageExtractor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stanchion recover}: the decisions about damaged data that only an operator may take. */
@Command(
        name = "recover",
        subcommands = RefuseCommand.class,
        description = {
            "Recovers a node whose data is damaged or in doubt, or that cannot apply a command.",
            "First try to start all nodes: a cluster repairs itself if a majority is intact. Run these commands on the"
                    + " machine of the node, as its user.",
            "If a majority has lost its disks, see \"stanchion cluster rebuild\"."
        },
        mixinStandardHelpOptions = true)
final class RecoverCommand extends BaseCommand {
    /** The data that a command reads. */
    static final class Source {
        @Parameters(paramLabel = "DIRECTORY", description = "The data directory of the node.")
        private Path directory = Path.of("");

        @Option(
                names = {"-c", "--config"},
                paramLabel = "FILE",
                description = "The configuration file of the node. It is needed for the key of encrypted data.")
        private @Nullable String configFile;

        Encryption encryption() throws IOException {
            Path root = Files.exists(directory.resolve(NodeIdentityFile.FILE)) ? directory : directory.resolve("..");
            return configFile == null
                    ? Encryption.off()
                    : BackupCommand.encryption(configFile, DataDirectory.clusterOf(root));
        }
    }

    @Command(
            description = {
                "Makes the damaged data of a stopped node usable, as far as it is readable.",
                "Repairs flipped bits in the log, and ends the log before other damage. The old files are kept. A member"
                        + " of a cluster gets the rest from the other nodes."
            },
            mixinStandardHelpOptions = true)
    int salvage(@Mixin Source source) throws InterruptedException {
        try {
            print(DataDirectorySalvage.run(source.directory, source.encryption(), out()::println));
            out().println(StoppedNode.applyFailure(source.directory).orElse("Start the node now."));
            return CommandLine.ExitCode.OK;
        } catch (IOException e) {
            return refuse(BackupCommand.reason(e));
        }
    }

    private void print(LogSalvage.Result result) {
        out().println("salvaged the log up to entry " + result.last() + " and repaired "
                + count(result.repaired(), "entry", "entries") + "; the old files are in " + result.original());
        if (result.last() < result.confirmed()) {
            out().println(
                            "The confirmed entries " + (result.last() + 1) + " to " + result.confirmed()
                                    + " are missing. Unless another node has them, the sequences of their messages will be used again.");
        }
        if (result.skipped() > 0) {
            out().println("To print the messages of " + count(result.skipped(), "readable entry", "readable entries")
                    + " behind the damage: stanchion recover messages " + result.original() + " --from "
                    + (result.last() + 1));
        }
    }

    @Command(
            description = {
                "Lets a node vote although it cannot prove that its log is complete.",
                "Acknowledged messages that only the absent nodes have are lost. The node may be stopped or waiting."
            },
            mixinStandardHelpOptions = true)
    int vote(@Parameters(paramLabel = "DIRECTORY", description = "The data directory of the node.") Path directory) {
        StoppedNode.applyFailure(directory)
                .ifPresent(failure -> err().println("A vote does not get a node past a failed command. " + failure));
        try {
            RaftLogDirectory.forceVote(directory);
            out().println("The node votes as soon as it reaches a majority, without waiting for the other nodes.");
            return CommandLine.ExitCode.OK;
        } catch (IOException e) {
            return refuse(BackupCommand.reason(e));
        }
    }

    @Command(
            description = {
                "Prints the readable messages of a log, one JSON object per line.",
                "Also reads the directories quarantined-* and salvaged-*. Headers and data are in Base64. Publishes that"
                        + " were refused or repeated are included."
            },
            mixinStandardHelpOptions = true)
    int messages(
            @Mixin Source source,
            @Option(names = "--from", paramLabel = "ENTRY", description = "Begins at this entry of the log.")
                    long from) {
        try (JsonGenerator json = Json.FACTORY.createGenerator(out())) {
            json.setRootValueSeparator(null);
            LogSalvage.readMessages(source.directory, source.encryption(), message -> {
                if (message.index() >= from) {
                    write(message, json);
                }
            });
            return CommandLine.ExitCode.OK;
        } catch (DecryptionException e) {
            return refuse("the log in " + source.directory
                    + " cannot be decrypted; name the configuration file with its key with -c");
        } catch (IOException e) {
            return refuse(BackupCommand.reason(e));
        }
    }

    private static void write(LogMessageExtractor.Published message, JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeNumberField("entry", message.index());
        json.writeStringField(
                "time", Instant.EPOCH.plusNanos(message.timeNanos()).toString());
        if (message.isStream()) {
            json.writeStringField("account", message.account());
            json.writeStringField("stream", message.name());
            json.writeStringField("subject", message.fields().subject().toStringUtf8());
            json.writeBinaryField("headers", message.fields().headers().toByteArray());
        } else {
            json.writeStringField("channel", message.name());
        }
        json.writeBinaryField(
                message.isComplete() ? "data" : "incomplete_data",
                message.fields().data().toByteArray());
        json.writeEndObject();
        json.writeRaw('\n');
    }

    private int refuse(String reason) {
        err().println(reason);
        return STATUS_REFUSED;
    }
}
