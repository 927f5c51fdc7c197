package io.stanchion.node.cli.command;

import io.stanchion.gateway.security.tls.CertificateAuthority;
import io.stanchion.gateway.security.tls.CertificateAuthority.Names;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stanchion cluster certificates}: an authority and certificates for operators who have none. It talks to no node. */
@Command(
        name = "certificates",
        description = {
            "Makes certificates for the connections between the nodes.",
            "The first run also makes an authority that signs them. Later runs use it, to renew certificates or for new nodes."
        },
        mixinStandardHelpOptions = true)
final class CertificatesCommand extends BaseCommand implements Callable<Integer> {
    private static final String ON_NODES = "/etc/stanchion/tls/";

    @Option(names = "--dir", paramLabel = "DIR", description = "Where to put them. Default: ${DEFAULT-VALUE}")
    private Path directory = Path.of("certificates");

    @Parameters(paramLabel = "NAME", arity = "1..*", description = "The names of the nodes.")
    private List<String> nodes = List.of();

    @Override
    public Integer call() {
        CommandLine line = commandLine();
        try {
            make(line.getOut());
            return CommandLine.ExitCode.OK;
        } catch (IOException e) {
            line.getErr().println("no certificates were made: " + e);
            return STATUS_REFUSED;
        }
    }

    private void make(PrintWriter out) throws IOException {
        Instant now = Instant.now();
        CertificateAuthority authority;
        if (CertificateAuthority.isIn(directory)) {
            authority = CertificateAuthority.open(directory, now);
        } else {
            authority = CertificateAuthority.create(directory, now);
            out.println("made an authority in " + directory
                    + "; keep its key ca-key.pem secret, because anyone who has it can join the cluster");
        }
        for (String node : nodes) {
            Instant end =
                    authority.issue(node, directory.resolve(node)).getNotAfter().toInstant();
            out.println(
                    "made " + directory.resolve(node) + ", valid until " + LocalDate.ofInstant(end, ZoneOffset.UTC));
        }
        out.printf(
                "%nCopy the files in the directory of each node to %s on that node. Then write this into the block%n"
                        + "\"cluster\" of the configuration of all nodes, and restart them:%n%n"
                        + "    tls {%n      cert_file: \"%s\"%n      key_file: \"%s\"%n      ca_file: \"%s\"%n    }%n",
                ON_NODES, ON_NODES + Names.CERTIFICATE, ON_NODES + Names.KEY, ON_NODES + Names.AUTHORITY);
    }
}
