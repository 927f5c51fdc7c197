package io.stanchion.node.cli.command;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Collects everything that an import lacks, so that one error names all of it, together with the completed command line. */
final class MissingImportOptions {
    /** The old server reads its key from this variable, too. */
    static final String KEY_VARIABLE = "NATS_STREAMING_ENCRYPTION_KEY";

    static final String KEY_OPTION = "--encryption-key";

    private static final Pattern NEEDS_NO_QUOTES = Pattern.compile("[\\w@%+=:,./-]+");

    private final List<String> missing = new ArrayList<>();
    private final List<String> directories = new ArrayList<>();
    private final List<String> options = new ArrayList<>();
    private boolean hasDatabases;
    private boolean needsKey;
    private boolean needsLimits;

    /** @param given what the operator has typed; a key or an SQL source in it is not repeated */
    MissingImportOptions(ParseResult given) {
        given.matchedPositionalsSet().stream()
                .flatMap(positional -> positional.originalStringValues().stream())
                .forEach(directory -> directories.add(quoted(directory)));
        for (OptionSpec option : given.matchedOptionsSet()) {
            if (option.longestName().equals(KEY_OPTION)) {
                needsKey = true;
            } else if (option.longestName().equals(SqlOptions.OPTION)) {
                hasDatabases = true;
                option.stringValues().forEach(source -> addStore());
            } else if (option.arity().max() == 0) {
                options.add(option.longestName());
            } else {
                option.originalStringValues().forEach(value -> options.add(option.longestName() + " " + quoted(value)));
            }
        }
    }

    private static String quoted(String word) {
        return NEEDS_NO_QUOTES.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    private void addStore() {
        directories.add((hasDatabases ? SqlOptions.OPTION + " SOURCE" : "DIR") + (directories.size() + 1));
    }

    /** Something that the command line cannot supply. */
    void add(String explanation) {
        missing.add(explanation);
    }

    void addKey(String explanation) {
        add(explanation);
        needsKey = true;
    }

    void addLimits(String explanation) {
        add(explanation);
        needsLimits = true;
    }

    /**
     * @param moreDirectories how many directories of other nodes are needed
     * @param givenLogs how many Raft logs the command line has
     */
    void addNodes(String explanation, int moreDirectories, int givenLogs) {
        add(explanation);
        for (int i = 0; i < moreDirectories; i++) {
            addStore();
        }
        for (int i = givenLogs; i < directories.size(); i++) {
            options.add("--raft-log LOG" + (i + 1));
        }
    }

    /** @throws IOException if anything is missing */
    void check() throws IOException {
        if (missing.isEmpty()) {
            return;
        }
        List<String> words = new ArrayList<>(directories);
        words.addAll(options);
        String command =
                "\n  " + (needsKey ? KEY_VARIABLE + "=KEY " : "") + "stanchion import " + String.join(" ", words);
        throw new IOException("nothing was imported. This is needed first:\n- " + String.join("\n- ", missing)
                + "\nThen run this, with your values for any placeholders:" + command
                + (needsLimits
                        ? " --old-config FILE\nor, if the old server had no limits set:" + command
                                + " --old-limits default"
                        : ""));
    }
}
