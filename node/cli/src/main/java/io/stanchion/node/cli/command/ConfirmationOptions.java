package io.stanchion.node.cli.command;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The options of a destructive command. Such a command says what it would do, and continues only if the operator agrees. */
final class ConfirmationOptions {
    @Option(
            names = {"-y", "--yes"},
            description = "Does not ask for a confirmation. Scripts need this.")
    private boolean isGiven;

    @Option(names = "--dry-run", description = "Only shows what the command would do.")
    private boolean isDryRun;

    private final Terminal terminal;

    /** Where the operator answers. */
    @FunctionalInterface
    interface Terminal {
        /** Returns the line that the operator types; empty if there is no terminal. */
        Optional<String> ask(String question);
    }

    ConfirmationOptions() {
        this(ConfirmationOptions::askAtConsole);
    }

    ConfirmationOptions(Terminal terminal) {
        this.terminal = terminal;
    }

    @SuppressWarnings("SystemConsoleNull") // null without a terminal, except in Java 22 to 24
    private static Optional<String> askAtConsole(String question) {
        return Optional.ofNullable(System.console())
                .filter(ConfirmationOptions::isTerminal)
                .map(console -> console.readLine("%s", question));
    }

    /** Java 22 to 24 have a console even if the standard input is redirected. Reading it would block, or take a line from a script. */
    private static boolean isTerminal(java.io.Console console) {
        try {
            return (Boolean) java.io.Console.class.getMethod("isTerminal").invoke(console);
        } catch (NoSuchMethodException e) {
            return true; // before Java 22, only a terminal has a console
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Console.isTerminal cannot be called", e);
        }
    }

    /** Whether the operator has agreed in advance, so that the effect need not be determined. */
    boolean isGiven() {
        return isGiven && !isDryRun;
    }

    boolean isDryRun() {
        return isDryRun;
    }

    /**
     * Shows the effect of a command, and asks the operator.
     *
     * @param effect sentences that say what the command would do
     * @return whether to continue; false in a dry run
     * @throws IOException if the operator does not agree, or cannot be asked
     */
    boolean obtain(CommandLine commandLine, String effect) throws IOException {
        if (isGiven()) {
            return true;
        }
        PrintWriter writer = isDryRun ? commandLine.getOut() : commandLine.getErr();
        writer.println(TextWrapper.of(List.of(effect)));
        if (isDryRun) {
            writer.println("This was a dry run: nothing was changed.");
            return false;
        }
        writer.flush();
        String answer = terminal.ask("Continue? [y/N] ")
                .orElseThrow(() -> new IOException("nothing was changed; add --yes to confirm without a terminal"));
        if (!Set.of("y", "yes").contains(answer.strip().toLowerCase(Locale.ROOT))) {
            throw new IOException("nothing was changed");
        }
        return true;
    }
}
