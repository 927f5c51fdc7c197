package io.stanchion.node.admin;

import io.stanchion.node.operate.Preview;
import io.stanchion.node.operate.ReplyJson;
import io.stanchion.proto.operate.OperatorReply;
import io.stanchion.proto.operate.OperatorRequest;
import io.stanchion.proto.operate.PurgeRequest;
import io.stanchion.proto.operate.Refused;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import picocli.CommandLine;

/** Asks a cluster for an operator, and prints the answers. */
final class Console {
    private static final int STATUS_REFUSED = 1;
    private static final long WATCH_SECONDS = 2;
    private static final String CLEAR = "\u001b[H\u001b[J";

    private final CommandLine commandLine;
    private final Way way;

    /** Finds the nodes to ask. */
    interface Way {
        Door find() throws IOException;
    }

    interface Work {
        void run() throws IOException, InterruptedException;
    }

    Console(CommandLine commandLine, Way way) {
        this.commandLine = commandLine;
        this.way = way;
    }

    PrintWriter out() {
        return commandLine.getOut();
    }

    PrintWriter err() {
        return commandLine.getErr();
    }

    Door door() throws IOException {
        return way.find();
    }

    /** Returns the exit status. */
    int run(Work work) {
        try {
            work.run();
            return CommandLine.ExitCode.OK;
        } catch (IOException e) {
            err().println(Printable.of(String.valueOf(e.getMessage())));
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
            OperatorRequest.Builder request,
            OperatorCommand.Look look,
            String field,
            BiConsumer<OperatorReply, PrintWriter> table) {
        return run(() -> {
            Door door = door();
            while (true) {
                OperatorReply reply = ask(door, request);
                if (look.isWatched && !look.isJson) {
                    out().print(CLEAR);
                }
                if (look.isJson) {
                    out().println(ReplyJson.of(reply, List.of(field, "left_out")));
                } else {
                    table.accept(reply, out());
                }
                reply.getParagraphsList().forEach(text -> err().println(Printable.of(text)));
                out().flush();
                if (!look.isWatched) {
                    return;
                }
                TimeUnit.SECONDS.sleep(WATCH_SECONDS);
            }
        });
    }

    /** Prints the sentences that answer a question. */
    int tell(OperatorRequest.Builder question) {
        return run(() -> out().println(Paragraphs.of(ask(door(), question).getParagraphsList())));
    }

    /** Prints what was done. */
    int change(OperatorRequest.Builder change) {
        return run(() -> change(door(), change));
    }

    OperatorReply change(Door door, OperatorRequest.Builder change) throws IOException {
        OperatorRequest request = signed(change);
        OperatorReply reply = accepted(door.change((calls, node) -> calls.operate(node.host(), node.port(), request)));
        out().println(Paragraphs.of(reply.getParagraphsList()));
        return reply;
    }

    /** Makes a destructive change, if the operator agrees to its effect. */
    int change(OperatorRequest.Builder change, Confirmation confirmation) {
        return run(() -> {
            Door door = door();
            if (confirmation.isGiven()) {
                complete(door, change);
                return;
            }
            Preview preview = Preview.of(change.build(), question -> ask(door, question));
            if (confirmation.obtain(commandLine, preview.effect())) {
                if (preview.request().isPresent()) {
                    complete(door, preview.request().get().toBuilder());
                } else {
                    out().println("there was nothing to delete");
                }
            }
        });
    }

    /** A purge of many messages takes several requests. */
    private void complete(Door door, OperatorRequest.Builder change) throws IOException {
        OperatorReply reply = change(door, change);
        while (reply.getUnfinished()) {
            PurgeRequest.Builder rest = PurgeRequest.newBuilder()
                    .setChannel(change.getPurge().getChannel())
                    .setChannelId(reply.getChannelId())
                    .setUpTo(reply.getLastSequence());
            reply = change(door, OperatorRequest.newBuilder().setPurge(rest));
        }
    }

    /** @throws IOException with the reason, if the request is refused or no node answers */
    OperatorReply ask(Door door, OperatorRequest.Builder question) throws IOException {
        OperatorRequest request = signed(question);
        return accepted(door.ask((calls, node) -> calls.operate(node.host(), node.port(), request)));
    }

    static OperatorReply accepted(OperatorReply reply) throws IOException {
        if (!reply.getRefusal().isEmpty()) {
            boolean canBeForced = reply.getRefused() == Refused.IN_USE;
            throw new IOException(reply.getRefusal() + (canBeForced ? " (--force)" : ""));
        }
        return reply;
    }

    static OperatorRequest signed(OperatorRequest.Builder request) {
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
