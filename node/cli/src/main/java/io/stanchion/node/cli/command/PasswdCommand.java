package io.stanchion.node.cli.command;

import io.stanchion.gateway.security.Password;
import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Unmatched;

/** {@code stanchion passwd}, with the options and the output of NATS' {@code mkpasswd}. */
@Command(
        name = "passwd",
        description = {
            "Makes a bcrypt hash of a password or a token, for the configuration.",
            "Without -p or --stdin, it generates a password and prints it too."
        },
        mixinStandardHelpOptions = true)
final class PasswdCommand extends BaseCommand implements Runnable {
    private static final int COST_MIN = 4;
    private static final int COST_MAX = 31;

    /** bcrypt ignores the rest. */
    private static final int PASSWORD_BYTES_MAX = 72;

    /** These characters need no escapes in a URL, a shell or a configuration file. 22 of them have 130 bits. */
    private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

    private static final int GENERATED_LENGTH = 22;

    private final InputStream in;

    @Option(
            names = {"-p", "--prompt"},
            description = "Asks for the password twice, without showing it.")
    private boolean prompts;

    @Option(names = "--stdin", description = "Reads the password from the first line of standard input.")
    private boolean readsInput;

    @Option(
            names = {"-c", "--cost"},
            paramLabel = "N",
            description = "4 to 31; each step doubles the time of a login. Default: ${DEFAULT-VALUE}")
    private int cost = 11;

    /** Collected here, because picocli's error would print a password that was given by mistake. */
    @Unmatched
    private List<String> unexpected = new ArrayList<>();

    PasswdCommand() {
        this(System.in);
    }

    PasswdCommand(InputStream in) {
        this.in = in;
    }

    @Override
    public void run() {
        if (!unexpected.isEmpty()) {
            throw usage("unknown argument. Other users can see arguments, so pass a password with -p or --stdin");
        } else if (cost < COST_MIN || cost > COST_MAX) {
            throw usage("--cost must be between " + COST_MIN + " and " + COST_MAX);
        } else if (prompts && readsInput) {
            throw usage("use either -p or --stdin");
        }
        PrintWriter out = out();
        String password;
        if (prompts || readsInput) {
            password = checked(prompts ? prompt() : readLine());
        } else {
            password = generate();
            out.println("pass: " + password);
        }
        out.println("bcrypt hash: " + Password.hash(password.toCharArray(), cost));
    }

    private static String generate() {
        return new SecureRandom()
                .ints(GENERATED_LENGTH, 0, ALPHABET.length())
                .mapToObj(index -> ALPHABET.substring(index, index + 1))
                .collect(Collectors.joining());
    }

    @SuppressWarnings("SystemConsoleNull") // it is null without a terminal, except in Java 22 to 24
    private String prompt() {
        Console console = System.console();
        if (console == null) {
            throw usage("-p needs a terminal; in a script, use --stdin");
        }
        char[] password = console.readPassword("Enter Password: ");
        if (password == null || !Arrays.equals(password, console.readPassword("Reenter Password: "))) {
            throw usage("the passwords do not match");
        }
        return new String(password);
    }

    private String readLine() {
        try {
            String line = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8)).readLine();
            return Objects.requireNonNullElse(line, "");
        } catch (IOException e) {
            throw usage("cannot read standard input: " + e.getMessage());
        }
    }

    private String checked(String password) {
        if (password.isEmpty() || password.getBytes(StandardCharsets.UTF_8).length > PASSWORD_BYTES_MAX) {
            throw usage("a password must have 1 to " + PASSWORD_BYTES_MAX + " bytes");
        }
        return password;
    }
}
