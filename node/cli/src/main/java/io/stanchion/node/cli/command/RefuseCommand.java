package io.stanchion.node.cli.command;

import io.stanchion.node.peer.AdminCalls;
import io.stanchion.node.peer.PeerTls;
import io.stanchion.node.storage.RefusedCommands;
import io.stanchion.node.storage.StoppedNode;
import io.stanchion.proto.mark.RefusalMark;
import io.stanchion.raftsm.command.ApplyException;
import io.stanchion.raftsm.ratis.GroupMember;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code stanchion recover refuse}: proposes that the cluster refuses the command at which a node has stopped. */
@Command(
        name = "refuse",
        description = {
            "Marks the command that a stopped node cannot apply as refused.",
            "All other commands are applied. Run it as the fatal line in the log says, on each node that has stopped at the command."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class RefuseCommand extends BaseCommand implements Callable<Integer> {
    private static final Duration REPEATS_MAX = Duration.ofDays(7);

    @Parameters(paramLabel = "DIRECTORY", description = "The data directory of the node.")
    private Path directory = Path.of("");

    @Option(names = "--entry", required = true, paramLabel = "INDEX", description = "The entry in the fatal line.")
    private long entry;

    @Option(
            names = "--command",
            paramLabel = "NUMBER",
            description = "The command in the fatal line. If that names none, all commands of the entry are refused.")
    private int command;

    @Option(
            names = "--repeats",
            paramLabel = "DURATION",
            description =
                    "Also refuses later commands of the same kind for the same stream or channel: for this time, or until it is deleted.")
    private @Nullable String repeats;

    @Option(
            names = "--force",
            description =
                    "Marks a command that this node has applied before, or the entry at which a node has ended twice without a fatal line. Acknowledged messages may be lost.")
    private boolean isForced;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "The configuration file of the node, for the secret or the certificates of the cluster.")
    private @Nullable String configFile;

    @Override
    public Integer call() {
        long repeatsUntilNanos = repeats == null ? 0 : endOfRepeats(repeats);
        try (StoppedNode node =
                new StoppedNode(directory, "a running node needs no mark, it learns the marks from the others")) {
            RefusedCommands refused = node.readRefusedCommands();
            boolean isUnrecorded = isForced
                    && refused.isStuckAtLastEntry()
                    && command == 0
                    && entry == node.lastBegunEntry().getIndex();
            if (!isUnrecorded) {
                requireFailed(refused);
            }
            List<GroupMember> others = node.otherMembers();
            if (!others.isEmpty()) {
                requireUnapplied(others);
            }
            if (isUnrecorded) {
                refused.onFailure(node.lastBegunEntry());
            }
            out().println("marked as refused: " + RefusedCommands.describe(refused.propose(repeatsUntilNanos)));
            out().println(
                            others.isEmpty()
                                    ? "Start the node now."
                                    : "Mark it on each node that has stopped at it, and start them. The other nodes learn the mark from these.");
            if (repeats == null && command != 0) {
                out().println("If the command is sent again, the node stops again. To prevent that, add --repeats 1h.");
            }
            return CommandLine.ExitCode.OK;
        } catch (IOException e) {
            err().println("Nothing was marked: " + BackupCommand.reason(e));
            return STATUS_REFUSED;
        }
    }

    private long endOfRepeats(String duration) {
        long millis;
        try {
            millis = DurationConverter.millis(duration);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(commandLine(), "--repeats: " + e.getMessage(), e);
        }
        if (command == 0 || millis <= 0 || millis > REPEATS_MAX.toMillis()) {
            throw new ParameterException(
                    commandLine(),
                    "--repeats needs --command, and a duration above 0 and up to " + REPEATS_MAX.toDays() + "d");
        }
        return TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis() + millis);
    }

    private void requireFailed(RefusedCommands refused) throws IOException {
        if (refused.isStuckAtLastEntry()) {
            throw new IOException("this node has ended twice at entry " + refused.appliedIndex()
                    + "; if its log has no fatal line, and a larger heap does not help, give up all its commands with --entry "
                    + refused.appliedIndex() + " --force");
        }
        RefusalMark failed = refused.failed()
                .orElseThrow(
                        () -> new IOException(
                                "this node has not stopped at a command; mark only the nodes whose log ends with \"can't apply entry\", the others learn the mark from them. If this node has hung or run out of memory, start all nodes once more: that shows whether an entry is the cause"));
        if (failed.getIndex() != entry
                || failed.getCommand() != command
                || (entry <= refused.appliedIndex() && !isForced)) {
            throw new IOException(
                    "this node has stopped at " + ApplyException.describe(failed) + "; " + refused.remedy());
        }
    }

    /** Replicas stay equal without this check. It keeps the operator from giving up a command that a minority has acknowledged. */
    private void requireUnapplied(List<GroupMember> others) throws IOException {
        AdminCalls calls = new AdminCalls(
                configFile == null
                        ? PeerTls.OFF
                        : LocalNodeFinder.securityOf(configFile)
                                .identity()
                                .map(PeerTls::with)
                                .orElse(PeerTls.OFF));
        for (GroupMember other : others) {
            long applied;
            try {
                applied = calls.firstStatus(other.host(), other.peerPort()).getAppliedIndex();
            } catch (IOException e) {
                out().println("node " + other.nodeId() + " did not say whether it has applied the entry"
                        + (configFile == null ? "; if it runs, add -c" : ""));
                continue;
            }
            if (applied >= entry) {
                throw new IOException(
                        "node " + other.nodeId() + " runs, and is past entry " + entry
                                + ". If it has refused the command, just start this node. If it has applied the command, give this node the version of that node");
            }
        }
    }
}
