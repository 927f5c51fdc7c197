package io.stanchion.node.it;

import io.stanchion.node.cli.command.AdminCommand;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * What a command of an operator has printed.
 *
 * @param status its exit status
 */
record Shell(int status, String out, String err) {
    /** Runs {@code stanchion WORDS... --peer} with the peer port and the configuration of that node. */
    static Shell run(TestNode asked, String... words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String[] all = Stream.concat(
                        Stream.of(words),
                        Stream.of(
                                "--peer",
                                "127.0.0.1:" + asked.peerPort(),
                                "-c",
                                asked.file().toString()))
                .toArray(String[]::new);
        int status = new CommandLine(new AdminCommand())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(all);
        return new Shell(status, out.toString().strip(), err.toString().strip());
    }
}
