package io.stanchion.node.it;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import java.io.IOException;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import org.jspecify.annotations.Nullable;
import java.nio.file.Path;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.Suite;
import org.junit.jupiter.api.io.TempDir;
import static java.util.Objects.requireNonNull;
import static io.stanchion.testkit.RawMqttClient.PUBACK;
import static io.stanchion.testkit.RawMqttClient.PUBREC;
import static io.stanchion.testkit.RawMqttClient.PUBREL;
import static io.stanchion.testkit.RawMqttClient.PUBCOMP;
import static io.stanchion.testkit.RawMqttClient.RETAIN;
import static io.stanchion.testkit.RawMqttClient.DUP;
import static io.stanchion.testkit.RawMqttClient.PERSISTENT;
import static io.stanchion.testkit.RawMqttClient.CLEAN;
import static io.stanchion.testkit.RawMqttClient.WILL;
import static io.stanchion.testkit.RawMqttClient.WILL_QOS_1;
import static io.stanchion.testkit.RawMqttClient.WILL_RETAIN;
import static io.stanchion.testkit.RawMqttClient.LOGIN;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.awaitility.Awaitility.await;
import io.nats.client.Connection;
import io.nats.client.Subscription;
import io.nats.client.Message;

/** Shows that the checks describe nats-server. */
@InSuite(Suite.REFERENCE)
class MqttReferenceIT extends MqttChecks {
    private @Nullable ReferenceServer server;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        first = LoopbackPorts.free(1);
        second = first;
        server = ReferenceServer.start(ReferenceServer.Version.LATEST, "reference",
                "jetstream { store_dir: '%s' }\nmqtt { listen: \"127.0.0.1:%d\" }\n".formatted(directory, first) + ACCOUNTS);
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
