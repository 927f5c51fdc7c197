package io.stanchion.node.cli.command;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options that name the cluster for a command. */
final class ConnectionOptions {
    private static final String PEER = "--peer";
    private static final String CONFIG = "--config";

    @Option(
            names = PEER,
            split = ",",
            paramLabel = "HOST:PORT",
            description = {
                "The peer port of any running node, as in \"peers\" of its configuration; of several, the first that"
                        + " answers is asked.",
                "It is not needed on a machine where a node runs."
            })
    private List<String> peers = List.of();

    @Option(
            names = {"-c", CONFIG},
            paramLabel = "FILE",
            description = {
                "The configuration file of any node, for the secret or the certificates of the cluster.",
                "It is not needed on a machine where a node of the cluster runs."
            })
    private @Nullable String configFile;

    /** Makes the subcommands of a command accept these options too. */
    static final class Inherited implements IModelTransformer {
        @Override
        public CommandSpec transform(CommandSpec command) {
            for (String name : List.of(PEER, CONFIG)) {
                OptionSpec option = command.findOption(name);
                command.remove(option);
                command.addOption(
                        option.toBuilder().scopeType(ScopeType.INHERIT).build());
            }
            return command;
        }
    }

    /** Finds the nodes on this machine. */
    interface Lookup {
        AdminConnector find(@Nullable String configFile) throws IOException;
    }

    Optional<String> configFile() {
        return Optional.ofNullable(configFile);
    }

    boolean hasPeers() {
        return !peers.isEmpty();
    }

    boolean isGiven() {
        return !peers.isEmpty() || configFile != null;
    }

    /**
     * Returns the connection to the nodes of {@code --peer}, or the result of the lookup without that option.
     *
     * @throws CommandLine.ParameterException if a peer is not an address
     */
    AdminConnector connect(CommandLine command, Lookup local) throws IOException {
        if (peers.isEmpty()) {
            return local.find(configFile);
        }
        try {
            return AdminConnector.to(peers, configFile);
        } catch (IllegalArgumentException e) {
            throw UsageErrors.error(command, String.valueOf(e.getMessage()));
        }
    }
}
