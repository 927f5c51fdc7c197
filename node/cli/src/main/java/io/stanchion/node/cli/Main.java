package io.stanchion.node.cli;

import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.gateway.security.ocsp.JsseStapling;
import io.stanchion.gateway.security.tls.HostNames;
import io.stanchion.node.cli.command.CommandTree;
import io.stanchion.node.cli.logging.LogSetup;
import io.stanchion.node.cli.process.SignalSender;
import io.stanchion.node.config.InvalidConfigException;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.node.server.HeapRequirement;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.stream.Stream;

/** The executable: reads its command line, runs a node until it is told to stop, and ends with a status that says how it went. */
public final class Main {
    private static final int STATUS_REFUSED = 1;

    /** Set by the launcher to the name that it was called by. */
    private static final String NAME_PROPERTY = "stanchion.program";

    private Main() {}

    public static void main(String[] arguments) throws InterruptedException {
        // Java reads this once, before the first TLS connection. A client that begins TLS 1.2 anew again and again
        // would take all processor time.
        System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
        System.setProperty(JsseStapling.PERMISSION, "true");
        DnsCache.shorten();
        ProgramName program = ProgramName.of(System.getProperty(NAME_PROPERTY, ""));
        if (program == ProgramName.STANCHION && arguments.length > 0 && isCommand(arguments[0])) {
            System.exit(CommandTree.execute(arguments));
        }
        try {
            obey(new ConfigLoader(program).load(arguments), program, arguments);
        } catch (InvalidConfigException e) {
            refuse(program, e.errors());
        } catch (IOException e) {
            refuse(program, List.of(String.valueOf(e.getMessage())));
        }
    }

    /** The flags of a node have Go's syntax and their own parser, so a node starts without loading picocli. */
    private static boolean isCommand(String firstArgument) {
        return !firstArgument.isEmpty() && !firstArgument.startsWith("-");
    }

    private static void obey(ConfigLoader.Action action, ProgramName program, String... arguments)
            throws IOException, InterruptedException {
        if (action instanceof ConfigLoader.Run run) {
            GatewayConfig gateway = run.config().gateway();
            if (HostNames.shouldIgnoreSni(Stream.concat(
                    Stream.of(
                            gateway.tls(),
                            gateway.webSocket().tls(),
                            gateway.mqtt().tls()),
                    run.config().links().portTls()))) {
                System.setProperty(HostNames.DISABLED_EXTENSIONS, HostNames.SNI);
            }
            LogSetup.apply(run.config().log());
            LibraryPreloader.loadLibraries();
            NodeProcess.ConfigSource again = () -> {
                ConfigLoader.Action next = new ConfigLoader(program).load(arguments);
                return next instanceof ConfigLoader.Run loaded ? loaded.config() : run.config();
            };
            int status = new NodeProcess(program, run.config(), again).run();
            LogSetup.flush();
            Runtime.getRuntime().halt(status);
        } else if (action instanceof ConfigLoader.SendSignal signal) {
            send(signal.text());
        } else if (action instanceof ConfigLoader.ShowConfig shown) {
            show(shown, program);
        } else if (action instanceof ConfigLoader.ShowHelp help) {
            terminal().print(help.text());
        } else {
            terminal().println(program.versions());
        }
    }

    private static void send(String signal) throws InterruptedException {
        try {
            SignalSender.send(signal, Main.class);
        } catch (IOException e) {
            errors().println(e.getMessage()); // nothing has failed to start, so that is all to be said
            System.exit(STATUS_REFUSED);
        }
    }

    private static void show(ConfigLoader.ShowConfig shown, ProgramName program) {
        shown.config().report().warnings().forEach(errors()::println);
        HeapRequirement.fitPayload(shown.config(), errors()::println);
        List<String> problems = PreflightCheck.problems(shown.config());
        if (!problems.isEmpty()) {
            refuse(program, problems);
        }
        for (String file : shown.files()) {
            errors().println(program.executable() + ": configuration file " + file + " is valid");
        }
        if (program == ProgramName.STANCHION) {
            shown.config().report().effective().forEach(terminal()::println);
        }
    }

    /** Under the name nats-streaming-server the error is logged in the words of that program, because scripts look for them. */
    private static void refuse(ProgramName program, List<String> problems) {
        if (program == ProgramName.NATS_STREAMING_SERVER) {
            NodeProcess.logStartFailure(problems);
        } else {
            problems.forEach(errors()::println);
        }
        System.exit(STATUS_REFUSED);
    }

    @SuppressWarnings("SystemOut") // what was asked for on the command line is answered there
    private static PrintStream terminal() {
        return System.out;
    }

    @SuppressWarnings("SystemOut") // there is no logger before there is a configuration
    private static PrintStream errors() {
        return System.err;
    }
}
