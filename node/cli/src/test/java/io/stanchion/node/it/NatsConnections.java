package io.stanchion.node.it;

import static io.stanchion.testkit.Timeouts.TIMEOUT;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;

/** Opens connections of jnats. By default it waits 2 s for the handshake and for each JetStream request, which is too short on a busy machine. */
final class NatsConnections {
    private NatsConnections() {}

    static Connection open(String url) throws IOException, InterruptedException {
        return Nats.connect(
                Options.builder().server(url).connectionTimeout(TIMEOUT).build());
    }
}
