package io.stanchion.node.cli.command;

import io.stanchion.gateway.external.ExternalNatsConfig;
import io.stanchion.gateway.external.ServerUrl;
import io.stanchion.node.cli.importer.LiveImport;
import io.stanchion.node.cli.importer.LiveSourceServer;
import io.stanchion.node.cli.importer.RunningServer;
import io.stanchion.node.cli.importer.SourceJetStream;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Option;

/** The options of {@code stanchion import} that name a running nats-streaming-server or nats-server. */
final class LiveImportOptions {
    private static final String PASSWORD_VARIABLE = "STANCHION_FROM_PASSWORD";
    private static final String TOKEN_VARIABLE = "STANCHION_FROM_TOKEN";
    private static final int USUAL_MONITOR_PORT = 8222;

    private static final List<String> DIRECTORY_OPTIONS = List.of(
            "--raft-log",
            "--single-node",
            "--old-config",
            "--old-limits",
            "--drop-over-limits",
            "--without-durables",
            "--skip-corrupt",
            "--encryption-key",
            "--not-encrypted");
    private static final List<String> SERVER_OPTIONS = List.of(
            "--monitor",
            "--jetstream",
            "--keep-mqtt-streams",
            "--finish",
            "--user",
            "--creds",
            "--nkey",
            "--tlsca",
            "--tlscert");

    /** Maps the node setting that a file error names to the option of this command. */
    private static final Map<String, String> OPTIONS_BY_SETTING = Map.of(
            "streaming.credentials", "--creds",
            "streaming.nkey_seed_file", "--nkey",
            "streaming.tls.client_cert", "--tlscert",
            "streaming.tls.client_key", "--tlskey",
            "streaming.tls.client_ca", "--tlsca");

    @Option(
            names = "--from",
            split = ",",
            paramLabel = "URL",
            description = "In place of DIRECTORY: follows the running server at nats://HOST:PORT. Name all its nodes.")
    private List<String> urls = List.of();

    @Option(
            names = "--monitor",
            split = ",",
            paramLabel = "URL",
            description = "The monitoring ports of all its nodes. Default: http://HOST:8222 for each host of --from.")
    private List<String> monitors = List.of();

    @Option(
            names = "--jetstream",
            description =
                    "Moves the streams and consumers of JetStream. The default if no NATS Streaming is found there.")
    private boolean isJetStream;

    @Option(
            names = "--keep-mqtt-streams",
            description =
                    "Also moves the MQTT streams unchanged, for leaf nodes of nats-server that store sessions there.")
    private boolean keepsMqttStreams;

    @Option(
            names = "--finish",
            description = "Ends the move as soon as the running server has no clients, and everything is copied.")
    private boolean finishes;

    @Option(
            names = "--ignore-clients",
            description = "With --finish: also ends if clients are connected, and have done nothing for 10 seconds.")
    private boolean ignoresClients;

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "Logs in at the running server, with the password in " + PASSWORD_VARIABLE
                    + ". For a token, set " + TOKEN_VARIABLE + " instead.")
    private String user = "";

    @Option(names = "--creds", paramLabel = "FILE", description = "Logs in with a JWT and its NKey seed.")
    private String credentialsFile = "";

    @Option(names = "--nkey", paramLabel = "FILE", description = "Logs in with an NKey seed.")
    private String seedFile = "";

    @Option(
            names = "--tlsca",
            paramLabel = "FILE",
            description = "The authority of the running server's certificate, also for an https monitoring port.")
    private String authorityFile = "";

    @Option(names = "--tlscert", paramLabel = "FILE", description = "A client certificate for the running server.")
    private String certificateFile = "";

    @Option(names = "--tlskey", paramLabel = "FILE", description = "The key of that certificate.")
    private String keyFile = "";

    boolean keepsMqttStreams() {
        return keepsMqttStreams;
    }

    boolean isGiven() {
        return !urls.isEmpty();
    }

    /** Refuses options of the command that would have no effect. */
    void check(CommandLine command) {
        PositionalParamSpec directories = command.getParseResult().matchedPositional(0);
        // Errors about a directory show its name, and a URL or an SQL source may have a password.
        boolean hasUrlAsDirectory = directories != null
                && directories.originalStringValues().stream()
                        .anyMatch(name -> name.contains("://")
                                || !SqlOptions.withoutPasswords(name).equals(name));
        boolean hasDatabase = command.getParseResult().hasMatchedOption(SqlOptions.OPTION);
        if (Collections.frequency(List.of(directories != null, isGiven(), hasDatabase), true) != 1
                || hasUrlAsDirectory) {
            throw UsageErrors.error(
                    command,
                    "name either the DIRECTORY of the old server, or its URL with --from, or its database with --sql");
        }
        if (hasDatabase) {
            refuse(
                    command,
                    List.of("--old-config", "--old-limits"),
                    "is not needed: a database holds no deleted messages");
        } else {
            refuse(command, List.of("--sql-driver"), "needs --sql");
        }
        if (isGiven()) {
            refuse(command, DIRECTORY_OPTIONS, "is for a directory, not for --from");
        } else {
            refuse(command, SERVER_OPTIONS, "needs --from");
        }
        if (command.getParseResult().hasMatchedOption("--verify")) {
            refuse(command, List.of("--check", "--finish"), "cannot be combined with --verify");
        } else if (finishes) {
            refuse(command, List.of("--check"), "cannot be combined with --finish");
        }
        if (isJetStream) {
            refuse(command, List.of("--monitor", "--any-cluster-id"), "is for NATS Streaming, not for --jetstream");
        }
        if (ignoresClients && !finishes) {
            throw UsageErrors.error(command, "--ignore-clients needs --finish");
        } else if (certificateFile.isEmpty() != keyFile.isEmpty()) {
            throw UsageErrors.error(command, "--tlscert and --tlskey need each other");
        }
    }

    static void refuse(CommandLine command, List<String> options, String reason) {
        for (String option : options) {
            if (command.getParseResult().hasMatchedOption(option)) {
                throw UsageErrors.error(command, option + " " + reason);
            }
        }
    }

    LiveImport.End end() {
        if (!finishes) {
            return LiveImport.End.NEVER;
        }
        return ignoresClients ? LiveImport.End.WHEN_IDLE : LiveImport.End.WITHOUT_CLIENTS;
    }

    /** Without logins. */
    String shownUrls(CommandLine command) {
        return config(command).shownUrls();
    }

    /** Without an option that decides, a streaming server has priority over the JetStream of its NATS server. */
    private RunningServer connect(ExternalNatsConfig config, List<URI> monitorUrls)
            throws IOException, InterruptedException {
        try {
            return isJetStream ? SourceJetStream.connect(config) : LiveSourceServer.connect(config, monitorUrls);
        } catch (IOException noStreaming) {
            if (isJetStream || !monitors.isEmpty()) {
                throw noStreaming;
            }
            try {
                return SourceJetStream.connect(config);
            } catch (IOException e) {
                throw new IOException(
                        "found neither protocol.\n- JetStream: " + e.getMessage() + "\n- NATS Streaming: "
                                + noStreaming.getMessage(),
                        e);
            }
        }
    }

    RunningServer connect(CommandLine command) throws IOException, InterruptedException {
        ExternalNatsConfig config = config(command);
        try {
            return connect(config, monitors(config, command));
        } catch (IOException e) {
            String problem = String.valueOf(e.getMessage());
            for (Map.Entry<String, String> option : OPTIONS_BY_SETTING.entrySet()) {
                problem = problem.replace(option.getKey(), option.getValue());
            }
            throw new IOException(problem, e);
        }
    }

    private ExternalNatsConfig config(CommandLine command) {
        List<ServerUrl> servers = urls.stream()
                .map(url -> ServerUrl.parse(url)
                        .orElseThrow(() -> UsageErrors.error(command, "--from takes URLs such as nats://HOST:PORT")))
                .toList();
        // Otherwise the part of a login before a comma would be taken for a host, and be shown.
        if (servers.stream()
                .skip(1)
                .anyMatch(url -> url.scheme().isEmpty() && !url.login().isEmpty())) {
            throw UsageErrors.error(
                    command, "--from takes URLs such as nats://HOST:PORT; write a comma in a login as %2C");
        }
        return new ExternalNatsConfig(
                servers,
                new ExternalNatsConfig.Login(
                        user, variable(PASSWORD_VARIABLE), variable(TOKEN_VARIABLE), seedFile, credentialsFile),
                new ExternalNatsConfig.Tls(false, certificateFile, keyFile, authorityFile, "", false));
    }

    private static String variable(String name) {
        return System.getenv().getOrDefault(name, "");
    }

    private List<URI> monitors(ExternalNatsConfig config, CommandLine command) {
        List<String> named = monitors.isEmpty()
                ? config.urls().stream()
                        .map(url -> url.address().replaceFirst("(:\\d+)?/?$", "") + ":" + USUAL_MONITOR_PORT)
                        .toList()
                : monitors;
        return named.stream()
                .map(url -> monitor(url.contains("://") ? url : "http://" + url)
                        .orElseThrow(() -> UsageErrors.error(
                                command, "--monitor takes URLs such as http://HOST:PORT, without a login")))
                .distinct()
                .toList();
    }

    private static Optional<URI> monitor(String text) {
        try {
            return text.matches("https?://[^@?#/]+(/[^@?#]*)?") ? Optional.of(new URI(text)) : Optional.empty();
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }
}
