package io.stanchion.systemtests.mqtt;

import static java.util.Objects.requireNonNull;

import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** Shows that the checks describe nats-server. */
@InSuite(Suite.REFERENCE)
class MqttReferenceIT extends MqttChecks {
    private @Nullable ReferenceServer server;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        first = LoopbackPorts.free(1);
        second = first;
        server = ReferenceServer.start(
                ReferenceServer.Version.LATEST,
                "reference",
                "jetstream { store_dir: '%s' }\nmqtt { listen: \"127.0.0.1:%d\" }\n".formatted(directory, first)
                        + ACCOUNTS);
        natsPort = server.port();
    }

    @AfterAll
    void stop() throws IOException {
        if (server != null) {
            server.close();
        }
    }

    @Override
    String page(String path) throws IOException {
        return requireNonNull(server).page(path);
    }
}
