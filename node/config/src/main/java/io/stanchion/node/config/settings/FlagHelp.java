package io.stanchion.node.config.settings;

import io.stanchion.node.config.ProgramName;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The output of {@code -help}, in the order of nats-streaming-server. */
public final class FlagHelp {
    private static final int SHORT = 3;
    private static final int WIDTH = 110;

    /** Headings and flags in the order of nats-streaming-server. */
    private static final String GROUPS = """
            Streaming server:
                cid st dir mc msu mm mb ma mi ns sc hbi hbt hbf replace_durable encrypt encryption_cipher encryption_key
            Streaming cluster:
                clustered cluster_node_id cluster_peers cluster_raft_logging cluster_allow_add_remove_node
            Streaming log:
                SD SV io_batch_size
            JetStream:
                js sd
            NATS server elsewhere:
                user pass auth secure tls_client_cert tls_client_key tls_client_cacert
            Server:
                a p P m c n client_advertise ports_file_dir t
            Log:
                l log_format log_size_limit s r syslog_name T logtime_utc D V max_traced_msg_len""";

    private static final Map<String, String> OTHERS = Map.of(
            "c", line("-c, --config <file>", "configuration file"),
            "sc", line("-sc, --stan_config <file>", "separate configuration file for streaming"),
            "t", line("-t", "check the configuration and exit"),
            "SV", line("-SDV", "-SD and -SV"),
            "V", line("-DV", "-D and -V") + line("-VV, -DVV", "the same as -V and -DV"));

    private FlagHelp() {}

    public static String help(ProgramName program) {
        StringBuilder text = new StringBuilder("Usage: " + program.executable() + " [options]\n");
        if (program == ProgramName.STANCHION) {
            text.append("""
                           stanchion demo [options]
                           stanchion cluster [...]
                           stanchion bench [options]
                           stanchion chaos [options]
                    """);
        }
        text.append(
                "\nOptions take one dash or two, and their value after a space or =. They override the configuration file.\n");
        Set<Setting<?>> shown = new HashSet<>();
        for (String row : GROUPS.lines().toList()) {
            if (row.startsWith(" ")) {
                Arrays.stream(row.strip().split(" ")).forEach(flag -> append(text, flag, shown, program));
            } else {
                text.append('\n').append(row).append('\n');
            }
        }
        text.append("\nOther:\n");
        SettingDefinitions.ALL.stream()
                .filter(setting -> !setting.flags().isEmpty() && !shown.contains(setting))
                .forEach(setting -> append(text, setting.flags().get(0), shown, program));
        text.append(line(
                "-sl, --signal <signal>[=<pid>]",
                "signal a running server: stop, quit, reopen (its log), reload, ldm"));
        text.append(line("-v, --version", "show the version")).append(line("-h, --help", "show this"));
        text.append("\nIgnored, with a log line that gives the reason:\n");
        return text.append(wrapped(withoutEffect())).toString();
    }

    private static void append(StringBuilder text, String flag, Set<Setting<?>> shown, ProgramName program) {
        SettingDefinitions.byFlag(flag).filter(shown::add).ifPresent(setting -> {
            String names = setting.flags().stream()
                    .map(name -> (name.length() <= SHORT ? "-" : "--") + name)
                    .collect(Collectors.joining(", "));
            text.append(line(names + (setting.isBoolean() ? "" : " <value>"), about(setting, program)));
        });
        text.append(OTHERS.getOrDefault(flag, ""));
    }

    private static Stream<String> withoutEffect() {
        return UnsupportedSettings.all().stream()
                .filter(unsupported -> !unsupported.refused() && !ServerModeValidator.mayRefuse(unsupported.setting()))
                .flatMap(unsupported -> unsupported.setting().flags().stream().map(flag -> "--" + flag));
    }

    private static String wrapped(Stream<String> words) {
        StringBuilder text = new StringBuilder();
        StringBuilder row = new StringBuilder();
        words.forEach(word -> {
            if (row.length() + word.length() > WIDTH) {
                text.append("   ").append(row).append('\n');
                row.setLength(0);
            }
            row.append(' ').append(word);
        });
        return text.append("   ").append(row).append('\n').toString();
    }

    private static <T> String about(Setting<T> setting, ProgramName program) {
        T preset = setting.defaultValue();
        String shown = preset == null ? "" : setting.type().show(preset);
        if (setting.equals(SettingDefinitions.STORE)) {
            shown = ServerModeValidator.defaultStore(program);
        }
        return setting.isBoolean() || shown.isEmpty() || shown.equals("\"\"")
                ? setting.description()
                : setting.description() + " (" + shown + ")";
    }

    private static String line(String flags, String about) {
        return String.format("    %-44s %s%n", flags, about);
    }
}
