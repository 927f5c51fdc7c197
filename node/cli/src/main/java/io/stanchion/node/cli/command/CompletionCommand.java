package io.stanchion.node.cli.command;

import java.util.Objects;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/** {@code stanchion completion}. */
@Command(
        name = "completion",
        description = {"Prints a completion script for bash and zsh.", "To use it: source <(stanchion completion)"},
        mixinStandardHelpOptions = true)
final class CompletionCommand extends BaseCommand implements Runnable {
    @Override
    public void run() {
        CommandSpec root = spec().root();
        addNames(root.commandLine(), Objects.requireNonNull(root.subcommands().get("help")));
        root.commandLine().getOut().println(AutoComplete.bash(root.name(), root.commandLine()));
    }

    /** The arguments of {@code help} are names of commands, and picocli completes nested names only for subcommands. */
    private static void addNames(CommandLine commands, CommandLine help) {
        commands.getSubcommands().forEach((name, command) -> {
            if (!command.equals(help) && !help.getSubcommands().containsKey(name)) {
                CommandLine word = new CommandLine(CommandSpec.create());
                help.addSubcommand(name, word);
                addNames(command, word);
            }
        });
    }
}
