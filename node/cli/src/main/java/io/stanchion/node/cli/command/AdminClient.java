package io.stanchion.node.cli.command;

import io.stanchion.node.admin.DryRun;
import io.stanchion.node.admin.ReplyJson;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.PurgeRequest;
import io.stanchion.proto.admin.Refused;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import picocli.CommandLine;

/** Sends admin requests to a cluster and prints the replies. */
final class AdminClient {
    private static final int STATUS_REFUSED = 1;
    private static final long WATCH_SECONDS = 2;
    private static final String CLEAR = "\u001b[H\u001b[J";

    private final CommandLine commandLine;
    private final NodeLocator nodeLocator;

    /** Finds the nodes to ask. */
    interface NodeLocator {
        AdminConnector find() throws IOException;
    }

    interface Work {
        void run() throws IOException, InterruptedException;
    }

    AdminClient(CommandLine commandLine, NodeLocator nodeLocator) {
        this.commandLine = commandLine;
        this.nodeLocator = nodeLocator;
    }

    PrintWriter out() {
        return commandLine.getOut();
    }

    PrintWriter err() {
        return commandLine.getErr();
    }

    AdminConnector connection() throws IOException {
        return nodeLocator.find();
    }

    /** Returns the exit status. */
    int run(Work work) {
        try {
            work.run();
            return CommandLine.ExitCode.OK;
        } catch (IOException e) {
            err().println(TerminalSanitizer.of(String.valueOf(e.getMessage())));
            return STATUS_REFUSED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return STATUS_REFUSED;
        }
    }

    /**
     * Prints a list.
     *
     * @param field of the reply, for JSON
     */
    int show(
            AdminRequest.Builder request,
            AdminCommand.OutputOptions outputOptions,
            String field,
            BiConsumer<AdminReply, PrintWriter> table) {
        return run(() -> {
            AdminConnector connection = connection();
            while (true) {
                AdminReply reply = ask(connection, request);
                if (outputOptions.isWatched && !outputOptions.isJson) {
                    out().print(CLEAR);
                }
                if (outputOptions.isJson) {
                    out().println(ReplyJson.of(reply, List.of(field, "left_out")));
                } else {
                    table.accept(reply, out());
                }
                reply.getParagraphsList().forEach(text -> err().println(TerminalSanitizer.of(text)));
                out().flush();
                if (!outputOptions.isWatched) {
                    return;
                }
                TimeUnit.SECONDS.sleep(WATCH_SECONDS);
            }
        });
    }

    /** Prints the sentences that answer a question. */
    int printAnswer(AdminRequest.Builder question) {
        return run(
                () -> out().println(TextWrapper.of(ask(connection(), question).getParagraphsList())));
    }

    /** Prints what was done. */
    int change(AdminRequest.Builder change) {
        return run(() -> change(connection(), change));
    }

    AdminReply change(AdminConnector connection, AdminRequest.Builder change) throws IOException {
        AdminReply reply = changeSilently(connection, change);
        out().println(TextWrapper.of(reply.getParagraphsList()));
        return reply;
    }

    AdminReply changeSilently(AdminConnector connection, AdminRequest.Builder change) throws IOException {
        AdminRequest request = signed(change);
        return accepted(connection.change((calls, node) -> calls.sendAdminRequest(node.host(), node.port(), request)));
    }

    /** Makes a destructive change, if the operator agrees to its effect. */
    int change(AdminRequest.Builder change, ConfirmationOptions confirmation) {
        return run(() -> {
            AdminConnector connection = connection();
            if (confirmation.isGiven()) {
                complete(connection, change);
                return;
            }
            DryRun preview = DryRun.of(change.build(), question -> ask(connection, question));
            if (confirmation.obtain(commandLine, preview.effect())) {
                if (preview.request().isPresent()) {
                    complete(connection, preview.request().get().toBuilder());
                } else {
                    out().println("there was nothing to delete");
                }
            }
        });
    }

    /** A purge or a conversion of many messages takes several requests. */
    private void complete(AdminConnector connection, AdminRequest.Builder change) throws IOException {
        AdminReply reply = change(connection, change);
        while (reply.getUnfinished() && !change.hasPurge()) {
            reply = change(connection, change);
        }
        while (reply.getUnfinished()) {
            PurgeRequest.Builder rest = PurgeRequest.newBuilder()
                    .setChannel(change.getPurge().getChannel())
                    .setChannelId(reply.getChannelId())
                    .setUpTo(reply.getLastSequence());
            reply = change(connection, AdminRequest.newBuilder().setPurge(rest));
        }
    }

    /** @throws IOException with the reason, if the request is refused or no node answers */
    AdminReply ask(AdminConnector connection, AdminRequest.Builder question) throws IOException {
        AdminRequest request = signed(question);
        return accepted(connection.ask((calls, node) -> calls.sendAdminRequest(node.host(), node.port(), request)));
    }

    static AdminReply accepted(AdminReply reply) throws IOException {
        if (!reply.getRefusal().isEmpty()) {
            boolean canBeForced = reply.getRefused() == Refused.IN_USE;
            throw new IOException(reply.getRefusal() + (canBeForced ? " (--force)" : ""));
        }
        return reply;
    }

    static AdminRequest signed(AdminRequest.Builder request) {
        return request.setCaller(caller()).build();
    }

    /** The user and the machine of this process, for the audit log. */
    static String caller() {
        return System.getProperty("user.name") + "@" + machine();
    }

    private static String machine() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (IOException e) {
            return "unknown machine";
        }
    }
}
