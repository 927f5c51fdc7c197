package io.stanchion.node.config.settings;

import io.stanchion.node.config.InvalidConfigException;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.PeerSecurity;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.StreamingConfig;
import io.stanchion.node.config.io.IoErrors;
import io.stanchion.node.config.io.OldFileStoreDetector;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.ConfigParser;
import io.stanchion.node.config.syntax.SourceLocation;
import java.io.File;
import java.io.IOException;
import java.nio.charset.MalformedInputException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Builds a node's configuration from its command line: defaults, then the file, then the flags. No other class reads configuration files or
 * the environment.
 */
public final class ConfigLoader {
    private final Function<String, @Nullable String> environment;
    private final ProgramName program;

    /** What the command line asks for. */
    public sealed interface Action {}

    /** Start a node. */
    public record Run(NodeConfig config) implements Action {}

    /**
     * The configuration is valid; print it.
     *
     * @param files the files that were read
     */
    public record ShowConfig(NodeConfig config, List<String> files) implements Action {}

    /** Send a signal to a running server. */
    public record SendSignal(String text) implements Action {}

    public record ShowVersion() implements Action {}

    public record ShowHelp(String text) implements Action {}

    public ConfigLoader(ProgramName program) {
        this(program, System::getenv);
    }

    public ConfigLoader(ProgramName program, Function<String, @Nullable String> environment) {
        this.environment = environment;
        this.program = program;
    }

    public Action load(String... arguments) throws InvalidConfigException {
        CommandLine line = CommandLine.parse(List.of(arguments));
        return switch (line.request()) {
            case HELP -> new ShowHelp(FlagHelp.help(program));
            case VERSION -> new ShowVersion();
            case SIGNAL -> new SendSignal(line.signal());
            case TEST_CONFIG -> new ShowConfig(load(line, values -> {}), line.files());
            case RUN -> new Run(load(line, values -> {}));
        };
    }

    /**
     * Loads the configuration of an arbitrary node in this file, to read settings that all nodes share.
     *
     * @param file the configuration file of any node; it need not contain a node ID
     */
    public NodeConfig loadAny(String file) throws InvalidConfigException {
        return load(CommandLine.parse(List.of("-c", file)), ConfigLoader::chooseNode);
    }

    /**
     * The configuration of an embedded node.
     *
     * @param defaults flags that the text overrides
     * @param file names the text in errors, and includes are relative to it; it need not exist
     * @param overrides flags that override the text
     */
    public NodeConfig loadText(List<String> defaults, Path file, String text, List<String> overrides)
            throws InvalidConfigException {
        ConfigErrors errors = new ConfigErrors();
        SettingValues values = new SettingValues();
        CommandLine.parse(defaults).applyTo(values, errors);
        ConfigParser.Files files = path -> path.equals(file) ? text : Files.readString(path);
        String defaultDirectory = values.get(SettingDefinitions.DIR);
        readFile(files, file.toString(), ConfigFileScope.BOTH, new FileSettingsReader(values, errors), errors);
        values.check(() -> {
            if (values.isSet(JetStreamBlock.STORE_DIR)
                    && JetStreamBlock.isOn(values)
                    && values.get(SettingDefinitions.DIR).equals(defaultDirectory)) {
                values.forget(SettingDefinitions.DIR);
            }
        });
        CommandLine.parse(overrides).applyTo(values, errors);
        return build(values, errors, List.of());
    }

    private static void chooseNode(SettingValues values) {
        if (values.get(ClusterSettings.NODE_ID).isEmpty() && values.isSet(ClusterSettings.PEERS)) {
            values.get(ClusterSettings.PEERS).members().stream()
                    .findFirst()
                    .ifPresent(first -> values.put(ClusterSettings.NODE_ID, first.nodeId(), first.location()));
        }
    }

    /**
     * Loads the credentials with which a tool connects to the nodes of a cluster. If the file has the secret or the certificates, errors in
     * other settings are ignored: for example, the files with the users need not exist.
     *
     * @param file the configuration file of any node; it need not contain a node ID
     */
    public PeerSecurity loadPeerSecurity(String file) throws InvalidConfigException {
        ConfigErrors errors = new ConfigErrors();
        SettingValues values = new SettingValues();
        readFile(file, ConfigFileScope.BOTH, values, errors);
        values.check(() -> JetStreamClusterSettings.adopt(values, environment, errors));
        values.check(() -> PeerSecuritySettings.adoptEnvironment(values, environment));
        if (!errors.isEmpty() && !PeerSecuritySettings.areComplete(values)) {
            throw new InvalidConfigException(errors.lines());
        }
        return PeerSecuritySettings.build(values);
    }

    /**
     * The {@code store_limits} of a nats-streaming-server. Problems in its other settings do not matter.
     *
     * @param file its configuration file; null if it had none
     * @param flags its command-line flags, which override the file
     */
    public StreamingConfig.Limits loadStoreLimits(@Nullable String file, List<String> flags)
            throws InvalidConfigException {
        ConfigErrors errors = new ConfigErrors();
        ConfigErrors ofSettings = new ConfigErrors();
        SettingValues values = new SettingValues();
        if (file != null) {
            readFile(file, ConfigFileScope.BOTH, new FileSettingsReader(values, ofSettings), errors);
        }
        ofSettings.lines().stream()
                .filter(line -> line.contains(Section.STORE_LIMITS.path()))
                .forEach(errors::add);
        CommandLine.parse(flags).applyTo(values, errors);
        if (!errors.isEmpty()) {
            throw new InvalidConfigException(errors.lines());
        }
        return NodeConfigBuilder.storeLimits(values);
    }

    /** @param completion sets values that neither the file nor the command line sets */
    private NodeConfig load(CommandLine line, Consumer<SettingValues> completion) throws InvalidConfigException {
        ConfigErrors errors = new ConfigErrors();
        SettingValues values = new SettingValues();
        String nats = line.configFile();
        String streaming = line.streamingFile();
        if (nats != null) {
            boolean hasOther = streaming != null && !streaming.equals(nats);
            readFile(nats, hasOther ? ConfigFileScope.NATS : ConfigFileScope.BOTH, values, errors);
        }
        if (streaming != null && !streaming.equals(nats)) {
            readFile(streaming, nats == null ? ConfigFileScope.BOTH : ConfigFileScope.STREAMING, values, errors);
        }
        line.applyTo(values, errors);
        values.check(() -> completion.accept(values));
        return build(values, errors, line.files());
    }

    private NodeConfig build(SettingValues values, ConfigErrors errors, List<String> files)
            throws InvalidConfigException {
        EncryptionSettings encryption = new EncryptionSettings(values, environment);
        if (!errors.isIncomplete()) {
            values.check(() -> JetStreamBlock.hideUnaskedStreaming(values, program));
            values.check(() -> RouteSettings.implyForCoreNats(values, program, errors));
            values.check(() -> LeafSettings.hideUnaskedStreaming(values, program));
            values.check(() -> JetStreamBlock.locateNatsServerStore(values, environment));
            values.check(() -> encryption.resolve(errors));
            values.check(() -> LoginSettings.adoptFlags(values, errors));
            values.check(() -> RouteSettings.adoptFlags(values, errors));
            values.check(() -> OperatorSettings.settle(values));
            values.check(() -> JetStreamClusterSettings.adopt(values, environment, errors));
            values.check(() -> PeerSecuritySettings.adoptEnvironment(values, environment));
            values.check(() -> SyslogSettings.settle(values, program));
            ServerModeValidator serverModes = new ServerModeValidator(values, errors, program);
            serverModes.addDefaults();
            serverModes.check();
            new ConfigValidator(values, errors).check();
        }
        if (!errors.isEmpty()) {
            values.check(() -> checkOldStore(values, errors));
            throw new InvalidConfigException(errors.lines());
        }
        return new NodeConfigBuilder(values, encryption.config(), errors.warnings()).build(files);
    }

    /** Startup checks the directory only if the configuration is valid. This earlier check reports all problems of an old file at once. */
    private static void checkOldStore(SettingValues values, ConfigErrors errors) {
        if (!values.get(SettingDefinitions.DIR).isEmpty()) {
            OldFileStoreDetector.refusal(new File(values.get(SettingDefinitions.DIR)))
                    .ifPresent(
                            refusal -> errors.add(values.locationOf(SettingDefinitions.DIR), "streaming.dir", refusal));
        }
    }

    private void readFile(String name, ConfigFileScope part, SettingValues values, ConfigErrors errors) {
        readFile(name, part, new FileSettingsReader(values, errors), errors);
    }

    private void readFile(String name, ConfigFileScope part, FileSettingsReader settings, ConfigErrors errors) {
        readFile(Files::readString, name, part, settings, errors);
    }

    private void readFile(
            ConfigParser.Files files,
            String name,
            ConfigFileScope part,
            FileSettingsReader settings,
            ConfigErrors errors) {
        try {
            ConfigParser parser = new ConfigParser(files, environment, errors);
            settings.readFile(parser.parse(Path.of(name)), part);
        } catch (MalformedInputException e) {
            errors.addIncomplete(SourceLocation.unknown(name), "the file is not valid UTF-8");
        } catch (IOException e) {
            errors.addIncomplete(SourceLocation.unknown(name), "cannot read the configuration file: " + IoErrors.of(e));
        } catch (InvalidPathException e) {
            errors.addIncomplete(SourceLocation.unknown(name), "this cannot be the name of a file");
        }
    }
}
