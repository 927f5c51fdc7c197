package io.stanchion.node.cli.command;

import io.stanchion.node.config.syntax.Suggestions;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/** {@code stanchion help}. Unlike picocli's own help command, it also lists and explains nested commands. */
@Command(name = "help", description = "Lists the commands, or explains one.", mixinStandardHelpOptions = true)
final class HelpCommand extends BaseCommand implements Callable<Integer> {
    private static final int NAME_WIDTH = 32;
    private static final int DESCRIPTION_WIDTH = 88;

    @Parameters(paramLabel = "COMMAND", description = "For example: cluster status")
    private List<String> names = List.of();

    @Override
    public Integer call() {
        CommandLine root = spec().root().commandLine();
        CommandLine command = root;
        for (String name : names) {
            CommandLine child = command.getSubcommands().get(name);
            if (child == null) {
                return reportUnknown(command, name);
            }
            command = child;
        }
        if (names.isEmpty()) {
            printCommands(root, root.getOut());
        } else {
            command.usage(root.getOut());
        }
        return CommandLine.ExitCode.OK;
    }

    /** Returns the exit status. */
    static int reportUnknown(CommandLine parent, String name) {
        CommandLine root = parent.getCommandSpec().root().commandLine();
        String typed = (parent.getCommandSpec().qualifiedName() + " " + name)
                .substring(root.getCommandName().length() + 1);
        Optional<String> question = CommandSuggestions.command(parent, name).map(Suggestions::question);
        root.getErr().println("stanchion: there is no command \"" + typed + "\"; " + question.orElse("these exist:"));
        if (question.isEmpty()) {
            printCommands(root, root.getErr());
        }
        return CommandLine.ExitCode.USAGE;
    }

    private static void printCommands(CommandLine root, PrintWriter out) {
        TextTable table = TextTable.forColumns(
                root.getColorScheme(),
                new Column(NAME_WIDTH, 0, Column.Overflow.SPAN),
                new Column(DESCRIPTION_WIDTH, 0, Column.Overflow.WRAP));
        table.addRowValues("stanchion [FLAGS]", "Starts a node. \"stanchion -help\" lists the flags.");
        addSubcommands(root, table);
        out.println(table);
        out.println("\"stanchion help COMMAND\" explains a command and its options.");
    }

    private static void addSubcommands(CommandLine parent, TextTable table) {
        List<CommandLine> commands = parent.getSubcommands().values().stream()
                .sorted(Comparator.comparing(CommandLine::getCommandName))
                .toList();
        for (CommandLine command : commands) {
            CommandSpec listed = command.getCommandSpec();
            table.addRowValues(listed.qualifiedName(), listed.usageMessage().description()[0]);
            addSubcommands(command, table);
        }
    }
}
