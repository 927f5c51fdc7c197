package io.stanchion.node.cli.command;

import io.stanchion.node.config.syntax.Suggestions;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;

/** Applies {@link Suggestions} to the commands and options of a picocli tree. */
final class CommandSuggestions {
    private CommandSuggestions() {}

    /** The whole command, in quotes. It may be one level further down: {@code status} leads to {@code "stanchion cluster status"}. */
    static Optional<String> command(CommandLine parent, String word) {
        Map<String, CommandLine> byName = new LinkedHashMap<>(parent.getSubcommands());
        parent.getSubcommands().values().forEach(child -> child.getSubcommands().forEach(byName::putIfAbsent));
        return Suggestions.intended(word, List.copyOf(byName.keySet()))
                .map(byName::get)
                .map(command -> '"' + command.getCommandSpec().qualifiedName() + '"');
    }

    /** The option or subcommand that was probably meant, if this command did not understand all of its arguments. */
    static Optional<String> forUnmatched(CommandLine command, String... arguments) {
        List<String> unmatched = command.getUnmatchedArguments();
        if (unmatched.isEmpty()) {
            return Optional.empty();
        }
        if (unmatched.get(0).startsWith("-")) {
            return option(command, unmatched.get(0));
        }
        // In "backup lsit DIRECTORY", the mistyped word is taken for the directory, and the directory is unmatched.
        return Arrays.stream(arguments)
                .dropWhile(word -> !word.equals(command.getCommandName()))
                .skip(1)
                .findFirst()
                .flatMap(word -> command(command, word))
                .or(() -> command(command, unmatched.get(0)));
    }

    private static Optional<String> option(CommandLine command, String argument) {
        Map<String, String> byBareName = new LinkedHashMap<>();
        command.getCommandSpec().options().stream()
                .filter(option -> !option.hidden())
                .flatMap(option -> Arrays.stream(option.names()))
                .forEach(name -> byBareName.putIfAbsent(bare(name), name));
        return Suggestions.intended(bare(argument), List.copyOf(byBareName.keySet()))
                .map(byBareName::get);
    }

    /** Without the leading dashes and the value. */
    private static String bare(String option) {
        return option.replaceAll("^-+|=.*", "");
    }
}
