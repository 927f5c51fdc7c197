package io.stanchion.node.cli.command;

import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Stands for a command of the add-on {@code tests} where that is not installed, and says how to install it. */
@Command(description = "Needs the archive \"tests\", which is not installed.")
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
        CommandLine command = commandLine();
        command.getErr()
                .println("stanchion: \"" + command.getCommandName()
                        + "\" is in an archive of its own; add it to this installation:"
                        + " tar xzf stanchion-...-tests.tar.gz --strip-components=1 -C "
                        + System.getProperty("stanchion.home", "DIRECTORY"));
        return CommandLine.ExitCode.SOFTWARE;
    }
}
