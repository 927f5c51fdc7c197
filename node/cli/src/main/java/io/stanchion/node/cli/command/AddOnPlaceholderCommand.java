package io.stanchion.node.cli.command;

import io.stanchion.node.config.ProgramName;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Stands for a command of the add-on {@code tests} where that is not installed, and says how to install it. */
@Command(description = "Needs the archive \"tests\". Run this command to see how to install it.")
final class AddOnPlaceholderCommand extends BaseCommand implements Callable<Integer> {
    private static final List<String> NAMES = List.of("demo", "bench", "chaos");

    static void addTo(CommandLine root) {
        for (String name : NAMES) {
            if (!root.getSubcommands().containsKey(name)) {
                root.addSubcommand(
                        name, new CommandLine(new AddOnPlaceholderCommand()).setUnmatchedArgumentsAllowed(true));
            }
        }
    }

    @Override
    public Integer call() {
        String home = System.getProperty("stanchion.home", "DIRECTORY");
        PrintWriter err = err();
        err.println("stanchion: \"" + spec().name() + "\" is in an archive of its own; add it to this installation.");
        err.println("In the source tree of this version, with Maven and a JDK, run:");
        err.println();
        err.println("    mvn -DskipTests package");
        err.println("    tar xzf chaos-tests/target/stanchion-" + ProgramName.VERSION
                + "-tests.tar.gz --strip-components=1 -C \"" + home + '"');
        err.println();
        err.println("If you have that archive already, you need only the second command, with its path.");
        err.println("\"deploy/bin/stanchion " + spec().name() + "\" in the source tree works without an installation.");
        return CommandLine.ExitCode.SOFTWARE;
    }
}
