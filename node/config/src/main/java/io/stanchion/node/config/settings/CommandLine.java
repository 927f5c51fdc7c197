package io.stanchion.node.config.settings;

import io.stanchion.node.config.InvalidConfigException;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.syntax.Suggestions;
import io.stanchion.node.config.type.InvalidValueException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parses the command line by the rules of Go's flag package, which users and scripts of nats-streaming-server expect: one or two dashes,
 * the value after {@code =} or as the next argument, booleans without a value or with {@code =}, and parsing stops at the first argument
 * without a dash.
 *
 * @param configFile the NATS configuration file, also used for streaming if there is no streaming file; null if there is none
 * @param streamingFile null if there is none
 * @param signal the signal to send; empty for none
 */
record CommandLine(
        Request request,
        @Nullable String configFile,
        @Nullable String streamingFile,
        String signal,
        List<Argument> settings) {
    /** What is asked for. */
    enum Request {
        RUN,
        TEST_CONFIG,
        SIGNAL,
        VERSION,
        HELP
    }

    /** A setting from the command line, with its text. */
    record Argument(Setting<?> setting, String flag, String text) {}

    static CommandLine parse(List<String> arguments) throws InvalidConfigException {
        Reader reader = new Reader(arguments);
        reader.read();
        if (!reader.errors.isEmpty()) {
            throw new InvalidConfigException(reader.errors.lines());
        }
        return new CommandLine(
                reader.request, reader.configFile, reader.streamingFile, reader.signal, List.copyOf(reader.words));
    }

    List<String> files() {
        return Stream.of(configFile, streamingFile)
                .filter(Objects::nonNull)
                .map(Objects::requireNonNull)
                .distinct()
                .toList();
    }

    void applyTo(SettingValues values, ConfigErrors errors) {
        for (Argument argument : settings) {
            apply(argument.setting(), argument, values, errors);
        }
    }

    private static <T> void apply(Setting<T> setting, Argument argument, SettingValues values, ConfigErrors errors) {
        try {
            T value = setting.type().parse(argument.text());
            values.put(setting, value, SourceLocation.flag(argument.flag()));
            UnsupportedSettings.check(setting, value, argument.flag(), errors);
        } catch (InvalidValueException e) {
            e.faults().forEach(fault -> errors.add("-" + argument.flag() + ": " + fault.message()));
            values.markUnusable(setting);
        }
    }

    private static final class Reader {
        private final Deque<String> rest;
        private final ConfigErrors errors = new ConfigErrors();
        private final List<Argument> words = new ArrayList<>();
        private Request request = Request.RUN;
        private @Nullable String configFile;
        private @Nullable String streamingFile;
        private String signal = "";

        /** The last flag with a value; null before the first. */
        private @Nullable Argument last;

        Reader(List<String> arguments) {
            rest = new ArrayDeque<>(arguments);
        }

        void read() {
            while (!rest.isEmpty()) {
                String argument = rest.pop();
                if (argument.length() < 2 || !argument.startsWith("-")) {
                    readWord(argument);
                    return;
                }
                String flag = argument.substring(argument.startsWith("--") ? 2 : 1);
                if (flag.isEmpty()) {
                    return; // "--" ends the flags
                }
                int equals = flag.indexOf('=');
                readFlag(equals < 0 ? flag : flag.substring(0, equals), equals < 0 ? null : flag.substring(equals + 1));
            }
        }

        private void readWord(String word) {
            switch (word) {
                case "help" -> ask(Request.HELP);
                case "version" -> ask(Request.VERSION);
                default ->
                    errors.add(
                            last == null
                                    ? word + ": is not understood; flags begin with a dash, see -help"
                                    : "-" + last.flag()
                                            + ": an extra argument follows it; put a value with spaces in quotes");
            }
        }

        private void readFlag(String flag, @Nullable String value) {
            switch (flag) {
                case "h", "help", "help_tls" -> ask(Request.HELP);
                case "v", "version" -> ask(Request.VERSION);
                case "t" -> ask(Request.TEST_CONFIG);
                case "test_reload" -> {
                    errors.add(
                            "-test_reload: is not supported; check the new file with -t. A reload logs the settings that need a restart");
                    rest.clear();
                }
                case "DV", "DVV" -> addAll(flag, value, SettingDefinitions.DEBUG, SettingDefinitions.TRACE);
                case "SDV" -> addAll(flag, value, SettingDefinitions.SD, SettingDefinitions.SV);
                case "c", "config" -> configFile = readText(flag, value, configFile);
                case "sc", "stan_config" -> streamingFile = readText(flag, value, streamingFile);
                case "sl", "signal" -> readSignal(flag, value);
                default -> readSetting(flag, value);
            }
        }

        /** If several actions are requested, help takes precedence. */
        private void ask(Request asked) {
            if (asked.compareTo(request) > 0) {
                request = asked;
            }
        }

        private void addAll(String flag, @Nullable String value, Setting<?>... settings) {
            Arrays.stream(settings)
                    .forEach(setting -> words.add(new Argument(setting, flag, value == null ? "true" : value)));
        }

        private @Nullable String readText(String flag, @Nullable String value, @Nullable String before) {
            String file = value == null ? rest.poll() : value;
            if (file == null || file.isEmpty()) {
                errors.add("-" + flag + ": needs the name of a file");
            } else if (before != null && !before.equals(file)) {
                errors.add("-" + flag + ": " + before + " is given already; put both in one file");
            }
            return file;
        }

        private void readSignal(String flag, @Nullable String value) {
            String text = value == null ? rest.poll() : value;
            if (text == null || text.isEmpty()) {
                errors.add("-" + flag + ": needs stop, quit, reopen, reload or ldm");
            } else {
                signal = text;
                ask(Request.SIGNAL);
            }
        }

        private static String advice(String unknownFlag) {
            List<String> known = Stream.concat(
                            Stream.of("help", "version", "config", "stan_config", "signal", "DV", "DVV", "SDV"),
                            UnsupportedSettings.withSupported().flatMap(setting -> setting.flags().stream()))
                    .toList();
            return Suggestions.intended(unknownFlag.replace('-', '_'), known)
                    .map(flag -> Suggestions.question("-" + flag))
                    .orElse("see -help");
        }

        private void readSetting(String flag, @Nullable String value) {
            Optional<? extends Setting<?>> known = SettingDefinitions.byFlag(flag);
            Setting<?> setting = known.isPresent()
                    ? known.get()
                    : UnsupportedSettings.byFlag(flag)
                            .map(UnsupportedSetting::setting)
                            .orElse(null);
            if (setting == null) {
                boolean mayBePartOfASecret = last != null && last.setting().mayHoldSecret();
                errors.add(
                        mayBePartOfASecret && last != null
                                ? "-" + last.flag() + ": the flag after it does not exist; " + advice(flag)
                                : "-" + flag + ": there is no such flag; " + advice(flag));
                rest.clear(); // the next argument may or may not be its value
                return;
            }
            String text = value != null ? value : setting.isBoolean() ? "true" : rest.poll();
            if (text == null) {
                errors.add("-" + flag + ": needs a value");
            } else {
                last = new Argument(setting, flag, text);
                words.add(last);
            }
        }
    }
}
