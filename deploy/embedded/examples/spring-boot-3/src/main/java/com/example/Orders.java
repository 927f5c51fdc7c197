package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PublishOptions;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Service;

@Service
public class Orders implements AutoCloseable {
    private static final int ATTEMPTS_MAX = 5;

    private final Connection nats;

    Orders(@Value("${nats.url}") String url) throws Exception {
        // Also the timeout of JetStream requests. The default of 2 s is too short for a new JVM on a busy machine.
        var options = Options.builder().server(url).connectionTimeout(Duration.ofSeconds(10));
        nats = Nats.connect(options.build());
        var stream = StreamConfiguration.builder().name("ORDERS").subjects("orders");
        nats.jetStreamManagement().addStream(stream.build());
    }

    /** A publish times out if its connection breaks. With a message ID, a retry stores no duplicate. */
    public void place(String id) throws IOException, JetStreamApiException {
        PublishOptions once = PublishOptions.builder().messageId(id).build();
        for (int attempt = 1; ; attempt++) {
            try {
                nats.jetStream().publish("orders", id.getBytes(UTF_8), once);
                return;
            } catch (IOException e) {
                if (attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void close() throws InterruptedException {
        nats.close();
    }
}
