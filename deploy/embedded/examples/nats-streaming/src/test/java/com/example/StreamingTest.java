package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nats.streaming.NatsStreaming;
import io.nats.streaming.Options;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.embedded.Stanchion;
import io.stanchion.embedded.junit.StanchionExtension;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(300)
class StreamingTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void shouldStoreAMessage() throws Exception {
        try (Stanchion server = Stanchion.builder().start()) {
            Options options = new Options.Builder()
                    .natsUrl(server.clientUrl())
                    .connectWait(TIMEOUT)
                    .build();
            try (StreamingConnection client = NatsStreaming.connect(server.clusterId(), "shop", options)) {
                client.publish("orders", "first".getBytes(UTF_8));
            }
        }
    }

    @Nested
    class Failover {
        @RegisterExtension
        final StanchionExtension stanchion = StanchionExtension.threeNodes();

        @Test
        void shouldKeepOrdersWhenTheLeaderDies() throws Exception {
            try (StreamingConnection client = connect("shop")) {
                client.publish("orders", "first".getBytes(UTF_8));
            }

            stanchion.stopLeader();

            try (StreamingConnection client = connect("billing")) {
                BlockingQueue<byte[]> received = new LinkedBlockingQueue<>();
                var fromStart =
                        new SubscriptionOptions.Builder().deliverAllAvailable().subscriptionTimeout(TIMEOUT);
                client.subscribe("orders", message -> received.add(message.getData()), fromStart.build());
                assertEquals("first", new String(received.take(), UTF_8));
            }
        }

        StreamingConnection connect(String clientId) throws Exception {
            var options = new Options.Builder().natsUrl(stanchion.clientUrl()).connectWait(TIMEOUT);
            return NatsStreaming.connect(stanchion.clusterId(), clientId, options.build());
        }
    }
}
