package io.stanchion.node.cli.command;

import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.OpenRequest;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Option;

/** The last step of an import that has moved everything: a cluster with {@code wait_for_import} begins to serve clients. */
final class ImportCompletion {
    @Option(
            names = "--keep-waiting",
            description = "Another import follows: a cluster with wait_for_import still serves no client afterwards.")
    private boolean keepsWaiting;

    /** @param hasDurables whether the import included the durables; without them, consumers would lose their positions */
    void finish(AdminConnector connection, boolean hasDurables, PrintWriter out) throws IOException {
        if (keepsWaiting || !hasDurables) {
            out.println(
                    "A cluster with wait_for_import serves no client yet. Import the rest, or run \"stanchion open\".");
        } else {
            AdminRequest open = AdminClient.signed(AdminRequest.newBuilder().setOpen(OpenRequest.getDefaultInstance()));
            // The request is idempotent, so it can go to another node if one does not answer.
            AdminReply reply = connection.ask((calls, node) -> calls.sendAdminRequest(node.host(), node.port(), open));
            out.println(TextWrapper.of(AdminClient.accepted(reply).getParagraphsList()));
        }
        out.flush();
    }
}
