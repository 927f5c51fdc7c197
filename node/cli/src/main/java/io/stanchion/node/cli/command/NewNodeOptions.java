package io.stanchion.node.cli.command;

import java.time.Duration;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The options of a command that makes a new node a member. */
final class NewNodeOptions {
    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description =
                    "How long to wait for the new node to start; 5m if this is left out, 0s for a single attempt.")
    private String startTimeout = "5m";

    Duration startTimeout(CommandLine command) {
        try {
            return Duration.ofMillis(DurationConverter.millis(startTimeout));
        } catch (IllegalArgumentException e) {
            throw UsageErrors.error(command, "--wait: " + e.getMessage());
        }
    }
}
