package io.stanchion.embedded;

import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.config.InvalidConfigException;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The sources of an embedded node's configuration. The executable's loader reads them, so both accept the same settings.
 *
 * @param defaults command line flags that the text overrides
 * @param file names the text in errors; includes are relative to it
 * @param overrides command line flags that override the text
 */
record EmbeddedConfig(List<String> defaults, Path file, String text, List<String> overrides, MemoryPlan memory) {

    NodeConfig load() {
        try {
            return new ConfigLoader(ProgramName.STANCHION)
                    .loadText(defaults, file, text, overrides)
                    .with(new MemoryPlan(memory.totalBytes())); // each node has its own counters
        } catch (InvalidConfigException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Fixes the ports that the operating system has chosen, so that clients find the node after a restart. */
    EmbeddedConfig withPorts(int client, int monitor, boolean isMonitorSecure) {
        Stream<String> ports = Stream.concat(flag("-p", client), flag(isMonitorSecure ? "-ms" : "-m", monitor));
        return new EmbeddedConfig(
                defaults, file, text, Stream.concat(overrides.stream(), ports).toList(), memory);
    }

    private static Stream<String> flag(String name, int port) {
        return port == 0 ? Stream.empty() : Stream.of(name, Integer.toString(port));
    }
}
