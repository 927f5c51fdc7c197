package io.stanchion.node.cli.command;

import io.stanchion.gateway.external.ServerUrl;
import io.stanchion.node.config.syntax.Suggestions;
import java.io.PrintWriter;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Prints usage errors with the reason in the last lines, so that the reason does not scroll away. */
final class UsageErrors {
    private UsageErrors() {}

    /** Installs the handler in a command and in the subcommands that it has now. */
    static CommandLine install(CommandLine command) {
        return command.setParameterExceptionHandler((mistake, arguments) -> explain(mistake, arguments));
    }

    private static int explain(ParameterException mistake, String... arguments) {
        CommandLine wrong = mistake.getCommandLine();
        PrintWriter err = wrong.getErr();
        boolean isAnyOther = !wrong.getSubcommands().isEmpty();
        if (isAnyOther) {
            wrong.usage(err); // lists the commands that exist
            err.println();
        }
        String hint = CommandSuggestions.forUnmatched(wrong, arguments)
                .map(name -> "; " + Suggestions.question(name))
                .orElse("");
        err.println(SqlOptions.withoutPasswords(ServerUrl.withoutLogins(String.valueOf(mistake.getMessage()))) + hint);
        if (!isAnyOther) {
            err.println("\"" + wrong.getCommandSpec().qualifiedName() + " --help\" explains the options.");
        }
        return wrong.getCommandSpec().exitCodeOnInvalidInput();
    }

    /** The operator has used a command wrongly, or the subcommand that was called. */
    static ParameterException error(CommandLine commandLine, String problem) {
        ParseResult used = commandLine.getParseResult().subcommand();
        return new ParameterException(
                used == null ? commandLine : used.commandSpec().commandLine(), problem);
    }
}
