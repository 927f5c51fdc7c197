package io.stanchion.testkit;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.opentest4j.TestAbortedException;

/** Third-party programs that tests run. They are looked up in {@code PATH}; {@code .ci/install} installs all of them. */
public enum ExternalProgram {
    ACTIONLINT("actionlint"),
    /** Chrome comes first: on Ubuntu, {@code chromium} is a snap, which cannot read the temporary directory. */
    CHROMIUM("google-chrome", "chromium"),
    CHROMEDRIVER("chromedriver"),
    DOCKER_COMPOSE("docker-compose"),
    HELM("helm"),
    MARIADB("mariadbd"),
    MOSQUITTO_PUB("mosquitto_pub"),
    MOSQUITTO_SUB("mosquitto_sub"),
    NATS("nats"),
    NATS_SERVER("nats-server"),
    NATS_STREAMING_SERVER("nats-streaming-server"),
    OPENSSL("openssl"),
    POSTGRES("postgres"),
    PROMTOOL("promtool"),
    /** {@code .ci/install} leaves it out for the gate. */
    SEAWEEDFS("weed"),
    /** The programs in {@code .ci/clients}, which only {@code .ci/install -Dsuite=reference} installs. */
    MQTT_CLIENT_PYTHON("mqtt-client-python"),
    STAN_CLIENT_GO("stan-client-go"),
    AUTH_CALLOUT_GO("auth-callout-go"),
    STAN_CLIENT_NODE("stan-client-node"),
    STAN_CLIENT_PYTHON("stan-client-python");

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> names;

    ExternalProgram(String... names) {
        this.names = List.of(names);
    }

    /**
     * Returns a command that runs this program.
     *
     * @throws TestAbortedException if the program is not installed, which skips the calling test
     */
    public ProcessBuilder command(String... arguments) {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.add(0, locate(searchPath()).toString());
        return new ProcessBuilder(command);
    }

    public boolean isInstalled() {
        return find(searchPath()).isPresent();
    }

    private static String searchPath() {
        return System.getenv().getOrDefault("PATH", "");
    }

    /** Loads JUnit only if the program is missing: the chaos runs do not ship it. */
    Path locate(String searchPath) {
        return find(searchPath)
                .orElseGet(() -> Assumptions.abort(String.join(" or ", names) + " is not in PATH; see .ci/install"));
    }

    private Optional<Path> find(String searchPath) {
        return names.stream()
                .flatMap(name ->
                        Stream.of(searchPath.split(File.pathSeparator)).map(directory -> Path.of(directory, name)))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file) && !isOurLauncher(file))
                .findFirst();
    }

    /** An installation of Stanchion also has an executable named nats-streaming-server. */
    private boolean isOurLauncher(Path file) {
        return this == NATS_STREAMING_SERVER && Files.exists(file.resolveSibling("stanchion"));
    }
}
