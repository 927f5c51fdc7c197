package io.stanchion.node.cli.command;

import java.util.List;
import java.util.ServiceLoader;
import java.util.logging.LogManager;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** All commands of {@code stanchion}, as one picocli tree. Help and shell completion are generated from it. */
public final class CommandTree {
    private static final List<Class<?>> COMMANDS = List.of(
            ClusterCommand.class,
            BackupCommand.class,
            RestoreCommand.class,
            RecoverCommand.class,
            CheckUpgradeCommand.class,
            ImportCommand.class,
            ExportCommand.class,
            PasswdCommand.class,
            NkeyCommand.class,
            PrepareCommand.class,
            VersionCommand.class,
            CompletionCommand.class,
            HelpCommand.class);

    private CommandTree() {}

    /** Runs the command that the first argument names, and returns its exit status. */
    public static int execute(String... arguments) {
        LogManager.getLogManager().reset(); // otherwise gRPC prints a stack trace for each node that does not answer
        return execute(create(), arguments);
    }

    static int execute(CommandLine root, String... arguments) {
        if (!root.getSubcommands().containsKey(arguments[0])) {
            return HelpCommand.reportUnknown(root, arguments[0]);
        }
        return root.execute(arguments);
    }

    /** The root command, with the commands of the add-ons on the class path. */
    public static CommandLine create() {
        return create(ServiceLoader.load(CommandProvider.class));
    }

    static CommandLine create(Iterable<CommandProvider> addOns) {
        CommandLine root = new CommandLine(new AdminCommand());
        // The methods of AdminCommand have inherited its options by now. The other commands declare their own.
        CommandSpec spec = root.getCommandSpec();
        List.copyOf(spec.options()).forEach(spec::remove);

        // Model transformers run only in the constructor of CommandLine.
        COMMANDS.forEach(command -> root.addSubcommand(new CommandLine(command)));
        addOns.forEach(addOn -> addOn.commands().forEach(root::addSubcommand));
        AddOnPlaceholderCommand.addTo(root);
        root.setExpandAtFiles(false); // a message or a name may begin with "@"
        return UsageErrors.install(root).setCaseInsensitiveEnumValuesAllowed(true);
    }
}
