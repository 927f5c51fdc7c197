package io.stanchion.node.cli.command;

import io.stanchion.node.peer.MembershipChangeCall;
import io.stanchion.proto.peer.ChangeRequest;
import io.stanchion.proto.peer.Member;
import io.stanchion.proto.peer.Replacement;
import io.stanchion.proto.peer.StatusReply;
import io.stanchion.raftsm.ratis.GroupMember;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stanchion cluster}: shows the members of a running cluster and changes them. Any node can be asked: it names the leader. */
@Command(
        name = "cluster",
        description = "Shows and changes the members of a running cluster.",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        modelTransformer = ConnectionOptions.Inherited.class,
        subcommands = CertificatesCommand.class)
public final class ClusterCommand extends BaseCommand {
    @Mixin
    private ConnectionOptions connectionOptions = new ConnectionOptions();

    @Command(
            description = "Shows the members as that node sees them, and how each of them is.",
            mixinStandardHelpOptions = true)
    int status(@Option(names = "--json", description = "Prints JSON, for scripts.") boolean isJson) {
        return answer(() -> {
            AdminConnector connection = adminConnection();
            ClusterStatus status = ClusterStatus.of(ask(connection), connection.calls());
            if (isJson) {
                return status.json();
            }
            status.print(out());
            return "";
        });
    }

    @Command(
            description = {
                "Adds a node that was started with an empty data directory.",
                "Waits for the node to start, and returns when it has caught up and counts."
            },
            mixinStandardHelpOptions = true)
    int add(
            @Parameters(paramLabel = "NAME=HOST:PORT", description = "As in \"peers\".") String node,
            @Mixin NewNodeOptions newNode) {
        return change(ChangeRequest.newBuilder().setAdd(member(node)), newNode.startTimeout(commandLine()));
    }

    @Command(
            description = "Removes a member permanently. Refused if the others would have no majority.",
            mixinStandardHelpOptions = true)
    int remove(@Parameters(paramLabel = "NAME") String node, @Mixin ConfirmationOptions confirmation) {
        return changeIfConfirmed(node, ChangeRequest.newBuilder().setRemove(node), Duration.ZERO, confirmation);
    }

    @Command(
            description = "Replaces a member, running or not, with a waiting node in one step.",
            mixinStandardHelpOptions = true)
    int replace(
            @Parameters(paramLabel = "OLD") String old,
            @Parameters(paramLabel = "NAME=HOST:PORT", description = "As in \"peers\".") String node,
            @Mixin NewNodeOptions newNode,
            @Mixin ConfirmationOptions confirmation) {
        Replacement replacement =
                Replacement.newBuilder().setOld(old).setBy(member(node)).build();
        return changeIfConfirmed(
                old,
                ChangeRequest.newBuilder().setReplace(replacement),
                newNode.startTimeout(commandLine()),
                confirmation);
    }

    @Command(
            description = "Transfers leadership to another member; by default, to the member with the longest log.",
            mixinStandardHelpOptions = true)
    int transfer(@Parameters(paramLabel = "NAME", arity = "0..1", defaultValue = "") String node) {
        return change(ChangeRequest.newBuilder().setTransfer(node), Duration.ZERO);
    }

    @Command(
            description = {
                "Rebuilds the cluster from one node, after a majority has lost its data.",
                "The other nodes must run with empty directories. Messages that only they had are lost."
            },
            mixinStandardHelpOptions = true)
    int rebuild(@Parameters(paramLabel = "NAME", description = "The node that has data.") String node) {
        return change(ChangeRequest.newBuilder().setRebuild(node), Duration.ZERO);
    }

    private Member member(String text) {
        return GroupMember.parse(text)
                .orElseThrow(
                        () -> usage("\"" + text + "\" is no node; write name=host:port, or name=host:port:raftport"))
                .toProto();
    }

    /** Returns the text to print after success. */
    private interface Work {
        String done() throws IOException, InterruptedException;
    }

    private int answer(Work work) {
        try {
            String done = work.done();
            if (!done.isEmpty()) {
                out().println(done);
            }
            return CommandLine.ExitCode.OK;
        } catch (IOException e) {
            err().println(e.getMessage());
            return STATUS_REFUSED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return STATUS_REFUSED;
        }
    }

    private int change(ChangeRequest.Builder change, Duration startTimeout) {
        return answer(() -> {
            AdminConnector connection = adminConnection();
            return make(change, startTimeout, connection, ask(connection));
        });
    }

    /** Makes a change that removes a member, if the operator agrees. */
    private int changeIfConfirmed(
            String nodeId, ChangeRequest.Builder change, Duration startTimeout, ConfirmationOptions confirmation) {
        return answer(() -> {
            AdminConnector connection = adminConnection();
            StatusReply seen = ask(connection);
            if (!confirmation.isGiven() && change.hasReplace() && isMade(change.getReplace(), seen)) {
                return "node " + change.getReplace().getBy().getNodeId() + " is a member already, and node " + nodeId
                        + " is not; nothing was changed";
            }
            boolean isConfirmed =
                    confirmation.isGiven() || confirmation.obtain(commandLine(), effectOfRemoval(nodeId, change, seen));
            return isConfirmed ? make(change, startTimeout, connection, seen) : "";
        });
    }

    private static boolean isMade(Replacement replacement, StatusReply seen) {
        List<GroupMember> members =
                seen.getMembersList().stream().map(GroupMember::of).toList();
        return members.stream().noneMatch(member -> member.nodeId().equals(replacement.getOld()))
                && members.stream().anyMatch(GroupMember.of(replacement.getBy())::hasSameAddress);
    }

    private static String effectOfRemoval(String nodeId, ChangeRequest.Builder change, StatusReply seen)
            throws IOException {
        List<String> members = new ArrayList<>(
                seen.getMembersList().stream().map(Member::getNodeId).toList());
        if (!members.remove(nodeId)) {
            throw new IOException("node " + nodeId + " is not a member; the members are " + String.join(", ", members));
        }
        if (change.hasReplace()) {
            members.add(change.getReplace().getBy().getNodeId());
        }
        return "This removes node " + nodeId + " from cluster " + seen.getClusterId()
                + ". The node stops, and cannot start again with its data. The members are then: "
                + String.join(", ", members) + ".";
    }

    private String make(
            ChangeRequest.Builder change, Duration startTimeout, AdminConnector connection, StatusReply seen)
            throws IOException, InterruptedException {
        ChangeRequest request = change.setClusterId(seen.getClusterId())
                .setCaller(AdminClient.caller())
                .build();
        return new MembershipChangeCall(connection.calls(), request, connection.nodes(), seen)
                .make(startTimeout, reason -> err().println("waiting for the new node: " + reason));
    }

    /** Returns the status that the first responding node reports. */
    private static StatusReply ask(AdminConnector connection) throws IOException {
        return connection.ask((calls, node) -> calls.firstStatus(node.host(), node.port()));
    }

    /** To the cluster of this machine, if the operator names none. If there are several, this is refused. */
    private AdminConnector adminConnection() throws IOException {
        return connectionOptions.connect(commandLine(), configFile -> {
            AdminConnector local = AdminConnector.local(configFile);
            err().println(local.how()); // standard output is for scripts
            return local;
        });
    }
}
