package io.stanchion.node.config;

import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.stanchion.node.config.settings.ConfigLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A configuration file with the flags and the environment that go with it. */
public record ConfigFile(Path file, Map<String, String> environment) {
    public static ConfigFile in(Path directory) {
        return new ConfigFile(directory.resolve("node.conf"), Map.of());
    }

    ConfigFile with(Map<String, String> variables) {
        return new ConfigFile(file, variables);
    }

    public NodeConfig load(String text, String... flags) throws IOException, InvalidConfigException {
        return load(ProgramName.STANCHION, text, flags);
    }

    NodeConfig load(ProgramName program, String text, String... flags) throws IOException, InvalidConfigException {
        Files.writeString(file, text);
        String[] line = Stream.concat(Stream.of("-c", file.toString()), Stream.of(flags))
                .toArray(String[]::new);
        return ((ConfigLoader.Run) new ConfigLoader(program, environment::get).load(line)).config();
    }

    /** The errors, with {@code line:column} instead of the full location; empty if there are none. */
    public List<String> problems(String text, String... flags) {
        InvalidConfigException refusal = catchThrowableOfType(InvalidConfigException.class, () -> load(text, flags));
        return refusal == null
                ? List.of()
                : refusal.errors().stream()
                        .map(problem -> problem.replace(file + ":", ""))
                        .toList();
    }
}
